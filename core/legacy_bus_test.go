package core

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// TestReleasedBus: a program that was written for a release runs a bus by the names of this package.
func TestReleasedBus(t *testing.T) {
	t.Parallel()
	cfg := DefaultBusConfig()
	if _, err := StartBus(t.Context(), cfg); err == nil {
		t.Fatal("a bus starts without a name and a directory")
	}
	cfg.Name, cfg.Dir = "core-1", t.TempDir()
	b, err := StartBus(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Run(t, b.Run)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := b.WaitReady(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := b.Request(ctx, "cw.op.0.s.edge-1", []byte("frame")); err != nil {
		t.Fatal(err)
	}
	var got Batch
	enough := errors.New("enough")
	err = b.Consume(ctx, 0, Position{}, func(batch Batch) error { got = batch; return enough })
	if !errors.Is(err, enough) || string(got.Msgs[0].Data) != "frame" {
		t.Errorf("Consume = %+v, %v, want the frame", got, err)
	}
	cfg.Dir, cfg.Listen = t.TempDir(), strings.TrimPrefix(b.ClientURL(), "nats://")
	_, err = StartBus(ctx, cfg)
	if used, ok := errors.AsType[*AddressError](err); !ok || used.Addr != cfg.Listen {
		t.Errorf("a second bus at %s: %v, want an AddressError", cfg.Listen, err)
	}
}
