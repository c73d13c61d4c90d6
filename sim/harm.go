package sim

import (
	"bytes"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/vclock"
)

// This file records what each fault of storage has harmed, so that an exception to a law covers nothing else.

// overlaps reports whether two topics have a session in common. An empty id stands for all sessions of the space, and an empty
// space for all spaces.
func (t topic) overlaps(other topic) bool {
	return t.space == "" || other.space == "" || t.space == other.space && (t.id == "" || other.id == "" || t.id == other.id)
}

// scopeOfKey returns what a record belongs to by its key: a session, a space, or the whole node.
func (w *world) scopeOfKey(key []byte) topic {
	if what, err := repair.PlanFor(key); err == nil && what.Session != "" {
		return topic{what.Space, what.Session}
	}
	_, rest, _ := bytes.Cut(key, []byte("/"))
	space, _, _ := bytes.Cut(rest, []byte{0})
	if slices.Contains(w.spaces(), string(space)) {
		return topic{space: string(space)}
	}
	return topic{}
}

// scopeOfDamage is [world.scopeOfKey] for a record that is about to be damaged. The record of one op belongs to the op's session.
func (n *node) scopeOfDamage(key []byte) topic {
	scope := n.w.scopeOfKey(key)
	if what, err := repair.PlanFor(key); err == nil && what.Op != nil {
		_ = n.disk.mem.View(func(r session.Reader) error { // a fold, a gap or a damaged record keeps the scope of its space
			hash := hashAt(r, what.Op.Space, vclock.Dot{Origin: what.Op.Origin, Seq: what.Op.Seq})
			if op := n.w.ledger.OpOf(hash); op != nil {
				scope.id = op.Session
			}
			return nil
		})
	}
	return scope
}

// rotten reports whether the plan has flipped a bit at the node.
func (n *node) rotten() bool { return len(n.rotted) > 0 }

// rottedIn reports whether the plan has damaged a record that a session, or a space, depends on.
func (n *node) rottedIn(at topic) bool { return slices.ContainsFunc(n.rotted, at.overlaps) }

// rottedOutsideSpaces reports whether the plan has damaged a record of the node itself.
func (n *node) rottedOutsideSpaces() bool { return slices.Contains(n.rotted, topic{}) }

// rottedNear reports whether err is about a damaged record, and a flipped bit of the plan can explain that damage.
func (n *node) rottedNear(err error) bool {
	if corrupt, ok := errors.AsType[*session.CorruptError](err); ok {
		return n.rottedIn(n.w.scopeOfKey(corrupt.Key))
	}
	return n.rotten() && errors.Is(err, session.ErrCorrupt)
}

// seqRange is the numbers of a feed from first to last.
type seqRange struct{ first, last vclock.Seq }

// allHeads returns how far the node's storage holds each feed.
func (n *node) allHeads() (heads []protocol.FeedHead) {
	for _, space := range n.w.spaces() {
		heads = append(heads, n.headsIn(space)...)
	}
	return heads
}

// noteLosses is called when a fault has replaced the node's storage. before is what [node.allHeads] returned until then.
func (n *node) noteLosses(before []protocol.FeedHead) {
	if n.fallen == nil {
		n.fallen = map[protocol.Feed]seqRange{}
	}
	for _, h := range before {
		lost := seqRange{n.w.headSeq(n, h.Feed) + 1, h.Seq}
		if lost.first > lost.last {
			continue
		}
		if earlier, ok := n.fallen[h.Feed]; ok {
			lost = seqRange{min(lost.first, earlier.first), max(lost.last, earlier.last)}
		}
		n.fallen[h.Feed] = lost
	}
}

// lostFeed reports whether a fault has taken ops of a feed from the node's storage. If a record of the space was damaged, the
// node's heads may have been unreadable at that moment.
func (n *node) lostFeed(f protocol.Feed) bool {
	_, lost := n.fallen[f]
	return lost || n.fell > 0 && n.rottedIn(topic{space: f.Space})
}

// harmedFeed reports whether a fault has taken ops of a feed from the node's storage, or may have damaged some.
func (n *node) harmedFeed(f protocol.Feed) bool {
	return n.lostFeed(f) || n.rottedIn(topic{space: f.Space})
}

// anyOpIn reports whether the ledger has an op of a session, or of a space, for which is reports true.
func (w *world) anyOpIn(at topic, is func(*ledger.Op) bool) bool {
	return slices.ContainsFunc(w.ledger.Writes(), func(write *ledger.Write) bool {
		return slices.ContainsFunc(write.Ops, func(op *ledger.Op) bool { return at.overlaps(topic{op.Space, op.Session}) && is(op) })
	})
}

// lostOrRotted reports whether a fault has taken an op of a session from the node's storage, or damaged a record of the session.
func (n *node) lostOrRotted(at topic) bool {
	return n.rottedIn(at) || len(n.fallen) > 0 && n.w.anyOpIn(at, func(op *ledger.Op) bool {
		lost := n.fallen[op.Feed()]
		return lost.first <= op.Dot.Seq && op.Dot.Seq <= lost.last
	})
}

// forkedIn reports whether a session has an op behind a fork, or one that was stored again.
func (w *world) forkedIn(at topic) bool {
	return w.anyOpIn(at, func(op *ledger.Op) bool {
		if len(op.Write.Ops) > 1 || !w.thawed[op.Dot.Origin] {
			return len(op.Write.Ops) > 1
		}
		fork := w.ledger.ForkedAt(op.Feed())
		return fork > 0 && op.Dot.Seq >= fork
	})
}

// mayNeverRelease reports whether the receipts for an edge's own ops in a space that it does not carry may never fit again. The
// edge has lost ops of that space, or its clone has written there. The core sends the edge no ops of such a space.
func (n *node) mayNeverRelease(space string) bool {
	for f := range n.fallen {
		if f.Space == space {
			return true
		}
	}
	inSpace := func(op *ledger.Op) bool { return op.Space == space }
	return n.clone != nil && slices.ContainsFunc(n.clone.disk.holds.Wrote, inSpace) || n.fell > 0 && n.rottedIn(topic{space: space})
}

// hasUnreleased reports whether the node's outbox still has ops of a space.
func (n *node) hasUnreleased(space string) bool {
	return slices.ContainsFunc(n.headsIn(space), func(h protocol.FeedHead) bool { return n.outOfBacklog(h.Feed) < h.Seq })
}
