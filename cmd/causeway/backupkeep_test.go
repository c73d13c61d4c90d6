package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestBackupsOfAnEmptiedNodeKeepTheLastGoodOne(t *testing.T) {
	t.Parallel()
	good, emptied := e2etest.NewCluster(t, 0).CoreURL, e2etest.NewCluster(t, 0).CoreURL
	for _, node := range []string{good, emptied} {
		e2etest.AwaitReady(t, node)
		e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]any{"id": "order"}, 201, nil)
	}
	files := earlierBackups{name: filepath.Join(t.TempDir(), "b.gz"), rotates: true}
	nights := func(node string, count, exit int, says string, left ...int) {
		t.Helper()
		for range count {
			if code, _, errs := cli(t, "", "backup", files.name, "--keep", "1", "--node", node); code != exit || !strings.Contains(errs, says) {
				t.Fatalf("exit %d, %s", code, errs)
			}
		}
		if got, err := files.numbers(); err != nil || !slices.Equal(got, left) {
			t.Fatalf("the earlier files are %v, %v; want %v", got, err, left)
		}
	}
	nights(good, 3, 0, "", 2)
	last := backupIn(t, files.name)
	nights(emptied, 10, 1, "have: "+files.path(3), 2, 3, 12)
	if backupIn(t, files.path(3)) != last || backupIn(t, files.name) == last {
		t.Error("want the last good backup under its number, and the newest under the plain name")
	}
	if !lastBackupOf(t, emptied).IsZero() {
		t.Error("the emptied node has recorded a backup")
	}

	// The node is restored. What was written to the emptied node is now only in backups, until somebody deletes them.
	nights(good, 1, 1, "have: "+files.path(13), 3, 12, 13)
	for _, number := range []int{12, 13} {
		if err := os.Remove(files.path(number)); err != nil {
			t.Fatal(err)
		}
	}
	e2etest.Call(t, "DELETE", good+e2etest.Sessions+"/order", nil, 200, nil)
	nights(good, 2, 0, "", 5)

	if err := os.WriteFile(files.name, []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	nights(good, 2, 1, "cannot compare the new backup with "+files.path(6), 6, 7)

	// An incomplete backup may be the only one.
	files.name += "2"
	showLostPhoto(t, good, "ann")
	nights(good, 2, 1, "not whole")
	nights(emptied, 1, 1, "have: "+files.path(1), 1)
}

func TestBackupKeepNeedsAFullFile(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"- --keep 1", "b --since a --keep 1", "b --keep -1"} {
		if code, _, errs := cli(t, "", strings.Fields("backup "+args)...); code != 2 || !strings.Contains(errs, "keep") {
			t.Errorf("%s: exit %d, %s", args, code, errs)
		}
	}
}
