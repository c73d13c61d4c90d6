package redisapi

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// scanning is what SCAN, HSCAN or SSCAN was asked for.
type scanning struct {
	count int64
	match glob
	kind  string // of the keys; empty: any
}

func cursorOf(arg []byte) (uint64, error) {
	at, err := strconv.ParseUint(string(arg), 10, 64)
	if err != nil {
		return 0, errCursor
	}
	return at, nil
}

func scanOptions(args [][]byte, ofKeys bool) (s scanning, err error) {
	s.count, s.match = 10, glob{{star: true}}
	for i := 0; i < len(args) && err == nil; i += 2 {
		switch word := strings.ToUpper(string(args[i])); {
		case i+1 == len(args):
			err = errSyntax
		case word == "MATCH":
			s.match, err = pattern(string(args[i+1]))
		case word == "COUNT":
			if s.count, err = integer(args[i+1]); err == nil && s.count < 1 {
				err = errSyntax
			}
		case word == "TYPE" && ofKeys:
			s.kind = strings.ToLower(string(args[i+1]))
		default:
			err = errSyntax
		}
	}
	return s, err
}

// smallTable is how many rows a scan returns whatever its COUNT says. Redis, too, returns a small hash or set whole.
const smallTable = 128

// scanTable makes HSCAN and SSCAN.
func scanTable(kind string) command {
	return func(t *txn, args [][]byte) (any, error) {
		cursor, err := cursorOf(args[1])
		if err != nil {
			return nil, err
		}
		all, err := t.table(args[0], kind)
		if err != nil || all.len() == 0 {
			return []any{[]byte("0"), []any{}}, err
		}
		s, err := scanOptions(args[2:], false)
		if err != nil {
			return nil, err
		}
		var page []row
		var next, last uint64
		for r := range all.from(cursor) {
			if s.count--; s.count < 0 && all.len() > smallTable && r.order != last {
				next = r.order
				break
			}
			if last = r.order; s.match.matches(r.name) {
				page = append(page, r)
			}
		}
		list, err := t.rows(byName(page), true, kind == kindHash)
		return []any{strconv.AppendUint(nil, next, 10), list}, err
	}
}

// table returns the hash or the set of a key.
func (t *txn) table(key []byte, kind string) (table, error) {
	_, p, err := t.get(key, kind)
	switch {
	case p == nil:
		return table{}, err
	case kind == kindHash:
		return p.Hash, nil
	}
	return p.Set, nil
}

func byName(rows []row) []row {
	slices.SortFunc(rows, func(a, b row) int { return strings.Compare(a.name, b.name) })
	return rows
}

// rows returns the names of rows, their values, or both, as a reply.
func (t *txn) rows(rows []row, names, values bool) ([]any, error) {
	list := []any{}
	for _, r := range rows {
		from := len(list)
		if names {
			list = append(list, []byte(r.name))
		}
		if values {
			list = append(list, r.text())
		}
		for _, one := range list[from:] {
			if err := t.reserve(sizeOf(one)); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

// drawCount reads how many rows are to be drawn.
func drawCount(arg []byte) (int64, error) {
	n, err := integer(arg)
	if err == nil && n == math.MinInt64 {
		err = redisError("ERR value is out of range")
	}
	return n, err
}

// draw returns up to n different rows at random. For a negative n it returns exactly -n rows, which may repeat.
func (t *txn) draw(from table, n int64) ([]row, error) {
	size := from.len()
	if size == 0 {
		return nil, nil
	}
	if -n > MaxReply/valueBytes {
		return nil, errReply
	}
	count := int(max(-n, min(n, int64(size))))
	if err := t.memory.add(count * 2 * valueBytes); err != nil {
		return nil, err
	}
	times, drawn := map[int]int{}, make([]row, 0, count) // by place in the table
	for i := range count {
		if n < 0 {
			times[rand.IntN(size)]++
		} else if at := rand.IntN(size - count + i + 1); times[at] == 0 { // Floyd's sampling
			times[at] = 1
		} else {
			times[size-count+i] = 1
		}
	}
	at := 0
	for r := range from.from(0) {
		for range times[at] {
			drawn = append(drawn, r)
		}
		if at++; len(drawn) == count {
			break
		}
	}
	rand.Shuffle(count, func(i, j int) { drawn[i], drawn[j] = drawn[j], drawn[i] })
	return drawn, nil
}

// drawReply draws rows of a key for HRANDFIELD and SRANDMEMBER. Without a count the reply is a single name.
func (t *txn) drawReply(args [][]byte, kind string, values bool) (any, error) {
	n := int64(1)
	if len(args) > 1 {
		var err error
		if n, err = drawCount(args[1]); err != nil {
			return nil, err
		}
	}
	all, err := t.table(args[0], kind)
	if err != nil {
		return nil, err
	}
	drawn, err := t.draw(all, n)
	if err != nil {
		return nil, err
	}
	list, err := t.rows(drawn, true, values)
	switch {
	case values:
		return couples(list), err
	case len(args) > 1:
		return list, err
	case len(list) == 0:
		return nil, err
	}
	return list[0], nil
}
