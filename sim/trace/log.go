package trace

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
	"time"
)

// Log hashes every event of a run, and can also keep the events.
type Log struct {
	keep   bool
	sum    hash.Hash
	buf    []byte
	serial uint64
	events []Event

	thin    bool
	notable time.Duration // when the latest fault began or ended, or a problem was found
}

// NewLog returns an empty log, which keeps its events if keep is set.
func NewLog(keep bool) *Log { return &Log{keep: keep, sum: sha256.New()} }

// Events returns the events that were kept.
func (l *Log) Events() []Event { return l.events }

// Add appends an event and returns its serial number. Only At, Kind, Node, Peer, What and Session are hashed, so callers
// can skip the costly details if the events are not kept.
func (l *Log) Add(e Event) uint64 {
	l.serial++
	b := binary.BigEndian.AppendUint64(l.buf, uint64(e.At))
	b = append(b, byte(e.Kind))
	for _, s := range [...]string{e.Node, e.Peer, e.What, e.Session} {
		b = append(b, s...)
		b = append(b, 0)
	}
	if l.buf = b; len(b) > 1<<13 {
		l.flush()
	}
	if l.keep && !l.skips(&e) {
		e.Serial = l.serial
		l.events = append(l.events, e)
	}
	return l.serial
}

// A thinned log keeps all of its first wholeEvents events, and those within aftermath of a fault's beginning or end.
const (
	wholeEvents = 100_000
	aftermath   = 2 * time.Minute
)

// Thin has a long log leave out the messages between nodes while nothing notable happens. The hash stays the same.
func (l *Log) Thin() { l.thin = true }

func (l *Log) skips(e *Event) bool {
	switch e.Kind {
	case EvFault, EvHeal, EvProblem:
		l.notable = e.At
	case EvSend, EvArrive, EvDrop, EvPublish, EvStored, EvConsume, EvReleased:
		return l.thin && l.serial > wholeEvents && e.At > l.notable+aftermath
	}
	return false
}

// Note hashes bytes that no event shows, such as message contents.
func (l *Log) Note(b []byte) {
	l.buf = append(l.buf, b...)
	if len(l.buf) > 1<<13 {
		l.flush()
	}
}

func (l *Log) flush() {
	l.sum.Write(l.buf) // a hash never returns an error
	l.buf = l.buf[:0]
}

// Hash returns the hash of everything that was added so far.
func (l *Log) Hash() (h [32]byte) {
	l.flush()
	l.sum.Sum(h[:0])
	return h
}
