package session

import (
	"crypto/sha256"
	"fmt"
)

// Sessions are listed by their labels: the record at labelKey is empty. Who reads the list looks at the
// session too, since it may be over, or a concurrent value of the label may be shown.

const labelPrefixAll = "b/"

// LabelBytes is how much of the hash of a label its key has. No label stands there in plain text: it often
// names a person.
const LabelBytes = 16

func LabelsPrefix(space string) []byte { return append([]byte(labelPrefixAll+space), 0) }

// LabelHash stands for a label, "key=value", in the index and in a [LabelErasure].
func LabelHash(label string) Digest {
	sum := sha256.Sum256([]byte(label))
	return Digest(sum[:LabelBytes])
}

func (l *Label) hash() Digest { return LabelHash(l.Key + "=" + l.Value) }

func hashesOf(labels map[string]string) (hashes []Digest) {
	for _, key := range SortedKeys(labels) {
		hashes = append(hashes, (&Label{key, labels[key]}).hash())
	}
	return hashes
}

// LabelPrefix begins the keys of the sessions with a label.
func LabelPrefix(space string, label Digest) []byte { return append(LabelsPrefix(space), label[:]...) }

func LabelKey(space string, label Digest, session string) []byte {
	return append(LabelPrefix(space, label), session...)
}

// labelledKey says that all sessions of the store are listed by their labels.
var labelledKey = []byte("n/labels")

// EachLabel calls do with the key of each label.
func EachLabel(space, session string, labels []Digest, do func(key []byte) error) error {
	for _, label := range labels {
		if err := do(LabelKey(space, label, session)); err != nil {
			return fmt.Errorf("list labels of session %s: %w", session, err)
		}
	}
	return nil
}

func ListLabels(tx Tx, space, session string, labels []Digest) error {
	return EachLabel(space, session, labels, func(key []byte) error { return tx.Put(key, nil) })
}

// NoteLabels lists a session by its labels, for a store that was written by a version which did not; see
// [LabelsNoted]. It tells how many there are.
func NoteLabels(tx Tx, space, session string) (labels int, err error) {
	m, err := HeadAt(tx, space, session)
	if err != nil || m == nil {
		return 0, err
	}
	hashes := m.LabelHashes()
	return len(hashes), ListLabels(tx, space, session, hashes)
}

// LabelsNoted notes that all sessions of the store are listed by their labels.
func LabelsNoted(tx Tx) error { return tx.Put(labelledKey, []byte{1}) }

// ForgetLabels takes that back: an earlier version has written.
func ForgetLabels(tx Tx) error { return tx.Delete(labelledKey) }

// ClearLabels deletes up to limit records of the list, and tells how many.
func ClearLabels(tx Tx, limit int) (int, error) {
	return ClearPrefix(tx, []byte(labelPrefixAll), limit)
}

// HasLabels reports whether all sessions of the store are listed by their labels.
func HasLabels(r Reader) (bool, error) {
	listed, err := r.Get(labelledKey)
	return listed != nil, err
}
