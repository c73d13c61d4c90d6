package ahead

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/store/kv"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrNotAhead says that a session cannot be had ahead of its space: it comes with that.
var ErrNotAhead = errors.New("ahead: the session comes with its space")

// Bounds in bytes of ops, which lie in memory.
const (
	MaxBytes    = 4 << 20  // of a session when it is fetched
	MaxSetBytes = 8 << 20  // of a [Set] when a session is added
	MaxAllBytes = 32 << 20 // of a set with what was written since
	opBytes     = 512      // that an op counts at least, for its records
)

// Session is one session, with the ops that were fetched and those that the store has.
type Session struct {
	Space, ID string

	prefix  []byte // of its records
	records session.Reader
	layers  int // changes that lie over each other in records
	held    vclock.Vector
	bytes   int
}

// New gives a session without ops.
func New(space, id string) *Session {
	return &Session{Space: space, ID: id, records: none{}, prefix: session.Prefix(space, id)}
}

// Vector has the ops that are applied.
func (s *Session) Vector() vclock.Vector { return s.held }

// Take adds the ops that a core node sent, and skips those that are here already; own is the node's origin. It returns
// [ErrNotAhead] if the session gets more than most bytes, and if the store r disagrees with the core about an op.
func (s *Session) Take(r session.Reader, own vclock.Origin, told protocol.SessionOps, most int) (*Session, error) {
	if !told.Whole || told.Session != s.ID {
		return s, fmt.Errorf("session %s is erased, or its name was used again: %w", s.ID, ErrNotAhead)
	}
	for _, cause := range told.Causes {
		if err := s.holds(r, cause); err != nil {
			return s, err
		}
	}
	b, next, last := newBatch(s.records), *s, s.held
	for i, e := range told.Ops {
		op, err := session.DecodeOp(e.Bytes)
		if err != nil {
			return s, fmt.Errorf("op of session %s: %w", s.ID, err)
		}
		if err := fits(r, own, last, &op, told.Heads[i].Chain); err != nil {
			return s, err
		}
		last = last.With(op.Dot)
		rec := session.Record{Bytes: e.Bytes, Hollow: e.Hollow, Hash: e.Hash, Chain: told.Heads[i].Chain}
		if err := next.apply(b, op, rec); err != nil {
			return s, err
		}
	}
	if next.bytes > most {
		return s, fmt.Errorf("session %s is too large: %w", s.ID, ErrNotAhead)
	}
	return &next, next.keep(b)
}

// fits returns [ErrNotAhead] if an op, with the chain after it, may be of another history than what the store r and
// the session have; held is the vector of the session.
//
// That is also so if r lacks an op of a feed that this node wrote: the node is a copy then, or was restored. It makes
// what it wrote since again, and with it all that it writes upon ops beyond the fork, without those causes.
func fits(r session.Reader, own vclock.Origin, held vclock.Vector, op *session.Op, chain protocol.Chain) error {
	feed := protocol.Feed{Space: op.Space, Origin: op.Dot.Origin}
	head, err := replica.HeadOf(r, feed)
	if err != nil {
		return err
	}
	var other bool
	if op.Dot.Seq > head.Seq {
		before := held.At(feed.Origin)
		other = feed.Origin == own || head.Seq > 0 && feed.Origin.Node() == own.Node() ||
			before < op.Dot.Seq && before > op.Deps.At(feed.Origin)
	} else {
		ours, _, err := replica.ChainAt(r, feed, op.Dot.Seq)
		if err != nil {
			return err
		}
		other = ours.Differs(chain)
	}
	if other {
		return fmt.Errorf("the store does not fit op %v of the core: %w", op.Dot, ErrNotAhead)
	}
	return nil
}

// holds returns [ErrNotAhead] unless the session has an op with the same content, in memory or in the store r.
func (s *Session) holds(r session.Reader, cause protocol.OriginHead) error {
	dot := vclock.Dot{Origin: cause.Origin, Seq: cause.Seq}
	rec, held, err := session.RecordAt(s.records, s.Space, dot)
	if err == nil && !held {
		rec, held, err = session.RecordAt(r, s.Space, dot)
	}
	if err == nil && (!held || rec.Chain != cause.Chain) {
		err = fmt.Errorf("op %v has other content here: %w", dot, ErrNotAhead)
	}
	return err
}

