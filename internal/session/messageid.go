package session

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/vclock"
)

// MessageID returns the id of the message that op puts, or "" for other ops. That is the explicit id, else the [KeyedID], else the
// op's dot. So a retry at two nodes is one message. If a client gives neither id nor key, its node sets an explicit id; see [OwnID].
func MessageID(op *Op) string {
	put, ok := op.Body.(Put)
	switch {
	case !ok:
		return ""
	case put.ID != "":
		return put.ID
	case op.Key != "":
		return KeyedID(op.Session, op.Key, op.KeyIndex)
	}
	return op.Dot.String()
}

// keyedPrefix begins the ids of messages that were appended under an
// idempotency key.
const keyedPrefix = "k~"

// KeyedID returns the id of the message at an index of an append with an idempotency key. The id depends on the stored name of the session.
func KeyedID(session, key string, index uint32) string {
	b := PackText(PackText(make([]byte, 0, 128), session), key)
	sum := sha256.Sum256(binary.AppendUvarint(b, uint64(index)))
	return keyedPrefix + string(bytes.TrimRight(lowerBase32.AppendEncode(b[:0], sum[:16]), "="))
}

var lowerBase32 = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567")

// OwnID returns the id that a node generates for a message: the op's dot and a checksum of its salt, time and content. Two copies
// of a node's memory can use a dot twice, and even draw the same salt. The checksum keeps their ids apart. If the dot leaves no room
// for the checksum, OwnID returns "" and the dot alone is the id.
func OwnID(op *Op) string {
	put, ok := op.Body.(Put)
	if !ok {
		return ""
	}
	b := PackText(PackText(PackStamp(make([]byte, 0, 128), op.Made()), op.Session), put.Role)
	h := sha256.New()
	h.Write(b)
	if op.Salt != (Salt{}) { // every release gives an op without a salt the same id when it writes the op again
		h.Write(append(b[:0], op.Salt[:]...))
	}
	for _, part := range [][]byte{put.Content, put.ToolCalls, put.Metadata, put.More} {
		h.Write(binary.AppendUvarint(b[:0], uint64(len(part))))
		h.Write(part)
	}
	var check [8]byte
	lowerBase32.Encode(check[:], h.Sum(b[:0])[:5])
	id := op.Dot.String() + ownMark + string(check[:ownCheck])
	if !ValidName(id) {
		return ""
	}
	return id
}

const (
	ownMark  = "-" // precedes the checksum of an [OwnID]
	ownCheck = 6   // length of the checksum
)

// OwnDot returns the dot of an id that is an [OwnID] or a plain dot.
func OwnDot(id string) (vclock.Dot, bool) {
	if i := len(id) - ownCheck - len(ownMark); i > 0 && id[i:i+len(ownMark)] == ownMark {
		if dot, err := vclock.ParseDot(id[:i]); err == nil {
			return dot, true
		}
	}
	dot, err := vclock.ParseDot(id)
	return dot, err == nil
}

// againPrefix begins each [KeyAgain].
const againPrefix = "again:"

// KeyAgain returns an idempotency key for an op without one that is written again under another dot. All nodes derive the same key, so
// the op counts once. An emptied op gets no key.
func KeyAgain(op *Op) (string, error) {
	if _, emptied := op.Body.(Erased); emptied {
		return "", nil
	}
	b, err := op.Append(nil)
	if err != nil {
		return "", fmt.Errorf("encode op %v, which is to be made again: %w", op.Dot, err)
	}
	sum := sha256.Sum256(b)
	return againPrefix + op.Dot.String() + ":" + hex.EncodeToString(sum[:8]), nil
}

// ClientKey is the idempotency key that a client gave; empty if it gave none.
func (op *Op) ClientKey() string {
	if strings.HasPrefix(op.Key, againPrefix) {
		return ""
	}
	if rest, reused := strings.CutPrefix(op.Key, reusedPrefix); reused {
		_, key, _ := strings.Cut(rest, ":")
		return key
	}
	return op.Key
}
