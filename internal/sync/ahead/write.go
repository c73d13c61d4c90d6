package ahead

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// answerPrefix begins the answers that are kept for retries.
var answerPrefix = []byte("y/")

// Write runs a write to a session, or without an id to several of a space. If the set has any of them, do sees those,
// and its ops go into the node's feed in the store as if they had come from another node. The set does not change.
func (s *Set) Write(tx session.Tx, rep *replica.Replica, now replica.Now, space, id string, do func(session.Tx) error) error {
	if s.Of(space, id) == nil {
		return do(tx)
	}
	current, err := s.writable(tx, rep.Origin().Node(), space)
	if err != nil {
		return err
	}
	if current.Bytes() > MaxAllBytes {
		return fmt.Errorf("too much was written to sessions whose spaces are on their way: %w", refusal.ErrMemoryReserve)
	}
	b := newBatch(current.Over(tx))
	if err := do(b); err != nil {
		return err
	}
	for w := range b.All() {
		if key := []byte(w.Key); bytes.HasPrefix(key, answerPrefix) && !w.Deleted {
			if err := tx.Put(key, w.Value); err != nil {
				return err
			}
		}
	}
	return feed(tx, written{b, tx}, rep, now, protocol.Feed{Space: space, Origin: rep.Origin()})
}

// writable gives the sessions of a space with all that the store r has of them. It leaves out those that cannot show
// all of that: a write meets the records of the store then.
func (s *Set) writable(r session.Reader, node, space string) (*Set, error) {
	next := &Set{}
	for _, one := range s.sessions {
		if one.Space == space {
			var err error
			if one, err = one.CatchUp(r, node, MaxAllBytes); err == nil {
				err = (&Set{[]*Session{one}}).Away(r, node, space, one.ID)
			}
			if errors.Is(err, ErrNotAhead) || errors.Is(err, refusal.ErrSessionAway) {
				continue
			}
			if err != nil {
				return nil, err
			}
		}
		next.sessions = append(next.sessions, one)
	}
	return next, nil
}

// written shows what was written over a store, but for ops that the store has itself.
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

// feed takes the ops of own into tx that only from has.
func feed(tx session.Tx, from session.Reader, rep *replica.Replica, now replica.Now, own protocol.Feed) error {
	head, err := replica.HeadOf(tx, own)
	if err != nil {
		return err
	}
	wrote, err := replica.HeadOf(from, own)
	for err == nil && head.Seq < wrote.Seq {
		var f *protocol.Frame
		budget := replica.Budget{Ops: protocol.MaxFrameOps, Bytes: protocol.FrameBytesBudget}
		if f, err = replica.FrameAt(from, own, head.Seq+1, budget); err != nil {
			break
		}
		var done replica.Ingested
		done, err = rep.Ingest(tx, now, f)
		head = done.Head
	}
	return err
}
