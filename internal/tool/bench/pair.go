package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// syncLimit bounds the time in which a core gets all that its edge has.
const syncLimit = 10 * time.Minute

// pair is an edge and its core, of causeway or of a peer, with a link between them that counts, delays and cuts.
type pair struct {
	system
	replication
	link  *way
	text  *corpus
	stage *stage // has only the servers of this pair

	paused time.Time // see [pair.pause]
}

// replication is what differs between the systems that sync.
type replication interface {
	// replicate starts the replication in both directions. The link must be up.
	replicate(ctx context.Context) error
	// count returns how many writes the edge or the core has.
	count(ctx context.Context, at *process) (uint64, error)
	// fill durably writes n messages into each session at the edge. The sessions take turns.
	fill(ctx context.Context, talks []talk, n int) error
	// diskBytes returns what the messages take at the edge and at the core. The pair is of no use afterwards.
	diskBytes(ctx context.Context) (edge, core int64, err error)
}

// pairKind is a row of the part sync.
type pairKind struct {
	name  string
	text  *corpus
	start func(*stage, context.Context) (*pair, error)
}

// startPairs starts a pair of each kind, all at once. The pairs end with the stage at the latest.
func (s *stage) startPairs(ctx context.Context, kinds ...pairKind) ([]*pair, error) {
	pairs, stages := make([]*pair, len(kinds)), make([]*stage, len(kinds))
	for i := range kinds {
		dir, err := os.MkdirTemp(s.dir, "pair-")
		if err != nil {
			return nil, err
		}
		stages[i] = &stage{bench: s.bench, dir: dir}
		s.stops = append(s.stops, stages[i].discard)
	}
	return pairs, inParallel(len(kinds), func(i int) error {
		p, err := kinds[i].start(stages[i], ctx)
		if err != nil {
			return fmt.Errorf("start %s: %w", kinds[i].name, err)
		}
		p.name, p.text, p.stage, p.synced = kinds[i].name, &corpus{text: kinds[i].text.text}, stages[i], p.level
		pairs[i] = p
		return nil
	})
}

// discard stops the servers of a stage and removes their data. It may be called again.
func (s *stage) discard() {
	err := s.clear()
	if err != nil {
		progress("clear %s: %v", s.dir, err)
	}
	s.stops = nil
}

// linkTo starts the link of a pair.
func (s *stage) linkTo(ctx context.Context, addr string) (*way, error) {
	link, err := newLink(ctx, addr)
	if err == nil {
		s.stops = append(s.stops, link.stop)
	}
	return link, err
}

// connect restores the link with a round trip, and starts the replication.
func (p *pair) connect(ctx context.Context, trip time.Duration) error {
	p.link.proxy.Set(linkproxy.State{Up: true, Latency: trip / 2})
	return p.replicate(ctx)
}

func (p *pair) newTalks(n int) []talk {
	talks := newTalks("s", n, false)
	for i := range talks {
		talks[i].text = p.text
	}
	return talks
}

// level reports whether the core has all that the edge has.
func (p *pair) level(ctx context.Context) (bool, error) {
	atEdge, err1 := p.count(ctx, p.server)
	atCore, err2 := p.count(ctx, p.core)
	return atCore >= atEdge, errors.Join(err1, err2)
}

// awaitCore waits until the core has so many writes. It asks seldom, because answering takes processor time.
func (p *pair) awaitCore(ctx context.Context, want uint64) error {
	ctx, cancel := context.WithTimeoutCause(ctx, syncLimit, fmt.Errorf("the core did not catch up within %v", syncLimit))
	defer cancel()
	for {
		have, err := p.count(ctx, p.core)
		if err != nil || have >= want {
			return err
		}
		if err := lifecycle.Sleep(ctx, 50*time.Millisecond); err != nil {
			return errors.Join(err, context.Cause(ctx))
		}
	}
}

// carried returns what has crossed the link in both directions.
func (p *pair) carried() traffic {
	up, down := p.link.proxy.Stats(linkproxy.ToTarget), p.link.proxy.Stats(linkproxy.FromTarget)
	const packetsOfAPiece = 2 // the piece and its acknowledgement, if the piece is small
	return traffic{packetsOfAPiece * uint32(up.Pieces+down.Pieces), up.Bytes + down.Bytes}
}

// signal sends a signal to the edge and to the core.
func (p *pair) signal(s syscall.Signal) error {
	return errors.Join(p.server.Signal(s), p.core.Signal(s))
}

// writeInTurns has all clients write n messages into each session, one a call.
func writeInTurns(ctx context.Context, dial func(context.Context) (talker, error), talks []talk, n int) error {
	t := trial{name: "fill", dial: dial, clients: clients}
	return t.connected(ctx, func(conns []talker) error {
		return atOnce(len(conns), func(client int) error {
			for range n {
				for i := client; i < len(talks); i += len(conns) {
					if err := conns[client].write(&talks[i], 1); err != nil {
						return err
					}
				}
			}
			return nil
		})
	})
}

// allocatedBelow returns the room that the chosen files below a directory take on the disk.
func allocatedBelow(dir string, chosen func(name string) bool) (size int64, err error) {
	err = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || !chosen(e.Name()) {
			return err
		}
		var info syscall.Stat_t
		err = syscall.Stat(path, &info)
		size += info.Blocks * 512
		return err
	})
	if err == nil && size == 0 {
		err = fmt.Errorf("%s has no files with messages", dir)
	}
	return size, err
}
