package redisapi

import (
	"encoding/json"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/session"
)

// valueOf is how a string stands in the context: as text, or as ["base64", …] if it is none.
func valueOf(b []byte) any {
	if utf8.Valid(b) {
		return string(b)
	}
	return []any{"base64", b}
}

func bytesOf(v json.RawMessage) []byte {
	var s string
	if json.Unmarshal(v, &s) == nil {
		return []byte(s)
	}
	var list []json.RawMessage
	var b []byte
	if json.Unmarshal(v, &list) == nil && len(list) == 2 && string(list[0]) == `"base64"` && json.Unmarshal(list[1], &b) == nil {
		return b
	}
	return v
}

func integer(b []byte) (int64, error) {
	n, err := strconv.ParseInt(string(b), 10, 64)
	if err != nil || strconv.FormatInt(n, 10) != string(b) {
		return 0, errNotInteger
	}
	return n, nil
}

func (t *txn) str(key []byte) ([]byte, error) {
	_, p, err := t.get(key, kindString)
	if err != nil || p == nil {
		return nil, err
	}
	return sum(p.String, p.Added), nil
}

// bulk is a reply that is nil if there is no value.
func bulk(b []byte, err error) (any, error) {
	if b == nil || err != nil {
		return nil, err
	}
	return b, nil
}

func get(t *txn, args [][]byte) (any, error) { return bulk(t.str(args[0])) }

func getdel(t *txn, args [][]byte) (any, error) {
	b, err := t.str(args[0])
	if err == nil && b != nil {
		err = t.reserve(sizeOf(b))
	}
	if err == nil && b != nil {
		_, err = del(t, args)
	}
	return bulk(b, err)
}

func mget(t *txn, args [][]byte) (any, error) {
	list := make([]any, len(args))
	for i, key := range args {
		b, err := t.str(key)
		if err != nil && !errors.Is(err, errWrongType) && !lacksRight(err) {
			return nil, err
		}
		if err == nil && b != nil { // keys of other kinds count as absent
			if err := t.reserve(sizeOf(b)); err != nil {
				return nil, err
			}
			list[i] = b
		}
	}
	return list, nil
}

func strlen(t *txn, args [][]byte) (any, error) {
	b, err := t.str(args[0])
	return len(b), err
}

// vacate prepares a key for a new value of a kind. It deletes a value of another kind.
// Messages that were not pushed through the key stay: the value is stored beside them.
func (t *txn) vacate(key []byte, kind string) (*part, error) {
	_, p, err := t.get(key, kind)
	if errors.Is(err, errWrongType) {
		_, err = del(t, [][]byte{key})
	}
	if err != nil || p != nil {
		return p, err
	}
	return &part{}, t.readyValue(key)
}

// put writes a string, whatever was there. Additions to the former one are dropped, and its deadline stays.
func (t *txn) put(key, value []byte) error { return t.putString(key, value, false) }

// putString is put. lasting marks the write as that of a SET without a deadline.
func (t *txn) putString(key, value []byte, lasting bool) error {
	p, err := t.vacate(key, kindString)
	if err != nil {
		return err
	}
	stored, do := t.prepared.stored, t.prepared.do
	if p.Added != nil || !t.prepared.sets(key, value) {
		stored, do = stringPatch(key, value, p.Added)
	}
	mark := p.Lock
	if t.locks.taking {
		mark = lockMark(value)
		do = patchOf(key, map[string]any{"string": stored, "lock": tally(mark)})
	}
	if lasting {
		t.lasting = do.Patch
		defer func() { t.lasting = nil }()
	}
	return t.writePatch(key, do, func(p *part) { p.String, p.Added, p.Lock = stored, p.Added.on(stored), mark })
}

// stringPatch returns a string as the context stores it, and the patch that sets a key to it.
func stringPatch(key, value []byte, added *counter) (json.RawMessage, session.PatchContext) {
	stored := encode(setAfter(value, added))
	return stored, patchOf(key, map[string]any{"string": stored})
}

