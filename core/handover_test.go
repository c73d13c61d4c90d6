package core

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/protocol"
)

// holdAt is a log that holds a node up when it says one thing, until the test lets it go on.
type holdAt struct {
	slog.Handler
	message string
	reached chan struct{}
	goOn    chan struct{}
}

func (h holdAt) Enabled(context.Context, slog.Level) bool { return true }

func (h holdAt) Handle(_ context.Context, r slog.Record) error {
	if r.Message == h.message {
		close(h.reached)
		<-h.goOn
	}
	return nil
}

// trio is a core of three and an edge that knows them all.
type trio struct {
	t     *testing.T
	cfgs  []Config
	cores []*Core
	stops []func()
	edge  *client.Client
}

func startTrio(t *testing.T, logs func(i int) slog.Handler) *trio {
	t.Helper()
	tr := &trio{t: t, cores: make([]*Core, 3), stops: make([]func(), 3)}
	routes, listen := freeAddresses(t, 3), freeAddresses(t, 3)
	ec := edge.DefaultConfig()
	ec.Node, ec.Data, ec.API, ec.Reserve, ec.Core = "till-7", t.TempDir(), "127.0.0.1:0", 0, nil
	ec.CoreTimeout = config.Duration(time.Minute)
	for i := range 3 {
		cfg := DefaultConfig()
		cfg.Node, cfg.Data, cfg.API, cfg.NATS, cfg.Reserve = fmt.Sprint("core-", i+1), t.TempDir(), "127.0.0.1:0", listen[i], 0
		cfg.Cluster, cfg.Peers = routes[i], routes
		tr.cfgs, ec.Core = append(tr.cfgs, cfg), append(ec.Core, "nats://"+listen[i])
		tr.start(i, logs(i))
	}
	tr.awaitReady()
	e, err := edge.Open(t.Context(), ec, "test", nodetest.Log(t, ec.Node))
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Run(t, e.Run)
	if tr.edge, err = client.New("http://" + e.Addr()); err != nil {
		t.Fatal(err)
	}
	await(t, "the edge is attached", func() bool { return tr.attached() >= 0 })
	return tr
}

func (tr *trio) start(i int, log slog.Handler) {
	tr.t.Helper()
	c, err := Open(tr.t.Context(), tr.cfgs[i], "test", slog.New(slog.NewMultiHandler(nodetest.Log(tr.t, tr.cfgs[i].Node).Handler(), log)))
	if err != nil {
		tr.t.Fatal(err)
	}
	c.bus.YieldPatience = 20 * time.Second // for a busy machine
	tr.cores[i], tr.stops[i] = c, nodetest.Run(tr.t, c.Run)
}

func (tr *trio) awaitReady() {
	tr.t.Helper()
	for _, c := range tr.cores {
		await(tr.t, c.cfg.Node+" is ready", func() bool { return c.admits("") })
	}
}

// attached gives the core node that the edge is attached to; -1: none.
func (tr *trio) attached() int {
	var st service.Status
	if err := tr.edge.Do(tr.t.Context(), client.Call{Method: http.MethodGet, Path: "/v1/status"}, &st); err != nil {
		tr.t.Fatal(err)
	}
	return slices.IndexFunc(tr.cfgs, func(cfg Config) bool { return st.Link.State == "attached" && st.Link.Core == cfg.Node })
}

// clusterLead stands for the streams' cluster among the names of streams.
const clusterLead = "(cluster)"

// leaders gives who leads the streams' cluster and each stream, as a node sees it.
func leaders(t *testing.T, c *Core) map[string]string {
	t.Helper()
	info, err := c.bus.Server().Jsz(&server.JSzOptions{Streams: true})
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]string{clusterLead: info.Meta.Leader}
	for _, s := range info.AccountDetails[0].Streams {
		names[s.Name] = s.Cluster.Leader
	}
	return names
}

// takeTheLead makes a node the leader of the streams' cluster and of all streams.
func takeTheLead(t *testing.T, c *Core) {
	t.Helper()
	system, err := c.bus.ConnectSystem("takes the lead")
	if err != nil {
		t.Fatal(err)
	}
	defer system.Close()
	forMe := fmt.Appendf(nil, `{"placement":{"preferred":%q}}`, c.cfg.Node)
	take := func(nc *nats.Conn, subject string, leader func() string) {
		await(t, c.cfg.Node+" leads after "+subject, func() bool {
			name := leader()
			if name != "" && name != c.cfg.Node {
				if _, err := nc.Request(subject, forMe, 500*time.Millisecond); err != nil {
					t.Log(err) // as during an election
				}
			}
			return name == c.cfg.Node
		})
	}
	take(system, server.JSApiLeaderStepDown, func() string { return leaders(t, c)[clusterLead] })
	for stream := range leaders(t, c) {
		if stream != clusterLead {
			take(c.bus.Conn(), fmt.Sprintf(server.JSApiStreamLeaderStepDownT, stream), func() string { return leaders(t, c)[stream] })
		}
	}
}

