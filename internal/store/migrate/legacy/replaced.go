package legacy

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// ReplacedKey holds the space and the name of the last session that [NoteReplacements] has seen, or allNoted.
var ReplacedKey = []byte("n/replaced")

const allNoted = "\xff"

// NoteReplacements writes the notices of replaced values, which earlier releases did not write, for up to limit more sessions.
func NoteReplacements(tx session.Tx, limit int) (done bool, err error) {
	last, _, err := storeread.Optional(tx, ReplacedKey)
	if err != nil || string(last) == allNoted {
		return err == nil, err
	}
	spaces, err := replica.Spaces(tx)
	if err != nil {
		return false, err
	}
	from, id, _ := strings.Cut(string(last), "\x00")
	left := limit
	for _, space := range spaces {
		if space < from {
			continue
		}
		if space > from {
			id = ""
		}
		names, err := session.SessionNames(tx, space, id, left)
		for i := 0; i < len(names) && err == nil; i++ {
			err = session.NoteReplacements(tx, space, names[i])
		}
		if err != nil {
			return false, err
		}
		if left -= len(names); left == 0 {
			return false, tx.Put(ReplacedKey, []byte(space+"\x00"+names[len(names)-1]))
		}
	}
	return true, tx.Put(ReplacedKey, []byte(allNoted))
}
