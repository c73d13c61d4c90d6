package main

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// regionsMoveSpace moves a space with files to us and back, while an edge writes.
func regionsMoveSpace(t *testing.T) {
	eu, us := twoRegions(t)
	till := eu.edge("till", "shop")
	busy, s := till.open("shop", "busy", "Hello"), eu.open("shop", "files", largeText("stock"))
	scan, written := eu.attach(s, "a scan"), 1 // the edge has neither file
	till.shows(s, `"id":"files"`)
	for _, move := range []struct {
		from, to *regionCore
		region   string
	}{{eu, us, "us"}, {us, eu, "eu"}} {
		writer := e2etest.Start(func(ctx context.Context) error {
			for ; lifecycle.Sleep(ctx, 20*time.Millisecond) == nil; written++ {
				if status, code := e2etest.Try(t, till.url+busy+"/messages", json.RawMessage(userSays("More")), nil); status != 201 {
					return fmt.Errorf("write during the move: %d %s", status, code)
				}
			}
			return ctx.Err()
		})
		t.Cleanup(func() { writer.End(t) })
		eu.place("shop", move.region)
		photo := till.attach(s, "on the way to "+move.region)
		move.from.get(s).is(421, "space_elsewhere", move.to.url)
		move.from.ask("POST", s+"/messages", userSays("Lost")).is(421)
		move.from.get("/v1/spaces").is(200).lacks("shop")
		within(t, "the edge uses "+move.region, func() bool { return till.status().Region == move.region })
		within(t, "the old region has deleted the space", func() bool { return !move.from.stores("shop") && move.from.files() == 0 })
		writer.End(t)

		e2etest.Converge(t, "shop", till.url, move.to.url)
		if got := len(e2etest.Messages(t, move.to.url, "shop", "busy")); got != written {
			t.Errorf("%s has %d of %d messages", move.region, got, written)
		}
		move.to.shows(s+"/files", photo)
		move.to.get(s+"/files/"+scan).is(200, "a scan")
		move.to.get(s+"/messages").is(200, largeText("stock"))
		move.to.ask("POST", s+"/messages", userSays("Now in "+move.region)).is(201)
		till.repeat(`"durability":"core"`, "PATCH", busy+"/context", `{"in":"`+move.region+`"}`, "Causeway-Durability", "core")
	}
	till.shows(s+"/messages", "Now in eu").is(200, "Now in us")
}

// regionsInterruptedMove restarts a region that stores a space but does not serve it yet. It then becomes the home.
func regionsInterruptedMove(t *testing.T) {
	eu, us := twoRegions(t)
	eu.open("shop", "s", "Hello")
	setLinked(false, eu, us)
	for range 3 {
		told, err := administer(t.Context(), eu.cfg.Data, trust.AdminAsk{Place: &region.Placing{Pattern: "shop", Regions: []string{"us"}}})
		if err != nil || told.Waits == "" {
			t.Fatalf("a step of the placing: %+v, %v; want it to wait", told, err)
		}
	}
	setLinked(true, eu, us)
	within(t, "the status of us lists the space", func() bool { return us.stores("shop") })
	us.stop()
	us.start()
	us.get("/v1/spaces").is(200, `"spaces":[]`)
	us.get("/v1/spaces/shop/sessions/s").is(421, eu.url)
	eu.prints("being copied to us", "cluster", "regions")
	within(t, "eu is connected to us again", func() bool { // a placing in a region that is away is refused
		return !slices.ContainsFunc(eu.status().Regions, func(r region.Status) bool { return r.Away })
	})
	eu.place("shop", "us")
	us.get("/v1/spaces").is(200, `"spaces":["shop"]`)
	us.prints("Hello", "export", "--space", "shop")
	if strings.Contains(us.log.Text(t), "stand still") {
		t.Error("us has warned of the rollouts in a space that it did not serve")
	}
	eu.stop()
	if got := eu.audited("place-spaces", audit.Target{Spaces: "shop", Regions: "us"}); !slices.Equal(got, []string{"ok", "ok"}) {
		t.Errorf("audit of the move: %q; want its beginning and its end", got)
	}
}

// audited returns the answers that the audit log of a stopped node has for an act.
func (c *regionCore) audited(call string, target audit.Target) (answers []string) {
	c.t.Helper()
	for text := range strings.Lines(nodetest.LogFile(c.cfg.Audit).Text(c.t)) {
		var line audit.Line
		if err := json.Unmarshal([]byte(text), &line); err != nil {
			c.t.Fatal(err)
		}
		if line.Kind == audit.KindAct && line.Call == call && line.Target != nil && *line.Target == target {
			answers = append(answers, line.Answer)
		}
	}
	return answers
}

// regionsRestoreAndRemove restores the core node of us from a backup. Then us is lost for good.
func regionsRestoreAndRemove(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("shared", "eu,us")
	eu.place("west", "us", "--pin")
	shared, west := us.open("shared", "s", "Before"), us.open("west", "s", "Only here")
	backup, keys := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "keys")
	us.admin("cluster", "keys", keys)
	us.admin("backup", backup, "--partial")
	scan := us.attach(shared, "a scan")
	eu.shows(shared+"/messages", scan)
	eu.shows(shared+"/files", scan)
	eu.refuses("cluster regions remove us", "is running")

	us.stop()
	setLinked(false, eu, us)
	e2etest.Remove(t, us.cfg.Data)
	ok(t, "restore", backup, us.cfg.Data, "--keys", keys)
	us.start()
	if got := us.admin("cluster", "regions"); us.status().Region != "us" || !containsAll(got, []string{"shared is in eu,us", "west is pinned to us"}) {
		t.Errorf("restored in region %q with:\n%s", us.status().Region, got)
	}
	us.get(west+"/messages").is(200, "Only here")
	us.get(e2etest.Sessions).is(421)
	us.ask("POST", shared+"/messages", userSays("Restored")).is(201)
	setLinked(true, eu, us)
	us.shows(shared+"/messages", scan)
	us.shows(shared+"/files", scan)
	eu.shows(shared+"/messages", "Restored")
	e2etest.Converge(t, "shared", eu.url, us.url)

	us.stop()
	eu.shows("/v1/status", "region_away")
	eu.admin("cluster", "regions", "remove", "us")
	eu.get(shared+"/messages").is(200, "Before", "Restored")
	eu.get(west).is(421)
	eu.stop()
	if got := eu.audited("remove-region", audit.Target{Regions: "us"}); len(got) != 2 || got[0] == "ok" || got[1] != "ok" {
		t.Errorf("audit of the removal: %q; want a refusal, then ok", got)
	}
	if got := eu.audited("place-spaces", audit.Target{Spaces: "west", Regions: "us", Pin: true}); !slices.Contains(got, "ok") {
		t.Errorf("audit of the pin: %q", got)
	}
}