// setting is what SET or GETEX was asked for beside the value.
type setting struct {
	nx, xx, get bool
	expiry      string // the option about the deadline; empty: none
	arg         []byte // of that option
}

// settings reads options, of which only the allowed ones may be given.
func settings(args [][]byte, allowed ...string) (s setting, err error) {
	for i := 0; i < len(args); i++ {
		word := strings.ToUpper(string(args[i]))
		timed := slices.Contains([]string{"EX", "PX", "EXAT", "PXAT"}, word)
		switch {
		case timed && i+1 == len(args), !timed && !slices.Contains(allowed, word):
			return s, errSyntax
		case word == "NX":
			s.nx = true
		case word == "XX":
			s.xx = true
		case word == "GET":
			s.get = true
		case s.expiry != "" && s.expiry != word:
			return s, errSyntax
		case timed:
			i++
			s.expiry, s.arg = word, args[i]
		default:
			s.expiry = word
		}
	}
	if s.nx && s.xx {
		return s, errSyntax
	}
	return s, nil
}

// deadline returns the deadline that the options ask for, or [never].
func (s setting) deadline(t *txn) (int64, error) {
	if s.arg == nil {
		return never, nil
	}
	n, err := integer(s.arg)
	if err != nil {
		return 0, err
	}
	if n <= 0 {
		return 0, errExpire
	}
	return t.moment(n, s.expiry)
}

func set(t *txn, args [][]byte) (any, error) {
	s, err := settings(args[2:], "NX", "XX", "GET", "KEEPTTL")
	if err != nil {
		return nil, err
	}
	until, err := s.deadline(t)
	if err != nil {
		return nil, err
	}
	key := args[0]
	t.reveals = t.reveals || s.get
	h, p, err := t.get(key, "")
	if err != nil {
		return nil, err
	}
	var before any
	if s.get && p != nil {
		if t.valueKind(p) != kindString {
			return nil, errWrongType
		}
		before = sum(p.String, p.Added)
		if err := t.reserve(sizeOf(before)); err != nil {
			return nil, err
		}
	}
	if s.nx && p != nil {
		t.locks.noteTaken(key, p)
		return before, nil
	}
	if s.xx && p == nil {
		return before, nil
	}
	if s.nx {
		if err := t.beginLocks(key); err != nil {
			return nil, err
		}
	}
	t.locks.noteString(key, args[1], p == nil)
	if s.expiry == "KEEPTTL" && p != nil {
		until = t.deadlineOf(h, placeOf(string(key)))
	}
	lasting := until == never
	if lasting {
		if lasting, err = t.lasts(h); err != nil {
			return nil, err
		}
	}
	if err := t.putString(key, args[1], lasting); err != nil {
		return nil, err
	}
	if err := t.expire(key, until); err != nil || s.get {
		return before, err
	}
	return "OK", nil
}

func getset(t *txn, args [][]byte) (any, error) {
	return set(t, [][]byte{args[0], args[1], []byte("GET")})
}

func getex(t *txn, args [][]byte) (any, error) {
	s, err := settings(args[1:], "PERSIST")
	if err != nil {
		return nil, err
	}
	t.reveals = true
	b, err := t.str(args[0])
	if err != nil || b == nil {
		return nil, err
	}
	until, err := s.deadline(t)
	if err == nil {
		err = t.reserve(sizeOf(b))
	}
	if err == nil && s.expiry != "" {
		err = t.expire(args[0], until)
	}
	return b, err
}

func msetnx(t *txn, args [][]byte) (any, error) {
	if len(args)%2 != 0 {
		return nil, errArity("msetnx")
	}
	var keys [][]byte
	for i := 0; i < len(args); i += 2 {
		if _, p, err := t.get(args[i], ""); err != nil || p != nil {
			t.locks.noteTaken(args[i], p)
			return 0, err
		}
		keys = append(keys, args[i])
	}
	if err := t.beginLocks(keys...); err != nil {
		return nil, err
	}
	_, err := mset(t, args)
	return 1, err
}

