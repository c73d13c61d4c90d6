package badgerdb

import (
	"bytes"
	"errors"
	"log/slog"
	"path/filepath"
	"runtime"
	"sync/atomic"

	badger "github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/ristretto/v2/z"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

var buildTrial = disk.Trial{Modules: "Badger, ristretto and golang.org/x/sys", Run: tryWorkarounds}

// CheckBuild returns [disk.ErrUnfitBuild] if the workarounds do not take effect in this build. See [disk.Trial.Check].
func CheckBuild(ownDir string) error { return buildTrial.Check(ownDir) }

// The only record of the scratch database. Its value is long enough for the value log.
const (
	scratchKey        = "key"
	scratchValueBytes = 1 << 10
)

func scratchValue() []byte { return bytes.Repeat([]byte("v"), scratchValueBytes) }

// tryWorkarounds has Badger write a record, reads Badger's files, and then has the collector move the record.
func tryWorkarounds(dir string) error {
	if Narrow {
		if err := checkFirstBuffer(); err != nil {
			return err
		}
	}
	cfg := Config{Dir: dir, Log: slog.New(slog.DiscardHandler)}
	var announced, read, done atomic.Bool
	hooks := badgerLog{
		onTable:     func() { announced.Store(true) },
		onMergeRead: func() { read.Store(disk.Exists(tablePath(cfg.path(), 1))) },
		onMergeDone: func(compactor int) { done.Store(compactor > compactorID) },
	}
	if err := withScratch(cfg, hooks, tryWrite); err != nil {
		return err
	}
	if !announced.Load() || !read.Load() || !done.Load() { // Badger merges its tables when it is closed
		return errors.New("a merge of tables does not announce its steps")
	}
	if err := tryFiles(cfg); err != nil {
		return err
	}
	if err := (discards{1: 0}).write(cfg.path()); err != nil {
		return err
	}
	return withScratch(cfg, badgerLog{}, func(db *DB) error { return errors.Join(tryCollector(db), tryCompactor(db.DB)) })
}

// withScratch calls use with a database that has the store's options, but small buffers.
func withScratch(cfg Config, hooks badgerLog, use func(*DB) error) (err error) {
	db := &DB{cfg: cfg}
	if db.room, err = newRoom(cfg.path(), cfg.Log); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Release()) }()
	if err := errors.Join(db.room.watch(), openable(cfg.path(), nil), canMake(cfg.path(), filesToOpen)); err != nil {
		return err
	}
	if err := db.room.tryMap(z.Mmap); err != nil {
		return err
	}
	o := db.options()
	o.MemTableSize, o.BaseTableSize, o.ValueLogFileSize = 64<<10, 64<<10, 1<<20
	hooks.log, hooks.onRewrite = cfg.Log, db.checkRewrite
	o.Logger = &hooks
	db.room.size(o)
	if db.DB, err = openBadger(o); err != nil {
		return err
	}
	db.room.opened()
	defer func() { err = errors.Join(err, closeBadger(db.DB)) }()
	return use(db)
}

// tryWrite commits the record, and finds it in the write-ahead file as a start after a crash would.
func tryWrite(db *DB) error {
	if runtime.GOOS == "linux" && (db.room.current == "" || db.room.ahead == 0) {
		return errors.New("new files do not pass through the hook that allocates and syncs them")
	}
	if err := db.Update(func(txn *badger.Txn) error { return txn.Set([]byte(scratchKey), scratchValue()) }); err != nil {
		return err
	}
	end, err := walkFile(filepath.Join(db.cfg.path(), "00001.mem"), logHeaderBytes)
	if err == nil && (end.last != 1 || end.value != valueAt{file: 1, offset: logHeaderBytes}) {
		err = errors.New("write-ahead files have another format")
	}
	return err
}

// tryFiles finds the record in the table and in the value log of the closed database.
func tryFiles(cfg Config) error {
	db := &DB{cfg: cfg}
	if _, err := db.probe(true); err != nil {
		return err
	}
	version, _, err := db.probeTables([]string{badger.ManifestFilename}, true)
	if err != nil {
		return err
	}
	keys, err := keysOf(valuePath(cfg.path(), 1))
	if err == nil && (version != 1 || len(keys) != 1 || string(keys[0]) != scratchKey) {
		err = errors.New("tables or value log files have another format")
	}
	return err
}

// tryCollector checks that Badger picks the marked file, that it can be stopped, and that it keeps the record.
func tryCollector(db *DB) error {
	if err := db.mark([]int{1}); err != nil {
		return err
	}
	file, err := db.nextToCollect()
	if err != nil {
		return err
	}
	if err := db.Rewrite(ValueFile{ID: file.ID + 1}); !errors.Is(err, errOtherFile) {
		return errors.Join(errors.New("the collector does not announce its file"), err)
	}
	if err := db.Rewrite(file); err != nil {
		return err
	}
	return db.View(func(txn *badger.Txn) error {
		item, err := txn.Get([]byte(scratchKey))
		if err != nil {
			return err
		}
		value, err := item.ValueCopy(nil)
		if err == nil && !bytes.Equal(value, scratchValue()) {
			err = errors.New("the collector has changed a value")
		}
		return err
	})
}
