package streams

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// heldStream is a stream that answers when the test says so.
type heldStream struct {
	t       *testing.T
	sizes   []int // frames of each pack
	answers []func(uint64, error)
	timers  []func()
}

func (s *heldStream) Store(subject string, data []byte, then func(uint64, error)) {
	frames, err := DecodeFrames(subject, data, 1)
	if err != nil || len(data) > protocol.MaxFrameBytes {
		s.t.Errorf("pack of %d bytes: %v", len(data), err)
	}
	s.sizes, s.answers = append(s.sizes, len(frames)), append(s.answers, then)
}

func (s *heldStream) After(_ time.Duration, then func()) { s.timers = append(s.timers, then) }

func frameOfSize(edge, bytes int) protocol.Frame {
	feed := protocol.Feed{Space: "s", Origin: vclock.Origin(fmt.Sprint("edge-", edge, "~a"))}
	return protocol.NewFrame(feed, protocol.Head{}, [][]byte{make([]byte, bytes)})
}

func TestPackerGathersWhileItWaits(t *testing.T) {
	t.Parallel()
	s := &heldStream{t: t}
	p := Packer{Host: s}
	var told []string
	add := func(edge int) {
		p.Add(frameOfSize(edge, 10), func(seq uint64, err error) { told = append(told, fmt.Sprint(edge, " ", seq, " ", err)) })
	}
	for edge := range 3 {
		add(edge)
	}
	s.answers[0](7, nil)
	add(3)
	s.timers[0]() // of a pack that has its answer
	if !slices.Equal(s.sizes, []int{1, 2}) {
		t.Fatalf("packs of %v frames, want 1 at once, then the 2 that waited", s.sizes)
	}
	s.timers[1]() // the second pack gets no answer in time
	add(4)
	s.answers[1](0, errors.New("lost"))
	if !slices.Equal(s.sizes, []int{1, 2, 1}) {
		t.Fatalf("packs of %v frames, want a third one and no fourth", s.sizes)
	}
	s.answers[2](8, nil)
	s.answers[3](9, nil)
	if want := []string{"0 7 <nil>", "1 0 lost", "2 0 lost", "3 8 <nil>", "4 9 <nil>"}; !slices.Equal(told, want) {
		t.Errorf("edges are told %q, want %q", told, want)
	}
}

func TestPackerKeepsItsBounds(t *testing.T) {
	t.Parallel()
	for _, bytes := range []int{1, 100 << 10} {
		s := &heldStream{t: t}
		p := Packer{Host: s}
		added, stored, full := 0, 0, false
		for ; !full; added++ {
			p.Add(frameOfSize(added, bytes), func(_ uint64, err error) {
				if full = full || errors.Is(err, ErrPackerBusy); err == nil {
					stored++
				}
			})
		}
		for i := 0; i < len(s.answers); i++ {
			s.answers[i](uint64(i+1), nil)
		}
		if stored != added-1 || added*bytes > maxUnpacked+2*bytes || p.bytes != 0 {
			t.Errorf("ops of %d bytes: %d frames of %d stored, %d bytes left; want all but the last", bytes, stored, added, p.bytes)
		}
	}
}
