package redisapi

import (
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
)

// text is the value of a field; nil if there is none.
func (r row) text() []byte { return sum(r.value, r.added) }

// field returns a field of the hash at a key. If there is none, the row has only its name.
func (t *txn) field(key, name []byte) (row, error) {
	all, err := t.table(key, kindHash)
	if err != nil {
		return row{}, err
	}
	r, _ := all.find(string(name))
	return t.loaded(key, r)
}

// writable returns the hash or set of a key that is about to get a row.
func (t *txn) writable(key []byte, kind string) (table, error) {
	all, err := t.table(key, kind)
	if err == nil && all.len() == 0 {
		err = t.readyValue(key)
	}
	return all, err
}

func hset(t *txn, args [][]byte) (any, error) {
	if len(args)%2 != 1 {
		return nil, errArity("hset")
	}
	key, at := args[0], placeOf(string(args[0]))
	all, err := t.writable(key, kindHash)
	if err != nil {
		return nil, err
	}
	fresh := map[string]bool{}
	for some := range parts(args[1:], 2) {
		hash, names := map[string]any{}, map[string]any{}
		var rows []row
		for i := 0; i < len(some); i += 2 {
			r, there := all.find(string(some[i]))
			if !there {
				fresh[r.name] = true
			}
			stored := storedField(at, r.name)
			if stored != r.name {
				names[stored] = valueOf(some[i])
			}
			r.value, r.filed = encode(setAfter(some[i+1], r.added)), nil
			r.added = r.added.on(r.value)
			hash[stored], rows = r.value, append(rows, r)
		}
		change := map[string]any{"hash": hash}
		if len(names) > 0 {
			change["names"] = names
		}
		if err := t.patch(key, change, func(p *part) { p.Hash = p.Hash.with(rows) }); err != nil {
			return nil, err
		}
	}
	return len(fresh), nil
}

func hmset(t *txn, args [][]byte) (any, error) {
	_, err := hset(t, args)
	return "OK", err
}

func hsetnx(t *txn, args [][]byte) (any, error) {
	if there, err := hexists(t, args); err != nil || there == 1 {
		return 0, err
	}
	return hset(t, args)
}

func hget(t *txn, args [][]byte) (any, error) {
	r, err := t.field(args[0], args[1])
	return bulk(r.text(), err)
}

func hstrlen(t *txn, args [][]byte) (any, error) {
	r, err := t.field(args[0], args[1])
	return len(r.text()), err
}

func hexists(t *txn, args [][]byte) (any, error) {
	all, err := t.table(args[0], kindHash)
	_, there := all.find(string(args[1]))
	return boolean(there), err
}

func hmget(t *txn, args [][]byte) (any, error) {
	all, err := t.table(args[0], kindHash)
	list := make([]any, len(args)-1)
	for i, name := range args[1:] {
		if r, there := all.find(string(name)); there {
			r, err := t.loaded(args[0], r)
			if err != nil {
				return nil, err
			}
			list[i] = r.text()
			if err := t.reserve(sizeOf(list[i])); err != nil {
				return nil, err
			}
		}
	}
	return list, err
}

// hashListing makes HGETALL, HKEYS and HVALS.
func hashListing(names, values bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		all, err := t.table(args[0], kindHash)
		if err != nil {
			return nil, err
		}
		list, err := t.rows(byName(slices.Collect(all.from(0))), names, values)
		if names && values {
			return pairs(list), err
		}
		return list, err
	}
}

func hlen(t *txn, args [][]byte) (any, error) {
	all, err := t.table(args[0], kindHash)
	return all.len(), err
}

func hdel(t *txn, args [][]byte) (any, error) {
	all, err := t.table(args[0], kindHash)
	if err != nil {
		return nil, err
	}
	count, err := t.dropFields(args[0], all, args[1:])
	if err != nil {
		return nil, err
	}
	at, notes := placeOf(string(args[0])), deletions{}
	for _, field := range args[1:] {
		r, _ := all.find(string(field))
		t.noteDeletion(notes, at.part, r)
	}
	return count, t.storeDeletions(at.session, notes)
}

// dropFields removes fields from the hash of a key, and returns how many it had.
func (t *txn) dropFields(key []byte, all table, fields [][]byte) (int, error) {
	at, dropped := placeOf(string(key)), map[string]bool{}
	for some := range parts(fields, 1) {
		change := map[string]any{}
		drop := func(member, field string) {
			if change[member] == nil {
				change[member] = map[string]any{}
			}
			change[member].(map[string]any)[field] = nil
		}
		var former, rows []row
		for _, name := range some {
			r, there := all.find(string(name))
			if !there || dropped[r.name] {
				continue
			}
			stored := storedField(at, r.name)
			if drop("hash", stored); r.added != nil {
				drop("sums", stored)
			}
			if stored != r.name {
				drop("names", stored)
			}
			former = append(former, r)
			dropped[r.name], rows = true, append(rows, row{order: r.order, name: r.name})
		}
		if err := t.dropTallies(at, nil, former); err != nil {
			return 0, err
		}
		if len(rows) > 0 {
			if err := t.patch(key, change, func(p *part) { p.Hash = p.Hash.with(rows) }); err != nil {
				return 0, err
			}
		}
	}
	return len(dropped), nil
}

func hincrby(t *txn, args [][]byte) (any, error) {
	by, err := integer(args[2])
	if err != nil {
		return nil, err
	}
	key, at := args[0], placeOf(string(args[0]))
	all, err := t.writable(key, kindHash)
	if err != nil {
		return nil, err
	}
	r, _ := all.find(string(args[1]))
	if r, err = t.loaded(key, r); err != nil {
		return nil, err
	}
	n, err := total(r.value, r.added, by)
	if err == errNotInteger {
		err = redisError("ERR hash value is not an integer")
	}
	if err != nil {
		return nil, err
	}
	stored := storedField(at, r.name)
	name, mine := r.added.of(t.origin)
	if pathBytes(at, stored)+pathBytes(place{}, string(t.origin)) > session.MaxPathBytes { // the path has no room for the origin
		_, err := hset(t, [][]byte{key, args[1], strconv.AppendInt(nil, n, 10)})
		return n, err
	}
	mine += tally(by)
	change := map[string]any{"sums": map[string]tallies{stored: {name: mine}}}
	if stored != r.name {
		change["names"] = map[string]any{stored: valueOf(args[1])}
	}
	r.added = r.added.with(r.value, name, mine)
	return n, t.patch(key, change, func(p *part) { p.Hash = p.Hash.with([]row{r}) })
}

func hincrbyfloat(t *txn, args [][]byte) (any, error) {
	if _, err := addFloats(nil, args[2]); err == errNotFloat {
		return nil, err
	}
	t.reveals = true
	r, err := t.field(args[0], args[1])
	if err != nil {
		return nil, err
	}
	b, err := addFloats(r.text(), args[2])
	if err == nil {
		_, err = hset(t, [][]byte{args[0], args[1], b})
	}
	return b, err
}

func hrandfield(t *txn, args [][]byte) (any, error) {
	if len(args) > 3 || len(args) == 3 && !strings.EqualFold(string(args[2]), "WITHVALUES") {
		return nil, errSyntax
	}
	return t.drawReply(args, kindHash, len(args) == 3)
}
