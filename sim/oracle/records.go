package oracle

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// storeRecords are the records of a space that must agree with each other.
type storeRecords struct {
	heads   map[vclock.Origin]vclock.Seq
	ops     []opRecord
	waiting map[vclock.Dot]bool // noted
	counted uint64
}

// opRecord is where an op is, or a fold, of which dot is the last op.
type opRecord struct {
	dot      vclock.Dot
	session  string
	slot     uint64
	repaired bool // the op may have been repaired where its slot cannot be known
	fold     *session.Fold
}

// AuditRecords returns the contradictions between the records of a space (I20), or an error if a record cannot be read.
//
// A feed must have all ops up to its head and none after it. Each op must either have a slot of its own in its session
// or be marked as waiting, and the count of waiting ops must be right. A repaired op has no slot if its session is
// erased or the session's log is damaged.
func AuditRecords(r session.Reader, space string, decode func([]byte) (*session.Op, error)) ([]string, error) {
	heads, err := replica.Heads(r, space)
	if err != nil {
		return nil, err
	}
	totals, err := replica.Count(r, space)
	if err != nil {
		return nil, err
	}
	b := &storeRecords{heads: map[vclock.Origin]vclock.Seq{}, waiting: map[vclock.Dot]bool{}, counted: totals.Waiting}
	for _, h := range heads {
		b.heads[h.Origin] = h.Seq
	}
	if err := b.readOps(r, space, decode); err != nil {
		return nil, err
	}
	if err := b.readNotes(r, space); err != nil {
		return nil, err
	}
	return b.audit(), nil
}

func (b *storeRecords) readOps(r session.Reader, space string, decode func([]byte) (*session.Op, error)) error {
	for _, origin := range slices.Sorted(maps.Keys(b.heads)) {
		for rec, err := range session.Records(r, space, origin, 1) {
			if err != nil {
				return err
			}
			if rec.Fold != nil {
				b.ops = append(b.ops, opRecord{fold: rec.Fold, dot: vclock.Dot{Origin: origin, Seq: rec.Fold.Last}})
				continue
			}
			op, err := decode(rec.Bytes)
			if err != nil {
				return err
			}
			put := false
			if rec.Slot == 0 {
				_, gone := views.View(r, space, op.Session)
				_, err := session.SlotOf(r, space, op.Session, op.Dot)
				put = errors.Is(gone, session.ErrSessionErased) || errors.Is(err, session.ErrCorrupt)
			}
			b.ops = append(b.ops, opRecord{op.Dot, op.Session, rec.Slot, put, nil})
		}
	}
	return nil
}

func (b *storeRecords) readNotes(r session.Reader, space string) error {
	prefix := session.WaitsPrefix(space)
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return err
		}
		id, _, _ := bytes.Cut(e.Key[len(prefix):], []byte{0})
		dot, err := session.ParseWaitKey(space, string(id), e.Key)
		if err != nil {
			return err
		}
		b.waiting[dot] = true
	}
	return nil
}

// audit describes each contradiction.
func (b *storeRecords) audit() (wrong []string) {
	say := func(format string, args ...any) { wrong = append(wrong, fmt.Sprintf(format, args...)) }
	type place struct {
		session string
		slot    uint64
	}
	there := map[place]vclock.Dot{}
	last := map[vclock.Origin]vclock.Seq{}
	for _, op := range b.ops {
		first := op.dot.Seq
		if op.fold != nil {
			first = op.fold.First
		}
		if first != last[op.dot.Origin]+1 {
			say("%v follows %d", op.dot, last[op.dot.Origin])
		}
		last[op.dot.Origin] = op.dot.Seq
		if op.dot.Seq > b.heads[op.dot.Origin] {
			say("%v stands behind the end of its feed, %d", op.dot, b.heads[op.dot.Origin])
		}
		if op.fold != nil {
			continue
		}
		other, taken := there[place{op.session, op.slot}]
		switch noted := b.waiting[op.dot]; {
		case op.slot == 0 && !noted && op.repaired:
			continue
		case op.slot == 0 && !noted:
			say("%v is neither in session %s nor noted as one that waits", op.dot, op.session)
		case op.slot > 0 && noted:
			say("%v is in session %s and noted as one that waits", op.dot, op.session)
		case op.slot > 0 && taken:
			say("%v and %v have one place, %d, in session %s", other, op.dot, op.slot, op.session)
		}
		if op.slot > 0 {
			there[place{op.session, op.slot}] = op.dot
		}
		delete(b.waiting, op.dot)
		if op.slot == 0 {
			b.counted--
		}
	}
	for _, o := range slices.Sorted(maps.Keys(b.heads)) {
		if last[o] != b.heads[o] {
			say("the feed of %s ends at %d, and its ops at %d", o, b.heads[o], last[o])
		}
	}
	if len(b.waiting) > 0 || b.counted != 0 {
		say("%d notes are of no op, and %d more ops are counted as waiting than wait", len(b.waiting), int64(b.counted))
	}
	return wrong
}
