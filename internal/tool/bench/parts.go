package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Titles of the sections that the goals and the headline refer to.
const (
	turnTitle   = "Turn"
	aloneTitle  = "Turn, one client alone"
	readTitle   = "Read of 50 messages"
	appendTitle = "Append"
	setTitle    = "`SET` of 1,000 keys"
)

// Names of the rows that the goals refer to.
const (
	openAIView  = "edge, `for=openai`"
	briefAppend = "edge, `brief=true`"
)

const (
	manyKeys  = 1000
	batchSize = 16
)

// turnTrials starts systems, and gives a trial of the turn for each.
func (s *stage) turnTrials(ctx context.Context, names ...string) ([]*trial, error) {
	systems, err := s.systems(ctx, names...)
	var trials []*trial
	for _, on := range systems {
		trials = append(trials, s.trial(on, "s", takeTurn))
	}
	return trials, err
}

// addSection adds trials to the table. The rates of edges are compared with those of the rows named beside.
func (s *stage) addSection(title string, trials []*trial, beside ...string) {
	sec := section{title: title}
	for _, t := range trials {
		if t.edge {
			sec.results = append(sec.results, t.result(beside...))
		} else {
			sec.results = append(sec.results, t.result())
		}
	}
	s.sections = append(s.sections, sec)
}

// addTurns adds trials of the turn to the table, with the memory of the edges.
func (s *stage) addTurns(title string, trials []*trial) {
	s.addSection(title, trials, localRedis, localPostgres)
	for i, t := range trials {
		if t.edge {
			s.sections[len(s.sections)-1].results[i].peak = t.peak
		}
	}
}

// turnPart measures the turn in every system.
func turnPart(ctx context.Context, s *stage) error {
	trials, err := s.turnTrials(ctx, plainEdge, productionEdge, localRedis, localPostgres)
	if err != nil {
		return err
	}
	production, farRedis, farPostgres := trials[1], *trials[2], *trials[3] // the same sessions
	toRedis, err1 := s.far(ctx, farRedis.addr)
	toPostgres, err2 := s.far(ctx, farPostgres.addr)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	farRedis.system = farRedis.as(farName(localRedis), redisAPI(toRedis).dial)
	farPostgres.system = farPostgres.as(farName(localPostgres), postgresAPI(toPostgres).dial)
	for _, t := range trials {
		t.span *= 2 // long enough for a store to flush and compact
	}
	trials = append(trials, &farRedis, &farPostgres)
	if err := s.alternate(ctx, trials...); err != nil {
		return err
	}
	s.addTurns(turnTitle, trials)
	s.notes = append(s.notes, fmt.Sprintf("After %v of turns at full speed, the %s and its core were in sync and idle within %.1f s.",
		production.span, productionEdge, medianRound(production.rounds, func(o outcome) time.Duration { return o.tail }).Seconds()))
	return nil
}

func farName(name string) string { return fmt.Sprintf("%s, %d ms away", name, farTrip.Milliseconds()) }

// alonePart measures the turn of one client in one session.
func alonePart(ctx context.Context, s *stage) error {
	trials, err := s.turnTrials(ctx, plainEdge, productionEdge, localRedis, localPostgres)
	if err != nil {
		return err
	}
	for _, t := range trials {
		t.clients, t.talks, t.span = 1, t.talks[:1], t.span/2
	}
	if err := s.alternate(ctx, trials...); err != nil {
		return err
	}
	s.addSection(aloneTitle, trials, localRedis, localPostgres)
	return nil
}

// readPart measures reads of sessions that do not change. Each kind of read has an edge of its own, so that no cache
// holds what another kind left there.
func readPart(ctx context.Context, s *stage) error {
	var trials []*trial
	for _, v := range []struct {
		name, view string
		tools      bool
	}{
		{openAIView, viewFor("openai"), false},
		{"edge, `for=responses`", viewFor("responses"), false},
		{"edge, `for=anthropic`", viewFor("anthropic"), false},
		{"edge, `for=gemini`", viewFor("gemini"), false},
		{"edge, `for=openai&tokens=8000`", "for=openai&tokens=8000", false},
		{openAIView + ", a tool call in each turn", viewFor("openai"), true},
	} {
		edge, err := s.startEdge(ctx)
		if err != nil {
			return err
		}
		t := s.trial(edge.as(v.name, httpAPI{host: edge.server.host(), view: v.view}.dial), "", talker.read)
		t.talks = newTalks("s", activeSessions, v.tools)
		trials = append(trials, t)
	}
	systems, err := s.systems(ctx, plainEdge, localRedis, localPostgres)
	if err != nil {
		return err
	}
	systems[0] = systems[0].as("edge, `LRANGE`", redisAPI(systems[0].addr).dial)
	for _, on := range systems {
		trials = append(trials, s.trial(on, "s", talker.read))
	}
	for _, t := range trials {
		t.span = t.span * 2 / 3 // reads wait for no disk, and vary less
	}
	if err := s.alternate(ctx, trials...); err != nil {
		return err
	}
	s.addSection(readTitle, trials, localRedis, localPostgres)
	return nil
}

// writePart measures durable writes.
func writePart(ctx context.Context, s *stage) error {
	systems, err := s.systems(ctx, plainEdge, bareHandler, localRedis, localPostgres)
	if err != nil {
		return err
	}
	edge, bare, redis, postgres := systems[0], systems[1], systems[2], systems[3]
	appends := []*trial{
		s.trial(edge.as(plainEdge, httpAPI{host: edge.server.host(), echo: true}.dial), "echo", appending(1)),
	}
	for _, on := range []system{edge.as(briefAppend, edge.dial), bare, redis, postgres} {
		appends = append(appends, s.trial(on, "s", appending(1)))
	}
	var sets, batches []*trial
	for _, on := range []system{edge, redis} {
		set := s.trial(on.as(on.name, redisAPI(on.addr).dialKeys), "", appending(1))
		set.talks = newTalks("key", manyKeys, false)
		batch := s.trial(on, "batch", appending(batchSize))
		batch.span /= 2
		sets, batches = append(sets, set), append(batches, batch)
	}
	// Batches come last, because they leave much larger stores.
	for _, trials := range [][]*trial{slices.Concat(appends, sets), batches} {
		if err := s.alternate(ctx, trials...); err != nil {
			return err
		}
	}
	s.addSection(appendTitle, appends, bareHandler, localRedis, localPostgres)
	s.addSection(fmt.Sprintf("Append of %d messages in one call", batchSize), batches, localRedis)
	s.addSection(setTitle, sets, localRedis)
	return nil
}
