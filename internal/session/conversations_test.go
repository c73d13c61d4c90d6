package session_test

import (
	"bufio"
	"compress/gzip"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/testing/datatest"
)

// TestRecordedConversationsAreStrict writes recorded or generated conversations, and reads each as a model
// would, whole and by its tail.
func TestRecordedConversationsAreStrict(t *testing.T) {
	t.Parallel()
	for _, name := range datatest.Conversations(t, "") {
		t.Run(filepath.Base(name), func(t *testing.T) {
			t.Parallel()
			n, repaired := 0, 0
			eachConversation(t, name, func(drafts []session.Draft) {
				n++
				r := enginetest.NewReplica(t, "a")
				r.Do("s", session.OpenSession{})
				if n%2 == 0 { // all in one call, or one by one
					r.Do("s", session.Append{Messages: drafts})
				}
				for i := range drafts {
					if n%2 == 1 {
						r.Do("s", session.Append{Messages: drafts[i : i+1]})
					}
				}
				enginetest.WholeAndStrict(t, r, "s")
				for _, m := range r.Messages("s", session.Query{Model: true, Repair: true}) {
					if m.Synthetic != "" {
						repaired++
					}
				}
				for last := 1; last < 9; last += 3 {
					page := r.Messages("s", session.Query{Model: true, Repair: true, Last: last})
					if err := enginetest.Strict(page); err != nil || len(page) == 0 {
						t.Fatalf("last %d of conversation %d: %v", last, n, err)
					}
				}
			})
			t.Logf("%d conversations; %d synthetic messages", n, repaired)
			if n == 0 {
				t.Error("the file has no conversation")
			}
			if !datatest.Recorded() && repaired != n/4 {
				t.Errorf("%d synthetic messages, want %d: every fourth conversation lacks one result", repaired, n/4)
			}
		})
	}
}

func eachConversation(t *testing.T, name string, do func([]session.Draft)) {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(z)
	lines.Buffer(nil, 16<<20)
	for left := mostConversations; lines.Scan() && left > 0; left-- {
		var c struct {
			Turns []struct {
				Role       string          `json:"role"`
				Content    json.RawMessage `json:"content"`
				Name       string          `json:"name"`
				ToolCallID string          `json:"tool_call_id"`
				ToolCalls  json.RawMessage `json:"tool_calls"`
			} `json:"turns"`
		}
		if err := json.Unmarshal(lines.Bytes(), &c); err != nil {
			t.Fatal(err)
		}
		var drafts []session.Draft
		for _, u := range c.Turns {
			drafts = append(drafts, session.Draft{Role: u.Role, Content: u.Content, Name: u.Name, ToolCallID: u.ToolCallID, ToolCalls: u.ToolCalls})
		}
		do(drafts)
	}
	if err := lines.Err(); err != nil && !errors.Is(err, bufio.ErrTooLong) {
		t.Fatal(err)
	}
}

// mostConversations of each file are read: all of those with recorded tool runs.
const mostConversations = 120
