package e2e

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

// With the default settings, an expired session and a deleted value leave the disks of a new cluster, and an ended session stays.
//
//test:norace searches many files
func TestExpiredContentLeavesTheDisks(t *testing.T) {
	e2etest.Virtual(t, testExpiredContentLeavesTheDisks)
}

func testExpiredContentLeavesTheDisks(t *testing.T) {
	const within, deleted = config.Duration(10 * time.Second), "deleted-7c1e94b05a3f62d8"
	c := e2etest.NewCluster(t, 0)
	c.Core.End(t)
	c.CoreConfig.Privacy.EraseWithin = within
	c.StartCore()
	site := c.AddSiteWith("shop", func(cfg *edge.Config) { cfg.Privacy.EraseWithin = within })
	sessions := site.URL + e2etest.Sessions
	gone, kept := append(confide(t, site.URL, "expired"), deleted), confide(t, site.URL, "ended")
	e2etest.Call(t, "POST", sessions+"/ended/transitions", map[string]any{"to": "ended"}, 200, nil)
	e2etest.Call(t, "POST", sessions, map[string]any{"id": "live"}, 201, nil)
	e2etest.Call(t, "PATCH", sessions+"/live/context", map[string]any{"card": deleted}, 200, nil, "Idempotency-Key", "set")
	c.Converge("default", c.URLs()...)
	onDisk := func(dir string, texts []string) []string {
		contents := readable(t, dir, "")
		return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return storetest.Holding(contents, text) == nil })
	}
	dirs := map[string]string{c.CoreURL: c.CoreConfig.Data, site.URL: site.Dir}
	for _, dir := range dirs {
		e2etest.Await(t, "all texts in "+dir, func() bool { return len(onDisk(dir, gone)) == len(gone) })
	}

	e2etest.Call(t, "PATCH", sessions+"/live/context", map[string]any{"card": nil}, 200, nil, "Idempotency-Key", "delete")
	e2etest.Call(t, "POST", sessions+"/expired/expiry", map[string]any{"in": "1s"}, 200, nil)
	e2etest.Await(t, "the session to be forgotten", func() bool { return e2etest.StatusOf(t, c.CoreURL).Retention.Forgotten == 1 })
	for node, dir := range dirs {
		admin := e2etest.Admin(t, node, dir)
		for end := time.Now().Add(e2etest.Timeout); ; <-time.After(time.Second) {
			if err := admin.Do(e2etest.Context(t), client.Call{Method: "POST", Path: "/v1/store/compact"}, nil); err != nil {
				t.Fatal(err)
			}
			left := onDisk(dir, gone)
			if len(left) == 0 {
				break
			}
			if time.Now().After(end) {
				t.Fatalf("%s still has %q", dir, left)
			}
		}
		if found := onDisk(dir, kept); len(found) != len(kept) {
			t.Errorf("%s has only %q of the ended session", dir, found)
		}
	}
}

// A refilled core node has no report of a shop that is cut off. It keeps the session that the shop writes to, until the shop is back.
func TestRefilledCoreWaitsForOfflineEdge(t *testing.T) {
	e2etest.Virtual(t, testRefilledCoreWaitsForOfflineEdge)
}

func testRefilledCoreWaitsForOfflineEdge(t *testing.T) {
	const within = 10 * time.Second
	c := e2etest.NewCluster(t, 1)
	site := c.Sites[0]
	for _, id := range []string{"used", "idle"} {
		e2etest.Call(t, "POST", site.URL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	}
	e2etest.Call(t, "PATCH", site.URL+e2etest.Sessions+"/used/context", map[string]any{"early": "history"}, 200, nil, "Idempotency-Key", "early")
	c.Converge("default", c.URLs()...)
	site.Cut(false)
	c.Core.End(t)
	if err := os.RemoveAll(filepath.Join(c.CoreConfig.Data, "store")); err != nil {
		t.Fatal(err)
	}
	c.CoreConfig.Privacy.EraseWithin = config.Duration(within)
	c.StartCore()
	c.Converge("default", c.URLs()...)
	// The deadlines are set after the refill. Before it, the deleted store could have had their only copy.
	for _, id := range []string{"used", "idle"} {
		e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions+"/"+id+"/expiry", map[string]any{"in": "1s"}, 200, nil)
	}
	e2etest.Call(t, "PATCH", site.URL+e2etest.Sessions+"/used/context", map[string]any{"late": "news"}, 200, nil, "Idempotency-Key", "late")
	e2etest.Call(t, "POST", site.URL+e2etest.Sessions+"/used/expiry", map[string]any{"in": "1h"}, 200, nil)
	forgotten := func() int { return e2etest.StatusOf(t, c.CoreURL).Retention.Forgotten }
	<-time.After(5 * within / 2)
	if count := forgotten(); count > 0 {
		t.Fatalf("%d sessions were forgotten while the shop was cut off", count)
	}
	site.Cut(true)
	e2etest.Await(t, "the idle session to be forgotten", func() bool { return forgotten() == 1 })
	if page := e2etest.Page(t, c.CoreURL+e2etest.Sessions+"/used"); !strings.Contains(page, "history") || !strings.Contains(page, "news") {
		t.Errorf("the used session is %s", page)
	}
}

// A core node with an empty store learns from an edge that the cluster is upgraded, and its status says how to agree.
func TestEmptyCoreLearnsOfTheUpgrade(t *testing.T) {
	e2etest.Virtual(t, testEmptyCoreLearnsOfTheUpgrade)
}

func testEmptyCoreLearnsOfTheUpgrade(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	kept := func() string {
		var status struct{ Retention service.RetentionStatus }
		e2etest.Call(t, "GET", c.CoreURL+"/v1/status", nil, 200, &status)
		return status.Retention.Kept
	}
	site := c.Sites[0]
	e2etest.Call(t, "POST", site.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	if said := kept(); said != "" {
		t.Fatalf("a new cluster says %q", said)
	}
	site.Run.End(t)
	forgetMigrations(t, site.Dir)
	c.StartSite(site)
	e2etest.Await(t, "the advice in the status", func() bool { return strings.Contains(kept(), "free_expired: always") })
}

// forgetMigrations makes the store of a stopped edge look like that of an earlier release.
func forgetMigrations(t *testing.T, dir string) {
	t.Helper()
	s, err := store.Open(store.DefaultOptions(dir))
	if err != nil {
		t.Fatal(err)
	}
	err = s.Prepare(func(tx session.Tx) error { return tx.Delete([]byte("n/migrations")) })
	if err := errors.Join(err, s.Close()); err != nil {
		t.Fatal(err)
	}
}
