package redisapi

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/token"
	"github.com/causeway-sync/causeway/session"
)

// kept is how long the empty session stays of which a key was deleted: what other sites wrote
// meanwhile comes to it.
const kept = 24 * time.Hour

func del(t *txn, args [][]byte) (any, error) {
	count, gone := 0, map[string]map[string]bool{} // parts by session
	var order []string
	for _, key := range args {
		at := placeOf(string(key))
		h, err := t.hold(at.session)
		if err != nil {
			return nil, err
		}
		kind, err := t.kindOf(h, at)
		if err != nil {
			return nil, err
		}
		if kind == kindNone || gone[at.session][at.part] {
			continue
		}
		if gone[at.session] == nil {
			gone[at.session] = map[string]bool{}
			order = append(order, at.session)
		}
		gone[at.session][at.part] = true
		count++
	}
	for _, name := range order {
		if err := t.remove(name, gone[name]); err != nil {
			return nil, err
		}
	}
	return count, nil
}

// remove takes parts of a session away; all of it if nothing else is there.
func (t *txn) remove(name string, parts map[string]bool) error {
	h, err := t.hold(name)
	if err != nil {
		return err
	}
	alone := !h.others
	list, patch := false, map[string]any{}
	for part := range parts {
		patch[part] = nil
		list = list || h.parts[part].kind() == kindNone
	}
	for part, p := range h.parts {
		if !parts[part] && (p.kind() != kindNone || p.List && !list) {
			alone = false
		}
	}
	if !list && alone {
		some, err := t.hasMessages(h)
		if err != nil {
			return err
		}
		alone = !some
	}
	if alone {
		if err := t.write(name, session.ClearSession{}, nil); err != nil {
			return err
		}
		return t.write(name, session.SetExpiry{In: kept}, nil)
	}
	if list {
		all, err := t.shown(h)
		if err != nil {
			return err
		}
		for _, id := range all {
			if err := t.write(name, session.RedactMessage{ID: id}, nil); err != nil {
				return err
			}
		}
	}
	return t.write(name, session.PatchContext{Patch: encode(map[string]any{root: patch})}, nil)
}

func (t *txn) kind(key []byte) (string, *held, error) {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return "", nil, err
	}
	kind, err := t.kindOf(h, at)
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

// ttl makes TTL and PTTL.
func ttl(unit time.Duration) command {
	return func(t *txn, args [][]byte) (any, error) {
		kind, h, err := t.kind(args[0])
		switch {
		case err != nil:
			return nil, err
		case kind == kindNone:
			return -2, nil
		case h.expires == nil:
			return -1, nil
		}
		return int64((h.expires.Sub(t.now) + unit/2) / unit), nil
	}
}

// expire makes EXPIRE and its kin; word is the option of SET that means the same.
func expire(word string) command {
	return func(t *txn, args [][]byte) (any, error) {
		kind, h, err := t.kind(args[0])
		if err != nil {
			return nil, err
		}
		n, err := integer(args[1])
		if err != nil {
			return nil, err
		}
		at, err := t.moment(args[1], word)
		over := err != nil && n <= 0
		if err != nil && !over {
			return nil, err
		}
		old := h.expires
		for _, option := range args[2:] {
			var holds bool
			switch strings.ToUpper(string(option)) {
			case "NX":
				holds = old == nil
			case "XX":
				holds = old != nil
			case "GT":
				holds = old != nil && !over && at.After(*old)
			case "LT":
				holds = old == nil || over || at.Before(*old)
			default:
				return nil, redisError("ERR Unsupported option " + string(option))
			}
			if !holds {
				return 0, nil
			}
		}
		switch {
		case kind == kindNone:
			return 0, nil
		case over || !at.After(t.now):
			_, err = del(t, args[:1])
			return 1, err
		}
		return 1, t.expire(args[0], at)
	}
}

func persist(t *txn, args [][]byte) (any, error) {
	kind, h, err := t.kind(args[0])
	if err != nil || kind == kindNone || h.expires == nil {
		return 0, err
	}
	return 1, t.expire(args[0], nil)
}

// keysOf lists the keys of sessions by name behind one, of at most so many sessions. next is
// empty at the end.
func (t *txn) keysOf(after string, limit int) (keys [][]byte, next string, err error) {
	names, err := session.SessionNames(t, t.space, after, limit)
	if err != nil {
		return nil, "", err
	}
	t.listing, t.visits = true, t.visits+len(names)
	for _, id := range names {
		name, _ := session.NameOf(id)
		h, err := t.hold(name)
		if errors.Is(err, token.ErrMore) { // it is for others
			continue
		}
		if err != nil {
			return nil, "", err
		}
		if h.id != id || !h.there {
			continue
		}
		for _, p := range h.parts {
			if p == nil || p.Key == "" {
				continue
			}
			if kind, _, err := t.kind([]byte(p.Key)); err != nil || kind != kindNone {
				keys = append(keys, []byte(p.Key))
			}
		}
	}
	if len(names) == limit {
		next = names[limit-1]
	}
	return keys, next, nil
}

