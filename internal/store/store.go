package store

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/badgerdb"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/journal"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/internal/store/readcache"
)

// Class says who writes, which decides what a nearly full disk still takes.
type Class uint8

// The classes.
const (
	// Intake is a client's write. It is refused below the reserve.
	Intake Class = iota
	// Sync is what keeps replicas together and lets the outbox shrink. It is
	// refused below half the reserve.
	Sync
	// Erase is an erasure, which makes room. Below half the reserve erasures go on, however
	// little is free, until they have written a quarter of the reserve since the last compaction.
	Erase
	// Bulk is [Sync] without a limit on the size of the transaction, which memory and disk alone
	// bound. It is for work that must be atomic, such as rebuilding a session or healing a fork. It is
	// refused if it would leave less than half the reserve. Other writes wait while it runs.
	Bulk
)

// Store is a durable key-value store. All methods may be called concurrently.
//
// Invariant: a commit is answered only when the journal has it on disk, and the journal keeps it
// until Badger has.
type Store struct {
	opt    Options
	log    *slog.Logger
	codec  codec
	lock   *os.File
	high   *highwater
	files  [2]*journalFile
	salt   uint64 // of the journal
	ident  *identity
	space  *gauge
	limits limits
	ready  func() error // [badgerdb.DB.Ready], unless a test holds up a commit with it

	current atomic.Pointer[database] // see [Store.db]
	upkeep  turnstile                // held by a compaction, or by whoever else needs the database to stay; guards former
	former  *database                // that is no longer needed, and still to be removed
	writing turnstile                // held while Badger is written to; guards copy
	copy    *copying                 // nil unless a rewrite copies
	turns   chan func()              // for the committer to call between two commits; closed by nobody

	queue    chan *request  // closed by nobody; readers are Run alone
	riders   chan *request  // wait for the next commit; see [WithNextCommit]
	wanted   atomic.Int64   // the length of the queue at which to wake the committer; 0 unless it is in gather
	gathered lifecycle.Bell // wakes the committer then; holds one, closed by nobody

	running atomic.Bool
	stopped chan struct{} // closed by work when it takes no more requests
	ended   chan struct{} // closed by Run
	failed  atomic.Pointer[error]
	broken  chan struct{} // closed by fail

	life   sync.RWMutex // held for reading by reads, for writing by Close
	closed bool

	released   chan struct{} // closed when Close has done all that it can
	releaseErr error         // the result of Close, once released is closed

	foreign bool // see [Store.Foreign]

	snapMu sync.Mutex // guards what follows, and the counts of all snapshots
	snap   *snapshot
	bases  map[*base]bool // of all snapshots

	longViews sync.RWMutex // held for reading by each [Store.LongView]

	journal  *journal.Journal      // owned by the commit under way, as what follows
	commit   uint64                // number of the last commit
	active   *memtable             // takes the next commit
	flushing *flushJob             // of the memtable before it, or nil
	stuck    atomic.Pointer[error] // why it has to wait
	closing  chan struct{}         // closed by settle

	flushWanted atomic.Bool  // a commit or a stop waits for the flush
	lengthy     atomic.Int32 // bulk transactions and large commits under way; see awaitEnd

	filling *badger.StreamWriter // of a [Filler] that has not ended, or nil

	waiting []*request // are to run before those of the queue; owned by Run, as what follows
	flight  *group     // is being committed
	pace    pace

	cache *readcache.Cache

	counters    counters
	unconfirmed bool
}

// limits are the most that one transaction of Badger can hold.
type limits struct {
	entries    int // keys
	entryBytes int // what each key costs beside its bytes
	inline     int // bytes of keys, small values and pointers to big ones
	threshold  int // values of at least this size lie in the value log
}

