package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
)

// Titles of the sections.
const (
	aloneTitle  = "Turn, one client alone"
	readTitle   = "Read of 50 messages"
	appendTitle = "Append"
	setTitle    = "`SET` of 1,000 keys"
)

// Names of rows.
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
	s.show(sec)
}

func farName(name string) string { return fmt.Sprintf("%s, %d ms away", name, farTrip.Milliseconds()) }

// alonePart measures the turn of one client in one session.
func alonePart(ctx context.Context, s *stage) error {
	systems, err := s.systems(ctx, plainEdge, productionEdge, localRedis, localPostgres)
	if err != nil {
		return err
	}
	production, redis, postgres := systems[1], systems[2], systems[3]
	toRedis, err1 := s.far(ctx, redis.addr)
	toPostgres, err2 := s.far(ctx, postgres.addr)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	redis, postgres = redis.as(farName(localRedis), redisAPI(toRedis).dial), postgres.as(farName(localPostgres), postgresAPI{addr: toPostgres}.dial)
	var trials []*trial
	add := func(on system, do step) {
		trials = append(trials, &trial{system: on, step: do, talks: newTalks(fmt.Sprint("s", len(trials)), 1, false), clients: 1, span: s.span / 3})
	}
	for _, on := range append(systems, postgres) {
		add(on, takeTurn)
	}
	for _, on := range []system{production, redis, postgres} {
		add(on.as(on.name+", two round trips", on.dial), takeShortTurn)
	}
	if err := s.alternate(ctx, trials...); err != nil {
		return err
	}
	sec := section{title: aloneTitle}
	for _, t := range trials {
		r := t.result()
		sec.results = append(sec.results, result{name: r.name, p50: r.p50, p99: r.p99})
	}
	s.show(sec)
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