// pattern reads a glob of Redis. It returns nil for a malformed one, which matches nothing.
// A match takes time in proportion to the length of the name.
func pattern(glob string) (*regexp.Regexp, error) {
	if len(glob) > MaxPattern {
		return nil, errPattern
	}
	var b strings.Builder
	wildcards := 0
	b.WriteString(`(?s)\A`)
	for i := 0; i < len(glob); i++ {
		switch c := glob[i]; c {
		case '*':
			wildcards++
			b.WriteString(`.*`)
		case '?':
			wildcards++
			b.WriteString(`.`)
		case '[':
			end := strings.IndexByte(glob[i+1:], ']')
			if end < 1 {
				b.WriteString(`\[`)
				continue
			}
			set := glob[i+1 : i+1+end]
			not := strings.HasPrefix(set, "^")
			set = strings.NewReplacer(`\`, `\\`, `[`, `\[`, `&`, `\&`, `~`, `\~`).Replace(strings.TrimPrefix(set, "^"))
			if b.WriteByte('['); not {
				b.WriteByte('^')
			}
			b.WriteString(set + "]")
			i += end + 1
			wildcards++
		case '\\':
			if i+1 < len(glob) {
				i++
			}
			b.WriteString(regexp.QuoteMeta(glob[i : i+1]))
		default:
			b.WriteString(regexp.QuoteMeta(glob[i : i+1]))
		}
	}
	if wildcards > MaxWildcards {
		return nil, errWildcards
	}
	match, err := regexp.Compile(b.String() + `\z`)
	if _, malformed := errors.AsType[*syntax.Error](err); malformed {
		return nil, nil
	}
	return match, err
}

const scanned = 256 // sessions in one go

// eachKey visits all keys that the client may read.
func (t *txn) eachKey(visit func(key []byte) error) error {
	for after := ""; ; {
		keys, next, err := t.keysOf(after, scanned)
		for i := 0; err == nil && i < len(keys); i++ {
			err = visit(keys[i])
		}
		if after = next; err != nil || next == "" {
			return err
		}
	}
}

func allKeys(t *txn, args [][]byte) (any, error) {
	list := []any{}
	match, err := pattern(string(args[0]))
	if match == nil {
		return list, err
	}
	err = t.eachKey(func(key []byte) error {
		if !match.Match(key) {
			return nil
		}
		list = append(list, key)
		return t.reserve(sizeOf(key))
	})
	return list, err
}

func dbsize(t *txn, _ [][]byte) (any, error) {
	n := 0
	err := t.eachKey(func([]byte) error { n++; return nil })
	return n, err
}

// cursors remember where scans are to go on. Clients with several connections go on at another one.
type cursors struct {
	mu    sync.Mutex // guards what follows
	last  uint64
	after map[uint64]string
}

const maxCursors = 64 << 10

func scan(t *txn, args [][]byte) (any, error) {
	at, err := strconv.ParseUint(string(args[0]), 10, 64)
	if err != nil {
		return nil, errCursor
	}
	count, glob, kind := int64(10), "*", ""
	for i := 1; i < len(args); i += 2 {
		if i+1 == len(args) {
			return nil, errSyntax
		}
		switch strings.ToUpper(string(args[i])) {
		case "MATCH":
			glob = string(args[i+1])
		case "COUNT":
			if count, err = integer(args[i+1]); err != nil || count < 1 {
				return nil, errSyntax
			}
		case "TYPE":
			kind = strings.ToLower(string(args[i+1]))
		default:
			return nil, errSyntax
		}
	}
	match, err := pattern(glob)
	if match == nil {
		return []any{[]byte("0"), []any{}}, err
	}
	after, known := t.cursors.at(at)
	if at != 0 && !known { // an empty reply would end the scan as if it were complete
		return nil, errOldCursor
	}
	keys, next, err := t.keysOf(after, int(min(count, scanned)))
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
		if match.Match(key) {
			list = append(list, key)
		}
	}
	return []any{[]byte(t.cursors.keep(next)), list}, nil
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
	if c.after == nil {
		c.after = map[uint64]string{}
	}
	c.last++
	c.after[c.last] = after
	delete(c.after, c.last-maxCursors)
	return strconv.FormatUint(c.last, 10)
}
