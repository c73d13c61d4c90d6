package session_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

func TestLinearSession(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "edge-1")
	r.Do("s", session.OpenSession{TTL: time.Hour, Labels: map[string]string{"shop": "42"}, Context: []byte(`{"a":{"b":1},"e":{}}`)})
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1"), enginetest.Say("2")}})
	r.Do("s", session.Move{To: "active"})
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("3")}})
	doc := r.View("s")
	if got, want := string(doc.Context), `{"a":{"b":1},"e":{}}`; got != want {
		t.Errorf("context = %s, want %s", got, want)
	}
	if doc.State != "active" || doc.MessageCount != 3 || doc.Labels["shop"] != "42" || doc.ExpiresAt == nil || len(doc.Conflicts) > 0 {
		t.Errorf("View = %+v", doc)
	}
	page := r.Messages("s", session.Query{})
	if got := enginetest.Contents(page); got != "1 2 3" {
		t.Errorf("messages = %s", got)
	}
	for i, m := range page[1:] {
		if m.Parent != page[i].ID {
			t.Errorf("parent of message %d = %q, want %q", i+1, m.Parent, page[i].ID)
		}
	}
	if w := r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("4")}}); w.Version.String() != r.View("s").Version {
		t.Errorf("version of the write = %v, of the session %v", w.Version, r.View("s").Version)
	}
}

// One append to a linear session costs two reads of the head by author and
// apply, and three writes: log, head, op record.
func TestAppendIsCheap(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "edge-1")
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1")}})
	gets, puts := r.Tx.Gets, r.Tx.Puts
	r.Wall -= 10
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("2")}})
	if g, p := r.Tx.Gets-gets, r.Tx.Puts-puts; g != 2 || p != 3 {
		t.Errorf("append took %d gets and %d puts, want 2 and 3", g, p)
	}
}

// A page of changes ends at its bound on bytes too, with at least one change.
func TestChangesWithin(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "edge-1")
	r.Do("s", session.OpenSession{})
	for range 3 {
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say(strings.Repeat("x", 1000))}})
	}
	var since vclock.Vector
	for _, want := range []struct {
		count int
		more  bool
	}{{2, true}, {1, true}, {1, false}, {0, false}} {
		list, next, more, err := views.ChangesWithin(r.Tx, enginetest.Space, "s", since, session.Bounds{Count: 9, Bytes: 900})
		if err != nil || len(list) != want.count || more != want.more {
			t.Errorf("ChangesWithin(%v) = %d changes, more %v, %v; want %+v", since, len(list), more, err, want)
		}
		since = next
	}
	if list, _, more, err := views.ChangesWithin(r.Tx, enginetest.Space, "s", vclock.Vector{}, session.Bounds{Count: 2}); len(list) != 2 || !more {
		t.Errorf("ChangesWithin two = %d, more %v, %v", len(list), more, err)
	}
}

func TestTurnsAreNotInterleaved(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("0")}})
	enginetest.SyncAll(a, b)
	for _, n := range []string{"1", "2", "3"} {
		a.Wall, b.Wall = max(a.Wall, b.Wall), max(a.Wall, b.Wall)
		a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a" + n)}})
		b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("b" + n)}})
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got, want := enginetest.Contents(a.Messages("s", session.Query{})), "0 a1 a2 a3 b1 b2 b3"; got != want {
		t.Errorf("messages = %s, want %s", got, want)
	}
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("end")}})
	enginetest.SyncAll(a, b)
	if got := enginetest.Contents(a.Messages("s", session.Query{})); !strings.HasSuffix(got, "b3 end") {
		t.Errorf("messages = %s", got)
	}
	tree := a.Messages("s", session.Query{Tree: true})
	if len(tree[0].Children) != 2 || tree[1].Depth != 1 {
		t.Errorf("tree begins with %+v, %+v", tree[0], tree[1])
	}
}

