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

// An idempotency key is used again when an import brings cleared content back, or when the id of a message is free after an
// expiry. Releases before 0.9.0 let clients use any key again after a clearing. Each use is stored under a key of its own, so
// the merge never takes a new write for a retry of a removed one.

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

// KeyUse is the latest use of a client's idempotency key.
type KeyUse struct {
	Commands []KeyedCommand // in the order of arrival; empty if the key is unused. See [KeyedCommand.InStub]

	given string // the client's key
	uses  int
}

// Key returns the key under which the commands are stored.
func (u KeyUse) Key() string { return keyOfUse(u.given, max(u.uses-1, 0)) }

// NextKey returns the key under which a further use is to be stored.
func (u KeyUse) NextKey() string { return keyOfUse(u.given, u.uses) }

// Attempts returns the first op of each command.
func (u KeyUse) Attempts() (dots []vclock.Dot) {
	for _, c := range u.Commands {
		dots = append(dots, c.First)
	}
	return dots
}

// LatestUse returns the latest use of a command's key, in whichever of its forms the key is known.
func (rd *Source) LatestUse(cmd *Command) (use KeyUse, err error) {
	for _, key := range IdempotencyKeys(cmd) {
		use, err = rd.latestUse(key)
		if err != nil || len(use.Commands) > 0 {
			break
		}
	}
	return use, err
}

// ImportKey returns the key under which an imported op is known. If the op was cleared, it returns the key under which the op
// is to be written again.
func (rd *Source) ImportKey(key string) (string, error) {
	if rd.Head == nil || !rd.Head.WasCleared() {
		return key, nil
	}
	use, err := rd.latestUse(key)
	cleared, unread := rd.Cleared()
	if slices.ContainsFunc(use.Attempts(), cleared.Reset.Covers) {
		return use.NextKey(), cmp.Or(err, unread)
	}
	return use.Key(), cmp.Or(err, unread)
}

// latestUse finds the latest use of a key by a binary search.
func (rd *Source) latestUse(key string) (latest KeyUse, err error) {
	latest.given = key
	unused := func(use int) bool {
		known, unread := rd.commandsOfUse(key, use)
		err = cmp.Or(err, unread)
		if len(known) > 0 && use >= latest.uses {
			latest.uses, latest.Commands = use+1, known
		}
		return len(known) == 0
	}
	bound := 0
	for !unused(bound) {
		bound = 2*bound + 1
	}
	sort.Search(bound, unused)
	return latest, err
}

// commandsOfUse returns the commands of one use of a key, without the ops of a stub; see [KeyedCommand.InStub].
func (rd *Source) commandsOfUse(key string, use int) ([]KeyedCommand, error) {
	known, s, err := rd.Head.findKey(rd.Reader, rd.Space, rd.Session, keyOfUse(key, use))
	if s == nil {
		return known, err
	}
	return []KeyedCommand{{First: s.Dot(0)}}, nil
}
