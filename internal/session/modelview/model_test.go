package modelview_test

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/vclock"
)

func TestTurnsStayWhole(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("hi")}})
	a.Do("s", session.Append{Messages: []session.Draft{
		enginetest.Call(`[{"id":"c1","name":"f","arguments":{"x":1}},{"id":"c2","function":{"name":"g","arguments":"{}"}}]`),
	}})
	enginetest.SyncAll(a, b)
	b.Wall = a.Wall + 1
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("still there?")}}) // interrupts, and stands before the results by its stamp
	a.Wall += 50
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("c2", "", "two"), enginetest.ResultOf("c1", "f", "one")}})
	enginetest.SyncAll(a, b)
	a.Do("s", session.Append{Messages: []session.Draft{{Role: session.RoleAssistant, Content: []byte(`"done"`)}}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	if got, want := enginetest.Contents(a.Messages("s", session.Query{})), "hi  one two still there? done"; got != want {
		t.Errorf("line = %s, want %s", got, want)
	}
	enginetest.WholeAndStrict(t, a, "s")
	page := a.Messages("s", session.Query{Model: true, Repair: true})
	if got, want := string(page[1].ToolCalls), `[{"id":"c1","type":"function","function":{"name":"f","arguments":"{\"x\":1}"}},`+
		`{"id":"c2","type":"function","function":{"name":"g","arguments":"{}"}}]`; got != want {
		t.Errorf("tool_calls = %s, want %s", got, want)
	}
	for limit := 1; limit < 7; limit++ {
		enginetest.PagesAgree(t, a, session.Query{Limit: limit})
		enginetest.PagesAgree(t, a, session.Query{Limit: limit, Repair: true})
	}
	explained := a.Messages("s", session.Query{Explain: true})
	for i, want := range []string{"first", "causality", "result", "result"} {
		if got := explained[i].Placing.Why; got != want {
			t.Errorf("message %d stands where it does by %q, want %q", i, got, want)
		}
	}
}

func TestResultsFindTheirCalls(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	add := func(ds ...session.Draft) error {
		_, err := r.Try(session.Command{Session: "s", Do: session.Append{Messages: ds}})
		return err
	}
	steps := []struct {
		name   string
		drafts []session.Draft
		want   error
	}{
		{"no call at all", []session.Draft{enginetest.ResultOf("c1", "f", "x")}, session.ErrNoCall},
		{"a result that names nothing, and no call", []session.Draft{enginetest.ResultOf("", "f", "stray")}, nil},
		{"two of a name", []session.Draft{enginetest.Say("hi"), enginetest.Call(`[{"name":"f"},{"name":"f"},{"name":"g"}]`)}, nil},
		{"first", []session.Draft{enginetest.ResultOf("", "f", "f0")}, nil},
		{"second", []session.Draft{enginetest.ResultOf("", "f", "f1")}, nil},
		{"third of two", []session.Draft{enginetest.ResultOf("", "f", "f2")}, session.ErrCallAnswered},
		{"any", []session.Draft{enginetest.ResultOf("", "", "g0")}, nil},
		{"nothing is open", []session.Draft{enginetest.ResultOf("", "", "g1")}, session.ErrCallAnswered},
		{"other name", []session.Draft{enginetest.ResultOf("", "h", "stray")}, nil},
		{"by id", []session.Draft{enginetest.Call(`[{"id":"c1","name":"f"}]`), enginetest.ResultOf("c1", "f", "c1")}, nil},
		{"by id twice", []session.Draft{enginetest.ResultOf("c1", "f", "again")}, session.ErrCallAnswered},
		{"twice in one call", []session.Draft{enginetest.Call(`[{"id":"c2","name":"f"}]`), enginetest.ResultOf("c2", "", "1"),
			enginetest.ResultOf("c2", "", "2")}, session.ErrCallAnswered},
		{"the id again", []session.Draft{enginetest.Say("more"), enginetest.Call(`[{"id":"c1","name":"f"}]`)}, nil},
		{"its result", []session.Draft{enginetest.ResultOf("c1", "f", "c1 again")}, nil},
		{"a model without ids", []session.Draft{{ID: "m", Role: session.RoleAssistant, ToolCalls: []byte(`[{"name":"f"},{"name":"f"}]`)}}, nil},
		{"second by the name of the call", []session.Draft{enginetest.ResultOf("m:1", "", "m1")}, nil},
		{"again", []session.Draft{enginetest.ResultOf("m:1", "", "m1")}, session.ErrCallAnswered},
		{"one too many", []session.Draft{enginetest.ResultOf("m:2", "", "m2")}, session.ErrNoCall},
		{"left", []session.Draft{enginetest.ResultOf("", "f", "m0")}, nil},
		{"interrupted", []session.Draft{enginetest.Say("next"), enginetest.Call(`[{"name":"f","id":"late"}]`), enginetest.Say("never mind")}, nil},
		{"in the next turn", []session.Draft{enginetest.Call(`[{"name":"f"}]`), enginetest.ResultOf("", "f", "of the next")}, nil},
		{"late", []session.Draft{enginetest.ResultOf("late", "f", "late")}, nil},
		{"a user calls nothing", []session.Draft{{Role: "user", Content: []byte(`""`), ToolCalls: []byte(`[{"id":"u","name":"f"}]`)},
			enginetest.ResultOf("u", "", "x")}, session.ErrNoCall},
	}
	for _, s := range steps {
		if err := add(s.drafts...); !errors.Is(err, s.want) {
			t.Errorf("%s: %v, want %v", s.name, err, s.want)
		}
	}
	enginetest.WholeAndStrict(t, r, "s")
	var got []string
	for _, m := range r.Messages("s", session.Query{}) {
		put, of := enginetest.PutOf(t, r, m)
		if m.Role == session.RoleTool {
			if dot, ok := session.OwnDot(of); ok {
				of = strconv.FormatUint(uint64(dot.Seq), 10)
			}
			got = append(got, fmt.Sprintf("%s %s:%d", put.Content, of, put.CallIndex))
		}
	}
	want := []string{`"stray" :0`, `"f0" 4:0`, `"f1" 4:1`, `"g0" 4:2`, `"stray" :0`, `"c1" 9:0`, `"c1 again" 12:0`,
		`"m0" m:0`, `"m1" m:1`, `"late" 18:0`, `"of the next" 20:0`}
	if !slices.Equal(got, want) {
		t.Errorf("results close %q, want %q", got, want)
	}
}

func TestInterruptedTurnIsRepaired(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	r.Do("s", session.Append{Messages: []session.Draft{
		enginetest.Say("hi"), enginetest.Call(`[{"name":"f","id":"c1"},{"name":"g","id":"c1"}]`), enginetest.ResultOf("c1", "", "one"), enginetest.Say("well?"),
		enginetest.ResultOf("", "h", "stray"),
		{Role: session.RoleAssistant, ToolCalls: []byte(`"not a call"`)},
		{Role: "user", Content: []byte(`{"text":"an object"}`)},
		{Role: "user", Content: []byte(`[{"type":"text","text":"a part"}]`)},
		{Role: "user", Content: []byte(`["no part"]`)},
		{Role: session.RoleAssistant, Content: []byte(`null`), ToolCalls: []byte(`{"name":"f","arguments":"{\"a\": 1}"}`)},
	}})
	enginetest.WholeAndStrict(t, r, "s")
	page := r.Messages("s", session.Query{Repair: true})
	var marks []string
	for _, m := range page {
		marks = append(marks, m.Role+" "+m.Synthetic)
	}
	want := []string{"user ", "assistant ", "tool ", "tool interrupted", "user ", "assistant orphan", "tool ", "assistant ", "user ",
		"user ", "user ", "assistant ", "tool interrupted"}
	if !slices.Equal(marks, want) {
		t.Errorf("Repair shows %q, want %q", marks, want)
	}
	r.Do("s", session.RedactMessage{ID: page[1].ID})
	r.Do("s", session.RedactMessage{ID: page[2].ID})
	enginetest.WholeAndStrict(t, r, "s")
	if text := enginetest.Marshal(t, r.Messages("s", session.Query{Model: true, Repair: true})[:3]); strings.Contains(text, `"c1"`) ||
		strings.Contains(text, "one") {
		t.Errorf("a redacted turn shows\n%s", text)
	}
}

func TestTailIsOfWholeTurns(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	for i := range 4 {
		n := fmt.Sprint(i)
		r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("q" + n), enginetest.Call(`[{"name":"f"},{"name":"f"}]`),
			enginetest.ResultOf("", "f", "r"+n), {Role: session.RoleAssistant, Content: []byte(`"a` + n + `"`)}}})
	}
	for _, c := range []struct {
		q    session.Query
		want string
	}{
		{session.Query{Last: 1}, "q3"}, {session.Query{Last: 5}, "q3"}, {session.Query{Last: 9}, "q3"}, {session.Query{Last: 10}, "q2 q3"},
		{session.Query{Last: 100}, "q0 q1 q2 q3"},
		{session.Query{}, "q0 q1 q2 q3"}, {session.Query{Limit: 10}, "q2 q3"}, {session.Query{Tokens: 1}, "q3"}, {session.Query{Tokens: 1 << 20}, "q0 q1 q2 q3"},
		{session.Query{Tokens: 1 << 20, Last: 11}, "q2 q3"},
	} {
		c.q.Model, c.q.Repair = true, true
		page, next, err := modelview.Messages(r.Tx, enginetest.Space, "s", c.q)
		if err != nil || enginetest.Strict(page) != nil {
			t.Fatalf("%+v: %v, %v", c.q, err, enginetest.Strict(page))
		}
		var asked []string
		for _, m := range page {
			if m.Role == "user" {
				asked = append(asked, strings.Trim(string(m.Content), `"`))
			}
		}
		if got := strings.Join(asked, " "); got != c.want || page[0].Role != "user" || (next == "") != (asked[0] == "q0") {
			t.Errorf("%+v gives the turns %s, next %q, want %s", c.q, got, next, c.want)
		}
	}
	var all []session.Message
	for q := (session.Query{Model: true, Repair: true, Last: 1}); ; {
		page, next, err := modelview.Messages(r.Tx, enginetest.Space, "s", q)
		if err != nil {
			t.Fatal(err)
		}
		all = append(page, all...)
		if q.Before = next; next == "" {
			break
		}
	}
	if enginetest.Marshal(t, all) != enginetest.Marshal(t, r.Messages("s", session.Query{Model: true, Repair: true})) {
		t.Errorf("turns one by one make\n%s", enginetest.Marshal(t, all))
	}
	one := r.Messages("s", session.Query{Model: true, Repair: true, Last: 1})
	tokens := 0
	for i := range one {
		tokens += one[i].EstimateTokens()
	}
	if page := r.Messages("s", session.Query{Model: true, Repair: true, Tokens: 2*tokens - 1}); len(page) != len(one) {
		t.Errorf("%d messages in %d tokens, want %d", len(page), 2*tokens-1, len(one))
	}
}

