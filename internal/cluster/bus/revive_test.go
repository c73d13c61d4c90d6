package bus

import (
	"context"
	"testing"
)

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
	b.lg.gaveUp.Store(true)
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
