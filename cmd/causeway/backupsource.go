package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"

	"golang.org/x/term"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// standardStream stands for standard input or output in place of a file's name.
const standardStream = "-"

func isTerminal(stream any) bool {
	file, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// backupSource reads backups from files, and one from standard input.
type backupSource struct {
	stdin io.Reader
	held  map[string]*os.File // opened already; each is used once
}

// asOwner is [asOwner] for a restore. It opens the backups first, because often only root may read them.
func (s *backupSource) asOwner(data string, names []string, restore func() error) error {
	if _, owner := otherOwner(data); owner == nil {
		return restore()
	}
	s.held = map[string]*os.File{}
	for _, name := range names {
		if name == standardStream {
			continue
		}
		file, err := os.Open(name)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }() // it was only read
		s.held[name] = file
	}
	return asOwner(data, restore)
}

// open is [openPacked], also for standard input.
func (s *backupSource) open(name string) (io.Reader, io.Closer, error) {
	if file := s.held[name]; file != nil {
		delete(s.held, name)
		return unpack(file)
	}
	if name != standardStream {
		return openPacked(name)
	}
	if isTerminal(s.stdin) {
		return nil, nil, usagef("standard input is a terminal; redirect it, or name a file")
	}
	return unpack(io.NopCloser(s.stdin))
}

// head reads only the beginning of a backup. What it takes from standard input can be read again.
func (s *backupSource) head(name string, ring *keyring.Ring) (backup.Head, error) {
	if rest := s.stdin; name == standardStream && !isTerminal(rest) {
		var taken bytes.Buffer
		s.stdin = io.TeeReader(rest, &taken)
		defer func() { s.stdin = io.MultiReader(&taken, rest) }()
	}
	from, file, err := s.open(name)
	if err != nil {
		return backup.Head{}, err
	}
	defer func() { _ = file.Close() }() // it was only read
	var look headOnly
	if _, err := backup.ReadWith(ring, from, &look); !errors.Is(err, errEnough) {
		return backup.Head{}, err
	}
	return look.Head, nil
}

// drain reads the rest of a backup on standard input, so that the program that writes it does not fail on a closed pipe.
func (s *backupSource) drain(name string) (err error) {
	if name == standardStream {
		_, err = io.Copy(io.Discard, s.stdin)
	}
	return err
}

var errEnough = errors.New("the rest of the backup is not wanted")

// headOnly ends the reading of a backup after its head.
type headOnly struct{ looking }

// Begin implements [backup.Target].
func (l *headOnly) Begin(h backup.Head) error { l.Head = h; return errEnough }

// openPacked opens a file, and unpacks it if it was compressed.
func openPacked(name string) (io.Reader, io.Closer, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, nil, err
	}
	return unpack(file)
}

func unpack(file io.ReadCloser) (io.Reader, io.Closer, error) {
	from := bufio.NewReaderSize(file, 1<<20)
	if begin, _ := from.Peek(2); string(begin) != "\x1f\x8b" {
		return from, file, nil
	}
	plain, err := gzip.NewReader(from)
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return plain, file, nil
}
