package redisapi

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/timesync"
)

// root is the member of a session's context that holds the parts.
const root = session.KeysMember

// part is what the context of a session says of one key.
type part struct {
	Key       string
	String    json.RawMessage
	Added     *counter // to the string
	Hash, Set table
	List      bool  // elements were pushed through this key
	Apart     bool  // the key has held a value beside the session's messages, so it does not stand for them
	Until     int64 // the key's own deadline in milliseconds; 0: that of the session
	Lapsed    int64 // a deadline that a node has seen come. It counts only if it is Until
	Lock      int64 // the [lockMark] of the value with which the key was taken as a lock; 0: it was not

	// Doubted is the last deadline that the key got while the clocks disagreed. It counts only if it is for Until, because a
	// concurrent write or an earlier release may change Until alone.
	Doubted timesync.Deadline
}

// deadline returns the key's own deadline. p may be nil.
func (p *part) deadline() timesync.Deadline {
	switch {
	case p == nil:
		return timesync.Deadline{}
	case p.Doubted.At == p.Until:
		return p.Doubted
	}
	return timesync.Deadline{At: p.Until}
}

// storedPart is a part as the context has it.
type storedPart struct {
	Key    string                     `json:"key"`   // where the name of the session does not tell it
	Bytes  json.RawMessage            `json:"bytes"` // the key, if it is empty or no UTF-8
	String json.RawMessage            `json:"string"`
	Added  tallies                    `json:"added"`
	Hash   map[string]json.RawMessage `json:"hash"`
	Sums   map[string]tallies         `json:"sums"`  // were added to fields of the hash
	Names  map[string]json.RawMessage `json:"names"` // of fields that are stored under an alias
	Set    []json.RawMessage          `json:"set"`
	List   bool                       `json:"list"`
	Apart  bool                       `json:"apart"`
	Until  tally                      `json:"until"`
	Lapsed tally                      `json:"lapsed"`
	Lock   tally                      `json:"lock"`
	Doubt  [3]tally                   `json:"doubt"` // the fields of [part.Doubted], as one leaf

	Notes deletions `json:"notes"` // only in the member [deleted]
}

// partsOf reads the member [root] of a session's context.
func partsOf(name string, context json.RawMessage) (map[string]*part, deletions) {
	var stored map[string]storedPart
	_ = json.Unmarshal(context, &stored) // what people wrote there by hand is none of ours
	notes := stored[deleted].Notes
	delete(stored, deleted)
	taken := takenBy(notes)
	all := make(map[string]*part, len(stored))
	for member, s := range stored {
		p := &part{Key: s.Key, String: s.String, Added: newCounter(s.String, s.Added, taken), List: s.List, Apart: s.Apart, Until: int64(s.Until)}
		p.Lock, p.Lapsed = int64(s.Lock), int64(s.Lapsed)
		p.Doubted = timesync.Deadline{At: int64(s.Doubt[0]), Set: int64(s.Doubt[1]), Doubt: int64(s.Doubt[2])}
		if s.Bytes != nil {
			p.Key = string(bytesOf(s.Bytes))
		} else if member == own && p.Key == "" {
			p.Key = name
		}
		var fields, members []row
		for _, names := range [][]string{slices.Collect(maps.Keys(s.Hash)), slices.Collect(maps.Keys(s.Sums))} {
			for _, stored := range names {
				field := stored
				if long := s.Names[stored]; long != nil {
					field = string(bytesOf(long))
				}
				value := s.Hash[stored]
				fields = append(fields, row{order: orderOf(field), name: field, value: value, added: newCounter(value, s.Sums[stored], taken)})
			}
		}
		for _, v := range s.Set {
			text := string(bytesOf(v))
			members = append(members, row{order: orderOf(text), name: text, value: v})
		}
		if len(fields) > 0 {
			p.Hash = p.Hash.with(fields)
		}
		if len(members) > 0 {
			p.Set = p.Set.with(members)
		}
		all[member] = p
	}
	return all, notes
}

// kinds of keys, as TYPE names them.
const (
	kindNone   = "none"
	kindString = "string"
	kindHash   = "hash"
	kindSet    = "set"
	kindList   = "list"
)

// kind is that of the value in the context. A list is not in the context: see [txn.kindOf].
func (p *part) kind() string {
	switch {
	case p == nil:
		return kindNone
	case p.String != nil || p.Added != nil:
		return kindString
	case p.Hash.len() > 0:
		return kindHash
	case p.Set.len() > 0:
		return kindSet
	}
	return kindNone
}

const aliasPrefix = "field-sha256:"

// storedField returns the name of a field in the context. It is an alias if the field cannot be part of a path.
func storedField(at place, field string) string {
	if utf8.ValidString(field) && pathBytes(at, field) <= session.MaxPathBytes && !strings.HasPrefix(field, aliasPrefix) {
		return field
	}
	sum := sha256.Sum256([]byte(field))
	return aliasPrefix + hex.EncodeToString(sum[:])
}

// pathBytes is the length of the JSON pointer to a field.
func pathBytes(at place, field string) int {
	return len("/"+root+"/"+at.part+"/hash/") + len(field) + strings.Count(field, "/") + strings.Count(field, "~")
}

// patch changes what the context says of a key; members that are nil are removed. after does the same to
// the part in memory. If after is nil, the session is read again.
func (t *txn) patch(key []byte, change map[string]any, after func(*part)) error {
	return t.writePatch(key, patchOf(key, change), after)
}

// patchOf returns the patch of the context that makes a change to a key.
func patchOf(key []byte, change map[string]any) session.PatchContext {
	at := placeOf(string(key))
	if !at.named(key) {
		change["key"] = string(key)
		if len(key) == 0 || !utf8.Valid(key) {
			change["bytes"] = valueOf(key)
		}
	}
	return session.PatchContext{Patch: encode(map[string]any{root: map[string]any{at.part: change}})}
}

// writePatch is [txn.patch] for what [patchOf] has returned.
func (t *txn) writePatch(key []byte, do session.PatchContext, after func(*part)) error {
	at := placeOf(string(key))
	if after == nil {
		return t.write(at.session, do, nil)
	}
	return t.write(at.session, do, func(h *held) {
		h.size += len(do.Patch)
		after(h.change(at.part, string(key)))
	})
}

// change gives a part for a change, which others do not see.
func (h *held) change(name, key string) *part {
	var p part
	if old := h.parts[name]; old != nil {
		p = *old
	}
	p.Key, h.parts = key, maps.Clone(h.parts)
	h.parts[name] = &p
	return &p
}

// adjust adds members to the set of a key, or takes them out.
func (t *txn) adjust(key []byte, kind session.ChangeKind, members []row) error {
	at := placeOf(string(key))
	h, err := t.hold(at.session)
	if err != nil {
		return err
	}
	p := h.parts[at.part]
	if !at.named(key) && p.kind() != kindSet {
		if err := t.patch(key, map[string]any{}, nil); err != nil {
			return err
		}
	}
	var do session.AdjustContext
	size := 0
	for i, r := range members {
		do.Changes = append(do.Changes, session.Adjustment{Kind: kind, Value: r.value, Path: "/" + root + "/" + at.part + "/set"})
		size += len(r.value)
		if kind == session.SetRemove {
			members[i].value = nil
		}
	}
	if kind == session.SetRemove && len(members) == p.Set.len() {
		return t.write(at.session, do, nil) // an empty set leaves the context, and so may what holds it
	}
	return t.write(at.session, do, func(h *held) {
		p := h.change(at.part, string(key))
		p.Set, h.size = p.Set.with(members), h.size+size
	})
}
