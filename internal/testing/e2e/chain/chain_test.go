// Package chain tests clusters with a space for each of more shops than one attach can list.
//
// The nodes run the shipped program, also in a full run, so CAUSEWAY_BINARY can name an older one.
package chain

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	manyShops = 2000
	someShops = protocol.MaxSpacesPerNode + 176 // enough for a second part

	// deadline bounds every wait. It is no promise of speed.
	deadline = 3 * e2etest.Timeout
	// pause lies between two looks of a wait. A status with thousands of spaces is not cheap.
	pause = 200 * time.Millisecond
)

// chain is a core whose spaces are named by [shop]. Each has the session "visit".
type chain struct {
	t      *testing.T
	binary string // today's program, which runs the nodes and the commands
	cores  []*e2etest.Process
	shops  int
}

// newChain starts a core without spaces.
func newChain(t *testing.T, cores int) *chain {
	t.Helper()
	c := &chain{t: t, binary: nodetest.Binary(t)}
	for _, cfg := range layout(t, cores) {
		c.cores = append(c.cores, c.prepare(cfg))
	}
	for _, p := range c.cores {
		p.Start()
	}
	awaitReady(t, c.cores...)
	return c
}

func layout(t *testing.T, cores int) []e2etest.NodeConfig {
	t.Helper()
	nodes, err := launch.Layout(porttest.Set(t), t.TempDir(), cores, 0)
	if err != nil {
		t.Fatal(err)
	}
	return nodes
}

func (c *chain) prepare(cfg e2etest.NodeConfig) *e2etest.Process {
	cfg.Binary = c.binary
	return e2etest.NewProcess(c.t, cfg)
}

// edge prepares an edge that carries one space, or all with "*", and knows all core nodes.
func (c *chain) edge(name, spaces string) *e2etest.Process {
	cfg := e2etest.NodeConfig{Role: "edge", Node: name, Site: name, Spaces: []string{spaces}}
	cfg.Data, cfg.API = c.t.TempDir(), porttest.Address(c.t)
	for _, p := range c.cores {
		cfg.Core = append(cfg.Core, "nats://"+p.Config.NATS)
	}
	return c.prepare(cfg)
}

// till starts an edge of the first shop, and waits until it is in sync.
func (c *chain) till(name string) *e2etest.Process {
	c.t.Helper()
	p := c.edge(name, shop(0))
	p.Start()
	awaitInSync(c.t, p)
	return p
}

func shop(number int) string { return fmt.Sprintf("shop-%04d", number) }

func sessionAt(p *e2etest.Process, space, id string) string {
	return p.URL() + "/v1/spaces/" + space + "/sessions/" + id
}

// open adds shops at the first core node, until there are so many.
func (c *chain) open(shops int) {
	c.t.Helper()
	const workers = 32
	var group sync.WaitGroup
	for worker := range workers {
		group.Go(func() {
			for n := c.shops + worker; n < shops; n += workers {
				url := c.cores[0].URL() + "/v1/spaces/" + shop(n) + "/sessions"
				status, code := e2etest.Try(c.t, url, map[string]any{"id": "visit"}, nil, "Causeway-Durability", "local")
				if status != http.StatusCreated {
					c.t.Errorf("POST %s: %d %s, want 201", url, status, code)
					return
				}
			}
		})
	}
	group.Wait()
	if c.t.Failed() {
		c.t.FailNow()
	}
	c.shops = shops
}

// weighDown writes 600 kB that hardly compress into the last shops, so that these take a while over a thin link.
func (c *chain) weighDown() {
	c.t.Helper()
	rng := rand.New(rand.NewPCG(1, 1))
	noise := make([]byte, 22_500)
	for n := c.shops - 20; n < c.shops; n++ {
		for i := range noise {
			noise[i] = byte(rng.Uint32())
		}
		say(c.t, sessionAt(c.cores[0], shop(n), "visit"), base64.StdEncoding.EncodeToString(noise))
	}
}

func say(t *testing.T, session, text string) {
	t.Helper()
	e2etest.Call(t, "POST", session+"/messages", map[string]any{"role": "user", "content": text}, http.StatusCreated, nil)
}

// run runs a command of today's program.
func (c *chain) run(args ...string) (output string, err error) {
	out, err := exec.CommandContext(c.t.Context(), c.binary, args...).CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// must runs a command that has to succeed, and returns its standard output.
func (c *chain) must(args ...string) string {
	c.t.Helper()
	var complaints strings.Builder
	cmd := exec.CommandContext(c.t.Context(), c.binary, args...)
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("causeway %s: %v\n%s%s", strings.Join(args, " "), err, out, &complaints)
	}
	return strings.TrimSpace(string(out))
}

