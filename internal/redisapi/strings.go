package redisapi

import (
	"encoding/json"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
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
	if err != nil || p.kind() == kindNone {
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
		if b, err := t.str(key); err == nil && b != nil { // keys of other kinds count as absent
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

// put writes a string, whatever was there. Additions to the former one are dropped.
func (t *txn) put(key, value []byte) error {
	h, p, err := t.get(key, "")
	if err != nil {
		return err
	}
	kind, err := t.kindOf(h, placeOf(string(key)))
	if err != nil {
		return err
	}
	if kind != kindNone && kind != kindString {
		if _, err := del(t, [][]byte{key}); err != nil {
			return err
		}
	}
	var added tallies
	if kind == kindString {
		added = p.Added
	}
	return t.patch(key, map[string]any{"string": setAfter(value, added)})
}

// setting is what SET was asked for beside the value.
type setting struct {
	nx, xx, keep, get bool
	until             *time.Time
}

func (t *txn) settings(args [][]byte) (s setting, err error) {
	for i := 0; i < len(args); i++ {
		switch word := strings.ToUpper(string(args[i])); word {
		case "NX":
			s.nx = true
		case "XX":
			s.xx = true
		case "KEEPTTL":
			s.keep = true
		case "GET":
			s.get = true
		case "EX", "PX", "EXAT", "PXAT":
			if i++; i == len(args) || s.until != nil {
				return s, errSyntax
			}
			if s.until, err = t.moment(args[i], word); err != nil {
				return s, err
			}
		default:
			return s, errSyntax
		}
	}
	if s.nx && s.xx || s.keep && s.until != nil {
		return s, errSyntax
	}
	return s, nil
}

// moment reads a time: in seconds or milliseconds, from now or since 1970.
func (t *txn) moment(arg []byte, word string) (*time.Time, error) {
	n, err := integer(arg)
	if err != nil {
		return nil, err
	}
	if !strings.HasPrefix(word, "P") {
		if n > math.MaxInt64/1000 || n < math.MinInt64/1000 {
			return nil, errExpire
		}
		n *= 1000
	}
	if !strings.HasSuffix(word, "AT") {
		if n <= 0 || n > math.MaxInt64-t.now.UnixMilli() {
			return nil, errExpire
		}
		n += t.now.UnixMilli()
	}
	if n <= 0 || n > maxMillis {
		return nil, errExpire
	}
	return new(time.UnixMilli(n)), nil
}

const maxMillis = 253402300799000 // the end of the year 9999

func set(t *txn, args [][]byte) (any, error) {
	s, err := t.settings(args[2:])
	if err != nil {
		return nil, err
	}
	t.reveals = t.reveals || s.get
	h, p, err := t.get(args[0], "")
	if err != nil {
		return nil, err
	}
	kind, err := t.kindOf(h, placeOf(string(args[0])))
	if err != nil {
		return nil, err
	}
	var before any
	if s.get {
		if kind != kindNone && kind != kindString {
			return nil, errWrongType
		}
		if kind == kindString {
			before = sum(p.String, p.Added)
			if err := t.reserve(sizeOf(before)); err != nil {
				return nil, err
			}
		}
	}
	if s.nx && kind != kindNone || s.xx && kind == kindNone {
		return before, nil
	}
	lasts := h.expires == nil || h.left() // see write
	if err := t.put(args[0], args[1]); err != nil {
		return nil, err
	}
	if !s.keep && !(lasts && s.until == nil) {
		if err := t.expire(args[0], s.until); err != nil {
			return nil, err
		}
	}
	if s.get {
		return before, nil
	}
	return "OK", nil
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
			p = &part{}
		}
		total, err := total(p.String, p.Added, sign*n)
		if err != nil {
			return nil, err
		}
		return total, t.patch(args[0], map[string]any{"added": tallies{t.origin: p.Added[t.origin] + tally(sign*n)}})
	}
}
