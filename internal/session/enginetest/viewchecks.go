package enginetest

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/sessiontest"
	"github.com/causeway-sync/causeway/internal/session/views"
)

var APIs = []string{"openai", "responses", "anthropic", "gemini", "interactions"}

// ValidEverywhere checks the form of each API, at several sizes, against what its
// provider publishes.
func ValidEverywhere(t testing.TB, r *Replica, sessionID string) {
	t.Helper()
	for _, api := range APIs {
		for _, tokens := range []int{0, 40, 300} {
			p, err := modelview.Page(r.Tx, Space, sessionID, session.Query{Model: true, Repair: true, For: api, Tokens: tokens})
			if errors.Is(err, session.ErrSessionExpired) || errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrNoSession) {
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			if err := sessiontest.Valid(api, p.Wire); err != nil {
				t.Fatalf("for %s, %d tokens: %v\n%s", api, tokens, err, Marshal(t, p.Wire))
			}
		}
	}
}

// needless reports whether a model need not be told a message: it was deleted, or says
// nothing, or it closes a call of such a one, or it is on a branch that somebody
// replaced who had seen it.
func needless(t testing.TB, r *Replica, tree []session.Message, id string) bool {
	t.Helper()
	at := func(id string) *session.Message {
		if i := slices.IndexFunc(tree, func(m session.Message) bool { return m.ID == id }); i >= 0 {
			return &tree[i]
		}
		return nil
	}
	m := at(id)
	content, more := string(m.Content), string(m.More)
	if m.Redacted || m.Role != session.RoleTool && strings.Contains(`"" " " null []`, content) || strings.Contains(more, `"reasoning"`) ||
		m.Role == "user" && (strings.Contains(content, `"thinking"`) || strings.Contains(more, `"function_call"`)) {
		return true
	}
	if _, of := closes(t, r, *m); of != "" && of != id && needless(t, r, tree, of) {
		return true
	}
	for steps := 0; m != nil && steps <= len(tree); steps++ {
		for i := range tree {
			by := &tree[i]
			op, _, err := session.OpAt(r.Tx, Space, by.Dot)
			if err != nil {
				t.Fatal(err)
			}
			if by.Parent == m.Parent && by.Role == m.Role && by.ID != m.ID && m.Role != session.RoleTool && op.Deps.Covers(m.Dot) {
				return true
			}
		}
		m = at(m.Parent)
	}
	return false
}

// Strict checks a page as a strict model API would.
func Strict(page []session.Message) error {
	b, err := json.Marshal(page)
	if err != nil {
		return err
	}
	return sessiontest.Strict(b)
}

// WholeAndStrict checks all views of a session against each other: that the
// line is the order with results pulled up, that the repaired ones pass, and
// that no message is missing from them.
func WholeAndStrict(t testing.TB, r *Replica, sessionID string) {
	t.Helper()
	line, _, err := views.Messages(r.Tx, Space, sessionID, session.Query{})
	if errors.Is(err, session.ErrSessionExpired) || errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrNoSession) {
		return
	}
	if err != nil {
		t.Fatal(err)
	}
	tree := r.Messages(sessionID, session.Query{Tree: true})
	if a, b := IDsOf(line), IDsOf(tree); !slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b))) {
		t.Fatalf("the line has %q, the tree %q", a, b)
	}
	together(t, r, line)
	for _, q := range []session.Query{{Model: true, Repair: true}, {Repair: true}, {Model: true}} {
		page := r.Messages(sessionID, q)
		if q.Model && q.Repair {
			if err := Strict(page); err != nil {
				t.Fatalf("%+v at %s: %v\n%s", q, r.Origin, err, Marshal(t, page))
			}
		}
		var shown []string
		for _, m := range page {
			if m.Synthetic == "" {
				shown = append(append(shown, m.ID), m.Others...)
			}
		}
		slices.Sort(shown)
		want := slices.Sorted(slices.Values(IDsOf(line)))
		if q.Model {
			want = slices.DeleteFunc(want, func(id string) bool {
				return !slices.Contains(shown, id) && needless(t, r, tree, id)
			})
		}
		if !slices.Equal(shown, want) {
			t.Fatalf("%+v shows %q, want %q", q, shown, want)
		}
	}
}

// together checks that nothing stands between a call and its results: between
// a result and the message whose call it closes are only results of that.
func together(t testing.TB, r *Replica, line []session.Message) {
	t.Helper()
	head := ""
	for _, m := range line {
		put, of := PutOf(t, r, m)
		if of == "" {
			head = m.ID
			continue
		}
		if of != head {
			t.Fatalf("%s (%s) closes a call of %s and stands behind %s:\n%s", m.ID, put.Content, of, head, Marshal(t, line))
		}
	}
}

// PutOf returns the put of a message and the message that it stands with.
func PutOf(t testing.TB, r *Replica, m session.Message) (put session.Put, of string) {
	t.Helper()
	put, of = closes(t, r, m)
	if of == "" {
		return put, ""
	}
	caller, err := views.MessageByID(r.Tx, Space, "s", of)
	if err != nil {
		t.Fatal(err)
	}
	if _, above := closes(t, r, caller); above != "" {
		return put, "" // a result of a result keeps its own place
	}
	return put, of
}

// closes returns the put of a message and the message whose call it closes, if
// its author had seen that.
func closes(t testing.TB, r *Replica, m session.Message) (put session.Put, of string) {
	t.Helper()
	op, _, err := session.OpAt(r.Tx, Space, m.Dot)
	if err != nil {
		t.Fatal(err)
	}
	put, _ = op.Body.(session.Put)
	if put.Role != session.RoleTool || put.CallOf == "" || put.CallOf == m.ID {
		return put, ""
	}
	head, err := session.HeadAt(r.Tx, Space, "s")
	if err != nil {
		t.Fatal(err)
	}
	at, ok, err := session.LocateMessage(r.Tx, Space, "s", head, put.CallOf)
	if err != nil {
		t.Fatal(err)
	}
	if ok && slices.ContainsFunc(at.Puts, op.Deps.Covers) {
		return put, put.CallOf
	}
	return put, ""
}

// PagesAgree checks that pages add up to the whole session, in both directions.
func PagesAgree(t testing.TB, r *Replica, q session.Query) {
	t.Helper()
	all := q
	all.Limit = 0
	want := Marshal(t, r.Messages("s", all))
	var forth, back []session.Message
	for p := q; ; {
		page, next, err := modelview.Messages(r.Tx, Space, "s", p)
		if err != nil || len(page) == 0 && next != "" || len(forth)+len(back) > 10_000 {
			t.Fatalf("page by %+v: %d messages, next %q, %v", p, len(page), next, err)
		}
		forth = append(forth, page...)
		if p.After = next; next == "" {
			break
		}
	}
	q.Tail = true
	for p := q; ; {
		page, next, err := modelview.Messages(r.Tx, Space, "s", p)
		if err != nil || len(page) == 0 && next != "" || len(forth)+len(back) > 10_000 {
			t.Fatalf("page by %+v: %d messages, next %q, %v", p, len(page), next, err)
		}
		back = append(page, back...)
		if p.Before = next; next == "" {
			break
		}
	}
	if got := Marshal(t, forth); got != want && len(forth) > 0 {
		t.Fatalf("pages by %+v:\n%s\nwant\n%s", q, got, want)
	}
	if got := Marshal(t, back); got != want && len(back) > 0 {
		t.Fatalf("pages back by %+v:\n%s\nwant\n%s", q, got, want)
	}
}
