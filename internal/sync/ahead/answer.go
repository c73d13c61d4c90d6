package ahead

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// SessionOps answers a node that wants a session ahead of the rest of its space. A name
// stands for the latest session that was opened under it.
func SessionOps(r session.Reader, ask protocol.SessionAsk) (protocol.SessionOps, error) {
	return SessionOpsWithin(r, ask, nil)
}

// SessionOpsWithin is [SessionOps] with the limits of a simulated cluster.
func SessionOpsWithin(r session.Reader, ask protocol.SessionAsk, l *limits.Set) (told protocol.SessionOps, err error) {
	told = protocol.SessionOps{Space: ask.Space}
	if told.Session, err = session.Locate(r, ask.Space, ask.Session); err != nil {
		return told, err
	}
	size := 0
	var causes vclock.Vector
	for dot, err := range views.Uncovered(r, told.Space, told.Session, ask.Held) {
		if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) {
			told.Whole = errors.Is(err, session.ErrNoSession)
			return told, nil
		}
		if err != nil {
			return told, fmt.Errorf("session %s ahead of its space: %w", told.Session, err)
		}
		if size >= cmp.Or(ask.Bytes, protocol.FirstFrameBytes) || l.Full(limits.SessionOps, len(told.Ops), protocol.MaxSessionOps) {
			told.More = true
			break
		}
		rec, held, err := session.RecordAt(r, told.Space, dot)
		if err := cmp.Or(err, rec.Away(told.Space, dot)); err != nil {
			return told, fmt.Errorf("session %s ahead of its space: %w", told.Session, err)
		}
		if !held || rec.Fold != nil {
			return protocol.SessionOps{Space: told.Space, Session: told.Session}, nil
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err != nil {
			return told, fmt.Errorf("op %v of session %s: %w", dot, told.Session, err)
		}
		for origin, seq := range op.Deps.All() {
			if cause := (vclock.Dot{Origin: origin, Seq: seq}); ask.Held.Covers(cause) {
				causes = causes.With(cause)
			}
		}
		size += len(rec.Bytes)
		told.Ops = append(told.Ops, protocol.Entry{Bytes: rec.Bytes, Hash: rec.Hash, Hollow: rec.Hollow})
		told.Heads = append(told.Heads, protocol.Head{Seq: dot.Seq, Chain: rec.Chain})
	}
	for origin, seq := range causes.All() {
		chain, _, err := replica.ChainAt(r, protocol.Feed{Space: told.Space, Origin: origin}, seq)
		if err != nil {
			return told, fmt.Errorf("session %s ahead of its space: %w", told.Session, err)
		}
		told.Causes = append(told.Causes, protocol.OriginHead{Origin: origin, Seq: seq, Chain: chain})
	}
	told.Whole = true
	return told, nil
}
