package session

import (
	"crypto/sha256"
	"fmt"
)

// The label index has an empty record at each [LabelKey]. A reader must also check the session, which may be over or show a concurrent
// value of the label.

const labelPrefixAll = "b/"

// LabelBytes is the length of a label's hash. Keys never hold the label itself, because it often names a person.
const LabelBytes = 16

// LabelsPrefix begins the keys of the label index of a space.
func LabelsPrefix(space string) []byte { return append([]byte(labelPrefixAll+space), 0) }

type Label struct{ Key, Value string }

// LabelHash hashes a label, "key=value", for the index and for a [LabelErasure].
func LabelHash(label string) Digest {
	sum := sha256.Sum256([]byte(label))
	return Digest(sum[:LabelBytes])
}

// hashes returns the hashes by which the label is found. A further value is also found under its [MainKey].
func (l Label) hashes() []Digest {
	own := LabelHash(l.Key + "=" + l.Value)
	main := MainKey(l.Key)
	if main == l.Key {
		return []Digest{own}
	}
	return []Digest{own, LabelHash(main + "=" + l.Value)}
}

func hashesOf(labels map[string]string) (hashes []Digest) {
	for _, key := range SortedKeys(labels) {
		hashes = append(hashes, Label{key, labels[key]}.hashes()...)
	}
	return hashes
}

// LabelPrefix begins the keys of the sessions with a label.
func LabelPrefix(space string, label Digest) []byte { return append(LabelsPrefix(space), label[:]...) }

func LabelKey(space string, label Digest, session string) []byte {
	return append(LabelPrefix(space, label), session...)
}

// labelledKey marks the label index as complete.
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

// ListLabels adds a session to the label index.
func ListLabels(tx Tx, space, session string, labels []Digest) error {
	return EachLabel(space, session, labels, func(key []byte) error { return tx.Put(key, nil) })
}

// LabelsNoted marks the label index as complete.
func LabelsNoted(tx Tx) error { return tx.Put(labelledKey, []byte{1}) }

// HasLabels reports whether the label index is complete.
func HasLabels(r Reader) (bool, error) {
	listed, err := r.Get(labelledKey)
	return listed != nil, err
}
