package merge

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// An op usually waits until its causes are applied. If a cause is lost, a node gives up waiting and applies the op without
// it. The missing causes are the session's holes.
//
// Only a rebuild makes or fills a hole, and a rebuild picks the next op by a fixed rule. So a session stays a function of
// the set of its applied ops. An op that belongs in a hole waits until [Release] rebuilds the session.

// Holes covers the missing causes of the ops that a session shows. It is empty for nearly all sessions.
func Holes(r session.Reader, space, sessionID string) (vclock.Vector, error) {
	key := session.NamedKey(space, sessionID, session.RecHoles, "")
	b, err := r.Get(key)
	if err != nil || b == nil {
		return vclock.Vector{}, err
	}
	p := session.Unpacker{Rest: b}
	holes := p.Vector()
	return holes, p.End(key)
}

// fillsHole reports whether an op has to be applied before ops that the session already shows.
func fillsHole(m *session.Head, r session.Reader, op *session.Op) (bool, error) {
	if !m.HasHoles {
		return false, nil
	}
	holes, err := Holes(r, op.Space, op.Session)
	x, opens := op.Body.(session.Open) // it replaces the opening that noteHoles may have made up
	return opens && x.After == session.AfterNothing || holes.Covers(op.Dot), err
}

// Release applies the waiting ops of a session, without the causes that are still missing. It rebuilds the session from
// its log. If the session is erased, [Purge] is due again. If an edge has left messages of the session at the core, the error
// wraps [session.ErrHistoryAway].
func Release(tx session.Tx, space, sessionID string, waiting []vclock.Dot) error {
	ops, err := opsOf(tx, space, sessionID, func(yield func(vclock.Dot, error) bool) {
		for i := 0; i < len(waiting) && yield(waiting[i], nil); i++ {
		}
	})
	if err != nil {
		return err
	}
	if _, erased, _, err := session.ErasedAt(tx, space, sessionID); err != nil {
		return err
	} else if !erased { // else the order no longer matters, and the log may be purged
		// The log has no entries for the messages of a stub. Without this check, those entries would count as damaged.
		if err := nothingLeftOut(tx, space, sessionID, nil); err != nil {
			return err
		}
		applied, err := opsOf(tx, space, sessionID, logged(tx, space, sessionID))
		if err == nil {
			ops, err = append(applied, ops...), forget(tx, space, sessionID)
		}
		if err != nil {
			return err
		}
	}
	_, err = applyAll(tx, space, ops, true)
	return err
}

// applyOverHoles applies ops in causal order, although some of their causes are missing. Of the ops that follow no other
// op of the list, the earliest goes first.
func applyOverHoles(tx session.Tx, space string, ops []rebuilt) error {
	slices.SortFunc(ops, func(a, b rebuilt) int { return a.op.Dot.Compare(b.op.Dot) })
	var feeds [][]rebuilt
	for i, o := range ops {
		if i == 0 || o.op.Dot.Origin != ops[i-1].op.Dot.Origin {
			feeds = append(feeds, nil)
		}
		feeds[len(feeds)-1] = append(feeds[len(feeds)-1], o)
	}
	for len(feeds) > 0 {
		slices.SortFunc(feeds, func(a, b []rebuilt) int {
			return cmp.Or(a[0].op.Made().Compare(b[0].op.Made()), a[0].op.Dot.Compare(b[0].op.Dot))
		})
		next := max(0, slices.IndexFunc(feeds, func(f []rebuilt) bool { // there is none if a fork has made a cycle
			return !slices.ContainsFunc(feeds, func(g []rebuilt) bool { return f[0].op.Deps.Covers(g[0].op.Dot) })
		}))
		if err := feeds[next][0].apply(tx, space, true); err != nil {
			return err
		}
		if feeds[next] = feeds[next][1:]; len(feeds[next]) == 0 {
			feeds = slices.Delete(feeds, next, next+1)
		}
	}
	return nil
}

// noteHoles adds the missing causes of the op to the session's holes. If the opening of the session is missing too, the
// op opens the session, without labels and without a time to live.
func (a *applier) noteHoles() error {
	op := a.Op
	missing := op.Deps.Beyond(a.before)
	if missing.IsEmpty() || a.Head.Erased {
		return nil
	}
	holes, err := Holes(a.Tx, op.Space, op.Session)
	if err == nil {
		err = a.Tx.Put(session.NamedKey(op.Space, op.Session, session.RecHoles, ""), holes.Merge(missing).AppendBinary(nil))
	}
	if err != nil {
		return fmt.Errorf("note missing causes: %w", err)
	}
	a.Head.HasHoles = true
	if x, opens := op.Body.(session.Open); opens && x.After != session.AfterClear ||
		a.Head.Opened() || op.Session == session.CheckpointSession || op.Session == session.ErasureSession {
		return nil
	}
	return a.open(&session.Open{Order: session.Turns})
}

// hadHoles reports whether a session that is about to be rebuilt shows ops without their causes. That includes the messages
// of a stub for which the core had only a fold.
func hadHoles(r session.Reader, space, sessionID string) (bool, error) {
	holes, err := Holes(r, space, sessionID)
	if err != nil || !holes.IsEmpty() {
		return true, unlessDamage(err)
	}
	stubs, err := stubsOf(r, space, sessionID)
	for _, s := range stubs {
		for _, dot := range s.Dots() {
			if _, folded, err := session.FoldAt(r, space, dot); folded || unlessDamage(err) != nil {
				return true, err
			}
		}
	}
	return false, unlessDamage(err)
}
