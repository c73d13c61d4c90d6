package author_test

import (
	"encoding/json"
	"errors"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/vclock"
)

func TestRefusals(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{Context: []byte(`{"text":"x","obj":{"n":1},"list":[1],"f":1.5,"big":9223372036854775807}`)})
	r.Do("s", session.Append{Messages: []session.Draft{{ID: "m1", Role: "user"}, {ID: "gone", Role: "user"}}})
	r.Do("s", session.RedactMessage{ID: "gone"})
	r.Do("s", session.AdjustContext{Changes: []session.Adjustment{{Path: "/count", By: 1}, {Kind: session.SetInsert, Path: "/tags", Value: []byte(`"a"`)}}})
	r.Do("ended", session.OpenSession{})
	r.Do("ended", session.Move{To: "ended"})
	old := vclock.Vector{}
	long := strings.Repeat("x", 300)
	big := []byte(`"` + strings.Repeat("x", session.MaxMessageBytes) + `"`)
	add := func(path string, by int64) session.AdjustContext {
		return session.AdjustContext{Changes: []session.Adjustment{{Path: path, By: by}}}
	}
	insert := func(path, value string) session.AdjustContext {
		return session.AdjustContext{Changes: []session.Adjustment{{Kind: session.SetInsert, Path: path, Value: []byte(value)}}}
	}
	one := func(d session.Draft) session.Append { return session.Append{Messages: []session.Draft{d}} }
	cases := []struct {
		name string
		cmd  session.Command
		want error
	}{
		{"no action", session.Command{Session: "s"}, session.ErrInvalid},
		{"session name", session.Command{Session: "a b", Do: session.OpenSession{}}, session.ErrInvalid},
		{"long name", session.Command{Session: long, Do: session.OpenSession{}}, session.ErrInvalid},
		{"actor", session.Command{Session: "s", Actor: long, Do: session.Move{To: "active"}}, session.ErrTooBig},
		{"key", session.Command{Session: "s", Key: long, Do: session.Move{To: "active"}}, session.ErrTooBig},
		{"key UTF-8", session.Command{Session: "s", Key: "\xff", Do: session.Move{To: "active"}}, session.ErrInvalid},
		{"open twice", session.Command{Session: "s", Do: session.OpenSession{}}, session.ErrSessionExists},
		{"open with array", session.Command{Session: "n", Do: session.OpenSession{Context: []byte(`[]`)}}, session.ErrInvalid},
		{"open with ttl", session.Command{Session: "n", Do: session.OpenSession{TTL: -1}}, session.ErrInvalid},
		{"open with order", session.Command{Session: "n", Do: session.OpenSession{Order: 7}}, session.ErrInvalid},
		{"open with label", session.Command{Session: "n", Do: session.OpenSession{Labels: map[string]string{"a": strings.Repeat("x", 2000)}}}, session.ErrTooBig},
		{"no session", session.Command{Session: "n", Do: session.Move{To: "active"}}, session.ErrNoSession},
		{"erase nothing", session.Command{Session: "n", Do: session.EraseSession{}}, session.ErrNoSession},
		{"if match", session.Command{Session: "s", IfMatch: &old, Do: session.Move{To: "active"}}, session.ErrVersionMoved},
		{"illegal move", session.Command{Session: "s", Do: session.Move{To: "paused"}}, session.ErrIllegalMove},
		{"unknown move", session.Command{Session: "s", Do: session.Move{To: "flying"}}, session.ErrIllegalMove},
		{"append to ended", session.Command{Session: "ended", Do: one(enginetest.Say("x"))}, session.ErrSessionEnded},
		{"patch of ended", session.Command{Session: "ended", Do: session.PatchContext{Patch: []byte(`{}`)}}, session.ErrSessionEnded},
		{"adjust ended", session.Command{Session: "ended", Do: add("/n", 1)}, session.ErrSessionEnded},
		{"edit in ended", session.Command{Session: "ended", Do: session.EditMessage{ID: "x", Content: []byte(`1`)}}, session.ErrSessionEnded},
		{"no messages", session.Command{Session: "s", Do: session.Append{}}, session.ErrInvalid},
		{"many messages", session.Command{Session: "s", Do: session.Append{Messages: make([]session.Draft, session.MaxAppendMessages+1)}}, session.ErrTooBig},
		{"no role", session.Command{Session: "s", Do: one(session.Draft{})}, session.ErrInvalid},
		{"long role", session.Command{Session: "s", Do: one(session.Draft{Role: long})}, session.ErrTooBig},
		{"big message", session.Command{Session: "s", Do: one(session.Draft{Role: "user", Content: big})}, session.ErrTooBig},
		{"broken JSON", session.Command{Session: "s", Do: one(session.Draft{Role: "user", Content: []byte(`{"a":`)})}, session.ErrInvalid},
		{"not UTF-8", session.Command{Session: "s", Do: one(session.Draft{Role: "user", Content: []byte("\"\xff\"")})}, session.ErrInvalid},
		{"deep JSON", session.Command{Session: "s",
			Do: one(session.Draft{Role: "user", Metadata: []byte(strings.Repeat("[", 65) + strings.Repeat("]", 65))})}, session.ErrInvalid},
		{"id exists", session.Command{Session: "s", Do: one(session.Draft{ID: "m1", Role: "user"})}, session.ErrMessageExists},
		{"id twice", session.Command{Session: "s", Do: session.Append{Messages: []session.Draft{{ID: "n", Role: "user"}, {ID: "n", Role: "user"}}}},
			session.ErrMessageExists},
		{"id of a node", session.Command{Session: "s", Do: one(session.Draft{ID: "a~aaaaaaaa.99", Role: "user"})}, session.ErrInvalid},
		{"bad id", session.Command{Session: "s", Do: one(session.Draft{ID: "a/b", Role: "user"})}, session.ErrInvalid},
		{"parent", session.Command{Session: "s", Do: one(session.Draft{Role: "user", Parent: new("nobody")})}, session.ErrUnknownParent},
		{"parent is no put", session.Command{Session: "s", Do: one(session.Draft{Role: "user", Parent: new("a~aaaaaaaa.1")})}, session.ErrUnknownParent},
		{"later parent", session.Command{Session: "s",
			Do: session.Append{Messages: []session.Draft{{Role: "user", Parent: new("n")}, {ID: "n", Role: "user"}}}}, session.ErrUnknownParent},
		{"bad second", session.Command{Session: "s", Do: session.Append{Messages: []session.Draft{enginetest.Say("x"), {ID: "m1", Role: "user"}}}},
			session.ErrMessageExists},
		{"edit nobody", session.Command{Session: "s", Do: session.EditMessage{ID: "nobody", Content: []byte(`1`)}}, session.ErrNoMessage},
		{"edit bad id", session.Command{Session: "s", Do: session.EditMessage{ID: "a b", Content: []byte(`1`)}}, session.ErrNoMessage},
		{"edit to nothing", session.Command{Session: "s", Do: session.EditMessage{ID: "m1"}}, session.ErrInvalid},
		{"edit redacted", session.Command{Session: "s", Do: session.EditMessage{ID: "gone", Content: []byte(`1`)}}, session.ErrMessageRedacted},
		{"redact nobody", session.Command{Session: "s", Do: session.RedactMessage{ID: "nobody"}}, session.ErrNoMessage},
		{"patch array", session.Command{Session: "s", Do: session.PatchContext{Patch: []byte(`[1]`)}}, session.ErrInvalid},
		{"patch nothing", session.Command{Session: "s", Do: session.PatchContext{}}, session.ErrInvalid},
		{"patch long path", session.Command{Session: "s", Do: session.PatchContext{Patch: []byte(`{"` + strings.Repeat("x", 1025) + `":1}`)}}, session.ErrTooBig},
		{"patch big value", session.Command{Session: "s",
			Do: session.PatchContext{Patch: []byte(`{"a":"` + strings.Repeat("x", session.MaxOpBytes-20) + `"}`)}}, session.ErrTooBig},
		{"adjust nothing", session.Command{Session: "s", Do: session.AdjustContext{}}, session.ErrInvalid},
		{"add to root", session.Command{Session: "s", Do: add("", 1)}, session.ErrInvalid},
		{"add to text", session.Command{Session: "s", Do: add("/text", 1)}, session.ErrWrongKind},
		{"add to fraction", session.Command{Session: "s", Do: add("/f", 1)}, session.ErrWrongKind},
		{"add to object", session.Command{Session: "s", Do: add("/obj", 1)}, session.ErrWrongKind},
		{"add to set", session.Command{Session: "s", Do: add("/tags", 1)}, session.ErrWrongKind},
		{"add below text", session.Command{Session: "s", Do: add("/text/n", 1)}, session.ErrWrongKind},
		{"add below counter", session.Command{Session: "s", Do: add("/count/n", 1)}, session.ErrWrongKind},
		{"overflow", session.Command{Session: "s", Do: add("/big", 1)}, session.ErrOverflow},
		{"overflow of counter", session.Command{Session: "s", Do: add("/count", math.MaxInt64)}, session.ErrOverflow},
		{"overflow in command", session.Command{Session: "s",
			Do: session.AdjustContext{Changes: []session.Adjustment{{Path: "/z", By: math.MinInt64}, {Path: "/z", By: -1}}}}, session.ErrOverflow},
		{"insert into list", session.Command{Session: "s", Do: insert("/list", `1`)}, session.ErrWrongKind},
		{"insert into counter", session.Command{Session: "s", Do: insert("/count", `1`)}, session.ErrWrongKind},
		{"insert no JSON", session.Command{Session: "s", Do: insert("/tags", `x`)}, session.ErrInvalid},
		{"two kinds", session.Command{Session: "s", Do: session.AdjustContext{Changes: []session.Adjustment{{Path: "/y", By: 1},
			{Kind: session.SetInsert, Path: "/y", Value: []byte(`1`)}}}}, session.ErrWrongKind},
		{"nested", session.Command{Session: "s", Do: session.AdjustContext{Changes: []session.Adjustment{{Path: "/y", By: 1}, {Path: "/y/z", By: 1}}}},
			session.ErrWrongKind},
	}
	for _, c := range cases {
		if w, err := r.Try(c.cmd); !errors.Is(err, c.want) {
			t.Errorf("%s: Author = %+v, %v, want %v", c.name, w, err, c.want)
		}
	}
	_, err := r.Try(session.Command{Session: "ended", Do: session.Move{To: "active"}})
	if me, ok := errors.AsType[*session.MoveError](err); !ok || !reflect.DeepEqual(me.Legal, []string{"reopened"}) {
		t.Errorf("move of an ended session: %v", err)
	}
	r.Do("ended", session.Move{To: "reopened"})
	r.Do("ended", session.Append{Messages: []session.Draft{enginetest.Say("x")}})
}

