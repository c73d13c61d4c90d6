package main

import (
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// wantsSpace checks that a command is refused for lack of a space, with the given reasons.
func (c *regionCore) wantsSpace(command string, reasons ...string) {
	c.t.Helper()
	code, out, errs := cli(c.t, "", append(strings.Fields(command), "--data", c.cfg.Data)...)
	if code != exitUsage || out != "" || !containsAll(errs, append(reasons, "--space", "--all-spaces")) {
		c.t.Errorf("%s: exit %d, %s%s; want a usage error with %q and both flags", command, code, out, errs, reasons)
	}
}

// A command with a label and no space fails, and changes nothing, while another space has or may have the label.
func TestLabelInOtherSpaces(t *testing.T) {
	t.Parallel()
	c := newRegionCore(t, "core-1", nil)
	c.admin("cluster", "found", "acme", "--name", "core-1")
	c.start()
	web, shop := c.labelled("default", "web", "eve"), c.labelled("shop", "visit", "eve")
	c.labelled("clinic", "call", "eve")
	c.labelled("default", "anns", "ann")
	c.labelled("shop", "bobs", "bob")

	for _, command := range []string{"erase", "erase --dry-run", "erasures", "export"} {
		c.wantsSpace(command+" --label user=eve", "other spaces with the label: clinic, shop")
	}
	c.get(web).is(200)
	c.says("export --label user=ann", "Said by anns")
	c.says("erase --label user=ann", "sessions erased: 1")

	narrow := strings.TrimSpace(c.admin("token", "create", "clerk", "--scope", "erase:default erase:shop read:clinic/x-*"))
	const erasures, eve = "/v1/spaces/default/erasures", `{"label":"user=eve"}`
	c.get("/v1/spaces?label=user=eve", "Authorization", "Bearer "+narrow).is(200, `"spaces":["default","shop"]`, "may not read").lacks("clinic")
	c.ask("POST", erasures+"?dry_run=true", eve, "Authorization", "Bearer "+narrow).is(200, `"other_spaces":["shop"]`)
	c.ask("POST", erasures, eve).is(200, `"sessions":1`, `"other_spaces":["clinic","shop"]`)
	c.get(shop).is(200)

	c.says("erase --label user=eve --all-spaces", "shop: request")
	c.ask("POST", erasures, eve).is(200).lacks("other_spaces")
	c.says("erase --label user=eve", "sessions erased: 0")
	c.wantsSpace("erasures --label user=eve", "other spaces with the label: clinic, shop")

	reader := write(t, c.admin("token", "create", "clerk", "--scope", "erase:shop read:shop"))
	code, out, errs := cli(t, "", "erase", "--label", "user=bob", "--all-spaces", "--node", c.url, "--token-file", reader)
	if code != exitFailed || !strings.Contains(out, "sessions erased: 1") || !strings.Contains(errs, "NOT COVERED") {
		t.Errorf("erase --all-spaces with a token for one space: exit %d, %s%s; want the erasure there, and a failure", code, out, errs)
	}
}

// An edge with a core cannot know what the other spaces have.
func TestLabelAtAnEdge(t *testing.T) {
	t.Parallel()
	n := &regionNode{t: t, url: e2etest.NewCluster(t, 1).Sites[0].URL}
	n.labelled("default", "web", "eve")
	for _, c := range []struct {
		command string
		code    int
	}{
		{"erase", exitUsage}, {"erasures", exitUsage}, {"export", exitUsage},
		{"erase --all-spaces --dry-run", exitFailed}, {"erase --all-spaces --dry-run --json", exitFailed}, {"erase --all-spaces", exitFailed},
	} {
		code, _, errs := cli(t, "", append(strings.Fields(c.command), "--label", "user=eve", "--node", n.url)...)
		if code != c.code || !strings.Contains(errs, "ask a core node") {
			t.Errorf("%s: exit %d, %s; want %d, and the advice to ask a core node", c.command, code, errs, c.code)
		}
	}
}
