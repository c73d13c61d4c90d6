package main

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestExportWhenHistoryIsNeeded: the core is restored to a time before what an edge has left out. The sessions that
// are whole reach the core by an export and a new edge. The others are named.
func TestExportWhenHistoryIsNeeded(t *testing.T) {
	t.Parallel()
	c := e2etest.NewFounded(t, 0)
	stuck := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.History = config.Duration(time.Second) })
	want := map[string][]string{}
	say := func(id, text string) {
		if want[id] == nil {
			e2etest.Call(t, "POST", stuck.URL+e2etest.Sessions, map[string]any{"id": id}, http.StatusCreated, nil)
		}
		e2etest.Say(t, stuck.URL, id, "user", text)
		want[id] = e2etest.Texts(e2etest.Messages(t, stuck.URL, "default", id))
	}
	dir := t.TempDir()
	backup, file := filepath.Join(dir, "backup"), filepath.Join(dir, "whole.jsonl")
	say("kept", "in the backup")
	e2etest.Await(t, "the core to have it", func() bool { return e2etest.VersionOf(t, c.CoreURL) == e2etest.VersionOf(t, stuck.URL) })
	c.Core.End(t)
	e2etest.CopyTo(t, backup, c.CoreConfig.Data)
	c.StartCore()
	say("lost", strings.Repeat("x", 200)) // only this one is long enough to be left out
	e2etest.Await(t, "its content to be left out", func() bool {
		_, code := e2etest.Do(t, "GET", stuck.URL+"/v1/spaces/default/digest", nil, nil) // it fetches nothing
		return code == "history_away"
	})
	c.Core.End(t)
	e2etest.Remove(t, c.CoreConfig.Data)
	e2etest.CopyTo(t, c.CoreConfig.Data, backup)
	c.StartCore()
	e2etest.Await(t, "the edge to say that it is stuck", func() bool { return e2etest.StatusOf(t, stuck.URL).InMode("history_needed") })
	stuck.Cut(false) // before it gives the message up
	say("kept", "after the restore")
	say("new", "after the restore")

	for flag, want := range map[string]int{"--partial=false": 1, "--partial": 0} {
		code, out, errs := cli(t, "", "export", flag, "--node", stuck.URL, "--out", file)
		if code != want || !strings.Contains(out, "2 conversations, 3 turns") || !strings.Contains(errs, "session lost is not in the output") {
			t.Fatalf("export %s: exit %d, %s%s; want two sessions, and the third to be named", flag, code, out, errs)
		}
	}
	fresh := c.AddSite("edge-2")
	ok(t, "import", "--node", fresh.URL, file)
	c.Converge("default", c.CoreURL, fresh.URL)
	for _, id := range []string{"kept", "new"} {
		if got := e2etest.Texts(e2etest.Messages(t, c.CoreURL, "default", id)); !slices.Equal(got, want[id]) {
			t.Errorf("the core has %q in session %s, want %q", got, id, want[id])
		}
	}
}