// TestInstructionsStay: messages of the system are left out for want of tokens alone, not because
// fewer messages were asked for.
func TestInstructionsStay(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	for i := range 3 {
		n := fmt.Sprint(i)
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"s` + n + `"`)}, enginetest.Say("q" + n), enginetest.Say("a" + n)}})
	}
	for last := 1; last < 12; last++ {
		few, err := modelview.Page(r.Tx, enginetest.Space, "s", session.Query{Model: true, Last: last})
		if err != nil {
			t.Fatal(err)
		}
		bounded, err := modelview.Page(r.Tx, enginetest.Space, "s", session.Query{Model: true, Last: last, Tokens: 1 << 20})
		if err != nil || bounded.Left > 0 || !slices.Equal(enginetest.IDsOf(few.Messages), enginetest.IDsOf(bounded.Messages)) {
			t.Errorf("last %d: %q without a bound of tokens, %q with a high one, %d left out, %v",
				last, enginetest.IDsOf(few.Messages), enginetest.IDsOf(bounded.Messages), bounded.Left, err)
		}
	}
}

// Two executors at two sites answer one call during a cut: one result is shown
// to the model, and names the other.
func TestCallAnsweredAtTwoReplicas(t *testing.T) {
	t.Parallel()
	a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("hi"), enginetest.Call(`[{"id":"c","name":"f"}]`)}})
	enginetest.SyncAll(a, b)
	b.Wall = a.Wall
	a.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("c", "", "at a")}})
	b.Do("s", session.Append{Messages: []session.Draft{enginetest.ResultOf("c", "", "at b")}})
	enginetest.SyncAll(a, b)
	enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
	enginetest.WholeAndStrict(t, a, "s")
	page := a.Messages("s", session.Query{Model: true, Repair: true})
	if last := page[len(page)-1]; string(last.Content) != `"at a"` || len(last.Others) != 1 {
		t.Errorf("the result is %+v, want that of a with the other", last)
	}
	if _, err := a.Try(session.Command{Session: "s",
		Do: session.Append{Messages: []session.Draft{enginetest.ResultOf("c", "", "thrice")}}}); !errors.Is(err, session.ErrCallAnswered) {
		t.Errorf("a third result: %v", err)
	}
}

// A retry of a batch at a replica that only a part of it has reached ties
// results to the same calls.
func TestRetriedResultsKeepTheirCalls(t *testing.T) {
	t.Parallel()
	for arrived := 1; arrived <= 6; arrived++ {
		a, b := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
		a.Do("s", session.OpenSession{})
		a.Do("s", session.Append{Messages: []session.Draft{enginetest.Call(`[{"id":"b","name":"g"},{"name":"h"}]`)}})
		enginetest.SyncAll(a, b)
		batch := session.Append{Messages: []session.Draft{
			enginetest.ResultOf("b", "", "b"), enginetest.ResultOf("", "h", "h"),
			enginetest.Call(`[{"id":"c","name":"f"},{"name":"f"}]`), enginetest.ResultOf("c", "", "1"), enginetest.ResultOf("", "f", "2"), enginetest.Say("x"),
		}}
		if _, err := a.Keyed("s", "k", batch); err != nil {
			t.Fatal(err)
		}
		b.Pull(a, a.Origin, arrived)
		if _, err := b.Keyed("s", "k", batch); err != nil {
			t.Fatalf("retry after %d messages: %v", arrived, err)
		}
		enginetest.SyncAll(a, b)
		enginetest.Expect(t, []*enginetest.Replica{a, b}, "s")
		enginetest.WholeAndStrict(t, b, "s")
		for _, m := range b.Messages("s", session.Query{Model: true, Repair: true}) {
			if m.Synthetic != "" || len(m.Others) > 0 {
				t.Errorf("after %d messages: %+v", arrived, m)
			}
		}
	}
}

// TestModelViewCostsItsPage: a long conversation costs no more than a short one, with instructions in it too.
func TestModelViewCostsItsPage(t *testing.T) {
	t.Parallel()
	reads := func(length int) int {
		r := enginetest.NewReplica(t, "n0")
		r.Do("s", session.OpenSession{})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "system", Content: []byte(`"be brief"`)}}})
		for range length {
			r.Do("s", session.Append{Messages: []session.Draft{enginetest.Say("q"), {Role: "assistant", Content: []byte(`"a"`)}}})
		}
		before := r.Tx.Gets
		page := r.Messages("s", session.Query{Model: true, Repair: true, Last: 9})
		if len(page) != 9 || page[0].Role != "system" {
			t.Fatalf("a page has %q, want the instructions and eight messages", enginetest.IDsOf(page))
		}
		return r.Tx.Gets - before
	}
	if short, long := reads(10), reads(100); long != short {
		t.Errorf("a page takes %d reads of a conversation of 21 messages, %d of 201", short, long)
	}
}

func TestCallNames(t *testing.T) {
	t.Parallel()
	if _, _, ok := session.ParseCallName("x"); ok {
		t.Error("x names a call")
	}
	dot := vclock.Dot{Origin: "a~b", Seq: 7}.String()
	if m, i, ok := session.ParseCallName(session.CallName(dot, 3)); m != dot || i != 3 || !ok {
		t.Errorf("ParseCallName = %q, %d, %v", m, i, ok)
	}
}
