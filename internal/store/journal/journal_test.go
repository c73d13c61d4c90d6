package journal_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"iter"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

var errPower = errors.New("the power is cut")

// disk is a file on a disk that writes whole sectors, in any order.
type disk struct {
	content []byte
	random  *rand.Rand
	cut     int // writes until the power is cut
}

const sector = 512

func (d *disk) Reserve(size int64) error {
	if missing := size - int64(len(d.content)); missing > 0 {
		d.content = append(d.content, make([]byte, missing)...)
	}
	return nil
}

func (d *disk) Write(p []byte, at int64) error {
	if d.cut--; d.cut != 0 {
		copy(d.content[at:], p)
		return nil
	}
	for from := at; from < at+int64(len(p)); {
		to := min((from/sector+1)*sector, at+int64(len(p)))
		if d.random.IntN(3) > 0 {
			copy(d.content[from:to], p[from-at:to-at])
		}
		from = to
	}
	return errPower
}

// machine is a store whose database keeps what it has taken, and nothing else.
type machine struct {
	random  *rand.Rand
	files   [2]*disk
	salt    uint64
	journal *journal.Journal
	stored  uint64            // last commit that the database has
	commits map[uint64]string // that were begun, by number
	last    uint64            // that was acknowledged
	full    uint64            // last commit of the file before; the database must have it before a turn
}

func newMachine(seed uint64) *machine {
	m := &machine{random: rand.New(rand.NewPCG(seed, 1)), commits: map[uint64]string{}}
	for i := range m.files {
		m.files[i] = &disk{random: m.random, content: make([]byte, 4<<10)}
	}
	return m
}

// open begins with a new salt, which the database has.
func (m *machine) open() {
	m.salt, m.full = m.random.Uint64(), m.stored
	m.journal = journal.New([2]journal.File{m.files[0], m.files[1]}, m.salt)
	if m.random.IntN(2) == 0 { // some records are written in pieces, and some have the long head
		m.journal.Piece = 1 + m.random.IntN(600)
		m.journal.LongFrom(m.random.Int64N(1500))
	}
}

func (m *machine) draw() []kv.Write {
	writes := make([]kv.Write, 1+m.random.IntN(5))
	for i := range writes {
		w := kv.Write{Key: fmt.Sprint("key ", i, m.random.IntN(20)), Deleted: m.random.IntN(4) == 0}
		if !w.Deleted {
			w.Value = bytes.Repeat([]byte{byte(m.random.Uint32())}, m.random.IntN(400))
		}
		writes[i] = w
	}
	return writes
}

// text is a commit as something to compare.
func text(writes iter.Seq[kv.Write]) string {
	var all strings.Builder
	for w := range writes {
		fmt.Fprintf(&all, "%q %v %d ", w.Key, w.Deleted, len(w.Value))
		all.Write(w.Value)
	}
	return all.String()
}

// run commits until the power is cut.
func (m *machine) run(t *testing.T) {
	m.files[m.random.IntN(2)].cut = 1 + m.random.IntN(40)
	for range 200 {
		switch m.random.IntN(8) {
		case 0:
			m.stored = max(m.stored, m.full)
		case 1:
			if m.stored >= m.full {
				m.full = m.last
				m.journal.Turn()
			}
		}
		writes := m.draw()
		if err := m.journal.Prepare(m.last+1, slices.Values(writes)); err != nil {
			t.Fatal(err)
		}
		m.commits[m.last+1] = text(slices.Values(writes))
		if m.journal.Write() != nil {
			return
		}
		m.last++
	}
}

// read is what a start finds: all that was acknowledged, and perhaps one commit more.
func (m *machine) read(t *testing.T, seed uint64) {
	found, last := journal.Read([2][]byte{m.files[0].content, m.files[1].content}, m.salt, m.stored)
	next := m.stored
	for _, r := range found {
		if next++; r.Number != next || text(r.Writes()) != m.commits[next] {
			t.Fatalf("seed %d: commit %d is another one", seed, next)
		}
	}
	if next < m.last || next > m.last+1 || last != next {
		t.Fatalf("seed %d: found %d to %d, the highest %d, and %d were acknowledged", seed, m.stored+1, next, last, m.last)
	}
	m.last, m.stored = next, next
}

// cuts is how many clusters of cuts the tests below try.
func cuts(t *testing.T) uint64 {
	n, err := strconv.ParseUint(os.Getenv("CAUSEWAY_STORE_ROUNDS"), 10, 64)
	if err != nil {
		return 500
	}
	t.Logf("%d seeds", 20*n)
	return 20 * n
}

