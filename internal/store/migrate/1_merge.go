package migrate

import (
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/vclock"
)

// rulesKey holds what the release knew that built the sessions: the last kind of op, then mergeRules.
var rulesKey = []byte("n/rules")

// mergeRules counts the changes of the merge rules. 1: the ops of one request are one write, see [RetriedOps].
const mergeRules = 1

// mergedAlike reports whether only releases with the present merge rules have built the sessions. The markers are n/rules
// and n/kinds.
func mergedAlike(r session.Reader) (bool, error) {
	earlier, damaged, err := storeread.Optional(r, kindsKey)
	if err != nil || earlier != nil || damaged {
		return false, err
	}
	known, _, err := storeread.Optional(r, rulesKey)
	kind, n := binary.Uvarint(known)
	rules, _ := binary.Uvarint(known[max(n, 0):])
	return err == nil && kind >= session.LastKind && rules >= mergeRules, err
}

// mergeAgain rebuilds each session that has ops which an earlier release kept but did not know, and merges the retries
// that such a release took for separate writes. A damaged session does not hold up the others.
func mergeAgain(update Update) error {
	err := eachSessionBatch(update.host(), func(batch []sessionID) error {
		var damage firstDamage
		for _, s := range batch {
			if err := damage.filter(mergeSessionAgain(update, s)); err != nil {
				return err
			}
		}
		return damage.err
	})
	if err != nil {
		return err
	}
	return update(func(tx session.Tx) error {
		if err := tx.Delete(kindsKey); err != nil {
			return err
		}
		return tx.Put(rulesKey, binary.AppendUvarint(binary.AppendUvarint(nil, session.LastKind), mergeRules))
	})
}

// mergeSessionAgain merges each retry in a transaction of its own, which takes less memory than a rebuild of a long session.
func mergeSessionAgain(update Update, s sessionID) error {
	var retried []vclock.Dot
	err := update(func(tx session.Tx) error {
		unknown, err := merge.HasUnknown(tx, s.space, s.id)
		if err != nil {
			return err
		}
		if unknown { // a rebuild merges the retries too
			return repair.RebuildSession(tx, s.space, s.id)
		}
		retried, err = RetriedOps(tx, s.space, s.id)
		return err
	})
	if err != nil {
		return err
	}
	var damage firstDamage
	for _, dot := range retried {
		err := update(func(tx session.Tx) error { return merge.MergeRetried(tx, s.space, dot) })
		if err := damage.filter(err); err != nil {
			return err
		}
	}
	return damage.err
}

// RetriedOps returns ops of a session for which [merge.MergeRetried] is due: each op under an idempotency key that another
// op had before, unless it is of a kind whose repeats need no merging.
func RetriedOps(r session.Reader, space, sessionID string) ([]vclock.Dot, error) {
	m, err := session.HeadAt(r, space, sessionID)
	if err != nil || m == nil || m.Gone() || m.Vector.Len() < 2 {
		return nil, err
	}
	if !m.HasRegisters && !m.HasCounters && !m.HasSets && !m.HasEdits && len(m.Life.Moves)+len(m.Deadlines) == 0 {
		return nil, nil
	}
	var later []vclock.Dot
	for e, err := range r.Scan(session.NamedKey(space, sessionID, session.RecKey, ""), nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read idempotency keys of session %s: %w", sessionID, err)
		}
		known, err := session.DecodeCommands(e.Key, e.Value)
		if err != nil {
			return nil, err
		}
		for i := 1; i < len(known); i++ {
			later = append(later, known[i].First)
		}
	}
	var due []vclock.Dot
	for _, dot := range later {
		op, _, err := session.OutlineAt(r, space, dot)
		if err != nil {
			return nil, err
		}
		if merge.MergesByOrder(op.Body) {
			due = append(due, dot)
		}
	}
	return due, nil
}
