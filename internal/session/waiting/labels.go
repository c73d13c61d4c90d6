package waiting

import (
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
)

// Reason says why a session waits.
type Reason string

// The reasons.
const (
	Handoff  Reason = "handoff"
	Approval Reason = "approval"
	Failed   Reason = "failed"
)

// Reasons has all reasons, in the order in which they are shown.
var Reasons = [...]Reason{Handoff, Approval, Failed}

const keyPrefix, yes = "waiting.", "yes"

func (r Reason) key() string { return keyPrefix + string(r) }

func (r Reason) hash() session.Digest { return session.LabelHash(r.key() + "=" + yes) }

// In reports whether the labels have the label of the reason.
func (r Reason) In(labels map[string]string) bool { return labels[r.key()] == yes }

// Patch returns the change that sets the label of the reason.
func (r Reason) Patch() session.PatchLabels {
	return session.PatchLabels{Set: map[string]string{r.key(): yes}}
}

// Removal returns the change that removes the label of the reason.
func (r Reason) Removal() session.PatchLabels { return session.PatchLabels{Remove: []string{r.key()}} }

// Writes returns the changes of labels by which a session has the label of the reason.
func (r Reason) Writes(m *session.Head) []session.LabelValue {
	return slices.DeleteFunc(slices.Clone(m.Relabels), func(v session.LabelValue) bool { return v.Key != r.key() || v.Value != yes })
}

// Began returns when a session got the label, which it must have. Of concurrent writes the earliest counts.
func (r Reason) Began(m *session.Head) clocksync.Stamp {
	return slices.MinFunc(r.ranks(m), conflict.Rank.Compare).Stamp
}

// ranks returns the ops by which a session has the label, also those that opened it.
func (r Reason) ranks(m *session.Head) (writes []conflict.Rank) {
	for _, v := range r.Writes(m) {
		writes = append(writes, conflict.Rank{Stamp: v.Stamp, Dot: v.Dot})
	}
	for i := range m.Opens {
		if o := &m.Opens[i]; r.In(o.Labels) && !slices.Contains(o.Replaced, r.key()) {
			writes = append(writes, o.Rank)
		}
	}
	return writes
}

// IsKey reports whether a key is that of a waiting label.
func IsKey(key string) bool {
	reason, ok := strings.CutPrefix(key, keyPrefix)
	return ok && slices.Contains(Reasons[:], Reason(reason))
}

// IsKeyOfQuestions reports whether a key is that of a label by which a customer's questions wait.
func IsKeyOfQuestions(key string) bool { return key == Handoff.key() || key == Failed.key() }

// IsHash reports whether a hash is that of a waiting label.
func IsHash(hash session.Digest) bool {
	return slices.ContainsFunc(Reasons[:], func(r Reason) bool { return r.hash() == hash })
}

// Keys returns the keys of the waiting labels among some labels, sorted.
func Keys(labels map[string]string) []string {
	return slices.DeleteFunc(session.SortedKeys(labels), func(key string) bool { return !IsKey(key) || labels[key] != yes })
}

// Without returns a copy of the labels without the waiting labels.
func Without(labels map[string]string) map[string]string {
	labels = maps.Clone(labels)
	maps.DeleteFunc(labels, func(key, value string) bool { return IsKey(key) && value == yes })
	return labels
}

// IsPatch reports whether an action sets or removes waiting labels, and does nothing else.
func IsPatch(do session.Action) bool {
	patch, ok := do.(session.PatchLabels)
	return ok && len(patch.Set)+len(patch.Remove) > 0 && len(Without(patch.Set)) == 0 &&
		!slices.ContainsFunc(patch.Remove, func(key string) bool { return !IsKey(key) })
}
