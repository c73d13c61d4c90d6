package session

import (
	"strings"
)

// A Redis key is usually alone in its session, and its deadline ends the session. But the deadline belongs to the key's value.
// So it spares a session that has become a conversation, and one in which another site has set a key later and without a
// deadline. Package redisapi then applies the deadline to the values that it was meant for.

// KeysMember is the member of a context that holds Redis keys.
const KeysMember = "redis"

// NotePath notes that the context has a record at a path.
func (m *Head) NotePath(path string) {
	m.BesideKeys = m.BesideKeys || path != "/"+KeysMember && !strings.HasPrefix(path, "/"+KeysMember+"/")
}

// OnlyKeys reports whether the session has nothing but Redis strings, hashes and sets.
func (m *Head) OnlyKeys() bool { return m.Messages == 0 && !m.BesideKeys && !m.HasTexts && !m.HasTools }

func (m *Head) spares(d StoredDeadline) bool {
	return d.OfKeys && (m.Lasting > d.Made || !m.OnlyKeys())
}

// EndsWithKeys reports whether the session's deadline is that of its keys.
func (m *Head) EndsWithKeys() bool {
	d, _ := m.deadline()
	return d.OfKeys
}

// SparingDeadline returns the latest deadline of the session's keys, if none of those ends the session.
func (m *Head) SparingDeadline() (last StoredDeadline, ok bool) {
	for _, d := range m.Deadlines {
		if m.spares(d) && d.Made+d.After > last.Made+last.After {
			last, ok = d, true
		}
	}
	return last, ok && !m.EndsWithKeys()
}
