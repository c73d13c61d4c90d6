package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// The cases of this file are about an operator's mistakes, and about erasures in the whole cluster.

// says checks that a command of the administrator prints all these texts.
func (c *regionCore) says(command string, want ...string) {
	c.t.Helper()
	if got := c.admin(strings.Fields(command)...); !containsAll(got, want) {
		c.t.Errorf("%s prints:\n%s\nwant %q", command, got, want)
	}
}

func regionsGuardOperator(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	till := eu.edge("till", "shop")
	visit := till.open("shop", "visit", "Hello")
	us.shows(visit+"/messages", "Hello")

	eu.says("cluster place * us --dry-run", "* loses its copy in eu", "1 session in 1 space", "1 edge (till)")
	eu.says("cluster revoke till --erase --dry-run", "destroys its data", "1 edge (till)")
	eu.says("cluster retire till --dry-run", "takes no more writes")
	eu.says("erase visit --space shop --dry-run", "1 session for good (visit), at 3 nodes")
	eu.says("cluster regions", "* is in eu,us")
	till.ask("POST", visit+"/messages", userSays("Still here"), "Causeway-Durability", "core").is(201)

	us.prints("till", "cluster", "nodes")
	for _, c := range []*regionCore{eu, us} {
		c.refuses("cluster invite till", "connected in region eu", "--force")
		admin := "Bearer " + c.admin("token", "create", "operator", "--scope", "admin")
		c.ask("POST", "/v1/cluster/invitations", `{"node":"till"}`, "Authorization", admin).is(409, "would_cause_outage")
		c.says("cluster invite till --force", "cwi_")
	}

	eu.place("patients-7", "us")
	eu.says("cluster place patients-* eu --pin", "EXCEPT patients-7", "is in us")
	eu.says("backup "+filepath.Join(t.TempDir(), "backup"), "NOT COVERED: patients-7, which is in us")

	till.stop()
	us.stop()
	eu.shows("/v1/status", "region_away")
	eu.refuses("cluster place shop us", "does not answer", "--force")
	eu.get(visit).is(200)
	eu.step(regionPlacing("shop", true, "us"))
	eu.get(visit).is(421)
	eu.step(regionPlacing("shop", false, "eu", "us"))
	eu.get(visit+"/messages").is(200, "Still here")
}

// regionsEraseEverywhere: one request reaches a space of the other region, a space that only a certificate names, and a space that
// nobody has heard of. The report names a replaced device.
func regionsEraseEverywhere(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("west", "us", "--pin")
	here, west, bobs := eu.labelled("shop", "s", "ann"), us.labelled("west", "s", "ann"), eu.labelled("shop", "bobs", "bob")
	eu.joined("till", "shop")
	till, roamer := eu.joined("till", "shop,shop-9"), eu.joined("roamer", "*")
	var late []string
	for data, space := range map[string]string{till: "shop-9", roamer: "kiosk"} {
		cutOff := startEdge(t, data, "--core", "nats://127.0.0.1:1")
		late = append(late, cutOff.labelled(space, "s", "ann"))
		cutOff.stop()
	}

	eu.wantsSpace("erase --label user=ann", "other spaces with the label: shop", "only other regions have")
	eu.says("erase --label user=ann --all-spaces --dry-run", "2 sessions")
	eu.refuses("erase --label user=ann --all-spaces --max-sessions 1", "2 sessions, at most 1")
	eu.get(here).is(200)
	eu.says("erase --label user=ann --all-spaces", "shop: request")
	eu.get(here).is(410)
	eu.refuses("erasures --label user=ann --all-spaces", "not finished")
	back := eu.labelled("new-shop", "s", "ann") // she has come back, to a space that begins now
	us.shows(west, "session_erased")
	edges := map[string]*regionNode{till: startEdge(t, till), roamer: startEdge(t, roamer)}
	for _, s := range late {
		eu.shows(s, "session_erased")
		edges[roamer].shows(s, "session_erased")
	}
	eu.get(bobs).is(200)
	eu.get(back).is(200)

	var report string
	within(t, "the report is finished", func() bool {
		for _, data := range []string{eu.cfg.Data, us.cfg.Data, till, roamer} {
			ok(t, "store", "compact", "--data", data)
		}
		var code int
		code, report, _ = cli(t, "", "erasures", "--label", "user=ann", "--all-spaces", "--data", eu.cfg.Data)
		return code == exitOK
	})
	if !containsAll(report, []string{"4 sessions erased", "us-1", "till (earlier device, key", "NOT COVERED: the disks of revoked devices"}) ||
		strings.Contains(report, "west") {
		t.Errorf("the report:\n%s", report)
	}
	us.stop()
	eu.refuses("erasures --label user=ann --all-spaces", "not finished")
	eu.get("/v1/erasures?label=user=ann").is(200, "region us, which does not answer")
	eu.refuses("erase --label user=bob --all-spaces --max-sessions 1", "cannot be counted without region us")
	eu.get(bobs).is(200)
}
