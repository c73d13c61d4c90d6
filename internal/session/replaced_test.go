package session

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/vclock"
)

// freeAll frees all that can be freed. Replicas that pull from this one get the stand-ins.
func (r *replica) freeAll() {
	r.tb.Helper()
	fresh, err := Replacements(r.tx, 0, 0, 1)
	for _, n := range fresh {
		err = n.Date(r.tx, 1)
	}
	due, unlisted := Replacements(r.tx, 1, 1, 1)
	held, unread := Vector(r.tx, space, "s")
	err = errors.Join(err, unlisted, unread)
	for more := len(due) > 0; more && err == nil; {
		_, more, err = FreeReplaced(r.tx, due[0], held, 3)
	}
	if err != nil {
		r.tb.Fatal(err)
	}
	r.eachOp(func(op Op, rec Record) { r.feeds[op.Dot.Origin][op.Dot.Seq-1] = rec.Bytes })
}

func (r *replica) eachOp(visit func(Op, Record)) {
	for _, origin := range slices.Sorted(maps.Keys(r.feeds)) {
		for i := range r.feeds[origin] {
			op, rec, err := opAt(r.tx, space, vclock.Dot{Origin: origin, Seq: vclock.Seq(i + 1)})
			if err != nil {
				r.tb.Fatal(err)
			}
			visit(op, rec)
		}
	}
}

// fetchWanted takes the ops that the replica wants back from those that have them, and reports whether it got any.
func (r *replica) fetchWanted(from []*replica) (got bool) {
	r.eachOp(func(op Op, rec Record) {
		wanted, err := WantedBack(r.tx, space, op.Dot)
		for i := 0; i < len(from) && wanted && op.Freed() && err == nil; i++ {
			var theirs Record
			if op, theirs, err = opAt(from[i].tx, space, op.Dot); err == nil && !op.Freed() {
				rec.Hollow, rec.Bytes, got = false, theirs.Bytes, true
				err = errors.Join(DropRecord(r.tx, space, op.Dot), PutRecord(r.tx, space, op.Dot, rec), Rebuild(r.tx, space, "s"))
			}
		}
		if err != nil {
			r.tb.Fatal(err)
		}
	})
	return got
}

