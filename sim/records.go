package sim

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

const recordsFit = "the records of a store fit together (I20)"

// checkRecords is an oracle: in the end the records of a store fit together. A feed
// has the ops up to its head and none behind it; an op is either in its session,
// at a place of its own, or noted as one that waits, and as many wait as are
// counted (I20). What cannot be read is not judged. An op that was put back has no
// place in an erased session, and none where the session's log is damaged.
func (n *node) checkRecords(space string) {
	b, err := n.readRecords(space)
	if err != nil {
		n.w.facts["books_unreadable"]++
		return
	}
	for _, wrong := range b.audit() {
		n.w.problem(recordsFit, n.lane, "%s: %s", space, wrong)
	}
}

// checkWoken is an oracle: an op is applied in the commit that makes it ready. The sweep would hide a mistake
// there. It has something to do only after forks and damage.
func (n *node) checkWoken() {
	if w := n.w; len(w.history.Resets)-w.facts["session_dropped"]+len(w.damagedOps)+w.facts["forked"]+w.facts["record_damaged"] > 0 {
		return
	}
	var due []loop.Repair
	err := n.inspect(func(r session.Reader) (err error) {
		due, _, err = loop.Stranded(r, nil)
		return err
	})
	if err == nil && len(due) > 0 { // the sweep meets the same error, and has the record repaired
		n.w.problem(recordsFit, n.lane, "%s: an op of session %s is ready and still waits", due[0].Space, due[0].Session)
	}
}

// storeRecords are the records of a space that say something of each other.
type storeRecords struct {
	heads   map[vclock.Origin]vclock.Seq
	ops     []filed
	waiting map[vclock.Dot]bool // noted
	counted uint64
}

// filed is where an op is, or a fold, of which dot is the last op.
type filed struct {
	dot     vclock.Dot
	session string
	slot    uint64
	put     bool // back, where nothing tells its place
	fold    *session.Fold
}

func (n *node) readRecords(space string) (*storeRecords, error) {
	b := &storeRecords{heads: map[vclock.Origin]vclock.Seq{}, waiting: map[vclock.Dot]bool{}}
	err := n.inspect(func(r session.Reader) error {
		heads, err := replica.Heads(r, space)
		if err != nil {
			return err
		}
		for _, h := range heads {
			b.heads[h.Origin] = h.Seq
		}
		totals, err := replica.Count(r, space)
		if err != nil {
			return err
		}
		b.counted = totals.Waiting
		if err := b.readOps(r, n.w, space); err != nil {
			return err
		}
		return b.readNotes(r, space)
	})
	return b, err
}

func (b *storeRecords) readOps(r session.Reader, w *world, space string) error {
	for _, origin := range slices.Sorted(maps.Keys(b.heads)) {
		for rec, err := range session.Records(r, space, origin, 1) {
			if err != nil {
				return err
			}
			if rec.Fold != nil {
				b.ops = append(b.ops, filed{fold: rec.Fold, dot: vclock.Dot{Origin: origin, Seq: rec.Fold.Last}})
				continue
			}
			l, err := w.listed(rec.Bytes)
			if err != nil {
				return err
			}
			op := l.op
			put := false
			if rec.Slot == 0 {
				_, gone := session.View(r, space, op.Session)
				_, err := session.SlotOf(r, space, op.Session, op.Dot)
				put = errors.Is(gone, session.ErrSessionErased) || errors.Is(err, session.ErrCorrupt)
			}
			b.ops = append(b.ops, filed{op.Dot, op.Session, rec.Slot, put, nil})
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

// audit tells what does not fit.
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
		case op.slot == 0 && !noted && op.put:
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
