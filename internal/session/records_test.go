package session

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// everyKind has an op of each kind in session s, but for those that end it.
func everyKind(tb testing.TB) *replica {
	tb.Helper()
	r := newReplica(tb, "a")
	var claim vclock.Dot
	bodies := []Body{ // with records that the samples do not make
		Put{ID: "m1", Role: "user", Content: []byte(`"twice"`)}, Adjust{Changes: []Adjustment{{Path: "/counter", By: 1}}},
		Put{Role: "assistant", ToolCalls: []byte(`[{"id":"c1","type":"function","function":{"name":"f","arguments":"{}"}}]`)},
	}
	for _, op := range sampleOps() {
		bodies = append(bodies, op.Body)
	}
	for _, body := range bodies {
		switch body.(type) {
		case Erase, Erased:
			continue
		case Claim:
			claim = r.env().Next()
		case Complete:
			body = Complete{Claim: claim, Result: []byte(`1`)}
		}
		r.emit(body)
	}
	return r
}

// emit writes an op to session s that no command asked for.
func (r *replica) emit(body Body) {
	r.tb.Helper()
	seen, err := Vector(r.tx, space, "s")
	if err != nil {
		r.tb.Fatal(err)
	}
	r.wall += 10
	stamp, err := r.env().Stamp(clocksync.Stamp{})
	if err != nil {
		r.tb.Fatal(err)
	}
	dot := r.env().Next()
	op := Op{Dot: dot, Space: space, Session: "s", Deps: seen, Stamp: stamp, Actor: "ann", Key: dot.String(), Body: body}
	if err := r.env().Emit(op); err != nil {
		r.tb.Fatalf("%T: %v", body, err)
	}
}

// Whatever an op leaves in the store goes with its session.
func TestPurgeLeavesNoRecord(t *testing.T) {
	t.Parallel()
	r := everyKind(t)
	r.emit(Erase{})
	r.emit(Erased{})
	purgeAll(t, r)
	for _, key := range slices.Sorted(maps.Keys(r.tx.values)) {
		if key != string(metaKey(space, "s")) && !strings.HasPrefix(key, string(OpsPrefix(space))) && !strings.HasPrefix(key, packPrefixAll) {
			t.Errorf("record %q is left", key)
		}
	}
}

// lookups are kinds of records that only help to find others.
var lookups = map[byte]bool{
	recMessage: true, recKey: true, recEpoch: true, recCallID: true, recResults: true, recUnknown: true, recSystem: true,
	recSkip: true,
}

// A record of a session counts in its digest and in its copy, unless it is a lookup.
func TestDigestAndCopyHaveEveryRecord(t *testing.T) {
	t.Parallel()
	r := everyKind(t)
	read := map[string]func(Reader) (any, error){
		"digest": func(r Reader) (any, error) { return StateDigest(r, space, "s") },
		"copy":   func(r Reader) (any, error) { return CopyOf(r, space, "s", "", 1000) },
	}
	prefix := string(Prefix(space, "s"))
	for name, read := range read {
		whole, err := read(r.tx)
		if err != nil {
			t.Fatal(err)
		}
		counts := map[byte]bool{}
		for key := range r.tx.values {
			if !strings.HasPrefix(key, prefix) {
				continue
			}
			tx := newTx()
			tx.values = maps.Clone(r.tx.values)
			delete(tx.values, key)
			got, err := read(tx)
			kind := key[len(prefix)]
			counts[kind] = counts[kind] || err != nil || marshal(t, got) != marshal(t, whole)
		}
		for kind, counted := range counts {
			if counted == lookups[kind] {
				t.Errorf("records of kind %q: counted in the %s: %v, lookup: %v", kind, name, counted, lookups[kind])
			}
		}
	}
}

// A session that is built again has the same records.
func TestRebuildMakesEveryRecord(t *testing.T) {
	t.Parallel()
	r := everyKind(t)
	before := maps.Clone(r.tx.values)
	if err := Rebuild(r.tx, space, "s"); err != nil {
		t.Fatal(err)
	}
	for key := range before {
		if string(r.tx.values[key]) != string(before[key]) {
			t.Errorf("record %q is %q, was %q", key, r.tx.values[key], before[key])
		}
	}
	if len(r.tx.values) != len(before) {
		t.Errorf("%d records, were %d", len(r.tx.values), len(before))
	}
}
