package session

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
