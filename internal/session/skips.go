package session

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// A session that serves as a queue consists mostly of redacted messages and the ops that redacted them. A skip is a
// stretch of slots in which no message is left. Its first and its last slot each have a record that names the other one,
// so a walk through the log crosses the stretch with one read.
//
// A redaction is never undone, so a skip stays true. Skips may be missing, for example where an earlier version applied
// the redactions. A walk then reads each slot, until the next redaction beside these slots makes a skip of them.

// minSkip is the length of the shortest stretch that is stored. A single redaction costs no record.
const minSkip = 4

func skipKey(space, session string, slot uint64) []byte {
	return binary.BigEndian.AppendUint64(namedKey(space, session, recSkip, ""), slot)
}

// skipAt returns the other end of the skip that begins or ends at a slot, or 0 if there is none.
func (rd *reading) skipAt(slot uint64) (uint64, error) {
	if !rd.m.edits {
		return 0, nil
	}
	key := skipKey(rd.space, rd.session, slot)
	b, err := rd.r.Get(key)
	if err != nil || b == nil {
		return 0, err
	}
	p := packed{rest: b}
	other := p.uint()
	if other == 0 || other == slot || other > rd.m.slots {
		p.fail()
	}
	return other, p.end(key)
}

// isLive reports whether a slot holds a message that is not redacted.
func (rd *reading) isLive(slot uint64) (bool, error) {
	e, err := entryAt(rd.r, rd.space, rd.session, slot)
	if err != nil || !e.message || !e.edited {
		return e.message, err
	}
	id, err := idAt(rd.r, rd.space, rd.session, slot)
	if err != nil {
		return false, err
	}
	done, err := editsAt(rd.r, rd.space, rd.session, id)
	return !done.redacted, err
}

// nextLive returns the nearest slot with a live message after the given slot, or before it if back is set. If there is
// none, it returns the slot just outside the log. It calls crossed with the ends of each skip on the way.
func (rd *reading) nextLive(slot uint64, back bool, crossed func(near, far uint64)) (uint64, error) {
	for {
		if back {
			slot--
		} else {
			slot++
		}
		if slot == 0 || slot > rd.m.slots {
			return slot, nil
		}
		far, err := rd.skipAt(slot)
		if err != nil {
			return 0, err
		}
		if far != 0 && far < slot == back {
			if crossed != nil {
				crossed(slot, far)
			}
			slot = far
			continue
		}
		if live, err := rd.isLive(slot); live || err != nil {
			return slot, err
		}
	}
}

// skipRedaction stores skips around the message that the op has redacted, and around the slot of the op itself.
func (a *applier) skipRedaction() error {
	if _, redacts := a.op.Body.(Redact); !redacts || !a.m.edits {
		return nil
	}
	if a.redacted != 0 {
		if last, err := a.skipAround(a.redacted); err != nil || last == a.slot {
			return err
		}
	}
	_, err := a.skipAround(a.slot)
	return err
}

// skipAround joins a slot without a live message, and all such slots beside it, into one skip. It returns the last of them.
func (a *applier) skipAround(slot uint64) (last uint64, err error) {
	rd := reading{r: a.tx, space: a.op.Space, session: a.op.Session, m: a.m}
	var ends []uint64
	crossed := func(near, far uint64) { ends = append(ends, near, far) }
	before, err := rd.nextLive(slot, true, crossed)
	if err != nil && !errors.Is(err, ErrHistoryAway) { // a message in a stub counts as live
		return 0, err
	}
	after, err := rd.nextLive(slot, false, crossed)
	if err != nil && !errors.Is(err, ErrHistoryAway) {
		return 0, err
	}
	first, last := before+1, after-1
	if last-first+1 < minSkip {
		return last, nil
	}
	for _, end := range ends {
		if end == first || end == last {
			continue
		}
		if err := a.tx.Delete(skipKey(rd.space, rd.session, end)); err != nil {
			return 0, fmt.Errorf("join skips: %w", err)
		}
	}
	for _, pair := range [][2]uint64{{first, last}, {last, first}} {
		if err := a.tx.Put(skipKey(rd.space, rd.session, pair[0]), binary.AppendUvarint(nil, pair[1])); err != nil {
			return 0, fmt.Errorf("store skip: %w", err)
		}
	}
	return last, nil
}
