package e2etest

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// redisDatabases is how many numbers SELECT takes, as in a Redis that nobody configured.
const redisDatabases = 16

// NewRedis is [NewCluster] of edges that serve clients of Redis, and their addresses for these. changes adjust each edge's settings.
func NewRedis(t testing.TB, edges int, changes ...func(*edge.Config)) (*Cluster, []string) {
	t.Helper()
	c := NewCluster(t, 0)
	var addresses []string
	for i := range edges {
		address := porttest.Address(t)
		addresses = append(addresses, address)
		c.AddSiteWith(fmt.Sprintf("edge-%d", i+1), func(cfg *edge.Config) {
			cfg.Redis.Listen = address
			for n := 1; n < redisDatabases; n++ {
				cfg.Redis.Spaces = append(cfg.Redis.Spaces, fmt.Sprintf("db-%d", n))
			}
			for _, change := range changes {
				change(cfg)
			}
		})
	}
	for _, address := range addresses { // an edge opens this port after it has started
		Await(t, "the Redis port to open", func() bool {
			conn, err := Dial(address)
			return err == nil && conn.Close() == nil
		})
	}
	return c, addresses
}
