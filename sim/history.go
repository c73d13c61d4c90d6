package sim

import (
	"bytes"
	"iter"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// FetchContents implements [loop.RepairHost].
func (h repairHost) FetchContents(ask protocol.ContentsAsk, then func(answer []byte, err error)) {
	n := h.n
	if n.half.loop == nil || n.half.loop.AttachedTo() == "" {
		n.later(0, func() { then(nil, session.ErrHistoryAway) })
		return
	}
	core := n.half.loop.AttachedTo()
	n.firstAnswer(loop.AheadTimeout, func(answered func([]byte)) {
		n.w.bus.request(n, protocol.SessionSubject(core), ask, "contents", n.w.byName[core], (*node).answerSession, answered)
	}, func(answer []byte, err error) {
		if err == nil {
			n.w.facts["history_fetched"]++
		}
		then(answer, err)
	})
}

func (h repairHost) Wall() uint64 { return h.n.now().Wall }

// Stored implements [loop.SweepHost].
func (h sweepHost) Stored(space string, d vclock.Dot) bool {
	return h.n.half.loop != nil && h.n.half.loop.Stored(space, d)
}

// contentOf is the content of a message with a value and some padding. Where edges leave history out, it is long enough
// for that.
func (p *Plan) contentOf(value string, padding int) []byte {
	if p.History > 0 {
		padding = max(padding, session.MinOutlined)
	}
	return append(quoted(value), bytes.Repeat([]byte{' '}, padding)...)
}

// notePublished remembers the ops of a frame, for [node.inspect].
func (w *world) notePublished(f *protocol.Frame) {
	for _, e := range f.Entries {
		if w.plan.History > 0 && !e.Hollow {
			w.published[e.Hash] = e.Bytes
		}
	}
}

// noteDelivered is notePublished for a frame that a core node delivers, perhaps with outlines: it hands out what it
// wrote before it has published it.
func (n *node) noteDelivered(f *protocol.Frame) {
	if n.w.plan.History == 0 {
		return
	}
	n.look(func(r session.Reader) error {
		whole, err := replica.FrameAt(r, f.Feed, f.From, replica.Budget{Ops: len(f.Entries), Bytes: protocol.FrameBytesBudget})
		if whole != nil {
			n.w.notePublished(whole)
		}
		return err
	})
}

// inspect reads a node's disk for the oracles, which see whole ops in place of outlines.
func (n *node) inspect(read func(session.Reader) error) error {
	if n.core != nil || n.w.plan.History == 0 {
		return n.disk.mem.View(read)
	}
	return n.disk.mem.View(func(r session.Reader) error { return read(filledIn{r, n}) })
}

// audit is inspect for a look that has damage repaired.
func (n *node) audit(read func(session.Reader) error) error { return n.noticed(n.inspect(read)) }

// shownWhole is audit for what clients see.
func (n *node) shownWhole(read func(session.Reader) error) error {
	return n.audit(func(r session.Reader) error { return read(n.half.ahead.Over(r)) })
}

// filledIn shows a disk with whole ops. It is an oracle too: an outline is that of an op which went to the core.
type filledIn struct {
	session.Reader
	n *node
}

func (f filledIn) Get(key []byte) ([]byte, error) {
	value, err := f.Reader.Get(key)
	return f.whole(key, value), err
}

func (f filledIn) Scan(prefix, from []byte, reverse bool) iter.Seq2[session.Entry, error] {
	return func(yield func(session.Entry, error) bool) {
		for e, err := range f.Reader.Scan(prefix, from, reverse) {
			if e.Value = f.whole(e.Key, e.Value); !yield(e, err) {
				return
			}
		}
	}
}

func (f filledIn) whole(key, value []byte) []byte {
	if !bytes.HasPrefix(key, []byte("o/")) {
		return value
	}
	rec, err := session.ParseRecord(key, value)
	if err != nil || rec.Outline == nil {
		return value
	}
	w := f.n.w
	op, err := session.DecodeOp(w.published[rec.Hash])
	var outline []byte
	if put, ok := op.Body.(session.Put); ok {
		put.Content = nil
		op.Body = put
		outline, err = op.Append(nil)
	}
	if err != nil || !bytes.Equal(outline, rec.Outline) {
		w.problem("only what the core has is left out", f.n.lane, "%q is no outline of an op that was published: %v", key, err)
		return value
	}
	rec.Bytes, rec.Outline = w.published[rec.Hash], nil
	return encodeRecord(rec)
}

// encodeRecord gives the bytes that a store has of a record.
func encodeRecord(rec session.Record) (value []byte) {
	err := memstore.New().Update(func(tx session.Tx) (err error) {
		if err = session.PutRecord(tx, "", vclock.Dot{}, rec); err == nil {
			value, err = tx.Get(session.OpKey("", "", 0))
		}
		return err
	})
	if err != nil {
		panic(err) // a new store in memory does not fail
	}
	return value
}

// history has the edges of some plans leave out history, unless the core loses its data: they have no copy then.
func (d *drawing) history() {
	p := &d.plan
	losesAll := slices.ContainsFunc(p.Faults, func(f Fault) bool { return f.Kind == Wipe && slices.Equal(f.Nodes, d.cores) })
	if d.one(5) && !losesAll {
		p.History = d.about(time.Second, 15*time.Second)
	}
}
