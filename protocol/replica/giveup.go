package replica

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// nowhere is the session of a stand-in if that of the lost op is not known.
// No op waits for it there.
const nowhere = "lost"

// LostOp is an op that was given up.
type LostOp struct {
	protocol.FeedSeq
	Session string // that the op belonged to; empty if nothing tells
	Remade  bool   // the op opened or erased the session, and a new op does that again
}

// GivenUp is what [Replica.GiveUp] did.
type GivenUp struct {
	Ops []LostOp
	// Broken is the first op whose hash is lost with it, if there is one. Its stand-in does not fit the chain, and must
	// not be committed: in the same transaction, the caller has [Replica.Reissue] end the feed before that op.
	Broken *protocol.FeedSeq
}

// GiveUp puts a stand-in in the place of an op of our own whose record is damaged. It does the same for the node's other
// damaged ops in the space that no core node is known to hold, because a session cannot be rebuilt while one of its ops
// is damaged. known tells how far core nodes hold a feed.
//
// A stand-in is a hollow op: it has the number and the hash of the lost op, and no content. So every chain stays as
// it was, and the ops behind the lost one keep their numbers and names. If another node has the op after all, that
// node and this one agree on the feed, and [Recover] puts the op back.
//
// If the session's records tell that a lost op opened or erased the session, a new op of the present origin does that
// again. A second opening or erasure does no harm.
//
// An error that wraps [session.ErrCorrupt] names another record, which has to be repaired first.
func (r *Replica) GiveUp(tx session.Tx, now Now, lost protocol.FeedSeq, known func(protocol.Feed) vclock.Seq) (GivenUp, error) {
	if err := r.Settle(tx); err != nil {
		return GivenUp{}, err
	}
	space := lost.Space
	heads, err := Heads(tx, space)
	if err != nil {
		return GivenUp{}, err
	}
	g := givingUp{tx: tx}
	for _, h := range heads {
		if h.Origin.Node() != r.origin.Node() {
			continue
		}
		held, err := ReleasedOf(tx, h.Feed)
		if err != nil {
			return GivenUp{}, err
		}
		if held = max(held, known(h.Feed)); h.Feed == lost.Feed {
			held = min(held, lost.Seq-1)
		}
		if err := g.feed(h, held); err != nil {
			return GivenUp{}, fmt.Errorf("give up ops of %s of %s: %w", h.Origin, space, err)
		}
	}
	if err := g.stale.rebuild(tx, space); err != nil {
		return GivenUp{}, err
	}
	for _, op := range g.again {
		if err := r.remake(tx, now, op); err != nil {
			return GivenUp{}, fmt.Errorf("make op %v of %s again: %w", op.Dot, space, err)
		}
	}
	return g.GivenUp, nil
}

// givingUp is the state of one [Replica.GiveUp].
type givingUp struct {
	GivenUp
	tx    session.Tx
	stale staleSessions
	again []session.Op // lost ops that opened or erased a session
}

// feed gives up the damaged ops of a feed behind a number.
func (g *givingUp) feed(h protocol.FeedHead, after vclock.Seq) error {
	for seq := after + 1; seq <= h.Seq; seq++ {
		end := seq // behind the damaged ops in a row
		for ; end <= h.Seq; end++ {
			lost, err := isLost(g.tx, h.Feed, end)
			if err != nil {
				return err
			}
			if !lost {
				break
			}
		}
		if end > seq {
			if err := g.row(h, seq, end-1); err != nil {
				return err
			}
		}
		seq = end
	}
	return nil
}

// isLost reports whether the record of an op is damaged. Damage to another record is an error.
func isLost(r session.Reader, f protocol.Feed, seq vclock.Seq) (bool, error) {
	_, _, err := opAt(r, f, seq)
	if bad, ok := errors.AsType[*session.CorruptError](err); ok && bytes.Equal(bad.Key, session.OpKey(f.Space, f.Origin, seq)) {
		return true, nil
	}
	return false, err
}

// row gives up damaged ops in a row.
func (g *givingUp) row(h protocol.FeedHead, first, last vclock.Seq) error {
	chain, err := chainBefore(g.tx, h.Feed, first)
	if err != nil {
		return err
	}
	hashes, ok, err := provedHashes(g.tx, h, protocol.Head{Seq: first - 1, Chain: chain}, last)
	switch {
	case err != nil:
		return err
	case !ok && g.Broken == nil:
		g.Broken = &protocol.FeedSeq{Feed: h.Feed, Seq: first}
	case !ok && g.Broken.Feed != h.Feed:
		return fmt.Errorf("the hash of op %d is lost, and so is one of %s", first, g.Broken.Origin)
	}
	for i, hash := range hashes {
		chain = chain.Next(hash)
		if err := g.standIn(protocol.FeedSeq{Feed: h.Feed, Seq: first + vclock.Seq(i)}, hash, chain); err != nil {
			return err
		}
	}
	return nil
}

