package core

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
)

func TestMostEdges(t *testing.T) {
	t.Parallel()
	for nodes, want := range map[int]int{1: 8192, 3: 16384, 5: 16384} {
		if got := mostEdges(nodes); got != want {
			t.Errorf("mostEdges(%d) = %d, want %d", nodes, got, want)
		}
	}
}

// A core node says so when it has three quarters of the edges that it can attach, and not before.
func TestManyEdgesAreTold(t *testing.T) {
	t.Parallel()
	c, _ := startCore(t, t.TempDir(), porttest.Address(t))
	const near = protocol.MaxAttachments * 3 / 4
	for _, edges := range []int{near - 1, near} {
		for i := c.reports.Count(); i < edges; i++ {
			name := fmt.Sprint("till-", i)
			data, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: name})
			if err == nil {
				err = c.bus.Publish(protocol.ReportSubject(name), data)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		await(t, "the reports arrive", func() bool { return c.reports.Count() == edges })
		c.tellLimits()
		if got := inMode(t, c.Core, "edges_near_limit"); got != (edges == near) {
			t.Errorf("with %d edges the mode is on: %v", edges, got)
		}
	}
}

// It says so too before the stream of trust records is full, while invitations are still taken.
func TestManyTrustRecordsAreTold(t *testing.T) {
	t.Parallel()
	data := filepath.Join(t.TempDir(), "core")
	if _, err := credentials.Found(data, "acme", "core-1", credentials.Settings{ClusterName: "acme"}); err != nil {
		t.Fatal(err)
	}
	c, _ := startCore(t, data, porttest.Address(t), func(cfg *Config) { cfg.StreamBytes = 8 << 20 })
	invited := 0
	for c.tellLimits(); !inMode(t, c.Core, "trust_near_limit"); c.tellLimits() {
		for range 20 {
			c.invite(t, trust.Invited{Node: fmt.Sprint("till-", invited)})
			invited++
		}
	}
	if invited < 100 {
		t.Errorf("the mode is on after %d invitations", invited)
	}
}

func inMode(t *testing.T, c *Core, mode string) bool {
	t.Helper()
	st, err := c.node.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return slices.ContainsFunc(st.Degraded, func(d service.Degradation) bool { return d.Name == mode })
}
