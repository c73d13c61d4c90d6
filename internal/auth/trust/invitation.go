package trust

import (
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"
)

// Errors of invitations.
var (
	// ErrNoInvitation says that a line is something else.
	ErrNoInvitation = errors.New("this is no invitation")
	// ErrMistyped says that a line was an invitation and has changed, or is cut off.
	ErrMistyped = errors.New("the invitation is mistyped or incomplete")
	// ErrNewer says that a later version made the invitation.
	ErrNewer = errors.New("the invitation needs a later version of causeway")
)

// MaxCores is how many addresses an invitation has at most.
const MaxCores = 16

// Sizes in an invitation.
const (
	rootBytes      = 16 // of the fingerprint of the root's certificate
	idBytes        = 8
	secretBytes    = 16
	maxAddress     = 255
	invitationMark = "cwi_"

	// The first byte says what is invited, and how the rest is to be read.
	kindEdge = 1
	kindCore = 2
)

// Invitation lets nodes into a cluster. Whoever has the line can join.
type Invitation struct {
	Root   [rootBytes]byte // of the cluster, see [Invitation.Of]
	ID     [idBytes]byte
	Secret [secretBytes]byte
	Cores  []string // HOST:PORT or WebSocket URLs of core nodes, at least one
	Core   bool     // it is for a core node
}

// Of sets the cluster whose root has this fingerprint.
func (i *Invitation) Of(fingerprint [32]byte) { copy(i.Root[:], fingerprint[:]) }

// By reports whether the cluster with this root made the invitation.
func (i Invitation) By(fingerprint [32]byte) bool {
	return [rootBytes]byte(fingerprint[:rootBytes]) == i.Root
}

// Encode writes the invitation as one line. Too many or too long addresses are [ErrInvalid].
func (i Invitation) Encode() (string, error) {
	b := append([]byte{kindEdge}, i.Root[:]...)
	if i.Core {
		b[0] = kindCore
	}
	b = append(append(b, i.ID[:]...), i.Secret[:]...)
	if len(i.Cores) < 1 || len(i.Cores) > MaxCores {
		return "", fmt.Errorf("an invitation with %d addresses, want 1 to %d: %w", len(i.Cores), MaxCores, ErrInvalid)
	}
	for _, addr := range i.Cores {
		if addr == "" || len(addr) > maxAddress {
			return "", fmt.Errorf("address %.80q: %w", addr, ErrInvalid)
		}
		b = append(append(b, byte(len(addr))), addr...)
	}
	b = binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
	return invitationMark + base64.RawURLEncoding.EncodeToString(b), nil
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// DecodeInvitation reads what [Invitation.Encode] wrote; blanks and line ends in it are
// passed over. Errors are [ErrNoInvitation], [ErrMistyped] and [ErrNewer].
func DecodeInvitation(line string) (Invitation, error) {
	var i Invitation
	text, ok := strings.CutPrefix(strings.Join(strings.Fields(line), ""), invitationMark)
	if !ok {
		return i, ErrNoInvitation
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(text)
	if err != nil || len(b) < 5 {
		return i, ErrMistyped
	}
	b, sum := b[:len(b)-4], binary.BigEndian.Uint32(b[len(b)-4:])
	if crc32.Checksum(b, castagnoli) != sum {
		return i, ErrMistyped
	}
	if b[0] != kindEdge && b[0] != kindCore {
		return i, ErrNewer
	}
	i.Core = b[0] == kindCore
	b = b[1:]
	for _, part := range [][]byte{i.Root[:], i.ID[:], i.Secret[:]} {
		if len(b) < len(part) {
			return i, ErrMistyped
		}
		b = b[copy(part, b):]
	}
	for len(b) > 0 {
		n := int(b[0])
		if n == 0 || len(b) < 1+n || len(i.Cores) == MaxCores {
			return i, ErrMistyped
		}
		i.Cores = append(i.Cores, string(b[1:1+n]))
		b = b[1+n:]
	}
	if len(i.Cores) == 0 {
		return i, ErrMistyped
	}
	return i, nil
}
