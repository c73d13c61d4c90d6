package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// After a jump of the hardware clock, concurrent writes all go to one new origin.
func TestResumeTakesANewOrigin(t *testing.T) {
	t.Parallel()
	rtc := filepath.Join(t.TempDir(), "since_epoch")
	if err := os.WriteFile(rtc, []byte("1700000000\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	n, err := Open(Config{Name: "edge-1", Role: new(FakeLink), Store: store.DefaultOptions(t.TempDir()), Sweep: time.Hour,
		Log: slog.New(slog.DiscardHandler), Clock: clock.DefaultConfig(), HardwareClock: rtc})
	if err != nil {
		t.Fatal(err)
	}
	old := n.Origin()
	if err := os.WriteFile(rtc, []byte("1700086400\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- n.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	const writes = 16
	var writers sync.WaitGroup
	for i := range writes {
		writers.Go(func() {
			cmd := session.Command{Space: "default", Session: fmt.Sprint("s", i), Do: session.OpenSession{}}
			if _, err := n.Write(t.Context(), cmd, service.Local); err != nil || n.Origin() == old {
				t.Errorf("write %d: error %v, origin %s; want a new origin", i, err, n.Origin())
			}
		})
	}
	writers.Wait()
	err = n.View(func(r session.Reader) error {
		held, err := replica.Vector(r, "default")
		if held.At(old) != 0 || held.At(n.Origin()) != writes {
			t.Errorf("the space has %v, want %d ops of %s", held, writes, n.Origin())
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

type fixedClocks struct {
	seconds int64
	uptime  time.Duration
}

func (c fixedClocks) Uptime() time.Duration   { return c.uptime }
func (c fixedClocks) Hardware() (int64, bool) { return c.seconds, c.seconds != 0 }

func TestEpochsDifferWithEqualRandomBytes(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, random := range []byte{0, 1} {
		for _, clocks := range []fixedClocks{{100, 5}, {101, 5}, {100, 6}, {0, 5}, {0, 6}} {
			epoch, err := newEpoch(bytes.NewReader(bytes.Repeat([]byte{random}, 16)), clocks)
			if err != nil || len(epoch) != 8 || seen[epoch] {
				t.Errorf("clocks %v: epoch %q, error %v; want 8 characters that were not drawn before", clocks, epoch, err)
			}
			seen[epoch] = true
		}
	}
}