// CatchUp adds what the store r has more of the session: the ops that are applied there, and the node's own ones
// that wait there, as far as they are ready here. It returns s itself if there is nothing to add.
func (s *Session) CatchUp(r session.Reader, node string, most int) (*Session, error) {
	stored, err := session.Vector(r, s.Space, s.ID)
	for err == nil && !s.held.Includes(stored) {
		var told protocol.SessionOps
		if told, err = SessionOps(r, protocol.SessionAsk{Space: s.Space, Session: s.ID, Held: s.held}); err == nil {
			s, err = s.Take(r, "", told, most)
		}
		if !told.More {
			break
		}
	}
	if err != nil {
		return s, err
	}
	waiting, err := s.lacks(r, node)
	if len(waiting) == 0 || err != nil {
		return s, err
	}
	b, next := newBatch(s.records), *s
	for before := 0; before != len(waiting); {
		before = len(waiting)
		if waiting, err = next.applyReady(b, r, waiting); err != nil {
			return s, err
		}
	}
	if next.bytes == s.bytes {
		return s, nil
	}
	return &next, next.keep(b)
}

// lacks lists the ops of a node that wait in the store r and are not applied here.
func (s *Session) lacks(r session.Reader, node string) ([]vclock.Dot, error) {
	waiting, err := replica.WaitingDots(r, s.Space, s.ID, s.held)
	return slices.DeleteFunc(waiting, func(d vclock.Dot) bool { return d.Origin.Node() != node }), err
}

// applyReady applies ops of the store r, and gives those that are not ready.
func (s *Session) applyReady(b *kv.Batch, r session.Reader, dots []vclock.Dot) (left []vclock.Dot, err error) {
	for _, dot := range dots {
		rec, held, err := session.RecordAt(r, s.Space, dot)
		if err != nil {
			return nil, err
		}
		if !held || rec.Fold != nil {
			return nil, fmt.Errorf("op %v was forgotten: %w", dot, ErrNotAhead)
		}
		if err := rec.Away(s.Space, dot); err != nil {
			return nil, err
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err == nil {
			err = s.apply(b, op, rec)
		}
		if errors.Is(err, session.ErrNotReady) {
			left = append(left, dot)
		} else if err != nil {
			return nil, err
		}
	}
	return left, nil
}

// apply applies an op in b, unless it is there already. Only a copy that nobody else has may be changed so.
func (s *Session) apply(b *kv.Batch, op session.Op, rec session.Record) error {
	if op.Space != s.Space || op.Session != s.ID {
		return fmt.Errorf("op %v of session %s in session %s: %w", op.Dot, op.Session, s.ID, ErrNotAhead)
	}
	done, err := merge.Apply(b, op)
	switch {
	case errors.Is(err, session.ErrNotReady) || err == nil && done.Unknown:
		return errors.Join(err, fmt.Errorf("op %v of session %s: %w", op.Dot, s.ID, ErrNotAhead))
	case err != nil: // no damage, which would be repaired in the store: b is in memory
		return fmt.Errorf("op %v of session %s: %s: %w", op.Dot, s.ID, err.Error(), ErrNotAhead)
	case done.Duplicate:
		return nil
	}
	s.bytes += max(len(rec.Bytes), opBytes)
	rec.Slot = done.Slot
	return session.PutAlone(b, s.Space, s.ID, op.Dot, rec)
}

// maxLayers bounds how many changes a read looks through.
const maxLayers = 16

// keep takes over the ops and the records of the session from b. Its entries in the indexes of the space come with that.
func (s *Session) keep(b *kv.Batch) (err error) {
	if b.Size().Entries == 0 {
		return nil
	}
	b.Order() // clients read it side by side
	s.records = b
	if s.held, err = session.Vector(b, s.Space, s.ID); err != nil {
		return err
	}
	if s.layers++; s.layers < maxLayers {
		return nil
	}
	flat := newBatch(none{})
	for e, err := range b.Scan(nil, nil, false) {
		if err == nil && (bytes.HasPrefix(e.Key, s.prefix) || bytes.HasPrefix(e.Key, opPrefix)) {
			err = flat.Put(e.Key, e.Value)
		}
		if err != nil {
			return err
		}
	}
	flat.Order()
	s.records, s.layers = flat, 1
	return nil
}

// newBatch is for changes that no store takes: where a value would lie there does not matter.
func newBatch(over session.Reader) *kv.Batch { return kv.NewBatch(over, 1<<30) }

// none is a store without records.
type none struct{}

func (none) Get([]byte) ([]byte, error) { return nil, nil }

func (none) Scan(_, _ []byte, _ bool) iter.Seq2[session.Entry, error] {
	return func(func(session.Entry, error) bool) {}
}
