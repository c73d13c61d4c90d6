package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	returnEdges = 1000
	returnOps   = 200
	returnLimit = 3 * time.Minute
)

// absentee is an edge that was away: the edge half of sync and a real link, over ops
// in memory. Each has a space of its own.
type absentee struct {
	name    string
	feed    *protocol.Frame // all of its ops
	ops     [][]byte
	machine *protocol.Edge
	link    *link.Link
	inputs  chan protocol.EdgeInput
	stays   bool // attached, when it has synced
	began   time.Time
	took    time.Duration // until enough core stores had everything
}

// newAbsentee makes an edge with so many ops. With a linkTimeout it is quiet while nothing happens.
func newAbsentee(i int, servers []string, ops int, linkTimeout time.Duration) (*absentee, error) {
	a := &absentee{name: fmt.Sprintf("away-%d", i), inputs: make(chan protocol.EdgeInput, 64)}
	feed := protocol.Feed{Space: a.name, Origin: vclock.Origin(a.name + "~1")}
	var err error
	if a.ops, err = makeOps(feed, ops); err != nil {
		return nil, err
	}
	frame := protocol.NewFrame(feed, protocol.Head{}, a.ops)
	a.feed = &frame
	mc := protocol.DefaultEdgeConfig()
	mc.Node, mc.Instance, mc.Cluster, mc.Origin, mc.Spaces = a.name, a.name, "causeway", feed.Origin, []string{a.name}
	mc.Quiet = 2 * linkTimeout
	if a.machine, err = protocol.NewEdge(mc, rand.New(rand.NewPCG(1, uint64(i)))); err != nil {
		return nil, err
	}
	lc := link.DefaultConfig()
	lc.Node, lc.Servers, lc.Notice = a.name, slices.Clone(servers), linkTimeout
	lc.OnUp = func(server string) { a.inputs <- protocol.LinkUp{Core: server} }
	lc.OnDown = func(error) { a.inputs <- protocol.LinkDown{} }
	a.link, err = link.New(lc)
	return a, err
}

// run syncs until everything is released. An edge that stays runs until it fails or ctx ends.
func (a *absentee) run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	var tasks sync.WaitGroup
	defer tasks.Wait()
	defer stop()
	input := func(in protocol.EdgeInput) {
		select {
		case a.inputs <- in:
		case <-ctx.Done():
		}
	}
	for _, subject := range []string{protocol.DeliverSubject(a.name), protocol.ReceiptSubject(a.name)} {
		cancel, err := a.link.Subscribe(subject, func(_, _ string, data []byte) {
			if m, err := protocol.DecodeMessage(data); err == nil { // a damaged one is said again
				input(protocol.Received{Message: m})
			}
		})
		if err != nil {
			return err
		}
		defer cancel()
	}
	a.began = time.Now()
	tasks.Go(func() { _ = a.link.Run(ctx) }) // ends with ctx only
	pending := []protocol.EdgeInput{protocol.Persisted{Feed: a.feed.Feed, Head: a.feed.Head()}}
	wake := time.NewTimer(0)
	defer wake.Stop()
	for a.took == 0 || a.stays {
		if len(pending) == 0 {
			select {
			case in := <-a.inputs:
				pending = append(pending, in)
			case <-wake.C:
				pending = append(pending, protocol.Wake{})
			case <-ctx.Done():
				return fmt.Errorf("%s: not synced: %w", a.name, ctx.Err())
			}
		}
		out, err := a.machine.Step(a.now(), pending[0])
		if err != nil && !uplink.Tolerates(pending[0]) {
			return fmt.Errorf("%s: %w", a.name, err)
		}
		pending = append(pending[1:], a.carryOut(ctx, &tasks, input, &out)...)
		if out.WakeAt != 0 {
			wake.Reset(time.Duration(out.WakeAt - a.now()))
		}
	}
	return nil
}

func (a *absentee) now() protocol.Instant { return protocol.Instant(time.Since(a.began)) + 1 }

func (a *absentee) carryOut(ctx context.Context, tasks *sync.WaitGroup, input func(protocol.EdgeInput), out *protocol.EdgeOutput) (
	answers []protocol.EdgeInput,
) {
	for _, r := range out.Released {
		if r.Seq == a.feed.To() {
			a.took = time.Since(a.began)
		}
	}
	for _, l := range out.Lookup {
		chain, ok := a.feed.ChainAt(l.Seq)
		answers = append(answers, protocol.ChainAt{Feed: l.Feed, Seq: l.Seq, Chain: chain, OK: ok})
	}
	for _, q := range out.Ask {
		tasks.Go(func() { input(a.ask(ctx, q)) })
	}
	for _, p := range out.Publish {
		tasks.Go(func() { input(a.publish(ctx, p)) })
	}
	for _, m := range out.Send {
		if data, err := protocol.AppendMessage(nil, m.Message); err == nil {
			_ = a.link.Publish(m.Subject(a.name), data) // what is lost is said again
		}
	}
	return answers
}

