package sim

import (
	"errors"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Lost implements [loop.Rewriter]: it excuses what is lost.
func (h *uplink) Lost(g drive.GivingUp) {
	n := h.n
	n.w.facts["op_lost"]++
	n.w.say(Event{Kind: EvFact, Node: n.lane, What: "op_lost", Detail: g.Problem().Detail})
	key := session.OpKey(g.Space, g.Feed.Origin, g.Seq)
	n.repairs.Again(key) // it is sound
	n.w.excuseLost(n, string(key))
	n.committed("stand-in", []protocol.FeedHead{{Feed: g.Feed, Head: g.Head}})
}

// rememberDamaged remembers an op before its record is damaged: nobody else may have it.
func (w *world) rememberDamaged(n *node, key []byte) {
	what, err := drive.RepairOf(key)
	if err != nil || what.Op == nil {
		return
	}
	err = n.inspect(func(r session.Reader) error {
		rec, ok, err := session.RecordAt(r, what.Op.Space, vclock.Dot{Origin: what.Op.Origin, Seq: what.Op.Seq})
		if err != nil || !ok {
			return err
		}
		op, err := session.DecodeOp(rec.Bytes)
		if err == nil {
			w.damagedOps[string(key)] = &op
		}
		return err
	})
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		w.facts["excuse_unreadable"]++
	}
}

// eachOp visits the ops of a space that can be read.
func (w *world) eachOp(r session.Reader, space string, visit func(*session.Op)) error {
	heads, err := replica.Heads(r, space)
	if err != nil {
		return err
	}
	for _, h := range heads {
		for seq := vclock.Seq(1); seq <= h.Seq; seq++ {
			rec, ok, err := session.RecordAt(r, space, vclock.Dot{Origin: h.Origin, Seq: seq})
			if err != nil || !ok {
				continue
			}
			if o, err := session.DecodeOp(rec.Bytes); err == nil {
				_ = session.Widen(r, &o) // beside a damaged base it keeps its short dependencies
				visit(&o)
			}
		}
	}
	return nil
}

// aboutMessage is the message that an op answers, edits or redacts.
func aboutMessage(op *session.Op) string {
	switch b := op.Body.(type) {
	case session.Put:
		return b.Parent
	case session.Edit:
		return b.Message
	case session.Redact:
		return b.Message
	case session.Open, session.Transition, session.Set, session.Adjust, session.TextEdit, session.Claim,
		session.Complete, session.Expire, session.Deadline, session.Erase, session.Erased, session.Checkpoint, session.Unknown:
	}
	return ""
}