func TestKeyedOpenReplays(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	first, err := r.Keyed("s", "k", session.OpenSession{TTL: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	r.Do("s", session.Move{To: "ended"})
	again, err := r.Keyed("s", "k", session.OpenSession{TTL: time.Hour})
	if err != nil || !again.Replayed || again.Version.Compare(first.Version) != vclock.Equal {
		t.Errorf("retry of the opening: %+v, %v", again, err)
	}
	if w, err := r.Keyed("s", "k2", session.Move{To: "reopened"}); err != nil || w.Replayed {
		t.Errorf("reopen: %+v, %v", w, err)
	}
	if w, err := r.Keyed("s", "k2", session.Move{To: "reopened"}); err != nil || !w.Replayed {
		t.Errorf("retry of reopen: %+v, %v", w, err)
	}
}

// The cases of RFC 7396, appendix A, whose original and patch are objects.
func TestMergePatchOfTheRFC(t *testing.T) {
	t.Parallel()
	cases := []struct{ original, patch, want string }{
		{`{"a":"b"}`, `{"a":"c"}`, `{"a":"c"}`},
		{`{"a":"b"}`, `{"b":"c"}`, `{"a":"b","b":"c"}`},
		{`{"a":"b"}`, `{"a":null}`, `{}`},
		{`{"a":"b","b":"c"}`, `{"a":null}`, `{"b":"c"}`},
		{`{"a":["b"]}`, `{"a":"c"}`, `{"a":"c"}`},
		{`{"a":"c"}`, `{"a":["b"]}`, `{"a":["b"]}`},
		{`{"a":{"b":"c"}}`, `{"a":{"b":"d","c":null}}`, `{"a":{"b":"d"}}`},
		{`{"a":[{"b":"c"}]}`, `{"a":[1]}`, `{"a":[1]}`},
		{`{"e":null}`, `{"a":1}`, `{"e":null,"a":1}`},
		{`{}`, `{"a":{"bb":{"ccc":null}}}`, `{"a":{"bb":{}}}`},
		// Section 3.
		{
			`{"title":"Goodbye!","author":{"givenName":"John","familyName":"Doe"},"tags":["example","sample"],"content":"This will be unchanged"}`,
			`{"title":"Hello!","phoneNumber":"+01-123-456-7890","author":{"familyName":null},"tags":["example"]}`,
			`{"title":"Hello!","author":{"givenName":"John"},"tags":["example"],"content":"This will be unchanged","phoneNumber":"+01-123-456-7890"}`,
		},
		// Ours: what flattening could get wrong.
		{`{"a":{"b":1}}`, `{"a":{"b":null}}`, `{"a":{}}`},
		{`{"a":{}}`, `{"a":{"b":1}}`, `{"a":{"b":1}}`},
		{`{"a":{"b":1}}`, `{"a":{}}`, `{"a":{"b":1}}`},
		{`{"a":1}`, `{"a":{}}`, `{"a":{}}`},
		{`{"a":{"b":{"c":1}}}`, `{"a":5}`, `{"a":5}`},
		{`{"a/b":{"~":1}}`, `{"a/b":{"~":2,"":3}}`, `{"a/b":{"~":2,"":3}}`},
		{`{"n":1.0}`, `{"m":1e3}`, `{"n":1.0,"m":1e3}`},
	}
	for _, c := range cases {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{Context: []byte(c.original)})
		r.Do("s", session.PatchContext{Patch: []byte(c.patch)})
		got := r.View("s")
		want, err := session.CanonicalJSON([]byte(c.want))
		if err != nil {
			t.Fatal(err)
		}
		if string(got.Context) != string(want) || len(got.Conflicts) > 0 {
			t.Errorf("%s patched with %s = %s, want %s; conflicts %+v", c.original, c.patch, got.Context, want, got.Conflicts)
		}
	}
}

func TestContextConflicts(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{Context: []byte(`{"x":{"y":1},"v":1}`)})
	enginetest.SyncAll(a, b)
	patch := func(r *enginetest.Replica, p string) {
		t.Helper()
		r.Do("s", session.PatchContext{Patch: []byte(p)})
	}
	patch(a, `{"v":"from a","only a":1}`)
	b.Wall += 1000
	patch(b, `{"v":"from b","only b":1}`)
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	doc := a.View("s")
	if got, want := string(doc.Context), `{"only a":1,"only b":1,"v":"from b","x":{"y":1}}`; got != want {
		t.Errorf("context = %s, want %s", got, want)
	}
	if len(doc.Conflicts) != 1 || string(doc.Conflicts[0].Others[0].Value) != `"from a"` || doc.Conflicts[0].Others[0].Reason == "" {
		t.Errorf("conflicts = %+v", doc.Conflicts)
	}
	patch(a, `{"v":"decided"}`)
	if doc := a.View("s"); len(doc.Conflicts) != 0 {
		t.Errorf("conflicts after a decision = %+v", doc.Conflicts)
	}
	enginetest.SyncAll(a, b)
	// A value against members, both ways.
	a.Wall = b.Wall
	patch(a, `{"x":"scalar"}`)
	b.Wall += 1000
	patch(b, `{"x":{"z":2}}`)
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	doc = a.View("s")
	if !strings.Contains(string(doc.Context), `"x":{"z":2}`) || len(doc.Conflicts) != 1 || string(doc.Conflicts[0].Others[0].Value) != `"scalar"` {
		t.Errorf("View = %+v", doc)
	}
	patch(b, `{"x":{"z":3}}`)
	if doc := b.View("s"); len(doc.Conflicts) != 0 {
		t.Errorf("conflicts after a decision = %+v", doc.Conflicts)
	}
	enginetest.SyncAll(a, b)
	patch(b, `{"x":{"w":2}}`)
	a.Wall = b.Wall + 1000
	patch(a, `{"x":"scalar"}`)
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	doc = a.View("s")
	if !strings.Contains(string(doc.Context), `"x":"scalar"`) || len(doc.Conflicts) != 1 ||
		doc.Conflicts[0].Path != "/x" || string(doc.Conflicts[0].Others[0].Value) != `{"w":2}` {
		t.Errorf("View = %+v", doc)
	}
}

