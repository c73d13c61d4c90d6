package health_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/sync/health"
)

// status counts as a node does, and returns the spaces that it has read.
func status(c *health.Census, spaces []health.SpaceOps, feeds int) (read []string) {
	for _, s := range c.Begin(spaces) {
		if !c.MayRead() {
			break
		}
		c.Read(feeds)
		c.Note(s, health.Origins{All: feeds})
		read = append(read, s.Space)
	}
	return read
}

func TestSmallNodeCountsWhatHasChanged(t *testing.T) {
	t.Parallel()
	var c health.Census
	spaces := []health.SpaceOps{{Space: "a", Ops: 40}, {Space: "b", Ops: 90}}
	check := func(when string, want ...string) {
		t.Helper()
		if got := status(&c, spaces, 35); !slices.Equal(got, want) {
			t.Errorf("%s the status reads %v, want %v", when, got, want)
		}
	}
	check("at first", "b", "a")
	check("without a change")
	spaces[0].Ops++
	check("after an op", "a")
	c.Note(spaces[1], health.Origins{Unsure: true})
	check("after an unsure count", "b")
	spaces = spaces[:1]
	check("after a deletion")
	if a, b := c.Of("a").All, c.Of("b").All; a != 35 || b != 0 {
		t.Errorf("origins of a, and of the deleted b = %d, %d, want 35, 0", a, b)
	}
}

// Although all spaces keep changing, each gets its turn, and a status reads few feeds on average.
func TestSpacesOfALargeNodeTakeTurns(t *testing.T) {
	t.Parallel()
	for _, feeds := range []int{700, 10 * health.CensusFeeds} {
		var c health.Census
		spaces := make([]health.SpaceOps, 100)
		calls := 2 * len(spaces) * feeds / health.CensusFeeds
		turns, read := map[string]int{}, 0
		for call := range calls {
			for i := range spaces {
				spaces[i] = health.SpaceOps{Space: fmt.Sprint("shop-", i), Ops: uint64((call + 1) * (i + 1))}
			}
			for _, space := range status(&c, spaces, feeds) {
				turns[space]++
				read += feeds
			}
		}
		if len(turns) != len(spaces) || read > calls*health.CensusFeeds+feeds {
			t.Errorf("%d feeds in a space: %d calls have counted %d of %d spaces, and read %d feeds", feeds, calls, len(turns), len(spaces), read)
		}
	}
}