func TestChatIsByStampEvenAfterTheOrderFlips(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	b.Wall -= 1000 // b's opening decides
	a.Do("s", session.OpenSession{Order: session.Turns})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a1")}})
	b.Do("s", session.OpenSession{Order: session.Chat})
	b.Wall = a.Wall - 5
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("b1")}})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a2")}})
	b.Wall = a.Wall
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("b2")}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got, want := enginetest.Contents(a.Messages("s", session.Query{})), "a1 b1 a2 b2"; got != want {
		t.Errorf("messages = %s, want %s", got, want)
	}
	if doc := a.View("s"); doc.Order != "chat" || len(doc.Conflicts) != 1 || doc.Conflicts[0].Kind != "open" {
		t.Errorf("View = %+v", doc)
	}
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("end")}})
	if page := a.Messages("s", session.Query{}); page[4].Parent != page[3].ID {
		t.Errorf("the parent of the last is %q, want %q", page[4].Parent, page[3].ID)
	}
}

func TestSameKeyAtTwoReplicas(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b)
	batch := session.Append{Messages: []session.Draft{enginetest.Say("x"), enginetest.Say("y")}}
	add := session.AdjustContext{Changes: []session.Adjustment{{Path: "/visits", By: 2}, {Path: "/visits", By: 1}}}
	for _, r := range []*enginetest.Replica{b, a} {
		if w, err := r.Keyed("s", "k1", batch); err != nil || w.Replayed || len(w.Ops) != 2 {
			t.Fatalf("first write under the key: %+v, %v", w, err)
		}
		if _, err := r.Keyed("s", "k2", add); err != nil {
			t.Fatal(err)
		}
	}
	before, err := a.Keyed("s", "k1", batch)
	if err != nil || !before.Replayed || len(before.Ops) != 2 || before.Ops[0].Dot.Origin != a.Origin {
		t.Errorf("retry: %+v, %v", before, err)
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got := enginetest.Contents(a.Messages("s", session.Query{})); got != "x y" {
		t.Errorf("messages = %s, want each once", got)
	}
	if doc := a.View("s"); string(doc.Context) != `{"visits":3}` || doc.MessageCount != 2 || len(doc.Conflicts) > 0 {
		t.Errorf("View = %+v", doc)
	}
	for _, r := range []*enginetest.Replica{a, b} {
		if w, err := r.Keyed("s", "k1", batch); err != nil || !w.Replayed || len(w.Ops) != 2 {
			t.Errorf("retry at %s after sync: %+v, %v", r.Origin, w, err)
		}
	}
	if _, err := a.Try(session.Command{Session: "s", Key: "k1", Request: session.Digest{2}, Do: batch}); !errors.Is(err, session.ErrKeyReused) {
		t.Errorf("other request under the key: %v", err)
	}
}

// TestRetryOfPartOfABatch retries a batch at a replica that only its first
// messages have reached: the rest must not hang on the node that took it.
func TestRetryOfPartOfABatch(t *testing.T) {
	t.Parallel()
	for arrived := 1; arrived <= 2; arrived++ {
		a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
		a.Do("s", session.OpenSession{})
		enginetest.SyncAll(a, b)
		named := enginetest.Say("y")
		named.ID = "named"
		batch := session.Append{Messages: []session.Draft{enginetest.Say("x"), named, enginetest.Say("z")}}
		if _, err := a.Keyed("s", "k", batch); err != nil {
			t.Fatal(err)
		}
		b.Pull(a, a.Origin, arrived)
		if w, err := b.Keyed("s", "k", batch); err != nil || w.Replayed || len(w.Ops) != 3 {
			t.Fatalf("retry after %d messages: %+v, %v", arrived, w, err)
		}
		if got := enginetest.Contents(b.Messages("s", session.Query{})); got != "x y z" {
			t.Errorf("messages after the retry = %s", got)
		}
		enginetest.SyncAll(a, b)
		enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
		if got := enginetest.Contents(a.Messages("s", session.Query{})); got != "x y z" {
			t.Errorf("messages = %s, want each once", got)
		}
		for _, r := range []*enginetest.Replica{a, b} {
			if w, err := r.Keyed("s", "k", batch); err != nil || !w.Replayed || len(w.Ops) != 3 {
				t.Errorf("retry at %s after sync: %+v, %v", r.Origin, w, err)
			}
		}
		if doc := a.View("s"); len(doc.Conflicts) > 0 || doc.MessageCount != 3 {
			t.Errorf("View = %+v", doc)
		}
	}
}

