package gossip

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/causeway-sync/causeway/protocol/peers"
)

// meter counts the bytes of the last call that a node made.
type meter struct {
	memberlist.NodeAwareTransport
	last *metered
}

type metered struct {
	net.Conn
	sent, received int
}

func (m *meter) DialAddressTimeout(a memberlist.Address, d time.Duration) (net.Conn, error) {
	conn, err := m.NodeAwareTransport.DialAddressTimeout(a, d)
	m.last = &metered{Conn: conn}
	return m.last, err
}

func (m *metered) Write(b []byte) (int, error) {
	n, err := m.Conn.Write(b)
	m.sent += n
	return n, err
}

func (m *metered) Read(b []byte) (int, error) {
	n, err := m.Conn.Read(b)
	m.received += n
	return n, err
}

// TestBytesOfACall: what an edge sends to the core does not grow with the fleet. The answer is compressed, and
// tells of everybody.
func TestBytesOfACall(t *testing.T) {
	t.Parallel()
	const n = peers.MaxPeers / 10
	few, _ := callAmong(t, n)
	many, book := callAmong(t, 10*n)
	if many.sent != few.sent {
		t.Errorf("an edge sends %d B among %d edges and %d B among ten times as many", few.sent, n, many.sent)
	}
	if many.received > book/2 {
		t.Errorf("it receives %d B for a book of %d B, want at most half", many.received, book)
	}
}

// callAmong gives the second call of an edge to a core node that knows so many others, and the bytes of its book.
func callAmong(t *testing.T, edges int) (call *metered, book int) {
	t.Helper()
	core := run(t, settings(t, "core-1", peers.Core))
	core.mu.Lock()
	now := time.Now()
	for i := range edges {
		host := fmt.Sprintf("10.%d.%d.%d", i%7, i*37%256, i*101%256)
		_, _ = core.book.Hear(now, now.Add(-time.Duration(i*53%240)*time.Second), peers.Card{ // counted below
			Cluster: "shops", Node: fmt.Sprintf("till-%04d", i), Role: peers.Edge, Site: fmt.Sprintf("shop-%04d", i),
			Edition: uint64(now.UnixMilli()) - uint64(i)*987654321, Gossip: host + ":7401", API: host + ":7101"})
	}
	book = len(core.book.Tell(now))
	core.mu.Unlock()
	m := &meter{}
	cfg := settings(t, "desk-1", peers.Edge)
	cfg.tune = func(mc *memberlist.Config) {
		m.NodeAwareTransport, mc.Transport = mc.Transport.(memberlist.NodeAwareTransport), m
	}
	edge, err := Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer edge.Close()
	for range 2 {
		edge.callAll(t.Context(), []string{core.Addr()})
	}
	if known := len(edge.Members()); known != edges+2 {
		t.Fatalf("the edge knows %d nodes, want %d", known, edges+2)
	}
	t.Logf("%d edges: %d B sent, %d B received", edges, m.last.sent, m.last.received)
	return m.last, book
}
