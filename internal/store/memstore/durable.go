package memstore

import (
	"bytes"
	"fmt"
	"iter"
	"math/rand/v2"
	"slices"

	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// The sizes of package store, shrunk so that short runs turn the journal and make large commits.
const (
	tableBytes = 32 << 10 // [kv.Size.Memory] of the commits in one file of the journal
	largeBytes = 6 << 10  // of a commit that the database takes in parts
	pieceBytes = 1 << 10  // see [journal.Journal.Piece]
)

// durable is what makes commits survive a crash: the real journal on simulated files, and how far the database behind
// it has come. The database itself is the records of [Mem] with the commits of both tables undone.
type durable struct {
	files   [2]file
	fault   syncFault
	random  *rand.Rand // for what is decided between crashes; each crash seeds it anew
	journal *journal.Journal
	salt    uint64
	marks   journal.Marks

	flushing table     // is on its way to the database
	active   table     // takes the next commit
	doubtful *kv.Batch // the commit whose sync failed
	stopping bool      // see [Mem.Stop]
}

// table is the commits in one file of the journal.
type table struct {
	undo  [][]change // for each commit
	bytes int64
	large bool // it is one large commit
}

// open begins a journal behind a database that has all commits.
func (m *Mem) open(seed uint64) {
	m.random = rand.New(rand.NewPCG(seed, m.commits))
	m.fault = syncFault{random: m.random}
	m.files[0].fault, m.files[1].fault = &m.fault, &m.fault
	m.salt = journal.NewSalt(m.random.Uint64())
	m.journal = journal.New([2]journal.File{&m.files[0], &m.files[1]}, m.salt)
	m.journal.Piece = pieceBytes
	m.doubtful, m.stopping, m.full, m.failed = nil, false, false, false
	m.flushAll(m.salt)
}

// stored notes that the database has the commits up to a number, and the salt of those that follow.
func (m *Mem) stored(number, salt uint64) {
	m.marks = journal.Marks{Commit: number, Journal: journal.Stamp(number, salt)}
}

// flushAll has the database take both tables.
func (m *Mem) flushAll(salt uint64) {
	m.flushing, m.active = table{}, table{}
	m.stored(m.commits, salt)
}

// turn begins the other file of the journal, once the database has what is in that file.
func (m *Mem) turn() {
	if len(m.active.undo) == 0 {
		return
	}
	m.stored(m.commits-uint64(len(m.active.undo)), m.salt)
	m.flushing, m.active = m.active, table{}
	m.journal.Turn()
}

// commit makes a batch durable, and then shows it to readers.
func (m *Mem) commit(b *kv.Batch) error {
	size := b.Size().Memory()
	large := size > largeBytes
	if large || m.active.bytes+size > tableBytes {
		m.turn()
	}
	if err := m.journal.Prepare(m.commits+1, b.All()); err != nil {
		return err
	}
	err := m.journal.Write()
	if err == nil {
		err = m.fault.err // the disk has it all, and reports an error nevertheless
	}
	if err != nil {
		m.failed, m.doubtful = true, b
		return fmt.Errorf("%w: %w", ErrFailed, err)
	}
	m.apply(b.All())
	m.high = m.commits
	if m.active.bytes += size; large {
		m.active.large = true
		m.turn()
	}
	return nil
}

// apply shows a commit to readers.
func (m *Mem) apply(writes iter.Seq[kv.Write]) {
	undo := make([]change, 0, 16)
	for w := range writes {
		undo = append(undo, change{key: w.Key, before: m.set(w.Key, recordOf(w))})
	}
	m.active.undo = append(m.active.undo, undo)
	m.commits++
}

// Stop makes the next [Mem.Crash] an orderly stop: the database takes all commits first, unless the store has failed.
func (m *Mem) Stop() { m.stopping = true }

// Crash cuts the power and opens the store again. Of a write whose sync failed, the disk keeps any sectors. The
// database loses what it had not taken, and the journal's recovery has to bring that back. What was injected is over.
//
// An error says that the recovery was wrong: the store must have exactly the commits that were answered, and perhaps
// the whole of the one that failed.
func (m *Mem) Crash(random *rand.Rand) error {
	random = rand.New(rand.NewPCG(random.Uint64(), 0)) // the caller's later draws do not depend on the journal's content
	if m.stopping && !m.failed {
		m.flushAll(journal.ClosedSalt)
	}
	answered, want := m.commits, m.latest()
	m.files[0].crash(random)
	m.files[1].crash(random)
	m.fallBack(random)
	err := m.recover(random)
	if m.doubtful != nil && m.commits == answered+1 {
		answered++
		for w := range m.doubtful.All() {
			want = append(want, change{w.Key, recordOf(w)})
		}
	}
	if err == nil {
		err = m.verify(answered, want)
	}
	m.open(random.Uint64())
	m.judge()
	return err
}

// latest returns the records that a crash puts at risk, as they are now.
func (m *Mem) latest() (list []change) {
	for _, undo := range slices.Concat(m.flushing.undo, m.active.undo) {
		for _, c := range undo {
			list = append(list, change{c.key, m.records[c.key]})
		}
	}
	if m.doubtful != nil {
		for w := range m.doubtful.All() {
			list = append(list, change{w.Key, m.records[w.Key]})
		}
	}
	return list
}

// verify compares the store with the number of commits and the records that it should have. Of two records with one
// key, the later one counts.
func (m *Mem) verify(commits uint64, want []change) error {
	if m.commits != commits {
		return fmt.Errorf("the store has %d commits after a crash, want %d", m.commits, commits)
	}
	seen := make(map[string]bool, len(want))
	for _, c := range slices.Backward(want) {
		if !seen[c.key] && !bytes.Equal(m.records[c.key].bytes, c.before.bytes) {
			return fmt.Errorf("after a crash the record %q is not what commit %d left", c.key, commits)
		}
		seen[c.key] = true
	}
	return nil
}

// fallBack leaves only what the database has. That may include the full table, or some parts of it if it is large.
func (m *Mem) fallBack(random *rand.Rand) {
	m.revert(m.active.undo)
	switch taken := random.IntN(3); {
	case len(m.flushing.undo) == 0:
	case taken == 0:
		m.stored(m.commits, m.salt)
	case taken == 1 && m.flushing.large:
		undo := m.flushing.undo[0]
		m.marks.Partial = journal.Stamp(m.commits, m.salt)
		m.revert([][]change{undo[random.IntN(len(undo)):]})
	default:
		m.revert(m.flushing.undo)
	}
}

// revert undoes the latest commits.
func (m *Mem) revert(commits [][]change) {
	for _, undo := range slices.Backward(commits) {
		for _, c := range undo {
			m.set(c.key, c.before)
		}
		m.commits--
	}
}

// recover has the database take what the journal finds. Some starts crash before they have replayed all of it.
func (m *Mem) recover(random *rand.Rand) error {
	for {
		found, last, err := m.marks.Recover([2][]byte{m.files[0].content, m.files[1].content})
		if err != nil {
			return err
		}
		m.high = max(m.high, last)
		replayed := len(found)
		if replayed > 1 && random.IntN(4) == 0 {
			replayed = 1 + random.IntN(replayed-1)
		}
		for _, r := range found[:replayed] {
			m.apply(r.Writes())
		}
		if replayed == len(found) {
			return nil
		}
		m.stored(m.commits, m.marks.Salt())
	}
}
