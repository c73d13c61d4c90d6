package badgerdb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
)

// badgerOptions gives the settings of the store's profile. Common to both:
// blocks are not compressed, so that they are read in place from the page cache
// and need no block cache; payloads above the threshold lie in the value log,
// because rewriting them in compactions would cost memory and time.
func badgerOptions(s *Store, dir string) badger.Options {
	o := badger.DefaultOptions(dir)
	o.Logger = &badgerLog{log: s.log, onError: s.badgerFailed, onTable: s.room.awaitTable, onRewrite: s.checkRewrite}
	o.SyncWrites = true
	o.BypassLockGuard = true // lockDir guards the directory; see unlockDir for what is wrong with Badger's lock
	o.DetectConflicts = false
	o.CompactL0OnClose = true
	o.VerifyValueChecksum = true
	// The tables as a whole are verified by probe or tableCheck.
	o.ChecksumVerificationMode = options.OnBlockRead
	o.Compression = options.None
	o.BlockCacheSize = 0
	o.IndexCacheSize = 0
	o.MetricsEnabled = false
	o.NumVersionsToKeep = 1
	o.NumCompactors = compactors
	o.NumGoroutines = 1
	o.ValueLogFileSize = valueFileBytes(s.opt.Profile)
	if s.opt.Profile == CoreProfile {
		o.MemTableSize = 32 << 20
		o.NumMemtables = 3
		o.ValueThreshold = 1 << 10
		return o
	}
	o.MemTableSize = 4 << 20
	o.NumMemtables = 2
	o.NumLevelZeroTables = 2
	o.NumLevelZeroTablesStall = 6
	o.BaseTableSize = 1 << 20
	o.BaseLevelSize = 8 << 20
	o.ValueThreshold = 256
	return o
}

// valueFileBytes is the size at which Badger begins the next file of the value log.
func valueFileBytes(p Profile) int64 {
	if p == CoreProfile {
		return 256 << 20
	}
	return 32 << 20
}

// openBadger opens Badger; it turns a panic of Badger into an error.
func openBadger(o badger.Options) (db *badger.DB, err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case noRoom:
			db, err = nil, cause.error
		default:
			db, err = nil, damaged(o.Dir, fmt.Errorf("badger panicked: %w", faultIn(o.Dir, cause)))
		}
	}()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	db, err = badger.Open(o)
	if err != nil {
		return nil, damaged(fileIn(err.Error(), o.Dir), fmt.Errorf("open badger: %w", err))
	}
	return db, nil
}

// closeBadger closes db; it turns a panic of Badger into an error.
func closeBadger(db *badger.DB) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("close badger: panicked: %v", cause)
		}
	}()
	if err := db.Close(); err != nil {
		return fmt.Errorf("close badger: %w", err)
	}
	return nil
}

// closeMax is how long Badger may take to close. What is acknowledged is in its logs
// already; on a full disk it would wait for room.
const closeMax = 4 * time.Second

// closeDB closes Badger, or leaves it as a crash would: closed is false then.
func (s *Store) closeDB() (closed bool, err error) {
	if errors.Is(s.Sound(), ErrGone) {
		return false, nil // there is nowhere to write to
	}
	done := make(chan error, 1)
	go func() {
		if s.filling != nil {
			s.filling.Cancel() // or Badger would not close
		}
		s.check.close()
		done <- closeBadger(s.db)
	}()
	select {
	case err := <-done:
		return true, err
	case <-time.After(closeMax):
		s.log.Warn("store was not closed in time; the next start reads its logs")
		return false, nil
	}
}

// limitsOf leaves room for the commit record and for Badger's own end mark.
func limitsOf(db *badger.DB) limits {
	const spareEntries, spareBytes = 16, 4096
	// Badger counts 12 bytes more an entry than keys and values have.
	const entryBytes = 12
	entries := int(db.MaxBatchCount()) - spareEntries
	return limits{
		entries:    entries,
		entryBytes: entryBytes,
		inline:     int(db.MaxBatchSize()) - spareBytes,
		threshold:  int(db.Opts().ValueThreshold),
	}
}

// damaged blames a file for err, unless err names a damaged file already.
func damaged(file string, err error) *DamageError {
	if known, ok := errors.AsType[*DamageError](err); ok {
		return known
	}
	return &DamageError{File: file, Err: err, Hint: damageHint}
}

// fileIn finds the path below dir that Badger's message names, or gives dir.
func fileIn(message, dir string) string {
	at := strings.Index(message, dir)
	if at < 0 {
		return dir
	}
	path := message[at:]
	if end := strings.IndexAny(path, "\"\n ,"); end > 0 {
		path = path[:end]
	}
	return strings.TrimRight(path, ":.")
}

// badgerLog hands Badger's messages on, one level down: Badger's Info is our
// Debug. It also catches what Badger tells nobody else.
type badgerLog struct {
	log     *slog.Logger
	onError func(error) // Badger cannot go on safely
	onTable func()      // a compaction is about to make a table

	onRewrite func(file int) // the collector is about to read a value log file
}

// What Badger v4.9.6 logs and does not return.
const (
	syncMessage    = "Error while curlf sync" // of the value log
	flushMessage   = "error flushing memtable to disk"
	compactMessage = "LOG Compact FAILED"
	tableMessage   = "LOG Compact. Added"
	rewriteMessage = "Rewriting fid: %d"
)

// harmless are the errors of flushing and compacting after which Badger tries again from
// the same state. After any other, its manifest on the disk and in memory may differ, and
// the next one that it writes may lack tables.
var harmless = []string{"error while creating table", "while running compactions for", "non-empty level"}

// unsafe tells whether Badger must not go on after a message.
func unsafe(message string) bool {
	if strings.HasPrefix(message, syncMessage) {
		return true
	}
	return (strings.HasPrefix(message, flushMessage) || strings.Contains(message, compactMessage)) &&
		!slices.ContainsFunc(harmless, func(s string) bool { return strings.Contains(message, s) })
}

func (l *badgerLog) Errorf(format string, args ...any) { l.tell(slog.LevelError, format, args) }

func (l *badgerLog) Warningf(format string, args ...any) { l.tell(slog.LevelWarn, format, args) }

func (l *badgerLog) Infof(format string, args ...any) {
	l.tell(slog.LevelDebug, format, args)
	if l.onRewrite != nil && format == rewriteMessage {
		file, _ := args[0].(uint32) // else 0, which no file has
		l.onRewrite(int(file))
	}
}

func (l *badgerLog) tell(level slog.Level, format string, args []any) {
	text := strings.TrimSpace(fmt.Sprintf(format, args...))
	if l.onError != nil && unsafe(text) {
		l.onError(errors.New(text))
	}
	l.log.Log(context.Background(), level, "badger", slog.String("message", text))
}

// Debugf drops what is of use to Badger's authors only.
func (l *badgerLog) Debugf(format string, _ ...any) {
	if l.onTable != nil && strings.Contains(format, tableMessage) {
		l.onTable()
	}
}
