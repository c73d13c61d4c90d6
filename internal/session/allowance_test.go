package session

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

func quotedBytes(n int) []byte { return []byte(`"` + strings.Repeat("x", n) + `"`) }

// sayLong appends a message of 10,000 bytes for each role, named m-0, m-1 and so on.
func sayLong(t *testing.T, roles ...string) (r *replica, ids []string) {
	r = newReplica(t, "a")
	r.do("s", OpenSession{})
	for i, role := range roles {
		ids = append(ids, fmt.Sprint("m-", i))
		r.do("s", Append{Messages: []Draft{{ID: ids[i], Role: role, Content: quotedBytes(10_000)}}})
	}
	return r, ids
}

func TestPagesEndEarlyAndMissNothing(t *testing.T) {
	t.Parallel()
	r, want := sayLong(t, slices.Repeat([]string{"user", "assistant"}, 15)...)
	for _, q := range []Query{{}, {Tree: true}, {Repair: true}, {Tail: true}, {Tail: true, Repair: true}, {Model: true, Repair: true}} {
		var got []string
		for q.Allowance = (&Allowance{Bytes: 50_000}); ; {
			page, next, err := Messages(r.tx, space, "s", q)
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
	_, _, err := Messages(r.tx, space, "s", Query{Allowance: &Allowance{Reserve: func(int) error { return full }}})
	if !errors.Is(err, full) {
		t.Errorf("a read without memory gives %v", err)
	}
}

func TestOverlongTurnKeepsItsBeginningAndItsEnd(t *testing.T) {
	t.Parallel()
	r, _ := sayLong(t, append([]string{"user", "assistant", "user"}, slices.Repeat([]string{"assistant"}, 30)...)...)
	p, err := ModelView(r.tx, space, "s", Query{Model: true, Repair: true, Allowance: &Allowance{Bytes: 50_000}})
	if n := len(p.Messages); err != nil || n < 3 || n > 7 || p.Messages[0].ID != "m-2" || p.Messages[n-1].ID != "m-32" ||
		p.Next != p.Messages[1].ID {
		t.Errorf("%d messages, next %q, %v; want m-2, the last steps, and the first of those as next", n, p.Next, err)
	}
}

func TestListEndsEarlyAndMissesNothing(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "a")
	for i := range 10 {
		r.do(fmt.Sprint("s-", i), OpenSession{Context: fmt.Appendf(nil, `{"a":%s}`, quotedBytes(10_000))})
	}
	for _, byName := range []bool{false, true} {
		seen := map[string]bool{}
		for q := (ListQuery{ByName: byName, Allowance: &Allowance{Bytes: 30_000}}); ; {
			docs, next, err := List(r.tx, space, q)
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
	r := newReplica(t, "a")
	r.do("s", OpenSession{})
	part := `{"type":"file","file":{"file_id":"sha256-` + strings.Repeat("0", 64) + `"}}`
	for _, times := range []int{200, 1} {
		r.do("s", Append{Messages: []Draft{{Role: "user", Content: []byte("[" + strings.Repeat(part+",", times-1) + part + "]")}}})
		r.do("s", Append{Messages: []Draft{{Role: "assistant", Content: quotedBytes(1)}}})
	}
	f := &countedFile{}
	p, err := ModelView(r.tx, space, "s", Query{Model: true, Repair: true, For: "openai", Files: f})
	if err != nil || f.found != 1 || f.read != modelapi.MaxFilesBytes/(4<<20) || len(p.Wire) != 4 {
		t.Fatalf("the file was looked up %d times and read %d times for %d messages, %v", f.found, f.read, len(p.Wire), err)
	}
	if !bytes.Contains(p.Wire[0], []byte("too much to show")) || bytes.Contains(p.Wire[2], []byte("too much to show")) {
		t.Errorf("want names in the first message and the content in the last, which is %s", p.Wire[2])
	}
}

func TestContextStopsGrowingAtItsLimit(t *testing.T) {
	t.Parallel()
	r := newReplica(t, "a")
	r.do("s", OpenSession{})
	env := r.env()
	env.Contexts = &ContextSizes{}
	write := func(do Action) error {
		_, err := Author(r.tx, env, Command{Space: space, Session: "s", Do: do})
		return err
	}
	const each = 200 << 10
	set := func(i int) Action { return PatchContext{Patch: fmt.Appendf(nil, `{"k%d":%s}`, i, quotedBytes(each))} }
	full := func(what string, do Action) {
		t.Helper()
		if l, ok := errors.AsType[*LimitError](write(do)); !ok || l.Max != MaxContextBytes {
			t.Errorf("%s is not refused for the size of the context", what)
		}
	}
	for i := range MaxContextBytes / each {
		if err := errors.Join(write(set(i)), write(set(i))); err != nil {
			t.Fatalf("value %d: %v", i, err)
		}
	}
	full("one more value", set(100))
	full("an element", AdjustContext{Changes: []Adjustment{{Kind: SetInsert, Path: "/set", Value: quotedBytes(each)}}})
	full("an import", Import{Changes: []CopiedChange{{Said: Said{Op: "1"}, Set: map[string]json.RawMessage{"/i": quotedBytes(each)}}}})
	if err := errors.Join(write(PatchContext{Patch: []byte(`{"k0":null}`)}), write(set(100))); err != nil {
		t.Errorf("a value in place of a removed one: %v", err)
	}
	r.do("s", set(101)) // without the limit, as another node or an earlier version
	if err := write(set(101)); err != nil {
		t.Errorf("a context past the limit takes no write that leaves its size: %v", err)
	}
}
