package redisapi

import (
	"bytes"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// change makes SADD and SREM.
func change(kind session.ChangeKind) command {
	return func(t *txn, args [][]byte) (any, error) {
		read := t.table
		if kind == session.SetInsert {
			read = t.writable
		}
		all, err := read(args[0], kindSet)
		if err != nil {
			return nil, err
		}
		changed := map[string]bool{}
		for some := range parts(args[1:], 1) {
			var rows []row
			for _, v := range some {
				r, there := all.find(string(v))
				if there != (kind == session.SetRemove) || changed[r.name] {
					continue
				}
				if !there {
					r.value = encode(valueOf(v))
				}
				changed[r.name], rows = true, append(rows, r)
			}
			if len(rows) > 0 {
				if err := t.adjust(args[0], kind, rows); err != nil {
					return nil, err
				}
			}
		}
		return len(changed), nil
	}
}

func namesOf(set table) (names [][]byte) {
	for r := range set.from(0) {
		names = append(names, []byte(r.name))
	}
	return names
}

func sismember(t *txn, args [][]byte) (any, error) {
	all, err := t.table(args[0], kindSet)
	_, there := all.find(string(args[1]))
	return boolean(there), err
}

func smismember(t *txn, args [][]byte) (any, error) {
	all, err := t.table(args[0], kindSet)
	var list []any
	for _, name := range args[1:] {
		_, there := all.find(string(name))
		list = append(list, boolean(there))
	}
	return list, err
}

func scard(t *txn, args [][]byte) (any, error) {
	all, err := t.table(args[0], kindSet)
	return all.len(), err
}

func srandmember(t *txn, args [][]byte) (any, error) {
	if len(args) > 2 {
		return nil, errSyntax
	}
	return t.drawReply(args, kindSet, false)
}

func spop(t *txn, args [][]byte) (any, error) {
	if len(args) == 2 {
		if n, err := integer(args[1]); err != nil || n < 0 {
			return nil, errPositive
		}
	}
	t.reveals = true
	reply, err := srandmember(t, args)
	if err != nil || reply == nil {
		return nil, err
	}
	list, many := reply.([]any)
	if many {
		reply = members(list)
	} else {
		list = []any{reply}
	}
	gone := [][]byte{args[0]}
	for _, name := range list {
		gone = append(gone, name.([]byte))
	}
	_, err = change(session.SetRemove)(t, gone)
	return reply, err
}

func smove(t *txn, args [][]byte) (any, error) {
	from, err := t.table(args[0], kindSet)
	if err != nil || from.len() == 0 {
		return 0, err
	}
	_, err = t.table(args[1], kindSet)
	_, there := from.find(string(args[2]))
	if err != nil || !there || bytes.Equal(args[0], args[1]) {
		return boolean(there), err
	}
	if _, err := change(session.SetRemove)(t, [][]byte{args[0], args[2]}); err != nil {
		return nil, err
	}
	_, err = change(session.SetInsert)(t, args[1:])
	return 1, err
}

// combination yields the members of the set that some sets make. It may yield a member more than once.
type combination func(sets []table, yield func(row))

func inAny(sets []table, yield func(row)) {
	for _, set := range sets {
		for r := range set.from(0) {
			yield(r)
		}
	}
}

func inAll(sets []table, yield func(row)) {
	for r := range slices.MinFunc(sets, func(a, b table) int { return a.len() - b.len() }).from(0) {
		if !slices.ContainsFunc(sets, func(set table) bool { return !set.has(r) }) {
			yield(r)
		}
	}
}

func onlyInFirst(sets []table, yield func(row)) {
	for r := range sets[0].from(0) {
		if !slices.ContainsFunc(sets[1:], func(set table) bool { return set.has(r) }) {
			yield(r)
		}
	}
}

// combined returns a combination of the sets at some keys, ordered by name.
func (t *txn) combined(keys [][]byte, how combination) ([]row, error) {
	t.reveals = true
	sets, size := make([]table, len(keys)), 0
	for i, key := range keys {
		var err error
		if sets[i], err = t.table(key, kindSet); err != nil {
			return nil, err
		}
		if size += sets[i].len(); size > MaxVisits {
			return nil, errMembers
		}
		if err := t.memory.add(sets[i].len() * 2 * valueBytes); err != nil {
			return nil, err
		}
	}
	t.visits += size
	var rows []row
	how(sets, func(r row) { rows = append(rows, r) })
	return slices.CompactFunc(byName(rows), func(a, b row) bool { return a.name == b.name }), nil
}

// combine makes SINTER, SUNION and SDIFF.
func combine(how combination) command {
	return func(t *txn, args [][]byte) (any, error) {
		rows, err := t.combined(args, how)
		if err != nil {
			return nil, err
		}
		list, err := t.rows(rows, true, false)
		return members(list), err
	}
}

// storeSet makes SINTERSTORE, SUNIONSTORE and SDIFFSTORE.
func storeSet(how combination) command {
	return func(t *txn, args [][]byte) (any, error) {
		rows, err := t.combined(args[1:], how)
		if err == nil {
			err = t.overwrite(args[0])
		}
		if err != nil || len(rows) == 0 {
			return 0, err
		}
		add := [][]byte{args[0]}
		for _, r := range rows {
			add = append(add, []byte(r.name))
		}
		return change(session.SetInsert)(t, add)
	}
}

func sintercard(t *txn, args [][]byte) (any, error) {
	n, err := integer(args[0])
	if err != nil || n < 1 {
		return nil, errNumKeys
	}
	if n >= int64(len(args)) {
		return nil, redisError("ERR Number of keys can't be greater than number of args")
	}
	var limit int64
	for options := args[n+1:]; len(options) > 0; options = options[2:] {
		if len(options) < 2 || !strings.EqualFold(string(options[0]), "LIMIT") {
			return nil, errSyntax
		}
		if limit, err = integer(options[1]); err != nil || limit < 0 {
			return nil, redisError("ERR LIMIT can't be negative")
		}
	}
	rows, err := t.combined(args[1:n+1], inAll)
	if limit > 0 {
		return min(limit, int64(len(rows))), err
	}
	return len(rows), err
}
