package redisapi

import (
	"sync/atomic"

	"github.com/causeway-sync/causeway/protocol"
)

// lineage is a series of writes in the node's own feed, each of which followed the one before. The feed is a hash chain:
// if it has the last write of the series, it has them all. The last write is usually the head of the feed, so a command
// can check a view without reading the old op that the view was made from.
type lineage struct {
	last atomic.Pointer[protocol.FeedHead]
}

// holds reports whether the transaction is known to see all writes of a lineage, which may be nil.
func (t *txn) holds(l *lineage) bool {
	if l == nil || t.w == nil { // a reader's snapshot is often older than the last write
		return false
	}
	ok, err := t.wasWritten(*l.last.Load())
	return ok && err == nil // the command does not need a damaged op of another session
}

// extendLineage adds a write of the transaction to the lineage of its space. If the last write there was taken back, it
// begins a new lineage. Only one transaction writes at a time.
func (t *txn) extendLineage(made protocol.FeedHead) *lineage {
	kept, _ := t.views.lineages.Load(t.space)
	l, _ := kept.(*lineage)
	if t.holds(l) {
		l.last.Store(&made)
		return l
	}
	l = &lineage{}
	l.last.Store(&made)
	t.views.lineages.Store(t.space, l)
	return l
}