func TestWhatIsFreed(t *testing.T) {
	t.Parallel()
	hour := SetExpiry{In: time.Hour}
	for name, c := range map[string]struct {
		writes []Action
		want   string
	}{
		"overwritten":  {[]Action{patch(`{"a":1}`), patch(`{"a":2}`), patch(`{"a":3}`)}, "replaced replaced context"},
		"deleted":      {[]Action{patch(`{"a":{"b":1}}`), patch(`{"a":null}`)}, "replaced context"},
		"in part":      {[]Action{patch(`{"a":1,"b":1}`), patch(`{"a":2}`), patch(`{"a":3}`)}, "context replaced context"},
		"part by part": {[]Action{patch(`{"a":1,"b":1}`), patch(`{"a":2}`), patch(`{"b":2}`)}, "replaced context context"},
		"deadlines":    {[]Action{hour, Append{Messages: []Draft{say("hi")}}, hour}, "replaced message expiry"},
		"checkpoints":  {[]Action{patch(`{"a":1,"langgraph":{"k":1}}`), patch(`{"a":2,"langgraph":{"k":2}}`)}, "context context"},
	} {
		r := newReplica(t, "a")
		opened := r.do("s", OpenSession{}).Version
		for _, do := range c.writes {
			r.do("s", do)
			r.freeAll()
		}
		changes, _, err := Changes(r.tx, space, "s", opened, 0)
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
	a, b := newReplica(t, "a"), newReplica(t, "b")
	a.do("s", OpenSession{Context: []byte(`{"v":0}`)})
	syncAll(a, b)
	next := b.do("s", patch(`{"v":1}`)).Ops[0]
	next.Deps, next.Dot.Seq, next.Stamp.Wall = vclock.Of(next.Dot), next.Dot.Seq+1, next.Stamp.Wall+1
	if err := b.env().Emit(next); err != nil {
		t.Fatal(err)
	}
	b.freeAll()
	syncAll(a, b)
	expect(t, []*replica{a, b}, "s")
}

func TestKeyOfFreedOpStaysUntilTheErasure(t *testing.T) {
	t.Parallel()
	s := newSites(t)
	a, b, z := s.rs["a"], s.rs["b"], s.rs["z"]
	first := patch(`{"v":1}`)
	s.run([]step{{"a", "order-17", first}, {"a", "next", patch(`{"v":2}`)}, {"z", "order-17", first}})
	a.freeAll()
	syncAll(a, b)
	if w, err := b.keyed("s", "order-17", first); err != nil || !w.Replayed || !w.Ops[0].Freed() {
		t.Fatalf("the retry of a freed write: %+v, %v", w, err)
	}
	syncAll(a, b, z)
	expect(t, []*replica{a, b, z}, "s")
	if doc := z.view("s"); string(doc.Context) != `{"v":2}` || len(doc.Conflicts) > 0 {
		t.Errorf("after a late retry the context is %s, with %d conflicts", doc.Context, len(doc.Conflicts))
	}
	a.do("s", EraseSession{})
	a.purgeAll("s")
	a.eachOp(func(op Op, rec Record) {
		if bytes.Contains(rec.Bytes, []byte("order-17")) {
			t.Errorf("op %v has its key after the erasure", op.Dot)
		}
	})
}

// Replicas free ops at any moment, between requests, late retries and partial exchanges. In the end they agree. If they
// can get the ops that they want back, they also agree with a replica that has freed nothing.
func TestFreeingChangesNoState(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		h, whole := &history{t: rt}, newReplica(t, "whole")
		for i := range 3 {
			h.rs = append(h.rs, newReplica(t, fmt.Sprintf("n%d", i)))
		}
		h.rs[0].do("s", OpenSession{Context: []byte(`{"a":0}`)})
		syncAll(h.rs...)
		whole.pullAll(h.rs[0])
		var sent []Command
		for range rapid.IntRange(10, 60).Draw(rt, "steps") {
			r := rapid.SampledFrom(h.rs).Draw(rt, "replica")
			r.wall += uint64(rapid.IntRange(0, 40).Draw(rt, "wait"))
			cmd := Command{Session: "s", Actor: "ann"}
			switch kind := rapid.IntRange(0, 7).Draw(rt, "kind"); {
			case kind == 0:
				r.freeAll()
				continue
			case kind == 1:
				r.pull(rapid.SampledFrom(h.rs).Draw(rt, "from"), rapid.SampledFrom(h.rs).Draw(rt, "of").origin, rapid.IntRange(1, 9).Draw(rt, "limit"))
				continue
			case kind < 4 && len(sent) > 0:
				cmd = rapid.SampledFrom(sent).Draw(rt, "retry")
			case kind == 4:
				cmd.Do = h.itemAction()
			default:
				cmd.Key, cmd.Request, cmd.Do = h.value(), Digest{1}, h.itemAction()
				sent = append(sent, cmd)
			}
			_, _ = r.try(cmd) // a refusal is fine
			whole.pull(r, r.origin, -1)
		}
		syncAll(h.rs...)
		for _, all := range [][]*replica{h.rs, append(slices.Clone(h.rs), whole)} {
			for slices.ContainsFunc(all, func(r *replica) bool { return r.fetchWanted(all) }) {
			}
			for _, r := range all {
				if r.digest("s") != all[0].digest("s") || r.dump("s") != all[0].dump("s") {
					rt.Fatalf("%s has\n%v\nand %s has\n%v", r.origin, storedItems(rt, r), all[0].origin, storedItems(rt, all[0]))
				}
			}
		}
		h.rs[1].freeAll()
		if err := Rebuild(h.rs[1].tx, space, "s"); err != nil || h.rs[1].digest("s") != whole.digest("s") {
			rt.Fatalf("a rebuild has changed the session: %v", err)
		}
	})
}
