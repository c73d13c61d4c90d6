package client

import (
	"errors"
	"io/fs"
	"strings"
	"sync"
)

// errClaimed says that another worker is sending the message.
var errClaimed = errors.New("another worker is sending the message")

// storage holds the files of an outbox. read and size return [fs.ErrNotExist] for a missing file; remove accepts one.
type storage interface {
	read(name string) ([]byte, error)
	size(name string) (int, error)
	write(name string, b []byte) error // only within exclusively
	remove(name string) error
	// list returns the names in a folder, which is empty or ends with a slash.
	list(folder string) ([]string, error)
	// exclusively keeps other workers out while change runs. change gets the last number of a message, and may raise it.
	exclusively(change func(last uint64) (uint64, error)) error
	// claim keeps other workers from sending a message, or returns errClaimed.
	claim(name string) (release func() error, err error)
}

func missing(s storage, name string) bool {
	_, err := s.size(name)
	return errors.Is(err, fs.ErrNotExist)
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// memory is the storage of an outbox without a directory.
type memory struct {
	files, claims sync.Map // by name

	mu   sync.Mutex // guards last
	last uint64
}

func (m *memory) read(name string) ([]byte, error) {
	if b, ok := m.files.Load(name); ok {
		return b.([]byte), nil
	}
	return nil, fs.ErrNotExist
}

func (m *memory) size(name string) (int, error) {
	b, err := m.read(name)
	return len(b), err
}

func (m *memory) write(name string, b []byte) error {
	m.files.Store(name, b)
	return nil
}

func (m *memory) remove(name string) error {
	m.files.Delete(name)
	return nil
}

func (m *memory) list(folder string) (names []string, _ error) {
	for path := range m.files.Range {
		if name, ok := strings.CutPrefix(path.(string), folder); ok {
			names = append(names, name)
		}
	}
	return names, nil
}

func (m *memory) exclusively(change func(uint64) (uint64, error)) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	next, err := change(m.last)
	m.last = max(m.last, next)
	return err
}

func (m *memory) claim(name string) (func() error, error) {
	if _, taken := m.claims.LoadOrStore(name, true); taken {
		return nil, errClaimed
	}
	return func() error {
		m.claims.Delete(name)
		return nil
	}, nil
}
