package ahead

import (
	"bytes"
	"errors"
	"fmt"
	"iter"

	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrNotAhead says that a session cannot be had ahead of its space: it comes with that.
var ErrNotAhead = errors.New("ahead: the session comes with its space")

// Bounds of what is fetched of one session, and of the ops of a [Set] when a session comes to it. They lie
// in memory. What is written at the node has the rest, up to MaxAllBytes.
const (
	MaxOps      = 8192
	MaxBytes    = 4 << 20
	MaxSetBytes = 8 << 20
	MaxAllBytes = 32 << 20
)

// ErrFull says that a write has no room: the session takes it when its space is here.
var ErrFull = errors.New("ahead: too much was written to sessions that are here ahead of their spaces")

// Session is one session, with the ops that were fetched and those that were written to it since.
type Session struct {
	Space, ID string

	prefixes [2][]byte // of its records, and of the answers kept for retries
	records  session.Reader
	layers   int // changes that lie over each other in records
	ops      int
	bytes    int
	fetched  int // ops of these that came by [Session.Take]
	taken    int // their bytes
}

// New gives a session without ops.
func New(space, id string) *Session {
	return &Session{Space: space, ID: id, records: none{},
		prefixes: [2][]byte{session.Prefix(space, id), append([]byte("y/"+space+"\x00"+id), 0)}}
}

// Take adds ops, which come in an order in which they can be applied. Those that are here
// already are skipped.
func (s *Session) Take(ops []protocol.Entry) (*Session, error) {
	b := newBatch(s.records)
	next := *s
	for _, e := range ops {
		op, err := session.DecodeOp(e.Bytes)
		if err != nil {
			return s, fmt.Errorf("op of session %s: %w", s.ID, err)
		}
		if op.Space != s.Space || op.Session != s.ID {
			return s, fmt.Errorf("op %v of session %s in session %s: %w", op.Dot, op.Session, s.ID, protocol.ErrUnexpected)
		}
		done, err := session.Apply(b, op)
		if err != nil {
			return s, fmt.Errorf("session %s ahead of its space: %w", s.ID, err)
		}
		if done.Gone || done.Unknown {
			return s, fmt.Errorf("session %s: %w", s.ID, ErrNotAhead)
		}
		if done.Duplicate {
			continue
		}
		rec := session.Record{Slot: done.Slot, Bytes: e.Bytes, Hollow: e.Hollow, Hash: e.Hash}
		if err := session.PutAlone(b, s.Space, op.Dot, rec); err != nil {
			return s, err
		}
	}
	if err := next.keep(b); err != nil {
		return s, err
	}
	next.fetched += next.ops - s.ops
	next.taken += next.bytes - s.bytes
	if next.fetched > MaxOps || next.taken > MaxBytes {
		return s, fmt.Errorf("session %s is too large: %w", s.ID, ErrNotAhead)
	}
	return &next, nil
}

// TakeReady is Take for ops in any order. Those that depend on ops which are not here are left out.
func (s *Session) TakeReady(ops []protocol.Entry) (*Session, error) {
	for {
		var left []protocol.Entry
		for i := range ops {
			next, err := s.Take(ops[i : i+1])
			if errors.Is(err, session.ErrNotReady) {
				left = append(left, ops[i])
			} else if err != nil {
				return s, err
			}
			s = next
		}
		if len(left) == len(ops) {
			return s, nil
		}
		ops = left
	}
}

// Vector has the ops that are applied.
func (s *Session) Vector() (vclock.Vector, error) { return session.Vector(s.records, s.Space, s.ID) }

// owns reports whether a key is of the session, but for its ops.
func (s *Session) owns(key []byte) bool {
	return bytes.HasPrefix(key, s.prefixes[0]) || bytes.HasPrefix(key, s.prefixes[1])
}

// maxLayers bounds how many changes a read looks through.
const maxLayers = 16

// keep takes over from b what is of the session. Its entries in the indexes of the space come with that.
func (s *Session) keep(b *kv.Batch) error {
	over := newBatch(s.records)
	for w := range b.All() {
		key := []byte(w.Key)
		wrote := s.wrote(key, w.Value)
		if wrote {
			s.ops++
			s.bytes += len(w.Value)
		}
		if !wrote && !s.owns(key) {
			continue
		}
		change := func() error { return over.Put(key, w.Value) }
		if w.Deleted {
			change = func() error { return over.Delete(key) }
		}
		if err := change(); err != nil {
			return err
		}
	}
	if over.Size().Entries == 0 {
		return nil
	}
	s.records = over
	if s.layers++; s.layers < maxLayers {
		return nil
	}
	flat := newBatch(none{})
	for e, err := range over.Scan(nil, nil, false) {
		if err == nil {
			err = flat.Put(e.Key, e.Value)
		}
		if err != nil {
			return err
		}
	}
	s.records, s.layers = flat, 1
	return nil
}

// wrote reports whether a record is that of an op of the session.
func (s *Session) wrote(key, value []byte) bool {
	if !bytes.HasPrefix(key, session.OpsPrefix(s.Space)) || value == nil {
		return false
	}
	rec, err := session.ParseRecord(key, value)
	if err != nil {
		return false
	}
	op, err := session.DecodeOp(rec.Bytes)
	return err == nil && op.Session == s.ID
}

// newBatch is for changes that no store takes: where a value would lie there does not matter.
func newBatch(over session.Reader) *kv.Batch { return kv.NewBatch(over, 1<<30) }

// none is a store without records.
type none struct{}

func (none) Get([]byte) ([]byte, error) { return nil, nil }

func (none) Scan(_, _ []byte, _ bool) iter.Seq2[session.Entry, error] {
	return func(func(session.Entry, error) bool) {}
}
