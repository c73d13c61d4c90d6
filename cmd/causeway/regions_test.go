package main

import (
	"bufio"
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestTwoRegions runs its cases, each with a cluster of its own.
func TestTwoRegions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"RestoreAfterFailover", regionsRestoreAfterFailover},
		{"MoveSpace", regionsMoveSpace},
		{"EraseEverywhere", regionsEraseEverywhere},
		{"RepinOrphan", regionsRepinOrphan},
		{"EraseWithoutRegion", regionsEraseWithoutRegion},
		{"RemovedReturns", regionsRemovedReturns},
		{"JoinBeforeLoss", regionsJoinBeforeLoss},
		{"EraseWhenCaughtUp", regionsEraseWhenCaughtUp},
		{"FollowMovedSpace", regionsFollowMovedSpace},
		{"GuardOperator", regionsGuardOperator},
		{"KeepLiveSessions", regionsKeepLiveSessions},
		{"RestoreAndRemove", regionsRestoreAndRemove},
		{"DecideOnce", regionsDecideOnce},
		{"ShareContent", regionsShareContent},
		{"ServeTravellers", regionsServeTravellers},
		{"PinnedSpace", regionsPinnedSpace},
		{"InterruptedMove", regionsInterruptedMove},
		{"EdgeSleeps", regionsEdgeSleeps},
		{"Refill", regionsRefill},
		{"LatePin", regionsLatePin},
		{"ReportErasures", regionsReportErasures},
		{"RepairEachOther", regionsRepairEachOther},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.run(t)
		})
	}
}

// sharedRegions is a cluster with all spaces in both regions, and an edge in each.
type sharedRegions struct {
	t          *testing.T
	eu, us     *regionCore
	till, desk *regionNode // of eu and of us
}

func shareRegions(t *testing.T) sharedRegions {
	t.Helper()
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	return sharedRegions{t, eu, us, eu.edge("till", "default"), us.edge("desk", "default")}
}

// regionsShareContent: files, large values, erasures and the reports of edges cross.
func regionsShareContent(t *testing.T) {
	c := shareRegions(t)
	s := c.till.open("default", "s", "Hello")
	c.desk.shows(s+"/messages", "Hello")
	c.eu.shows("/v1/cluster/overview?region=us", `"matching":1,`).is(200, `"node":"desk"`)
	c.us.shows("/v1/cluster", `"node":"till"`).is(200, `"node":"desk"`)
	scan, photo := c.till.attach(s, "a scan"), c.desk.attach(s, "a photo")
	c.us.shows(s+"/files", scan) // although nobody has asked for it
	c.eu.shows(s+"/files", photo)
	c.desk.shows(s+"/files/"+scan, "a scan")
	c.till.shows(s+"/files/"+photo, "a photo")
	c.desk.ask("POST", s+"/messages", userSays(largeText("west"))).is(201)
	c.till.shows(s+"/messages", largeText("west"))

	// Level remote covers the file of a large value: us needs eu no more.
	c.till.repeat(`"durability":"remote"`, "POST", s+"/messages", userSays(largeText("east")),
		"Causeway-Durability", "remote", "Idempotency-Key", "large")
	setLinked(false, c.eu, c.us)
	c.us.shows(s+"/messages", largeText("east"))

	c.desk.ask("DELETE", s, "").is(200)
	setLinked(true, c.eu, c.us)
	for _, n := range []*regionNode{c.till, c.desk, &c.eu.regionNode, &c.us.regionNode} {
		n.shows(s+"/messages", "session_erased").is(410)
		within(t, "the files of the erased session are gone", func() bool { return n.files() == 0 })
	}
}

// regionsRepairEachOther: the only node of a region gets a damaged op from the other region.
func regionsRepairEachOther(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	text := strings.Repeat("some words ", 200)
	s := eu.open("default", "s", text)
	eu.ask("POST", s+"/messages", userSays("and on")).is(201)
	us.shows(s+"/messages", "and on")
	us.stop()
	e2etest.Damage(t, filepath.Join(us.cfg.Data, "store"), text)
	us.start()
	us.shows(eu.open("default", "later", "The link is up")+"/messages", "The link is up")
	us.shows(s+"/messages", text)
	within(t, "the repair is logged", func() bool { return strings.Contains(us.log.Text(t), "record repaired") })
}

