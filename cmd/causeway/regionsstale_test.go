package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// The cases of this file are about nodes whose knowledge is out of date.

// labelled opens a session of a user with one message, and returns its path.
func (n *regionNode) labelled(space, id, user string) string {
	n.t.Helper()
	s := n.open(space, id, "Said by "+id)
	n.ask("PATCH", s+"/labels", `{"user":"`+user+`"}`).is(200)
	return s
}

// joined invites an edge, and returns its data directory.
func (c *regionCore) joined(name, spaces string, flags ...string) string {
	c.t.Helper()
	data := c.t.TempDir()
	ok(c.t, "cluster", "join", c.admin(append([]string{"cluster", "invite", name, "--spaces", spaces}, flags...)...), "--data", data)
	return data
}

func startEdge(t *testing.T, data string, flags ...string) *regionNode {
	t.Helper()
	said, stop := startNode(t, append([]string{"edge", "--data", data, "--api", "127.0.0.1:0", "--core-timeout", nodetest.CoreTimeout.String()}, flags...)...)
	return &regionNode{t, apiURL.FindString(said), stop}
}

// step takes one step of a placing, and does not wait for the other regions.
func (c *regionCore) step(p region.Placing) {
	c.t.Helper()
	if _, err := administer(c.t.Context(), c.cfg.Data, trust.AdminAsk{Place: &p}); err != nil {
		c.t.Fatal(err)
	}
}