// keepWriting has the edge write at level core until the test ends, and counts the writes.
func (tr *trio) keepWriting() *atomic.Int64 {
	if _, err := tr.edge.Session("default", "s").Open(tr.t.Context(), client.Opening{}); err != nil {
		tr.t.Fatal(err)
	}
	var written atomic.Int64
	var over atomic.Bool
	var writing sync.WaitGroup
	writing.Go(func() {
		for !over.Load() {
			var answer struct{ Durability string }
			err := tr.edge.Do(context.Background(), client.Call{Method: http.MethodPost, Path: client.Path("default", "s", "/messages"),
				Body: []byte(`{"role":"user","content":"Is my parcel here?"}`), Durability: "core"}, &answer)
			if err != nil || answer.Durability != "core" {
				tr.t.Errorf("write %d: level %q, %v", written.Load()+1, answer.Durability, err)
				return
			}
			written.Add(1)
		}
	})
	tr.t.Cleanup(func() { over.Store(true); writing.Wait() })
	return &written
}

// TestHandOver stops the core node that leads everything and has the edge. Before any part of it has
// ended, others lead, the edge is attached to one of them, and its writes reach level core.
func TestHandOver(t *testing.T) {
	t.Parallel()
	holds := make([]holdAt, 3)
	tr := startTrio(t, func(i int) slog.Handler {
		holds[i] = holdAt{slog.DiscardHandler, "handed over", make(chan struct{}), make(chan struct{})}
		return holds[i]
	})
	letGo := sync.OnceFunc(func() {
		for _, h := range holds {
			close(h.goOn)
		}
	})
	defer letGo()
	i := tr.attached()
	leaving := tr.cores[i]
	takeTheLead(t, leaving)
	written := tr.keepWriting()
	awaitWrites := func(when string) {
		t.Helper()
		before := written.Load()
		await(t, "writes reach the core "+when, func() bool { return written.Load() > before+2 })
	}
	awaitWrites("before the stop")

	go tr.stops[i]()
	select {
	case <-holds[i].reached:
	case <-time.After(time.Minute):
		t.Fatal("the node does not hand over")
	}
	for stream, name := range leaders(t, leaving) {
		if name == leaving.cfg.Node || name == "" {
			t.Errorf("after the hand-over of %s the leader of %s is %q", leaving.cfg.Node, stream, name)
		}
	}
	await(t, "the edge is attached elsewhere", func() bool { at := tr.attached(); return at >= 0 && at != i })
	awaitWrites("after the hand-over")
	if !leaving.bus.Server().Running() {
		t.Error("the node was gone before that")
	}
	letGo()
	tr.stops[i]()
	awaitWrites("after the stop")
}

// TestEdgesAreToldOfTheCore: an attached edge hears of a new leader, and that its core node is alone. The
// nodes that stop without a majority to take over do not wait for one.
func TestEdgesAreToldOfTheCore(t *testing.T) {
	t.Parallel()
	holds, open := make([]holdAt, 3), make(chan struct{})
	close(open)
	tr := startTrio(t, func(i int) slog.Handler {
		holds[i] = holdAt{slog.DiscardHandler, "nothing is handed over", make(chan struct{}), open}
		return holds[i]
	})
	i := tr.attached()
	first, second := (i+1)%3, (i+2)%3
	takeTheLead(t, tr.cores[first])
	var elected, cutOff atomic.Bool
	cancel, err := tr.cores[i].bus.Subscribe(protocol.DeliverSubject("till-7"), func(_, _ string, data []byte) {
		m, err := protocol.DecodeMessage(data)
		if err != nil {
			t.Error(err)
		}
		if beat, ok := m.(protocol.Heartbeat); ok {
			elected.CompareAndSwap(false, beat.Elected == 1)
			cutOff.Store(beat.CutOff)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	defer cancel()

	tr.stops[first]()
	await(t, "the edge hears of the first stream's new leader", elected.Load)
	await(t, "the stopped node is not connected", func() bool { return tr.cores[second].bus.Server().NumRemotes() == 1 })
	tr.stops[second]()
	select {
	case <-holds[second].reached:
	default:
		t.Error("a node tried to hand over to the one that was left")
	}
	await(t, "the edge hears that its core node is cut off", cutOff.Load)
	if at := tr.attached(); at != i {
		t.Errorf("the edge is at node %d, want it to stay at %d: no other one answers", at, i)
	}
	tr.start(first, slog.DiscardHandler)
	await(t, "the edge hears that the cut is over", func() bool { return !cutOff.Load() })
}
