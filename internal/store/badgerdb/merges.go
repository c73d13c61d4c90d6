package badgerdb

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// A merge that meets a damaged block leaves out the rest of that table, and its result has good checksums. So the tables
// of a merge are verified twice:
//   - before the merge, when damage can simply be repaired;
//   - after the merge has read them, and before Badger replaces them. Badger's log tells when that is.
//
// Badger does not say which tables it merges. But only one merge runs at a time, so they follow from the levels.

// mergeState describes the next merge, or the one under way. It changes only between two merges.
type mergeState struct {
	repairs  uint64   // the value of TableCheck.repairs after the tables were verified
	forced   bool     // Badger merges level 0, however few tables it has, as it does to close or to drop prefixes
	prefixes [][]byte // of a drop, which also rewrites the tables that have them
}

// prepareMerge verifies and repairs the tables of the merge that Badger is about to begin.
func (c *TableCheck) prepareMerge(next mergeState) error {
	if c == nil {
		return nil
	}
	c.merge = next
	inputs, err := c.mergeInputs()
	for _, t := range slices.Concat(*c.runs.Load()...) {
		t.confirmed.Store(false)
	}
	for _, t := range inputs {
		err = cmp.Or(err, c.verifyWhole(t, atOnce))
	}
	c.merge.repairs = c.repairs.Load()
	return err
}

// confirmMerge is called by Badger's log, in a goroutine of a merge, when that goroutine has read its part of the tables.
//
// If a table was damaged meanwhile, the result may lack records. Badger has no way to cancel a merge, so confirmMerge fails
// the store and never returns. The manifest still names the old tables, and the next start goes on with those.
func (c *TableCheck) confirmMerge() {
	if c == nil {
		return
	}
	err := c.verifyMerged()
	for ; disk.Passing(err); err = c.verifyMerged() {
		time.Sleep(RoomRetry)
	}
	if err != nil {
		c.db.cfg.Fail(err)
		select {}
	}
}

func (c *TableCheck) verifyMerged() error {
	inputs, err := c.mergeInputs()
	if err != nil {
		return err
	}
	for _, t := range inputs {
		if err := c.verifyWhole(t, atOnce); err != nil {
			return err
		}
		if t.repairedSince(c.merge.repairs) {
			return fmt.Errorf("%s was damaged during a merge; it is repaired, and the merge is given up", t.path)
		}
		t.confirmed.Store(true)
	}
	return nil
}

// mergeInputs returns the tables that the merge reads, and perhaps some more.
func (c *TableCheck) mergeInputs() (inputs []*table, err error) {
	if err := c.list(); err != nil {
		return nil, err
	}
	levels := c.db.Levels()
	byLevel := make([]run, len(levels))
	for _, r := range *c.runs.Load() {
		byLevel[r[0].level] = append(byLevel[r[0].level], r...)
	}
	sources := []int{0}
	if !c.merge.forced {
		sources = c.db.levelsToMerge(levels)
	}
	for _, level := range sources {
		if level == 0 {
			inputs = slices.Concat(inputs, byLevel[0], byLevel[baseLevel(levels)])
		} else {
			inputs = append(inputs, oldestWithOverlaps(byLevel[level], byLevel[level+1])...)
		}
	}
	for _, t := range slices.Concat(byLevel[1:]...) {
		if slices.ContainsFunc(c.merge.prefixes, t.mayHavePrefix) && !slices.Contains(inputs, t) {
			inputs = append(inputs, t)
		}
	}
	return inputs, nil
}

func (t *table) mayHavePrefix(prefix []byte) bool {
	return bytes.Compare(prefix, t.last) <= 0 && bytes.Compare(t.first[:min(len(t.first), len(prefix))], prefix) <= 0 ||
		bytes.HasPrefix(prefix, t.last) // Badger compares the prefix with keys that end with their versions
}

// oldestWithOverlaps returns the tables that Badger merges out of a level: the one with the oldest writes, and those of the
// next level that overlap it. If several are as old, it returns all of them.
func oldestWithOverlaps(level, below run) (inputs []*table) {
	if len(level) == 0 {
		return nil
	}
	oldest := slices.MinFunc(level, func(a, b *table) int { return cmp.Compare(a.maxVersion, b.maxVersion) }).maxVersion
	for _, t := range level {
		if t.maxVersion == oldest {
			inputs = append(append(inputs, t), below[below.firstFrom(t.first):below.firstBehind(t.last)]...)
		}
	}
	return inputs
}

// baseLevel returns the level into which Badger merges level 0.
func baseLevel(levels []badger.LevelInfo) int {
	return slices.IndexFunc(levels, func(l badger.LevelInfo) bool { return l.IsBaseLevel })
}

// levelsToMerge returns the level out of which Badger merges next, or nothing if no level is too full. Level 0 can grow
// after Badger has chosen. So if level 0 is the most urgent one, the result also has the runner-up.
//
// Source: pickCompactLevels in Badger's levels.go. The scores in LevelInfo are of no use, because they count a merge as
// running until its compactor has left the log's hook.
func (db *DB) levelsToMerge(levels []badger.LevelInfo) (sources []int) {
	fullness := func(level int) float64 {
		if level == 0 {
			return float64(levels[0].NumTables) / float64(db.Opts().NumLevelZeroTables)
		}
		return float64(levels[level].Size) / float64(levels[level].TargetSize)
	}
	urgency := func(level, below int) float64 {
		if fullness(level) < 1 {
			return 0
		}
		return fullness(level) / max(fullness(below), 0.01)
	}
	base, highest := baseLevel(levels), 1.0
	for level := base; level < len(levels)-1; level++ {
		highest = max(highest, urgency(level, level+1))
	}
	for level := base; level < len(levels)-1; level++ {
		if urgency(level, level+1) == highest {
			sources = append(sources, level)
		}
	}
	if urgency(0, base) >= highest {
		sources = append(sources, 0)
	}
	return sources
}
