package session

// Releases up to 0.7.0 could clear a session by forgetting it, and opening the next session of its name. That session continues the
// cleared one. No node writes such a clearing any more, but an edge that was offline can bring one at any time, so no migration can
// remove them. The files continued*.go of several packages read them. The package oldclear writes them for tests.

// Continuation follows the clearings that began a next session, from the session with the head m. It returns the last
// session and its head.
func Continuation(r Reader, space, session string, m *Head) (string, *Head, error) {
	for m != nil && m.Cleared {
		next, err := HeadAt(r, space, NextSession(session))
		if next == nil {
			return session, m, err
		}
		session, m = NextSession(session), next
	}
	return session, m, nil
}
