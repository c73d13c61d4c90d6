package ledger

import (
	"maps"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Two copies of a process write different edits under one dot and stamp. Each keeps its own values when it is emptied.
func TestEmptiedTwinsKeepTheirValues(t *testing.T) {
	t.Parallel()
	l, dot := New(), vclock.Dot{Origin: "edge-1~a", Seq: 1}
	hashes := map[string]protocol.Hash{"first": {1}, "second": {2}}
	for _, value := range []string{"first", "second"} {
		edit := session.Op{Dot: dot, Body: session.Edit{Message: "m", Content: []byte(`"` + value + `"`)}}
		l.Commit(NewOp(edit, hashes[value], nil, 1), 0)
	}
	blanked := session.Op{Dot: dot, Fate: session.Blanked, Body: session.Edit{Message: "m"}}
	for value, hash := range hashes {
		if got := l.WriteByHash(&blanked, hash).Values(); !slices.Equal(got, []string{value}) {
			t.Errorf("the values of the %s edit are %q", value, got)
		}
	}
}

// One copy of a process uses the number 3 for a message, and the other copy for an op that no answer lists. Only that
// message is renumbered: not the shared one before the snapshot, nor one that the other copy has received.
func TestOpAheadRenumbersTheMessageAtItsPlace(t *testing.T) {
	t.Parallel()
	l := New()
	commit := func(disk *Disk, seq vclock.Seq, value string) *Op {
		put := session.Op{Dot: vclock.Dot{Origin: "edge-1~a", Seq: seq}, Body: session.Put{Content: []byte(`"` + value + `"`)}}
		op := l.Commit(NewOp(put, protocol.HashOp([]byte(value)), nil, 1), 0)
		l.NoteOpsAhead(op, *disk)
		disk.Wrote = append(disk.Wrote, op)
		return op
	}
	var original Disk
	commit(&original, 1, "shared")
	resumed := original.Clone()
	resumed.Received = append(resumed.Received, commit(&original, 2, "received"))
	commit(&original, 3, "collides")
	commit(&resumed, 4, "behind")
	if got := l.Renumbered(); !maps.Equal(got, map[string]bool{"collides": true}) {
		t.Errorf("the renumbered values are %v", got)
	}
}

// Both copies of a process use the number 2, one of them for an op that no answer lists. Only one copy uses the number 3,
// for another such op, which the network carries.
func TestOpAheadUsesANumberTwiceOnlyBesideAnotherOp(t *testing.T) {
	t.Parallel()
	l := New()
	dot := func(seq vclock.Seq) vclock.Dot { return vclock.Dot{Origin: "edge-1~a", Seq: seq} }
	commit := func(disk *Disk, seq vclock.Seq, value string) {
		op := l.Commit(NewOp(session.Op{Dot: dot(seq), Body: session.Put{}}, protocol.HashOp([]byte(value)), nil, 1), 0)
		l.NoteOpsAhead(op, *disk)
		disk.Wrote = append(disk.Wrote, op)
	}
	var original Disk
	commit(&original, 1, "shared")
	resumed := original.Clone()
	commit(&original, 2, "collides")
	commit(&resumed, 4, "behind")
	l.add(&Op{Dot: dot(3), Body: session.Saw{}}, &Write{})
	for seq, want := range map[vclock.Seq]bool{1: false, 2: true, 3: false, 4: false} {
		if got := l.UsedTwice("", dot(seq)); got != want {
			t.Errorf("number %d is used twice: %v, want %v", seq, got, want)
		}
	}
}
