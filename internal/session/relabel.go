package session

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// A change of a label replaces the values that its author had seen under that key, including those of openings.
// Concurrent values all stay. The best one by [conflict.Beats] is shown, and an erasure by label finds each of them.
// A removal leaves no value, so a concurrent write wins against it.

// PatchLabels sets and removes labels. It works in a session that has ended too.
type PatchLabels struct {
	Set    map[string]string
	Remove []string // keys

	carried bool // by [CarryLate]: the write was acknowledged, so the number of labels must not refuse it
}

func (PatchLabels) isAction() {}

// Relabel sets and removes labels. No key occurs twice.
type Relabel struct {
	Set    map[string]string
	Remove []string // keys
	Knew   KnownErasures
}

// keys lists the keys that the change sets, and then those that it removes.
func (x Relabel) keys() []string { return append(sortedKeys(x.Set), x.Remove...) }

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

func (w *author) patchLabels(do PatchLabels) ([]Body, error) {
	// A change must not take the session away from an erasure that this node knows of.
	if due, err := w.m.anyErasureDue(w.tx, w.cmd.Space, w.cmd.Session); due != nil || err != nil {
		return nil, cmp.Or(err, ErrSessionErased)
	}
	x := Relabel{Set: do.Set, Remove: slices.Sorted(slices.Values(do.Remove))}
	if len(x.keys()) == 0 && w.cmd.Key == "" {
		return nil, nil
	}
	before := w.m.allLabels()
	after := withoutKeys(before, x.Remove)
	maps.Copy(after, x.Set)
	if len(after) > max(MaxLabels, len(before)) && !do.carried {
		return nil, &LimitError{Err: ErrTooBig, What: "labels", Got: len(after), Max: MaxLabels}
	}
	var err error
	x.Knew, err = knownErasures(w.tx, w.cmd.Space, x.Set)
	return one(x), err
}

// labelValue is a value of a label, with the op that wrote it.
type labelValue struct {
	label
	dot   vclock.Dot
	stamp clocksync.Stamp
}

// compare sorts by key, and the value that is shown last.
func (v labelValue) compare(w labelValue) int {
	switch {
	case v.key != w.key || v.dot == w.dot:
		return cmp.Compare(v.key, w.key)
	case conflict.Beats(conflict.Value{Dot: v.dot, Stamp: v.stamp}, conflict.Value{Dot: w.dot, Stamp: w.stamp}):
		return 1
	}
	return -1
}

func (x Relabel) apply(a *applier) error {
	m, keys := a.m, x.keys()
	m.relabels = without(m.relabels, func(v labelValue) bool { return slices.Contains(keys, v.key) && a.op.Deps.Covers(v.dot) })
	for key, value := range x.Set {
		m.relabels = append(m.relabels, labelValue{label{key, value}, a.op.Dot, a.op.Stamp})
	}
	slices.SortFunc(m.relabels, labelValue.compare)
	for i := range m.opens {
		if o := &m.opens[i]; a.op.Deps.Covers(o.rank.Dot) {
			o.replace(keys)
		}
	}
	return nil
}

// replace notes that the opening's labels with these keys no longer count.
func (o *opening) replace(keys []string) {
	for _, key := range keys {
		_, has := o.labels[key]
		if at, noted := slices.BinarySearch(o.replaced, key); has && !noted {
			o.replaced = slices.Insert(o.replaced, at, key)
		}
	}
}

// mergeLabelling is [applier.merge] for an op that may write labels. It also updates the indexes.
func (a *applier) mergeLabelling(known []command) error {
	before := a.m.labelHashes()
	if err := a.merge(known); err != nil {
		return err
	}
	if err := a.shareReplaced(); err != nil {
		return err
	}
	after := a.m.labelHashes()
	gone := without(before, func(h Digest) bool { return slices.Contains(after, h) })
	if err := unlistLabels(a.tx, a.op.Space, a.op.Session, gone); err != nil {
		return err
	}
	if err := listLabels(a.tx, a.op.Space, a.op.Session, after); err != nil {
		return err
	}
	return noteLabelled(a.tx, a.op.Space, a.op.Session, after)
}

