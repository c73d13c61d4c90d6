package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/audit"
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
