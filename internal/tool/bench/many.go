package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"time"
)

const (
	manyTitle      = "Turn, 10,000 active sessions"
	shortTitle     = "Turn in two round trips, 10,000 active sessions"
	crowdedTitle   = "Turn, 10,000 active sessions that do not fit into the cache"
	halfCacheEdge  = productionEdge + ", half of them fit"
	uncachedEdge   = productionEdge + ", no cache"
	manySpanFactor = 3 // long enough for a store to flush and merge its tables
)

// manyPart measures the headline: the turn in production, with many sessions as applications have them. Then the edge
// is restarted with a read cache of half the size that the sessions need, and with none.
func manyPart(ctx context.Context, s *stage) error {
	trials, err := s.turnTrials(ctx, productionEdge, localRedis, localPostgres)
	if err != nil {
		return err
	}
	for _, t := range trials {
		t.talks, t.span = variedTalks(s.size(manySessions)), manySpanFactor*t.span
		if err := t.seed(ctx); err != nil {
			return err
		}
	}
	edge, postgres := trials[0], trials[2]
	if !s.quick { // the records of the seeded messages must not count for the turns
		if _, err := edge.awaitRecords(ctx, 2*time.Minute); err != nil {
			return err
		}
	}
	var short []*trial
	for _, t := range trials {
		same := *t // with the same sessions, but far from those that the other trial has just used
		for i := range same.at {
			same.at[i] = len(t.talks) / 2 / clients * clients
		}
		same.step, short = takeShortTurn, append(short, &same)
	}
	whole, err := s.withFullCache(ctx, slices.Concat(trials, short)...)
	if err != nil {
		return err
	}
	s.addTurns(manyTitle, trials)
	s.addTurns(shortTitle, short)
	s.notes = append(s.notes, fmt.Sprintf("With %s sessions the read cache took %.0f KB for each, and %.0f %% of its look-ups were hits.",
		grouped(float64(len(edge.talks))), whole.Bytes/float64(len(edge.talks))/1e3, whole.share()))

	var crowded []*trial
	postgres.rounds = nil
	for i, name := range []string{halfCacheEdge, uncachedEdge} {
		t := *edge
		t.name, t.rounds, t.peak = name, nil, resident{}
		if name == halfCacheEdge { // a cache that evicts badly shows it only over whole cycles
			t.least = len(t.talks) / clients
		}
		if err := t.restart(ctx, "--limits.read-cache", strconv.Itoa((1-i)*int(whole.Bytes)/2)+"B"); err != nil {
			return err
		}
		cache, err := s.withFullCache(ctx, &t, postgres)
		if err != nil {
			return err
		}
		if crowded = append(crowded, &t); name == halfCacheEdge {
			s.notes = append(s.notes, fmt.Sprintf("When half of them fitted, %.0f %% were hits.", cache.share()))
		}
	}
	s.addSection(crowdedTitle, append(crowded, postgres), localPostgres)
	return nil
}

// plottedCache is the default of a machine with 4 GiB. The largest number of sessions needs more than twice as much.
const plottedCache = "512MiB"

// sessionsPart measures the rate of turns over the number of active sessions, in stores that grow with that number.
func sessionsPart(ctx context.Context, s *stage) error {
	edge, err := s.startEdgeWith(ctx, "--limits.read-cache", plottedCache, "--search", "off")
	if err != nil {
		return err
	}
	trials, err := s.turnTrials(ctx, localPostgres)
	if err != nil {
		return err
	}
	trials = slices.Insert(trials, 0, s.trial(edge.as(plainEdge, edge.dial), "", takeTurn))
	counts := []int{100, 300, 1000, 3000, 10_000, 17_000, 30_000}
	most := s.size(slices.Max(counts))
	for _, t := range trials {
		t.talks = variedTalks(most)
		s.bySessions = append(s.bySessions, sessionsCurve{name: t.name})
	}
	for _, count := range slices.DeleteFunc(counts, func(n int) bool { return n > most }) {
		for _, t := range trials {
			t.talks, t.rounds = t.talks[:count], nil
			if err := t.seed(ctx); err != nil {
				return err
			}
			// A round is shorter than a cycle, and the older sessions are those in the cache.
			rand.Shuffle(count, reflect.Swapper(t.talks))
		}
		if _, err := s.withFullCache(ctx, trials...); err != nil {
			return err
		}
		for i, t := range trials {
			r := t.result()
			s.bySessions[i].points = append(s.bySessions[i].points, sessionsPoint{count, r.rate, r.cost.server})
			fmt.Printf("%s, %d sessions: %s, %v each\n", t.name, count, perSecond(r.rate), r.cost.server)
		}
	}
	return nil
}

// sessionsCurve is what a system's turn came to with several numbers of active sessions.
type sessionsCurve struct {
	name   string
	points []sessionsPoint
}

type sessionsPoint struct {
	sessions  int
	rate      float64
	processor time.Duration
}

// withFullCache reads each session of the first trial once, and then measures all trials. It returns the size of that
// edge's cache, and its look-ups during the measurement.
func (s *stage) withFullCache(ctx context.Context, trials ...*trial) (readCache, error) {
	reads := *trials[0]
	reads.step, reads.talks = talker.read, slices.Clone(reads.talks)
	rand.Shuffle(len(reads.talks), reflect.Swapper(reads.talks)) // those that find room are spread evenly over the cycle
	if err := reads.connected(ctx, func(conns []talker) error {
		_, err := reads.drive(conns, flatOut(0, len(reads.talks)/clients+1))
		return err
	}); err != nil {
		return readCache{}, err
	}
	before, err := reads.cache(ctx)
	if err == nil {
		err = s.alternate(ctx, trials...)
	}
	if err != nil {
		return readCache{}, err
	}
	after, err := reads.cache(ctx)
	return readCache{after.Bytes, after.Hits - before.Hits, after.Misses - before.Misses}, err
}

// readCache has what the status of an edge says about its read cache.
type readCache struct{ Bytes, Hits, Misses float64 }

func (c readCache) share() float64 { return 100 * c.Hits / (c.Hits + c.Misses) }

func (a httpAPI) readCache(ctx context.Context) (readCache, error) {
	var status struct {
		Store struct {
			Cache readCache `json:"read_cache"`
		}
	}
	body, err := a.status(ctx)
	if err == nil {
		err = json.Unmarshal(body, &status)
	}
	return status.Store.Cache, err
}
