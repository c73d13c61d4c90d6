package client

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/rawjson"
)

// spool is a directory with a file for each message: a checksum, then JSON. A file
// appears whole or not at all. Removals are not synced: a message that comes back
// after a power cut is sent again under its key.
//
// No file or directory stays open between calls, because Windows could not move or delete it meanwhile.
type spool struct{ dir string } // absolute, because the program may change its working directory

const unfinished = ".part" // ends the name of a file that is being written

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func openSpool(dir string) (*spool, []letter, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, nil, err
	}
	if err := syncNewDirectory(dir); err != nil {
		return nil, nil, err
	}
	dir, err := absolute(dir)
	if err != nil {
		return nil, nil, err
	}
	s := &spool{dir}
	queue, err := s.read()
	if err != nil {
		return nil, nil, err
	}
	return s, queue, nil
}

// path does not use filepath.Join, which would resolve ".." without regard to symbolic links.
func (s *spool) path(name string) string { return s.dir + string(os.PathSeparator) + name }

func (s *spool) read() ([]letter, error) {
	files, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	var queue []letter
	for _, f := range files {
		if strings.HasSuffix(f.Name(), unfinished) {
			if err := s.remove(f.Name()); err != nil {
				return nil, err
			}
			continue
		}
		b, err := os.ReadFile(s.path(f.Name()))
		if err != nil {
			return nil, err
		}
		var l letter
		whole := len(b) > 9 && string(b[:9]) == checksum(b[9:]) && json.Unmarshal(b[9:], &l) == nil
		if !whole || f.Name() != fileOf(l.Number) {
			return nil, fmt.Errorf("%s is damaged, or none of ours: move it away to go on without it", f.Name())
		}
		queue = append(queue, l)
	}
	slices.SortFunc(queue, func(a, b letter) int { return cmp.Compare(a.Number, b.Number) })
	return queue, nil
}

func fileOf(number uint64) string { return fmt.Sprintf("%d.json", number) }

func checksum(b []byte) string { return fmt.Sprintf("%08x ", crc32.Checksum(b, castagnoli)) }

// keep returns when the message will outlast a power cut.
func (s *spool) keep(l *letter) error {
	b, err := rawjson.Marshal(l)
	if err != nil {
		return err
	}
	name := fileOf(l.Number)
	f, err := os.Create(s.path(name + unfinished))
	if err != nil {
		return err
	}
	_, err = f.WriteString(checksum(b) + string(b))
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, s.remove(name+unfinished))
	}
	if err := retryWhileInUse(func() error { return os.Rename(s.path(name+unfinished), s.path(name)) }); err != nil {
		return errors.Join(err, s.remove(name+unfinished))
	}
	if err := s.syncName(name); err != nil {
		return errors.Join(err, s.remove(name))
	}
	return nil
}

func (s *spool) drop(number uint64) error { return s.remove(fileOf(number)) }

func (s *spool) remove(name string) error {
	return retryWhileInUse(func() error { return os.Remove(s.path(name)) })
}

// syncAndClose takes the results of a call that opens a file or a directory.
func syncAndClose(f *os.File, err error) error {
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
