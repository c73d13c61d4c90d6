package node

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/node/breaker"
	"github.com/causeway-sync/causeway/protocol"
)

// Who needs a core that does not answer waits for it three times; then nobody
// does, not even while it is tried again, until the probe has found it.
func TestBreakerOfTheCore(t *testing.T) {
	t.Parallel()
	n := openForIntake(t, admission.DefaultLimitsConfig())
	asked := 0
	ask := func(fail error) string {
		return n.breaker.Do(t.Context(), func(context.Context, Requester) error { asked++; return fail })
	}
	if got := ask(nil); got != breaker.NoCore || asked != 0 {
		t.Errorf("without a core: %q after %d questions, want %q and none", got, asked, breaker.NoCore)
	}
	var answers atomic.Bool
	probed := make(chan struct{}, 100) // closed by nobody
	n.AskThrough(func(context.Context, string, []byte) ([]byte, error) {
		probed <- struct{}{}
		if answers.Load() {
			return nil, nil
		}
		return nil, errors.New("silent")
	})
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	for range 2 * breaker.Trips { // that says nothing of the core
		n.breaker.Do(gone, func(ctx context.Context, _ Requester) error { return ctx.Err() })
	}
	for i := range 2 * breaker.Trips {
		want := breaker.Timeout
		if i >= breaker.Trips {
			want = breaker.Unreachable
		}
		if got := ask(errors.New("too late")); got != want {
			t.Errorf("question %d: %q, want %q", i, got, want)
		}
	}
	if d := n.modes.All(); asked != breaker.Trips || len(d) != 1 || d[0].Name != breaker.Unreachable {
		t.Errorf("asked %d times, degraded %+v, want %d and %s", asked, d, breaker.Trips, breaker.Unreachable)
	}

	ctx, stop := context.WithCancel(t.Context())
	watched := make(chan error, 1)
	go func() { watched <- n.breaker.Run(ctx, n.probeCore) }()
	<-probed
	if got := ask(nil); got != breaker.Unreachable || asked != breaker.Trips {
		t.Errorf("while the core is tried: %q, asked %d times, want %q and nobody asking", got, asked, breaker.Unreachable)
	}
	answers.Store(true)
	for n.breaker.Status().Breaker != "closed" {
		<-time.After(time.Millisecond) // until the next probe
	}
	if got := ask(nil); got != "" || len(n.modes.All()) != 0 {
		t.Errorf("when it is back: %q, degraded %+v", got, n.modes.All())
	}
	if s := n.breaker.Status(); s.Breaker != "closed" || s.Firm != 1 || s.FellBack != 1+4*breaker.Trips+1 {
		t.Errorf("status %+v", s)
	}
	stop()
	if err := <-watched; !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

// A core that took ops, or attached the node, is asked again at once: the next write at level core need not
// wait for a probe.
func TestCoreIsHeardOfAgain(t *testing.T) {
	t.Parallel()
	n := openForIntake(t, admission.DefaultLimitsConfig())
	n.AskThrough(func(context.Context, string, []byte) ([]byte, error) { return nil, errors.New("silent") })
	ask := func(fail error) string {
		return n.breaker.Do(t.Context(), func(context.Context, Requester) error { return fail })
	}
	feed := protocol.Feed{Space: "default", Origin: n.Origin()}
	for name, heard := range map[string]func(){
		"attached": n.CoreAnswers,
		"acked":    func() { n.Acked(feed, 7) },
	} {
		for range breaker.Trips {
			ask(errors.New("too late"))
		}
		if got := ask(nil); got != breaker.Unreachable {
			t.Fatalf("%s: %q before, want %q", name, got, breaker.Unreachable)
		}
		heard()
		if got := ask(nil); got != "" || len(n.modes.All()) != 0 {
			t.Errorf("%s: %q after, degraded %+v", name, got, n.modes.All())
		}
	}
	ask(errors.New("too late"))
	n.Acked(feed, 7)
	for range breaker.Trips - 1 {
		ask(errors.New("too late"))
	}
	if ask(nil) != breaker.Unreachable {
		t.Error("what was told before counts as news")
	}
}
