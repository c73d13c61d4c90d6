package badgerdb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	badger "github.com/dgraph-io/badger/v4"

	"github.com/causeway-sync/causeway/internal/store/disk"
)

// probe looks for damage in Badger's directory that Badger itself would not
// report. Badger v4.9.6
//   - leaves out a table whose checksum does not match, and goes on;
//   - exits the process over a damaged table footer;
//   - forgets tables, and deletes their files, when a length in the manifest is
//     damaged;
//   - cuts a write-ahead file off at the first damaged entry, although a later
//     file holds later commits;
//   - cuts the newest value log file off at the first damaged entry, although
//     the values behind it are good;
//   - exits the process over some files that it cannot open;
//   - does not open, once, when such a file is empty, as a kill leaves it between
//     making it and giving it its size, or between emptying and deleting it.
//
// What probe lets pass: a write-ahead file that is cut off at its end. The
// store is then as it was at an earlier commit, which the high-water file
// tells; and value log files, whose entries are verified one by one when read.
//
// What probe reads does not grow with the store, but for the indexes of the tables. With
// allTables it verifies every block of every table, however large they are. It repairs the damaged tables that it finds.
// large says that the tables together exceed checkAtStartBytes.
func (db *DB) probe(allTables bool) (large bool, err error) {
	dir, log := db.cfg.path(), db.cfg.Log
	defer func() {
		if cause := recover(); cause != nil {
			err = disk.Damaged(dir, fmt.Errorf("reading panicked: %v", cause))
		}
	}()
	names, err := listed(dir)
	if err == nil {
		names, err = removeStrayIndexes(dir, names)
	}
	if err != nil {
		return false, err
	}
	if err := openable(dir, names); err != nil || len(names) == 0 {
		return false, err
	}
	if names, err = dropEmpty(dir, names, log); err != nil {
		return false, err
	}
	var durable uint64
	durable, large, err = db.probeTables(names, allTables)
	if err != nil {
		return false, err
	}
	durable, value, err := probeMemtables(dir, names, durable)
	if err != nil {
		return false, err
	}
	if err := probeValues(dir, names, durable, value); err != nil {
		return false, err
	}
	return large, errors.Join(probeDiscard(dir), probeRegistry(dir))
}

// spareDescriptors are what Badger needs beside those of the files that are there.
const spareDescriptors = 24

// openable opens all files at once, as Badger does, and what it needs beside them. Badger
// exits the process over some that it cannot open.
func openable(dir string, names []string) (err error) {
	held := make([]*os.File, 0, len(names)+spareDescriptors)
	defer func() {
		for _, file := range held {
			err = errors.Join(err, file.Close())
		}
	}()
	for _, name := range names {
		file, err := os.OpenFile(filepath.Join(dir, name), os.O_RDWR, 0)
		if err != nil {
			return err
		}
		held = append(held, file)
	}
	for range spareDescriptors {
		file, err := os.Open(filepath.Dir(dir))
		if err != nil {
			return err
		}
		held = append(held, file)
	}
	return nil
}

// dropEmpty removes write-ahead and value log files that are empty: nothing was
// written to them yet, or Badger was about to delete them, for which it empties
// them first. If one was cut off instead, a gap in the versions or the
// high-water file tells. It also removes the files that a kill in canMake leaves.
func dropEmpty(dir string, names []string, log *slog.Logger) ([]string, error) {
	var kept []string
	for _, name := range names {
		if ext := filepath.Ext(name); ext != ".mem" && ext != ".vlog" && !strings.HasPrefix(name, trialPrefix) {
			kept = append(kept, name)
			continue
		}
		info, err := os.Stat(filepath.Join(dir, name))
		if err != nil {
			return nil, fmt.Errorf("examine %s: %w", name, err)
		}
		if info.Size() > 0 {
			kept = append(kept, name)
			continue
		}
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("remove empty %s: %w", name, err)
		}
		log.Info("empty store file removed", slog.String("file", name))
	}
	return kept, nil
}

// listed gives the names in dir; none if there is no dir.
func listed(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list store files: %w", err)
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names, nil
}

// checkAtStartBytes is the size of all tables together up to which they are verified before the store opens.
const checkAtStartBytes = 4 << 20

