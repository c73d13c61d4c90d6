package reports

import (
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/protocol"
)

// syncStore makes each update durable, as a node does.
type syncStore struct{ *store.Store }

func (s syncStore) Update(ctx context.Context, do func(session.Tx) error) error {
	return s.Store.Update(ctx, store.Sync, do)
}

// runStore runs a store until the test ends.
func runStore(t *testing.T) Store {
	t.Helper()
	opts := store.CoreOptions(t.TempDir())
	opts.ReserveBytes = 0
	s, err := store.Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- s.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return syncStore{s}
}

// An edge that is forgotten while the store takes nothing does not keep the reports of others from
// being written down.
func TestReportsAfterAFailedTry(t *testing.T) {
	t.Parallel()
	cfg := Config{Node: "core-1", Store: runStore(t), Dropped: func() { t.Error("a report was dropped") }, Log: slog.New(slog.DiscardHandler)}
	r, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"till-7", "till-8"} {
		data, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: name})
		if err != nil {
			t.Fatal(err)
		}
		r.take(protocol.ReportSubject(name), "", data)
	}
	gone := func(name string) bool { return name == "till-8" }
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := r.keep(ended, gone); err == nil {
		t.Fatal("reports were written down for nobody")
	}
	if err := r.keep(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	again, err := Open(cfg)
	if err != nil || len(again.heard) != 1 || again.heard["till-7"].Node != "till-7" {
		t.Errorf("written down is %v, %v, want the report of till-7", again.heard, err)
	}
}
