package badgerdb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// options gives the settings of Badger. Common to both sizes:
// blocks are not compressed, so that they are read in place from the page cache
// and need no block cache; payloads above the threshold lie in the value log,
// because rewriting them in compactions would cost memory and time.
func (db *DB) options() badger.Options {
	o := badger.DefaultOptions(db.cfg.path())
	o.Logger = &badgerLog{log: db.cfg.Log, onError: db.cfg.Fail, onTable: db.room.awaitTable, onRewrite: db.checkRewrite,
		onMergeRead: func() { db.check.confirmMerge() }, onMergeDone: db.gateMerge}
	o.SyncWrites = true
	o.BypassLockGuard = true // the store locks the directory; its unlockDir says what is wrong with Badger's lock
	o.DetectConflicts = false
	o.CompactL0OnClose = true
	o.VerifyValueChecksum = true
	// Badger reports no wrong checksum of a block, but with this option it does not use the block. See TableCheck.
	o.ChecksumVerificationMode = options.OnBlockRead
	o.Compression = options.None
	o.BlockCacheSize = 0
	o.IndexCacheSize = 0
	o.MetricsEnabled = false
	o.NumVersionsToKeep = 1
	o.NumCompactors = 0 // see startCompactor
	o.NumGoroutines = 1
	o.NumLevelZeroTables = 2 // a Drop rewrites all of them
	o.ValueLogFileSize = valueFileBytes
	if db.cfg.Large {
		o.MemTableSize = 32 << 20
		o.NumMemtables = 3
		o.BaseTableSize = 1 << 20 // and twice as much on each further level
		o.ValueThreshold = 384    // merges write the tables about eight times; a compressed value is padded to this
		o.ValueLogFileSize = int64(min(max(db.diskBytes/valueFilesMax, valueFileBytes), 64<<20))
		return o
	}
	o.MemTableSize = 4 << 20
	o.NumMemtables = 2
	o.NumLevelZeroTablesStall = 6
	o.BaseTableSize, o.TableSizeMultiplier = edgeTableBytes, 1
	o.BaseLevelSize = 8 << 20
	o.ValueThreshold = 256
	return o
}

// edgeTableBytes is the size of an edge's tables on all levels. Badger builds a table in a buffer of twice that size, which
// has room for a usual memtable too. A larger table would add a second buffer of twice the first, and Badger keeps both for
// later tables. So tables that grow from level to level would make the memory grow with the store.
const edgeTableBytes = 2 << 20

// BuilderBytes is the memory that Badger keeps for building the tables of a busy edge: up to eight of those buffers.
const BuilderBytes = 8 * 2 * edgeTableBytes

// An erasure can rewrite whole files of the value log, so they are small. But each takes a descriptor and a memory map. So a
// core node with a large disk has larger files.
const (
	valueFileBytes = 4 << 20  // at which Badger begins the next file
	valueFilesMax  = 32 << 10 // that fill the disk of a core node
)

// openBadger opens Badger; it turns a panic of Badger into an error.
func openBadger(o badger.Options) (db *badger.DB, err error) {
	defer func() {
		switch cause := recover().(type) {
		case nil:
		case noRoom:
			db, err = nil, cause.error
		default:
			db, err = nil, disk.Damaged(o.Dir, fmt.Errorf("badger panicked: %w", disk.FaultIn(o.Dir, cause)))
		}
	}()
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	db, err = badger.Open(o)
	if err != nil {
		return nil, disk.Damaged(disk.FileIn(err.Error(), o.Dir), fmt.Errorf("open badger: %w", err))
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

// badgerLog hands Badger's messages on, one level down: Badger's Info is our
// Debug. It also catches what Badger tells nobody else.
type badgerLog struct {
	log     *slog.Logger
	onError func(error) // Badger cannot go on safely
	onTable func()      // a compaction is about to make a table

	onRewrite func(file int) // the collector is about to read a value log file

	onMergeRead func()              // a goroutine of a merge has read its part of the tables, which are still in place
	onMergeDone func(compactor int) // a merge has replaced its tables
}

// What Badger v4.9.6 logs and does not return.
const (
	syncMessage    = "Error while curlf sync" // of the value log
	flushMessage   = "error flushing memtable to disk"
	compactMessage = "LOG Compact FAILED"
	tableMessage   = "LOG Compact. Added"
	rewriteMessage = "Rewriting fid: %d"

	mergeReadMessage = "Discard stats: %v"
	mergeDoneMessage = "[Compactor: %d] Compaction for level: %d DONE"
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

// isErrno recognises a failed sync also if Badger rewords its message, which no trial can provoke. Badger logs the bare
// error of that system call, and wraps other errors.
func isErrno(arg any) bool {
	_, is := arg.(syscall.Errno)
	return is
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
	if l.onError != nil && (unsafe(text) || level == slog.LevelError && slices.ContainsFunc(args, isErrno)) {
		l.onError(errors.New(text))
	}
	l.log.Log(context.Background(), level, "badger", slog.String("message", text))
}

// Debugf drops what is of use to Badger's authors only.
func (l *badgerLog) Debugf(format string, args ...any) {
	switch {
	case l.onTable != nil && strings.Contains(format, tableMessage):
		l.onTable()
	case l.onMergeRead != nil && format == mergeReadMessage:
		l.onMergeRead()
	case l.onMergeDone != nil && format == mergeDoneMessage:
		compactor, _ := args[0].(int) // the trial checks the type
		l.onMergeDone(compactor)
	}
}
