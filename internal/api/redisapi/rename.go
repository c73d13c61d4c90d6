package redisapi

import (
	"bytes"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// snapshot is all that a key holds.
type snapshot struct {
	kind  string
	args  [][]byte // behind the key, of the command that writes it again
	until int64
}

// snapshot reads a key whole. It returns nil if the key does not exist.
func (t *txn) snapshot(key []byte) (*snapshot, error) {
	t.reveals = true // the client can read the copy
	kind, h, err := t.kind(key)
	if err != nil || kind == kindNone {
		return nil, err
	}
	at := placeOf(string(key))
	s, p := &snapshot{kind: kind, until: t.deadlineOf(h, at)}, h.parts[at.part]
	switch kind {
	case kindString:
		s.args = [][]byte{sum(p.String, p.Added)}
	case kindHash:
		for r := range p.Hash.from(0) {
			s.args = append(s.args, []byte(r.name), r.text())
		}
	case kindSet:
		s.args = namesOf(p.Set)
	default:
		all, err := lrange(t, [][]byte{key, []byte("0"), []byte("-1")})
		if err != nil {
			return nil, err
		}
		for _, element := range all.([]any) {
			s.args = append(s.args, element.([]byte))
		}
	}
	return s, nil
}

// restore writes a snapshot to a key, whatever the key held.
func (t *txn) restore(key []byte, s *snapshot) error {
	if err := t.overwrite(key); err != nil {
		return err
	}
	if s.kind == kindList {
		h, err := t.hold(placeOf(string(key)).session)
		if err != nil {
			return err
		}
		if some, err := t.hasList(h); err != nil {
			return err
		} else if some {
			return redisError("ERR the target shares its list with another key, which is not empty")
		}
	}
	write := map[string]command{kindString: set, kindHash: hset, kindSet: change(session.SetInsert), kindList: push(false, false)}[s.kind]
	if _, err := write(t, append([][]byte{key}, s.args...)); err != nil {
		return err
	}
	return t.expire(key, s.until)
}

// overwrite deletes a key that is about to be written anew. Messages that were not pushed through the key stay.
func (t *txn) overwrite(key []byte) error {
	_, p, err := t.get(key, "")
	if err == nil && p != nil {
		_, err = del(t, [][]byte{key})
	}
	return err
}

// rename makes RENAME, and RENAMENX if the target has to be free.
func rename(free bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		s, err := t.snapshot(args[0])
		if err != nil {
			return nil, err
		}
		if s == nil {
			return nil, errNoKey
		}
		_, taken, err := t.get(args[1], "")
		moves := !bytes.Equal(args[0], args[1]) && (!free || taken == nil)
		if err == nil && moves {
			if _, err = del(t, args[:1]); err == nil {
				err = t.restore(args[1], s)
			}
		}
		if free {
			return boolean(moves), err
		}
		return "OK", err
	}
}

func copyKey(t *txn, args [][]byte) (any, error) {
	replace := false
	for i := 2; i < len(args); i++ {
		switch word := strings.ToUpper(string(args[i])); {
		case word == "REPLACE":
			replace = true
		case word == "DB" && i+1 < len(args):
			i++
			if n, err := integer(args[i]); err != nil {
				return nil, err
			} else if n != int64(t.db) {
				return nil, redisError("ERR COPY to another database is not supported")
			}
		default:
			return nil, errSyntax
		}
	}
	if bytes.Equal(args[0], args[1]) {
		return nil, redisError("ERR source and destination objects are the same")
	}
	s, err := t.snapshot(args[0])
	if err != nil || s == nil {
		return 0, err
	}
	if _, taken, err := t.get(args[1], ""); err != nil || taken != nil && !replace {
		return 0, err
	}
	return 1, t.restore(args[1], s)
}
