package uplink

import (
	"errors"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

func TestToldDropsOldHeads(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{})
	f := protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}
	head := func(n vclock.Seq) protocol.Persisted { return protocol.Persisted{Feed: f, Seq: n} }
	for i, c := range []struct {
		in    protocol.EdgeInput
		stale bool
	}{
		{head(3), false}, {head(3), true}, {head(2), true}, {head(4), false}, {protocol.Wake{}, false},
		{protocol.Replaced{Feed: f, Seq: 1}, false}, {head(1), true}, {head(2), false},
	} {
		s.Inputs = nil
		u.Input(c.in)
		if got := !slices.Contains(s.Inputs, c.in); got != c.stale {
			t.Errorf("input %d: %+v is dropped: %v, want %v", i, c.in, got, c.stale)
		}
	}
}

func TestLookup(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 3)
	chain, _ := p.Frame(p.Feed(), 1, 9).ChainAt(2)
	p.Rot(p.Feed(), 3)
	for _, c := range []struct {
		seq vclock.Seq
		ok  bool
	}{{0, true}, {2, true}, {3, false}, {4, true}, {5, false}} {
		p.MustView(func(r session.Reader) error {
			got, damage, err := Lookup(r, protocol.LookupChain{Feed: p.Feed(), Seq: c.seq})
			if (damage != nil) != (c.seq == 3) {
				t.Errorf("Lookup of %d: damage %v, want some at 3 only", c.seq, damage)
			}
			if err != nil || got.OK != c.ok || got.Seq != c.seq || got.Feed != p.Feed() {
				t.Errorf("Lookup of %d = %+v, %v, want OK = %v", c.seq, got, err, c.ok)
			}
			if c.seq == 2 && got.Chain != chain {
				t.Errorf("Lookup of 2 = chain %x, want %x", got.Chain, chain)
			}
			return nil
		})
	}
}

// TestSubjectHead: a last message that is no frame of the feed must not hold the
// feed up for ever (F29).
func TestSubjectHead(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 2)
	frame := p.Frame(p.Feed(), 1, 9)
	sound := syncfixture.Encode(t, protocol.Upload{Frame: *frame})
	broken := append([]byte{}, sound...)
	broken[len(broken)/2] ^= 4
	ask := protocol.AskSubject{Feed: p.Feed(), Attempt: 8}
	foreign := protocol.AskSubject{Space: syncfixture.Space, Origin: "edge-2~a", Attempt: 8}
	for _, c := range []struct {
		name string
		ask  protocol.AskSubject
		seq  uint64
		data []byte
		head protocol.Head
		fail error
	}{
		{"nothing there", ask, 0, nil, protocol.Head{}, nil},
		{"a frame", ask, 4, sound, frame.Head(), nil},
		{"a damaged frame", ask, 4, broken, protocol.Head{}, protocol.ErrChecksum},
		{"another message", ask, 4, syncfixture.Encode(t, protocol.Credit{Attachment: 1}), protocol.Head{}, protocol.ErrUnexpected},
		{"another feed", foreign, 4, sound, protocol.Head{}, protocol.ErrUnexpected},
	} {
		got, err := SubjectHead(c.ask, c.seq, c.data)
		want := protocol.SubjectHead{Feed: c.ask.Feed, Attempt: 8, Head: c.head, StreamSeq: c.seq}
		if got != want || !errors.Is(err, c.fail) {
			t.Errorf("%s: SubjectHead = %+v, %v, want %+v, %v", c.name, got, err, want, c.fail)
		}
	}
	pub := protocol.Publish{Feed: p.Feed(), Attempt: 3, From: 1}
	want := protocol.Published{Feed: p.Feed(), Attempt: 3, Head: frame.Head(), StreamSeq: 11}
	if got := PublishedOf(pub, frame, 11); got != want {
		t.Errorf("PublishedOf = %+v, want %+v", got, want)
	}
}

func TestPublishFrame(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 3)
	read := func(from vclock.Seq) (f *protocol.Frame, err error) {
		p.MustView(func(r session.Reader) error {
			f, err = replica.PublishFrame(r, protocol.Publish{Feed: p.Feed(), From: from, MaxOps: 2, MaxBytes: 1 << 20})
			return nil
		})
		return f, err
	}
	if f, err := read(2); err != nil || f.From != 2 || f.To() != 3 || f.Verify() != nil {
		t.Errorf("replica.PublishFrame from 2 = %+v, %v, want ops 2 and 3", f, err)
	}
	if f, err := read(5); f != nil || err != nil {
		t.Errorf("replica.PublishFrame behind the end = %+v, %v, want nothing", f, err)
	}
	p.Rot(p.Feed(), 3)
	if f, err := read(2); err != nil || f.To() != 2 {
		t.Errorf("replica.PublishFrame up to a damaged op = %+v, %v, want op 2", f, err)
	}
	if _, err := read(3); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("replica.PublishFrame of a damaged op = %v, want ErrCorrupt", err)
	}
}

// TestPublishFrameEndsBeforeEarlyOps: no op goes up before one of another feed of ours that it
// depends on.
func TestPublishFrameEndsBeforeEarlyOps(t *testing.T) {
	t.Parallel()
	p := syncfixture.NewPeer(t, "edge-1")
	p.Talk("s", 2)
	former := p.Feed()
	p.MustUpdate(func(tx session.Tx) error {
		_, err := origins.Renew(tx, p.Rep, p.ID)
		return err
	})
	p.Talk("other", 1)
	p.Must("s", syncfixture.Say("behind the former feed"))
	for _, c := range []struct {
		from, after, through, to vclock.Seq // to: 0 for none
	}{{1, 1, 3, 2}, {3, 1, 3, 0}, {1, 3, 3, 3}, {3, 0, 2, 3}} {
		pub := protocol.Publish{Feed: p.Feed(), Attempt: 7, From: c.from, Through: 3, MaxOps: 9, MaxBytes: 1 << 20,
			Unsettled: &[]protocol.Unsettled{{Feed: former, After: c.after, Through: c.through}}}
		var frame *protocol.Frame
		var err error
		p.MustView(func(r session.Reader) error {
			frame, err = replica.PublishFrame(r, pub)
			return nil
		})
		if c.to == 0 {
			want := protocol.Early{Feed: p.Feed(), Attempt: 7, Behind: protocol.FeedSeq{Feed: former, Seq: 3}}
			if in, early := NotPublished(pub, err); frame != nil || !early || in != want {
				t.Errorf("%+v: frame %+v, %+v, want %+v", c, frame, in, want)
			}
			continue
		}
		if err != nil || frame == nil || frame.From != c.from || frame.To() != c.to || frame.Verify() != nil {
			t.Errorf("%+v: frame %+v, %v", c, frame, err)
		}
	}
	failed := protocol.Publish{Feed: former, Attempt: 8}
	if in, early := NotPublished(failed, session.ErrCorrupt); early || in != Failed(former, 8, protocol.Unreadable) {
		t.Errorf("after damage %+v, want it unreadable", in)
	}
}