func (c *regionCore) giveRootKey(to *regionCore) {
	c.t.Helper()
	key, err := os.ReadFile(filepath.Join(c.cfg.Data, "trust", "root.key"))
	if err == nil {
		err = os.WriteFile(filepath.Join(to.cfg.Data, "trust", "root.key"), key, 0o600)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// regionsEraseWhenCaughtUp: a region that has not heard of a corrected label takes the request, and decides later.
func regionsEraseWhenCaughtUp(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	order, anns := eu.labelled("shop", "order", "ann"), eu.labelled("shop", "anns", "ann")
	us.shows(order, `"user":"ann"`)
	us.shows(anns, `"user":"ann"`)
	setLinked(false, eu, us)
	eu.ask("PATCH", order+"/labels", `{"user":"bob"}`).is(200)
	us.shows("/v1/status", "region_away")
	us.ask("POST", "/v1/spaces/shop/erasures", `{"label":"user=ann"}`).is(200, `"sessions":2`, "does not answer")
	us.get(anns).is(200)
	setLinked(true, eu, us)
	for _, c := range []*regionCore{us, eu} {
		c.shows(anns, "session_erased")
		c.shows(order, `"user":"bob"`)
	}
}

// regionsEraseWithoutRegion: a region that stays away holds an erasure up for an eighth of the deadline.
func regionsEraseWithoutRegion(t *testing.T) {
	eu, us := twoRegions(t, func(c *core.Config) { c.Privacy.EraseWithin = config.Duration(2 * time.Minute) })
	eu.place("*", "eu,us")
	anns, bobs := eu.labelled("shop", "anns", "ann"), eu.labelled("shop", "bobs", "bob")
	us.stop()
	eu.shows("/v1/status", "region_away")
	eu.ask("POST", "/v1/spaces/shop/erasures", `{"label":"user=ann"}`).is(200)
	eu.shows(anns, "session_erased")
	eu.ask("POST", "/v1/spaces/shop/erasures", `{"label":"user=bob"}`).is(200).lacks("waits")
	eu.get(bobs).is(410)
}

// regionsRefill: a region with a new disk does not pass for whole, also after a restart.
func regionsRefill(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	order, backup := eu.open("shop", "order", "Paid"), filepath.Join(t.TempDir(), "backup")
	us.shows(order+"/messages", "Paid")
	us.stop()
	setLinked(false, eu, us)
	e2etest.Remove(t, filepath.Join(us.cfg.Data, "store"))
	e2etest.Remove(t, filepath.Join(us.cfg.Data, "streams"))
	for restart := range 2 {
		us.launch()
		us.shows("/readyz", "empty disk").is(503)
		us.get(order).is(503, "session_away")
		us.get("/v1/spaces/shop/sessions").is(200, `"behind":true`)
		us.get("/v1/status").is(200, "region_filling")
		if restart == 0 {
			us.open("shop", "meanwhile", "Hello")
			us.stop()
		}
	}
	us.refuses("backup "+backup, "empty disk")
	setLinked(true, eu, us)
	e2etest.AwaitReady(t, us.url)
	us.get(order+"/messages").is(200, "Paid")
	if got := us.admin("backup", backup); strings.Contains(got, "PARTIAL") {
		t.Errorf("the backup of the filled node says %s", got)
	}
}

// regionsRemovedReturns: eu changes the placement while us removes it. eu then learns of that, and its till carries the
// outdated placement and a write to us.
func regionsRemovedReturns(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	till := eu.edge("till", "shop")
	us.prints("till", "cluster", "nodes")
	eu.giveRootKey(us)
	setLinked(false, eu, us)
	for _, pattern := range []string{"archive-*", "hr-*", "audit-*", "patients"} {
		eu.step(regionPlacing(pattern, false, "eu"))
	}
	order := till.open("shop", "order", "Only in eu")
	eu.shows(order+"/messages", "Only in eu")
	us.shows("/v1/status", "region_away")
	if got := us.admin("cluster", "regions", "remove", "eu", "--dry-run"); !containsAll(got, []string{"1 edge (till)", "1 core node (eu-1)"}) {
		t.Errorf("the preview says %s", got)
	}
	us.admin("cluster", "regions", "remove", "eu")
	us.admin("cluster", "place", "patients", "us", "--pin")

	setLinked(true, eu, us)
	eu.shows("/v1/status", "region_removed")
	eu.get("/readyz").is(503)
	eu.ask("POST", order+"/messages", userSays("Lost")).is(421, us.url)
	us.shows(order+"/messages", "Only in eu")
	us.shows("/v1/status", "placement_conflict")
	if got := us.admin("cluster", "regions"); !containsAll(got, []string{"patients is pinned to us", "* is in us", "CONFLICT"}) {
		t.Errorf("after the till has come:\n%s", got)
	}
	us.prints("core of eu", "cluster", "nodes")
	us.admin("cluster", "place", "patients", "us", "--pin")
	us.get("/v1/status").is(200).lacks("placement_conflict")
	till.repeat(`"durability":"core"`, "PATCH", order+"/context", `{"in":"us"}`, "Causeway-Durability", "core")
}

// regionsEdgeSleeps: an edge that was off while its region was replaced syncs when it is given the new address.
func regionsEdgeSleeps(t *testing.T) {
	eu := newRegionCore(t, "eu-1", nil)
	eu.admin("cluster", "found", "acme", "--region", "eu", "--name", "eu-1")
	us := newRegionCore(t, "us-1", nil)
	linkRegions(t, eu, us)
	eu.start()
	kiosk := eu.joined("kiosk", "shop")
	us.admin("cluster", "join", eu.admin("cluster", "invite", "us-1", "--core", "--region", "us"))
	us.start()
	eu.place("*", "us")
	eu.giveRootKey(us)
	us.prints("kiosk", "cluster", "nodes")
	eu.stop()
	us.prints("is removed", "cluster", "regions", "remove", "eu")
	s := startEdge(t, kiosk, "--core", "nats://"+us.cfg.NATS).open("shop", "visit", "Hello")
	us.shows(s+"/messages", "Hello")
}

// regionsFollowMovedSpace: an edge whose configured spaces end up in two regions says so, and goes on syncing both.
func regionsFollowMovedSpace(t *testing.T) {
	eu, us := twoRegions(t)
	office := startEdge(t, eu.joined("office", "*"), "--spaces", "shop,catalog", "--erase-within", "1m")
	anns := eu.open("shop", "anns", "An address")
	office.shows(anns+"/messages", "An address")
	eu.place("shop", "us")
	office.shows("/v1/status", "space_moved")
	us.ask("DELETE", anns, "").is(200)
	office.shows(anns, "session_erased")
	office.shows(eu.open("catalog", "s", "Kettles")+"/messages", "Kettles")
}

// regionsRepinOrphan: the region of a pinned space is lost, and its edge fills the space in the region that it is pinned to next.
func regionsRepinOrphan(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("pharm", "us", "--pin")
	till := us.edge("till", "pharm")
	s := till.open("pharm", "s", "A prescription")
	eu.prints("till", "cluster", "nodes")
	us.stop()
	eu.prints("No region serves all spaces of till", "cluster", "regions", "remove", "us")
	eu.says("cluster place pharm eu --unpin --pin", "causeway cluster grant till pharm")
	eu.admin("cluster", "grant", "till", "pharm")
	eu.shows(s+"/messages", "A prescription")
}

// regionsJoinBeforeLoss has two edges join a region just before it is lost. The survivor cannot fetch their records. It lets in the
// edge whose record was sent to it. The other edge says that it is refused, and keeps its writes until it is invited again.
func regionsJoinBeforeLoss(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	eu.giveRootKey(us)
	setLinked(false, us)
	known := eu.joined("known-till", "shop")
	us.prints("known-till", "cluster", "nodes")
	setLinked(false, eu)
	unknown := eu.joined("late-till", "shop")
	eu.stop()
	us.shows("/v1/status", "region_away")
	us.admin("cluster", "regions", "remove", "eu")

	both := "nats://" + eu.cfg.NATS + ",nats://" + us.cfg.NATS
	us.shows(startEdge(t, known, "--core", both).open("shop", "first", "Let in")+"/messages", "Let in")

	till := startEdge(t, unknown)
	order := till.open("shop", "second", "Kept")
	till.shows("/v1/status", "the core does not let this node in")
	till.stop()
	ok(t, "cluster", "join", us.admin("cluster", "invite", "late-till", "--spaces", "shop"), "--data", unknown)
	startEdge(t, unknown)
	us.shows(order+"/messages", "Kept")
}
