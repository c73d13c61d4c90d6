package retention_test

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// freeAll frees all that can be freed. Replicas that pull from this one get the stand-ins.
func freeAll(r *enginetest.Replica) {
	r.TB.Helper()
	fresh, err := session.Replacements(r.Tx, 0, 0, 1)
	for _, n := range fresh {
		err = n.Date(r.Tx, 1)
	}
	due, unlisted := session.Replacements(r.Tx, 1, 1, 1)
	held, unread := session.Vector(r.Tx, enginetest.Space, "s")
	err = errors.Join(err, unlisted, unread)
	for more := len(due) > 0; more && err == nil; {
		_, more, err = retention.FreeReplaced(r.Tx, due[0], held, 3)
	}
	if err != nil {
		r.TB.Fatal(err)
	}
	eachOp(r, func(op session.Op, rec session.Record) { r.Feeds[op.Dot.Origin][op.Dot.Seq-1] = rec.Bytes })
}

func eachOp(r *enginetest.Replica, visit func(session.Op, session.Record)) {
	for _, origin := range slices.Sorted(maps.Keys(r.Feeds)) {
		for i := range r.Feeds[origin] {
			op, rec, err := session.OpAt(r.Tx, enginetest.Space, vclock.Dot{Origin: origin, Seq: vclock.Seq(i + 1)})
			if err != nil {
				r.TB.Fatal(err)
			}
			visit(op, rec)
		}
	}
}

func TestWhatIsFreed(t *testing.T) {
	t.Parallel()
	hour := session.SetExpiry{In: time.Hour}
	for name, c := range map[string]struct {
		writes []session.Action
		want   string
	}{
		"overwritten":  {[]session.Action{enginetest.Patch(`{"a":1}`), enginetest.Patch(`{"a":2}`), enginetest.Patch(`{"a":3}`)}, "replaced replaced context"},
		"deleted":      {[]session.Action{enginetest.Patch(`{"a":{"b":1}}`), enginetest.Patch(`{"a":null}`)}, "replaced context"},
		"in part":      {[]session.Action{enginetest.Patch(`{"a":1,"b":1}`), enginetest.Patch(`{"a":2}`), enginetest.Patch(`{"a":3}`)}, "context replaced context"},
		"part by part": {[]session.Action{enginetest.Patch(`{"a":1,"b":1}`), enginetest.Patch(`{"a":2}`), enginetest.Patch(`{"b":2}`)}, "replaced context context"},
		"deadlines":    {[]session.Action{hour, session.Append{Messages: []session.Draft{enginetest.Say("hi")}}, hour}, "replaced message expiry"},
		"checkpoints":  {[]session.Action{enginetest.Patch(`{"a":1,"langgraph":{"k":1}}`), enginetest.Patch(`{"a":2,"langgraph":{"k":2}}`)}, "context context"},
	} {
		r := enginetest.NewReplica(t, "a")
		opened := r.Do("s", session.OpenSession{}).Version
		for _, do := range c.writes {
			r.Do("s", do)
			freeAll(r)
		}
		changes, _, err := views.Changes(r.Tx, enginetest.Space, "s", opened, 0)
		var types []string
		for _, change := range changes {
			types = append(types, change.Type)
		}
		if got := strings.Join(types, " "); err != nil || got != c.want {
			t.Errorf("%s: the changes are %q, %v; want %q", name, got, err, c.want)
		}
	}
}

// An op that lists few dependencies does not clear what its predecessor has cleared, so the predecessor must stay.
func TestOpStaysThatClearsMoreThanItsSuccessor(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{Context: []byte(`{"v":0}`)})
	enginetest.SyncAll(a, b)
	next := b.Do("s", enginetest.Patch(`{"v":1}`)).Ops[0]
	next.Deps, next.Dot.Seq, next.Stamp.Wall = vclock.Of(next.Dot), next.Dot.Seq+1, next.Stamp.Wall+1
	if err := b.Env().Emit(next); err != nil {
		t.Fatal(err)
	}
	freeAll(b)
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
}

func TestKeyOfFreedOpStaysUntilTheErasure(t *testing.T) {
	t.Parallel()
	s := enginetest.NewSites(t)
	a, b, z := s.Rs["a"], s.Rs["b"], s.Rs["z"]
	first := enginetest.Patch(`{"v":1}`)
	s.Run([]enginetest.Step{{At: "a", Key: "order-17", Do: first}, {At: "a", Key: "next", Do: enginetest.Patch(`{"v":2}`)}, {At: "z", Key: "order-17", Do: first}})
	freeAll(a)
	enginetest.SyncAll(a, b)
	if w, err := b.Keyed("s", "order-17", first); err != nil || !w.Replayed || !w.Ops[0].Freed() {
		t.Fatalf("the retry of a freed write: %+v, %v", w, err)
	}
	enginetest.SyncAll(a, b, z)
	enginetest.Expect(t, []*enginetest.Replica{a, b, z}, "s")
	if doc := z.View("s"); string(doc.Context) != `{"v":2}` || len(doc.Conflicts) > 0 {
		t.Errorf("after a late retry the context is %s, with %d conflicts", doc.Context, len(doc.Conflicts))
	}
	a.Do("s", session.EraseSession{})
	a.PurgeAll("s")
	eachOp(a, func(op session.Op, rec session.Record) {
		if bytes.Contains(rec.Bytes, []byte("order-17")) {
			t.Errorf("op %v has its key after the erasure", op.Dot)
		}
	})
}
