package e2e

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// A client that follows over a WebSocket loses its edge to kill -9, goes on at
// the other one with its last token, and comes back: every change once.
//
//test:system runs nodes as processes
func TestFollowerOfAKilledNode(t *testing.T) {
	f := e2etest.NewFleet(t, 1, 2)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": e2etest.SharedSession}, 201, nil)
	f.Converge()
	c := e2etest.StartChaos(t, 5, f.Edges[0], f.Edges[1])
	both := []*follower{newFollower(e2etest.SharedSession), newFollower("")}
	for round := range 4 {
		here, there := f.Edges[round/2], f.Edges[1-round/2]
		if err := both[round%2].untilKilled(here); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		for _, w := range both {
			if err := w.socket(there.URL(), stay{changes: 30, patience: e2etest.Timeout}); err != nil {
				t.Fatalf("round %d, at the other edge: %v", round, err)
			}
		}
		here.Start()
	}
	c.Finish()
	f.Converge()
	rng := rand.New(rand.NewPCG(5, 5))
	finish(t, both, f.URLs(), rng)
}

// untilKilled follows, has the node killed in the middle of it, and reads what
// still comes.
func (f *follower) untilKilled(p *e2etest.Process) error {
	c, err := e2etest.DialWebSocket(p.URL(), "/v1/stream", wsraw.Options{})
	if err != nil {
		return err
	}
	defer c.Conn.Close()
	subscribe := fmt.Sprintf(`{"type":"subscribe","space":"default","since":%q}`, f.token)
	if f.session != "" {
		subscribe = fmt.Sprintf(`{"type":"subscribe","space":"default","session":%q,"since":%q}`, f.session, f.token)
	}
	if err := c.Send(subscribe); err != nil {
		return err
	}
	for got := 0; ; {
		m, err := e2etest.NextText(c, e2etest.Timeout)
		if err != nil {
			if got < 15 || !e2etest.Gone(err) {
				return fmt.Errorf("after %d changes: %w", got, err)
			}
			return nil
		}
		if m.Type != "change" {
			continue
		}
		if err := f.take(&m.Change); err != nil {
			return err
		}
		got++
		if got == 15 {
			p.Kill()
		}
	}
}
