package purge_test

import (
	"errors"
	"math"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/purge"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// compact does to the records what a sweep and a compaction do. It calls meanwhile before the notes are cleared.
func compact(p *syncfixture.Peer, meanwhile func()) {
	var notes []purge.Note
	p.MustUpdate(func(tx session.Tx) error {
		gone, err := sweep.Purgeable(tx, nil)
		for _, g := range gone {
			_, failed := purge.Step(tx, g)
			err = errors.Join(err, failed)
		}
		var unread error
		notes, unread = purge.ListNotes(tx, math.MaxInt)
		return errors.Join(err, unread, purge.EmptyEvidence(tx))
	})
	meanwhile()
	p.MustUpdate(func(tx session.Tx) error { return purge.ClearNotes(tx, notes) })
}

func TestErasureReachesOpsOutsideTheLog(t *testing.T) {
	t.Parallel()
	p, author, other := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "edge-1"), syncfixture.NewPeer(t, "edge-2")
	author.Must("ann", session.OpenSession{})
	author.Must("ann", syncfixture.Say("diagnosis"))
	author.Must("bob", session.OpenSession{})
	author.Must("bob", syncfixture.Say("parcel"))
	first := author.Frame(author.Feed(), 1, 9)
	author.Must("ann", syncfixture.Say("lost with the disk"))
	other.MustIngest(author.Frame(author.Feed(), 1, 9))
	other.Must("ann", syncfixture.Say("a diagnosis that waits"))
	p.MustIngest(first)
	p.MustUpdate(func(tx session.Tx) error { return origins.KeepEvidence(tx, first) })
	for _, step := range []struct {
		what string
		do   func()
	}{
		{"the erasure", func() { p.Must("ann", session.EraseSession{}) }},
		{"an op that waits", func() { p.MustIngest(other.Frame(other.Feed(), 1, 9)) }},
		{"a repeated frame", func() { p.MustIngest(first) }},
		{"a frame during a compaction", func() {
			p.MustIngest(first)
			compact(p, func() { p.MustIngest(first) })
		}},
	} {
		step.do()
		if _, remains := p.RecordsWith(""); !remains {
			t.Errorf("%s leaves no note", step.what)
		}
		compact(p, func() {})
		if keys, remains := p.RecordsWith("diagnosis"); keys != nil || remains {
			t.Errorf("after %s and a compaction: content in %q, remains: %v", step.what, keys, remains)
		}
	}
	if keys, _ := p.RecordsWith("parcel"); len(keys) != 2 {
		t.Errorf("another session's message is in %q, want its op and the evidence", keys)
	}
	p.MustIngest(author.Frame(author.Feed(), 5, 9))
	p.MustUpdate(func(tx session.Tx) error {
		at, err := session.Vector(tx, syncfixture.Space, "ann")
		if at.At(other.Feed().Origin) != 1 {
			t.Errorf("the emptied op was not applied when its cause came: %v", at)
		}
		return err
	})
}
