package bus

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestRoutesOfPeers(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ own, peers, want string }{
		{"0.0.0.0:7301", "b:7301", "b:7301 127.0.0.1:7301 127.0.0.1:7301"},
		{"[::]:7301", "b:7301 c:7301", "b:7301 c:7301 127.0.0.1:7301"},
		{"0.0.0.0:7301", "0.0.0.0:7301 b:7301 c:7301", "127.0.0.1:7301 b:7301 c:7301"},
		{"0.0.0.0:7301", "a:7301 b:7301 c:7301", "a:7301 b:7301 c:7301"},
		{"a:7301", "b:7301 b:7301", "b:7301 a:7301 a:7301"},
		{"192.0.2.4:7301", "192.0.2.1:7301 192.0.2.2:7301 192.0.2.3:7301", "refused"},
		{"a:7300", "a:7301 a:7302 a:7303", "refused"},
		{"0.0.0.0:7301", "a:7301 b:7301 c:7301 d:7301", "refused"},
	} {
		cfg := Config{Cluster: "acme", Replicas: 3, ClusterListen: c.own, Peers: strings.Fields(c.peers)}
		got := strings.Join(cfg.routes(), " ")
		if len(cfg.validateCluster()) > 0 {
			got = "refused"
		}
		if got != c.want {
			t.Errorf("%s with the peers %s: got %s, want %s", c.own, c.peers, got, c.want)
		}
	}
}

// TestMoreRoutes: a core node that moves often is dialled where it is now; addresses of
// which nobody speaks any more make room.
func TestMoreRoutes(t *testing.T) {
	t.Parallel()
	configured, learned := []string{"core-1:7301"}, []string{"10.0.0.2:7301"}
	for i := range 3 * maxRoutes {
		now := fmt.Sprintf("10.0.1.%d:7301", i)
		learned = moreRoutes(configured, learned, []string{"core-1:7301", "10.0.0.2:7301", now})
		if !slices.Contains(learned, now) || !slices.Contains(learned, "10.0.0.2:7301") || len(learned) >= maxRoutes {
			t.Fatalf("after %d moves %v are dialled", i, learned)
		}
	}
}
