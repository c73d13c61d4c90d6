package session

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/vclock"
)

// Seal tells apart versions that name the same ops where these have other
// content: at a node whose feed forked (a copied or restored store that cannot
// tell), or after an op that was lost for good. Places in a text mean something
// only in the text that the client saw, so what clients of texts give back as
// base carries one. It is the same at every node that holds the same feeds: it
// is made of the chain of each feed at the version. The empty seal is that of a
// version that came without one, and is not checked.
type Seal string

// sealBytes of the hash are in a seal. Nobody gains by forging one.
const sealBytes = 6

// MostHashed is the number of origins up to which a seal is the hash of the chains. The seal of a wider version is their
// sum, which follows from the sum of the settled origins and the few chains that differ.
const MostHashed = 256

// SealOf gives the seal of a version of a session. It costs a read for each
// origin. A version that names ops that are not held is a damaged record.
func SealOf(r Reader, space string, at vclock.Vector) (Seal, error) {
	return new(Head).Seal(r, space, at)
}

// Seal is [SealOf] without the reads for settled origins.
func (m *Head) Seal(r Reader, space string, at vclock.Vector) (Seal, error) {
	seal, lacks, err := m.SealAt(r, space, at)
	if err == nil && lacks != (vclock.Dot{}) {
		err = MissingError(OpKey(space, lacks.Origin, lacks.Seq))
	}
	return seal, err
}

// SealAt is seal for a version that a client gave. It names an op of it that
// is not held, if there is one.
func (m *Head) SealAt(r Reader, space string, at vclock.Vector) (seal Seal, lacks vclock.Dot, err error) {
	if at.Len() <= MostHashed {
		return HashChains(r, space, at)
	}
	sum, lacks, err := m.sumChains(r, space, at, "")
	if err != nil || lacks != (vclock.Dot{}) {
		return "", lacks, err
	}
	return Seal(base64.RawURLEncoding.EncodeToString(binary.LittleEndian.AppendUint64(nil, sum)[:sealBytes])), lacks, nil
}

// chainSum is the XOR of the first bytes of the chains at a vector. The zero value says that the sum is not known.
type chainSum struct {
	sum    uint64
	except vclock.Origin // left out: the record of its op was not stored yet
}

// settledChains gives the sum for the session's vector while an op is applied.
func (m *Head) settledChains(r Reader, op *Op) (chainSum, error) {
	sum, lacks, err := m.sumChains(r, op.Space, m.Vector, op.Dot.Origin)
	if err != nil && !errors.Is(err, ErrCorrupt) {
		return chainSum{}, err
	}
	if lacks != (vclock.Dot{}) { // the op does not need that record; the next seal reads it, and has it repaired
		return chainSum{}, nil
	}
	return chainSum{sum, op.Dot.Origin}, nil
}

// sumChains gives the sum of the chains at a version, without that of one origin; or an op that it cannot read.
func (m *Head) sumChains(r Reader, space string, at vclock.Vector, except vclock.Origin) (sum uint64, lacks vclock.Dot, err error) {
	var from settled
	if m != nil && m.wide.is() && m.wide.settled.chains != (chainSum{}) {
		from = *m.wide.settled
	}
	differing := at.Beyond(from.vector).Merge(from.vector.Beyond(at)).
		With(vclock.Dot{Origin: except, Seq: 1}).With(vclock.Dot{Origin: from.chains.except, Seq: 1})
	var dots []vclock.Dot // whose chains go out of the sum, or into it
	for o := range differing.All() {
		if seq := from.vector.At(o); seq > 0 && o != from.chains.except {
			dots = append(dots, vclock.Dot{Origin: o, Seq: seq})
		}
		if seq := at.At(o); seq > 0 && o != except {
			dots = append(dots, vclock.Dot{Origin: o, Seq: seq})
		}
	}
	sum = from.chains.sum
	for _, dot := range dots {
		rec, ok, err := RecordAt(r, space, dot)
		if rec.InGap() {
			err = AwayError(space, dot)
		}
		if err != nil || !ok {
			return 0, dot, err
		}
		sum ^= binary.LittleEndian.Uint64(rec.Chain[:])
	}
	return sum, vclock.Dot{}, nil
}

// HashChains is sealAt for a version of few origins. Releases up to 0.2.0 seal all versions this way.
func HashChains(r Reader, space string, at vclock.Vector) (seal Seal, lacks vclock.Dot, err error) {
	h := sha256.New()
	for origin, seq := range at.All() {
		dot := vclock.Dot{Origin: origin, Seq: seq}
		rec, ok, err := RecordAt(r, space, dot)
		if rec.InGap() {
			err = AwayError(space, dot)
		}
		if err != nil || !ok {
			return "", dot, err
		}
		h.Write(rec.Chain[:])
	}
	var sum [sha256.Size]byte
	return Seal(base64.RawURLEncoding.EncodeToString(h.Sum(sum[:0])[:sealBytes])), vclock.Dot{}, nil
}

// sealMark stands between a version and its seal; no version token has it.
const sealMark = "."

// SealedVersion writes a version with its seal, if there is one.
func SealedVersion(at vclock.Vector, s Seal) string {
	if s == "" {
		return at.String()
	}
	return at.String() + sealMark + string(s)
}

// ParseSealed reads what SealedVersion wrote. Errors are as for [vclock.Parse].
func ParseSealed(token string) (vclock.Vector, Seal, error) {
	token, seal, sealed := strings.Cut(token, sealMark)
	if b, err := base64.RawURLEncoding.Strict().DecodeString(seal); sealed && (err != nil || len(b) != sealBytes) {
		return vclock.Vector{}, "", fmt.Errorf("seal of a version: %w", vclock.ErrMalformed)
	}
	at, err := vclock.Parse(token)
	return at, Seal(seal), err
}
