package merge

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

func (a *applier) relabel(x session.Relabel) error {
	m, keys := a.Head, session.RelabelledKeys(x)
	m.Relabels = without(m.Relabels, func(v session.LabelValue) bool { return slices.Contains(keys, v.Key) && a.Op.Deps.Covers(v.Dot) })
	for key, value := range x.Set {
		m.Relabels = append(m.Relabels, session.LabelValue{Key: key, Value: value, Dot: a.Op.Dot, Stamp: a.Op.Stamp})
	}
	slices.SortFunc(m.Relabels, session.LabelValue.Compare)
	for i := range m.Opens {
		if o := &m.Opens[i]; a.Op.Deps.Covers(o.Rank.Dot) {
			replaceLabels(o, keys)
		}
	}
	return nil
}

// replaceLabels notes that the opening's labels with these keys no longer count.
func replaceLabels(o *session.Opening, keys []string) {
	for _, key := range keys {
		_, has := o.Labels[key]
		if at, noted := slices.BinarySearch(o.Replaced, key); has && !noted {
			o.Replaced = slices.Insert(o.Replaced, at, key)
		}
	}
}

// mergeLabelling is [applier.merge] for an op that may write labels. It also updates the indexes.
func (a *applier) mergeLabelling(known []session.KeyedCommand) error {
	before, values := a.Head.LabelHashes(), a.Head.StoredLabelValues()
	if err := a.merge(known); err != nil {
		return err
	}
	if err := a.shareReplaced(); err != nil {
		return err
	}
	if err := a.judgeDefaults(values); err != nil {
		return err
	}
	if err := a.unlistGone(before); err != nil {
		return err
	}
	after := a.Head.LabelHashes()
	if err := session.ListLabels(a.Tx, a.Op.Space, a.Op.Session, after); err != nil {
		return err
	}
	return noteLabelled(a.Tx, a.Op.Space, a.Op.Session, after)
}

// unlistGone takes the session out of the index for those of its earlier labels that it no longer has.
func (a *applier) unlistGone(before []session.Digest) error {
	after := a.Head.LabelHashes()
	gone := without(before, func(h session.Digest) bool { return slices.Contains(after, h) })
	return unlistLabels(a.Tx, a.Op.Space, a.Op.Session, gone)
}

// shareReplaced makes the openings of one retried request agree on which of their labels were replaced.
func (a *applier) shareReplaced() (err error) {
	opens := a.Head.Opens
	if len(opens) < 2 || !a.Head.Relabelled() {
		return nil
	}
	ops := make([]session.Op, len(opens))
	for i := range opens {
		ops[i] = *a.Op
		if opens[i].Rank.Dot != a.Op.Dot { // the op that is being applied is not stored yet
			if ops[i], _, err = session.OutlineAt(a.Tx, a.Op.Space, opens[i].Rank.Dot); err != nil {
				return err
			}
		}
	}
	for i := range opens {
		for j := range opens {
			if i != j && session.IsRepeat(&ops[i], &ops[j]) {
				replaceLabels(&opens[j], opens[i].Replaced)
			}
		}
	}
	return nil
}

func unlistLabels(tx session.Tx, space, sessionID string, labels []session.Digest) error {
	return session.EachLabel(space, sessionID, labels, tx.Delete)
}
