package e2e

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/node/compaction"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/releases"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
)

const storeKey, nextStoreKey = "2nYc0Qm7c1vJk8mB5xT4aZr9LwE6sHdU", "q8Fz3Kp1Vb7Nx0Gt5Ry2Mw9Cj4Ls6DaH"

func keyFile(t *testing.T, keys string) string {
	t.Helper()
	if keys == "" {
		return ""
	}
	path := filepath.Join(t.TempDir(), "store.key")
	if err := os.WriteFile(path, []byte(keys), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func compactionOf(t *testing.T, p *e2etest.Process) service.CompactionStatus {
	t.Helper()
	var st struct{ Store service.StoreStatus }
	e2etest.Call(t, "GET", p.URL()+"/v1/status", nil, 200, &st)
	return *st.Store.Compaction
}

// confide writes distinctive texts into a session in each way, and returns them.
func confide(t *testing.T, node, id string) (texts []string) {
	t.Helper()
	type object = map[string]any
	text := func(kind string) string {
		texts = append(texts, fmt.Sprintf("%s-%016x", kind, rand.Uint64()))
		return texts[len(texts)-1]
	}
	url := node + e2etest.Sessions + "/" + id
	e2etest.Attach(t, node, id, text("file"))
	e2etest.Say(t, node, id, "user", text("message"))
	e2etest.Say(t, node, id, "user", text("long")+strings.Repeat(" and so on", 150))
	e2etest.Call(t, "PATCH", url+"/context", object{"allergy": text("context")}, 200, nil, "Idempotency-Key", texts[0][8:])
	e2etest.Call(t, "POST", url+"/texts/note/edits", object{"edits": []object{{"pos": 0, "ins": text("text")}}}, 200, nil)
	return texts
}

// One edge is away during the erasure, and writes to the session meanwhile. The other nodes are killed as they compact.
//
//test:norace searches many files
//test:system runs nodes as processes
func TestErasureLeavesNothingOnAnyDisk(t *testing.T) {
	t.Parallel()
	for name, key := range map[string]string{"plain": "", "encrypted": storeKey} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			privacy, cores := compaction.Config{EraseWithin: config.Duration(10 * time.Second), StoreKey: keyFile(t, key)}, 1
			if key != "" {
				cores = 3
			}
			f := e2etest.NewFleetWith(t, cores, 2, func(c *e2etest.NodeConfig) { c.Privacy = privacy })
			here, away := f.Edges[0], f.Edges[1]
			restart := func(p *e2etest.Process, core []string) {
				p.Kill()
				p.Config.Privacy, p.Config.Core = privacy, core
				p.Start()
			}
			restart(here, here.Config.Core)
			restart(away, here.Config.Core)
			erased, kept := confide(t, here.URL(), "ann"), confide(t, here.URL(), "bob")
			erased, kept = append(erased, shout(t, here.URL(), "ann")), append(kept, shout(t, here.URL(), "bob"))
			f.Converge()
			for _, node := range f.URLs() {
				hitsOf(t, node, "shout")
			}
			for _, p := range f.All() {
				for _, id := range []string{"ann", "bob"} {
					file := p.URL() + e2etest.Sessions + "/" + id + "/files/" + e2etest.FilesAt(t, here.URL(), id)[0]
					e2etest.Await(t, "the file", func() bool { return strings.HasPrefix(e2etest.Page(t, file), "file-") })
				}
				awaitOnDisk(t, p, key, erased, true)
				if key != "" {
					awaitOnDisk(t, p, "", erased, false)
				}
			}
			restart(away, []string{"nats://" + porttest.Address(t)})
			e2etest.Call(t, "DELETE", here.URL()+e2etest.Sessions+"/ann", nil, 200, nil)
			rng := need.Rand(t)
			late, asked := confide(t, away.URL(), "ann"), time.Now()
			for left := []*e2etest.Process{here, f.Cores[0]}; len(left) > 0 && time.Since(asked) < 10*time.Second; {
				left = slices.DeleteFunc(left, func(p *e2etest.Process) bool {
					running := compactionOf(t, p).Running
					if running {
						<-time.After(time.Duration(rng.Int64N(int64(30 * time.Millisecond))))
						p.Kill()
						t.Logf("killed %s", p.Config.Node)
					}
					return running
				})
				<-time.After(5 * time.Millisecond)
			}
			restart(here, here.Config.Core)
			restart(f.Cores[0], nil)
			for _, p := range f.All() {
				awaitOnDisk(t, p, key, erased, p == away)
			}
			restart(away, here.Config.Core)
			f.Converge()
			for _, p := range f.All() {
				awaitOnDisk(t, p, key, slices.Concat(erased, late), false)
				awaitOnDisk(t, p, key, kept, true)
			}
		})
	}
}

// awaitOnDisk waits until a search of a node's files finds all of the texts, or none.
func awaitOnDisk(t *testing.T, p *e2etest.Process, key string, texts []string, want bool) {
	t.Helper()
	for end := time.Now().Add(2 * e2etest.Timeout); ; <-time.After(time.Second) {
		contents := readable(t, p.Config.Data, key)
		wrong := slices.IndexFunc(texts, func(text string) bool { return (storetest.Holding(contents, text) != nil) != want })
		if wrong < 0 {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("%s has %s in %q; want it on the disk: %v", p.Config.Node, texts[wrong], storetest.Holding(contents, texts[wrong]), want)
		}
	}
}

// Each round converts a fresh copy of released data, kills the node on the way, and does the same with a change of the
// key. CAUSEWAY_KILLS sets the number of rounds.
//
//test:system runs the binary of a release
func TestConversionSurvivesKills(t *testing.T) {
	t.Parallel()
	rounds, _ := e2etest.KillCounts(t, 1)
	for round := range 2 * rounds {
		role := []string{"edge", "core"}[round%2]
		t.Run(role, func(t *testing.T) {
			t.Parallel()
			release := releases.Numbered("0.2.0") // the last one without encryption
			dir, name := release.Unpack(t, "dev"), role+"-1"
			p := e2etest.NewProcess(t, e2etest.NodeConfig{Role: role, Node: name, Data: filepath.Join(dir, name),
				API: porttest.Address(t), NATS: porttest.Address(t)})
			texts := []string{"Where is parcel 17", "one wrote 17", "9007199254740993"}
			awaitOnDisk(t, p, "", texts, true)
			rng := rand.New(rand.NewPCG(need.Seed(t), uint64(round)))
			for _, keys := range []string{storeKey, nextStoreKey + "\n" + storeKey} {
				p.Config.Privacy.StoreKey = keyFile(t, keys)
				p.Start()
				e2etest.Await(t, "the conversion", func() bool { st := compactionOf(t, p); return st.Running || !st.Converting })
				<-time.After(time.Duration(rng.Int64N(int64(60 * time.Millisecond))))
				p.Kill()
				p.Start()
				e2etest.Await(t, "its end", func() bool { return !compactionOf(t, p).Converting })
				p.Kill()
				awaitOnDisk(t, p, "", texts, false)
			}
			p.Config.Privacy.StoreKey = keyFile(t, nextStoreKey)
			p.Start()
			e2etest.AwaitReady(t, p.URL())
			release.CheckSessions(t, p.URL(), role == "core")
		})
	}
}
