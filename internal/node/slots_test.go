package node_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// TestLongReadsShareSlots: while others have the slots, what clients ask for waits if it reads
// much, and neither short reads nor writes do.
func TestLongReadsShareSlots(t *testing.T) {
	t.Parallel()
	n := open(t, "edge-1")
	for _, id := range []string{"large", "small"} {
		write(t, n, id, session.OpenSession{})
		write(t, n, id, hello())
	}
	many := make(map[string]int)
	for i := range 1000 {
		many[fmt.Sprint("leaf-", i)] = i
	}
	patch, err := json.Marshal(many)
	if err != nil {
		t.Fatal(err)
	}
	write(t, n, "large", session.PatchContext{Patch: patch})
	messages := make([]session.Draft, 100)
	for i := range messages {
		messages[i] = hello().Messages[0]
	}
	for range 6 {
		write(t, n, "large", session.Append{Messages: messages})
	}
	all := service.MessageQuery{Limit: service.MaxPage}
	reads := map[string]func(ctx context.Context, id string) error{
		"session": func(ctx context.Context, id string) error { _, err := n.Session(ctx, "default", id); return err },
		"messages": func(ctx context.Context, id string) error {
			_, _, err := n.Messages(ctx, "default", id, all)
			return err
		},
		"model": func(ctx context.Context, id string) error { _, err := n.ModelView(ctx, "default", id, all); return err },
		"copy":  func(ctx context.Context, id string) error { _, err := n.Copy(ctx, "default", id, "", 1000); return err },
		"changes": func(ctx context.Context, id string) error {
			_, _, err := n.Changes(ctx, "default", id, vclock.Vector{}, service.MaxPage, 0)
			return err
		},
		"digest": func(ctx context.Context, id string) error {
			_, err := n.Digest(ctx, service.DigestQuery{Space: "default", Session: id})
			return err
		},
	}
	free := n.FillSlots()
	write(t, n, "small", hello())
	for name, read := range reads {
		if err := read(t.Context(), "small"); err != nil {
			t.Errorf("%s of a small session: %v", name, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		if err := read(ctx, "large"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s of a large session = %v, want it to wait for a slot", name, err)
		}
		cancel()
	}
	free()
	for name, read := range reads {
		if err := read(t.Context(), "large"); err != nil {
			t.Errorf("%s of a large session: %v", name, err)
		}
	}
}
