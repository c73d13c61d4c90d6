package loop

import (
	"bytes"
	"errors"
	"math"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
)

// compact does to the records what a sweep and a compaction do. It calls meanwhile before the notes are cleared.
func (p *peer) compact(meanwhile func()) {
	var notes []Remains
	p.update(func(tx session.Tx) error {
		gone, err := Purgeable(tx, nil)
		for _, g := range gone {
			_, failed := Purge(tx, g)
			err = errors.Join(err, failed)
		}
		var unread error
		notes, unread = ListRemains(tx, math.MaxInt)
		return errors.Join(err, unread, EmptyEvidence(tx))
	})
	meanwhile()
	p.update(func(tx session.Tx) error { return ClearRemains(tx, notes) })
}

// recordsWith lists the records that hold a text, and reports whether the session "ann" has remains.
func (p *peer) recordsWith(text string) (keys []string, remains bool) {
	p.update(func(tx session.Tx) error {
		all, err := entriesAt(tx, nil)
		for _, e := range all {
			if bytes.Contains(e.Value, []byte(text)) {
				keys = append(keys, string(e.Key))
			}
		}
		if err == nil {
			remains, err = HasRemains(tx, space, "ann")
		}
		return err
	})
	return keys, remains
}

func TestErasureReachesOpsOutsideTheLog(t *testing.T) {
	t.Parallel()
	p, author, other := newPeer(t, "core-1"), newPeer(t, "edge-1"), newPeer(t, "edge-2")
	author.must("ann", session.OpenSession{})
	author.must("ann", say("diagnosis"))
	author.must("bob", session.OpenSession{})
	author.must("bob", say("parcel"))
	first := author.frame(author.feed(), 1, 9)
	author.must("ann", say("lost with the disk"))
	other.ingest(author.frame(author.feed(), 1, 9))
	other.must("ann", say("a diagnosis that waits"))
	p.ingest(first)
	p.update(func(tx session.Tx) error { return KeepEvidence(tx, first) })
	for _, step := range []struct {
		what string
		do   func()
	}{
		{"the erasure", func() { p.must("ann", session.EraseSession{}) }},
		{"an op that waits", func() { p.ingest(other.frame(other.feed(), 1, 9)) }},
		{"a repeated frame", func() { p.ingest(first) }},
		{"a frame during a compaction", func() {
			p.ingest(first)
			p.compact(func() { p.ingest(first) })
		}},
	} {
		step.do()
		if _, remains := p.recordsWith(""); !remains {
			t.Errorf("%s leaves no note", step.what)
		}
		p.compact(func() {})
		if keys, remains := p.recordsWith("diagnosis"); keys != nil || remains {
			t.Errorf("after %s and a compaction: content in %q, remains: %v", step.what, keys, remains)
		}
	}
	if keys, _ := p.recordsWith("parcel"); len(keys) != 2 {
		t.Errorf("another session's message is in %q, want its op and the evidence", keys)
	}
	p.ingest(author.frame(author.feed(), 5, 9))
	p.update(func(tx session.Tx) error {
		at, err := session.Vector(tx, space, "ann")
		if at.At(other.feed().Origin) != 1 {
			t.Errorf("the emptied op was not applied when its cause came: %v", at)
		}
		return err
	})
}