// probeTables verifies the manifest and the tables that it names, and returns the highest version within. Of the
// tables of a large store it verifies only what Badger reads to open them.
func (db *DB) probeTables(names []string, all bool) (version uint64, large bool, err error) {
	dir, log := db.cfg.path(), db.cfg.Log
	path := filepath.Join(dir, badger.ManifestFilename)
	if !slices.Contains(names, badger.ManifestFilename) {
		for _, name := range names {
			if ext := filepath.Ext(name); ext == ".sst" || ext == ".mem" || ext == ".vlog" {
				return 0, false, disk.Damaged(path, errors.New("the file is gone, others are there"))
			}
		}
		return 0, false, nil
	}
	if err := db.correctManifest(path); err != nil {
		return 0, false, disk.Damaged(path, err)
	}
	manifest, err := readManifest(path, log)
	if err != nil {
		return 0, false, disk.Damaged(path, err)
	}
	var size int64
	for id, t := range manifest.Tables {
		if t.KeyID != 0 || t.Compression != 0 {
			return 0, false, disk.Damaged(path, fmt.Errorf("table %d is encrypted or compressed", id))
		}
		info, err := os.Stat(tablePath(dir, id))
		if err != nil {
			return 0, false, disk.Damaged(tablePath(dir, id), err)
		}
		size += info.Size()
	}
	large = size > checkAtStartBytes
	for id := range manifest.Tables {
		newest, err := db.probeTable(tablePath(dir, id), all || !large)
		if err != nil {
			return 0, false, disk.Damaged(tablePath(dir, id), err)
		}
		version = max(version, newest)
	}
	return version, large, removeStrayParity(dir, func(id uint64) bool {
		_, named := manifest.Tables[id]
		return named
	})
}

// probeTable verifies a table, or only its end, and repairs it if necessary. It returns the highest version in the table.
func (db *DB) probeTable(path string, whole bool) (version uint64, damage error) {
	if whole {
		version, damage = verifyTable(path, atOnce)
	} else {
		version, damage = verifyTableEnd(path)
	}
	if damage == nil {
		return version, nil
	}
	if _, err := repairTable(path); err != nil {
		return 0, fmt.Errorf("%w; no repair: %v", damage, err) // not wrapped: a missing parity file is not the cause
	}
	db.noteRepair(path, damage)
	return verifyTableEnd(path)
}

// readManifest replays the manifest. A crash can tear its last record; a
// damaged length looks the same, but then some other length fits the checksum.
func readManifest(path string, log *slog.Logger) (badger.Manifest, error) {
	if err := dropUnwrittenRecord(path); err != nil {
		return badger.Manifest{}, err
	}
	file, err := os.Open(path)
	if err != nil {
		return badger.Manifest{}, err
	}
	defer file.Close()
	o := badger.DefaultOptions("").WithLogger(&badgerLog{log: log})
	manifest, end, err := badger.ReplayManifestFile(file, o.ExternalMagicVersion, o)
	if err != nil {
		return badger.Manifest{}, err
	}
	if _, err := file.Seek(end, io.SeekStart); err != nil {
		return badger.Manifest{}, err
	}
	tail, err := io.ReadAll(file)
	if err != nil {
		return badger.Manifest{}, err
	}
	if !tornRecord(tail) {
		return badger.Manifest{}, errors.New("a record has the wrong length")
	}
	return manifest, nil
}

// dropUnwrittenRecord cuts off the last record of a manifest if a power cut has left its length, and zeros in place of its
// end. Badger acts on a record only after it is synced. No whole record ends with zeros, which Protobuf leaves out.
func dropUnwrittenRecord(path string) error {
	const head = 8 // of the file; and of a record: length, checksum
	b, err := os.ReadFile(path)
	for at := head; err == nil && at+head < len(b); {
		size, rest := uint64(binary.BigEndian.Uint32(b[at:])), b[at+head:]
		if size >= uint64(len(rest)) {
			if at > head && bytes.HasSuffix(rest, []byte{0, 0}) && tornRecord(b[at:]) {
				return cutOff(path, int64(at))
			}
			break
		}
		at += head + int(size)
	}
	return err
}

// probeMemtables checks that the write-ahead files follow one another without a
// gap, beginning at most one behind version. Each commit has the next version.
// It returns the last version, and the last entry of the value log to which the files point.
func probeMemtables(dir string, names []string, version uint64) (_ uint64, value valueAt, err error) {
	ids, err := numbered(dir, names, ".mem")
	if err != nil {
		return 0, value, err
	}
	last := filepath.Join(dir, badger.ManifestFilename)
	for _, id := range ids {
		path := walPath(dir, id)
		end, err := walkFile(path, logHeaderBytes)
		if err != nil {
			return 0, value, disk.Damaged(path, err)
		}
		if end.first > version+1 {
			return 0, value, disk.Damaged(last, fmt.Errorf("versions %d to %d are missing between it and %s",
				version+1, end.first-1, path))
		}
		version, value = max(version, end.last), value.orLater(end.value)
		last = path
	}
	return version, value, nil
}

