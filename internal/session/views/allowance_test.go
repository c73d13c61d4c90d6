package views_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/modelview"
)

func quotedBytes(n int) []byte { return []byte(`"` + strings.Repeat("x", n) + `"`) }

// sayLong appends a message of 10,000 bytes for each role, named m-0, m-1 and so on.
func sayLong(t *testing.T, roles ...string) (r *enginetest.Replica, ids []string) {
	r = enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	for i, role := range roles {
		ids = append(ids, fmt.Sprint("m-", i))
		r.Do("s", session.Append{Messages: []session.Draft{{ID: ids[i], Role: role, Content: quotedBytes(10_000)}}})
	}
	return r, ids
}

func TestPagesEndEarlyAndMissNothing(t *testing.T) {
	t.Parallel()
	r, want := sayLong(t, slices.Repeat([]string{"user", "assistant"}, 15)...)
	for _, q := range []session.Query{{}, {Tree: true}, {Repair: true}, {Tail: true}, {Tail: true, Repair: true}, {Model: true, Repair: true}} {
		var got []string
		for q.Allowance = (&session.Allowance{Bytes: 50_000}); ; {
			page, next, err := modelview.Messages(r.Tx, enginetest.Space, "s", q)
			if err != nil || len(page) == 0 || len(page) > 6 {
				t.Fatalf("%+v: %d messages, %v", q, len(page), err)
			}
			var ids []string
			for _, m := range page {
				ids = append(ids, m.ID)
			}
			if q.Tail || q.Model {
				got, q.Before = append(ids, got...), next
			} else {
				got, q.After = append(got, ids...), next
			}
			if next == "" {
				break
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%+v: the pages have %v", q, got)
		}
	}
	full := errors.New("no memory")
	_, _, err := modelview.Messages(r.Tx, enginetest.Space, "s", session.Query{Allowance: &session.Allowance{Reserve: func(int) error { return full }}})
	if !errors.Is(err, full) {
		t.Errorf("a read without memory gives %v", err)
	}
}

func TestOverlongTurnKeepsItsBeginningAndItsEnd(t *testing.T) {
	t.Parallel()
	r, _ := sayLong(t, append([]string{"user", "assistant", "user"}, slices.Repeat([]string{"assistant"}, 30)...)...)
	p, err := modelview.Page(r.Tx, enginetest.Space, "s", session.Query{Model: true, Repair: true, Allowance: &session.Allowance{Bytes: 50_000}})
	if n := len(p.Messages); err != nil || n < 3 || n > 7 || p.Messages[0].ID != "m-2" || p.Messages[n-1].ID != "m-32" ||
		p.Next != p.Messages[1].ID {
		t.Errorf("%d messages, next %q, %v; want m-2, the last steps, and the first of those as next", n, p.Next, err)
	}
}

func TestListEndsEarlyAndMissesNothing(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	for i := range 10 {
		r.Do(fmt.Sprint("s-", i), session.OpenSession{Context: fmt.Appendf(nil, `{"a":%s}`, quotedBytes(10_000))})
	}
	for _, byName := range []bool{false, true} {
		seen := map[string]bool{}
		for q := (listing.ListQuery{ByName: byName, Allowance: &session.Allowance{Bytes: 30_000}}); ; {
			docs, next, err := listing.List(r.Tx, enginetest.Space, q)
			if err != nil || len(docs) == 0 || len(docs) > 3 {
				t.Fatalf("%d sessions, %v", len(docs), err)
			}
			for _, d := range docs {
				seen[d.ID] = true
			}
			if q.After = next; next == "" {
				break
			}
		}
		if len(seen) != 10 {
			t.Errorf("by name %v: the pages have %d sessions, want 10", byName, len(seen))
		}
	}
}

// countedFile is a document of 4 MiB under each id.
type countedFile struct{ found, read int }

func (f *countedFile) Find(string) *modelapi.Kept {
	f.found++
	return &modelapi.Kept{Head: []byte("%PDF-1.7"), Size: 4 << 20, Read: func() []byte { f.read++; return []byte("%PDF") }}
}

func TestFileNamedOftenIsShownWithinBounds(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	part := `{"type":"file","file":{"file_id":"sha256-` + strings.Repeat("0", 64) + `"}}`
	for _, times := range []int{200, 1} {
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "user", Content: []byte("[" + strings.Repeat(part+",", times-1) + part + "]")}}})
		r.Do("s", session.Append{Messages: []session.Draft{{Role: "assistant", Content: quotedBytes(1)}}})
	}
	f := &countedFile{}
	p, err := modelview.Page(r.Tx, enginetest.Space, "s", session.Query{Model: true, Repair: true, For: "openai", Files: f})
	if err != nil || f.found != 1 || f.read != modelapi.MaxFilesBytes/(4<<20) || len(p.Wire) != 4 {
		t.Fatalf("the file was looked up %d times and read %d times for %d messages, %v", f.found, f.read, len(p.Wire), err)
	}
	if !bytes.Contains(p.Wire[0], []byte("too much to show")) || bytes.Contains(p.Wire[2], []byte("too much to show")) {
		t.Errorf("want names in the first message and the content in the last, which is %s", p.Wire[2])
	}
}

func TestContextStopsGrowingAtItsLimit(t *testing.T) {
	t.Parallel()
	r := enginetest.NewReplica(t, "a")
	r.Do("s", session.OpenSession{})
	env := r.Env()
	env.Contexts = &contexts.ContextSizes{}
	write := func(do session.Action) error {
		_, err := author.Run(r.Tx, env, session.Command{Space: enginetest.Space, Session: "s", Do: do})
		return err
	}
	const each = 200 << 10
	set := func(i int) session.Action {
		return session.PatchContext{Patch: fmt.Appendf(nil, `{"k%d":%s}`, i, quotedBytes(each))}
	}
	full := func(what string, do session.Action) {
		t.Helper()
		if l, ok := errors.AsType[*session.LimitError](write(do)); !ok || l.Max != session.MaxContextBytes {
			t.Errorf("%s is not refused for the size of the context", what)
		}
	}
	for i := range session.MaxContextBytes / each {
		if err := errors.Join(write(set(i)), write(set(i))); err != nil {
			t.Fatalf("value %d: %v", i, err)
		}
	}
	full("one more value", set(100))
	full("an element", session.AdjustContext{Changes: []session.Adjustment{{Kind: session.SetInsert, Path: "/set", Value: quotedBytes(each)}}})
	full("an import", session.Import{Changes: []session.CopiedChange{{Op: "1", Set: map[string]json.RawMessage{"/i": quotedBytes(each)}}}})
	if err := errors.Join(write(session.PatchContext{Patch: []byte(`{"k0":null}`)}), write(set(100))); err != nil {
		t.Errorf("a value in place of a removed one: %v", err)
	}
	r.Do("s", set(101)) // without the limit, as another node or an earlier version
	if err := write(set(101)); err != nil {
		t.Errorf("a context past the limit takes no write that leaves its size: %v", err)
	}
}