// TestKeyWrittenBothWays retries a batch under another form of its key, where all of it has
// arrived and where a part has.
func TestKeyWrittenBothWays(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b)
	batch := session.Append{Messages: []session.Draft{enginetest.Say("x"), enginetest.Say("y")}}
	if _, err := a.Keyed("s", `"k"`, batch); err != nil {
		t.Fatal(err)
	}
	b.Pull(a, a.Origin, 1)
	other := session.Command{Session: "s", Key: "k", KeyToo: `"k"`, Request: session.Digest{1}, Do: batch}
	if w, err := b.Try(other); err != nil || w.Replayed || len(w.Ops) != 2 {
		t.Errorf("retry where a part has arrived: %+v, %v", w, err)
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got := enginetest.Contents(a.Messages("s", session.Query{})); got != "x y" {
		t.Errorf("messages = %s, want each once", got)
	}
	for _, r := range []*enginetest.Replica{a, b} {
		if w, err := r.Try(other); err != nil || !w.Replayed || len(w.Ops) != 2 {
			t.Errorf("retry at %s: %+v, %v", r.Origin, w, err)
		}
		if known, err := views.KnownKey(r.Tx, session.Command{Space: enginetest.Space, Session: "s", Key: "k", KeyToo: `"k"`}); !known || err != nil {
			t.Errorf("KnownKey at %s = %v, %v", r.Origin, known, err)
		}
		other := other
		if other.Request = (session.Digest{2}); r == a {
			other.Do = session.Move{"active"}
		}
		if _, err := r.Try(other); !errors.Is(err, session.ErrKeyReused) {
			t.Errorf("other request at %s: %v", r.Origin, err)
		}
	}
}

// TestIfMatchAny: of several versions one is enough.
func TestIfMatchAny(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	old, now := r.Do("s", session.OpenSession{}).Version, r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("x")}}).Version
	if _, err := r.Try(session.Command{Session: "s", IfMatch: &old, IfMatchToo: &[]vclock.Vector{old}, Do: session.Move{"active"}}); !errors.Is(err,
		session.ErrVersionMoved) {
		t.Errorf("write on former versions: %v", err)
	}
	if _, err := r.Try(session.Command{Session: "s", IfMatch: &old, IfMatchToo: &[]vclock.Vector{old, now}, Do: session.Move{"active"}}); err != nil {
		t.Errorf("write on the present version or another: %v", err)
	}
}

func TestSameIDAtTwoReplicas(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("0")}})
	enginetest.SyncAll(a, b)
	named := func(text string) session.Append {
		return session.Append{Messages: []session.Draft{{ID: "m.1", Role: "user", Content: []byte(`"` + text + `"`)}}}
	}
	b.Wall += 500
	a.Do("s", named("at a"))
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("after a")}})
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("before b")}})
	b.Do("s", named("at b"))
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	doc := b.View("s")
	if doc.MessageCount != 4 || len(doc.Conflicts) != 1 || doc.Conflicts[0].Path != "m.1" ||
		!strings.Contains(string(doc.Conflicts[0].Others[0].Value), "at b") {
		t.Errorf("View = %+v", doc)
	}
	if got, want := enginetest.Contents(b.Messages("s", session.Query{})), "0 at a after a before b"; got != want {
		t.Errorf("messages = %s, want %s", got, want)
	}
	b.Do("s", session.RedactMessage{ID: "m.1"})
	if doc := b.View("s"); len(doc.Conflicts) != 0 {
		t.Errorf("conflicts of a redacted message: %+v", doc.Conflicts)
	}
}

func TestRedactionWins(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	id := session.MessageID(&a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("secret")}}).Ops[0])
	a.Do("s", session.EditMessage{ID: id, Content: []byte(`"secret 2"`), Metadata: []byte(`{"secret":1}`)})
	enginetest.SyncAll(a, b)
	a.Do("s", session.RedactMessage{ID: id})
	b.Do("s", session.EditMessage{ID: id, Content: []byte(`"secret 3"`)})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	changes, _, err := views.Changes(b.Tx, enginetest.Space, "s", vclock.Vector{}, 0)
	if err != nil {
		t.Fatal(err)
	}
	for _, shown := range []string{a.Dump("s"), b.Dump("s"), enginetest.Marshal(t, changes)} {
		if strings.Contains(shown, "secret") {
			t.Errorf("redacted content is shown: %s", shown)
		}
	}
	_, err = b.Try(session.Command{Session: "s", Do: session.EditMessage{ID: id, Content: []byte(`1`)}})
	if !errors.Is(err, session.ErrMessageRedacted) {
		t.Errorf("edit of a redacted message: %v", err)
	}
}

