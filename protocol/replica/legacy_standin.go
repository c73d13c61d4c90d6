package replica

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Nodes do not call what is in this file: they give ops up with [Replica.GiveUp]. It is kept for programs that were
// written for an earlier release.

// StandIn replaces an op of our own whose record is damaged and which nobody else
// holds, so that the feed goes on: the replacement has the same number and no
// content. If the session's records tell that the op opened or erased the
// session, the replacement does that too.
//
// The chain from there on becomes another one. Each [StandIn.Go] is a step for
// one transaction: first the records behind the op are chained anew, a part at
// a time. The replacement itself comes last, so until then the op counts as
// damaged and none of this is shown to anybody. After a crash it begins again.
//
// HAZARD: if somebody does hold the op, the feed has two contents. Its node must
// write under another origin before the first step, and then heals the fork as
// any other ([Replica.Reissue]).
//
// Deprecated: use [Replica.GiveUp], which keeps the chain.
type StandIn struct {
	protocol.Feed
	Seq     vclock.Seq
	Session string // that the op belonged to; empty if nothing tells
	Kept    bool   // what the op did is known: it opened or erased the session
	Done    bool
	Cut     protocol.Head // before the op
	Head    protocol.Head // of the feed, with Done; zero if the op came back meanwhile

	entry protocol.Entry
	at    protocol.Head // records up to here fit the replacement
}

// rechainOps bounds how many records one step writes, beside the bytes that one
// frame may have.
const rechainOps = 256

// NewStandIn prepares a replacement. The op before it must be readable: it
// returns an error that wraps [session.ErrCorrupt] if that is damaged too.
//
// Deprecated: use [Replica.GiveUp], which keeps the chain.
func NewStandIn(r session.Reader, f protocol.Feed, seq vclock.Seq) (StandIn, error) {
	s := StandIn{Feed: f, Seq: seq, Cut: protocol.Head{Seq: seq - 1}}
	op, known, err := standInFor(r, f, seq)
	if err != nil {
		return s, err
	}
	if s.Session = known.Session; known.Op != nil {
		known.Op.Deps = op.Deps
		op, s.Kept = *known.Op, true
	}
	if s.Cut.Chain, err = chainBefore(r, f, seq); err != nil {
		return s, err
	}
	b, err := op.Append(nil)
	if err != nil {
		return s, fmt.Errorf("encode stand-in for op %v: %w", op.Dot, err)
	}
	s.entry = protocol.Entry{Bytes: b, Hash: protocol.HashOp(b), Hollow: !s.Kept}
	s.at = protocol.Head{Seq: seq, Chain: s.Cut.Chain.Next(s.entry.Hash)}
	return s, nil
}

// Go makes the next step within a transaction and gives what is to be stepped
// next. An error that wraps [session.ErrCorrupt] names another record that is
// damaged; nothing is lost by beginning anew when that was seen to.
func (s StandIn) Go(tx session.Tx) (StandIn, error) {
	head, err := HeadOf(tx, s.Feed)
	if err != nil {
		return s, err
	}
	if _, err := record(tx, s.Feed, s.Seq); !errors.Is(err, session.ErrCorrupt) {
		s.Done = true // it came back
		return s, err
	}
	if s.at.Seq < head.Seq {
		return s.rechain(tx, head.Seq)
	}
	return s.put(tx)
}

// rechain gives the records behind the op the chain that fits the replacement.
func (s StandIn) rechain(tx session.Tx, last vclock.Seq) (StandIn, error) {
	bytes := 0
	for n := 0; n < rechainOps && bytes < protocol.FrameBytesBudget && s.at.Seq < last; n++ {
		dot := vclock.Dot{Origin: s.Origin, Seq: s.at.Seq + 1}
		rec, err := record(tx, s.Feed, dot.Seq)
		if err != nil {
			return s, err
		}
		if rec.Fold != nil { // the core has it, and so the op before it
			return s, lostChain(s.Feed, rec.Fold.Last)
		}
		bytes += len(rec.Bytes)
		s.at = protocol.Head{Seq: dot.Seq, Chain: s.at.Chain.Next(entryOf(rec).Hash)}
		if rec.Chain == s.at.Chain {
			continue
		}
		rec.Chain = s.at.Chain
		if err := session.PutRecord(tx, s.Space, dot, rec); err != nil {
			return s, err
		}
	}
	return s, nil
}

// put writes the replacement and the feed's head, and builds the session again.
func (s StandIn) put(tx session.Tx) (StandIn, error) {
	dot := vclock.Dot{Origin: s.Origin, Seq: s.Seq}
	if err := restore(tx, s.Feed, dot, s.Cut.Chain.Next(s.entry.Hash), s.entry); err != nil {
		return s, fmt.Errorf("put stand-in for op %v of %s: %w", dot, s.Space, err)
	}
	if err := saveHead(tx, s.Feed, s.at); err != nil {
		return s, err
	}
	s.Done, s.Head = true, s.at
	if s.Session == "" {
		return s, Rebuild(tx, s.Space, nowhere)
	}
	err := merge.Rebuild(tx, s.Space, s.Session)
	if errors.Is(err, session.ErrCorrupt) {
		err = Rebuild(tx, s.Space, s.Session)
	}
	if err != nil {
		return s, fmt.Errorf("rebuild session %s of %s: %w", s.Session, s.Space, err)
	}
	return s, nil
}
