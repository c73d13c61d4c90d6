package ahead

import (
	"bytes"
	"cmp"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// MaxSessions bounds a [Set].
const MaxSessions = 64

// Set is the sessions of a node that are here ahead of their spaces. The nil one is empty.
type Set struct{ sessions []*Session }

// All gives the sessions.
func (s *Set) All() []*Session {
	if s == nil {
		return nil
	}
	return s.sessions
}

// Of gives a session, nil if it is not in the set. Without an id any session of the space will do.
func (s *Set) Of(space, id string) *Session {
	for _, one := range s.All() {
		if one.Space == space && (id == "" || one.ID == id) {
			return one
		}
	}
	return nil
}

// With has a session in the place of the one of its name. It reports false if there is no room.
func (s *Set) With(one *Session) (*Set, bool) {
	others := s.Without(one.Space, one.ID).All()
	size := one.bytes
	for _, o := range others {
		size += o.bytes
	}
	return &Set{append(slices.Clip(others), one)}, len(others) < MaxSessions && size <= MaxSetBytes
}

// Without gives the others; nil if there are none.
func (s *Set) Without(space, id string) *Set {
	others := slices.DeleteFunc(slices.Clone(s.All()), func(t *Session) bool { return t.Space == space && t.ID == id })
	if len(others) == 0 {
		return nil
	}
	return &Set{others}
}

// Over shows the sessions over what the store has.
func (s *Set) Over(r session.Reader) session.Reader {
	if s == nil {
		return r
	}
	return over{r, s.sessions}
}

type over struct {
	session.Reader
	sessions []*Session
}

func (o over) Get(key []byte) ([]byte, error) {
	for _, s := range o.sessions {
		if bytes.HasPrefix(key, s.prefixes[0]) {
			return s.records.Get(key)
		}
	}
	if bytes.HasPrefix(key, opPrefix) || bytes.HasPrefix(key, answerPrefix) {
		for _, s := range o.sessions {
			if b, err := s.records.Get(key); b != nil || err != nil {
				return b, err
			}
		}
	}
	return o.Reader.Get(key)
}

var opPrefix, answerPrefix = []byte("o/"), []byte("y/")

func (o over) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	for _, s := range o.sessions {
		if bytes.HasPrefix(prefix, s.prefixes[0]) {
			return s.records.Scan(prefix, from, reverse)
		}
		if bytes.HasPrefix(prefix, session.WaitPrefix(s.Space, s.ID)) {
			return none{}.Scan(prefix, from, reverse) // what waits in the store is here
		}
	}
	return o.Reader.Scan(prefix, from, reverse)
}

// Write has do write to sessions of one space, of which some are in the set. What it wrote
// goes into the node's feed in tx, as if it had come from another node, and into the set that
// Write gives. That one counts when tx is committed.
func (s *Set) Write(tx session.Tx, rep *replica.Replica, now replica.Now, space string, do func(session.Tx) error) (*Set, error) {
	s, err := s.withOwn(tx, rep.Origin(), space)
	if err != nil {
		return s, err
	}
	b := newBatch(s.Over(tx))
	if err := do(b); err != nil {
		return s, err
	}
	if err := feed(tx, b, rep, now, space); err != nil {
		return s, err
	}
	if err := s.answers(tx, b); err != nil {
		return s, err
	}
	next := &Set{slices.Clone(s.sessions)}
	size := 0
	for i, one := range next.sessions {
		if one.Space == space {
			changed := *one
			if err := changed.keep(b); err != nil {
				return s, err
			}
			next.sessions[i] = &changed
		}
		size += next.sessions[i].bytes
	}
	if size > MaxAllBytes {
		return s, ErrFull
	}
	return next, nil
}

// withOwn adds to the sessions of a space what the node wrote to them while they came: each op depends
// on what its origin wrote in the session before.
func (s *Set) withOwn(r session.Reader, origin vclock.Origin, space string) (*Set, error) {
	next := &Set{slices.Clone(s.sessions)}
	for i, one := range next.sessions {
		for one.Space == space {
			held, err := one.Vector()
			if err != nil {
				return s, err
			}
			stored, err := session.Vector(r, space, one.ID)
			if err != nil || stored.At(origin) <= held.At(origin) {
				if err != nil {
					return s, err
				}
				break
			}
			told, err := drive.SessionOps(r, protocol.SessionAsk{Space: space, Session: one.ID, Held: held})
			if err != nil {
				return s, err
			}
			if one, err = one.Take(told.Ops); err != nil || len(told.Ops) == 0 {
				return s, cmp.Or(err, ErrNotAhead)
			}
		}
		next.sessions[i] = one
	}
	return next, nil
}

// written shows what was written over a store, but for ops that the store has itself: theirs
// are the chains of the feed.
type written struct {
	session.Reader
	store session.Reader
}

func (w written) Get(key []byte) ([]byte, error) {
	if bytes.HasPrefix(key, opPrefix) {
		if b, err := w.store.Get(key); b != nil || err != nil {
			return b, err
		}
	}
	return w.Reader.Get(key)
}

// feed takes the node's ops that are in b alone into tx.
func feed(tx session.Tx, b session.Reader, rep *replica.Replica, now replica.Now, space string) error {
	own := protocol.Feed{Space: space, Origin: rep.Origin()}
	head, err := replica.HeadOf(tx, own)
	if err != nil {
		return err
	}
	wrote, err := replica.HeadOf(b, own)
	for err == nil && head.Seq < wrote.Seq {
		var f *protocol.Frame
		if f, err = replica.FrameAt(written{b, tx}, own, head.Seq+1, replica.Budget{Ops: protocol.MaxFrameOps, Bytes: protocol.FrameBytesBudget}); err != nil {
			break
		}
		var done replica.Ingested
		done, err = rep.Ingest(tx, now, f)
		head = done.Head
	}
	return err
}

// answers keeps those for retries in sessions that are in the store alone.
func (s *Set) answers(tx session.Tx, b *kv.Batch) error {
	for w := range b.All() {
		key := []byte(w.Key)
		if !bytes.HasPrefix(key, answerPrefix) || w.Deleted ||
			slices.ContainsFunc(s.sessions, func(one *Session) bool { return one.owns(key) }) {
			continue
		}
		if err := tx.Put(key, w.Value); err != nil {
			return err
		}
	}
	return nil
}
