package merge

import (
	"errors"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// causeReader reads what the authors of a session's messages had seen.
type causeReader struct {
	*applier
	checkpoints map[session.CheckpointID]vclock.Vector
	rows        map[uint64]vclock.Vector // by the slot of a message in a stub: what its author had seen
}

func (a *applier) causeReader() *causeReader {
	return &causeReader{applier: a, checkpoints: map[session.CheckpointID]vclock.Vector{}, rows: map[uint64]vclock.Vector{}}
}

func (a *applier) entryAt(slot uint64) (session.LogEntry, *session.StubRow, error) {
	return session.EntryOrRow(a.Tx, a.Op.Space, a.Op.Session, slot)
}

// causesAt reads the message at a slot, without its parent. ok is false if the slot has no message.
func (r *causeReader) causesAt(slot uint64) (c conflict.Causes, ok bool, _ error) {
	e, row, err := r.entryAt(slot)
	if err != nil || !e.Message {
		return c, false, err
	}
	c = conflict.Causes{Parent: -1, Puts: []vclock.Dot{e.Shown}, Placed: e.Place != 0}
	if row != nil {
		seen, err := r.seenBeforeStub(slot)
		c.Stamp, c.Seen = row.Stamp, seen.With(e.Shown)
		return c, true, err
	}
	op, err := r.opAt(e.Shown)
	if err != nil {
		return c, false, err
	}
	c.Stamp = op.Stamp
	if c.Seen, err = r.seenBy(op); err != nil || !r.Head.PutAgain {
		return c, true, err
	}
	puts, several, err := session.ReadNamed(r.Tx, r.key(session.RecPuts, session.MessageID(&op)), session.DotsDecoder)
	if several {
		c.Puts = puts
	}
	return c, true, err
}

// seenBeforeStub returns what the author of the message before a stub had seen. The authors of the stub's messages had seen
// no more of other origins. slot is that of a message in the stub.
func (r *causeReader) seenBeforeStub(slot uint64) (vclock.Vector, error) {
	for before := slot - 1; ; before-- {
		if seen, known := r.rows[before]; known {
			r.rows[slot] = seen
			return seen, nil
		}
		e, row, err := r.entryAt(before)
		if err != nil {
			return vclock.Vector{}, err
		}
		if row != nil || !e.Message {
			continue
		}
		op, err := r.opAt(e.Dot)
		if err == nil {
			r.rows[slot], err = r.seenBy(op)
		}
		return r.rows[slot], err
	}
}

// seenBy returns an op, and all that its author had seen. The result is the same with and without the op's checkpoint.
func (r *causeReader) seenBy(op session.Op) (vclock.Vector, error) {
	if err := session.Widen(r.Tx, &op); err != nil {
		return vclock.Vector{}, err
	}
	listed := op.Deps.With(op.Dot)
	if op.Checkpoint == (session.CheckpointID{}) {
		if r.Head.Vector.Len() > vclock.MaxWidth { // the op may have had no room for all origins
			return r.withCauses(listed)
		}
		return listed, nil
	}
	held, known := r.checkpoints[op.Checkpoint]
	if !known {
		var err error
		held, err = session.Version{Checkpoint: op.Checkpoint}.Vector(r.Tx, op.Space)
		if errors.Is(err, session.ErrNoCheckpoint) || errors.Is(err, session.ErrCorrupt) {
			return r.withCauses(listed)
		}
		if err != nil {
			return vclock.Vector{}, err
		}
		r.checkpoints[op.Checkpoint] = held
	}
	return held.Merge(listed), nil
}

// withCauses adds to some ops all that they depend on. It reads the log from its end, where each op precedes its causes.
func (r *causeReader) withCauses(seen vclock.Vector) (vclock.Vector, error) {
	for slot := r.Head.Slots; slot > 0; slot-- {
		e, row, err := r.entryAt(slot)
		if err != nil {
			return seen, err
		}
		if row != nil || !seen.Covers(e.Dot) {
			continue
		}
		op, err := r.opAt(e.Dot)
		if err != nil {
			return seen, err
		}
		seen = seen.Merge(op.Deps)
	}
	return seen, nil
}