// probeValues looks at the newest value log file, the only one that Badger reads whole and cuts off behind its last
// good entry. Badger is kept from that by an empty next file, which it takes for the newest:
//   - if good entries of durable commits lie behind an unreadable one. That is no proof of damage, because the collector
//     appends values under their old versions, and a power cut can tear those. A read reports a value that is lost.
//   - if the file is large. After a crash its end is found from known, an entry of a durable commit, and it is cut off here.
func probeValues(dir string, names []string, durable uint64, known valueAt) error {
	ids, err := numbered(dir, names, ".vlog")
	if err != nil {
		return err
	}
	for _, id := range ids {
		path := valuePath(dir, id)
		if err := headerIsPlain(path); err != nil {
			return disk.Damaged(path, err)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	newest := ids[len(ids)-1]
	path := valuePath(dir, newest)
	closed, err := largeAndClosed(path)
	if err != nil {
		return disk.Damaged(path, err)
	}
	if closed {
		return beginValueFile(dir, newest+1)
	}
	if known.file != newest {
		known.offset = logHeaderBytes
	}
	end, err := walkFile(path, known.offset)
	switch {
	case err != nil:
		return disk.Damaged(path, err)
	case end.later != 0 && end.later <= durable: // else it is whole, or torn within what was never acknowledged
		return beginValueFile(dir, newest+1)
	case end.offset < smallFileBytes:
		return nil
	}
	if err := cutOff(path, int64(end.offset)); err != nil {
		return fmt.Errorf("end value log file: %w", err)
	}
	return beginValueFile(dir, newest+1)
}

// largeAndClosed reports whether a value log file is large, and was cut to its content. A file that is being written
// is longer than its content, and ends with zeros.
func largeAndClosed(path string) (bool, error) {
	info, err := os.Stat(path)
	if err != nil || info.Size() < smallFileBytes {
		return false, err
	}
	end, err := readPart(path, info.Size()-entryHeaderMax, entryHeaderMax)
	return !allZero(end), err
}

// cutOff makes a file end at a size, durably.
func cutOff(path string, size int64) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	return errors.Join(file.Truncate(size), file.Sync(), file.Close())
}

// beginValueFile makes a value log file without entries. Badger removes it at the start after this one.
func beginValueFile(dir string, id int) error {
	file, err := os.OpenFile(valuePath(dir, id), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		_, err = file.Write(make([]byte, logHeaderBytes))
		err = errors.Join(err, file.Sync(), file.Close(), disk.SyncDir(dir))
	}
	if err != nil {
		return fmt.Errorf("begin value log file: %w", err)
	}
	return nil
}

// probeDiscard removes the statistics of the value log if Badger could choke on
// them; they only guide the collector.
func probeDiscard(dir string) error {
	path := filepath.Join(dir, discardFile)
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("examine %s: %w", path, err)
	}
	if size := info.Size(); size >= 1<<20 && size%discardSlotBytes == 0 {
		return nil
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("remove damaged %s: %w", path, err)
	}
	return nil
}

// probeRegistry removes a damaged key registry. Nothing is encrypted, so that
// it holds no key; Badger makes a new one.
func probeRegistry(dir string) error {
	path := filepath.Join(dir, badger.KeyRegistryFileName)
	content, err := os.ReadFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read key registry: %w", err)
	}
	if len(content) == registryBytes && strings.HasSuffix(string(content), registryText) {
		return nil
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("remove damaged key registry: %w", err)
	}
	return nil
}

func tablePath(dir string, id uint64) string {
	return filepath.Join(dir, fmt.Sprintf("%06d.sst", id))
}

func walPath(dir string, id int) string {
	return filepath.Join(dir, fmt.Sprintf("%05d.mem", id))
}

func valuePath(dir string, id int) string {
	return filepath.Join(dir, fmt.Sprintf("%06d.vlog", id))
}

// numbered gives the numbers of the files with the extension, rising.
func numbered(dir string, names []string, ext string) ([]int, error) {
	var ids []int
	for _, name := range names {
		text, ok := strings.CutSuffix(name, ext)
		if !ok {
			continue
		}
		id, err := strconv.Atoi(text)
		if err != nil || id < 0 {
			return nil, disk.Damaged(filepath.Join(dir, name), errors.New("the name is not a number"))
		}
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids, nil
}
