package redisapi

import (
	"math"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session/redislist"
)

const keptBytes = 2 << 20 // of the sessions that a transaction holds in memory

// Errors of list commands, in the words of Redis.
const (
	errNumKeys  redisError = "ERR numkeys should be greater than 0"
	errMPopSize redisError = "ERR count should be greater than 0"
	errRank     redisError = "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list"
)

// push makes LPUSH and RPUSH, and LPUSHX and RPUSHX for lists that are there.
func push(head, there bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		if !there {
			if err := t.ready(args[0]); err != nil {
				return nil, err
			}
		}
		l, err := t.openList(args[0])
		if err != nil || there && l.len() == 0 {
			return 0, err
		}
		return l.len() + len(args) - 1, t.pushAll(args[0], args[1:], redislist.Position{Head: head})
	}
}

func llen(t *txn, args [][]byte) (any, error) {
	l, err := t.openList(args[0])
	if err != nil {
		return nil, err
	}
	return l.len(), nil
}

// span opens a list and reads two positions in it; both may count from the end.
func (t *txn) span(args [][]byte) (l *keyList, from, to int, err error) {
	a, err := integer(args[1])
	b, err2 := integer(args[2])
	if err != nil || err2 != nil {
		return nil, 0, 0, errNotInteger
	}
	if l, err = t.openList(args[0]); err != nil {
		return nil, 0, 0, err
	}
	n := int64(l.len())
	if a < 0 {
		a = max(a+n, 0)
	}
	if b < 0 {
		b += n
	}
	if b = min(b, n-1); a > b {
		return l, 0, 0, nil
	}
	return l, int(a), int(b) + 1, nil
}

func lrange(t *txn, args [][]byte) (any, error) {
	l, from, to, err := t.span(args)
	if err != nil {
		return nil, err
	}
	return l.window(l.slice(from, to))
}

func ltrim(t *txn, args [][]byte) (any, error) {
	l, from, to, err := t.span(args)
	if err != nil {
		return nil, err
	}
	return "OK", l.remove(append(l.slice(0, from), l.slice(to, l.len())...))
}

// at returns the element at a position that may count from the end, or nil if there is none.
func (l *keyList) at(position []byte) (*item, error) {
	i, err := integer(position)
	if i < 0 {
		i += int64(l.len())
	}
	if err != nil || i < 0 || i >= int64(l.len()) {
		return nil, err
	}
	return l.slice(int(i), int(i)+1)[0], nil
}

func lindex(t *txn, args [][]byte) (any, error) {
	l, err := t.openList(args[0])
	if err != nil || l.len() == 0 {
		return nil, err
	}
	one, err := l.at(args[1])
	if one == nil {
		return nil, err
	}
	reply, err := l.elements([]*item{one})
	if err != nil {
		return nil, err
	}
	return reply[0], nil
}

func lset(t *txn, args [][]byte) (any, error) {
	l, err := t.openList(args[0])
	if err != nil {
		return nil, err
	}
	if l.len() == 0 {
		return nil, errNoKey
	}
	one, err := l.at(args[1])
	if err != nil {
		return nil, err
	}
	if one == nil {
		return nil, errIndex
	}
	return "OK", l.set(one, args[2])
}

// end returns up to n elements of one end of the list, the outermost first.
func (l *keyList) end(head bool, n int64) []*item {
	count := int(min(n, int64(l.len())))
	if head {
		return l.slice(0, count)
	}
	items := l.slice(l.len()-count, l.len())
	slices.Reverse(items)
	return items
}

// pop removes up to n elements from one end of the list, and returns them.
func (l *keyList) pop(head bool, n int64) ([]any, error) {
	items := l.end(head, n)
	reply, err := l.elements(items)
	if err != nil {
		return nil, err
	}
	return reply, l.remove(items)
}

// pop makes LPOP and RPOP.
func pop(head bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		t.reveals = true
		n, many := int64(1), len(args) == 2
		if many {
			var err error
			if n, err = integer(args[1]); err != nil || n < 0 {
				return nil, errPositive
			}
		}
		l, err := t.openList(args[0])
		switch {
		case err != nil:
			return nil, err
		case l.len() == 0 && many:
			return noArray{}, nil
		case l.len() == 0:
			return nil, nil
		}
		reply, err := l.pop(head, n)
		if err != nil || many {
			return reply, err
		}
		return reply[0], nil
	}
}

// either reads an argument that is one of two words, and reports whether it is the first.
func either(arg []byte, first, second string) (bool, error) {
	is := strings.EqualFold(string(arg), first)
	if !is && !strings.EqualFold(string(arg), second) {
		return false, errSyntax
	}
	return is, nil
}

