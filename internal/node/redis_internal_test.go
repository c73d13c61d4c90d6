package node

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// Clients of Redis have the quotas of other clients, and their writes wait for the core where the
// rules say so.
func TestRedisGoesByTheRules(t *testing.T) {
	t.Parallel()
	policy, err := admission.ParsePolicy([]string{"default/context=core"})
	if err != nil {
		t.Fatal(err)
	}
	n := openForIntake(t, admission.LimitsConfig{Writes: 2, Waiting: 2, ClientRate: 2, ClientBurst: 2})
	n.live.Store(&settings{policy: policy})
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() {
		done <- n.Around(ctx, lifecycle.Part{Name: "clients", Run: func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		}})
	}()
	defer func() {
		stop()
		<-done
	}()
	s := KeyStore{n}
	write := func(client string, do session.Action) error {
		return s.Together(t.Context(), "default", client, func(w writes.Writing) error {
			_, err := w.Write(session.Command{Space: "default", Session: "s", Do: do})
			return err
		})
	}
	if err := write("a", session.OpenSession{}); err != nil || n.breakerStatus().FellBack != 0 {
		t.Errorf("open: %v, waited for the core %d times, want 0", err, n.breakerStatus().FellBack)
	}
	if err := write("b", session.PatchContext{Patch: []byte(`{"a":1}`)}); err != nil || n.breakerStatus().FellBack != 1 {
		t.Errorf("patch: %v, waited for the core %d times, want 1", err, n.breakerStatus().FellBack)
	}
	var refused *service.RateError
	for began := time.Now(); !errors.As(err, &refused); {
		if err = write("c", session.PatchContext{Patch: []byte(`{"a":2}`)}); time.Since(began) > time.Minute {
			t.Fatal("a client has no quota")
		}
	}
}
