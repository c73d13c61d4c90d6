package session

import (
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
)

// A session whose head record an earlier version wrote does not say how high its ops
// rank: that is found in what they wrote, and once more if some of it is damaged.
func TestRankInSessionsOfEarlierVersions(t *testing.T) {
	t.Parallel()
	for _, last := range []Action{
		PatchContext{Patch: []byte(`{"x":1}`)},
		EditMessage{ID: "m", Content: []byte(`1`)},
		RedactMessage{ID: "m"},
	} {
		r := newReplica(t, "a")
		r.do("s", OpenSession{Context: []byte(`{"y":1}`)})
		r.do("s", Append{Messages: []Draft{{ID: "m", Role: roleUser, Content: []byte(`0`)}}})
		seen := r.do("s", last).Ops[0].Stamp
		m, err := metaAt(r.tx, space, "s")
		if err != nil {
			t.Fatal(err)
		}
		m.topless, m.top = true, clocksync.Stamp{}
		if err := putMeta(r.tx, space, "s", m); err != nil {
			t.Fatal(err)
		}
		damaged := string(namedKey(space, "s", recRegister, "/y"))
		r.tx.broken[damaged] = true
		r.do("s", Append{Messages: []Draft{say("beside the damage")}})
		if m, err = metaAt(r.tx, space, "s"); err != nil || !m.topless {
			t.Fatalf("the highest rank counts as known beside a damaged record: %+v, %v", m, err)
		}
		delete(r.tx.broken, damaged)
		r.trust = clocksync.Unsynced
		op := r.do("s", PatchContext{Patch: []byte(`{"y":2}`)}).Ops[0]
		if !conflict.Beats(conflict.Value{Stamp: op.Stamp}, conflict.Value{Stamp: seen}) || op.Made().Wall != r.wall {
			t.Errorf("after %T of rank %v: rank %v, made at %v", last, seen, op.Stamp, op.Made())
		}
	}
}
