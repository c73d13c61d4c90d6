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

// KeyedID gives the id of a message that was appended under an idempotency key as the
// index-th of its call. A node may store the session under another name: then the id is
// another one, too.
func KeyedID(session, key string, index uint32) string { return KeyedMessageID(session, key, index) }

var lowerBase32 = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567")

// OwnID is the id that a node gives to the message of an op of its own: the op's dot and
// a check of when and what it says. Two copies of one node's storage give the same
// number to different messages, and each of them has its own id all the same. It is
// empty, as the dot alone is the id, if the dot leaves no room for it.
func OwnID(op *Op) string {
	put, ok := op.Body.(Put)
	if !ok {
		return ""
	}
	b := PackText(PackText(PackStamp(make([]byte, 0, 128), op.Made()), op.Session), put.Role)
	h := sha256.New()
	h.Write(b)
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
	ownMark  = "-" // before the check of an [OwnID]
	ownCheck = 6   // letters of it
)

// OwnDot gives the dot that begins an [OwnID], or is the id.
func OwnDot(id string) (vclock.Dot, bool) {
	if i := len(id) - ownCheck - len(ownMark); i > 0 && id[i:i+len(ownMark)] == ownMark {
		if dot, err := vclock.ParseDot(id[:i]); err == nil {
			return dot, true
		}
	}
	dot, err := vclock.ParseDot(id)
	return dot, err == nil
}

// againPrefix begins the idempotency keys of ops that were made again, under another
// dot, and had none.
const againPrefix = "again:"

// KeyAgain is the idempotency key of an op that has none and is made again: whoever
// makes the same op again does so under the same key, and it counts once. An op that
// was emptied gets none.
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
	return op.Key
}

// keyedPrefix begins the ids of messages that were appended under an
// idempotency key.
const keyedPrefix = "k~"

// MessageID is the id of the message that op puts: the explicit one; with an
// idempotency key a hash of session, key and index, so that the same retry at
// two nodes is one message; else the op's dot. Without a Put it is empty. Where a
// client gives neither id nor key, its node makes an explicit one; see [OwnID].
func MessageID(op *Op) string {
	put, ok := op.Body.(Put)
	switch {
	case !ok:
		return ""
	case put.ID != "":
		return put.ID
	case op.Key != "":
		return KeyedMessageID(op.Session, op.Key, op.KeyIndex)
	}
	return op.Dot.String()
}

func KeyedMessageID(session, key string, index uint32) string {
	b := PackText(PackText(make([]byte, 0, 128), session), key)
	sum := sha256.Sum256(binary.AppendUvarint(b, uint64(index)))
	return keyedPrefix + string(bytes.TrimRight(lowerBase32.AppendEncode(b[:0], sum[:16]), "="))
}
