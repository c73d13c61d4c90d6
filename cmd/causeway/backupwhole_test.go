package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/backups"
)

func backupIn(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestGapsFailBackupAndExport(t *testing.T) {
	t.Parallel()
	node, file := aloneEdge(t), filepath.Join(t.TempDir(), "b.gz")
	ok(t, "backup", "--node", node, file, "--strict")
	ok(t, "export", "--node", node, "--strict")
	whole := backupIn(t, file)
	showLostPhoto(t, node, "ann")
	for _, c := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"backup", file + "2", "--partial"}, 0, "warning: the backup is not whole (LEFT OUT"},
		{[]string{"backup", file}, 1, file + backups.IncompleteSuffix},
		{[]string{"backup", file, "--partial", "--strict"}, 1, file + backups.IncompleteSuffix},
		{[]string{"backup", "-"}, 1, "not whole"},
		{[]string{"export", "--out", file + "3"}, 1, "not whole"},
		{[]string{"export", "--partial", "--out", file + "3"}, 0, "without file"},
		{[]string{"backup", file, "--strict", "--since", file + backups.IncompleteSuffix}, 2, "would replace"},
		{[]string{"export", "--strict", "--partial", "--out", file + "3"}, 1, "not whole"},
	} {
		if code, _, errs := cli(t, "", append(c.args, "--node", node)...); code != c.code || !strings.Contains(errs, c.says) {
			t.Errorf("%v: exit %d, %s", c.args, code, errs)
		}
	}
	if backupIn(t, file) != whole {
		t.Error("the whole backup was replaced")
	}
	if out := ok(t, "restore", file+backups.IncompleteSuffix); !strings.Contains(out, "LEFT OUT") {
		t.Errorf("the backup that was kept: %s", out)
	}
}

func TestBackupThroughPipes(t *testing.T) {
	t.Parallel()
	node, dir := e2etest.NewCluster(t, 0).CoreURL, t.TempDir()
	e2etest.AwaitReady(t, node)
	code, piped, errs := cli(t, "", "backup", "-", "--node", node)
	if code != 0 || !strings.HasPrefix(errs, "backed up") {
		t.Fatalf("exit %d, %s", code, errs)
	}
	packed, increment := filepath.Join(dir, "b.gz"), filepath.Join(dir, "inc")
	ok(t, "backup", packed, "--node", node)
	e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]any{"id": "hello"}, 201, nil)
	for _, full := range []string{piped, backupIn(t, packed)} {
		if code, _, errs := cli(t, full, "backup", increment, "--since", "-", "--node", node); code != 0 {
			t.Fatalf("increment: exit %d, %s", code, errs)
		}
		if code, out, errs := cli(t, full, "restore", "-", t.TempDir(), "--increment", increment); code != 0 || !strings.Contains(out, "1 increment") {
			t.Errorf("restore: exit %d, %s%s", code, out, errs)
		}
		if code, _, errs := cli(t, full[:len(full)/2], "restore", "-"); code != 1 {
			t.Errorf("half a backup: exit %d, %s", code, errs)
		}
	}
}

func lastBackupOf(t *testing.T, node string) time.Time {
	t.Helper()
	st := service.Status{LastBackup: new(time.Time)}
	e2etest.Call(t, "GET", node+"/v1/status", nil, 200, &st)
	return *st.LastBackup
}

func TestOnlyWholeBackupsCount(t *testing.T) {
	t.Parallel()
	node, dir := e2etest.NewCluster(t, 0).CoreURL, t.TempDir()
	e2etest.AwaitReady(t, node)
	if !strings.Contains(e2etest.Page(t, node+"/metrics"), "causeway_backup_age_seconds +Inf") {
		t.Error("a node without a backup shows an age")
	}
	counts := func(what string, want bool, act func()) {
		t.Helper()
		before := lastBackupOf(t, node)
		act()
		if got := lastBackupOf(t, node).After(before); got != want {
			t.Errorf("%s counts: %v, want %v", what, got, want)
		}
	}
	file := filepath.Join(dir, "b")
	command := func() { ok(t, "backup", "--node", node, file) }
	get := func() { e2etest.Page(t, node+"/v1/backup") }
	counts("the command", true, command)
	counts("an increment", true, func() { ok(t, "backup", "--node", node, file+".inc", "--since", file) })
	counts("GET", true, get)
	counts("HEAD", false, func() { e2etest.Call(t, "HEAD", node+"/v1/backup", nil, 200, nil) })
	counts("a backup that cannot get its name", false, func() { cli(t, "", "backup", "--node", node, dir) })
	showLostPhoto(t, node, "ann")
	counts("the command with LEFT OUT", false, func() { ok(t, "backup", "--node", node, file, "--partial") })
	counts("GET with LEFT OUT", false, get)
}

func TestLastBackupSurvivesARestart(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	e2etest.Call(t, "POST", s.URL+"/v1/backup/confirm", nil, 400, nil)
	e2etest.Call(t, "POST", s.URL+"/v1/backup/confirm?backup_at=2999-01-01T00:00:00Z", nil, 200, nil)
	s.Run.End(t)
	c.StartSite(s)
	if at := lastBackupOf(t, s.URL); time.Since(at).Abs() > time.Hour {
		t.Errorf("the last backup is of %v, want about now", at)
	}
	if out := ok(t, "status", "--node", s.URL); !strings.Contains(out, "the last whole one is of") {
		t.Errorf("the status is %s", out)
	}
}

func TestBackupOfTheTimer(t *testing.T) {
	t.Parallel()
	c, dir, bin := e2etest.NewCluster(t, 0), t.TempDir(), filepath.Join(t.TempDir(), "bin")
	e2etest.AwaitReady(t, c.CoreURL)
	commandHere(t, bin)
	script, err := filepath.Abs("../../configs/causeway-backup.sh")
	if err != nil {
		t.Fatal(err)
	}
	runScript(t, dir, bin, c.CoreURL, fmt.Sprintf("touch core.backup.gz.{part-1,incomplete}; sh %q core %q .", script, c.CoreConfig.Data))
	ok(t, "restore", filepath.Join(dir, "core.backup.gz"))
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
		t.Errorf("the directory has %v, %v; want only the backup", left, err)
	}
}

// startingNode returns the address of a node that answers so many calls with not_ready, and then passes them on.
func startingNode(t *testing.T, node string, refusals int32) string {
	t.Helper()
	to, err := url.Parse(node)
	if err != nil {
		t.Fatal(err)
	}
	var calls atomic.Int32
	proxy := httputil.NewSingleHostReverseProxy(to)
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if calls.Add(1) > refusals {
			proxy.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"status":503,"code":"not_ready","title":"node is not ready"}`)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

func TestTimerWaitsForANodeThatStarts(t *testing.T) {
	t.Parallel()
	c, dir, bin := e2etest.NewCluster(t, 0), t.TempDir(), filepath.Join(t.TempDir(), "bin")
	e2etest.AwaitReady(t, c.CoreURL)
	commandHere(t, bin)
	script, err := filepath.Abs("../../configs/causeway-backup.sh")
	if err != nil {
		t.Fatal(err)
	}
	runScript(t, dir, bin, startingNode(t, c.CoreURL, tries), fmt.Sprintf("sh %q core %q .", script, t.TempDir()))
	ok(t, "restore", filepath.Join(dir, "core.backup.gz"))
}
