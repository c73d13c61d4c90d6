package loop

import (
	"errors"

	"github.com/causeway-sync/causeway/session"
)

// remainsPrefix begins the keys of the notes of [Remains].
const remainsPrefix = "q/"

func remainsKey(space, id string) []byte { return []byte(remainsPrefix + space + "\x00" + id) }

// HasRemains reports whether this node may still have bytes of a session that it has erased.
func HasRemains(r session.Reader, space, id string) (bool, error) {
	for _, key := range [][]byte{[]byte("g/" + space + "\x00" + id), remainsKey(space, id)} {
		if note, err := r.Get(key); note != nil || errors.Is(err, session.ErrCorrupt) {
			return true, nil
		} else if err != nil {
			return false, err
		}
	}
	return false, nil
}
