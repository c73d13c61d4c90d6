package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestEraseCommand(t *testing.T) {
	t.Parallel()
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	for _, space := range []string{"default", "shop", "web"} {
		say(t, http.MethodPost, node+"/v1/spaces/"+space+"/sessions", "", `{"labels": {"user": "ann"}}`)
	}
	say(t, http.MethodPost, node+e2etest.Sessions, "", `{"id": "bob"}`)
	for _, c := range []struct {
		args []string
		want string
	}{
		{nil, "want either"},
		{[]string{"bob", "--label", "user=ann"}, "want either"},
		{[]string{"--label", "ann"}, "want key=value"},
		{[]string{"--label", "user=ann", "--label", "shop=1"}, "--label is given more than once"},
		{[]string{"--label", "user=ann", "--all-spaces", "--space", "shop"}, "without --space"},
		{[]string{"--label", "user=ann", "--space", "shop", "--dry-run"}, `^shop: this erases 1 session for good`},
		{[]string{"--label", "user=ann", "--space", "shop", "--max-sessions", "0"}, `1 sessions, at most 0`},
		{[]string{"--label", "user=ann", "--space", "shpo", "--dry-run"}, `has no space shpo; did you mean shop`},
		{[]string{"--label", "user=ann", "--space", "shop"}, `^shop: request \S+, sessions erased: 1 \(local\)\nThese spaces still have the label: default, web\n.*goes to all nodes.*\n$`},
		{[]string{"--label", "user=ann", "--all-spaces"}, `^default: .*: 1 .*\nshop: .*: 0 .*\nweb: .*: 1 .*\n.*\nNOT COVERED: .*ask a core node\nthe erasure does not cover all spaces$`},
		{[]string{"bob", "--dry-run"}, `1 session for good \(bob\)`},
		{[]string{"bob"}, "^erased bob"},
	} {
		var out bytes.Buffer
		if err := runErase(t.Context(), append(c.args, "--node", node), streams{out: &out, err: &out}); err != nil {
			fmt.Fprint(&out, err)
		}
		if !regexp.MustCompile(c.want).Match(out.Bytes()) {
			t.Errorf("erase %v says %q, want %s", c.args, &out, c.want)
		}
	}
}

// TestDestructiveCallsRefuseTheUnknown: nothing is removed by a call with a parameter or field that might mean "do not".
func TestDestructiveCallsRefuseTheUnknown(t *testing.T) {
	t.Parallel()
	n := &regionNode{t: t, url: e2etest.NewCluster(t, 1).Sites[0].URL}
	s := n.labelled("default", "s", "ann")
	message := s + "/messages/" + n.ask("POST", s+"/messages", userSays("Hello")).is(201).field("id")
	const erasures, ann = "/v1/spaces/default/erasures", `{"label":"user=ann"}`
	for _, c := range []struct{ method, path, body string }{
		{"DELETE", s, ""}, {"POST", s + "/clear", ""}, {"DELETE", message, ""}, {"DELETE", s + "/late", ""},
		{"POST", erasures, ann}, {"POST", "/v1/erasures", ann},
	} {
		for _, query := range []string{"?preview=1", "?dryrun=true", "?dry_run=1", "?dry_run", "?dry_run=false&dry_run=true", "?a=1;dry_run=true"} {
			n.ask(c.method, c.path+query, c.body).is(400, "bad_query")
		}
		n.ask(c.method, c.path, `{"dry_run":true}`).is(422, "dry_run")
	}
	n.ask("DELETE", s+"?dry_run=true", "").is(200, `"sessions":1`, `"names":["s"]`)
	n.ask("POST", erasures+"?dry_run=true", ann).is(200, `"sessions":1`)
	n.ask("POST", "/v1/erasures?dry_run=true", ann).is(200, `"left":1`)
	n.ask("POST", erasures, `{"label":"user=ann","max_sessions":0}`).is(409, "too_many_sessions")
	n.ask("POST", erasures, `{"label":"user=ann","max_sessions":-1}`).is(422, "max_sessions")
	n.get(s+"/messages").is(200, "Hello")
	n.get(erasures).is(200, `"erasures":[]`)
	n.ask("POST", erasures+"?dry_run=false", `{"label":"user=ann","max_sessions":1}`).is(200)
	n.get(s).is(410)
}

// TestExportOfAPerson exports by label and by name, and imports the erased conversation again.
func TestExportOfAPerson(t *testing.T) {
	t.Parallel()
	n := &regionNode{t: t, url: e2etest.NewCluster(t, 1).Sites[0].URL}
	anns, file := n.labelled("default", "anns", "ann"), filepath.Join(t.TempDir(), "ann.jsonl")
	n.labelled("default", "bobs", "bob")
	for _, filter := range [][]string{{"--label", "user=ann"}, {"--session", "anns"}} {
		if got := ok(t, append([]string{"export", "--node", n.url, "--space", "default"}, filter...)...); !strings.Contains(got, "Said by anns") || strings.Contains(got, "bobs") {
			t.Errorf("export %v: %s", filter, got)
		}
	}
	ok(t, "export", "--node", n.url, "--space", "default", "--label", "user=ann", "--out", file)
	ok(t, "erase", "--node", n.url, "--space", "default", "--label", "user=ann")
	if code, _, errs := cli(t, "", "import", "--node", n.url, file); code != exitFailed || !strings.Contains(errs, "--reopen") {
		t.Errorf("import of an erased session: exit %d, %s", code, errs)
	}
	ok(t, "import", "--node", n.url, "--reopen", file)
	n.get(anns+"/messages").is(200, "Said by anns")
}

// The commands tell a session that other askers keep from one that is gone.
func TestCommandsNameSharedSessions(t *testing.T) {
	t.Parallel()
	c, backup := newRegionCore(t, "core-1", nil), filepath.Join(t.TempDir(), "backup")
	c.admin("cluster", "found", "acme", "--name", "core-1")
	c.start()
	c.labelled("default", "own", "ann")
	team := c.labelled("default", "team", "bob")
	c.ask("PATCH", team+"/labels", fmt.Sprintf(`{%q: "ann"}`, session.AskerKey(session.AskerTag("ann"), "ann"))).is(200)
	c.admin("backup", backup)
	const shared = "; in 1 shared session only the person's turns"
	run := func(command func(context.Context, []string, streams) error, want string, args ...string) string {
		var out bytes.Buffer
		if err := command(t.Context(), append(args, "--node", c.url, "--data", c.cfg.Data), streams{out: &out, err: &out}); err != nil {
			fmt.Fprint(&out, err)
		}
		if !regexp.MustCompile(want).Match(out.Bytes()) {
			t.Errorf("%v says %q, want %s", args, &out, want)
		}
		return out.String()
	}
	run(runErase, "erases 2 sessions for good.*"+shared, "--label", "user=ann", "--dry-run")
	run(runErase, "erases 2 sessions for good.*"+shared, "--label", "user=ann", "--dry-run", "--all-spaces")
	id := strings.TrimSuffix(strings.Fields(run(runErase, "sessions erased: 2 .*"+shared, "--label", "user=ann"))[2], ",")
	run(runErasures, "2 sessions erased in 1 space"+shared+"; 0 with the label now", "--label", "user=ann", "--all-spaces")
	run(runErasures, "label user, 2 sessions"+shared)
	run(runErasures, "one asker's turns in session team", "--session", "team")
	run(runUnerase, "(?s)team: .* cannot be restored.*restored 1 session.*not restored", id, backup)
}
