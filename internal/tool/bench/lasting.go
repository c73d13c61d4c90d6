package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	speedTitle = "Turns at full speed"
	costTitle  = "Cost of a turn at full speed"
	slowTitle  = "Cost of a turn at human speed"

	withRecords  = ", with search records"
	outsideCache = ", outside the cache"

	// The columns that compare processor times with those of [equalPostgres].
	serverColumn = "server ÷ PostgreSQL"
	bothColumn   = "both ÷ PostgreSQL"
)

const (
	// recordsDue is how long a session must be quiet before a node makes its search records.
	recordsDue = 2 * time.Minute
	// humanPause is the time from one turn of a session to the next, at human speed.
	humanPause = 3 * time.Minute
	// recordTurns is about the number of turns that fill a search record.
	recordTurns = 30
)

// lastingPart measures the headline: the turn in production, with many sessions and all the work that it leaves behind.
// Each system is filled once. If one fails, the others go on.
func lastingPart(ctx context.Context, s *stage) (err error) {
	all := s.contenders(ctx)
	progress("filling each system with %d sessions; nothing is measured yet", s.size(manySessions))
	tryAll(all, "filling", func(c *contender) error { return c.fill(ctx) })
	progress("measuring begins; figures are for one turn, of the server + its core or replica")
	s.fullSpeed(ctx, all)
	s.humanSpeed(ctx, all)
	for _, c := range all {
		err = errors.Join(err, c.failed)
	}
	return err
}

// contenders starts the systems, edges first.
func (s *stage) contenders(ctx context.Context) (all []*contender) {
	names := []string{productionEdge, equalPostgres, localPostgres, localRedis}
	if s.earlier != "" {
		names = slices.Insert(names, 1, earlierEdge)
	}
	for _, name := range names {
		c := &contender{name: name, talks: variedTalks(s.size(manySessions))}
		c.try("start", func() error {
			started, err := s.systems(ctx, name)
			if err == nil {
				c.system = started[0]
			}
			return err
		})
		all, s.stops = append(all, c), append(s.stops, c.hangUp)
		// Only these sessions get records at human speed. What that costs depends on how full a session's last record is.
		early, late := c.slowTalks()
		for i := range late {
			early[i].further = i % (recordTurns + 1) // a prime, and so unrelated to the kind of session
		}
	}
	return all
}

// slowTalks returns the sessions that take a turn at human speed: those before the first search records are due, and those
// after. Together they are half of all, so that several systems at once do not saturate two cores.
func (c *contender) slowTalks() (early, late []talk) {
	all := c.talks[:len(c.talks)/2]
	n := int(time.Duration(len(all)) * recordsDue / humanPause)
	return all[:n], all[n:]
}

// startEarlier starts the edge in production with the binary of -earlier.
func (s *stage) startEarlier(ctx context.Context) (system, error) {
	dir := filepath.Join(s.dir, "earlier")
	version, err := versionOf(ctx, s.earlier)
	if err := errors.Join(err, os.Mkdir(dir, 0o700)); err != nil {
		return system{}, err
	}
	own := &stage{bench: &bench{dir: dir, binary: s.earlier}, dir: dir}
	s.stops = append(s.stops, func() {
		if err := errors.Join(own.clear(), own.ports.Release()); err != nil {
			progress("clear %s: %v", dir, err)
		}
	})
	edge, err := own.startProduction(ctx)
	return edge.as("edge of "+version, edge.dial), err
}

// fill makes the sessions, and waits for the work that follows, which must not count for the turns. It leaves an edge with
// empty caches, and a database with warm ones.
func (c *contender) fill(ctx context.Context) error {
	if err := (&trial{system: c.system, talks: c.talks}).begin(ctx); err != nil {
		return err
	}
	progress("%s has its sessions", c.name)
	if !c.edge {
		if c.tidy != nil {
			if err := c.tidy(ctx); err != nil {
				return err
			}
		}
		_, err := c.cycle(ctx, "warming")
		return err
	}
	if err := until(ctx, idleLimit, func() (bool, error) {
		time.Sleep(time.Second)
		return c.synced(ctx)
	}); err != nil {
		return err
	}
	if _, err := c.awaitRecords(ctx, recordsDue); err != nil {
		return err
	}
	progress("%s has its search records", c.name)
	if err := c.restart(ctx); err != nil {
		return err
	}
	_, err := c.awaitRecords(ctx, 0) // a node checks its store after a start
	return err
}

