package main

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"
)

// questionTalker stores nothing. It refuses a read that does not follow a question.
type questionTalker struct {
	talker
	latest []byte
	reads  []string
}

func (c *questionTalker) write(t *talk, n int) error {
	for range n {
		c.latest = t.next()
	}
	return nil
}

func (c *questionTalker) read(t *talk) error {
	if c.reads = append(c.reads, t.name); !bytes.HasPrefix(c.latest, []byte(`{"role":"user"`)) {
		return fmt.Errorf("a turn of %s begins with %.30s", t.name, c.latest)
	}
	return nil
}

func TestACycleHasOneTurnOfEachSession(t *testing.T) {
	t.Parallel()
	a, b := new(questionTalker), new(questionTalker)
	c := contender{talks: variedTalks(101), conns: []talker{a, b}}
	for i := range c.talks {
		c.talks[i].further = i
		c.talks[i].length = c.talks[i].history()
	}
	took, err := c.turns(t.Context(), c.talks, 0)
	reads := slices.Sorted(slices.Values(append(a.reads, b.reads...)))
	if sessions := len(slices.Compact(reads)); err != nil || len(took) != 101 || len(reads) != 101 || sessions != 101 {
		t.Errorf("%d times of %d turns in %d sessions, %v; want 101 of each", len(took), len(reads), sessions, err)
	}
}

func TestASlowCycleCountsInFull(t *testing.T) {
	t.Parallel()
	c := contender{talks: make([]talk, 100), took: make([]time.Duration, 300), cycles: []time.Duration{time.Second, 8 * time.Second, time.Second}}
	if got := c.speed().rate; got != 30 {
		t.Errorf("300 turns in 10 s have the rate %v", got)
	}
}

func TestAFailedContenderLeavesTheOtherRows(t *testing.T) {
	t.Parallel()
	all := []*contender{{name: productionEdge}, {name: equalPostgres}}
	all[1].try("start", func() error { return errors.New("no server") })
	tryAll(all, "cycle", func(c *contender) error {
		c.busy = tally{usage{5 * time.Second, 2 * time.Second}, 9e6, 30e6}.perTurn(tally{usage{3 * time.Second, time.Second}, 1e6, 5e6}, 1000)
		return nil
	})
	const want = "| system | CPU | core or replica | edge writes | core writes |\n|---|--:|--:|--:|--:|\n" +
		"| edge in production | 2,000 µs | 1,000 µs | 8.0 KB | 25.0 KB |\n"
	if got := new(report).table(costs(costTitle, all, func(c *contender) []costRow { return []costRow{{"", c.busy, 0}} })); got != want {
		t.Errorf("the table is\n%swant\n%s", got, want)
	}
}