// standIn stores the stand-in for one op.
func (g *givingUp) standIn(at protocol.FeedSeq, hash protocol.Hash, chain protocol.Chain) error {
	op, known, err := standInFor(g.tx, at.Feed, at.Seq)
	if err != nil {
		return err
	}
	b, err := op.Append(nil)
	if err != nil {
		return fmt.Errorf("encode stand-in for op %v: %w", op.Dot, err)
	}
	if err := restore(g.tx, at.Feed, op.Dot, chain, protocol.Entry{Bytes: b, Hash: hash, Hollow: true}); err != nil {
		return err
	}
	g.Ops = append(g.Ops, LostOp{FeedSeq: at, Session: known.Session, Remade: known.Op != nil})
	if known.Op != nil {
		g.again = append(g.again, *known.Op)
	}
	return g.stale.add(g.tx, at, op.Session)
}

// standInFor makes the stand-in for a damaged op, and gives what is still known of that op. The stand-in follows the op
// before it in time, and depends on the last op of its feed in its session.
func standInFor(r session.Reader, f protocol.Feed, seq vclock.Seq) (session.Op, session.Recalled, error) {
	dot := vclock.Dot{Origin: f.Origin, Seq: seq}
	known, err := session.Recall(r, f.Space, dot)
	if err == nil && known.Session == "" {
		known.Session, err = waitingIn(r, f.Space, dot)
	}
	if err == nil && known.Session == "" {
		known.Session, err = followed(r, f, seq)
	}
	if err != nil {
		return session.Op{}, known, err
	}
	op := session.Op{Dot: dot, Space: f.Space, Session: known.Session, Actor: f.Origin.Node(), Body: session.Erased{}}
	if op.Session == "" {
		op.Session = nowhere
	}
	for at := seq - 1; at > 0; at-- {
		before, rec, err := opAt(r, f, at)
		if err != nil {
			return op, known, err
		}
		if rec.Fold != nil {
			at = rec.Fold.First
			continue
		}
		if next, ok := before.Made().Next(); ok && at == seq-1 {
			op.Stamp = next
		}
		if before.Session == op.Session {
			op.Deps = vclock.Of(before.Dot)
			break
		}
	}
	return op, known, nil
}

// waitingIn finds the session in which an op waits; empty if the op does not wait.
func waitingIn(r session.Reader, space string, dot vclock.Dot) (found string, err error) {
	prefix := session.WaitsPrefix(space)
	err = walk(r, prefix, func(key, _ []byte) {
		id, _, _ := bytes.Cut(key[len(prefix):], []byte{0})
		if waits, err := session.ParseWaitKey(space, string(id), key); err == nil && waits == dot {
			found = string(id)
		}
	})
	return found, err
}

// followed finds the session of an op by the next op of the feed in it, which
// has seen it.
func followed(r session.Reader, f protocol.Feed, seq vclock.Seq) (string, error) {
	head, err := HeadOf(r, f)
	if err != nil {
		return "", err
	}
	for next := seq + 1; next <= head.Seq; next++ {
		op, rec, err := opAt(r, f, next)
		if errors.Is(err, session.ErrCorrupt) {
			continue
		}
		if err != nil {
			return "", err
		}
		if rec.Fold != nil {
			next = rec.Fold.Last
			continue
		}
		if op.Deps.At(f.Origin) == seq {
			return op.Session, nil
		}
	}
	return "", nil
}

// remake writes a lost opening or erasure again, as the next op of the present origin. It keeps its stamp, which says
// when the session was opened.
func (r *Replica) remake(tx session.Tx, now Now, op session.Op) error {
	a, err := r.newAppender(tx, protocol.Feed{Space: op.Space, Origin: r.origin})
	if err != nil {
		return err
	}
	applied, err := session.Vector(tx, op.Space, op.Session)
	if err != nil {
		return err
	}
	op.Deps = vclock.Of(op.Dot)
	if seq := applied.At(r.origin); seq > 0 {
		op.Deps = op.Deps.With(vclock.Dot{Origin: r.origin, Seq: seq})
	}
	op.Dot = vclock.Dot{Origin: r.origin, Seq: a.head.Seq + 1}
	if op.Clock, err = r.clock.After(op.Stamp, now.Wall, now.Trust); err != nil {
		return err
	}
	op.Clock.Trust = clocksync.Unsynced // the op has no field for it
	if err := a.append(op); err != nil {
		return err
	}
	if err := a.save(); err != nil {
		return err
	}
	return r.saveBound(tx)
}