// fullSpeed measures whole cycles, in which the systems alternate. The first cycle of an edge finds nothing in the cache
// (cold). The further ones leave no session quiet for long enough to get search records (busy). Those follow (indexed).
func (s *stage) fullSpeed(ctx context.Context, all []*contender) {
	edges := slices.DeleteFunc(slices.Clone(all), func(c *contender) bool { return !c.edge })
	latest, longest := map[*contender]time.Time{}, time.Duration(0)
	for _, c := range edges {
		latest[c] = time.Now()
		c.try("first cycle", func() (err error) {
			c.cold, err = c.cycle(ctx, "outside the cache")
			return err
		})
	}
	first, last := map[*contender]tally{}, map[*contender]tally{}
	for round := range s.rounds {
		for _, c := range all {
			what := fmt.Sprintf("cycle %d of %d", round+1, s.rounds)
			c.try(what, func() (err error) {
				if round == 0 {
					c.took, c.cycles, c.peak = nil, nil, resident{}
					if first[c], err = c.tally(); err != nil {
						return err
					}
				}
				if c.edge {
					longest, latest[c] = max(longest, time.Since(latest[c])), time.Now()
				}
				_, err = c.cycle(ctx, what)
				return err
			})
		}
	}
	speeds := section{title: speedTitle}
	for _, c := range all {
		c.try("all cycles", func() (err error) { // with what it did between its cycles
			if last[c], err = c.tally(); err == nil {
				c.busy, speeds.results = last[c].perTurn(first[c], len(c.took)), append(speeds.results, c.speed())
				progress("%s, all cycles: %v", c.name, c.busy)
			}
			return err
		})
	}
	s.show(speeds)
	if longest > recordsDue {
		s.note("A round took %v, so the figures without search records include some.", longest.Round(time.Second))
	}
	progress("waiting for the search records of these turns")
	tryAll(edges, "search records", func(c *contender) error {
		_, err := c.awaitRecords(ctx, time.Until(latest[c].Add(c.cycles[s.rounds-1]+recordsDue)))
		now, failed := c.tally()
		if err = errors.Join(err, failed); err == nil {
			c.indexed = c.busy.plus(now.perTurn(last[c], len(c.took)+len(c.talks))) // they cover the first cycle too
		}
		return err
	})
	s.show(costs(costTitle, all, func(c *contender) []costRow {
		return []costRow{{"", c.busy, 0}, {withRecords, c.indexed, 0}, {outsideCache, c.cold, 0}}
	}))
}

// humanSpeed spreads the turns over humanPause. At first no search records are due (slow). From then on each turn is
// accompanied by the records of an earlier one (slowIndexed). To save time, the systems run at the same time.
func (s *stage) humanSpeed(ctx context.Context, all []*contender) {
	all = slices.DeleteFunc(slices.Clone(all), func(c *contender) bool { return c.core == nil })
	progress("turns at human speed, for %v", humanPause)
	tryAll(all, "human speed", func(c *contender) (err error) {
		if err := c.connect(ctx); err != nil {
			return err
		}
		mark := talk{name: markSession}
		err = c.conns[0].begin(&mark)
		for i := 0; i < len(c.conns) && err == nil; i++ { // an edge soon closes a connection that has made no request
			err = c.conns[i].read(&mark)
		}
		if err != nil {
			return err
		}
		early, late := c.slowTalks()
		paced := func(talks []talk) (tally, error) {
			return c.spentOn(len(talks), func() error {
				_, err := c.turns(ctx, talks, humanPause/time.Duration(len(early)+len(late)))
				return err
			})
		}
		if c.slow, err = paced(early); err != nil {
			return err
		}
		progress("%s, human speed: %v", c.name, c.slow)
		indexed, err := paced(late)
		if err != nil || !c.edge {
			return err
		}
		c.slowIndexed = indexed
		progress("%s, human speed%s: %v", c.name, withRecords, indexed)
		c.hangUp()
		c.server.stop()
		c.recordBytes, err = recordBytes(c.data)
		return err
	})
	s.show(costs(slowTitle, all, func(c *contender) []costRow {
		return []costRow{{"", c.slow, 0}, {withRecords, c.slowIndexed, c.recordBytes}}
	}))
}

// costRow is what one kind of turn cost a contender.
type costRow struct {
	suffix string // of the contender's name
	tally
	recordBytes int64
}

// costs makes a table of the rows that were measured. It compares them with the first row of [equalPostgres].
func costs(title string, all []*contender, rowsOf func(*contender) []costRow) section {
	var equal usage
	if i := slices.IndexFunc(all, func(c *contender) bool { return c.name == equalPostgres }); i >= 0 {
		equal = rowsOf(all[i])[0].usage
	}
	sec := section{title: title}
	for _, c := range all {
		for _, row := range rowsOf(c) {
			if row.server == 0 {
				continue
			}
			r := result{name: c.name + row.suffix, cost: row.usage}
			if equal.server > 0 {
				r.more = []cell{{serverColumn, ratio(float64(row.server), float64(equal.server))},
					{bothColumn, ratio(float64(row.server+row.core), float64(equal.server+equal.core))}}
			}
			r.more = append(r.more, cell{"edge writes", kilobytes(row.written)}, cell{"core writes", kilobytes(row.coreWritten)},
				cell{"search records", kilobytes(row.recordBytes)})
			sec.results = append(sec.results, r)
		}
	}
	return sec
}