// lmpop is LMPOP numkeys key [key ...] LEFT|RIGHT [COUNT count].
func lmpop(t *txn, args [][]byte) (any, error) {
	t.reveals = true
	n, err := integer(args[0])
	if err != nil || n <= 0 {
		return nil, errNumKeys
	}
	if n > int64(len(args)-2) {
		return nil, errSyntax
	}
	keys, options, count := args[1:1+n], args[2+n:], int64(1)
	head, err := either(args[1+n], "left", "right")
	if err != nil {
		return nil, err
	}
	if len(options) >= 2 && strings.EqualFold(string(options[0]), "count") {
		if count, err = integer(options[1]); err != nil || count <= 0 {
			return nil, errMPopSize
		}
		options = options[2:]
	}
	if len(options) > 0 {
		return nil, errSyntax
	}
	for _, key := range keys {
		l, err := t.openList(key)
		if err != nil {
			return nil, err
		}
		if l.len() > 0 {
			reply, err := l.pop(head, count)
			return []any{key, reply}, err
		}
	}
	return noArray{}, nil
}

// lmove is LMOVE source destination LEFT|RIGHT LEFT|RIGHT.
func lmove(t *txn, args [][]byte) (any, error) {
	fromHead, err := either(args[2], "left", "right")
	toHead, err2 := either(args[3], "left", "right")
	if err != nil || err2 != nil {
		return nil, errSyntax
	}
	return t.moveElement(args[0], args[1], fromHead, toHead)
}

func rpoplpush(t *txn, args [][]byte) (any, error) {
	return t.moveElement(args[0], args[1], false, true)
}

// moveElement pushes before it removes, so a list that is rotated never becomes empty and keeps its deadline.
func (t *txn) moveElement(source, destination []byte, fromHead, toHead bool) (any, error) {
	t.reveals = true
	l, err := t.openList(source)
	if err != nil || l.len() == 0 {
		return nil, err
	}
	items := l.end(fromHead, 1)
	reply, err := l.elements(items)
	if err != nil {
		return nil, err
	}
	if _, err := push(toHead, false)(t, [][]byte{destination, reply[0].([]byte)}); err != nil {
		return nil, err
	}
	return reply[0], l.remove(items)
}

func lrem(t *txn, args [][]byte) (any, error) {
	count, err := integer(args[1])
	if err != nil {
		return nil, err
	}
	l, err := t.openList(args[0])
	if err != nil {
		return nil, err
	}
	var items []*item
	err = l.search(args[2], count >= 0, 0, func(one *item, _ int) bool {
		items = append(items, one)
		return int64(len(items)) != max(count, -count)
	})
	if err != nil {
		return nil, err
	}
	return len(items), l.remove(items)
}

// linsert is LINSERT key BEFORE|AFTER pivot element.
func linsert(t *txn, args [][]byte) (any, error) {
	after, err := either(args[1], "after", "before")
	if err != nil {
		return nil, err
	}
	l, err := t.openList(args[0])
	if err != nil || l.len() == 0 {
		return 0, err
	}
	var pivot *item
	err = l.search(args[2], true, 0, func(one *item, _ int) bool {
		pivot = one
		return false
	})
	if err != nil || pivot == nil {
		return -1, err
	}
	return l.len() + 1, l.insert(pivot, after, args[3])
}

// lposOptions are those of LPOS. A count of -1 says that none was given.
type lposOptions struct{ rank, count, maxlen int64 }

func parseLposOptions(args [][]byte) (o lposOptions, err error) {
	o = lposOptions{rank: 1, count: -1}
	for ; len(args) > 0; args = args[2:] {
		name := strings.ToUpper(string(args[0]))
		option := map[string]*int64{"RANK": &o.rank, "COUNT": &o.count, "MAXLEN": &o.maxlen}[name]
		if option == nil || len(args) < 2 {
			return o, errSyntax
		}
		*option, err = integer(args[1])
		switch {
		case name != "RANK" && (err != nil || *option < 0):
			return o, redisError("ERR " + name + " can't be negative")
		case err != nil || o.rank == math.MinInt64:
			return o, errNotInteger
		case o.rank == 0:
			return o, errRank
		}
	}
	return o, nil
}

// lpos is LPOS key element [RANK rank] [COUNT count] [MAXLEN length].
func lpos(t *txn, args [][]byte) (any, error) {
	o, err := parseLposOptions(args[2:])
	if err != nil {
		return nil, err
	}
	l, err := t.openList(args[0])
	if err != nil {
		return nil, err
	}
	positions, skip := []any{}, max(o.rank, -o.rank)-1
	err = l.search(args[1], o.rank > 0, o.maxlen, func(_ *item, distance int) bool {
		if skip--; skip >= 0 {
			return true
		}
		if o.rank < 0 {
			distance = l.len() - 1 - distance
		}
		positions = append(positions, distance)
		return o.count == 0 || int64(len(positions)) < o.count
	})
	switch {
	case err != nil || o.count >= 0:
		return positions, err
	case len(positions) == 0:
		return nil, nil
	}
	return positions[0], nil
}
