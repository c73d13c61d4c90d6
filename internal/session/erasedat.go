package session

import "bytes"

// ErasedAt reports whether a session is erased, and if so the time of its last op, in milliseconds since 1970. forgotten
// says that nobody asked for the erasure; see [Erase.Forget].
func ErasedAt(r Reader, space, session string) (at uint64, erased, forgotten bool, err error) {
	m, err := metaAt(r, space, session)
	if err != nil || m == nil || !m.erased {
		return 0, false, false, err
	}
	return m.latest.Wall, true, m.forgotten, nil
}

// SessionsIn names the sessions of which an op record or a pack holds something that an erasure removes. A record that
// cannot be decoded has no op, and so no session.
func SessionsIn(key, value []byte) (sessions []string) {
	var ops []packedOp
	if bytes.HasPrefix(key, []byte(packPrefixAll)) {
		ops, _ = decodePack(key, value, packNumber(key))
	} else if rec, err := ParseRecord(key, value); err == nil {
		ops = []packedOp{{rec: rec}}
	}
	for i := range ops {
		if op, err := decodeOp(ops[i].rec.Known()); err == nil && (!ops[i].rec.Hollow || op.Key != "") {
			sessions = append(sessions, op.Session)
		}
	}
	return sessions
}
