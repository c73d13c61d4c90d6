package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func backupIn(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestStrictBackupAndExport(t *testing.T) {
	t.Parallel()
	node, file := e2etest.NewCluster(t, 0).CoreURL, filepath.Join(t.TempDir(), "b.gz")
	e2etest.AwaitReady(t, node)
	ok(t, "backup", "--node", node, file, "--strict")
	ok(t, "export", "--node", node, "--strict")
	whole := backupIn(t, file)
	showLostPhoto(t, node, "ann")
	for _, c := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{"backup", file + "2"}, 0, "warning: the backup is not whole (LEFT OUT"},
		{[]string{"backup", file, "--strict"}, 1, file + incompleteSuffix},
		{[]string{"backup", "-", "--strict"}, 1, "not whole"},
		{[]string{"backup", file, "--strict", "--since", file + incompleteSuffix}, 2, "would replace"},
		{[]string{"export", "--strict", "--partial", "--out", file + "3"}, 1, "not whole"},
	} {
		if code, _, errs := cli(t, "", append(c.args, "--node", node)...); code != c.code || !strings.Contains(errs, c.says) {
			t.Errorf("%v: exit %d, %s", c.args, code, errs)
		}
	}
	if backupIn(t, file) != whole {
		t.Error("the whole backup was replaced")
	}
	if out := ok(t, "restore", file+incompleteSuffix); !strings.Contains(out, "LEFT OUT") {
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
