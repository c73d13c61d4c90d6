package session_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// everyKind has an op of each kind in session s, but for those that end or empty it.
func everyKind(tb testing.TB) *enginetest.Replica {
	tb.Helper()
	r := enginetest.NewReplica(tb, "a")
	var claim vclock.Dot
	bodies := []session.Body{ // with records that the samples do not make
		session.Put{ID: "m1", Role: "user", Content: []byte(`"twice"`)}, session.Adjust{Changes: []session.Adjustment{{Path: "/counter", By: 1}}},
		session.Put{Role: "assistant", ToolCalls: []byte(`[{"id":"c1","type":"function","function":{"name":"f","arguments":"{}"}}]`)},
		session.Claim{Key: session.ApprovalKey("", "c2"), By: "ann"},
	}
	for _, op := range sampleOps() {
		bodies = append(bodies, op.Body)
	}
	for _, body := range bodies {
		switch body.(type) {
		case session.Erase, session.Erased, session.Remove:
			continue
		case session.Claim:
			claim = r.Env().Next()
		case session.Complete:
			body = session.Complete{Claim: claim, Result: []byte(`1`)}
		}
		emit(r, body)
	}
	return r
}

// emit writes an op to session s that no command asked for.
func emit(r *enginetest.Replica, body session.Body) {
	r.TB.Helper()
	seen, err := session.Vector(r.Tx, enginetest.Space, "s")
	if err != nil {
		r.TB.Fatal(err)
	}
	r.Wall += 10
	stamp, err := r.Env().Stamp(clocksync.Stamp{})
	if err != nil {
		r.TB.Fatal(err)
	}
	dot := r.Env().Next()
	op := session.Op{Dot: dot, Space: enginetest.Space, Session: "s", Deps: seen, Stamp: stamp, Actor: "ann", Key: dot.String(), Body: body}
	if err := r.Env().Emit(op); err != nil {
		r.TB.Fatalf("%T: %v", body, err)
	}
}

// Whatever an op leaves in the store goes with its session.
func TestPurgeLeavesNoRecord(t *testing.T) {
	t.Parallel()
	r := everyKind(t)
	emit(r, session.Remove{Messages: []string{"m1"}})
	emit(r, session.Redact{Message: "m1"})
	emit(r, session.Remove{Scope: session.AllExpired})
	emit(r, session.Erase{})
	emit(r, session.Erased{})
	enginetest.PurgeAll(t, r)
	for _, key := range slices.Sorted(maps.Keys(r.Tx.Values)) {
		if key != string(session.HeadKey(enginetest.Space, "s")) && !strings.HasPrefix(key, string(session.OpsPrefix(enginetest.Space))) &&
			!strings.HasPrefix(key, packPrefixAll) {
			t.Errorf("record %q is left", key)
		}
	}
}

// Parts of the storage format that the package does not export. They never change, because stores have them.
const (
	labelledKey    = "n/labels"
	labelPrefixAll = "b/"
	packPrefixAll  = "h/"
	recCallID      = 'j'
	recEpoch       = 'p'
	recResults     = 'q'
	recRuns        = 'x'
	recSettled     = 'O'
)

// lookups are kinds of records that only help to find others.
var lookups = map[byte]bool{
	session.RecMessage: true, session.RecKey: true, recEpoch: true, recCallID: true, recResults: true, session.RecUnknown: true,
	session.RecSystem: true, session.RecPin: true, session.RecWithdrawn: true, session.RecClearedID: true,
	session.RecSkip: true, session.RecContested: true, session.RecAsking: true,
	'W': true, // what clients had seen. It decides only the listing, and digests have the order of the tree
}

// A record of a session counts in its digest and in its copy, unless it is a lookup.
func TestDigestAndCopyHaveEveryRecord(t *testing.T) {
	t.Parallel()
	r := everyKind(t)
	read := map[string]func(session.Reader) (any, error){
		"digest": func(r session.Reader) (any, error) { return views.StateDigest(r, enginetest.Space, "s") },
		"copy":   func(r session.Reader) (any, error) { return transfer.CopyOf(r, enginetest.Space, "s", "", 1000) },
	}
	prefix := string(session.Prefix(enginetest.Space, "s"))
	for name, read := range read {
		whole, err := read(r.Tx)
		if err != nil {
			t.Fatal(err)
		}
		counts := map[byte]bool{}
		for key := range r.Tx.Values {
			if !strings.HasPrefix(key, prefix) {
				continue
			}
			tx := enginetest.NewStore()
			tx.Values = maps.Clone(r.Tx.Values)
			delete(tx.Values, key)
			got, err := read(tx)
			kind := key[len(prefix)]
			counts[kind] = counts[kind] || err != nil || enginetest.Marshal(t, got) != enginetest.Marshal(t, whole)
		}
		for kind, counted := range counts {
			if counted == lookups[kind] && (name != "copy" || kind != session.RecMessage) { // a copy looks up the replies of a fork
				t.Errorf("records of kind %q: counted in the %s: %v, lookup: %v", kind, name, counted, lookups[kind])
			}
		}
	}
}

// A session that is built again has the same records.
func TestRebuildMakesEveryRecord(t *testing.T) {
	t.Parallel()
	r := everyKind(t)
	before := maps.Clone(r.Tx.Values)
	if err := merge.Rebuild(r.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	for key := range before {
		if string(r.Tx.Values[key]) != string(before[key]) {
			t.Errorf("record %q is %q, was %q", key, r.Tx.Values[key], before[key])
		}
	}
	if len(r.Tx.Values) != len(before) {
		t.Errorf("%d records, were %d", len(r.Tx.Values), len(before))
	}
}
