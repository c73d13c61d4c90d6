package bus

import (
	"context"
	"errors"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
)

func firstStream(t *testing.T, b *Bus) streamCopy {
	t.Helper()
	c, err := b.streamCopy(StreamName(0))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// The server's health report does not show a failed write of a compaction.
func TestCompactionNoticesAFailedWrite(t *testing.T) {
	t.Parallel()
	b, err := startBus(t.Context(), testConfig(t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if err := b.prepare(t.Context()); err != nil { // without Run, which would start the streams again
		t.Fatal(err)
	}
	close(b.ready)
	if err := firstStream(t, b).messages.FailWrites(syscall.EIO); err != nil {
		t.Fatal(err)
	}
	if err := compact(t.Context(), b); !errors.Is(err, streamfiles.ErrWriteFailed) || !b.gaveUp.Load() {
		t.Errorf("Compact = %v, and the streams are to be started again: %t", err, b.gaveUp.Load())
	}
}

// TestReviveTriesAgain: streams that could not be started anew are not left off for good.
func TestReviveTriesAgain(t *testing.T) {
	t.Parallel()
	b, err := startBus(t.Context(), testConfig(t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	// The server's workers must have begun: they read what a restart replaces without a lock.
	for range 50 {
		if _, err := b.js.AccountInfo(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	right := b.cfg.Listen
	b.gaveUp.Store(true)
	b.cfg.Listen = "nowhere"
	if err := b.revive(); err == nil {
		t.Fatal("revive with a configuration that the server refuses = nil")
	}
	b.cfg.Listen = right
	if err := b.revive(); err != nil || !b.srv.JetStreamEnabled() {
		t.Errorf("revive = %v, streams on: %v", err, b.srv.JetStreamEnabled())
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := b.Run(ctx); err != nil {
		t.Error(err)
	}
}
