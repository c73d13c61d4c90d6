package transfer_test

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/transfer"
)

// The round trip of random histories is tested in package session, which has their generators.

func TestCopyComesInParts(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name            string
		messages, bytes int
		limit           int
		want            []int // messages in each part
	}{
		{"no messages", 0, 0, 2, []int{0}},
		{"below the limit", 3, 1, 5, []int{3}},
		{"above the limit", 5, 1, 2, []int{2, 2, 1}},
		{"above 4 MiB", 30, 200 << 10, 100, []int{21, 9}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			r := enginetest.NewReplica(t, "a")
			r.Do("s", session.OpenSession{})
			var written, copied []string
			for i := range test.messages {
				draft := enginetest.Say(strings.Repeat("x", test.bytes))
				draft.ID = fmt.Sprint("m", i)
				r.Do("s", session.Append{Messages: []session.Draft{draft}})
				written = append(written, draft.ID)
			}
			var sizes []int
			for after := ""; after != "" || sizes == nil; {
				part, err := transfer.CopyOf(r.Tx, enginetest.Space, "s", after, test.limit)
				if err != nil {
					t.Fatal(err)
				}
				if (part.Session != nil) != (after == "") {
					t.Errorf("the part after %q has session %+v, want it in the first part only", after, part.Session)
				}
				for _, m := range part.Messages {
					if m.Message.Origin != "" || m.Message.Version != "" {
						t.Errorf("message %s keeps an origin or a version of this cluster", m.Message.ID)
					}
					copied = append(copied, m.Message.ID)
				}
				sizes, after = append(sizes, len(part.Messages)), part.Next
			}
			if !slices.Equal(sizes, test.want) || !slices.Equal(copied, written) {
				t.Errorf("parts of %v with %v, want %v with %v", sizes, copied, test.want, written)
			}
		})
	}
}

func TestImportSkipsRemovedMessages(t *testing.T) {
	t.Parallel()
	file := func(at time.Time, ids ...string) (do session.Import) {
		parent := ""
		for _, id := range ids {
			msg := session.ImportedMessage{Draft: enginetest.Say(id)}
			msg.ID, msg.Parent, msg.Record.At = id, new(parent), at
			do.Messages = append(do.Messages, msg)
			parent = id
		}
		do.Changes = []session.CopiedChange{{Redact: ids[0]}}
		return do
	}
	var undated time.Time
	date, summary := time.UnixMilli(1_700_000_000_000), enginetest.Say("summary")
	summary.ID = "summary"
	for name, test := range map[string]struct {
		rewrite      *session.Rewrite
		drafts       []session.Draft
		first, again time.Time
		want         string
	}{
		"compacted":      {&session.Rewrite{Compacts: true, Replaces: []string{"a", "b"}}, []session.Draft{summary}, undated, undated, "summary c"},
		"replaced":       {nil, []session.Draft{summary}, undated, undated, "summary c"},
		"cleared":        {nil, nil, date, date, "c"},
		"ids used again": {nil, nil, date, date.Add(time.Hour), "a b c"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, _, _ := enginetest.Indexed(t)
			r.Do("s", session.OpenSession{})
			r.Do("s", file(test.first, "a", "b"))
			if err := r.Rewrite("s", "", test.rewrite, test.drafts...); err != nil {
				t.Fatal(err)
			}
			r.Scrub("s")
			removed := r.Do("s", file(test.again, "a", "b", "c")).Imported.Removed
			if listed := removed != nil && slices.Equal(*removed, []string{"a", "b"}); listed != test.first.Equal(test.again) {
				t.Errorf("the answer lists %v as removed", removed)
			}
			if got := strings.Join(enginetest.IDsOf(r.Messages("s", session.Query{})), " "); got != test.want {
				t.Errorf("messages %q, want %q", got, test.want)
			}
		})
	}
}

func TestImportSkipsClearedValuesAndTexts(t *testing.T) {
	t.Parallel()
	r, _, _ := enginetest.Indexed(t)
	r.Do("s", session.OpenSession{})
	r.Do("s", enginetest.Patch(`{"pin":"secret"}`))
	copied, err := transfer.CopyOf(r.Tx, enginetest.Space, "s", "", 0)
	if err != nil {
		t.Fatal(err)
	}
	edit := enginetest.Insert("note", 0, "secret")
	said := session.SaidBy(&r.Do("s", edit).Ops[0])
	r.Do("s", session.ClearSession{})
	for _, cmd := range []session.Command{{Do: session.Import{Changes: copied.Changes}}, {Do: edit, Said: &said}} {
		cmd.Session = "s"
		if w, err := r.Try(cmd); err != nil || len(w.Ops) > 0 {
			t.Errorf("%T wrote %v, %v", cmd.Do, w.Ops, err)
		}
	}
}