// What was acknowledged before the power was cut is there afterwards, whole and in order, also when
// it is cut again and again.
func TestPowerCut(t *testing.T) {
	t.Parallel()
	first := need.Seed(t)
	for seed, end := first, first+cuts(t); seed < end; seed++ {
		m := newMachine(seed)
		for range 6 {
			m.open()
			m.run(t)
			m.read(t, seed)
		}
	}
}

// After a flipped bit every commit that is found is the right one, and all that are missing are
// missed: by the number that Read gives, or as they are the last ones.
func TestBitFlip(t *testing.T) {
	t.Parallel()
	first := need.Seed(t)
	for seed, end := first, first+cuts(t); seed < end; seed++ {
		m := newMachine(seed)
		m.open()
		m.run(t)
		d := m.files[m.random.IntN(2)]
		d.content[m.random.IntN(len(d.content))] ^= 1 << m.random.IntN(8)
		found, last := journal.Read([2][]byte{m.files[0].content, m.files[1].content}, m.salt, m.stored)
		next := m.stored
		for _, r := range found {
			if next++; r.Number != next || text(r.Writes()) != m.commits[next] {
				t.Fatalf("seed %d: commit %d is another one", seed, next)
			}
		}
		if next+1 < m.last && last <= next {
			t.Fatalf("seed %d: %d of %d commits are there, and nothing says so", seed, next, m.last)
		}
	}
}

// What users write cannot pass for a commit, nor can what another opening wrote.
func TestSalt(t *testing.T) {
	t.Parallel()
	m := newMachine(1)
	m.open()
	if err := errors.Join(m.journal.Prepare(7, slices.Values(m.draw())), m.journal.Write()); err != nil {
		t.Fatal(err)
	}
	contents := [2][]byte{m.files[0].content, m.files[1].content}
	if found, last := journal.Read(contents, m.salt, 6); len(found) != 1 || last != 7 {
		t.Errorf("Read = %d commits, %d, want commit 7", len(found), last)
	}
	if found, last := journal.Read(contents, m.salt+1, 6); len(found) != 0 || last != 6 {
		t.Errorf("Read with another salt = %d commits, %d, want none", len(found), last)
	}
}

// A start takes time in proportion to the files, also when what users wrote looks like a record at every place: this test
// would not end before its time is up if each of them was summed.
func TestRecordsOfUsers(t *testing.T) {
	t.Parallel()
	var head []byte // of a record of 16 MiB with a high number, wherever one begins to read
	for range 8 {
		head = binary.LittleEndian.AppendUint32(head, 16<<20)
	}
	content := bytes.Repeat(head, 1<<20)
	if found, last := journal.Read([2][]byte{content, content}, 1, 6); len(found) != 0 || last != 6 {
		t.Errorf("Read = %d commits, %d, want none", len(found), last)
	}
}

// A journal whose records have one checksum is read whole after an upgrade, also from the second file on.
func TestFormerLayout(t *testing.T) {
	t.Parallel()
	const salt = 7
	record := func(number uint64) []byte {
		b := make([]byte, 16)
		b = append(b, 1<<1, 'k', 1, byte(number)) // k = number
		binary.LittleEndian.PutUint32(b[4:], 4)
		binary.LittleEndian.PutUint64(b[8:], number)
		seed := binary.LittleEndian.AppendUint64(nil, salt)
		binary.LittleEndian.PutUint32(b, crc32.Checksum(append(seed, b[4:]...), crc32.MakeTable(crc32.Castagnoli)))
		return append(b, 0, 0, 0, 0)
	}
	older := append(slices.Concat(record(3), record(4)), make([]byte, 512)...)
	newer := append(slices.Concat(record(5), record(6), record(7)), make([]byte, 512)...)
	for _, contents := range [][2][]byte{{older, newer}, {newer, older}} {
		found, last := journal.Read(contents, salt, 3)
		if len(found) != 4 || last != 7 {
			t.Fatalf("Read = %d commits, %d, want commits 4 to 7", len(found), last)
		}
		for i, r := range found {
			for w := range r.Writes() {
				if r.Number != uint64(i+4) || w.Key != "k" || !bytes.Equal(w.Value, []byte{byte(r.Number)}) {
					t.Errorf("commit %d writes %s = %v", r.Number, w.Key, w.Value)
				}
			}
		}
	}
}
