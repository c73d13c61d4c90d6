package relay

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gate"
)

const patience = time.Minute

// localBus is a NATS server that has no listener.
type localBus struct{ nc *nats.Conn }

func (b localBus) Conn() *nats.Conn                          { return b.nc }
func (b localBus) Publish(subject string, data []byte) error { return b.nc.Publish(subject, data) }
func (b localBus) Partitions() int                           { return 1 }

func startBus(t *testing.T) localBus {
	t.Helper()
	s, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true, NoLog: true, JetStream: true, StoreDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(patience) {
		t.Fatal("the NATS server does not start")
	}
	nc, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	return localBus{nc}
}

// TestFramesDoNotWaitForAnswers: the relay is stuck in one question of each kind, and still takes up a frame.
func TestFramesDoNotWaitForAnswers(t *testing.T) {
	t.Parallel()
	bus, taken := startBus(t), make(chan string, 16)
	r := &Relay{Own: &credentials.Set{Who: trust.Identity{Name: "core-1"}}, Bus: bus, Dropped: func() {}, Log: slog.New(slog.DiscardHandler),
		Edge: func(name string) (gate.Visitor, bool) {
			taken <- name
			if name == "asker" {
				<-t.Context().Done()
			}
			return gate.Visitor{}, false
		}}
	ended, end := context.WithCancel(t.Context())
	end()
	if err := r.Run(ended); !errors.Is(err, context.Canceled) { // the subscriptions last as long as the connection
		t.Fatal(err)
	}
	send := func(edge, subject string) {
		t.Helper()
		if err := bus.Publish(trust.ViaSubject("core-1", edge, subject), nil); err != nil {
			t.Fatal(err)
		}
		select {
		case name := <-taken:
			if name != edge {
				t.Fatalf("a message of %s is taken up twice", name)
			}
		case <-time.After(patience):
			t.Fatalf("%s waits for the answer to another message", subject)
		}
	}
	for _, subject := range []string{trust.NewsSubject, trust.WebSubject, trust.RevokeSubject, trust.ReadySubject} {
		send("asker", subject)
	}
	send("writer", "cw.op.0.shop.writer")
}
