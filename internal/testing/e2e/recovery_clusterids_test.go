package e2e

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

var adoptCommand = regexp.MustCompile(`causeway cluster adopt (\w+)`)

// awaitRefusal returns the id that the status of a refused edge names.
func awaitRefusal(t *testing.T, s *e2etest.Site) string {
	t.Helper()
	var match []string
	e2etest.Await(t, "the core to refuse "+s.Name, func() bool {
		match = adoptCommand.FindStringSubmatch(e2etest.StatusOf(t, s.URL).Link.Refused)
		return match != nil
	})
	return match[1]
}

func wantSessions(t *testing.T, node string, want ...string) {
	t.Helper()
	if got := slices.Sorted(slices.Values(e2etest.SessionIDs(t, node))); !slices.Equal(got, want) {
		t.Errorf("sessions at %s: got %v, want %v", node, got, want)
	}
}

// A used edge is refused by a new core that is still empty, goes on serving, and returns to its own core.
func TestEmptyCoreRefusesUsedEdge(t *testing.T) { e2etest.Virtual(t, testEmptyCoreRefusesUsedEdge) }

func testEmptyCoreRefusesUsedEdge(t *testing.T) {
	own, other := e2etest.NewCluster(t, 1), e2etest.NewCluster(t, 0)
	till, b := own.Sites[0], e2etest.NewBook(t)
	b.Write(till.URL, "ann", 1)
	own.Converge("default", own.URLs()...)
	moveTo := func(address string) {
		till.Run.End(t)
		till.Config.Core = []string{"nats://" + address}
		own.StartSite(till)
	}

	moveTo(other.NATS)
	awaitRefusal(t, till)
	b.Write(till.URL, "bea", 1)
	kiosk := other.AddSite("kiosk")
	e2etest.NewBook(t).Write(kiosk.URL, "bob", 1)
	other.Converge("default", other.URLs()...)
	wantSessions(t, other.CoreURL, "bob")
	wantSessions(t, till.URL, "ann", "bea")

	moveTo(own.NATS)
	own.Converge("default", own.URLs()...)
	b.Check(own.URLs()...)
}

// A rebuilt core that has taken writes gets its old edges back by a command, and keeps its new ones.
func TestRebuiltCoreAdoptsOldID(t *testing.T) { e2etest.Virtual(t, testRebuiltCoreAdoptsOldID) }

func testRebuiltCoreAdoptsOldID(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	old, b := c.Sites[0], e2etest.NewBook(t)
	b.Write(old.URL, "before", 1)
	c.Converge("default", c.URLs()...)
	old.Run.End(t)
	c.Core.End(t)
	e2etest.Remove(t, c.CoreConfig.Data)
	c.StartCore()
	fresh := c.AddSite("fresh")
	b.Write(fresh.URL, "after", 1)
	c.Converge("default", c.CoreURL, fresh.URL)
	fresh.Run.End(t)

	c.StartSite(old)
	id := awaitRefusal(t, old)
	wantSessions(t, c.CoreURL, "after")
	e2etest.Call(t, "PUT", c.CoreURL+"/v1/cluster/ids/"+id[1:], nil, 422, nil)
	e2etest.Call(t, "PUT", old.URL+"/v1/cluster/ids/"+id, nil, 404, nil)
	e2etest.Call(t, "PUT", c.CoreURL+"/v1/cluster/ids/"+id, nil, 200, nil)
	c.StartSite(fresh)
	c.Converge("default", c.URLs()...)
	b.Check(c.URLs()...)
}

// Of three edges at one site, two that share a cluster sync during a cut. The edge of another cluster stays apart.
//
//test:system gossip needs UDP sockets
func TestNeighbourOfAnotherCluster(t *testing.T) {
	t.Parallel()
	own, other := e2etest.NewCluster(t, 0), e2etest.NewCluster(t, 0)
	var sites []*e2etest.Site
	for i, c := range []*e2etest.Cluster{own, own, other} {
		s := c.AddSiteWith(fmt.Sprint("till-", i), func(cfg *edge.Config) {
			cfg.Site, cfg.Neighbours, cfg.Gossip = "shop", true, porttest.Address(t)
		})
		e2etest.Await(t, "the edge to attach", func() bool { return e2etest.StatusOf(t, s.URL).Link.State == "attached" })
		s.Run.End(t)
		s.Cut(false)
		if i > 0 {
			s.Config.Join = []string{sites[0].Config.Gossip}
		}
		c.StartSite(s)
		sites = append(sites, s)
	}
	e2etest.NewBook(t).Write(sites[2].URL, "bob", 1)
	e2etest.Await(t, "the edges to know each other", func() bool {
		return !slices.ContainsFunc(sites, func(s *e2etest.Site) bool { return !e2etest.ViewOf(t, s.URL).Sees(3) })
	})
	for i, name := range []string{"ann", "bea"} {
		e2etest.NewBook(t).Write(sites[i].URL, name, 1)
		own.Converge("default", sites[0].URL, sites[1].URL)
	}
	wantSessions(t, sites[0].URL, "ann", "bea")
	wantSessions(t, sites[2].URL, "bob")
}
