package redisapi

import (
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/session"
)

// fields lists a hash, by field.
func (t *txn) fields(key []byte) (map[string][]byte, error) {
	_, p, err := t.get(key, kindHash)
	if err != nil || p == nil {
		return nil, err
	}
	all := map[string][]byte{}
	for name, v := range p.Hash {
		all[name] = sum(v, p.Sums[name])
	}
	for name, added := range p.Sums {
		if _, there := all[name]; !there && len(added) > 0 {
			all[name] = sum(nil, added)
		}
	}
	return all, nil
}

// field is one of a hash; nil if there is none.
func (p *part) field(name []byte) []byte {
	if p == nil {
		return nil
	}
	return sum(p.Hash[string(name)], p.Sums[string(name)])
}

func hset(t *txn, args [][]byte) (any, error) {
	if len(args)%2 != 1 {
		return nil, errArity("hset")
	}
	_, p, err := t.get(args[0], kindHash)
	if err != nil {
		return nil, err
	}
	var sums map[string]tallies
	if p != nil {
		sums = p.Sums
	}
	fresh, known := 0, map[string]bool{}
	for i := 1; i < len(args); i += 2 {
		if !utf8.Valid(args[i]) {
			return nil, errText
		}
		if !known[string(args[i])] && p.field(args[i]) == nil {
			fresh++
		}
		known[string(args[i])] = true
	}
	for some := range parts(args[1:], 2) {
		hash := map[string]any{}
		for i := 0; i < len(some); i += 2 {
			hash[string(some[i])] = setAfter(some[i+1], sums[string(some[i])])
		}
		if err := t.patch(args[0], map[string]any{"hash": hash}); err != nil {
			return nil, err
		}
	}
	return fresh, nil
}

func hmset(t *txn, args [][]byte) (any, error) {
	_, err := hset(t, args)
	return "OK", err
}

func hsetnx(t *txn, args [][]byte) (any, error) {
	_, p, err := t.get(args[0], kindHash)
	if err != nil || p.field(args[1]) != nil {
		return 0, err
	}
	return hset(t, args)
}

func hget(t *txn, args [][]byte) (any, error) {
	_, p, err := t.get(args[0], kindHash)
	return bulk(p.field(args[1]), err)
}

func hmget(t *txn, args [][]byte) (any, error) {
	_, p, err := t.get(args[0], kindHash)
	list := make([]any, len(args)-1)
	for i, name := range args[1:] {
		if b := p.field(name); b != nil {
			if err := t.reserve(sizeOf(b)); err != nil {
				return nil, err
			}
			list[i] = b
		}
	}
	return list, err
}

// listing makes HGETALL, HKEYS and HVALS.
func listing(names, values bool) command {
	return func(t *txn, args [][]byte) (any, error) {
		all, err := t.fields(args[0])
		list := []any{}
		for _, name := range slices.Sorted(maps.Keys(all)) {
			if names {
				list = append(list, []byte(name))
			}
			if values {
				list = append(list, all[name])
			}
		}
		if names && values {
			return pairs(list), err
		}
		return list, err
	}
}

func hlen(t *txn, args [][]byte) (any, error) {
	all, err := t.fields(args[0])
	return len(all), err
}

func hexists(t *txn, args [][]byte) (any, error) {
	_, p, err := t.get(args[0], kindHash)
	return boolean(p.field(args[1]) != nil), err
}

func hdel(t *txn, args [][]byte) (any, error) {
	all, err := t.fields(args[0])
	if err != nil {
		return nil, err
	}
	n := 0
	for some := range parts(args[1:], 1) {
		gone := map[string]any{}
		for _, name := range some {
			if all[string(name)] != nil {
				gone[string(name)] = nil
				delete(all, string(name))
			}
		}
		if n += len(gone); len(gone) > 0 {
			if err := t.patch(args[0], map[string]any{"hash": gone, "sums": gone}); err != nil {
				return nil, err
			}
		}
	}
	return n, nil
}

func hincrby(t *txn, args [][]byte) (any, error) {
	by, err := integer(args[2])
	if err != nil {
		return nil, err
	}
	if !utf8.Valid(args[1]) {
		return nil, errText
	}
	_, p, err := t.get(args[0], kindHash)
	if err != nil {
		return nil, err
	}
	if p == nil {
		p = &part{}
	}
	name := string(args[1])
	n, err := total(p.Hash[name], p.Sums[name], by)
	if err != nil {
		return nil, err
	}
	added := tallies{t.origin: p.Sums[name][t.origin] + tally(by)}
	return n, t.patch(args[0], map[string]any{"sums": map[string]tallies{name: added}})
}

// Sets.

func (t *txn) elements(key []byte) (elements, error) {
	_, p, err := t.get(key, kindSet)
	if p == nil {
		return nil, err
	}
	return p.Set, err
}

// change makes SADD and SREM.
func change(kind session.ChangeKind) command {
	return func(t *txn, args [][]byte) (any, error) {
		all, err := t.elements(args[0])
		if err != nil {
			return nil, err
		}
		n, known := 0, map[string]bool{}
		for some := range parts(args[1:], 1) {
			list := elements{}
			for _, v := range some {
				_, there := all[string(v)]
				if there == (kind == session.SetRemove) && !known[string(v)] {
					list[string(v)] = encode(valueOf(v))
				}
				known[string(v)] = true
			}
			if n += len(list); len(list) > 0 {
				if err := t.adjust(args[0], kind, list); err != nil {
					return nil, err
				}
			}
		}
		return n, nil
	}
}

func smembers(t *txn, args [][]byte) (any, error) {
	all, err := t.elements(args[0])
	list := members{}
	for _, v := range slices.Sorted(maps.Keys(all)) {
		list = append(list, []byte(v))
	}
	return list, err
}

func sismember(t *txn, args [][]byte) (any, error) {
	all, err := t.elements(args[0])
	_, there := all[string(args[1])]
	return boolean(there), err
}

func scard(t *txn, args [][]byte) (any, error) {
	all, err := t.elements(args[0])
	return len(all), err
}
