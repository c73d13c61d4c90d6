package redisapi

import (
	"bytes"
	"errors"
	"iter"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
)

func (t *txn) kind(key []byte) (string, *held, error) {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return "", nil, err
	}
	t.noteLapse(h, at)
	kind, err := t.kindOf(h, at)
	t.locks.noteLookup(key, at, kind, h.parts[at.part])
	return kind, h, err
}

func exists(t *txn, args [][]byte) (any, error) {
	n := 0
	for _, key := range args {
		kind, _, err := t.kind(key)
		if err != nil {
			return nil, err
		}
		n += boolean(kind != kindNone)
	}
	return n, nil
}

func typeOf(t *txn, args [][]byte) (any, error) {
	kind, _, err := t.kind(args[0])
	return kind, err
}

// keysOf lists the keys in some sessions, which are given by their stored names.
func (t *txn) keysOf(names []string) (keys [][]byte, err error) {
	t.listing, t.visits = true, t.visits+len(names)
	for _, id := range names {
		name, _ := session.NameOf(id)
		h, err := t.hold(name)
		if errors.Is(err, token.ErrMore) { // it is for others
			continue
		}
		if err != nil {
			return nil, err
		}
		if h.id != id || !h.there {
			continue
		}
		for member, p := range h.parts {
			at := placeOf(p.Key)
			if at.session != name || at.part != member {
				continue
			}
			kind, err := t.kindOf(h, at)
			if err != nil {
				return nil, err
			}
			if kind != kindNone {
				keys = append(keys, []byte(p.Key))
			}
		}
	}
	return keys, nil
}

const scanned = 256 // the most sessions whose keys one SCAN gives

// keys yields all keys that the client may read, those of a few sessions at a time.
func (t *txn) keys() iter.Seq2[[][]byte, error] {
	return func(yield func([][]byte, error) bool) {
		for names, err := range listing.Shown(t, t.space) {
			var keys [][]byte
			if err == nil {
				keys, err = t.keysOf(names)
			}
			if !yield(keys, err) || err != nil {
				return
			}
		}
	}
}

func allKeys(t *txn, args [][]byte) (any, error) {
	list := []any{}
	match, err := pattern(string(args[0]))
	if err != nil {
		return nil, err
	}
	for keys, err := range t.keys() {
		if err != nil {
			return nil, err
		}
		for _, key := range keys {
			if !match.matches(string(key)) {
				continue
			}
			if err := t.reserve(sizeOf(key)); err != nil {
				return nil, err
			}
			list = append(list, key)
		}
	}
	slices.SortFunc(list, func(a, b any) int { return bytes.Compare(a.([]byte), b.([]byte)) })
	return list, nil
}

func dbsize(t *txn, _ [][]byte) (any, error) {
	n := 0
	for keys, err := range t.keys() {
		if err != nil {
			return nil, err
		}
		n += len(keys)
	}
	return n, nil
}

// randomkey draws one of the keys in the newest sessions that have any, so that it need not read the whole space.
func randomkey(t *txn, _ [][]byte) (any, error) {
	for keys, err := range t.keys() {
		if err != nil {
			return nil, err
		}
		if len(keys) > 0 {
			return keys[rand.IntN(len(keys))], nil
		}
	}
	return nil, nil
}

// cursors remember where scans are to go on. Clients with several connections go on at another one.
type cursors struct {
	mu    sync.Mutex // guards what follows
	last  uint64
	after map[uint64]string
}

const maxCursors = 64 << 10

func scan(t *txn, args [][]byte) (any, error) {
	at, err := cursorOf(args[0])
	if err != nil {
		return nil, err
	}
	s, err := scanOptions(args[1:], true)
	if err != nil {
		return nil, err
	}
	after, known := t.cursors.at(at)
	if at != 0 && !known { // an empty reply would end the scan as if it were complete
		return nil, errOldCursor
	}
	count, kind := s.count, s.kind
	page, err := listing.ShownAfter(ownOnly{t}, t.space, after, int(min(count, scanned)), scanned)
	if err != nil {
		return nil, err
	}
	t.visits += page.Hidden
	keys, err := t.keysOf(page.Sessions)
	if err != nil {
		return nil, err
	}
	list := []any{}
	for _, key := range keys {
		if kind != "" {
			if is, _, err := t.kind(key); err != nil || is != kind {
				continue
			}
		}
		if s.match.matches(string(key)) {
			list = append(list, key)
		}
	}
	return []any{[]byte(t.cursors.keep(page.Next)), list}, nil
}

// ownOnly is a reader for which the sessions that the client may not read are absent.
type ownOnly struct{ session.Reader }

func (r ownOnly) Get(key []byte) ([]byte, error) {
	value, err := r.Reader.Get(key)
	if errors.Is(err, token.ErrMore) {
		return nil, nil
	}
	return value, err
}

func (c *cursors) at(cursor uint64) (after string, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	after, known = c.after[cursor]
	return after, known
}

func (c *cursors) keep(after string) string {
	if after == "" {
		return "0"
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.last++
	put(&c.after, c.last, after)
	delete(c.after, c.last-maxCursors)
	return strconv.FormatUint(c.last, 10)
}
