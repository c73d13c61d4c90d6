package session

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// An op usually waits until its causes are applied. If a cause is lost, a node gives up waiting and applies the op without
// it. The missing causes are the session's holes.
//
// Only a rebuild makes or fills a hole, and a rebuild picks the next op by a fixed rule. So a session stays a function of
// the set of its applied ops. An op that belongs in a hole waits until [Release] rebuilds the session.

// Holes covers the missing causes of the ops that a session shows. It is empty for nearly all sessions.
func Holes(r Reader, space, session string) (vclock.Vector, error) {
	key := namedKey(space, session, recHoles, "")
	b, err := r.Get(key)
	if err != nil || b == nil {
		return vclock.Vector{}, err
	}
	p := packed{rest: b}
	holes := p.vector()
	return holes, p.end(key)
}

// fillsHole reports whether an op has to be applied before ops that the session already shows.
func (m *meta) fillsHole(r Reader, op *Op) (bool, error) {
	if !m.holes {
		return false, nil
	}
	holes, err := Holes(r, op.Space, op.Session)
	_, opens := op.Body.(Open) // it replaces the opening that noteHoles may have made up
	return opens || holes.Covers(op.Dot), err
}

// Release applies the waiting ops of a session, without the causes that are still missing. It rebuilds the session from
// its log. If the session is erased, [Purge] is due again.
func Release(tx Tx, space, session string, waiting []vclock.Dot) error {
	ops, err := opsOf(tx, space, session, func(yield func(vclock.Dot, error) bool) {
		for i := 0; i < len(waiting) && yield(waiting[i], nil); i++ {
		}
	})
	if err != nil {
		return err
	}
	if _, erased, _, err := ErasedAt(tx, space, session); err != nil {
		return err
	} else if !erased { // else the order no longer matters, and the log may be purged
		applied, err := opsOf(tx, space, session, logged(tx, space, session))
		if err == nil {
			ops, err = append(applied, ops...), forget(tx, space, session)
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
func applyOverHoles(tx Tx, space string, ops []rebuilt) error {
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
	op := a.op
	missing := op.Deps.Beyond(a.before)
	if missing.IsEmpty() || a.m.erased {
		return nil
	}
	holes, err := Holes(a.tx, op.Space, op.Session)
	if err == nil {
		err = a.tx.Put(namedKey(op.Space, op.Session, recHoles, ""), holes.Merge(missing).AppendBinary(nil))
	}
	if err != nil {
		return fmt.Errorf("note missing causes: %w", err)
	}
	a.m.holes = true
	if _, opens := op.Body.(Open); opens || a.m.opened() || op.Session == CheckpointSession || op.Session == ErasureSession {
		return nil
	}
	return a.open(&Open{Order: Turns})
}

// hadHoles reports whether a session that is about to be rebuilt shows ops without their causes.
func hadHoles(r Reader, space, session string) (bool, error) {
	holes, err := Holes(r, space, session)
	if errors.Is(err, ErrCorrupt) {
		return true, nil
	}
	return !holes.IsEmpty(), err
}

// missingOps returns [Document.MissingOps].
func (m *meta) missingOps(r Reader, space, session string) (ops []string, _ error) {
	if !m.holes {
		return nil, nil
	}
	holes, err := Holes(r, space, session)
	for _, dot := range dotsOf(holes) {
		ops = append(ops, dot.String())
	}
	return ops, err
}

// shownVersion is versionOf without the missing causes. A client that follows from that version gets them when they come.
func (m *meta) shownVersion(op *Op) string {
	if !m.holes {
		return versionOf(op)
	}
	dots := dotsOf(op.Deps.With(op.Dot))
	for i, d := range dots {
		dots[i].Seq = min(d.Seq, m.vector.At(d.Origin))
	}
	return vclock.Of(dots...).String()
}