func TestEditsConflict(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	id := session.MessageID(&a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("one")}}).Ops[0])
	enginetest.SyncAll(a, b)
	a.Do("s", session.EditMessage{ID: id, Content: []byte(`"two"`), Metadata: []byte(`{"m":1}`)})
	b.Wall += 100
	b.Do("s", session.EditMessage{ID: id, Content: []byte(`"three"`)})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	msg := a.Messages("s", session.Query{})[0]
	if string(msg.Content) != `"three"` || string(msg.Metadata) != `{"m":1}` || msg.EditedAt == nil {
		t.Errorf("message = %+v", msg)
	}
	if c := a.View("s").Conflicts; len(c) != 1 || string(c[0].Others[0].Value) != `"two"` {
		t.Errorf("conflicts = %+v", c)
	}
	a.Do("s", session.EditMessage{ID: id, Content: []byte(`"four"`)})
	if c := a.View("s").Conflicts; len(c) != 0 {
		t.Errorf("conflicts after another edit = %+v", c)
	}
}

func TestExpiryAndConcurrentWrite(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{TTL: time.Minute})
	enginetest.SyncAll(a, b)
	if due, err := session.ExpiredBefore(a.Tx, a.Wall+59_999, 10); err != nil || len(due) != 0 {
		t.Errorf("before the idle time: %+v, %v", due, err)
	}
	due, err := session.ExpiredBefore(a.Tx, a.Wall+60_000, 10)
	if err != nil || len(due) != 1 || !due[0].Idle || due[0].Session != "s" {
		t.Fatalf("after the idle time: %+v, %v", due, err)
	}
	a.Do("s", session.ExpireSession{})
	if _, err := views.View(a.Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrSessionExpired) {
		t.Errorf("View of an expired session: %v", err)
	}
	if docs, _, err := listing.List(a.Tx, enginetest.Space, listing.ListQuery{}); err != nil || len(docs) != 0 {
		t.Errorf("List with an expired session: %v, %v", docs, err)
	}
	if due, err := session.ExpiredBefore(a.Tx, a.Wall+1e9, 10); err != nil || len(due) != 0 {
		t.Errorf("expiries after expiry: %+v, %v", due, err)
	}
	b.Wall += 30_000
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("still here")}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got := enginetest.Contents(a.Messages("s", session.Query{})); got != "still here" {
		t.Errorf("messages = %s", got)
	}
	if docs, _, err := listing.List(a.Tx, enginetest.Space, listing.ListQuery{}); err != nil || len(docs) != 1 {
		t.Errorf("List after revival: %v, %v", docs, err)
	}
	due, err = session.ExpiredBefore(b.Tx, b.Wall+59_000, 10)
	if err != nil || len(due) != 1 || due[0].Idle {
		t.Fatalf("look at a session that was used: %+v, %v", due, err)
	}
	if err := session.Postpone(b.Tx, due[0]); err != nil {
		t.Fatal(err)
	}
	if due, err = session.ExpiredBefore(b.Tx, b.Wall+59_000, 10); err != nil || len(due) != 0 {
		t.Errorf("after Postpone: %+v, %v", due, err)
	}
	if due, err = session.ExpiredBefore(b.Tx, b.Wall+60_000, 10); err != nil || len(due) != 1 || !due[0].Idle {
		t.Errorf("after Postpone and the idle time: %+v, %v", due, err)
	}
}

