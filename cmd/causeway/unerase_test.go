package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// TestUnerase: the sessions of a wrong request come back from an encrypted backup of the core, and nobody else does.
func TestUnerase(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	key, backup := filepath.Join(dir, "key"), filepath.Join(dir, "backup")
	if err := os.WriteFile(key, []byte(strings.Repeat("5e", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	c := newRegionCore(t, "core-1", []func(*core.Config){func(c *core.Config) { c.Privacy.StoreKey = "file:" + key }})
	c.admin("cluster", "found", "acme", "--name", "core-1")
	c.start()
	s := map[string]string{}
	for _, name := range []string{"ann", "bob", "eve", "joe", "tim"} {
		s[name] = c.labelled("shop", name, name)
		c.ask("PATCH", s[name]+"/labels", `{"store":"7"}`).is(200)
	}
	scan := c.attach(s["bob"], "a scan")
	c.ask("POST", s["bob"]+"/messages", userSays(largeText("stock"))).is(201)
	c.admin("backup", backup)
	c.ask("PATCH", c.open("shop", "later", "Hello")+"/labels", `{"store":"7"}`).is(200)

	const erasures = "/v1/spaces/shop/erasures"
	c.ask("DELETE", s["eve"], "").is(200)
	id := c.ask("POST", erasures, `{"label":"store=7"}`).is(200, `"sessions":5`).field("id")
	c.ask("POST", erasures, `{"label":"user=ann"}`).is(200, `"sessions":0`)
	c.open("shop", "joe", "Hello again")
	c.ask("POST", erasures+"/"+id+"/undo", "").is(401)

	unerase := []string{"unerase", id, backup, "--space", "shop", "--data", c.cfg.Data, "--store-key", "file:" + key}
	other := newRegionCore(t, "core-1", nil)
	other.admin("cluster", "found", "acme", "--name", "core-1")
	other.start()
	other.admin("backup", backup+"-of-staging")
	if code, _, errs := cli(t, "", "unerase", id, backup+"-of-staging", "--space", "shop", "--data", c.cfg.Data); code != exitFailed ||
		!strings.Contains(errs, "another cluster") {
		t.Errorf("with the backup of another cluster: exit %d: %s", code, errs)
	}
	again := c.ask("POST", erasures, `{"label":"store=7"}`).is(200, `"sessions":0`).field("id")
	if code, _, errs := cli(t, "", unerase...); code != exitFailed || !containsAll(errs, []string{again, "--repeated"}) {
		t.Errorf("after a second request: exit %d: %s", code, errs)
	}
	c.get(s["bob"]).is(410)
	unerase = append(unerase, "--repeated")
	code, out, errs := cli(t, "", unerase...)
	if code != exitFailed || !containsAll(out, []string{"shop/ann: stays erased", "restored 2 sessions"}) ||
		!containsAll(errs, []string{"shop/later: the backup does not have", "shop/joe: the name was opened again"}) {
		t.Errorf("exit %d:\n%s%s", code, out, errs)
	}
	c.get(s["joe"] + "/messages").is(200).lacks("Said by")
	if _, out, errs := cli(t, "", append(unerase, "--merge")...); !strings.Contains(out, "restored 3 sessions") {
		t.Errorf("with --merge:\n%s%s", out, errs)
	}
	c.get(s["joe"]+"/messages").is(200, "Said by joe", "Hello again")
	c.get(s["joe"]).is(200, `"user":"joe"`)
	if got := c.get(s["bob"]+"/messages").is(200, largeText("stock")).body; strings.Count(got, "Said by bob") != 1 {
		t.Errorf("bob has %.500s", got)
	}
	c.get(s["bob"]+"/files/"+scan).is(200, "a scan")
	c.get(s["ann"]).is(410)
	c.get(s["eve"]).is(410)
	c.stop()
	if lines := slices.Collect(strings.Lines(nodetest.LogFile(c.cfg.Audit).Text(t))); !slices.ContainsFunc(lines, func(line string) bool {
		return containsAll(line, []string{"undo-erasure", id, string(audit.KindAct)})
	}) {
		t.Errorf("the audit log has no undo: %q", lines)
	}
}

// TestUneraseKeepsSessionsUsable: an old deadline or state ends no session, and a mistake can be undone a second time.
func TestUneraseKeepsSessionsUsable(t *testing.T) {
	t.Parallel()
	c, backup := newRegionCore(t, "core-1", nil), filepath.Join(t.TempDir(), "backup")
	c.admin("cluster", "found", "acme", "--name", "core-1")
	c.start()
	ann, joe := c.labelled("shop", "ann", "wrong"), c.labelled("shop", "joe", "wrong")
	c.ask("POST", joe+"/expiry", `{"in":"1h"}`).is(200)
	c.ask("POST", joe+"/transitions", `{"to":"ended"}`).is(200)
	c.admin("backup", backup)
	erase := func() string {
		return c.ask("POST", "/v1/spaces/shop/erasures", `{"label":"user=wrong"}`).is(200, `"sessions":2`).field("id")
	}
	id := erase()
	c.open("shop", "joe", "Hello again")
	c.admin("unerase", id, backup, "--space", "shop", "--merge")
	c.get(joe).is(200).lacks(`"expires_at":"`)
	c.ask("POST", joe+"/messages", userSays("Still open")).is(201)

	erase()
	c.admin("unerase", id, backup, "--space", "shop", "--repeated")
	c.get(ann+"/messages").is(200, "Said by")
}

func TestRestartDeadlines(t *testing.T) {
	t.Parallel()
	for expiry, restarts := range map[string]bool{"30m": true, "2h": false, "never": false, "": false} {
		said := session.Said{Op: "a:1", At: time.Now().Add(-time.Hour)}
		c := chatfile.Conversation{Changes: []chatfile.Change{{Said: said, Expiry: expiry}}}
		if err := restartDeadlines(&c); err != nil || c.Changes[0].At.IsZero() != restarts || c.Changes[0].Op != said.Op {
			t.Errorf("an expiry of %q, set an hour ago: %+v, %v", expiry, c.Changes[0].Said, err)
		}
	}
}

// TestMistakesOfDocs runs the examples of docs/secure/erasure.md.
//
//test:norace tests a page, with the same nodes as other tests
func TestMistakesOfDocs(t *testing.T) {
	t.Parallel()
	f := newRegionFleet(t)
	for _, step := range []string{
		"eu-1$ causeway session create visit --space shop --label store=7 --data data",
		"eu-1$ causeway backup safe/eu-1.backup.gz --data data",
	} {
		f.does(step)
	}
	var said strings.Builder
	for _, step := range stepsOf(t, "secure/erasure", "--dry-run", 2) {
		said.WriteString(f.does(step))
	}
	var erased struct{ ID string }
	f.must(json.Unmarshal([]byte(f.does("eu-1$ causeway erase --label store=7 --space shop --json --data data")), &erased))
	f.does("eu-1$ causeway store compact --data data") // causeway erasures fails until the bytes are gone
	for _, step := range stepsOf(t, "secure/erasure", "unerase", 2) {
		said.WriteString(f.does(strings.Replace(step, "eu-1~k3x9a0qz.2", erased.ID, 1)))
	}
	if !containsAll(said.String(), []string{"shop: this erases 1 session for good (visit)", "* loses its copy in eu", erased.ID, "restored 1 session"}) {
		t.Errorf("the examples say:\n%s", said.String())
	}
}
