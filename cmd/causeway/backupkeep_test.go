package main

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/backups"
)

// earlierNumbers returns the numbers of the files that --keep has saved for a backup, in ascending order.
func earlierNumbers(t *testing.T, name string) (numbers []int) {
	t.Helper()
	files, err := os.ReadDir(filepath.Dir(name))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if text, ok := strings.CutPrefix(file.Name(), filepath.Base(name)+backups.EarlierSuffix); ok {
			number, err := strconv.Atoi(text)
			if err != nil {
				t.Fatal(err)
			}
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers
}

func TestBackupsOfAnEmptiedNodeKeepTheLastGoodOne(t *testing.T) {
	t.Parallel()
	good, emptied := e2etest.NewCluster(t, 0).CoreURL, e2etest.NewCluster(t, 0).CoreURL
	for _, node := range []string{good, emptied} {
		e2etest.AwaitReady(t, node)
		e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]any{"id": "order"}, 201, nil)
	}
	name := filepath.Join(t.TempDir(), "b.gz")
	earlier := func(number int) string { return name + backups.EarlierSuffix + strconv.Itoa(number) }
	nights := func(node string, count, exit int, says string, left ...int) {
		t.Helper()
		for range count {
			if code, _, errs := cli(t, "", "backup", name, "--keep", "1", "--node", node); code != exit || !strings.Contains(errs, says) {
				t.Fatalf("exit %d, %s", code, errs)
			}
		}
		if got := earlierNumbers(t, name); !slices.Equal(got, left) {
			t.Fatalf("the earlier files are %v, want %v", got, left)
		}
	}
	nights(good, 3, 0, "", 2)
	last := backupIn(t, name)
	nights(emptied, 10, 1, "have: "+earlier(3), 2, 3, 12)
	if backupIn(t, earlier(3)) != last || backupIn(t, name) == last {
		t.Error("want the last good backup under its number, and the newest under the plain name")
	}
	if !lastBackupOf(t, emptied).IsZero() {
		t.Error("the emptied node has recorded a backup")
	}

	// The node is restored. What was written to the emptied node is now only in backups, until somebody deletes them.
	nights(good, 1, 1, "have: "+earlier(13), 3, 12, 13)
	for _, number := range []int{12, 13} {
		if err := os.Remove(earlier(number)); err != nil {
			t.Fatal(err)
		}
	}
	e2etest.Call(t, "DELETE", good+e2etest.Sessions+"/order", nil, 200, nil)
	nights(good, 2, 0, "", 5)

	if err := os.WriteFile(name, []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	nights(good, 2, 1, "cannot compare the new backup with "+earlier(6), 6, 7)

	// An incomplete backup may be the only one.
	name += "2"
	showLostPhoto(t, good, "ann")
	nights(good, 2, 1, "not whole")
	nights(emptied, 1, 1, "have: "+earlier(1), 1)
}

func TestBackupKeepNeedsAFullFile(t *testing.T) {
	t.Parallel()
	for _, args := range []string{"- --keep 1", "b --since a --keep 1", "b --keep -1"} {
		if code, _, errs := cli(t, "", strings.Fields("backup "+args)...); code != 2 || !strings.Contains(errs, "keep") {
			t.Errorf("%s: exit %d, %s", args, code, errs)
		}
	}
}
