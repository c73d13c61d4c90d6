package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// regionsReportErasures is a case of TestTwoRegions.
func regionsReportErasures(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("*", "eu,us")
	eu.edge("desk", "office")
	path := eu.open("default", "a", "my secret")
	us.shows(path+"/messages", "my secret")
	backup, keys := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "keys")
	us.admin("cluster", "keys", keys)
	us.admin("backup", backup, "--partial")
	eu.ask("DELETE", path, "", "Causeway-Actor", "dpo").is(200)
	var page service.ErasuresPage
	eu.shows("/v1/spaces/default/erasures", `"states":{"pending":2}`)
	eu.get("/v1/spaces/default/erasures").is(200).into(&page)
	report := []string{"erasures", page.Erasures[0].ID, "--node", eu.url}
	var out string
	within(t, "both regions finish", func() bool {
		for _, c := range []*regionCore{eu, us} {
			cli(t, "", "store", "compact", "--node", c.url, "--data", c.cfg.Data) // it fails until the erasure has arrived
		}
		var code int
		code, out, _ = cli(t, "", report...)
		return code == exitOK
	})
	if !containsAll(out, []string{"dpo", "session a", "2 finished", "us-1"}) || strings.Contains(out, "desk") {
		t.Errorf("report:\n%s", out)
	}
	us.stop()
	if code, out, _ := cli(t, "", report...); code != exitFailed || !strings.Contains(out, "not_heard") {
		t.Errorf("report without the region us: exit %d\n%s", code, out)
	}

	e2etest.Remove(t, us.cfg.Data)
	ok(t, "restore", backup, us.cfg.Data, "--keys", keys)
	opens := time.Now().Add(completeness.RestoreWait)
	us.start()
	e2etest.AwaitErased(t, us.url+path+"/messages", opens)
	within(t, "the restored region has caught up", func() bool {
		status := e2etest.StatusOf(t, us.url)
		return !status.InMode("restore_unconfirmed") && !status.InMode("restore_catching_up")
	})
}

// regionsRestoreAfterFailover is a case of TestTwoRegions. An edge that has failed over has the only copy of an erasure and of a write.
func regionsRestoreAfterFailover(t *testing.T) {
	eu, us := twoRegions(t)
	eu.place("patients", "us", "--pin")
	eu.place("*", "eu,us")
	clinic := us.edge("clinic", "patients,default")
	erased := clinic.open("patients", "erased", "my secret")
	us.shows(erased+"/messages", "my secret")
	backup, keys := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "keys")
	us.admin("cluster", "keys", keys)
	us.admin("backup", backup, "--partial")
	later := clinic.open("patients", "later", "In no backup")
	clinic.ask("DELETE", erased, "", "Causeway-Durability", "core").is(200)
	us.shows(erased, "session_erased")

	us.stop()
	e2etest.Remove(t, us.cfg.Data)
	clinic.shows("/v1/status", "failed_over")
	clinic.shows("/v1/status", `"state":"attached"`)
	if code, out, errs := cli(t, "", "verify", "--node", clinic.url); code != exitFailed || !containsAll(out+errs, []string{"patients", "region"}) {
		t.Errorf("verify at the edge that has the only copy: exit %d, %s%s", code, out, errs)
	}

	ok(t, "restore", backup, us.cfg.Data, "--keys", keys)
	started := time.Now()
	us.start()
	e2etest.AwaitErased(t, us.url+erased+"/messages", started.Add(15*time.Second)) // see docs/operate/backup.md
	if time.Since(started) >= region.ReturnAfter {
		t.Error("the edge has waited as it does for a region that was not restored")
	}
	us.get(later+"/messages").is(200, "In no backup")
}

func TestErasuresOfAnEdgeWithoutACore(t *testing.T) {
	t.Parallel()
	said, stop := startNode(t, "edge", "--data", t.TempDir(), "--api", "127.0.0.1:0", "--core", "")
	n := &regionNode{t, apiURL.FindString(said), stop}
	const list, count = "/v1/spaces/default/erasures", 66 // more than a page
	n.shows(list, `"erasures":[]`)
	n.ask("POST", n.open("default", "cleared", "hi")+"/clear", "").is(200)
	for i := range count {
		n.ask("DELETE", n.open("default", fmt.Sprint("s ", i), "hi"), "").is(200)
	}
	exits := func(want int, text string, args ...string) {
		t.Helper()
		if code, out, errs := cli(t, "", append([]string{"erasures", "--node", n.url}, args...)...); code != want || !strings.Contains(out+errs, text) {
			t.Errorf("erasures %q: exit %d, %s%s; want %d and %q", args, code, out, errs, want, text)
		}
	}
	exits(exitFailed, "66 erasures not finished")
	ok(t, "store", "compact", "--node", n.url)
	exits(exitOK, "session s 0")
	exits(exitOK, `"s 7"`, "--session", "s 7", "--json")
	exits(exitFailed, "no such erasure", "--session", "cleared")
	exits(exitFailed, "no erasure", "nonsense")
	exits(exitUsage, "only one", "--session", "a", "--label", "a=b")
	for _, query := range []string{"label=ann", "label=", "session=", "session=a&label=a=b", "after=x", "limit=0"} {
		n.get(list+"?"+query).is(400, "bad_query")
	}
}