func (a *absentee) ask(ctx context.Context, q protocol.AskSubject) protocol.EdgeInput {
	ctx, cancel := context.WithTimeout(ctx, uplink.SendTimeout)
	defer cancel()
	stream := protocol.StreamName(protocol.Partition(q.Space, partitions))
	seq, _, data, err := a.link.SubjectHead(ctx, stream, protocol.OpSubject(q.Feed, partitions))
	if err != nil {
		return uplink.Failed(q.Feed, q.Attempt, protocol.Unknown)
	}
	if got, err := uplink.SubjectHead(q, seq, data); err == nil {
		return got
	}
	return uplink.Failed(q.Feed, q.Attempt, protocol.Unknown)
}

func (a *absentee) publish(ctx context.Context, p protocol.Publish) protocol.EdgeInput {
	ctx, cancel := context.WithTimeout(ctx, uplink.SendTimeout)
	defer cancel()
	before, _ := a.feed.ChainAt(p.From - 1)
	ops := a.ops[p.From-1:]
	frame := protocol.NewFrame(p.Feed, protocol.Head{Seq: p.From - 1, Chain: before}, ops[:min(len(ops), p.MaxOps)])
	data, err := protocol.AppendMessage(nil, protocol.Upload{Frame: frame})
	if err != nil {
		return uplink.Failed(p.Feed, p.Attempt, protocol.Unreadable)
	}
	seq, _, err := a.link.PublishFrames(ctx, protocol.OpSubject(p.Feed, partitions), [][]byte{data}, protocol.MsgID(&frame, p.Nonce), p.Expect)
	if err != nil {
		return uplink.Failed(p.Feed, p.Attempt, link.Classify(err))
	}
	return uplink.PublishedOf(p, &frame, seq)
}

// measureReturn measures many edges that come back at the same moment, each with what
// was written while it was away.
func measureReturn(ctx context.Context, b *bench) error {
	return b.withCores(ctx, filepath.Join(b.dir, "return"), 3, func(cores []*process) error {
		var servers []string
		for _, c := range cores {
			servers = append(servers, c.nats)
		}
		all := make([]*absentee, b.size(returnEdges))
		for i := range all {
			var err error
			if all[i], err = newAbsentee(i, slices.Concat(servers[i%3:], servers[:i%3]), returnOps, 0); err != nil {
				return err
			}
		}
		cost, err := costOf(cores)
		if err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, returnLimit)
		defer cancel()
		if err := inParallel(len(all), func(i int) error { return all[i].run(ctx) }); err != nil {
			return fmt.Errorf("%d edges: %.500s", strings.Count(err.Error(), "\n")+1, err.Error())
		}
		after, err := costOf(cores)
		if err != nil {
			return err
		}
		var took []time.Duration
		for _, a := range all {
			took = append(took, a.took)
		}
		slices.Sort(took)
		median, slowest := took[len(took)/2], took[len(took)-1]
		b.add(row{what: fmt.Sprintf("%d edges return at once with %d ops each: all synced", len(all), returnOps),
			measured: fmt.Sprintf("%.1f s", slowest.Seconds()),
			reference: fmt.Sprintf("%.0f ops/s; processor %.1f s, memory %d -> %d MB, of 3 core nodes", float64(len(all)*returnOps)/slowest.Seconds(),
				(after.processor - cost.processor).Seconds(), cost.memory>>20, after.memory>>20)})
		b.add(row{what: "  slowest beside the median edge", measured: fmt.Sprintf("%.1f", slowest.Seconds()/median.Seconds()),
			reference: fmt.Sprintf("fastest %.1f s, median %.1f s", took[0].Seconds(), median.Seconds())})
		return nil
	})
}

// cost is what processes have used and hold.
type cost struct {
	processor time.Duration
	memory    int64
}

func costOf(nodes []*process) (sum cost, err error) {
	for _, p := range nodes {
		processor, err := p.processor()
		if err != nil {
			return sum, err
		}
		memory, err := p.anon()
		if err != nil {
			return sum, err
		}
		sum.processor, sum.memory = sum.processor+processor, sum.memory+memory
	}
	return sum, nil
}