// limitsOf leaves room for the commit record and for Badger's own end mark. Each value takes extra bytes more than
// a batch counts.
func limitsOf(db *badgerdb.DB, extra int) limits {
	const spareEntries, spareBytes = 16, 4096
	// Badger counts 12 bytes more an entry than keys and values have.
	const entryBytes = 12
	entries := int(db.MaxBatchCount()) - spareEntries
	return limits{
		entries:    entries,
		entryBytes: entryBytes + extra,
		inline:     int(db.MaxBatchSize()) - spareBytes,
		threshold:  int(db.Opts().ValueThreshold) - extra,
	}
}

// Open opens or makes the store at o.Dir. Badger's goroutines, and those that
// merge and verify tables, run until [Store.Close]. It returns [ErrInUse] if another process
// has the directory, a [*disk.RefusedError] if the operating system is in the way, and
// a [*disk.DamageError] for a store that is damaged. It changes nothing if it returns [ErrKey] or [ErrFormat].
// It returns the error of [badgerdb.CheckBuild] if the program
// was built with modules under which data would not be safe.
func Open(o Options) (*Store, error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	if badgerdb.Narrow {
		o.Profile = EdgeProfile
	}
	s, err := open(o)
	if err != nil {
		return nil, disk.Refused(o.Dir, err)
	}
	return s, nil
}

