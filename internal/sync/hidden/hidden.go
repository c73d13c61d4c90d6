// Package hidden stores which sessions an edge has found overdue, and has left to the core to expire.
//
// Such an edge writes no op, so only its memory would say that a session is over. After a restart with an unsure clock, it would
// show the session again for a whole idle time. A note prevents that. It holds for one version of the session, so a write
// brings the session back, as it does after an expiry. Notes never leave the node.
package hidden

import (
	"bytes"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// prefix begins the key of a note. The space, a zero and the session follow. The value is the version.
const prefix = "n/hidden/"

func keyOf(space, id string) []byte { return []byte(prefix + space + "\x00" + id) }

// Note stores that a session is over at a version.
func Note(tx session.Tx, space, id string, version vclock.Vector) error {
	return tx.Put(keyOf(space, id), version.AppendBinary(nil))
}

// Has reports whether a note covers a version of a session.
func Has(r session.Reader, space, id string, version vclock.Vector) (bool, error) {
	key := keyOf(space, id)
	value, err := r.Get(key)
	if value == nil || err != nil {
		return false, err
	}
	noted, _, err := vclock.DecodeRecord(value)
	if err != nil {
		return false, &session.CorruptError{Key: key, Err: err}
	}
	return noted.Includes(version), nil
}

// Outdated looks at up to limit notes from a key on. It returns the keys of those whose session has changed or gone, and where
// to go on; that is nil at the end.
func Outdated(r session.Reader, from []byte, limit int) (outdated [][]byte, next []byte, _ error) {
	var keys [][]byte
	for e, err := range r.Scan([]byte(prefix), from, false) {
		if err != nil {
			return nil, nil, err
		}
		if len(keys) == limit {
			next = bytes.Clone(e.Key)
			break
		}
		keys = append(keys, bytes.Clone(e.Key))
	}
	for _, key := range keys {
		space, id, _ := strings.Cut(string(key[len(prefix):]), "\x00")
		m, err := session.HeadAt(r, space, id)
		holds := err == nil && m != nil && m.Visible()
		if holds {
			holds, err = Has(r, space, id, m.Vector)
		}
		if err != nil {
			return nil, next, err
		}
		if !holds {
			outdated = append(outdated, key)
		}
	}
	return outdated, next, nil
}
