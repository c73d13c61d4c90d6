package e2e

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// A client sends writes over a WebSocket without waiting for answers, its edge
// is killed in the middle, and it sends again, when the edge is back,
// everything from the first write on that was not answered: each is there
// once, in the order of the sending.
//
//test:system runs nodes as processes
func TestPipelineAcrossKills(t *testing.T) {
	const writes, kills = 3000, 4
	f := e2etest.NewFleet(t, 1, 2)
	e2etest.Call(t, "POST", f.Edges[0].URL()+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	f.Converge()
	answered, replayed := 0, 0
	for round := range kills + 1 {
		until := writes * (round + 1) / (kills + 1)
		p := f.Edges[0]
		n, again, err := pipeline(p, answered, writes, until)
		if err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		answered, replayed = answered+n, replayed+again
		if round < kills {
			p.Start()
		}
	}
	if answered != writes {
		t.Fatalf("%d of %d writes were answered", answered, writes)
	}
	f.Converge()
	for _, u := range f.URLs() {
		got := e2etest.Messages(t, u, "default", "s")
		if len(got) != writes {
			t.Errorf("%d messages at %s, want %d", len(got), u, writes)
		}
		for i, m := range got {
			if want := fmt.Sprint(i); string(m.Content) != want {
				t.Fatalf("message %d at %s is %s", i, u, m.Content)
			}
		}
	}
	t.Logf("%d writes, %d kills, %d found to be made already", writes, kills, replayed)
}

// pipeline sends writes from number first on, to number last; at the answer to
// number until it kills the node, unless that is the last. It gives how many
// were answered, and how many of these had been made before.
func pipeline(p *e2etest.Process, first, last, until int) (answered, replayed int, err error) {
	c, err := e2etest.DialWebSocket(p.URL(), "/v1/stream", wsraw.Options{})
	if err != nil {
		return 0, 0, err
	}
	defer c.Conn.Close()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		for i := first; i < last; i++ {
			if c.Send(fmt.Sprintf(`{"type":"append","ref":"%d","key":"k%d","space":"default","session":"s","brief":true,`+
				`"body":{"role":"user","content":%d}}`, i, i, i)) != nil {
				return // the node was killed
			}
		}
	}()
	defer func() { _ = c.Conn.Close(); <-sent }()
	for at := first; at < last; at++ {
		m, err := e2etest.NextText(c, e2etest.Timeout)
		if err != nil {
			if until < last && e2etest.Gone(err) {
				return answered, replayed, nil
			}
			return answered, replayed, err
		}
		if m.Type != "ack" || m.Ref != fmt.Sprint(at) {
			return answered, replayed, fmt.Errorf("answer %d is %+v: %s", at, m, m.Problem)
		}
		answered++
		if m.Replayed {
			replayed++
		}
		if at == until {
			p.Kill()
		}
	}
	return answered, replayed, nil
}