func TestCountersAndSets(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{Context: []byte(`{"n":5}`)})
	tag := func(kind session.ChangeKind, v string) session.Adjustment {
		return session.Adjustment{Kind: kind, Path: "/tags", Value: []byte(v)}
	}
	a.Do("s", session.AdjustContext{Changes: []session.Adjustment{{Path: "/n", By: 2}, tag(session.SetInsert, `"x"`), tag(session.SetInsert, `{"b":1, "a":2}`)}})
	enginetest.SyncAll(a, b)
	if got, want := string(a.View("s").Context), `{"n":7,"tags":["x",{"a":2,"b":1}]}`; got != want {
		t.Errorf("context = %s, want %s", got, want)
	}
	a.Do("s", session.AdjustContext{Changes: []session.Adjustment{{Path: "/n", By: 1}, tag(session.SetRemove, `"x"`)}})
	b.Do("s", session.AdjustContext{Changes: []session.Adjustment{{Path: "/n", By: 10}, tag(session.SetInsert, `"x"`), tag(session.SetRemove, `{"a":2,"b":1}`)}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got, want := string(a.View("s").Context), `{"n":18,"tags":["x"]}`; got != want {
		t.Errorf("context = %s, want %s", got, want)
	}
	a.Do("s", session.PatchContext{Patch: []byte(`{"n":0,"tags":null}`)})
	b.Do("s", session.AdjustContext{Changes: []session.Adjustment{{Path: "/n", By: 3}, tag(session.SetInsert, `"y"`)}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got, want := string(a.View("s").Context), `{"n":3,"tags":["y"]}`; got != want {
		t.Errorf("context = %s, want %s", got, want)
	}
	a.Do("s", session.PatchContext{Patch: []byte(`{"tags":["a","list"]}`)})
	b.Do("s", session.AdjustContext{Changes: []session.Adjustment{tag(session.SetInsert, `"z"`)}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	doc := a.View("s")
	if got, want := string(doc.Context), `{"n":3,"tags":["a","list"]}`; got != want || len(doc.Conflicts) != 1 ||
		string(doc.Conflicts[0].Others[0].Value) != `["z"]` {
		t.Errorf("View = %+v, want context %s", doc, want)
	}
}

func TestConcurrentMoves(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Move{To: "active"})
	enginetest.SyncAll(a, b)
	a.Do("s", session.Move{To: "ended"})
	b.Do("s", session.Move{To: "paused"})
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("late, and kept")}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	doc := a.View("s")
	if doc.State != "ended" || len(doc.Conflicts) != 1 || doc.Conflicts[0].Kind != "state" || doc.MessageCount != 1 {
		t.Errorf("View = %+v", doc)
	}
	if !json.Valid([]byte(enginetest.Marshal(t, doc))) {
		t.Error("the document is no JSON")
	}
}
