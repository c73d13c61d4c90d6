package excerpt

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// MixedLabel says that a session has copies of several people's words, and that no message says whose they are. An erasure by
// any of its names takes the whole session, but no person's export may have it.
const MixedLabel = session.UserLabel + ".mixed"

// HasSeveralPeople reports whether a copy of a session with these labels needs the [MixedLabel].
func HasSeveralPeople(labels map[string]string) bool {
	return session.IsShared(labels) || labels[MixedLabel] != ""
}

// SelectsPerson reports whether a label, "key=value", is a person's name.
func SelectsPerson(label string) bool {
	key, _, _ := strings.Cut(label, "=")
	return session.NamesPerson(key)
}

// isWithheld reports whether an export by a label must leave out a session that has the label.
func isWithheld(m *session.Head, label string) bool {
	return SelectsPerson(label) && m.AllLabels()[MixedLabel] != ""
}
