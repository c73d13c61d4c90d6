package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
)

// largeKeys take several transactions of Badger, and more than a file of the journal.
const largeKeys = 20_000

// writeLarge gives all keys one value.
func writeLarge(round int) func(session.Tx) error {
	return func(tx session.Tx) (err error) {
		for i := 0; i < largeKeys && err == nil; i++ {
			err = tx.Put(fmt.Appendf(nil, "k/%06d", i), fmt.Appendf(nil, "%0100d", round))
		}
		return err
	}
}

// countLarge returns how many keys there are, and fails the test if their values differ.
func countLarge(t *testing.T, s *Store) (found int) {
	t.Helper()
	err := s.View(func(r session.Reader) error {
		var value []byte
		for e, err := range r.Scan([]byte("k/"), nil, false) {
			if err != nil {
				return err
			}
			if found++; found > 1 && !slices.Equal(e.Value, value) {
				return fmt.Errorf("%s is of another commit than the key before it", e.Key)
			}
			value = e.Value
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
	return found
}

func openLarge(t *testing.T, o Options) *Store {
	t.Helper()
	s, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

// runLarge runs the committer until stop is called or the test ends.
func runLarge(t *testing.T, s *Store) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ran := make(chan error, 1)
	go func() { ran <- s.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ran; err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)
	return stop
}

func largeOptions(t *testing.T) Options {
	o := DefaultOptions(t.TempDir())
	o.ReserveBytes = 0
	return o
}

// endInLargeCommit leaves a store whose journal has a large commit, of which Badger has taken so many transactions.
// It returns false if that was the whole commit.
func endInLargeCommit(t *testing.T, o Options, transactions int) bool {
	t.Helper()
	s := openLarge(t, o)
	b := kv.NewBatch(nil, s.limits.threshold)
	if err := errors.Join(writeLarge(1)(b), s.prepare(1, b, true), s.write(1, b)); err != nil {
		t.Fatal(err)
	}
	crash := errors.New("crash")
	err := s.store(s.active, s.salt, func(bytes int) error {
		if transactions--; transactions < 0 {
			return crash
		}
		return s.db().MakeRoom(bytes)
	})
	if err != nil && !errors.Is(err, crash) {
		t.Fatal(err)
	}
	if cause := s.fail(crash); !errors.Is(cause, crash) { // a store that has failed writes nothing more when it is closed
		t.Fatal(cause)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return err != nil
}

// Badger takes a large commit in several transactions. A store that ends before any of them has the whole commit when
// it is opened again.
//
//test:norace fills a large store
func TestALargeCommitSurvivesAnEndBetweenItsTransactions(t *testing.T) {
	t.Parallel()
	transactions := 0
	for more := true; more; transactions++ {
		o := largeOptions(t)
		more = endInLargeCommit(t, o, transactions)
		for range 2 { // from the journal, then from Badger alone
			s := openLarge(t, o)
			marks, err := s.readMarks()
			if found := countLarge(t, s); found != largeKeys || s.Lost() != nil || marks.Partial != nil {
				t.Errorf("after %d transactions: %d keys, loss %v, marks %+v", transactions, found, s.Lost(), marks)
			}
			if err := errors.Join(err, s.Close()); err != nil {
				t.Fatal(err)
			}
		}
	}
	if transactions < 4 {
		t.Errorf("the commit took only %d transactions", transactions-1)
	}
}

// A store never opens with half a commit, also if the journal was damaged.
func TestHalfACommitIsDamage(t *testing.T) {
	t.Parallel()
	o := largeOptions(t)
	endInLargeCommit(t, o, 1)
	if err := os.Truncate(filepath.Join(o.Dir, "journal-1"), tableEdgeBytes); err != nil {
		t.Fatal(err)
	}
	s, err := Open(o)
	if err == nil {
		t.Errorf("the store opens with %d of %d keys", countLarge(t, s), largeKeys)
		err = s.Close()
	}
	if _, ok := errors.AsType[*disk.DamageError](err); !ok {
		t.Errorf("Open = %v, want a DamageError", err)
	}
}

// Readers and scrubs see a large commit whole or not at all, among ordinary commits. Afterwards the journal has its
// usual size again.
func TestReadersSeeALargeCommitWhole(t *testing.T) {
	t.Parallel()
	o := largeOptions(t)
	s := openLarge(t, o)
	stop := runLarge(t, s)
	var done atomic.Bool
	var others sync.WaitGroup
	others.Go(func() {
		for !done.Load() {
			if found := countLarge(t, s); found != 0 && found != largeKeys {
				t.Errorf("a reader sees %d of %d keys", found, largeKeys)
			}
			if _, err := s.Scrub(t.Context(), nil, func(c *session.CorruptError) { t.Error(c) }); err != nil {
				t.Error(err)
			}
		}
	})
	others.Go(func() {
		for !done.Load() {
			if err := s.Update(t.Context(), Intake, func(tx session.Tx) error { return tx.Put([]byte("other"), nil) }); err != nil {
				t.Error(err)
			}
		}
	})
	for round := range 3 {
		if err := s.Update(t.Context(), Bulk, writeLarge(round)); err != nil {
			t.Error(err)
		}
	}
	done.Store(true)
	others.Wait()
	stop()
	if err := s.flushed(); err != nil {
		t.Fatal(err)
	}
	for _, f := range s.files {
		if info, err := f.file.Stat(); err != nil || info.Size() != tableEdgeBytes {
			t.Errorf("a file of the journal after the commits: %+v, %v", info, err)
		}
	}
}

// An orderly stop leaves nothing in the journal, however long a large commit takes.
func TestAStopWaitsForALargeCommit(t *testing.T) {
	t.Parallel()
	s := openLarge(t, largeOptions(t))
	if err := s.Prepare(writeLarge(1)); err != nil {
		t.Fatal(err)
	}
	s.opt.closeMax = time.Microsecond
	for !s.awaitEnd(s.flushing.ended) {
		if s.lengthy.Load() > 0 {
			t.Fatal("a stop gives up while Badger takes a large commit")
		}
	}
	s.opt.closeMax = time.Hour
	s.settle()
	s.closing = make(chan struct{}) // for Close
	if marks, err := s.readMarks(); err != nil || marks.Foreign() || marks.Salt() != journal.ClosedSalt || marks.Partial != nil {
		t.Errorf("after the stop Badger has %+v, %v", marks, err)
	}
}

// A large commit that would not leave half the reserve is refused before anything is written.
func TestALargeCommitNeedsRoom(t *testing.T) {
	t.Parallel()
	var free, addresses atomic.Uint64
	o := largeOptions(t)
	o.ReserveBytes, o.Free = 2<<20, func() (uint64, error) { return free.Load(), nil }
	s := openLarge(t, o)
	s.space.addresses = func() (uint64, error) { return addresses.Load(), nil }
	runLarge(t, s)
	for _, c := range []struct {
		free, addresses uint64
		want            error
		keys            int
	}{{5 << 20, 1 << 30, ErrReserve, 0}, {1 << 30, addressesSync + 1<<20, ErrAddresses, 0}, {16 << 20, 1 << 30, nil, largeKeys}} {
		free.Store(c.free)
		addresses.Store(c.addresses)
		err := s.Update(t.Context(), Bulk, writeLarge(1))
		if found := countLarge(t, s); !errors.Is(err, c.want) || err != nil && !disk.Passing(err) || found != c.keys {
			t.Errorf("%+v: Update = %v, and %d keys are there", c, err, found)
		}
	}
}

// In a 32-bit process the writes of a bulk transaction fail before its memory has taken all addresses.
func TestABulkTransactionStopsBeforeAddressesRunOut(t *testing.T) {
	t.Parallel()
	g := gauge{addresses: func() (uint64, error) { return addressesSync + narrowStep + 1<<20, nil }}
	b := kv.NewBatch(nil, 256)
	err := g.withinAddresses(func(tx session.Tx) (err error) {
		for i := 0; i < 40 && err == nil; i++ {
			err = tx.Put([]byte{byte(i)}, make([]byte, 1<<20-1000))
		}
		return err
	})(b)
	if taken := b.Size().Memory(); !errors.Is(err, ErrAddresses) || taken < narrowStep {
		t.Errorf("the transaction ends with %v after %d bytes", err, taken)
	}
}

// A large commit writes a damaged record again, even if the committer remembers the value from before the damage.
func TestALargeCommitRepairsWhatTheCommitterRemembers(t *testing.T) {
	t.Parallel()
	s := openLarge(t, largeOptions(t))
	runLarge(t, s)
	update := func(do func(session.Tx) error) {
		t.Helper()
		if err := s.Update(t.Context(), Bulk, do); err != nil {
			t.Fatal(err)
		}
	}
	head, value := []byte("s/a\x00x\x00m"), []byte("s/a\x00x\x00r/v")
	rebuild := func(tx session.Tx) error {
		return errors.Join(tx.Put(head, []byte("sound")), tx.Put(value, []byte("sound")), writeLarge(1)(tx))
	}
	update(rebuild)
	s.awaitFlush()
	update(func(tx session.Tx) error { // one record for each cache of the committer
		if got := scanned(tx.Scan(value, nil, false)); len(got) != 1 {
			return fmt.Errorf("the context has %q", got)
		}
		_, err := tx.Get(head)
		return err
	})

	txn := s.db().NewTransaction(true)
	if err := errors.Join(txn.Set(head, []byte("damaged")), txn.Set(value, []byte("damaged")), txn.Commit()); err != nil {
		t.Fatal(err)
	}
	s.show(func(now *snapshot) *snapshot {
		return &snapshot{base: s.db().newBase(), tables: now.tables, number: now.number}
	})
	expect := func(want error) {
		t.Helper()
		for _, key := range [][]byte{head, value} {
			err := s.View(func(r session.Reader) error {
				_, err := r.Get(key)
				return err
			})
			if !errors.Is(err, want) {
				t.Errorf("read %q: %v, want %v", key, err, want)
			}
		}
	}
	expect(session.ErrCorrupt)
	update(func(session.Tx) error { return nil }) // the next group cannot share a snapshot from before the damage
	update(rebuild)
	expect(nil)
}
