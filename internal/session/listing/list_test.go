package listing_test

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

func TestListIsNewestFirst(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	var want []string
	for i := range 30 {
		name := fmt.Sprintf("s%02d", (i*7)%30)
		r.Wall += 3000 // several in a bucket, several buckets
		label := map[string]string{"even": fmt.Sprint(i%2 == 0)}
		r.Do(name, session.OpenSession{Labels: label})
		want = append(want, name)
	}
	for _, name := range []string{"s07", "s00"} {
		r.Wall += 100_000
		r.Do(name, session.Move{To: "active"})
		want = append(slices.DeleteFunc(want, func(s string) bool { return s == name }), name)
	}
	slices.Reverse(want)
	for size := range 12 {
		var got []string
		for q := (listing.ListQuery{Limit: size}); ; {
			docs, next, err := listing.List(r.Tx, enginetest.Space, q)
			if err != nil {
				t.Fatal(err)
			}
			for _, d := range docs {
				got = append(got, d.ID)
			}
			if q.After = next; next == "" {
				break
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("pages of %d = %v, want %v", size, got, want)
		}
	}
	count := func(q listing.ListQuery) int {
		docs, _, err := listing.List(r.Tx, enginetest.Space, q)
		if err != nil {
			t.Fatal(err)
		}
		return len(docs)
	}
	if n := count(listing.ListQuery{State: "active"}); n != 2 {
		t.Errorf("%d active sessions, want 2", n)
	}
	if n := count(listing.ListQuery{Label: "even=true"}); n != 15 {
		t.Errorf("%d even sessions, want 15", n)
	}
	if n := count(listing.ListQuery{Label: "odd"}) + count(listing.ListQuery{State: "ended"}); n != 0 {
		t.Errorf("%d sessions that do not match", n)
	}
	if _, _, err := listing.List(r.Tx, enginetest.Space, listing.ListQuery{After: "!"}); !errors.Is(err, session.ErrInvalid) {
		t.Errorf("List after nonsense: %v", err)
	}
	names, err := session.SessionNames(r.Tx, enginetest.Space, "s09", 5)
	if err != nil || !slices.Equal(names, []string{"s10", "s11", "s12", "s13", "s14"}) {
		t.Errorf("SessionNames = %v, %v", names, err)
	}
	if _, n, err := views.SpaceDigest(r.Tx, enginetest.Space); n != 30 || err != nil {
		t.Errorf("SpaceDigest counts %d, %v", n, err)
	}
}

// Whoever turns the pages while others write, here or at a site whose changes come late
// and old, sees each session that was there all the time. By name he sees it once.
func TestListMissesNoSession(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		r, away := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
		names := make([]string, 12)
		for i := range names {
			names[i] = fmt.Sprintf("s%02d", i)
			r.Wall += 20_000
			r.Do(names[i], session.OpenSession{})
		}
		enginetest.SyncAll(r, away)
		byName := rapid.Bool().Draw(rt, "by name")
		times := map[string]int{}
		for q := (listing.ListQuery{Limit: rapid.IntRange(1, 5).Draw(rt, "limit"), ByName: byName}); ; {
			var held vclock.Vector
			for origin, feed := range r.Feeds {
				held = held.With(vclock.Dot{Origin: origin, Seq: vclock.Seq(len(feed))})
			}
			q.Held = &held
			docs, next, err := listing.List(r.Tx, enginetest.Space, q)
			if err != nil {
				rt.Fatal(err)
			}
			for _, d := range docs {
				times[d.ID]++
			}
			if q.After = next; next == "" {
				break
			}
			for range rapid.IntRange(0, 2).Draw(rt, "writes") {
				by := rapid.SampledFrom([]*enginetest.Replica{r, away}).Draw(rt, "by")
				by.Do(rapid.SampledFrom(names).Draw(rt, "session"), session.Append{Messages: []session.Draft{enginetest.Say("x")}})
			}
			if rapid.Bool().Draw(rt, "sync") {
				r.Pull(away, away.Origin, -1)
			}
		}
		for _, name := range names {
			if times[name] == 0 || byName && times[name] > 1 {
				rt.Fatalf("%s was listed %d times; all: %v", name, times[name], times)
			}
		}
	})
}

// Tokens of former versions, the time and the name, go on where they point.
func TestListTakesFormerTokens(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	for _, name := range []string{"x", "y", "z"} {
		r.Wall += 20_000
		r.Do(name, session.OpenSession{})
	}
	m, err := session.HeadAt(r.Tx, enginetest.Space, "y")
	if err != nil {
		t.Fatal(err)
	}
	b := binary.BigEndian.AppendUint64(nil, m.Updated.Wall<<16|uint64(m.Updated.Logical))
	docs, next, err := listing.List(r.Tx, enginetest.Space, listing.ListQuery{Limit: 5, After: base64.RawURLEncoding.EncodeToString(append(b, "y"...))})
	if err != nil || len(docs) != 1 || docs[0].ID != "x" || next != "" {
		t.Errorf("behind y come %v, %q, %v; want x", docs, next, err)
	}
}

