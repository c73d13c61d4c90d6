package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

const (
	lightSettle  = 12 * time.Second // for the work of a start to end
	lightStretch = 8 * time.Second
	lightFiles   = 1000
	slowTurns    = 12 // of two messages each
	slowPause    = 1500 * time.Millisecond
)

// site is a founded core node and an edge that has joined it, with default settings.
type site struct {
	dir        string
	core, edge *process
}

// measureLight measures what an idle edge takes of its machine, beside redis-server and a leaf node of nats-server.
func measureLight(ctx context.Context, b *bench) (err error) {
	s := &stage{bench: b, dir: filepath.Join(b.dir, "light")}
	defer func() { err = errors.Join(err, s.clear()) }()
	var usual, cut, full site
	for name, at := range map[string]*site{"usual": &usual, "cut": &cut, "full": &full} {
		*at, err = s.startSite(ctx, name)
		if err != nil {
			return err
		}
	}
	cut.core.stop()
	if err := attachFiles(full.edge.host(), b.size(lightFiles)); err != nil {
		return err
	}
	redis, err := s.startRedis(ctx)
	if err != nil {
		return err
	}
	leaf, err := s.startLeaf(ctx)
	if err != nil {
		return err
	}

	idle, err := b.idleCosts(ctx, usual.edge, cut.edge, full.edge, usual.core, redis.server, leaf)
	if err != nil {
		return err
	}
	b.compare("an idle edge", idle[usual.edge], "redis-server", idle[redis.server])
	b.compare("an idle edge", idle[usual.edge], "nats-server", idle[leaf])
	b.compare("an edge that is cut off", idle[cut.edge], "redis-server", idle[redis.server])
	b.compare(fmt.Sprintf("an edge with %d files", b.size(lightFiles)), idle[full.edge], "empty", idle[usual.edge])
	b.compare("an idle core node", idle[usual.core], "nats-server", idle[leaf])
	if err := b.slowWrites(ctx, usual.edge, redis); err != nil {
		return err
	}
	return s.restarts(ctx, usual)
}

func (s *stage) startSite(ctx context.Context, name string) (site, error) {
	at := site{dir: filepath.Join(s.dir, name)}
	atCore := filepath.Join(at.dir, "core-1")
	if _, err := credentials.Found(atCore, "bench", "core-1", credentials.Settings{}); err != nil {
		return at, err
	}
	if err := s.startCoreOf(ctx, &at); err != nil {
		return at, err
	}
	if _, err := join(ctx, atCore, filepath.Join(at.dir, "edge-1"), "edge-1"); err != nil {
		return at, err
	}
	return at, s.startEdgeOf(ctx, &at)
}

func (s *stage) startCoreOf(ctx context.Context, at *site) error {
	cores, err := s.cores(ctx, at.dir, 1)
	if err != nil {
		return err
	}
	at.core = cores[0]
	s.stops = append(s.stops, at.core.stop)
	return nil
}

func (s *stage) startEdgeOf(ctx context.Context, at *site) (err error) {
	at.edge, err = s.edge(ctx, filepath.Join(at.dir, "edge-1"), at.core.nats)
	s.stops = append(s.stops, at.edge.stop)
	if err != nil {
		return err
	}
	return until(ctx, catchUpLimit, at.edge.attached)
}

// startLeaf starts two nats-servers with JetStream, and returns the one that is a leaf node of the other.
func (s *stage) startLeaf(ctx context.Context) (*process, error) {
	hub, err := s.ports.Address(ports.Loopback)
	if err != nil {
		return nil, err
	}
	if _, err := s.startNATS(ctx, "hub", "listen: "+hub); err != nil {
		return nil, err
	}
	return s.startNATS(ctx, "leaf", fmt.Sprintf(`remotes: [{url: "nats://%s"}]`, hub))
}

