package redisapi

import (
	"bytes"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
)

// The node puts large values into files when they are written. This file reads them back; see package large.

// Expand implements [large.Expander], so package session shows messages with their large values.
func (t *txn) Expand(id string, text []byte) ([]byte, error) {
	if t.files == nil || !large.Marked(text) {
		return text, nil
	}
	if err := t.memory.add(large.Size(text)); err != nil {
		return nil, err
	}
	whole, err := t.files.Expand(id, text)
	if errors.Is(err, large.ErrFetchFirst) {
		t.fetchFirst = err // also if a script catches the error
	}
	return whole, err
}

// blindCommands never look at the value of a string, and at that of a field only through [txn.loaded]. They read no
// other file, so listing a space is cheap, and a key whose file cannot be fetched can still be deleted or set. Any other
// command gets all values.
var blindCommands = []string{
	"exists", "touch", "type", "keys", "scan", "dbsize", "randomkey", "watch", "del", "unlink",
	"ttl", "pttl", "expiretime", "pexpiretime", "expire", "pexpire", "expireat", "pexpireat", "persist",
	"setnx", "setex", "psetex", "mset", "msetnx", "hset", "hmset", "hdel", "hlen", "hexists", "hkeys",
	"hget", "hmget", "hstrlen", "hsetnx", "hincrby", "hincrbyfloat",
}

// blind reports whether the present command does without the large values of a context. SET does unless it has GET.
func (t *txn) blind() bool {
	return t.call == "set" && !t.reveals || slices.Contains(blindCommands, t.call)
}

// contextOf returns the member [root] of a session's context with its large values. For a blind command empty strings
// stand for those, and h says so.
func (t *txn) contextOf(h *held, stored []byte) ([]byte, error) {
	if h.blank = t.blind() && large.Size(stored) > 0 && !mayHaveLargeNames(stored); h.blank {
		return large.Blank(stored), nil
	}
	return t.Expand(h.id, stored)
}

// markFiled gives the fields of a blank session that lie in files their references. stored is as for [txn.contextOf].
func (h *held) markFiled(name string, stored []byte) {
	parts, _ := partsOf(name, stored)
	for member, p := range parts {
		var filed []row
		for r := range p.Hash.from(0) {
			if large.Size(r.value) > 0 {
				r.value, r.filed = large.Blank(r.value), r.value
				filed, h.size = append(filed, r), h.size+len(r.filed)
			}
		}
		if len(filed) > 0 {
			h.parts[member].Hash = h.parts[member].Hash.with(filed)
		}
	}
}

// loaded returns a field of the hash at a key with its value, which it reads from its file if need be.
func (t *txn) loaded(key []byte, r row) (row, error) {
	if r.filed == nil {
		return r, nil
	}
	h, err := t.hold(placeOf(string(key)).session)
	if err != nil {
		return row{}, err
	}
	r.value, err = t.Expand(h.id, r.filed)
	r.filed = nil
	return r, err
}

// mayHaveLargeNames reports whether the name of a key or of a field may lie in a file. Every command needs those.
func mayHaveLargeNames(stored []byte) bool {
	return slices.ContainsFunc([]string{`"key":"\u0010`, `"bytes":`, `"names":`}, func(member string) bool {
		return bytes.Contains(stored, []byte(member))
	})
}

// largeArg is the size above which an argument counts with its copies: as JSON, and in the patch that is written.
const largeArg = 1 << 20

// argMemory estimates the memory that an argument of so many bytes takes until its command has ended.
func argMemory(size int) int {
	if size > largeArg {
		size *= 3
	}
	return valueBytes + size
}

// compactValueOf is [valueOf] for a string or a field, which need not be found by its JSON.
func compactValueOf(b []byte) any {
	if mostlyControl(b) {
		return []any{"base64", b}
	}
	return valueOf(b)
}

// mostlyControl reports whether a long value would take more room as text than in base64: JSON writes a control
// character with six bytes.
func mostlyControl(b []byte) bool {
	if len(b) <= partBytes {
		return false
	}
	controls := 0
	for _, c := range b {
		if c < ' ' && c != '\n' && c != '\r' && c != '\t' {
			controls++
		}
	}
	return 5*controls > len(b)/3
}
