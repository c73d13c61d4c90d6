package session

import (
	"crypto/sha256"
	"fmt"
	"slices"
)

// Sessions are listed by their labels: the record at labelKey is empty. Who reads the list looks at the
// session too, since it may be over, or a concurrent value of the label may be shown.

const labelPrefixAll = "b/"

// labelBytes is how much of the hash of a label its key has. No label stands there in plain text: it often
// names a person.
const labelBytes = 16

func labelsPrefix(space string) []byte { return append([]byte(labelPrefixAll+space), 0) }

// LabelHash stands for a label, "key=value", in the index and in a [LabelErasure].
func LabelHash(label string) Digest {
	sum := sha256.Sum256([]byte(label))
	return Digest(sum[:labelBytes])
}

func (l *label) hash() Digest { return LabelHash(l.key + "=" + l.value) }

func hashesOf(labels map[string]string) (hashes []Digest) {
	for _, key := range sortedKeys(labels) {
		hashes = append(hashes, (&label{key, labels[key]}).hash())
	}
	return hashes
}

// labelPrefix begins the keys of the sessions with a label.
func labelPrefix(space string, label Digest) []byte { return append(labelsPrefix(space), label[:]...) }

func labelKey(space string, label Digest, session string) []byte {
	return append(labelPrefix(space, label), session...)
}

// labelledKey says that all sessions of the store are listed by their labels.
var labelledKey = []byte("n/labels")

// eachLabel calls do with the key of each label.
func eachLabel(space, session string, labels []Digest, do func(key []byte) error) error {
	for _, label := range labels {
		if err := do(labelKey(space, label, session)); err != nil {
			return fmt.Errorf("list labels of session %s: %w", session, err)
		}
	}
	return nil
}

func listLabels(tx Tx, space, session string, labels []Digest) error {
	return eachLabel(space, session, labels, func(key []byte) error { return tx.Put(key, nil) })
}

func unlistLabels(tx Tx, space, session string, labels []Digest) error {
	return eachLabel(space, session, labels, tx.Delete)
}

// NoteLabels lists a session by its labels, for a store that was written by a version which did not; see
// [LabelsNoted]. It tells how many there are.
func NoteLabels(tx Tx, space, session string) (labels int, err error) {
	m, err := metaAt(tx, space, session)
	if err != nil || m == nil {
		return 0, err
	}
	hashes := m.labelHashes()
	return len(hashes), listLabels(tx, space, session, hashes)
}

// LabelsNoted notes that all sessions of the store are listed by their labels.
func LabelsNoted(tx Tx) error { return tx.Put(labelledKey, []byte{1}) }

// ForgetLabels takes that back: an earlier version has written.
func ForgetLabels(tx Tx) error { return tx.Delete(labelledKey) }

// ClearLabels deletes up to limit records of the list, and tells how many.
func ClearLabels(tx Tx, limit int) (int, error) {
	return clearPrefix(tx, []byte(labelPrefixAll), limit)
}

// HasLabels reports whether all sessions of the store are listed by their labels.
func HasLabels(r Reader) (bool, error) {
	listed, err := r.Get(labelledKey)
	return listed != nil, err
}

// labelled gives the sessions behind a place that match a query with a label, by activity. It gives at most one more
// than the query's limit. The result is false if more than most sessions have the label, or if there is no index.
func labelled(r Reader, space string, q *ListQuery, after place, most int) (list []place, ok bool, err error) {
	if listed, err := HasLabels(r); err != nil || !listed {
		return nil, false, err
	}
	names, err := labelledNames(r, space, q.Label, "", most+1)
	if err != nil || len(names) > most {
		return nil, false, err
	}
	keepFirst := func() {
		if slices.SortFunc(list, place.compare); q.Limit > 0 && len(list) > q.Limit {
			list = list[:q.Limit+1]
		}
	}
	for _, name := range names {
		m, err := metaAt(r, space, name)
		if err != nil {
			return nil, false, err
		}
		if !q.matches(m) {
			continue
		}
		if p := (place{updated: m.active(), session: name, m: m}); p.behind(after) {
			list = append(list, p)
		}
		if q.Limit > 0 && len(list)/2 > q.Limit {
			keepFirst()
		}
	}
	keepFirst()
	return list, true, nil
}

// labelledNames reads up to limit sessions with a label from the index, behind the one named after.
func labelledNames(r Reader, space, label, after string, limit int) (names []string, err error) {
	k, v := cutLabel(label)
	hash := LabelHash(k + "=" + v)
	prefix := labelPrefix(space, hash)
	for e, err := range r.Scan(prefix, append(labelKey(space, hash, after), 0), false) {
		if err != nil {
			return nil, fmt.Errorf("scan labels: %w", err)
		}
		if names = append(names, string(e.Key[len(prefix):])); len(names) == limit {
			break
		}
	}
	return names, nil
}
