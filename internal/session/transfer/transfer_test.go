package transfer_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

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