// A session that is written to within its bucket of time moves no index entry.
func TestActivityIndexIsLazy(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	r.Wall = m.Bucket*session.BucketMillis - session.BucketMillis
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("x")}})
	if after, _ := session.HeadAt(r.Tx, enginetest.Space, "s"); after.Bucket != m.Bucket {
		t.Errorf("bucket = %d, was %d", after.Bucket, m.Bucket)
	}
	r.Wall += session.BucketMillis
	r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("x")}})
	entries := 0
	for k := range r.Tx.Values {
		if strings.HasPrefix(k, "a/") {
			entries++
		}
	}
	if entries != 1 {
		t.Errorf("%d entries, want 1", entries)
	}
}

// Every record of a session that is damaged or missing gives an error that
// says so, or is not needed; nothing is shown otherwise than before.
func TestDamageIsNoticed(t *testing.T) {
	t.Parallel()
	build := func() *enginetest.Replica {
		a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
		a.Do("s", session.OpenSession{Context: []byte(`{"a":1}`)})
		a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1"), {ID: "m", Role: "user"}}})
		enginetest.SyncAll(a, b)
		a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("a")}})
		b.Do("s", session.Append{Messages: []session.Draft{{ID: "n", Role: "user", Content: []byte(`1`)}}})
		a.Do("s", session.Append{Messages: []session.Draft{{ID: "n", Role: "user", Content: []byte(`2`)}}})
		a.Do("s", session.EditMessage{ID: "m", Content: []byte(`1`)})
		enginetest.SyncAll(a, b)
		return a
	}
	look := func(r *enginetest.Replica) (string, error) {
		doc, err := views.View(r.Tx, enginetest.Space, "s")
		if err != nil {
			return "", err
		}
		page, _, err := views.Messages(r.Tx, enginetest.Space, "s", session.Query{})
		if err != nil {
			return "", err
		}
		changes, _, err := views.Changes(r.Tx, enginetest.Space, "s", vclock.Vector{}, 0)
		return enginetest.Marshal(r.TB, doc, page, changes), err
	}
	whole := build()
	want, err := look(whole)
	if err != nil {
		t.Fatal(err)
	}
	for k := range whole.Tx.Values {
		r := build()
		r.Tx.Broken[k] = true
		got, err := look(r)
		if err == nil && got != want {
			t.Errorf("record %q is damaged: shown %s", k, got)
		}
		if err != nil && !errors.Is(err, session.ErrCorrupt) {
			t.Errorf("record %q is damaged: %v", k, err)
		}
		if strings.HasPrefix(k, "o/") && err == nil {
			t.Errorf("op record %q is damaged and nobody noticed", k)
		}
		if !strings.HasPrefix(k, "o/") && !strings.Contains(k, "\x00l") {
			if err := merge.Rebuild(r.Tx, enginetest.Space, "s"); err != nil {
				t.Errorf("Rebuild with record %q damaged: %v", k, err)
			}
			if got, err := look(r); err != nil || got != want {
				t.Errorf("after Rebuild with record %q damaged: %v", k, err)
			}
		}
		if strings.HasPrefix(k, "o/") || strings.Contains(k, "\x00l") {
			r := build()
			if err := r.Tx.Delete([]byte(k)); err != nil {
				t.Fatal(err)
			}
			if _, err := look(r); !errors.Is(err, session.ErrCorrupt) {
				t.Errorf("record %q is missing: %v", k, err)
			}
		}
	}
}

// A damaged record may be met in the middle of a purge. Then the session is
// built again as far as it is not purged, and the purge comes to its end.
func TestPurgeOfDamagedRecords(t *testing.T) {
	t.Parallel()
	build := func() *enginetest.Replica {
		a := enginetest.NewReplica(t, "a")
		a.Do("s", session.OpenSession{Context: []byte(`{"secret":1}`)})
		a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("secret"), enginetest.Say("secret too"), enginetest.Say("and this")}})
		a.Do("s", session.EraseSession{})
		if more, err := merge.Purge(a.Tx, enginetest.Space, "s", 2); err != nil || !more {
			t.Fatalf("Purge of 2 records: %t, %v", more, err)
		}
		return a
	}
	half := build()
	for k := range half.Tx.Values {
		if !strings.HasPrefix(k, "s/") {
			continue
		}
		r := build()
		r.Tx.Broken[k] = true
		for range 20 {
			more, err := merge.Purge(r.Tx, enginetest.Space, "s", 2)
			if err == nil && !more {
				break
			}
			if err == nil {
				continue
			}
			if err = merge.Rebuild(r.Tx, enginetest.Space, "s"); errors.Is(err, session.ErrCorrupt) { // the log is not whole
				err = merge.RebuildFrom(r.Tx, enginetest.Space, "s", func(yield func(vclock.Dot, error) bool) {
					for i := range r.Feeds[r.Origin] {
						if !yield(vclock.Dot{Origin: r.Origin, Seq: vclock.Seq(i + 1)}, nil) {
							return
						}
					}
				})
			}
			if err != nil {
				t.Fatalf("record %q is damaged: rebuild: %v", k, err)
			}
		}
		if more, err := merge.Purge(r.Tx, enginetest.Space, "s", 2); more || err != nil {
			t.Errorf("record %q is damaged: Purge does not end: %t, %v", k, more, err)
		}
	}
}

