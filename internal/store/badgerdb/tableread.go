package badgerdb

import (
	"bytes"
	"errors"
	"slices"
	"sort"

	"github.com/dgraph-io/badger/v4/y"
)

// VerifyKey verifies, and repairs if necessary, all that Badger reads to look up a key at a version. Call it just before
// the lookup.
func (c *TableCheck) VerifyKey(key []byte, version uint64) error {
	hash := y.Hash(key)
	for {
		err := c.verifyKey(key, hash, version)
		if !errors.Is(err, ErrReadAgain) {
			return err
		}
	}
}

func (c *TableCheck) verifyKey(key []byte, hash uint32, version uint64) error {
	for _, r := range *c.runs.Load() {
		at := r.firstFrom(key)
		if at == len(r) || bytes.Compare(r[at].first, key) > 0 {
			continue
		}
		err := c.withRepair(r[at], func() error {
			return r[at].read(func(m *tableMap) error { return m.verifyKey(key, hash, version) })
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// firstFrom returns the position of the first table that does not end before a key.
func (r run) firstFrom(key []byte) int {
	return sort.Search(len(r), func(i int) bool { return bytes.Compare(r[i].last, key) >= 0 })
}

// firstBehind returns the position of the first table that begins behind a key.
func (r run) firstBehind(key []byte) int {
	return sort.Search(len(r), func(i int) bool { return bytes.Compare(r[i].first, key) > 0 })
}

// ScanCheck follows one of Badger's iterators, and verifies each block that the iterator has passed. How far a step of
// the iterator reads is known only afterwards. So the reader calls [ScanCheck.Reach] after each step, and before it uses
// the result.
type ScanCheck struct {
	check   *TableCheck
	repairs uint64 // the value of TableCheck.repairs before the iterator was opened
	start   []byte // what the iterator seeks, with its version; nil if it begins at an end of all keys
	reverse bool
	runs    []runCheck
}

// runCheck is the position of a [ScanCheck] in one run.
type runCheck struct {
	ahead run    // the tables that are not verified to their ends, in the order of the keys
	block int    // the next one to verify in the present table; noBlock before the scan enters that table
	bound []byte // the key from which on the scan depends on that block or table
}

const noBlock = -1

// Scan describes an iterator for [TableCheck.BeginScan].
type Scan struct {
	Start   []byte // empty for an iterator that is rewound
	Reverse bool
	Version uint64 // of the iterator's transaction
	Since   uint64 // Badger's option SinceTs
}

// BeginScan must be called before the iterator is opened.
func (c *TableCheck) BeginScan(scan Scan) *ScanCheck {
	runs := *c.runs.Load()
	s := &ScanCheck{check: c, repairs: c.repairs.Load(), reverse: scan.Reverse, runs: make([]runCheck, 0, len(runs))}
	if scan.Reverse {
		scan.Version = 0 // Badger then seeks the oldest version
	}
	if len(scan.Start) > 0 && len(runs) > 0 {
		s.start = appendVersioned(make([]byte, 0, len(scan.Start)+versionBytes), scan.Start, scan.Version)
	}
	for _, r := range runs {
		switch {
		case s.start == nil:
		case scan.Reverse:
			r = r[:r.firstBehind(scan.Start)]
		default:
			r = r[r.firstFrom(scan.Start):]
		}
		if scan.Since > 0 {
			r = slices.DeleteFunc(slices.Clone(r), func(t *table) bool { return t.maxVersion < scan.Since })
		}
		if len(r) > 0 {
			s.runs = append(s.runs, runCheck{ahead: r, block: noBlock})
		}
	}
	return s
}

// Reach verifies the blocks from the start of the scan up to a key. A nil key stands for the end of all keys, in the
// scan's direction. Reach returns [ErrReadAgain] if the iterator may have skipped something before the key.
func (s *ScanCheck) Reach(key []byte) error {
	for i := range s.runs {
		r := &s.runs[i]
		for len(r.ahead) > 0 {
			t, bound := s.next(r)
			if key != nil && s.liesBefore(key, bound) {
				break
			}
			err := s.check.withRepair(t, func() error {
				return t.read(func(m *tableMap) error { return s.verifyNext(r, m) })
			})
			if err != nil {
				return err
			}
			if t.repairedSince(s.repairs) {
				return ErrReadAgain
			}
		}
	}
	return nil
}

// next returns the present table of a run, and the key from which on the scan depends on its unverified part.
func (s *ScanCheck) next(r *runCheck) (t *table, bound []byte) {
	t = r.ahead[0]
	bound = t.first
	if s.reverse {
		t = r.ahead[len(r.ahead)-1]
		bound = t.last
	}
	if r.block != noBlock {
		bound = r.bound
	}
	return t, bound
}

// liesBefore reports whether the scan comes to key before it comes to bound.
func (s *ScanCheck) liesBefore(key, bound []byte) bool {
	if s.reverse {
		return bytes.Compare(key, bound) > 0
	}
	return bytes.Compare(key, bound) < 0
}

// verifyNext verifies the next block of a run's present table. It moves the run on only if that succeeds.
func (s *ScanCheck) verifyNext(r *runCheck, m *tableMap) (err error) {
	block := r.block
	if block == noBlock {
		if block, err = s.firstBlock(m); err != nil {
			return err
		}
	}
	if err := m.verifyBlock(block); err != nil {
		return err
	}
	following, border := block+1, block+1 // the first key of the block border lies between the two blocks
	if s.reverse {
		following, border = block-1, block
	}
	switch {
	case following < 0:
		r.ahead, r.block = r.ahead[:len(r.ahead)-1], noBlock
	case following == m.blockCount():
		r.ahead, r.block = r.ahead[1:], noBlock
	default:
		e, err := m.entry(border)
		if err != nil {
			return err
		}
		r.block, r.bound = following, append(r.bound[:0], unversioned(e.first)...)
	}
	return nil
}

// firstBlock returns the block at which the scan enters a table. A seek in reverse can step into the block behind its key.
func (s *ScanCheck) firstBlock(m *tableMap) (block int, err error) {
	switch {
	case s.start != nil:
		block, err = m.seek(s.start)
	case s.reverse:
		block = m.blockCount() - 1
	}
	if s.reverse {
		block = min(block+1, m.blockCount()-1)
	}
	return block, err
}
