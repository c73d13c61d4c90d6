package e2e

import (
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node/compaction"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

const shortestDeadline = config.Duration(10 * time.Second)

// In each round the edge and the core node are killed during a compaction. CAUSEWAY_KILLS sets the number of kills.
//
//test:norace searches many files
//test:system runs nodes as processes
func TestCompactionSurvivesKillsUnderWrites(t *testing.T) {
	t.Parallel()
	kills, _ := e2etest.KillCounts(t, 4)
	privacy := compaction.Config{EraseWithin: shortestDeadline, StoreKey: keyFile(t, storeKey)}
	f := e2etest.NewFleetWith(t, 1, 1, func(c *e2etest.NodeConfig) { c.Privacy = privacy })
	edge, book := f.Edges[0], e2etest.NewBook(t)
	edge.Kill()
	edge.Config.Privacy = privacy
	edge.Start()
	kept, erased := confide(t, edge.URL(), "bob"), []string{}
	rng := need.Rand(t)
	for round := 0; kills > 0; round++ {
		id := "ann-" + strconv.Itoa(round)
		texts := confide(t, edge.URL(), id)
		awaitOnDisk(t, edge, storeKey, texts, true)
		erased = append(erased, texts...)
		e2etest.Call(t, "DELETE", edge.URL()+e2etest.Sessions+"/"+id, nil, 200, nil)
		left := map[*e2etest.Process]bool{edge: true, f.Cores[0]: true}
		for began := time.Now(); len(left) > 0 && time.Since(began) < time.Duration(shortestDeadline); <-time.After(10 * time.Millisecond) {
			for p := range left {
				if !compactionOf(t, p).Running {
					continue
				}
				delay := time.Duration(rng.Int64N(int64(20*time.Millisecond) << rng.IntN(5)))
				for end := time.Now().Add(delay); time.Now().Before(end); {
					book.Write(p.URL(), p.Config.Node, 1)
				}
				if compactionOf(t, p).Running {
					kills--
				}
				p.Kill()
				p.Start()
				e2etest.AwaitReady(t, p.URL())
				delete(left, p)
			}
		}
	}
	f.Converge()
	book.Check(f.URLs()...)
	for _, p := range f.All() {
		awaitOnDisk(t, p, storeKey, erased, false)
		awaitOnDisk(t, p, storeKey, kept, true)
	}
}

// loneEdge starts an edge without a core, and with the shortest deadline.
func loneEdge(t *testing.T, data string) *e2etest.Process {
	p := e2etest.NewProcess(t, e2etest.NodeConfig{Role: "edge", Node: "till", Data: data, API: porttest.Address(t), Core: []string{""},
		Privacy: compaction.Config{EraseWithin: shortestDeadline}})
	p.Start()
	return p
}

// talkMuch appends so many messages of 200 KB to a new session.
func talkMuch(t *testing.T, node, id string, messages int) {
	e2etest.Call(t, "POST", node+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	for range messages {
		e2etest.Say(t, node, id, "user", storetest.Noise(200_000))
	}
}

//test:norace searches many files
//test:system runs nodes as processes
func TestStalledBackupHoldsUpNoErasure(t *testing.T) {
	t.Parallel()
	p := loneEdge(t, t.TempDir())
	talkMuch(t, p.URL(), "long", 100) // more than the sockets hold
	texts := confide(t, p.URL(), "ann")
	awaitOnDisk(t, p, "", texts, true)
	stream, err := e2etest.Admin(t, p.URL(), p.Config.Data).Backup(e2etest.Context(t))
	if err != nil {
		t.Fatal(err)
	}
	defer stream.Close()
	e2etest.Call(t, "DELETE", p.URL()+e2etest.Sessions+"/ann", nil, 200, nil)
	awaitOnDisk(t, p, "", texts, false)
	saved, err := io.ReadAll(stream)
	for _, text := range texts[1:] { // the first is in a file, which the erasure has removed at once
		if err != nil || !strings.Contains(string(saved), text) {
			t.Errorf("the backup is not of one commit: it lacks %s (%v)", text, err)
		}
	}
}

// A cleared session has no note of its own, and its labels are gone. A request to erase by label must still reach it.
//
//test:norace searches many files
//test:system runs nodes as processes
func TestClearedSessionLeavesWithALabel(t *testing.T) {
	t.Parallel()
	p := loneEdge(t, t.TempDir())
	texts, kept := confide(t, p.URL(), "ann"), confide(t, p.URL(), "bob")
	e2etest.Call(t, "PATCH", p.URL()+e2etest.Sessions+"/ann/context", map[string]any{"path-of-ann": 1}, 200, nil)
	e2etest.Call(t, "PATCH", p.URL()+e2etest.Sessions+"/ann/context", map[string]any{"path-of-ann": nil, "allergy": nil}, 200, nil)
	p.Kill()
	p.Start()
	awaitOnDisk(t, p, "", append(texts, "path-of-ann"), true)
	e2etest.Call(t, "POST", p.URL()+"/v1/spaces/default/batch", map[string]any{"writes": []any{map[string]any{"type": "clear", "session": "ann"}}}, 200, nil)
	e2etest.Call(t, "POST", p.URL()+"/v1/spaces/default/erasures", map[string]any{"label": "user=ann"}, 200, nil)
	awaitOnDisk(t, p, "", append(texts, "path-of-ann"), false)
	awaitOnDisk(t, p, "", kept, true)
}
