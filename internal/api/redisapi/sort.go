package redisapi

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
)

// sorting is what SORT was asked for.
type sorting struct {
	by, store     []byte // nil: not given
	get           [][]byte
	desc, alpha   bool
	offset, count int64 // a negative count takes all
}

func sortOptions(args [][]byte, stores bool) (s sorting, err error) {
	s.count = -1
	for i := 0; i < len(args); i++ {
		switch word, left := strings.ToUpper(string(args[i])), len(args)-i-1; {
		case word == "ASC", word == "DESC":
			s.desc = word == "DESC"
		case word == "ALPHA":
			s.alpha = true
		case word == "LIMIT" && left >= 2:
			if s.offset, err = integer(args[i+1]); err == nil {
				s.count, err = integer(args[i+2])
			}
			if i += 2; err != nil {
				return s, err
			}
		case word == "STORE" && left >= 1 && stores:
			s.store, i = args[i+1], i+1
		case word == "BY" && left >= 1:
			s.by, i = args[i+1], i+1
		case word == "GET" && left >= 1:
			s.get, i = append(s.get, args[i+1]), i+1
		default:
			return s, errSyntax
		}
	}
	return s, nil
}

// sortKey makes SORT, and SORT_RO, which stores nothing.
func sortKey(stores bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		s, err := sortOptions(args[1:], stores)
		if err != nil {
			return nil, err
		}
		from, err := t.snapshot(args[0])
		if err != nil {
			return nil, err
		}
		var elements [][]byte
		if from != nil {
			if from.kind != kindList && from.kind != kindSet {
				return nil, errWrongType
			}
			if elements, err = t.sorted(from, s); err != nil {
				return nil, err
			}
		}
		if elements = elements[min(max(s.offset, 0), int64(len(elements))):]; s.count >= 0 {
			elements = elements[:min(s.count, int64(len(elements)))]
		}
		if s.get == nil {
			s.get = [][]byte{[]byte("#")}
		}
		reply, values := []any{}, [][]byte{}
		for _, element := range elements {
			for _, pattern := range s.get {
				b, err := t.lookUp(pattern, element)
				if err == nil {
					err = t.reserve(sizeOf(b))
				}
				if err != nil {
					return nil, err
				}
				one, _ := bulk(b, nil)
				reply, values = append(reply, one), append(values, b)
			}
		}
		switch {
		case s.store == nil:
			return reply, nil
		case len(values) == 0:
			return 0, t.overwrite(s.store)
		}
		return len(values), t.restore(s.store, &snapshot{kind: kindList, args: values, until: never})
	}
}

// sorted returns the elements of a list or a set in the order that SORT was asked for.
func (t *txn) sorted(from *snapshot, s sorting) ([][]byte, error) {
	elements := from.args
	if from.kind == kindSet {
		slices.SortFunc(elements, bytes.Compare)
	}
	if s.by == nil || bytes.Contains(s.by, []byte("*")) {
		type weighed struct {
			element, text []byte
			number        float64
		}
		all := make([]weighed, len(elements))
		for i, element := range elements {
			w, err := weighed{element: element, text: element}, error(nil)
			if s.by != nil {
				if w.text, err = t.lookUp(s.by, element); err != nil {
					return nil, err
				}
				if err := t.memory.add(sizeOf(w.text)); err != nil {
					return nil, err
				}
			}
			if !s.alpha && len(w.text) > 0 {
				if w.number, err = strconv.ParseFloat(strings.TrimLeft(string(w.text), spaces), 64); err != nil || math.IsNaN(w.number) {
					return nil, redisError("ERR One or more scores can't be converted into double")
				}
			}
			if !s.alpha {
				w.text = element // it decides between equal numbers
			}
			all[i] = w
		}
		slices.SortStableFunc(all, func(a, b weighed) int { return cmp.Or(cmp.Compare(a.number, b.number), bytes.Compare(a.text, b.text)) })
		for i := range all {
			elements[i] = all[i].element
		}
	}
	if s.desc {
		slices.Reverse(elements)
	}
	return elements, nil
}

// lookUp returns what a pattern of BY or GET names for an element: the element itself for "#", a string
// for "KEY*", a field for "KEY*->FIELD". It returns nil if there is no such value.
func (t *txn) lookUp(pattern, element []byte) (b []byte, err error) {
	before, after, star := bytes.Cut(pattern, []byte("*"))
	if string(pattern) == "#" {
		return element, nil
	} else if !star {
		return nil, nil
	}
	if t.visits++; t.visits > MaxVisits {
		return nil, errVisits
	}
	if rest, field, _ := bytes.Cut(after, []byte("->")); len(field) > 0 {
		var r row
		r, err = t.field(slices.Concat(before, element, rest), field)
		b = r.text()
	} else {
		b, err = t.str(slices.Concat(before, element, after))
	}
	if err == errWrongType {
		return nil, nil
	}
	return b, err
}