// shareReplaced makes the openings of one retried request agree on which of their labels were replaced.
func (a *applier) shareReplaced() (err error) {
	opens := a.m.opens
	if len(opens) < 2 || !a.m.relabelled() {
		return nil
	}
	ops := make([]Op, len(opens))
	for i := range opens {
		if ops[i] = *a.op; opens[i].rank.Dot != a.op.Dot { // the op that is being applied is not stored yet
			if ops[i], _, err = outlineAt(a.tx, a.op.Space, opens[i].rank.Dot); err != nil {
				return err
			}
		}
	}
	for i := range opens {
		for j := range opens {
			if i != j && ops[i].repeats(&ops[j]) {
				opens[j].replace(opens[i].replaced)
			}
		}
	}
	return nil
}

// labelsOf returns the labels that a body writes, and false for other kinds of body.
func labelsOf(body Body) (map[string]string, KnownErasures, bool) {
	if x, opens := body.(Open); opens {
		return x.Labels, x.Knew, true
	}
	x, relabels := body.(Relabel)
	return x.Set, x.Knew, relabels
}

// withoutKeys returns a copy of labels, never nil, that lacks the given keys.
func withoutKeys(labels map[string]string, keys []string) map[string]string {
	rest := make(map[string]string, len(labels))
	for key, value := range labels {
		if !slices.Contains(keys, key) {
			rest[key] = value
		}
	}
	return rest
}

// allLabels returns the winning value of each key of an opened session, in a new map.
func (m *meta) allLabels() map[string]string {
	labels := withoutKeys(m.opens[0].labels, m.opens[0].replaced)
	for _, v := range m.relabels {
		labels[v.key] = v.value
	}
	return labels
}

// shownLabels is allLabels within [MaxLabels], which only concurrent changes can exceed. So the result fits into an opening.
func (m *meta) shownLabels() map[string]string {
	labels := m.allLabels()
	if len(labels) > MaxLabels {
		return withoutKeys(labels, sortedKeys(labels)[MaxLabels:])
	}
	return labels
}

// labelValues lists all values that no change has replaced, including those that lose against a concurrent one.
func (m *meta) labelValues() []labelValue {
	values := slices.Clone(m.relabels)
	for i := range m.opens {
		o := &m.opens[i]
		for _, key := range sortedKeys(o.labels) {
			if !slices.Contains(o.replaced, key) {
				values = append(values, labelValue{label{key, o.labels[key]}, o.rank.Dot, o.rank.Stamp})
			}
		}
	}
	return values
}

// writersOf lists the ops whose values a change of a label replaces.
func (m *meta) writersOf(key string) (dots []vclock.Dot) {
	for _, v := range m.labelValues() {
		if v.key == key {
			dots = append(dots, v.dot)
		}
	}
	return dots
}

func (m *meta) labelHashes() (hashes []Digest) {
	for _, v := range m.labelValues() {
		hashes = append(hashes, v.hash())
	}
	return hashes
}

// relabelled reports whether the labels differ from what the openings say.
func (m *meta) relabelled() bool {
	return len(m.relabels) > 0 || slices.ContainsFunc(m.opens, func(o opening) bool { return len(o.replaced) > 0 })
}

func (m *meta) appendRelabels(b []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(m.relabels)))
	for _, v := range m.relabels {
		b = packStamp(packDot(packText(packText(b, v.key), v.value), v.dot), v.stamp)
	}
	for i := range m.opens {
		b = binary.AppendUvarint(b, uint64(len(m.opens[i].replaced)))
		for _, key := range m.opens[i].replaced {
			b = packText(b, key)
		}
	}
	return b
}

func (m *meta) readRelabels(p *packed) {
	for range p.count() {
		m.relabels = append(m.relabels, labelValue{label{p.text(), p.text()}, p.dot(), p.stamp()})
	}
	for i := range m.opens {
		for range p.count() {
			m.opens[i].replaced = append(m.opens[i].replaced, p.text())
		}
	}
}