func TestCopyNamesTheSameLastEditAtEachNode(t *testing.T) {
	t.Parallel()
	a := enginetest.NewReplica(t, "a")
	b := enginetest.NewReplica(t, "b")
	a.Do("s", session.OpenSession{})
	enginetest.SyncAll(a, b)
	lastEdit := func(r *enginetest.Replica) string {
		t.Helper()
		part, err := transfer.CopyOf(r.Tx, enginetest.Space, "s", "", 10)
		if err != nil {
			t.Fatal(err)
		}
		i := slices.IndexFunc(part.Changes, func(c session.CopiedChange) bool { return c.Text == "note" })
		if i < 0 {
			t.Fatalf("no edit of the text among the changes %+v", part.Changes)
		}
		return part.Changes[i].Op
	}

	a.Do("s", enginetest.Insert("note", 0, "one"))
	b.Do("s", enginetest.Insert("note", 0, "two"))
	enginetest.SyncAll(a, b)
	if lastEdit(a) != lastEdit(b) {
		t.Errorf("after concurrent edits, the copies name %s and %s", lastEdit(a), lastEdit(b))
	}
	for name, writer := range map[string]*enginetest.Replica{"a": a, "b": b} {
		before := lastEdit(writer)
		writer.Do("s", enginetest.Insert("note", 0, "more"))
		enginetest.SyncAll(a, b)
		if got := lastEdit(a); got == before || got != lastEdit(b) || !strings.HasPrefix(got, name+"~") {
			t.Errorf("after a later edit at %s, the copies name %s and %s, and named %s before", name, got, lastEdit(b), before)
		}
	}
}

// A new answer does not replace one whose calls are unfinished. That holds after an import too, although the copy of a
// redacted message has no calls.
func TestImportShowsTheBranchOfARedactedCall(t *testing.T) {
	t.Parallel()
	call, result := enginetest.Call(`[{"id":"c","name":"f","arguments":{}}]`), enginetest.ResultOf("c", "", "42")
	answer := session.Draft{Role: session.RoleAssistant, Content: []byte(`"answer"`)}
	for name, test := range map[string]struct {
		branch   []session.Draft
		redacted int
		stays    bool
	}{
		"open call":           {[]session.Draft{call}, 0, true},
		"call with a result":  {[]session.Draft{call, result}, 0, true},
		"open call after one": {[]session.Draft{call, result, call}, 2, true},
		"finished turn":       {[]session.Draft{call, result, answer}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, imported := enginetest.NewReplica(t, "a"), enginetest.NewReplica(t, "b")
			question, again := enginetest.Say("question"), answer
			question.ID, again.ID, again.Parent = "question", "again", new("question")
			drafts := slices.Concat([]session.Draft{question}, test.branch, []session.Draft{again})
			r.Do("s", session.OpenSession{})
			for i, draft := range drafts {
				draft.ID = cmp.Or(draft.ID, fmt.Sprint("m", i-1))
				r.Do("s", session.Append{Messages: []session.Draft{draft}})
			}
			r.Do("s", session.RedactMessage{ID: fmt.Sprint("m", test.redacted)})

			copied, err := transfer.CopyOf(r.Tx, enginetest.Space, "s", "", 0)
			if err != nil {
				t.Fatal(err)
			}
			do := session.Import{Changes: copied.Changes}
			for _, msg := range copied.Messages {
				if msg.Message.Redacted {
					msg.Message.Content = []byte(`""`)
				}
				do.Messages = append(do.Messages, session.ImportedMessage{Draft: transfer.DraftOf(&msg.Message), Record: msg.Record})
			}
			imported.Do("s", session.OpenSession{})
			imported.Do("s", do)
			shown := func(r *enginetest.Replica) (all []string) {
				for _, msg := range r.Messages("s", session.Query{Model: true}) {
					all = append(all, msg.Role+" "+string(msg.Content))
				}
				return all
			}
			want := shown(r)
			if slices.Contains(want, `assistant "[redacted]"`) != test.stays {
				t.Fatalf("the original shows %q", want)
			}
			if got := shown(imported); !slices.Equal(got, want) {
				t.Errorf("the import shows %q, want %q", got, want)
			}
		})
	}
}

// Four times the forks take about four times the memory. The test is not parallel, because it counts all allocations.
func TestExportIsLinearInForks(t *testing.T) {
	allocated := func(forks int) uint64 {
		r := enginetest.NewReplica(t, "a")
		r.Do("s", session.OpenSession{})
		r.Regenerate("s", forks)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		part, err := transfer.CopyOf(r.Tx, enginetest.Space, "s", "", 0)
		tree := r.Messages("s", session.Query{Tree: true})
		runtime.ReadMemStats(&after)
		if err != nil || len(part.Messages) != 3*forks || len(tree) != 3*forks {
			t.Fatalf("the export of %d forks has %d messages and the tree %d: %v", forks, len(part.Messages), len(tree), err)
		}
		return after.TotalAlloc - before.TotalAlloc
	}
	if short, long := allocated(150), allocated(600); long > 5*short {
		t.Errorf("an export and the tree allocate %d bytes with 150 forks, and %d with 600", short, long)
	}
}
