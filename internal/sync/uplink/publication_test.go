package uplink

import (
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func TestReadPublication(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 11)
	p.Rot(p.Feed(), 10)
	for name, c := range map[string]struct {
		from, through vclock.Seq
		frames        int
		ends          []vclock.Seq
		err           error
	}{
		"one frame":                      {1, 9, 1, []vclock.Seq{2}, nil},
		"as many frames as asked for":    {1, 9, 3, []vclock.Seq{2, 4, 6}, nil},
		"no op that the machine lacks":   {1, 5, 16, []vclock.Seq{2, 4, 5}, nil},
		"the frames before a damaged op": {6, 12, 16, []vclock.Seq{7, 9}, nil},
		"a damaged op":                   {10, 12, 16, nil, session.ErrCorrupt},
		"behind the end":                 {13, 14, 16, nil, nil},
	} {
		var pub *Publication
		var err error
		p.MustView(func(r session.Reader) error {
			ask := protocol.Publish{Feed: p.Feed(), From: c.from, Through: c.through, MaxOps: 2, MaxBytes: 1 << 20, MaxFrames: c.frames}
			pub, err = ReadPublication(r, ask, protocol.Zstd, replica.PublishFrame)
			return nil
		})
		if !errors.Is(err, c.err) || (pub == nil) != (c.ends == nil) {
			t.Fatalf("%s: got %+v, %v, want frames up to %v, %v", name, pub, err, c.ends, c.err)
		}
		if pub == nil {
			continue
		}
		var ends []vclock.Seq
		next := c.from
		for i, data := range pub.Data {
			frame, err := protocol.DecodeUpload(data)
			if err != nil || frame.From != next || frame.Head() != pub.Frames[i].Head() {
				t.Fatalf("%s: frame %d is %+v, %v, want one from %d", name, i, frame, err, next)
			}
			ends, next = append(ends, frame.To()), frame.To()+1
		}
		if !slices.Equal(ends, c.ends) {
			t.Errorf("%s: frames up to %v, want %v", name, ends, c.ends)
		}
	}
}

// TestPublicationIsBounded reads frames of one op of 200 KiB, which compresses well.
func TestPublicationIsBounded(t *testing.T) {
	t.Parallel()
	op := make([]byte, 200<<10)
	for name, c := range map[string]struct {
		compression protocol.Compression
		ops         int
		voucher     *protocol.Voucher
		want        int
	}{
		"by its bytes on the line": {0, 1, nil, 6},
		"by its bytes in memory":   {protocol.Zstd, 2, nil, 11},
		"by a voucher":             {protocol.Zstd, 1, &protocol.Voucher{}, 1},
	} {
		ask := protocol.Publish{Space: "s", Origin: "edge-1~a", From: 1, Through: 99, MaxFrames: protocol.MaxBatchFrames}
		pub, err := ReadPublication(nil, ask, c.compression, func(_ session.Reader, p protocol.Publish) (*protocol.Frame, error) {
			f := protocol.NewFrame(p.Feed, protocol.Head{Seq: p.From - 1}, slices.Repeat([][]byte{op}, c.ops))
			f.Voucher = c.voucher
			return &f, nil
		})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if len(pub.Frames) != c.want {
			t.Errorf("%s: %d frames, want %d", name, len(pub.Frames), c.want)
		}
	}
}