// idleCosts measures processes in the same stretches of time. The cheapest stretch of each counts.
func (b *bench) idleCosts(ctx context.Context, all ...*process) (map[*process][]sample, error) {
	if err := lifecycle.Sleep(ctx, lightSettle); err != nil {
		return nil, err
	}
	wakeUps, shares := map[*process][]float64{}, map[*process][]float64{}
	for range b.rounds {
		before, err := activities(all)
		if err := errors.Join(err, lifecycle.Sleep(ctx, lightStretch)); err != nil {
			return nil, err
		}
		after, err := activities(all)
		if err != nil {
			return nil, err
		}
		for i, p := range all {
			seconds := after[i].at.Sub(before[i].at).Seconds()
			wakeUps[p] = append(wakeUps[p], float64(after[i].wakeUps-before[i].wakeUps)/seconds)
			shares[p] = append(shares[p], 1000*(after[i].processor-before[i].processor).Seconds()/seconds)
		}
	}
	costs := map[*process][]sample{}
	for _, p := range all {
		anon, err := p.anon()
		if err != nil {
			return nil, err
		}
		costs[p] = []sample{
			{"wake-ups", slices.Min(wakeUps[p]), "a second"},
			{"processor time", slices.Min(shares[p]), "ms a second"},
			megabytes("anonymous memory", anon),
		}
	}
	return costs, nil
}

// activity is what a process has used up to a moment.
type activity struct {
	at        time.Time
	wakeUps   int64 // voluntary context switches of all threads
	processor time.Duration
}

func activities(all []*process) ([]activity, error) {
	var list []activity
	for _, p := range all {
		used, err := p.processor()
		if err != nil {
			return nil, err
		}
		threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", p.PID()))
		if err != nil {
			return nil, err
		}
		now := activity{at: time.Now(), processor: used}
		for _, thread := range threads {
			switches, err := p.counter("task/"+thread.Name()+"/status", "voluntary_ctxt_switches")
			if err != nil {
				return nil, err
			}
			now.wakeUps += switches
		}
		list = append(list, now)
	}
	return list, nil
}

// slowWrites measures the bytes that an edge and Redis have written to the disk for messages with pauses between them.
func (b *bench) slowWrites(ctx context.Context, edge *process, redis system) (err error) {
	conn, err := redisAPI(redis.addr).connect(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	if err := errors.Join(open(edge.host(), "talk", 1), lifecycle.Sleep(ctx, slowPause)); err != nil {
		return err
	}
	edgeBefore, err1 := edge.written()
	redisBefore, err2 := redis.server.written()
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	message := call{"POST", "/talk0/messages", string(messageBody(payloadBytes))}
	for range 2 * slowTurns {
		_, err := conn.do(':', "RPUSH", "talk", []byte(words(payloadBytes)))
		err = errors.Join(err, callOver(1, edge.host(), 0, 1, func(int) call { return message }))
		if err := errors.Join(err, lifecycle.Sleep(ctx, slowPause)); err != nil {
			return err
		}
	}
	edgeAfter, err1 := edge.written()
	redisAfter, err2 := redis.server.written()
	perTurn := func(bytes int64) []sample { return []sample{{"bytes to disk", float64(bytes) / 1e3 / slowTurns, "kB"}} }
	b.compare("a slow turn", perTurn(edgeAfter-edgeBefore), "redis-server", perTurn(redisAfter-redisBefore))
	return errors.Join(err1, err2)
}

// restarts measures the anonymous memory of both nodes of a site after each of several starts.
func (s *stage) restarts(ctx context.Context, at site) error {
	const starts = 5
	var edge, core []int64
	for range starts {
		at.edge.stop()
		at.core.stop()
		if err := s.startCoreOf(ctx, &at); err != nil {
			return err
		}
		if err := errors.Join(s.startEdgeOf(ctx, &at), lifecycle.Sleep(ctx, settleTime)); err != nil {
			return err
		}
		ofEdge, err1 := at.edge.anon()
		ofCore, err2 := at.core.anon()
		if err := errors.Join(err1, err2); err != nil {
			return err
		}
		edge = append(edge, ofEdge)
		core = append(core, ofCore)
	}
	const what = "anonymous memory after a start"
	s.compare("an edge", []sample{megabytes(what, slices.Max(edge))}, "least", []sample{megabytes(what, slices.Min(edge))})
	s.compare("a core node", []sample{megabytes(what, slices.Max(core))}, "least", []sample{megabytes(what, slices.Min(core))})
	return nil
}