// regionsServeTravellers: what a client got in one region works in the other one, until it is revoked.
func regionsServeTravellers(t *testing.T) {
	c := shareRegions(t)
	c.versionsCursorsAndKeys()
	c.signals(c.till, c.desk, "westward")
	c.signals(c.desk, c.till, "eastward")
	c.tokens()
	c.revokedEdge()
}

func (c sharedRegions) versionsCursorsAndKeys() {
	s := c.till.open("default", "travels", "Before")
	c.desk.shows(s+"/messages", "Before")
	var since []string
	for _, path := range []string{s + "/changes", "/v1/spaces/default/changes"} {
		since = append(since, path+"?since="+url.QueryEscape(c.till.get(path).is(200, "Before").field("next")))
	}
	setLinked(false, c.eu, c.us)
	first := c.till.ask("POST", s+"/messages", userSays("Once"), "Idempotency-Key", "k").is(201)
	version := first.header.Get("Causeway-Version")
	if a := c.desk.get(s+"/messages", "Causeway-Version", version).is(200); a.header.Get("Causeway-Behind") != "true" {
		c.t.Errorf("us does not say that it lacks the version: %v", a.header)
	}
	setLinked(true, c.eu, c.us)
	var read nodeAnswer
	within(c.t, "us has the version", func() bool {
		read = c.desk.get(s+"/messages", "Causeway-Version", version)
		return read.header.Get("Causeway-Behind") == ""
	})
	read.is(200, "Once")
	for _, path := range since {
		c.desk.shows(path, "Once").lacks("Before")
	}
	again := c.desk.ask("POST", s+"/messages", userSays("Once"), "Idempotency-Key", "k")
	if again.header.Get("Causeway-Replayed") != "true" || again.field("id") != first.field("id") {
		c.t.Errorf("the same key in us: %v %s, first %s", again.header, again.body, first.body)
	}
	c.desk.ask("POST", s+"/messages", userSays("Other"), "Idempotency-Key", "k").is(422, "idempotency_key_reused")
	c.desk.ask("POST", s+"/messages", userSays("Next"), "If-Match", `"`+version+`"`).is(201)
	c.desk.ask("POST", s+"/messages", userSays("Late"), "If-Match", `"`+version+`"`).is(412)
}

func (c sharedRegions) signals(from, to *regionNode, id string) {
	s := from.open("default", id, "Hello")
	to.shows(s+"/messages", "Hello")
	res := to.send("GET", s+"/events?signals=true", "")
	defer res.Body.Close()
	lines := bufio.NewScanner(res.Body)
	for want, signal := range map[string]string{
		"typing":     `{"kind":"typing","from":"ann-%d","ttl":"5s"}`,
		"It is here": `{"stream":"answer-%d","delta":"It is here"}`,
	} {
		heard, count := make(chan bool, 1), 0
		go func() {
			found := false
			for !found && lines.Scan() {
				found = strings.Contains(lines.Text(), want)
			}
			heard <- found
		}()
		within(c.t, "a signal crosses "+id, func() bool { // a signal may be lost
			count++
			from.ask("POST", s+"/signals", fmt.Sprintf(signal, count%4)).is(202)
			return len(heard) > 0
		})
		if !<-heard {
			c.t.Fatalf("the events ended without %q: %s, %v", want, res.Status, lines.Err())
		}
	}
}

func (c sharedRegions) tokens() {
	const path = "/v1/spaces/default/sessions"
	ann := "Bearer " + c.eu.admin("token", "create", "ann", "--scope", "read:default")
	bob := "Bearer " + c.us.admin("token", "create", "bob", "--scope", "read:default")
	everywhere := func(want string, status int) {
		for _, n := range []*regionNode{c.till, c.desk, &c.eu.regionNode, &c.us.regionNode} {
			n.shows(path, want, "Authorization", ann).is(status)
			n.shows(path, want, "Authorization", bob).is(status)
		}
	}
	everywhere("travels", 200)
	c.eu.admin("token", "revoke", "--subject", "ann")
	c.us.admin("token", "revoke", "--subject", "bob")
	everywhere("token_revoked", 401)
}

// revokedEdge revokes the edge of us in eu.
func (c sharedRegions) revokedEdge() {
	c.eu.prints("desk", "cluster", "nodes")
	c.eu.admin("cluster", "revoke", "desk")
	revoked := regexp.MustCompile(`desk .* revoked`)
	within(c.t, "us knows of the revocation", func() bool { return revoked.MatchString(c.us.admin("cluster", "nodes")) })
	within(c.t, "the edge is put out", func() bool { return c.desk.status().Link.State != "attached" })
}

