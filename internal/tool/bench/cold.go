package main

import (
	"context"
	"fmt"
	"strconv"

	"github.com/causeway-sync/causeway/internal/node/admission"
)

// coldPart measures the turn with ten times as many sessions as the read cache of an edge holds.
func coldPart(ctx context.Context, s *stage) error {
	trials, err := s.turnTrials(ctx, plainEdge, localRedis, localPostgres)
	if err != nil {
		return err
	}
	edge := trials[0]
	held, err := s.sessionsInCache(ctx, edge.system)
	if err != nil {
		return err
	}
	for _, t := range trials {
		t.talks = newTalks("s", max(10*held, clients), false)
	}
	edge.span *= 2 // long enough to replace all that the cache has
	before, err := readCacheOf(edge.server)
	if err != nil {
		return err
	}
	if err := s.alternate(ctx, trials...); err != nil {
		return err
	}
	after, err := readCacheOf(edge.server)
	if err != nil {
		return err
	}
	sessions := grouped(float64(len(edge.talks)))
	s.addTurns("Turn, "+sessions+" active sessions", trials)
	hits, misses := after.hits-before.hits, after.misses-before.misses
	s.notes = append(s.notes, fmt.Sprintf("The read cache holds about %s such sessions. With %s sessions it took %s, and %.0f %% of its look-ups were hits.",
		grouped(float64(held)), sessions, decimalMB(int64(after.bytes)), 100*hits/(hits+misses)))
	return nil
}

// sessionsInCache derives how many sessions the cache holds from the bytes that a few take after one turn each.
func (s *stage) sessionsInCache(ctx context.Context, edge system) (int, error) {
	probe := s.trial(edge, "probe", takeTurn)
	probe.talks = probe.talks[:clients]
	if err := probe.seed(ctx); err != nil {
		return 0, err
	}
	if err := probe.connected(ctx, func(conns []talker) error {
		_, err := probe.drive(conns, flatOut(0, 1))
		return err
	}); err != nil {
		return 0, err
	}
	cache, err := readCacheOf(edge.server)
	if err != nil {
		return 0, err
	}
	if cache.bytes < clients*shortestPage*payloadBytes/2 {
		return 0, fmt.Errorf("the read cache has only %.0f bytes for %d sessions", cache.bytes, clients)
	}
	return int(float64(admission.DefaultLimitsConfig().ReadCache) / (cache.bytes / clients)), nil
}

// readCache has the metrics of an edge's read cache.
type readCache struct{ bytes, hits, misses float64 }

func readCacheOf(edge *process) (c readCache, err error) {
	for name, into := range map[string]*float64{"bytes": &c.bytes, "hits_total": &c.hits, "misses_total": &c.misses} {
		text, err := edge.metric("causeway_read_cache_" + name)
		if err != nil {
			return c, err
		}
		if *into, err = strconv.ParseFloat(text, 64); err != nil {
			return c, err
		}
	}
	return c, nil
}