func getrange(t *txn, args [][]byte) (any, error) {
	from, err := integer(args[1])
	to, err2 := integer(args[2])
	if err != nil || err2 != nil {
		return nil, errNotInteger
	}
	b, err := t.str(args[0])
	first, last := within(from, to, int64(len(b)))
	return append([]byte{}, b[first:last]...), err
}

// within returns the half-open range that two places in a string of length n enclose. Both may count from the end.
func within(from, to, n int64) (first, last int64) {
	if from < 0 && to < 0 && from > to {
		return 0, 0
	}
	if from < 0 {
		from = max(from+n, 0)
	}
	if to < 0 {
		to = max(to+n, 0)
	}
	to = min(to, n-1)
	if from > to {
		return 0, 0
	}
	return from, to + 1
}

// grown returns a copy of a string that is padded with zeros to at least n bytes.
func (t *txn) grown(b []byte, n int64) ([]byte, error) {
	n = max(n, int64(len(b)))
	if n > int64(max(MaxArg, len(b))) {
		return nil, errStringSize
	}
	if err := t.memory.add(int(n)); err != nil {
		return nil, err
	}
	return append(make([]byte, 0, n), b...)[:n], nil
}

func setrange(t *txn, args [][]byte) (any, error) {
	at, err := integer(args[1])
	if err != nil {
		return nil, err
	}
	if at < 0 {
		return nil, redisError("ERR offset is out of range")
	}
	b, err := t.str(args[0])
	if err != nil || len(args[2]) == 0 {
		return len(b), err
	}
	if b, err = t.grown(b, min(at, math.MaxInt32)+int64(len(args[2]))); err != nil {
		return nil, err
	}
	copy(b[at:], args[2])
	return len(b), t.put(args[0], b)
}

func incrbyfloat(t *txn, args [][]byte) (any, error) {
	t.reveals = true
	b, err := t.str(args[0])
	if err == nil {
		b, err = addFloats(b, args[1])
	}
	if err != nil {
		return nil, err
	}
	t.locks.noteCounter(args[0])
	return b, t.put(args[0], b)
}

func setnx(t *txn, args [][]byte) (any, error) {
	reply, err := set(t, [][]byte{args[0], args[1], []byte("NX")})
	return boolean(reply != nil), err
}

func setex(t *txn, args [][]byte) (any, error) {
	return set(t, [][]byte{args[0], args[2], []byte("EX"), args[1]})
}

func psetex(t *txn, args [][]byte) (any, error) {
	return set(t, [][]byte{args[0], args[2], []byte("PX"), args[1]})
}

func mset(t *txn, args [][]byte) (any, error) {
	if len(args)%2 != 0 {
		return nil, errArity("mset")
	}
	for i := 0; i < len(args); i += 2 {
		if _, err := set(t, args[i:i+2]); err != nil {
			return nil, err
		}
	}
	return "OK", nil
}

func appendTo(t *txn, args [][]byte) (any, error) {
	b, err := t.str(args[0])
	if err != nil {
		return nil, err
	}
	b = append(b[:len(b):len(b)], args[1]...)
	return len(b), t.put(args[0], b)
}

func boolean(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// add makes INCR and its kin.
func add(sign int64, by bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		n := int64(1)
		if by {
			var err error
			if n, err = integer(args[1]); err != nil {
				return nil, err
			}
			if sign < 0 && n == math.MinInt64 {
				return nil, errOverflow
			}
		}
		_, p, err := t.get(args[0], kindString)
		if err != nil {
			return nil, err
		}
		if p == nil {
			if p, err = t.vacate(args[0], kindString); err != nil {
				return nil, err
			}
		}
		total, err := total(p.String, p.Added, sign*n)
		if err != nil {
			return nil, err
		}
		t.locks.noteCounter(args[0])
		name, mine := p.Added.of(t.origin)
		mine += tally(sign * n)
		change := map[string]any{"added": tallies{name: mine}}
		return total, t.patch(args[0], change, func(p *part) { p.Added = p.Added.with(p.String, name, mine) })
	}
}
