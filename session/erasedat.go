package session

// ErasedAt reports whether a session is erased, and if so the time of its last op, in milliseconds since 1970. forgotten
// says that nobody asked for the erasure; see [Erase.Forget].
func ErasedAt(r Reader, space, session string) (at uint64, erased, forgotten bool, err error) {
	m, err := metaAt(r, space, session)
	if err != nil || m == nil || !m.erased {
		return 0, false, false, err
	}
	return m.latest.Wall, true, m.forgotten, nil
}
