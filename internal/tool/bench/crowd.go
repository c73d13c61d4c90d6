package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// crowdLine measures what one edge pays for the number of the others. A ratio of 1 is flat, 10 is linear.
func crowdLine(ctx context.Context, b *bench) error {
	return errors.Join(b.gossipCall(ctx), b.damagedRecord(ctx))
}

// gossipCall makes edges known to a core node, and counts what it tells in a call.
func (b *bench) gossipCall(ctx context.Context) error {
	dir := filepath.Join(b.dir, "gossip")
	seed, err := freeAddress()
	if err != nil {
		return err
	}
	cores, err := b.cores(ctx, dir, 1, "--gossip", seed)
	if err != nil {
		return err
	}
	defer stopAll(cores)
	return b.tenfold("edges known by gossip", peers.MaxPeers/10, func(from, to int) ([]sample, error) {
		for i := from; i < to-1; i++ {
			if err := visit(ctx, dir, i, seed); err != nil {
				return nil, err
			}
		}
		link, err := newLink(ctx, seed)
		if err != nil {
			return nil, err
		}
		defer link.stop()
		err = visit(ctx, dir, to-1, link.proxy.Addr())
		return []sample{{"the core's answer to a call", kilobytes(link.received()), "KB"}}, err
	})
}

// visit plays the gossip of a new edge until a core node has answered.
func visit(ctx context.Context, dir string, i int, seed string) error {
	name := fmt.Sprintf("till-%04d", i)
	dir = filepath.Join(dir, name)
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	ring, err := gossip.Open(ctx, gossip.Config{Join: []string{seed}, Dir: dir, Log: slog.New(slog.DiscardHandler),
		Card: peers.Card{Cluster: "causeway", Node: name, Role: peers.Edge, Site: fmt.Sprintf("shop-%04d", i),
			Protocol: protocol.LeastVersion, API: "127.0.0.1:7101"}})
	if err != nil {
		return err
	}
	ctx, end := context.WithTimeout(ctx, catchUpLimit)
	defer end()
	return together(func() error { return ring.Run(ctx) }, func() error {
		defer end()
		select {
		case <-ring.Changed():
			return nil
		case <-ctx.Done():
			return fmt.Errorf("%s hears of a core node: %w", name, context.Cause(ctx))
		}
	})
}

// received gives the bytes that have come back over the link.
func (l *way) received() int64 { return int64(l.proxy.Stats(linkproxy.FromTarget).Bytes) }

// damagedRecord has an edge repair a message that all other edges hold too.
func (b *bench) damagedRecord(ctx context.Context) error {
	const messages, contentBytes = 3, 2000
	dir := filepath.Join(b.dir, "damage")
	return b.withCores(ctx, dir, 1, func(cores []*process) error {
		core := cores[0]
		if err := errors.Join(open(core.host(), "a", 1), callEach(core.host(), 0, messages, func(int) call {
			return call{"", "POST", "/a0/messages", string(messageBody(contentBytes))}
		})); err != nil {
			return err
		}
		var edges []*process
		defer func() { stopAll(edges) }()
		holder := func(name string) (*process, error) {
			edge, err := b.edge(ctx, filepath.Join(dir, name), core.nats)
			if edges = append(edges, edge); err != nil {
				return nil, err
			}
			return edge, applied(ctx, edge, 1+messages)
		}
		return b.tenfold("other edges, one damaged record", 2, func(from, to int) ([]sample, error) {
			for i := from; i < to; i++ {
				if _, err := holder(fmt.Sprint("edge-", i)); err != nil {
					return nil, err
				}
			}
			name := fmt.Sprint("damaged-", to)
			edge, err := holder(name)
			if edge.stop(); err == nil {
				err = flipFirst(filepath.Join(dir, name), words(50))
			}
			if err != nil {
				return nil, err
			}
			return b.repair(ctx, filepath.Join(dir, name), core)
		})
	})
}

// flipFirst changes a bit where a text first stands in the value log of a stopped node.
func flipFirst(dir, text string) error {
	files, err := filepath.Glob(filepath.Join(dir, "db", "*.vlog"))
	if err != nil {
		return err
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if at := bytes.Index(data, []byte(text)); at >= 0 {
			data[at] ^= 1
			return os.WriteFile(file, data, 0o600)
		}
	}
	return fmt.Errorf("no value log of %s has %q", dir, text)
}

// repair starts a damaged edge and reads its messages. It counts the questions for ops, and their answers.
func (b *bench) repair(ctx context.Context, dir string, core *process) ([]sample, error) {
	const quiet = time.Second // without a further answer
	nc, err := nats.Connect(core.nats)
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	all, err := nc.SubscribeSync(">")
	if err = errors.Join(err, nc.Flush()); err != nil {
		return nil, err
	}
	link, err := newLink(ctx, core.nats)
	if err != nil {
		return nil, err
	}
	defer link.stop()
	edge, err := b.edge(ctx, dir, link.url())
	defer edge.stop()
	if err == nil {
		err = site{core: core}.caughtUp(ctx, edge)
	}
	if err != nil {
		return nil, err
	}
	before := link.received()
	_, took, err := get(edge.url + sessionsPath + "/a0/messages")
	if err != nil {
		return nil, err
	}
	var inboxes []string
	answers := 0
	for last := time.Now(); time.Since(last) < quiet; {
		switch m, err := all.NextMsg(quiet); {
		case errors.Is(err, nats.ErrTimeout):
		case err != nil:
			return nil, err
		case m.Subject == protocol.CoreOpAskSubject || m.Subject == protocol.OpAskSubject:
			inboxes = append(inboxes, m.Reply)
		case slices.Contains(inboxes, m.Subject):
			answers, last = answers+1, time.Now()
		}
	}
	if answers == 0 {
		return nil, errors.New("the damaged edge has fetched no op")
	}
	return []sample{{"questions", float64(len(inboxes)), "messages"}, {"answers", float64(answers), "messages"},
		{"the damaged edge receives", kilobytes(link.received() - before), "KB"},
		duration("the read that meets it", took)}, nil
}
