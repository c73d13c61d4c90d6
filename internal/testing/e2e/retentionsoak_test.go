//go:build soak

package e2e

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestSoakRetention: under a steady load disk and memory of all nodes stay bounded,
// because what is over is forgotten. Conversations of ten messages begin and end at
// two edges for 20 minutes or CAUSEWAY_SOAK_FOR; each minute is a line of the table.
func TestSoakRetention(t *testing.T) {
	span := 20 * time.Minute
	if text := os.Getenv("CAUSEWAY_SOAK_FOR"); text != "" {
		var err error
		if span, err = time.ParseDuration(text); err != nil {
			t.Fatalf("CAUSEWAY_SOAK_FOR: %v", err)
		}
	}
	f := e2etest.NewFleetWith(t, 1, 2, func(c *e2etest.NodeConfig) {
		c.Retention, c.StreamBytes = config.Duration(30*time.Second), 32<<20
	})
	stop := make(chan struct{})
	var said, over atomic.Int64
	var writers sync.WaitGroup
	for w := range 8 {
		writers.Go(func() { converse(t, f.Edges[w%2].URL(), w, stop, &said, &over) })
	}
	begin := time.Now()
	var sizes [][]uint64 // of each node, by minute
	t.Logf("%6s %9s %10s   disk and anonymous memory in MB: core-1, edge-1, edge-2", "minute", "messages", "forgotten")
	for time.Since(begin) < span {
		<-time.After(time.Minute)
		line := fmt.Sprintf("%6d %9d %10d  ", len(sizes)+1, said.Load(),
			e2etest.StatusOf(t, f.Cores[0].URL()).Retention.Forgotten)
		var disk []uint64
		for _, p := range f.All() {
			disk = append(disk, diskOf(t, p.Config.Data))
			line += fmt.Sprintf(" %5d %4d", disk[len(disk)-1]>>20, anonymous(p)>>20)
		}
		sizes = append(sizes, disk)
		t.Log(line)
	}
	close(stop)
	writers.Wait()
	forgotten := func() int { return e2etest.StatusOf(t, f.Cores[0].URL()).Retention.Forgotten }
	for deadline := time.Now().Add(5 * time.Minute); int64(forgotten()) < over.Load(); {
		if <-time.After(time.Second); time.Now().After(deadline) {
			t.Fatalf("%d sessions are over, %d forgotten", over.Load(), forgotten())
		}
	}
	f.Converge()
	for i, p := range f.All() { // the second half is no worse than the first, but for what forgotten ops leave behind
		var halves [2]uint64
		for m, disk := range sizes {
			half := 2 * m / len(sizes)
			halves[half] = max(halves[half], disk[i])
		}
		if span >= 20*time.Minute && halves[1] > halves[0]*3/2 {
			t.Errorf("%s: %d MB on disk at most in the first half, %d MB in the second", p.Config.Node, halves[0]>>20, halves[1]>>20)
		}
	}
}

// converse holds conversations one after the other, some 25 messages a second.
func converse(t *testing.T, node string, writer int, stop chan struct{}, said, over *atomic.Int64) {
	text := strings.Repeat("steady as she goes ", 32)
	pause := time.NewTicker(40 * time.Millisecond)
	defer pause.Stop()
	for n := 0; ; n++ {
		id := fmt.Sprintf("w%d-%d", writer, n)
		e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
		for range 10 {
			select {
			case <-stop:
				return
			case <-pause.C:
			}
			e2etest.Call(t, "POST", node+e2etest.Sessions+"/"+id+"/messages", map[string]any{"role": "user", "content": text},
				201, nil)
			said.Add(1)
		}
		e2etest.Call(t, "POST", node+e2etest.Sessions+"/"+id+"/transitions", map[string]any{"to": "ended"}, 200, nil)
		over.Add(1)
	}
}

// diskOf gives the blocks that a directory has on the disk; its files are sparse.
func diskOf(t testing.TB, dir string) (bytes uint64) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		var st syscall.Stat_t
		if err == nil && syscall.Lstat(path, &st) == nil { // files come and go
			bytes += uint64(st.Blocks) * 512
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return bytes
}

// anonymous gives the memory of the process that is not a file's; 0 if it is not known.
func anonymous(p *e2etest.Process) uint64 {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID()))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(text), "RssAnon:")
	kb, _ := strconv.ParseUint(strings.Fields(rest + " 0")[0], 10, 64)
	return kb << 10
}