// emptyStreams has the streams forget what they hold, as they do after an erasure. Then only stores have the history.
func (c *chain) emptyStreams() {
	c.t.Helper()
	c.must("store", "compact", "--node", c.cores[0].URL())
}

func stop(t *testing.T, p *e2etest.Process) {
	t.Helper()
	if err := p.Terminate(); err != nil {
		t.Fatalf("end of %s: %v", p.Config.Node, err)
	}
}

// status is what these tests read of a node's status.
type status struct {
	e2etest.Status
	InSync bool `json:"in_sync"`
}

func statusOf(t *testing.T, p *e2etest.Process) (s status) {
	t.Helper()
	e2etest.Call(t, "GET", p.URL()+"/v1/status", nil, http.StatusOK, &s)
	return s
}

// history returns how many shops the node has ops of, and how many ops. The ops of the first shop are left out, because
// the steady writer adds to them.
func (s status) history() (shops int, ops uint64) {
	for _, space := range s.Spaces {
		if !strings.HasPrefix(space.Space, "shop-") || space.Ops == 0 {
			continue
		}
		shops++
		if space.Space != shop(0) {
			ops += space.Ops
		}
	}
	return shops, ops
}

// await waits until look returns no complaint. At the deadline, the test fails with the last one.
func await(t *testing.T, what string, look func() (complaint string)) {
	t.Helper()
	began := time.Now()
	for {
		complaint := look()
		if complaint == "" {
			t.Logf("%5.1f s for %s", time.Since(began).Seconds(), what)
			return
		}
		if time.Since(began) > deadline {
			t.Fatalf("waited %v for %s: %s", deadline, what, complaint)
		}
		<-time.After(pause)
	}
}

// unready says why a node is not ready. It returns nothing for a node that is.
func unready(t *testing.T, p *e2etest.Process) string {
	t.Helper()
	code, problem := e2etest.Do(t, "GET", p.URL()+"/readyz", nil, nil)
	if code == http.StatusOK {
		return ""
	}
	return fmt.Sprintf("%s answers %d %s at /readyz", p.Config.Node, code, problem)
}

func awaitReady(t *testing.T, nodes ...*e2etest.Process) {
	t.Helper()
	for _, p := range nodes {
		await(t, p.Config.Node+" to be ready", func() string { return unready(t, p) })
	}
}

func awaitInSync(t *testing.T, p *e2etest.Process) {
	t.Helper()
	await(t, p.Config.Node+" to be in sync", func() string {
		s := statusOf(t, p)
		if s.InSync {
			return ""
		}
		return fmt.Sprintf("link %+v, modes %+v", s.Link, s.Degraded)
	})
}

// awaitHistory waits until the nodes have as much of the shops as the first core node.
func (c *chain) awaitHistory(nodes ...*e2etest.Process) {
	c.t.Helper()
	_, want := statusOf(c.t, c.cores[0]).history()
	for _, p := range nodes {
		await(c.t, p.Config.Node+" to have all shops", func() string {
			s := statusOf(c.t, p)
			shops, ops := s.history()
			if shops == c.shops && ops == want {
				return ""
			}
			return fmt.Sprintf("%d of %d shops, %d of %d ops, modes %+v", shops, c.shops, ops, want, s.Degraded)
		})
	}
}

// repeat calls do in the background, with pauses, until end is called or the test ends.
func repeat(t *testing.T, do func()) (end func()) {
	ended := make(chan struct{})
	var group sync.WaitGroup
	group.Go(func() {
		for {
			do()
			select {
			case <-ended:
				return
			case <-time.After(pause):
			}
		}
	})
	end = sync.OnceFunc(func() {
		close(ended)
		group.Wait()
	})
	t.Cleanup(end)
	return end
}

// watchReady fails the test if one of the nodes is not ready at some time before end is called.
func watchReady(t *testing.T, nodes ...*e2etest.Process) (end func()) {
	nodes = slices.Clone(nodes)
	return repeat(t, func() {
		nodes = slices.DeleteFunc(nodes, func(p *e2etest.Process) bool { // one error for each node
			complaint := unready(t, p)
			if complaint != "" {
				t.Errorf("%s, want it to stay ready", complaint)
			}
			return complaint != ""
		})
	})
}
