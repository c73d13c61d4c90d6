//go:build soak

package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// keepWriting has the edges write until stop is called.
func (f *fleet) keepWriting(edges ...string) (stop func()) {
	ctx, cancel := context.WithCancel(f.t.Context())
	var writers sync.WaitGroup
	for _, edge := range edges {
		url := f.url(edge)
		writers.Go(func() {
			for ctx.Err() == nil {
				if err := f.writeAt(edge, url); err != nil && ctx.Err() == nil {
					f.t.Errorf("write at %s: %v", edge, err)
					return
				}
				select {
				case <-ctx.Done():
				case <-time.After(200 * time.Millisecond):
				}
			}
		})
	}
	stop = func() { cancel(); writers.Wait() }
	f.t.Cleanup(stop)
	return stop
}

// tell checks and logs what the three core nodes hold.
func (f *fleet) tell(when string, revocations int) {
	f.t.Helper()
	for _, core := range []string{"core-1", "core-2", "core-3"} {
		f.knows(revocations, core)
		f.t.Logf("COUNT %s, %s: %+v", when, core, f.count(core))
	}
}

// TestSoakDisksAndRestore replaces the three disks of a core in turn, each as soon as the node before is ready. Then all three
// are lost, and restored from a backup. Edges write messages and files meanwhile. Some files are at the core only.
func TestSoakDisksAndRestore(t *testing.T) {
	f := newFleet(t)
	f.addEdge("till-1", "core-1")
	f.addEdge("till-2", "core-2")
	f.join("stolen-1", "core-1")
	f.join("stolen-2", "core-3")
	f.does("core-1$ causeway cluster revoke stolen-1 --data data")
	f.does("core-1$ causeway session create core-1 --data data")
	for range 40 {
		f.write("till-1", "till-2", "core-1")
	}
	f.tell("before the disks", 1)

	stop := f.keepWriting("till-1", "till-2")
	for _, core := range []string{"core-1", "core-2", "core-3"} {
		f.does(core + "$ causeway cluster keys safe/disk-" + core + ".keys --data data")
		f.lose(core)
		f.must(os.Mkdir(filepath.Join(f.host(core).dir, "data"), 0o700))
		f.does(core + "$ tar -xf safe/disk-" + core + ".keys -C data")
		f.does(core + "$ causeway core --config core.yaml")
		f.ready(core)
	}
	stop()
	f.tell("after the disks", 1)

	stop = f.keepWriting("till-1", "till-2")
	f.follow("cluster keys safe/core-1.keys", 4)
	f.addEdge("till-3", "core-3")
	f.write("till-3")
	f.does("core-2$ causeway cluster revoke stolen-2 --data data")
	f.knows(2, "till-1")
	stop()
	f.tell("before the loss", 2)

	stop = f.keepWriting("till-1", "till-2", "till-3")
	f.lose("core-1", "core-2", "core-3")
	f.follow("--keys safe/core-3.keys", 8)
	f.ready("core-2", "core-3")
	stop()
	f.tell("after the restore", 2)
	f.staysOut("stolen-1", "stolen-2")
}

// TestSoakRestoreWithOneKey restores a core of three with the keys of one node, and revokes the other two. An edge that had
// joined at one of those after the backup comes back when its key is approved.
func TestSoakRestoreWithOneKey(t *testing.T) {
	f := newFleet(t)
	f.addEdge("till-1", "core-2")
	f.write("till-1")
	f.count("core-1")
	f.follow("cluster keys safe/core-1.keys", 4)
	f.addEdge("till-2", "core-2")
	f.write("till-1", "till-2")
	f.lose("core-1", "core-2", "core-3")

	for _, step := range stepsOf(t, "reference/recovery", "--new-node", 11) {
		f.does(step)
	}
	f.count("core-1", "core-4", "core-5")
	f.does("core-1$ causeway cluster revoke core-3 --data data")
	said := f.does("core-1$ causeway cluster revoke core-2 --data data")
	_, approve, ok := strings.Cut(strings.Split(said, "\n")[0], "your edge: ")
	if got := f.states("core-1"); !ok || got["till-2"] != "waiting" || got["till-1"] == "waiting" {
		t.Fatalf("revoke says %q, and the nodes are %v", said, got)
	}
	f.write("till-1", "till-2")
	f.does("core-4$ " + approve + " --data data")
	f.count("core-1", "core-4", "core-5")
}
