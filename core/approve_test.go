package core

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
)

// TestApprove: whoever has the line gets in only with a key that an administrator has approved.
func TestApprove(t *testing.T) {
	t.Parallel()
	f := startFounded(t)
	ctx := t.Context()
	line := f.invite(t, trust.Invited{Node: "till-7", Spaces: tillSpaces, Approve: true})
	data := t.TempDir()
	asks := func(data string) *credentials.WaitingError {
		t.Helper()
		_, err := link.Join(ctx, data, line, "")
		w, ok := errors.AsType[*credentials.WaitingError](err)
		if !ok || !errors.Is(err, trust.ErrWaiting) || w.Node != "till-7" {
			t.Fatalf("join before the approval: %v", err)
		}
		return w
	}
	mine, other := asks(data), asks(t.TempDir())
	if again := asks(data); again.Key != mine.Key || other.Key == mine.Key {
		t.Errorf("keys %s, %s, and that of another node %s", mine.Key, again.Key, other.Key)
	}
	if n := f.nodeNamed(t, "till-7", trust.AdminAsk{}); n == nil || n.State != "waiting" {
		t.Errorf("the administrator sees %+v", n)
	}
	approve := func(node, key string) error {
		_, err := link.Administer(ctx, f.data, trust.AdminAsk{Approve: &trust.Approving{Node: node, Key: key}})
		return err
	}
	for _, wrong := range [][2]string{{"till-8", mine.Key}, {"till-7", "0000-0000"}, {"till-7", ""}} {
		if err := approve(wrong[0], wrong[1]); err == nil || !strings.Contains(err.Error(), "waits for approval") {
			t.Errorf("approve %s: %v", wrong, err)
		}
	}
	if err := approve("till-7", strings.ToLower(strings.ReplaceAll(mine.Key, "-", ""))); err != nil {
		t.Fatal(err)
	}
	own, err := link.Join(ctx, data, line, "")
	if err != nil || trust.KeyID(own.Chain[0]) != mine.Key {
		t.Fatalf("join after the approval: %v", err)
	}
	if _, err := link.Join(ctx, t.TempDir(), line, ""); !errors.Is(err, trust.ErrUsed) {
		t.Errorf("another node with the line: %v", err)
	}

	// Many keys may ask, and not without end.
	line = f.invite(t, trust.Invited{Node: "till-9", Spaces: tillSpaces, Approve: true})
	for range 9 {
		if _, err := link.Join(ctx, t.TempDir(), line, ""); !errors.Is(err, trust.ErrWaiting) {
			t.Fatal(err)
		}
	}
	if _, err := link.Join(ctx, t.TempDir(), line, ""); !errors.Is(err, trust.ErrUsed) {
		t.Errorf("the tenth key: %v", err)
	}
	late := f.invite(t, trust.Invited{Node: "till-8", Spaces: tillSpaces, Approve: true, Until: time.Now().Add(-time.Second)})
	if _, err := link.Join(ctx, t.TempDir(), late, ""); !errors.Is(err, trust.ErrExpired) {
		t.Errorf("after its time: %v", err)
	}
}
