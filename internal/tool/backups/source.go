package backups

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// Stream stands for the caller's input or output stream in place of a file's name.
const Stream = "-"

// backupSource reads backups from files, and one backup from the input stream.
type backupSource struct {
	openInput func() (io.Reader, error)
	input     io.Reader           // nil until the stream is opened
	opened    map[string]*os.File // files that were opened ahead; each is used once
}

// openAhead opens the files with the given names, so that open needs no permission later.
func (s *backupSource) openAhead(names []string) (closeAll func(), _ error) {
	var files []*os.File
	closeAll = func() {
		for _, file := range files {
			_ = file.Close() // it was only read
		}
	}
	s.opened = map[string]*os.File{}
	for _, name := range names {
		if name == Stream {
			continue
		}
		file, err := os.Open(name)
		if err != nil {
			closeAll()
			return nil, err
		}
		files = append(files, file)
		s.opened[name] = file
	}
	return closeAll, nil
}

// ensureInput opens the input stream, unless it is open.
func (s *backupSource) ensureInput() (err error) {
	if s.input == nil {
		s.input, err = s.openInput()
	}
	return err
}

// open is [openPacked], also for the input stream.
func (s *backupSource) open(name string) (io.Reader, io.Closer, error) {
	if file := s.opened[name]; file != nil {
		delete(s.opened, name)
		return unpack(file)
	}
	if name != Stream {
		return openPacked(name)
	}
	if err := s.ensureInput(); err != nil {
		return nil, nil, err
	}
	return unpack(io.NopCloser(s.input))
}

// readHead reads only the beginning of a backup. What it takes from the input stream can be read again.
func (s *backupSource) readHead(name string, ring *keyring.Ring) (backup.Head, error) {
	if name == Stream {
		if err := s.ensureInput(); err != nil {
			return backup.Head{}, err
		}
		rest := s.input
		var taken bytes.Buffer
		s.input = io.TeeReader(rest, &taken)
		defer func() { s.input = io.MultiReader(&taken, rest) }()
	}
	from, file, err := s.open(name)
	if err != nil {
		return backup.Head{}, err
	}
	defer func() { _ = file.Close() }() // it was only read
	var only headOnly
	if _, err := backup.ReadWith(ring, from, &only); !errors.Is(err, errHeadRead) {
		return backup.Head{}, err
	}
	return only.Head, nil
}

// drain reads the rest of a backup on the input stream, so that the program that writes it does not fail on a closed pipe.
func (s *backupSource) drain(name string) (err error) {
	if name == Stream {
		_, err = io.Copy(io.Discard, s.input)
	}
	return err
}

var errHeadRead = errors.New("the rest of the backup is not wanted")

// headOnly ends the reading of a backup after its head.
type headOnly struct{ summaryTarget }

// Begin implements [backup.Target].
func (t *headOnly) Begin(h backup.Head) error {
	t.Head = h
	return errHeadRead
}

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
	if magic, _ := from.Peek(2); string(magic) != "\x1f\x8b" {
		return from, file, nil
	}
	unpacked, err := gzip.NewReader(from)
	if err != nil {
		return nil, nil, errors.Join(err, file.Close())
	}
	return unpacked, file, nil
}
