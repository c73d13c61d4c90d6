package session

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/vclock"
)

// Version is a version as clients hold it. In its long form it lists all origins. In its short form it names a
// [Checkpoint], and lists only the origins that go beyond that.
type Version struct {
	Checkpoint CheckpointID // zero in the long form
	Beyond     vclock.Vector
	Seal       Seal
}

// WideVersion is the number of origins from which a version gets a checkpoint: its long form has about 500 characters.
const WideVersion = 32

// shortMark begins a short version, before the id of its checkpoint; no long one has it.
const shortMark = "~"

// Short reports whether v names a checkpoint.
func (v Version) Short() bool { return v.Checkpoint != CheckpointID{} }

// String returns the token.
func (v Version) String() string {
	token := SealedVersion(v.Beyond, v.Seal)
	if !v.Short() {
		return token
	}
	return shortMark + base64.RawURLEncoding.EncodeToString(v.Checkpoint[:]) + token
}

// MaxVersionOrigins bounds the origins that a token lists, and so the memory that reading it takes. A token with that many
// usual origins is larger than any request.
const MaxVersionOrigins = 1 << 17

// parseOrigins reads the vector of a token. That begins with the number of its origins, which is checked first.
func parseOrigins(token string) (vclock.Vector, error) {
	const countChars = 16 // have room for any varint
	if len(token) >= countChars {
		head, err := base64.RawURLEncoding.AppendDecode(make([]byte, 0, countChars), []byte(token[:countChars]))
		if count, _ := binary.Uvarint(head); err == nil && count > MaxVersionOrigins {
			return vclock.Vector{}, fmt.Errorf("version token: %d origins, at most %d: %w", count, MaxVersionOrigins, vclock.ErrTooWide)
		}
	}
	return vclock.ParseRecord(token)
}

// ParseVersion reads a token of either form. It returns an error that wraps [vclock.ErrMalformed], or [vclock.ErrTooWide] for
// more than [MaxVersionOrigins].
func ParseVersion(token string) (v Version, err error) {
	if rest, short := strings.CutPrefix(token, shortMark); short {
		n := min(base64.RawURLEncoding.EncodedLen(len(v.Checkpoint)), len(rest))
		id, err := base64.RawURLEncoding.Strict().DecodeString(rest[:n])
		if token = rest[n:]; err != nil || copy(v.Checkpoint[:], id) < len(v.Checkpoint) || !v.Short() || token == "" || token[:1] == sealMark {
			return Version{}, fmt.Errorf("checkpoint of a version: %w", vclock.ErrMalformed)
		}
	}
	if v.Beyond, v.Seal, err = ParseSealed(token); err != nil {
		return Version{}, err
	}
	return v, nil
}

// Vector returns all that the version covers, or [ErrNoCheckpoint].
func (v Version) Vector(r Reader, space string) (vclock.Vector, error) {
	if !v.Short() {
		return v.Beyond, nil
	}
	c, err := CheckpointsOf(r, space).at(v.Checkpoint)
	if err != nil {
		return vclock.Vector{}, err
	}
	return c.Held.Merge(v.Beyond), nil
}