// regionsDecideOnce: the home of a space decides about rollouts and tool calls for the edges of both regions.
func regionsDecideOnce(t *testing.T) {
	c := shareRegions(t)
	c.rollout()
	c.claims()
}

func (c sharedRegions) rollout() {
	const path = "/v1/spaces/default/rollouts/prompt"
	judge := func(n *regionNode, text string, good bool) {
		version := n.shows(path+"/version", text).field("version")
		n.ask("POST", path+"/health", fmt.Sprintf(`{"version":%q,"ok":%t}`, version, good)).is(200)
	}
	c.us.admin("rollout", "start", "prompt", write(c.t, "Be kind"), "--steps", "100:1s", "--silent")
	judge(c.till, "Be kind", true)
	judge(c.desk, "Be kind", true)
	c.us.shows(path, `"state":"complete"`)
	c.us.admin("rollout", "start", "prompt", write(c.t, "Be rude"), "--steps", "100:1h")
	judge(c.till, "Be rude", true)
	judge(c.desk, "Be rude", false)
	c.eu.shows(path, `"state":"back"`).is(200, `"node":"desk"`)
	c.till.shows(path+"/version", "Be kind")
}

func (c sharedRegions) claims() {
	const s = e2etest.Sessions + "/pays"
	const annStrict, bobStrict = `{"by":"ann","fallback":false}`, `{"by":"bob","fallback":false}`
	claim := func(call int) string { return fmt.Sprintf("%s/tools/c%d/claim", s, call) }
	e2etest.OpenCalls(c.t, c.till.url, "pays", 4)
	c.desk.shows(s+"/messages", `"c3"`)
	c.till.repeat(`"decided":"core"`, "POST", claim(0), annStrict)
	c.desk.repeat("tool_claimed", "POST", claim(0), bobStrict).is(409)
	c.desk.repeat(`"decided":"core"`, "POST", claim(1), bobStrict)
	c.till.repeat("tool_claimed", "POST", claim(1), annStrict).is(409)

	setLinked(false, c.eu, c.us)
	c.us.shows("/v1/status", "region_away")
	c.till.repeat(`"decided":"core"`, "POST", claim(2), annStrict)
	c.desk.ask("POST", claim(2), bobStrict).is(503, "no_arbiter")
	c.us.ask("POST", claim(2), bobStrict).is(503, "no_arbiter")
	c.desk.ask("POST", claim(2), `{"by":"bob"}`).is(503, "no_arbiter")
	c.desk.ask("POST", claim(2), `{"by":"bob","fallback":true}`).is(202, `"degraded":true`, `"decided":"local"`)
	c.desk.repeat(`"fallback":"region_away"`, "POST", claim(3), `{"by":"bob","fallback":true}`)
	setLinked(true, c.eu, c.us)
	for _, n := range []*regionNode{c.till, c.desk} {
		n.shows(s+"/tools/c2", `"others"`).is(200, `"by":"ann"`, `"by":"bob"`)
	}
}

// regionsKeepLiveSessions: a session expires in its home while the other region, cut off, keeps it alive.
func regionsKeepLiveSessions(t *testing.T) {
	eu, us := twoRegions(t, func(cfg *core.Config) { cfg.Retention = config.Duration(time.Second) })
	eu.place("shared", "eu,us")
	till := eu.edge("till", "shared,local") // a core node would write the expiry only a minute later
	alive, idle, local := till.open("shared", "alive", "Hello"), till.open("shared", "idle", "Hello"), till.open("local", "idle", "Hello")
	us.shows(idle+"/messages", "Hello")
	setLinked(false, eu, us)
	for _, s := range []string{alive, idle, local} {
		till.ask("POST", s+"/expiry", `{"in":"1s"}`).is(200)
	}
	eu.shows("/v1/status", `"forgotten":1`) // the local one, which was due last
	us.ask("POST", alive+"/expiry", `{"never":true}`).is(200)
	us.ask("POST", alive+"/messages", userSays("Still here")).is(201)
	setLinked(true, eu, us)
	eu.shows("/v1/status", `"forgotten":2`)
	e2etest.Converge(t, "shared", eu.url, us.url)
	for _, n := range []*regionCore{eu, us} {
		n.get(alive+"/messages").is(200, "Hello", "Still here")
		n.get(idle + "/messages").lacks("Hello")
	}
}
