// Package streamfiles reads, encrypts and compacts the files in which the NATS server keeps streams.
//
// The server keeps each stream, and the Raft log of each replicated stream, in a directory of the same form, a [Log]:
//
//	meta.inf, meta.sum   the settings, and their checksum
//	msgs/N.blk           a block of numbered records; the server appends to the block with the highest N
//	msgs/index.db        a summary of the blocks, which the server rebuilds if it is absent
//	batches/NAME         at a single server: an atomic batch that has not ended, in the form of a log
//	meta.key, msgs/N.key with encryption: the random key of the file beside it, sealed with the server's secret
//
// HAZARD: these formats are private to the server. So is all that a [LiveLog] uses. Call [CheckBuild] first.
package streamfiles

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// MetaGroup is the Raft group in which the servers of a cluster agree on their streams.
const MetaGroup = "_meta_"

// Directories of a log. To drop all records, the server fills nextDir, renames blockDir to purgedDir and nextDir to
// blockDir, and then deletes purgedDir.
const (
	blockDir  = "msgs"
	nextDir   = "__new_msgs__"
	purgedDir = "__msgs__"
)

// Log is the directory of a stream or of a Raft log.
type Log struct {
	Dir  string
	Raft bool

	secrets []string
}

// Name is the name of the stream or of the Raft group.
func (l Log) Name() string { return filepath.Base(l.Dir) }

// Stream returns the log of a stream in root, the server's directory.
func Stream(root, name string, keys *keyring.Ring) Log {
	return Log{Dir: filepath.Join(root, "jetstream", server.DEFAULT_GLOBAL_ACCOUNT, "streams", name), secrets: secrets(keys)}
}

// Group returns the log of a Raft group.
func Group(root, name string, keys *keyring.Ring) Log {
	return Log{Dir: filepath.Join(root, "jetstream", server.DEFAULT_SYSTEM_ACCOUNT, "_js_", name), Raft: true, secrets: secrets(keys)}
}

// Logs lists the logs in root. A stream that the server is deleting is left out.
func Logs(root string, keys *keyring.Ring) (logs []Log, err error) {
	for _, named := range []func(root, name string, keys *keyring.Ring) Log{Stream, Group} {
		entries, err := readDir(named(root, "", nil).Dir)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
				logs = append(logs, named(root, e.Name(), keys))
			}
		}
	}
	return logs, nil
}

// readDir takes a directory that does not exist for an empty one.
func readDir(dir string) ([]os.DirEntry, error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return entries, err
}

// blockFile is a block, its key, or a temporary file for one of the two.
type blockFile struct {
	path  string
	index int
	kind  string // the name behind the first dot
}

func (f blockFile) temporary() bool { return f.kind != "blk" && f.kind != "key" }

// blockFiles lists a directory of the log, the oldest block first.
func (l Log) blockFiles(dir string) (files []blockFile, err error) {
	entries, err := readDir(filepath.Join(l.Dir, dir))
	for _, e := range entries {
		number, kind, _ := strings.Cut(e.Name(), ".")
		if index, err := strconv.Atoi(number); err == nil {
			files = append(files, blockFile{filepath.Join(l.Dir, dir, e.Name()), index, kind})
		}
	}
	slices.SortStableFunc(files, func(a, b blockFile) int { return a.index - b.index })
	return files, err
}

// Record is a message of a stream, or a batch of entries of a Raft log.
type Record struct {
	Seq  uint64
	Data []byte
}

// Records yields the records of a decrypted block, also those that the server has dropped and not yet deleted. It stops
// at a record that is cut short.
func Records(block []byte) iter.Seq[Record] {
	const (
		head, checksum = 22, 8
		hasHeaders     = 1 << 31 // in the size
		noContent      = 3 << 62 // in the number: the record only says that a message was deleted
	)
	le := binary.LittleEndian
	return func(yield func(Record) bool) {
		for rest := block; len(rest) >= head+checksum; {
			size, seq, start := uint64(le.Uint32(rest)&^hasHeaders), le.Uint64(rest[4:]), head+uint64(le.Uint16(rest[20:]))
			if le.Uint32(rest)&hasHeaders != 0 && start+4 <= uint64(len(rest)) {
				start += 4 + uint64(le.Uint32(rest[start:]))
			}
			if size > uint64(len(rest)) || start+checksum > size {
				return
			}
			if seq&noContent == 0 && !yield(Record{seq, rest[start : size-checksum]}) {
				return
			}
			rest = rest[size:]
		}
	}
}

// checkGone returns nil if the records up to a number are durably gone from the log's files. The server may be running,
// and an error may then pass by itself.
func (l Log) checkGone(through uint64) error {
	files, err := l.blockFiles(blockDir)
	if err != nil {
		return err
	}
	later := false // a block began behind through, so the blocks after it do too
	for _, f := range files {
		if f.temporary() {
			return fmt.Errorf("%s is still there", f.path)
		}
		if f.kind != "blk" || later {
			continue
		}
		block, err := l.ReadBlock(f.path)
		if err != nil {
			return err
		}
		for r := range Records(block) {
			later = true
			if r.Seq <= through {
				return fmt.Errorf("%s still has record %d", f.path, r.Seq)
			}
		}
	}
	if purged := filepath.Join(l.Dir, purgedDir); disk.Exists(purged) {
		return fmt.Errorf("%s is still there", purged)
	}
	return errors.Join(disk.SyncDir(filepath.Join(l.Dir, blockDir)), disk.SyncDir(l.Dir))
}

// removeBefore deletes the files of the blocks before first, which is the oldest block that the server uses. The server
// forgets such files: temporary files after a crash, and blocks of dropped records after any restart.
func (l Log) removeBefore(first int) error {
	info, err := os.Stat(filepath.Join(l.Dir, blockDir, strconv.Itoa(first)+".blk"))
	if err != nil || info.Size() == 0 { // only an earlier block may say at which number the log goes on
		return err
	}
	files, err := l.blockFiles(blockDir)
	for _, f := range files {
		if err == nil && f.index < first {
			err = disk.RemoveIfThere(f.path)
		}
	}
	return err
}
