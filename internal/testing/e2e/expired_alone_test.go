package e2e

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

const aloneEraseWithin = 10 * time.Second

// addLoneEdge starts an edge without a core, and also returns the addresses by which it could reach the cluster.
func addLoneEdge(c *e2etest.Cluster) (site *e2etest.Site, core []string) {
	site = c.AddSiteWith("till", func(cfg *edge.Config) {
		core, cfg.Core = cfg.Core, nil
		cfg.Privacy.EraseWithin = config.Duration(aloneEraseWithin)
	})
	return site, core
}

func expireSession(t *testing.T, site *e2etest.Site, id string) {
	t.Helper()
	e2etest.Call(t, "POST", site.URL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	e2etest.Say(t, site.URL, id, "user", "my card is 4711")
	e2etest.Call(t, "POST", site.URL+e2etest.Sessions+"/"+id+"/expiry", map[string]any{"in": "1s"}, 200, nil)
}

func retentionAt(t *testing.T, site *e2etest.Site) service.RetentionStatus {
	t.Helper()
	var status struct{ Retention service.RetentionStatus }
	e2etest.Call(t, "GET", site.URL+"/v1/status", nil, 200, &status)
	return status.Retention
}

// A new edge without a core deletes an expired session and a replaced value, also after a restart. It can still join a cluster.
func TestLoneEdgeDeletesExpiredContent(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		c := e2etest.NewCluster(t, 0)
		site, core := addLoneEdge(c)
		live := site.URL + e2etest.Sessions + "/live"
		e2etest.Call(t, "POST", site.URL+e2etest.Sessions, map[string]any{"id": "live"}, 201, nil)
		site.Run.End(t)
		c.StartSite(site)

		e2etest.Call(t, "PATCH", live+"/context", map[string]any{"card": "earlier-value"}, 200, nil)
		expireSession(t, site, "old")
		e2etest.Call(t, "PATCH", live+"/context", map[string]any{"card": "later-value"}, 200, nil)
		e2etest.Await(t, "the session to be deleted", func() bool { return retentionAt(t, site).Forgotten == 1 })
		e2etest.Await(t, "the value to be freed", func() bool { return !strings.Contains(e2etest.Page(t, live+"/changes"), "earlier-value") })
		<-time.After(aloneEraseWithin) // the sweep purges the deleted session

		site.Run.End(t)
		site.Config.Core = core
		c.StartSite(site)
		e2etest.Say(t, site.URL, "live", "user", "hello")
		c.Converge("default", c.URLs()...)
		if page := e2etest.Page(t, c.CoreURL+e2etest.Sessions+"/live"); !strings.Contains(page, "later-value") {
			t.Errorf("the core shows %s", page)
		}
		e2etest.Call(t, "GET", c.CoreURL+e2etest.Sessions+"/old", nil, 410, nil)
	})
}

// A store of an earlier release, or one that has had a core, keeps expired content until the operator agrees.
func TestOlderLoneStoreWaitsForConsent(t *testing.T) {
	e2etest.Virtual(t, func(t *testing.T) {
		for _, hadCore := range []bool{false, true} {
			c := e2etest.NewCluster(t, 0)
			site, core := addLoneEdge(c)
			e2etest.Call(t, "POST", site.URL+e2etest.Sessions, map[string]any{"id": "live"}, 201, nil)
			site.Run.End(t)
			if hadCore {
				site.Config.Core = core
				c.StartSite(site)
				site.Run.End(t)
				site.Config.Core = nil
			} else {
				s, err := store.Open(store.DefaultOptions(site.Dir))
				if err != nil {
					t.Fatal(err)
				}
				err = s.Prepare(func(tx session.Tx) error { return sweep.MarkAlone(tx, false) })
				if err := errors.Join(err, s.Close()); err != nil {
					t.Fatal(err)
				}
			}
			c.StartSite(site)
			expireSession(t, site, "old")
			<-time.After(6 * aloneEraseWithin)
			if got := retentionAt(t, site); got.Forgotten > 0 || !strings.Contains(got.Kept, "free_expired: always") {
				t.Fatalf("the status is %+v", got)
			}

			site.Run.End(t)
			site.Config.Sync.FreeExpired = syncconfig.FreeAlways
			c.StartSite(site)
			e2etest.Await(t, "the session to be deleted", func() bool { return retentionAt(t, site).Forgotten == 1 })
		}
	})
}
