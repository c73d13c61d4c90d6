package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	tills          = 10
	yearMornings   = 365
	checkpointWait = 10 * time.Second // a core node looks for checkpoints that are due more often
)

// decadeLine measures a site whose ten edges lose power each night, and so write under a new origin each morning: after
// one year and after ten. Each morning has a session of its own, and a message in one that never ends.
// Two of the edges run. They get the past from the core, which is sent it at once.
func decadeLine(ctx context.Context, b *bench) error {
	dir := filepath.Join(b.dir, "decade")
	return b.withCores(ctx, dir, 1, func(cores []*process) error {
		s := site{bench: b, dir: dir, core: cores[0]}
		past := mornings{memstore.New()}
		return b.tenfold("mornings of ten edges", tills*yearMornings, func(from, to int) ([]sample, error) {
			if err := writeAs(ctx, s.core, from, to, morningOrigin, past.write); err != nil {
				return nil, err
			}
			if err := awaitCheckpoints(ctx, s.core); err != nil {
				return nil, err
			}
			return s.measure(ctx, fmt.Sprint("talk-", to))
		})
	})
}

func morningOrigin(i int) vclock.Origin {
	return vclock.Origin(fmt.Sprintf("till-%d~%08x", i%tills, rand.New(rand.NewPCG(uint64(i), 0)).Uint32()))
}

// awaitCheckpoints waits until a core node has stopped writing checkpoints.
func awaitCheckpoints(ctx context.Context, core *process) error {
	ops, since := uint64(0), time.Now()
	return until(ctx, 5*catchUpLimit, func() (bool, error) {
		time.Sleep(time.Second) // a status has the whole version
		st, err := core.status()
		if st.ops() != ops {
			ops, since = st.ops(), time.Now()
		}
		return time.Since(since) > checkpointWait, err
	})
}

// site is two neighbours and their core.
type site struct {
	*bench
	dir  string
	core *process
}

func (s site) till(ctx context.Context, i int, core string, more ...string) (*process, error) {
	return s.edge(ctx, filepath.Join(s.dir, fmt.Sprint("till-", i)), core, append(more, "--site", "shop", "--neighbours")...)
}

// measure starts both edges, and has them talk in a new session.
func (s site) measure(ctx context.Context, id string) (figures []sample, err error) {
	link, err := newLink(ctx, s.core.nats)
	if err != nil {
		return nil, err
	}
	defer link.stop()
	first, err := freeAddress()
	if err != nil {
		return nil, err
	}
	var edges []*process
	defer func() { stopAll(edges) }()
	busy, err := s.core.processor()
	if err != nil {
		return nil, err
	}
	began := time.Now()
	for i, flags := range [][]string{{"--gossip", first}, {"--gossip", "127.0.0.1:0", "--join", first}} {
		edge, err := s.till(ctx, i, link.url(), flags...)
		if edges = append(edges, edge); err != nil {
			return nil, err
		}
	}
	if err := s.caughtUp(ctx, edges...); err != nil {
		return nil, err
	}
	figures = append(figures, duration("two edges fetch what they lack", time.Since(began)))
	ofEdge, unread := edges[0].processor()
	ofCore, unknown := s.core.processor()
	journal, err := journalFigures(edges[0])
	if err = errors.Join(err, unread, unknown); err != nil {
		return nil, err
	}
	figures = append(append(figures, duration("processor time of one for that", ofEdge), duration("and of the core", ofCore-busy)), journal...)
	talk, err := newPath(ctx, edges[0], edges[1], id)
	if err != nil {
		return nil, err
	}
	far, err := talk.measure(id)
	if err != nil {
		return nil, fmt.Errorf("through the core: %w", err)
	}
	link.set(false)
	near, err := talk.measure(id)
	if err != nil {
		return nil, fmt.Errorf("without the core: %w", err)
	}
	link.set(true)
	if err := s.caughtUp(ctx, edges...); err != nil {
		return nil, err
	}
	if out, err := exec.CommandContext(ctx, s.binary, "verify", "--dry-run", "--node", edges[1].url).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("causeway verify: %w: %s", err, out)
	}
	_, list, unlisted := get(edges[0].url + sessionsPath + "?sort=name&limit=50")
	memory, unknown := edges[0].anon()
	start, err := s.restart(ctx, edges[0])
	return append(append(figures, duration("edge to edge, p50", quantile(far, 0.5)), duration("the same without the core", quantile(near, 0.5)),
		duration("list 50 sessions", list), megabytes("memory of an edge", memory)), start...), errors.Join(unlisted, unknown, err)
}

// caughtUp waits until edges are attached and healthy, and hold what the core does.
func (s site) caughtUp(ctx context.Context, edges ...*process) error {
	var st nodeStatus
	var want uint64 // ops that the core was last seen to hold
	var took time.Duration
	err := until(ctx, 2*catchUpLimit, func() (bool, error) {
		time.Sleep(min(max(100*time.Millisecond, 20*took), 5*time.Second)) // a status reads all heads: asking must not be the load
		defer func(began time.Time) { took = time.Since(began) }(time.Now())
		var held []uint64
		for _, edge := range edges {
			var err error
			st, err = edge.status()
			if st.Link == nil || st.Link.State != "attached" || len(st.Degraded) > 0 || st.backlog() > 0 || st.ops() < want {
				return false, err
			}
			held = append(held, st.ops())
		}
		core, err := s.core.status()
		want = core.ops()
		return slices.Min(held) == want && slices.Max(held) == want, err
	})
	if err != nil {
		return fmt.Errorf("an edge with %d ops, a backlog of %d and the modes %v catches up: %w", st.ops(), st.backlog(), st.Degraded, err)
	}
	return nil
}

// restart kills the first edge, and measures its next start.
func (s site) restart(ctx context.Context, edge *process) ([]sample, error) {
	if err := edge.cmd.Process.Kill(); err != nil {
		return nil, err
	}
	_ = edge.cmd.Wait() // it says that the process was killed
	link, err := newLink(ctx, s.core.nats)
	if err != nil {
		return nil, err
	}
	defer link.stop()
	began := time.Now()
	edge, err = s.till(ctx, 0, link.url(), "--gossip", "127.0.0.1:0")
	defer edge.stop()
	if err != nil {
		return nil, err
	}
	ready := time.Since(began)
	err = s.caughtUp(ctx, edge)
	sent := link.proxy.Stats(linkproxy.ToTarget).Bytes + link.proxy.Stats(linkproxy.FromTarget).Bytes
	return []sample{duration("start after kill -9", ready), {"its traffic until it is attached", kilobytes(int64(sent)), "KB"}}, err
}
