package merge

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
)

// A session that serves as a queue consists mostly of redacted messages and the ops that redacted them. A skip is a
// stretch of slots in which no message is left. Its first and its last slot each have a record that names the other one,
// so a walk through the log crosses the stretch with one read.
//
// A redaction is never undone, so a skip stays true. Skips may be missing, for example where an earlier version applied
// the redactions. A walk then reads each slot, until the next redaction beside these slots makes a skip of them.

// minSkip is the length of the shortest stretch that is stored. A single redaction costs no record.
const minSkip = 4

// skipRedaction stores skips around the message that the op has redacted, and around the slot of the op itself.
func (a *applier) skipRedaction() error {
	if _, redacts := a.Op.Body.(session.Redact); !redacts || !a.Head.HasEdits {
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
	rd := session.Source{Reader: a.Tx, Space: a.Op.Space, Session: a.Op.Session, Head: a.Head}
	var ends []uint64
	crossed := func(near, far uint64) { ends = append(ends, near, far) }
	before, err := rd.NextLive(slot, true, crossed)
	if err != nil && !errors.Is(err, session.ErrHistoryAway) { // a message in a stub counts as live
		return 0, err
	}
	after, err := rd.NextLive(slot, false, crossed)
	if err != nil && !errors.Is(err, session.ErrHistoryAway) {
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
		if err := a.Tx.Delete(session.SkipKey(rd.Space, rd.Session, end)); err != nil {
			return 0, fmt.Errorf("join skips: %w", err)
		}
	}
	for _, pair := range [][2]uint64{{first, last}, {last, first}} {
		if err := a.Tx.Put(session.SkipKey(rd.Space, rd.Session, pair[0]), binary.AppendUvarint(nil, pair[1])); err != nil {
			return 0, fmt.Errorf("store skip: %w", err)
		}
	}
	return last, nil
}
