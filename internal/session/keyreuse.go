package session

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"sort"
	"strconv"

	"github.com/causeway-sync/causeway/vclock"
)

// A client may use an idempotency key again after a clearing. Each use is stored under a key of its own, so the merge never
// takes a new write for a retry of a removed one.

// reusedPrefix begins the stored key of each use but the first. No HTTP header has a control character.
const reusedPrefix = "\x01"

// keyOfUse returns the stored key of one use of a client's key, counted from 0.
func keyOfUse(key string, use int) string {
	if use == 0 {
		return key
	}
	prefix := reusedPrefix + strconv.Itoa(use) + ":"
	if len(prefix)+len(key) > MaxKeyBytes {
		return fmt.Sprintf("%s%x", prefix, sha256.Sum256([]byte(key)))
	}
	return prefix + key
}

// StoredKey returns the key under which a request is known, or is to be written.
func (rd *Source) StoredKey(key string, request Digest) (string, error) {
	if key == "" || rd.Head == nil || !rd.Head.WasCleared() {
		return key, nil
	}
	uses, last, err := rd.usesOf(key)
	if uses == 0 || err != nil {
		return key, err
	}
	cleared, err := rd.Cleared()
	if slices.ContainsFunc(last, func(c KeyedCommand) bool {
		return cleared.Reset.Covers(c.First) || cleared.Seen.Covers(c.First) && !c.InStub() && c.Request != request
	}) {
		return keyOfUse(key, uses), err
	}
	return keyOfUse(key, uses-1), err
}

// ClearedSince reports whether the latest use of a key was for this request, and a clearing has seen that use.
func (rd *Source) ClearedSince(key string, request Digest) (bool, error) {
	if key == "" || rd.Head == nil || !rd.Head.WasCleared() {
		return false, nil
	}
	_, last, err := rd.usesOf(key)
	cleared, unread := rd.Cleared()
	return slices.ContainsFunc(last, func(c KeyedCommand) bool { return c.Request == request && cleared.Seen.Covers(c.First) }), cmp.Or(err, unread)
}

// usesOf counts the uses of a key by a binary search, and returns the commands of the last one.
func (rd *Source) usesOf(key string) (uses int, last []KeyedCommand, err error) {
	unused := func(use int) bool {
		known, unread := rd.commandsOfUse(key, use)
		if err = cmp.Or(err, unread); len(known) > 0 && use >= uses {
			uses, last = use+1, known
		}
		return len(known) == 0
	}
	bound := 0
	for !unused(bound) {
		bound = 2*bound + 1
	}
	sort.Search(bound, unused)
	return uses, last, err
}

// commandsOfUse returns the commands of one use of a key, without the ops of a stub; see [KeyedCommand.InStub].
func (rd *Source) commandsOfUse(key string, use int) ([]KeyedCommand, error) {
	known, s, err := rd.Head.findKey(rd.Reader, rd.Space, rd.Session, keyOfUse(key, use))
	if s == nil {
		return known, err
	}
	return []KeyedCommand{{First: s.Dot(0)}}, nil
}

// UseStoredKeys replaces the idempotency keys of a command by their [Source.StoredKey].
func (rd *Source) UseStoredKeys(cmd *Command) (err error) {
	if cmd.Key, err = rd.StoredKey(cmd.Key, cmd.Request); err == nil {
		cmd.KeyToo, err = rd.StoredKey(cmd.KeyToo, cmd.Request)
	}
	return err
}

// maxUsesSearched bounds how many uses of a key [Source.LastUseFor] reads.
const maxUsesSearched = 64

// LastUseFor finds the latest use of a command's key for the same request. It returns the stored key, or "" if there is no
// such use, and the first op of each attempt in the order of arrival. A use in a stub may be for any request, so it counts.
// [Head.CommandsAt] settles that.
func (rd *Source) LastUseFor(cmd *Command) (stored string, attempts []vclock.Dot, _ error) {
	if cmd.Key == "" {
		return "", nil, nil
	}
	uses, _, err := rd.usesOf(cmd.Key)
	if err != nil {
		return "", nil, err
	}
	for back := range min(uses, maxUsesSearched) {
		stored = keyOfUse(cmd.Key, uses-1-back)
		known, err := rd.commandsOfUse(cmd.Key, uses-1-back)
		for _, c := range known {
			if c.InStub() || c.Request == cmd.Request {
				attempts = append(attempts, c.First)
			}
		}
		if err != nil || len(attempts) > 0 {
			return stored, attempts, err
		}
	}
	return "", nil, nil
}
