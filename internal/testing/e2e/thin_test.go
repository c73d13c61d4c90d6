package e2e

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// TestThinLink: an edge with a backlog comes back behind a link over which that takes
// longer than a link may be silent; so does one big message for it. Neither the
// connection nor the attachment is taken for dead, and all arrives.
func TestThinLink(t *testing.T) { e2etest.Virtual(t, testThinLink) }

func testThinLink(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	edge := c.Sites[0]
	e2etest.Call(t, "POST", edge.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	edge.Cut(false)
	rng := rand.New(rand.NewPCG(1, 1))
	text := func(size int) string { // that does not compress
		b := make([]byte, 0, size+16)
		for len(b) < size {
			b = fmt.Appendf(b, "%016x", rng.Uint64())
		}
		return string(b)
	}
	const count = 30
	for range count {
		e2etest.Say(t, edge.URL, "s", "user", text(5000))
	}
	e2etest.Say(t, c.CoreURL, "s", "assistant", text(150_000))
	edge.Proxy.Set(linkproxy.State{Up: true, BytesPerSecond: 32 << 10})
	c.Converge("default", c.URLs()...)
	for _, u := range c.URLs() {
		if got := len(e2etest.Messages(t, u, "default", "s")); got != count+1 {
			t.Errorf("%s has %d messages, want %d", u, got, count+1)
		}
	}
}
