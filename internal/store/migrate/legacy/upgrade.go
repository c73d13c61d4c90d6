package legacy

import (
	"encoding/binary"
	"errors"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/sync/repair"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// namesKey says that the sessions of each name are noted, see [session.NoteNames].
var namesKey = []byte("n/names")

// Upgrade adds the records that an earlier version did not write. A node calls it at
// each start, in one transaction with [origins.Adopt].
func Upgrade(tx session.Tx) error {
	done, _, err := storeread.Optional(tx, namesKey)
	if err != nil || done != nil {
		return err
	}
	spaces, err := replica.Spaces(tx)
	for i := 0; i < len(spaces) && err == nil; i++ {
		err = session.NoteNames(tx, spaces[i])
	}
	if errors.Is(err, session.ErrCorrupt) {
		return nil // the damaged record is made anew, and the next start tries again
	}
	if err != nil {
		return err
	}
	return tx.Put(namesKey, []byte{1})
}

// LookAgain has the steps of an upgrade be taken again: an earlier version has written since.
func LookAgain(tx session.Tx) error {
	for _, key := range [][]byte{namesKey, rulesKey, ReplacedKey} {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	if err := tx.Put(auditKey, []byte{1}); err != nil {
		return err
	}
	return session.ForgetLabels(tx)
}

// Labelling lists the sessions of a store by their labels, which an earlier version did not do. The
// zero value begins.
type Labelling struct{ space, session string } // the last one that is listed

// labellingBatch bounds what one transaction looks at and writes.
const labellingBatch = 1000

// Go lists some more sessions; done when all are listed.
func (l Labelling) Go(tx session.Tx) (next Labelling, done bool, err error) {
	if listed, err := session.HasLabels(tx); listed || err != nil {
		return l, true, err
	}
	spaces, err := replica.Spaces(tx)
	if err != nil {
		return l, false, err
	}
	left := labellingBatch
	if l == (Labelling{}) { // nothing of the list is to be believed
		cleared, err := session.ClearLabels(tx, left)
		if left -= cleared; left <= 0 || err != nil {
			return l, false, err
		}
	}
	for _, space := range spaces {
		if space < l.space {
			continue
		}
		if space > l.space {
			l = Labelling{space: space}
		}
		names, err := session.SessionNames(tx, space, l.session, left)
		if err != nil {
			return l, false, err
		}
		for _, name := range names {
			labels, err := session.NoteLabels(tx, space, name)
			if err != nil {
				return l, false, err
			}
			l.session = name
			if left -= 1 + labels; left <= 0 {
				return l, false, nil
			}
		}
	}
	return l, true, session.LabelsNoted(tx)
}

// rulesKey holds what the version knew that built the sessions: the last kind of op, then mergeRules.
var rulesKey = []byte("n/rules")

// kindsKey is what the version before rulesKey wrote in its place. It writes the key again at a start that finds none,
// so the key also shows that the node has gone back to that version in between.
var kindsKey = []byte("n/kinds")

// mergeRules counts the changes of the merge rules. 1: the ops of one request are one write, see [Retried].
const mergeRules = 1

// Unapplied lists the sessions that have ops which an earlier version kept and could not
// apply, to be built again at the start, see [repair.RebuildSession]; then [Applied] is called.
// After an error that wraps [session.ErrCorrupt] the list lacks some of them. Looked: it was
// done before.
func Unapplied(r session.Reader) (due []repair.Plan, looked bool, err error) {
	if looked, err = builtAlike(r); looked || err != nil {
		return nil, looked, err
	}
	err = eachSession(r, func(space, id string) error {
		has, err := merge.HasUnknown(r, space, id)
		if has {
			due = append(due, repair.Plan{Space: space, Session: id})
		}
		return err
	})
	return due, false, err
}

// Retried lists the ops that an earlier version may have merged apart from those that they repeat. Unless [Unapplied] has
// looked before, [merge.MergeRetried] is due for each of them before [Applied]. Errors are as for Unapplied.
func Retried(r session.Reader) (due []protocol.FeedSeq, err error) {
	err = eachSession(r, func(space, id string) error {
		dots, err := merge.Retried(r, space, id)
		for _, dot := range dots {
			due = append(due, protocol.FeedSeq{Feed: protocol.Feed{Space: space, Origin: dot.Origin}, Seq: dot.Seq})
		}
		return err
	})
	return due, err
}

// eachSession calls look for every session of the store. It goes on after errors, and returns all of them.
func eachSession(r session.Reader, look func(space, id string) error) error {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return err
	}
	for _, space := range spaces {
		ids, damage := session.SessionNames(r, space, "", 0)
		err = errors.Join(err, damage)
		for _, id := range ids {
			err = errors.Join(err, look(space, id))
		}
	}
	return err
}

// builtAlike reports whether only versions that know what this one knows have built the sessions.
func builtAlike(r session.Reader) (bool, error) {
	earlier, damaged, err := storeread.Optional(r, kindsKey)
	if err != nil || earlier != nil || damaged {
		return false, err
	}
	known, _, err := storeread.Optional(r, rulesKey)
	kind, n := binary.Uvarint(known)
	rules, _ := binary.Uvarint(known[max(n, 0):])
	return err == nil && kind >= session.LastKind && rules >= mergeRules, err
}

// Applied notes that all sessions are as this version builds them.
func Applied(tx session.Tx) error {
	if err := tx.Delete(kindsKey); err != nil {
		return err
	}
	return tx.Put(rulesKey, binary.AppendUvarint(binary.AppendUvarint(nil, session.LastKind), mergeRules))
}