func TestEraseAndLateWrite(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{TTL: time.Minute, Context: []byte(`{"secret":1}`)})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("secret"), {ID: "m", Role: "user"}}})
	enginetest.SyncAll(a, b)
	a.Do("s", session.EraseSession{})
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("late secret")}})
	enginetest.SyncAll(a, b)
	enginetest.PurgeAll(t, a)
	c := enginetest.NewReplica(t, "c")
	for _, origin := range []vclock.Origin{a.Origin, b.Origin} {
		c.Feeds[origin] = a.Feeds[origin] // c learns from what a keeps: hollow ops
		for i, b := range hollowFeed(t, a, origin) {
			op, err := session.DecodeOp(b)
			if err != nil {
				t.Fatal(err)
			}
			c.Feeds[origin][i] = b
			c.Waiting = append(c.Waiting, op)
		}
		c.Settle()
	}
	if a.Digest("s") != b.Digest("s") || a.Digest("s") != c.Digest("s") {
		t.Errorf("digests = %s, %s, %s", a.Digest("s"), b.Digest("s"), c.Digest("s"))
	}
	for _, r := range []*enginetest.Replica{a, b, c} {
		if _, err := views.View(r.Tx, enginetest.Space, "s"); !errors.Is(err, session.ErrSessionErased) {
			t.Errorf("View at %s: %v", r.Origin, err)
		}
		for _, action := range []session.Action{session.OpenSession{}, session.Append{Messages: []session.Draft{enginetest.Say("x")}}, session.EraseSession{}} {
			if _, err := r.Try(session.Command{Session: "s", Do: action}); !errors.Is(err, session.ErrSessionErased) {
				t.Errorf("%T at %s: %v", action, r.Origin, err)
			}
		}
	}
	if err := merge.Rebuild(a.Tx, enginetest.Space, "s"); err != nil {
		t.Errorf("Rebuild of an erased session: %v", err)
	}
	var dots []vclock.Dot
	for _, r := range []*enginetest.Replica{a, b} {
		for i := range a.Feeds[r.Origin] {
			dots = append(dots, vclock.Dot{Origin: r.Origin, Seq: vclock.Seq(i + 1)})
		}
	}
	if err := merge.RebuildFrom(a.Tx, enginetest.Space, "s", func(yield func(vclock.Dot, error) bool) {
		for _, dot := range dots {
			if !yield(dot, nil) {
				return
			}
		}
	}); err != nil || a.Digest("s") != b.Digest("s") {
		t.Errorf("RebuildFrom of an erased session: %v, digests %s and %s", err, a.Digest("s"), b.Digest("s"))
	}
	enginetest.PurgeAll(t, a)
	for k, v := range a.Tx.Values {
		if strings.Contains(k+string(v), "secret") || strings.Contains(k+string(v), "tester") && strings.HasPrefix(k, "s/") {
			t.Errorf("record %q is left: %q", k, v)
		}
	}
}

func hollowFeed(tb testing.TB, r *enginetest.Replica, origin vclock.Origin) [][]byte {
	tb.Helper()
	var feed [][]byte
	for i := range r.Feeds[origin] {
		rec, ok, err := session.RecordAt(r.Tx, enginetest.Space, vclock.Dot{Origin: origin, Seq: vclock.Seq(i + 1)})
		if err != nil || !ok {
			tb.Fatalf("record %d of %s: %v, %v", i+1, origin, ok, err)
		}
		feed = append(feed, rec.Bytes)
	}
	return feed
}

func TestUnknownBodyIsKept(t *testing.T) {
	t.Parallel()
	a := enginetest.NewReplica(t, "a")
	a.Do("s", session.OpenSession{})
	v, err := session.Vector(a.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	op := session.Op{Dot: a.Env().Next(), Space: enginetest.Space, Session: "s", Deps: v, Body: session.Unknown{Kind: 99, Raw: []byte{8, 1}}}
	if err := a.Env().Emit(op); err != nil {
		t.Fatal(err)
	}
	if has, err := merge.HasUnknown(a.Tx, enginetest.Space, "s"); err != nil || !has {
		t.Errorf("HasUnknown = %v, %v", has, err)
	}
	if now, _ := session.Vector(a.Tx, enginetest.Space, "s"); !now.Covers(op.Dot) {
		t.Errorf("vector %v does not cover %v", now, op.Dot)
	}
	if changes, _, err := views.Changes(a.Tx, enginetest.Space, "s", v, 0); err != nil || len(changes) != 1 || changes[0].Type != "unknown" {
		t.Errorf("Changes = %+v, %v", changes, err)
	}
}
