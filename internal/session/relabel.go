package session

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// A change of a label replaces the values that its author had seen under that key, including those of openings.
// Concurrent values all stay. The best one by [conflict.Beats] is shown, the others are [Head.LabelConflicts], and an erasure
// by label finds each of them.
// A removal leaves no value, so a concurrent write wins against it, unless that write is a default; see newlabels.go.

// PatchLabels sets and removes labels. It works in a session that has ended too.
type PatchLabels struct {
	Set    map[string]string
	Remove []string // keys
	Seen   Seen     // a waiting label is not removed if the session has a question beyond this

	carried bool // by [CarryLate]: the write was acknowledged, so the number of labels must not refuse it
	adds    bool // see [AddingLabels]
	infers  bool // see [InferredLabels]
}

func (PatchLabels) isAction() {}

// Seen is what a client had read of a session when it made a write. The zero value stands for all that the node has.
type Seen struct {
	Version  string
	Messages []string // ids of messages that the client knows beyond Version, because it has just written them
}

// Relabel sets and removes labels. No key occurs twice.
type Relabel struct {
	Set    map[string]string
	Remove []string // keys
	Knew   KnownErasures

	Defaults  bool // Set has defaults, as an opening has
	Requested bool // a client has asked for Remove; false in the ops of release 0.7.0
}

// RelabelledKeys lists the keys that the change sets, and then those that it removes.
func RelabelledKeys(x Relabel) []string { return append(SortedKeys(x.Set), x.Remove...) }

func (x Relabel) validate() error {
	if n := len(x.Remove); n > MaxLabels {
		return &LimitError{Err: ErrTooBig, What: "labels to remove", Got: n, Max: MaxLabels}
	}
	for i, key := range x.Remove {
		if _, set := x.Set[key]; set || key == "" || !validText(key, MaxLabelBytes) || slices.Contains(x.Remove[:i], key) {
			return fmt.Errorf("key %.60q of a label is empty, too long, not UTF-8 or given twice: %w", key, ErrInvalid)
		}
	}
	return cmp.Or((&OpenSession{Labels: x.Set}).check(), x.Knew.validate())
}

// LabelValue is a value of a label, with the op that wrote it.
type LabelValue struct {
	Label
	Dot   vclock.Dot
	Stamp clocksync.Stamp
}

// Compare orders values by key. Within a key the winning value is last.
func (v LabelValue) Compare(w LabelValue) int {
	switch {
	case v.Key != w.Key || v.Dot == w.Dot:
		return cmp.Compare(v.Key, w.Key)
	case conflict.Beats(conflict.Value{Dot: v.Dot, Stamp: v.Stamp}, conflict.Value{Dot: w.Dot, Stamp: w.Stamp}):
		return 1
	}
	return -1
}

// LabelsOf returns the labels that a body writes, and false for other kinds of body.
func LabelsOf(body Body) (map[string]string, KnownErasures, bool) {
	if x, opens := body.(Open); opens {
		return x.Labels, x.Knew, true
	}
	x, relabels := body.(Relabel)
	return x.Set, x.Knew, relabels
}

// AllLabels returns the winning value of each key, in a new map. A head without an opening has no labels: that of an
// erasure request, of a checkpoint, or of a session whose opening is still on its way.
func (m *Head) AllLabels() map[string]string {
	if !m.Opened() {
		return map[string]string{}
	}
	labels := m.LabelsOfOpening(&m.Opens[0])
	for _, v := range m.Relabels {
		if !m.hasLost(v.Key, v.Dot) {
			labels[v.Key] = v.Value
		}
	}
	return labels
}

// LabelsOfOpening returns the labels of an opening that still count, in a new map.
func (m *Head) LabelsOfOpening(o *Opening) map[string]string {
	labels := WithoutKeys(o.Labels, o.Replaced)
	m.DropLostDefaults(labels, o.Rank.Dot)
	return labels
}

// ShownLabels is [Head.AllLabels] within [MaxLabels], which only concurrent changes can exceed. So the result fits into an opening.
func (m *Head) ShownLabels() map[string]string {
	labels := m.AllLabels()
	if len(labels) > MaxLabels {
		labels = WithoutKeys(labels, SurplusFallbackKeys(labels, MaxLabels))
		return WithoutKeys(labels, SortedKeys(labels)[MaxLabels:])
	}
	return labels
}

// labelValues is [Head.StoredLabelValues] without the lost defaults.
func (m *Head) labelValues() []LabelValue {
	return slices.DeleteFunc(m.StoredLabelValues(), func(v LabelValue) bool { return m.hasLost(v.Key, v.Dot) })
}

// StoredLabelValues lists all values that no change has replaced, including those that lose against a concurrent one.
func (m *Head) StoredLabelValues() []LabelValue {
	values := slices.Clone(m.Relabels)
	for i := range m.Opens {
		o := &m.Opens[i]
		for _, key := range SortedKeys(o.Labels) {
			if !slices.Contains(o.Replaced, key) {
				values = append(values, LabelValue{Label{key, o.Labels[key]}, o.Rank.Dot, o.Rank.Stamp})
			}
		}
	}
	return values
}

// WritersOf lists the ops whose values a change of a label replaces.
func (m *Head) WritersOf(key string) (dots []vclock.Dot) {
	for _, v := range m.StoredLabelValues() {
		if v.Key == key {
			dots = append(dots, v.Dot)
		}
	}
	return dots
}

// LabelHashes returns the hashes of all current labels, including values that lose against a concurrent one.
func (m *Head) LabelHashes() (hashes []Digest) {
	for _, v := range m.labelValues() {
		hashes = append(hashes, v.hashes()...)
	}
	return hashes
}

// Relabelled reports whether the labels differ from what the openings say.
func (m *Head) Relabelled() bool {
	return len(m.Relabels) > 0 || slices.ContainsFunc(m.Opens, func(o Opening) bool { return len(o.Replaced) > 0 })
}

// AppendRelabels appends the stored form of the label changes to b.
func (m *Head) AppendRelabels(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(m.Relabels)))
	for _, v := range m.Relabels {
		b = PackStamp(PackDot(PackText(PackText(b, v.Key), v.Value), v.Dot), v.Stamp)
	}
	for i := range m.Opens {
		b = binary.AppendUvarint(b, uint64(len(m.Opens[i].Replaced)))
		for _, key := range m.Opens[i].Replaced {
			b = PackText(b, key)
		}
	}
	return b
}

func (m *Head) readRelabels(p *Unpacker) {
	for range p.Count() {
		m.Relabels = append(m.Relabels, LabelValue{Label{p.Text(), p.Text()}, p.Dot(), p.stamp()})
	}
	for i := range m.Opens {
		for range p.Count() {
			m.Opens[i].Replaced = append(m.Opens[i].Replaced, p.Text())
		}
	}
}

// CarriedLabels returns a patch that repeats an acknowledged write, so that [MaxLabels] does not refuse it.
func CarriedLabels(set map[string]string, remove []string) PatchLabels {
	return PatchLabels{Set: set, Remove: remove, carried: true}
}

// IsCarried reports whether [CarriedLabels] made the patch.
func IsCarried(do PatchLabels) bool { return do.carried }
