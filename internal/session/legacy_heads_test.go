package session_test

import (
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// A session whose head record an earlier version wrote does not say how high its ops
// rank: that is found in what they wrote, and once more if some of it is damaged.
func TestRankInSessionsOfEarlierVersions(t *testing.T) {
	t.Parallel()
	for _, last := range []session.Action{
		session.PatchContext{Patch: []byte(`{"x":1}`)},
		session.EditMessage{ID: "m", Content: []byte(`1`)},
		session.RedactMessage{ID: "m"},
	} {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{Context: []byte(`{"y":1}`)})
		r.Do("s", session.Append{Messages: []session.Draft{{ID: "m", Role: session.RoleUser, Content: []byte(`0`)}}})
		seen := r.Do("s", last).Ops[0].Stamp
		m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
		if err != nil {
			t.Fatal(err)
		}
		m.TopUnknown, m.Top = true, clocksync.Stamp{}
		if err := session.PutHead(r.Tx, enginetest.Space, "s", m); err != nil {
			t.Fatal(err)
		}
		damaged := string(session.NamedKey(enginetest.Space, "s", session.RecRegister, "/y"))
		r.Tx.Broken[damaged] = true
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("beside the damage")}})
		if m, err = session.HeadAt(r.Tx, enginetest.Space, "s"); err != nil || !m.TopUnknown {
			t.Fatalf("the highest rank counts as known beside a damaged record: %+v, %v", m, err)
		}
		delete(r.Tx.Broken, damaged)
		r.Trust = clocksync.Unsynced
		op := r.Do("s", session.PatchContext{Patch: []byte(`{"y":2}`)}).Ops[0]
		if !conflict.Beats(conflict.Value{Stamp: op.Stamp}, conflict.Value{Stamp: seen}) || op.Made().Wall != r.Wall {
			t.Errorf("after %T of rank %v: rank %v, made at %v", last, seen, op.Stamp, op.Made())
		}
	}
}
