package session

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"strings"
)

// This file has the two ways in which a copy of a message states its original. Package copies follows them after the sync.

// A resent history that does not continue a chain is stored as a new chain, a fork. The first turn of a fork has copies.
// Each copy names its original in its metadata, and a label leads from the original's chain to the fork.
const (
	// ForkLabel has the first chain of a fork's family. Its aliases are further chains that the fork has copies from.
	ForkLabel = ChainLabelPrefix + "forked_from"
	// OriginalMember has the [ItemID] of the message that a message copies. A copy of a copy names the first original.
	OriginalMember = "original"
	// AnswerMember is for a question or a tool result whose original the node lacked. It has the [ItemID] of the answer that
	// followed the original.
	AnswerMember = "original_answer"
)

// MayNameOriginal reports whether some metadata may have [OriginalMember] or [AnswerMember]. It does not decode the metadata.
func MayNameOriginal(metadata []byte) bool {
	return bytes.Contains(metadata, []byte(`"`+OriginalMember))
}

// MayRedactOriginal reports whether an op is a redaction, or may put a redacted message in the place of another one.
func MayRedactOriginal(body Body) bool {
	_, redacts := body.(Redact)
	removal, _ := body.(Remove)
	return redacts || len(removal.Survivors) > 0
}

// FamiliesOf returns the values that [ForkLabel] has for the forks of a chain: first the main value, and then the aliases.
func FamiliesOf(chain string, labels map[string]string) []string {
	if labels[ForkLabel] == "" {
		return []string{chain}
	}
	families := []string{labels[ForkLabel]}
	for n := 1; n <= MaxAliases; n++ {
		if family := labels[AliasKey(ForkLabel, n)]; family != "" {
			families = append(families, family)
		}
	}
	return families
}

// OriginalTag is a short hash of an id by which a program has named a resent message. Hearsay has the tag in its own id,
// because a clearing removes all else. The tag says nothing about a text.
type OriginalTag string

const (
	taggedMark = hearsayMark + "8" // begins the random part of the id of hearsay with a tag; no random part has that digit
	tagBytes   = 8                 // end that id
)

// TagOfMessage returns the tag for hearsay that came with the item id of a message.
func TagOfMessage(session, id string) OriginalTag { return originalTagOf(session + "\x00" + id) }

// TagOfCall returns the tag for a tool call and for its result.
func TagOfCall(callID string) OriginalTag { return originalTagOf("\x00" + callID) }

func originalTagOf(name string) OriginalTag {
	sum := sha256.Sum256([]byte(name))
	return OriginalTag(strings.ToLower(base32.StdEncoding.EncodeToString(sum[:])[:tagBytes]))
}

// Onto returns an id of the OpenAI endpoint with the mark of hearsay, and with the tag unless that is empty.
func (tag OriginalTag) Onto(id string) string {
	if tag == "" {
		return AsHearsay(id)
	}
	kind, random, _ := strings.Cut(id, "_cw")
	return kind + taggedMark + random[2:len(random)-tagBytes] + string(tag)
}

// TagIn returns the tag in the id of a message, or "".
func TagIn(id string) OriginalTag {
	const randomBytes = 14 // behind the mark, with the tag
	if !strings.HasSuffix(id[:max(len(id)-randomBytes, 0)], taggedMark) {
		return ""
	}
	return OriginalTag(id[len(id)-tagBytes:])
}
