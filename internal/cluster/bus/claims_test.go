package bus

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go"
)

// TestClaimStreamIsLeftAlone: looks at a claim stream that is right change nothing, and
// one that somebody changed is set right.
func TestClaimStreamIsLeftAlone(t *testing.T) {
	t.Parallel()
	b, _ := runBus(t, testConfig(t.TempDir()))
	updates := make(chan *nats.Msg, 16)
	if _, err := b.nc.ChanSubscribe("$JS.EVENT.ADVISORY.STREAM.UPDATED."+claimStream, updates); err != nil {
		t.Fatal(err)
	}
	look := func() {
		t.Helper()
		if err := b.ensureClaims(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	look()
	look()
	changed := b.claimStreamConfig()
	changed.MaxAge = time.Hour
	if _, err := b.js.UpdateStream(t.Context(), changed); err != nil {
		t.Fatal(err)
	}
	look()
	s, err := b.js.Stream(t.Context(), claimStream)
	if err != nil || s.CachedInfo().Config.MaxAge != claimAge {
		t.Fatalf("stream %v, %v, want an age of %v", s, err, claimAge)
	}
	for range 2 { // the change and the repair
		select {
		case <-updates:
		case <-time.After(patience):
			t.Fatal("an update was not told")
		}
	}
	if err := b.nc.Flush(); err != nil {
		t.Fatal(err)
	}
	if n := len(updates); n != 0 {
		t.Errorf("%d updates of a stream that was right", n)
	}
}
