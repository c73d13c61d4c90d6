package client

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// queues is one worker's index of the letters in a storage, with a queue for each session.
//
// All workers take their numbers from one counter. So the numbers give the order of taking without a clock, and a
// worker finds the letters of other workers without listing the directory. A letter waits for as long as its file exists.
type queues struct {
	storage storage

	mu        sync.Mutex         // guards what follows
	bySession map[string][]entry // by the session's path; no queue is empty
	last      uint64             // all letters up to this number are indexed
	bytes     int
}

type entry struct {
	number uint64
	size   int
	clears bool
}

func openQueues(s storage) (*queues, error) {
	q := &queues{storage: s, bySession: map[string][]entry{}}
	return q, s.exclusively(func(last uint64) (uint64, error) {
		waiting, err := listLetters(s, "")
		refused, errRefused := listLetters(s, refusedFolder)
		if err := errors.Join(err, errRefused, removeLeftovers(s, ""), removeLeftovers(s, refusedFolder)); err != nil {
			return 0, err
		}
		for _, number := range waiting {
			if err := q.load(number); err != nil {
				return 0, err
			}
		}
		q.last = slices.Max(append(refused, last, q.last))
		return q.last, nil
	})
}

// removeLeftovers removes the unfinished files and the needless lock files of workers that were killed.
func removeLeftovers(s storage, folder string) error {
	names, err := s.list(folder)
	for _, name := range names {
		suffix := filepath.Ext(name)
		base := strings.TrimSuffix(name, suffix)
		if _, ours := numberOf(base); ours && (suffix == unfinished || suffix == claimed && missing(s, base)) {
			err = errors.Join(err, s.remove(folder+name))
		}
	}
	return err
}

func (q *queues) load(number uint64) error {
	l, err := readLetter(q.storage, "", number)
	if l != nil {
		q.index(l)
	}
	return err
}

func (q *queues) index(l *letter) {
	path := l.path()
	q.bySession[path] = append(q.bySession[path], entry{l.Number, l.size(), l.ClearKey != ""})
	q.bytes += l.size()
	q.last = l.Number
}

// catchUp indexes the letters of other workers. A worker that was killed may have left a letter beyond the counter.
func (q *queues) catchUp(counter uint64) (uint64, error) {
	for next := q.last + 1; next <= counter || !missing(q.storage, fileOf(next)); next++ {
		if err := q.load(next); err != nil {
			return 0, err
		}
		q.last = next
	}
	return q.last, nil
}

// trim forgets the letters of a session that have left the storage, and returns the rest.
func (q *queues) trim(path string) []entry {
	queue := q.bySession[path]
	for len(queue) > 0 && missing(q.storage, fileOf(queue[0].number)) {
		q.bytes -= queue[0].size
		queue = queue[1:]
	}
	if len(queue) == 0 {
		delete(q.bySession, path)
	} else {
		q.bySession[path] = queue
	}
	return queue
}

func (q *queues) trimAll() (waiting int) {
	for path := range q.bySession {
		waiting += len(q.trim(path))
	}
	return waiting
}

// add numbers a letter and stores it.
func (q *queues) add(l *letter, now func() postmark) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.storage.exclusively(func(counter uint64) (uint64, error) {
		last, err := q.catchUp(counter)
		if err != nil {
			return 0, err
		}
		if q.bytes+l.size() > MaxOutboxBytes {
			q.trimAll()
		}
		if q.bytes+l.size() > MaxOutboxBytes {
			return 0, ErrOutboxFull
		}
		l.Number = last + 1
		l.BehindClear = slices.ContainsFunc(q.trim(l.path()), func(e entry) bool { return e.clears })
		l.Taken = now() // after any clearing that has just left the queue
		if err := writeLetter(q.storage, "", l); err != nil {
			return 0, err
		}
		q.index(l)
		return l.Number, nil
	})
}

// refresh finds the letters that other workers have taken.
func (q *queues) refresh() error {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.storage.exclusively(q.catchUp)
}

// span returns the numbers of the first and the last letter of a session. ok is false if none waits.
func (q *queues) span(path string) (first, last uint64, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	queue := q.trim(path)
	if len(queue) == 0 {
		return 0, 0, false
	}
	return queue[0].number, queue[len(queue)-1].number, true
}

func (q *queues) sessions() []string {
	q.mu.Lock()
	defer q.mu.Unlock()
	return slices.Collect(maps.Keys(q.bySession))
}

func (q *queues) count() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.trimAll()
}
