package session

import "slices"

// A label has a conflict if a change has set it, and a concurrent change or opening has given it another value. Equal values
// are no conflict, so neither are the waiting labels that each site writes. Labels in which only openings differ are part of the
// conflict of those openings.

// LabelConflicts returns the values of each label that has a conflict, in the order of the keys. The shown value comes first,
// and no value comes twice.
func (m *Head) LabelConflicts() (conflicts [][]LabelValue) {
	for i, change := range m.Relabels {
		isBest := i+1 == len(m.Relabels) || m.Relabels[i+1].Key != change.Key
		if !isBest || !m.hasSeveralWrites(i) {
			continue
		}
		if values := m.rivalValues(change.Key); len(values) > 1 {
			conflicts = append(conflicts, values)
		}
	}
	return conflicts
}

// hasSeveralWrites reports whether the label of m.Relabels[i] also has an earlier entry there, or a value of an opening. Each op
// asks that of each label, so it allocates nothing.
func (m *Head) hasSeveralWrites(i int) bool {
	key := m.Relabels[i].Key
	return i > 0 && m.Relabels[i-1].Key == key || slices.ContainsFunc(m.Opens, func(o Opening) bool {
		_, has := o.Labels[key]
		return has && !slices.Contains(o.Replaced, key)
	})
}

// rivalValues returns the different values of a label: those of changes, the best first, and then those of openings. It returns
// nil if no change has a value that counts.
func (m *Head) rivalValues(key string) (values []LabelValue) {
	add := func(v LabelValue) {
		if v.Key == key && !m.hasLost(key, v.Dot) && !slices.ContainsFunc(values, func(w LabelValue) bool { return w.Value == v.Value }) {
			values = append(values, v)
		}
	}
	for _, v := range slices.Backward(m.Relabels) {
		add(v)
	}
	if len(values) == 0 {
		return nil
	}
	for i := range m.Opens {
		o := &m.Opens[i]
		if value, has := o.Labels[key]; has && !slices.Contains(o.Replaced, key) {
			add(LabelValue{Label{key, value}, o.Rank.Dot, o.Rank.Stamp})
		}
	}
	return values
}