func TestRebuildLeavesWaitingOpsAlone(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("1")}})
	enginetest.SyncAll(a, b)
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("2")}})
	c := enginetest.NewReplica(t, "c")
	c.Pull(a, a.Origin, 1)
	c.Pull(b, b.Origin, -1)
	before := c.Digest("s")
	all := func(yield func(vclock.Dot, error) bool) {
		_ = yield(vclock.Dot{Origin: b.Origin, Seq: 1}, nil) && yield(vclock.Dot{Origin: a.Origin, Seq: 1}, nil)
	}
	if err := merge.RebuildFrom(c.Tx, enginetest.Space, "s", all); err != nil {
		t.Fatal(err)
	}
	if c.Digest("s") != before {
		t.Error("RebuildFrom applied an op that has to wait")
	}
	c.Pull(a, a.Origin, -1)
	enginetest.Expect(t, []*enginetest.Replica{b, c}, "s")
}

func TestChangeInHidesWhatIsGone(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{Context: []byte(`{"secret":{"a":1},"b":{}}`)})
	ops := r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("secret")}}).Ops
	w, err := r.Keyed("s", "k", session.Append{Messages: []session.Draft{enginetest.Say("secret too")}})
	if err != nil {
		t.Fatal(err)
	}
	show := func(op session.Op) string {
		c, err := views.ChangeIn(r.Tx, &op)
		if err != nil {
			t.Fatal(err)
		}
		return enginetest.Marshal(t, c)
	}
	if !strings.Contains(show(ops[0]), "secret") {
		t.Error("the content of a message is not shown")
	}
	r.Do("s", session.RedactMessage{ID: session.MessageID(&ops[0])})
	if strings.Contains(show(ops[0]), "secret") || !strings.Contains(show(w.Ops[0]), "secret") {
		t.Error("ChangeIn hides the wrong message")
	}
	if msg, err := views.MessageByID(r.Tx, enginetest.Space, "s", session.MessageID(&ops[0])); err != nil || !msg.Redacted {
		t.Errorf("MessageByID = %+v, %v", msg, err)
	}
	r.Do("s", session.EraseSession{})
	if got := show(w.Ops[0]); strings.Contains(got, "secret") || strings.Contains(got, "key") {
		t.Errorf("change of an erased session: %s", got)
	}
}

func TestOpKeys(t *testing.T) {
	t.Parallel()
	dot := vclock.Dot{Origin: "a~b", Seq: 1 << 50}
	key := session.OpKey(enginetest.Space, dot.Origin, dot.Seq)
	if got, err := session.ParseOpKey(enginetest.Space, key); got != dot || err != nil {
		t.Errorf("ParseOpKey = %v, %v", got, err)
	}
	for _, prefix := range [][]byte{session.OpPrefix(enginetest.Space, dot.Origin), session.OpsPrefix(enginetest.Space)} {
		if !strings.HasPrefix(string(key), string(prefix)) {
			t.Errorf("%q does not begin with %q", key, prefix)
		}
	}
	if _, err := session.ParseOpKey("other", key); !errors.Is(err, session.ErrCorrupt) {
		t.Errorf("ParseOpKey of another space: %v", err)
	}
	if !strings.HasPrefix(string(session.WaitKey(&session.Op{Space: enginetest.Space, Session: "s", Dot: dot})),
		string(session.WaitPrefix(enginetest.Space, "s"))) {
		t.Error("WaitKey does not begin with WaitPrefix")
	}
}

// TestReplyToARestoredMessage: the record of a damaged op comes back without its place
// in the session if the log is damaged too. A reply to it has to wait for the rebuild;
// placed without it, it would stand at the root.
func TestReplyToARestoredMessage(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	put := a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("question")}}).Ops[0]
	b.Pull(a, a.Origin, -1)
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("beside the question")}})
	reply := a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("answer")}}).Ops[0]

	bytes := b.Feeds[a.Origin][put.Dot.Seq-1]
	if err := b.Put(&put, session.Record{Bytes: bytes}); err != nil {
		t.Fatal(err)
	}
	if _, err := merge.Apply(b.Tx, reply); !errors.Is(err, session.ErrCorrupt) {
		t.Fatalf("Apply of a reply to a message without a place = %v, want ErrCorrupt", err)
	}
	if err := merge.Rebuild(b.Tx, enginetest.Space, "s"); err != nil {
		t.Fatal(err)
	}
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
}
