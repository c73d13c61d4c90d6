package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// An edge whose clients only read hides an expired session, also in a cut and after a restart, and writes nothing. While that edge is away, the
// core's status says that the deletion waits for it.
func TestReaderOnlyHidesWhatHasExpired(t *testing.T) {
	e2etest.Virtual(t, testReaderOnlyHidesWhatHasExpired)
}

func testReaderOnlyHidesWhatHasExpired(t *testing.T) {
	const within = config.Duration(10 * time.Second)
	c := e2etest.NewCluster(t, 0)
	c.Core.End(t)
	c.CoreConfig.Privacy.EraseWithin = within
	c.StartCore()
	quick := func(cfg *edge.Config) { cfg.Privacy.EraseWithin = within }
	shop, office := c.AddSiteWith("shop", quick), c.AddSiteWith("office", quick)
	for _, id := range []string{"guest", "unread"} {
		e2etest.Call(t, "POST", shop.URL+e2etest.Sessions, map[string]any{"id": id, "ttl": "20s"}, 201, nil)
	}
	c.Converge("default", c.URLs()...)
	before := e2etest.VersionOf(t, office.URL)
	office.Cut(false)

	<-time.After(25 * time.Second)
	e2etest.Call(t, "GET", office.URL+e2etest.Sessions+"/guest", nil, 410, nil)
	<-time.After(2 * time.Minute)
	office.Run.End(t)
	c.StartSite(office)
	e2etest.Call(t, "GET", office.URL+e2etest.Sessions+"/guest", nil, 410, nil)
	e2etest.Call(t, "GET", office.URL+e2etest.Sessions+"/unread", nil, 410, nil)
	if after := e2etest.VersionOf(t, office.URL); after != before {
		t.Errorf("the version at the office went from %s to %s, although no client has written there", before, after)
	}
	waits := func() []service.DeletionWait {
		var status service.Status
		e2etest.Call(t, "GET", c.CoreURL+"/v1/status", nil, 200, &status)
		if status.Retention == nil {
			return nil
		}
		return status.Retention.Waits
	}
	if got := waits(); len(got) != 1 || got[0].Space != "default" || got[0].Sessions != 2 || !strings.HasSuffix(got[0].For, ": office") {
		t.Errorf("the deletion waits for %+v, want two sessions that wait for the office", got)
	}

	office.Cut(true)
	e2etest.Await(t, "the sessions to be forgotten", func() bool { return e2etest.StatusOf(t, c.CoreURL).Retention.Forgotten == 2 })
	e2etest.Await(t, "the wait to leave the status", func() bool { return len(waits()) == 0 })
}
