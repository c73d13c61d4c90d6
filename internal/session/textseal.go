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

// Seal distinguishes versions that name the same dots but have different content. That happens when a copied or restored store forks a
// feed, or when an op is permanently lost. Positions are valid only in the text that the client saw, so the base of an edit carries a
// seal. It is computed from the chain of each feed at the version, so nodes with the same feeds agree. An empty seal is not checked.
type Seal string

// sealBytes is the length of a seal's hash. It can be short, because forging a seal gains nothing.
const sealBytes = 6

// MaxHashedOrigins is the number of origins up to which a seal is the hash of the chains. The seal of a wider version is their
// sum, which follows from the sum of the settled origins and the few chains that differ.
const MaxHashedOrigins = 256

// SealOf returns the seal of a version of a session. It costs a read for each origin. A missing op is reported as damage.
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

// SealAt is [Head.Seal] for a version from a client. If an op of the version is missing, lacks names it.
func (m *Head) SealAt(r Reader, space string, at vclock.Vector) (seal Seal, lacks vclock.Dot, err error) {
	if at.Len() <= MaxHashedOrigins {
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

// settledChains returns the sum for the session's vector while an op is applied.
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

// sumChains returns the sum of the chains at a version, without that of one origin; or an op that it cannot read.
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

// HashChains is [Head.SealAt] for a version of few origins. Releases up to 0.2.0 seal all versions this way.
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

// ParseSealed reads what SealedVersion wrote. Errors are as for [ParseVersion].
func ParseSealed(token string) (vclock.Vector, Seal, error) {
	token, seal, sealed := strings.Cut(token, sealMark)
	if b, err := base64.RawURLEncoding.Strict().DecodeString(seal); sealed && (err != nil || len(b) != sealBytes) {
		return vclock.Vector{}, "", fmt.Errorf("seal of a version: %w", vclock.ErrMalformed)
	}
	at, err := parseOrigins(token)
	return at, Seal(seal), err
}