func open(o Options) (*Store, error) {
	log := cmp.Or(o.Log, slog.New(slog.DiscardHandler))
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("make store directory: %w", err)
	}
	if !disk.Exists(filepath.Join(o.Dir, identityFile)) { // the directory is new, whoever made it
		if err := syncParents(o.Dir, disk.SyncDir); err != nil {
			return nil, fmt.Errorf("make store directory: %w", err)
		}
	}
	lock, err := lockDir(o.Dir)
	if err != nil {
		return nil, err
	}
	s := &Store{
		opt: o, log: log, lock: lock, space: newGauge(o),
		queue: make(chan *request, kv.MaxWaiting), riders: make(chan *request, ridersMax),
		gathered: lifecycle.NewBell(), stopped: make(chan struct{}),
		ended: make(chan struct{}), closing: make(chan struct{}), broken: make(chan struct{}),
		upkeep: make(turnstile, 1), writing: make(turnstile, 1), turns: make(chan func()), cache: readcache.New(o.Profile.writeCacheBytes()),
		released: make(chan struct{}), bases: map[*base]bool{},
	}
	if err := s.open(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// open goes through the files in the order in which they can be judged.
func (s *Store) open() error {
	used, marked, err := checkKeys(s.opt.Dir, s.opt.Keys)
	if err != nil {
		return err
	}
	s.codec.use(s.opt.Keys, used)
	if err := badgerdb.Settle(s.opt.Dir); err != nil {
		return fmt.Errorf("end a compaction: %w", err)
	}
	if s.ident, err = openIdentity(s.opt.Dir); err != nil {
		return err
	}
	db, err := badgerdb.Open(badgerdb.Config{
		Dir: s.opt.Dir, Large: s.opt.Profile == CoreProfile, Log: s.log, Collect: s.opt.CollectEvery > 0, Pause: s.opt.checkPause,
		Fail: func(cause error) { _ = s.fail(cause) }, Failure: s.failure, DeleteAbsent: s.deleteAbsent,
	})
	if err != nil {
		return err
	}
	s.current.Store(&database{DB: db})
	s.limits, s.ready = limitsOf(db, s.codec.extra()), func() error { return s.db().Ready() }
	s.codec.floor = s.limits.threshold - kv.Overhead - 1
	now := func(*snapshot) *snapshot { return &snapshot{base: s.db().newBase()} }
	s.show(now)
	if s.commit, err = s.readCommit(); err != nil {
		return err
	}
	if err := s.noteFormatAndKey(used, marked); err != nil {
		return err
	}
	last, err := s.openJournal()
	if err != nil {
		return err
	}
	s.active = newMemtable(tableBytes(s.opt.Profile), 0)
	s.show(func(*snapshot) *snapshot {
		next := now(nil)
		next.tables, next.number = []*memtable{s.active}, s.commit
		return next
	})
	return s.judge(last)
}

// readCommit gives the number of the last commit that Badger has.
func (s *Store) readCommit() (uint64, error) {
	raw, err := reader{store: s, snap: s.snap}.Get(commitKey)
	switch {
	case err != nil:
		return 0, disk.Damaged(filepath.Join(s.opt.Dir, "db"), err)
	case raw == nil:
		return 0, nil
	case len(raw) != 8:
		return 0, disk.Damaged(filepath.Join(s.opt.Dir, "db"), fmt.Errorf("commit record has %d bytes, want 8", len(raw)))
	}
	return binary.BigEndian.Uint64(raw), nil
}

// judge compares the store's commit number with the high-water file, and with the last one that
// the journal has. A loss is written down there, so that it is not forgotten before the node has
// acted.
func (s *Store) judge(last uint64) error {
	var err error
	if s.high, err = openHighwater(s.opt.Dir); err != nil {
		return err
	}
	known := s.high.state
	known.committed = max(known.committed, last)
	switch {
	case !s.high.known && s.commit > 0:
		known.lost = &Loss{Found: s.commit, Unconfirmed: true}
	case s.commit < known.committed:
		known.lost = &Loss{Committed: known.committed, Found: s.commit}
	}
	s.unconfirmed = known.lost == nil && known.pending > s.commit
	if known.lost != nil {
		s.log.Error("store lost commits", slog.String("loss", known.lost.String()))
	}
	known.committed, known.pending = s.commit, 0
	return s.high.write(known, true)
}

// Lost is non-nil if the store was found without commits that had been
// acknowledged. It stays so, across restarts, until [Store.AdoptIdentity].
func (s *Store) Lost() *Loss { return s.high.loss() }

// Foreign reports whether a version without a journal had written to the store when it was opened. It stays so,
// across restarts, until [kv.ForeignKey] is deleted.
func (s *Store) Foreign() bool { return s.foreign }

// Sound gives the reason if the store must be opened again before it takes more writes:
// [ErrFailed] or [ErrGone].
func (s *Store) Sound() error {
	if err := s.failure(); err != nil {
		return err
	}
	held, err := s.lock.Stat()
	if err != nil {
		return nil // closed
	}
	there, err := os.Stat(s.lock.Name())
	if errors.Is(err, os.ErrNotExist) || err == nil && !os.SameFile(held, there) {
		return fmt.Errorf("%w: %s", ErrGone, s.opt.Dir)
	}
	return nil
}

// Identity tells which incarnation of the store this is.
func (s *Store) Identity() Identity { return s.ident.read() }

// AdoptIdentity gives the store a new identity and ends Lost, Fresh and Moved.
// A node calls it after it has taken a new epoch durably: one whose store was
// moved or lost commits must not go on under its old origin.
func (s *Store) AdoptIdentity() error {
	if err := s.ident.adopt(); err != nil {
		return err
	}
	return s.high.forgive()
}

// View calls fn with a consistent snapshot of the last commit. Views do not
// wait for commits, nor commits for views. What fn gives out must be copied,
// as all slices are already.
func (s *Store) View(fn func(r session.Reader) error) error {
	return s.view(func(r reader) error { return fn(readcache.Stored(s.cache.Reader(r, r.snap.number))) })
}

// view is View without any cache.
func (s *Store) view(fn func(reader) error) error {
	s.life.RLock()
	defer s.life.RUnlock()
	if s.closed {
		return ErrClosed
	}
	snap := s.hold()
	defer s.drop(snap)
	return fn(reader{store: s, snap: snap})
}

// CachedView is [Store.View] with a reader that uses the read cache.
func (s *Store) CachedView(fn func(*readcache.View) error) error {
	return s.view(func(r reader) error { return s.cache.View(r, r.snap.number, fn) })
}

// ReadCache returns the cache of [Store.CachedView]. It has no room for windows until somebody resizes it.
func (s *Store) ReadCache() *readcache.Cache { return s.cache }
