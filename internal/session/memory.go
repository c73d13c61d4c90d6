package session

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
)

// A message that is pinned for its person is copied into a session of her own; see package memories. This file has what the
// merge needs of that.
//
// Any token that opens a session can give it the label "user". That label leads to her memories, so an op says whether its
// token was entitled to name any person: [Op].Vouches.

// MemoryPrefix begins the name of each session that has the memories of a person.
const MemoryPrefix = "causeway.memory."

// sourcePrefix begins the keys of the labels by which a session finds the memories of its messages.
const sourcePrefix = "source."

// MemorySession returns the name of the session that has the memories of a person.
func MemorySession(person string) string {
	hash := LabelHash(UserLabel + "=" + person)
	return MemoryPrefix + hex.EncodeToString(hash[:])
}

// HoldsMemories reports whether a stored session has the memories of a person.
func HoldsMemories(id string) bool {
	return strings.HasPrefix(strings.TrimPrefix(id, generationOpen), MemoryPrefix)
}

// SourceKey returns the key of the label that a session of memories has for each stored session from which they come.
func SourceKey(id string) string {
	hash := LabelHash(id)
	return sourcePrefix + hex.EncodeToString(hash[:8])
}

// SourceValue is the value of each label with a [SourceKey].
const SourceValue = "yes"

// IsSourceKey reports whether a key is a [SourceKey].
func IsSourceKey(key string) bool { return strings.HasPrefix(key, sourcePrefix) }

// MemoriesFrom lists the sessions that may have memories of a session's messages.
func MemoriesFrom(r Reader, space, id string) (holders []string, _ error) {
	prefix := LabelPrefix(space, LabelHash(SourceKey(id)+"="+SourceValue))
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("list the memories from session %s: %w", id, err)
		}
		if holder := string(e.Key[len(prefix):]); HoldsMemories(holder) {
			holders = append(holders, holder)
		}
	}
	return holders, nil
}

// NamesSomebody reports whether an op with this body writes the name of a person into the labels.
func NamesSomebody(body Body) bool {
	labels, _, _ := LabelsOf(body)
	return len(labels) > 0 && slices.ContainsFunc(SortedKeys(labels), func(key string) bool { return MainKey(key) == UserLabel })
}
