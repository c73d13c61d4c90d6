package session

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// RoleUser is the role of a person's messages.
const RoleUser = "user"

// maxEpoch keeps the epoch of an owner, and the next one, exact as a JSON number.
const maxEpoch = 1<<53 - 1

// Owner is the node at which the latest user message was written, as far as this replica knows. Other nodes can still write. Their
// messages are marked if they did not know that the user had moved; see [Message].Overtaken.
type Owner struct {
	Node string `json:"node"`
	// Epoch counts the moves from node to node, from 1, as far as the nodes knew of
	// each other.
	Epoch uint64    `json:"epoch"`
	At    time.Time `json:"at"` // when the person wrote last
}

// OwnerState is the stored form of a session's [Owner].
type OwnerState struct {
	Epoch uint64        // the highest epoch of a user message; 0: there is none
	Last  conflict.Rank // the latest user message
	In    uint64        // the epoch of Last
}

// Next returns the epoch of a new message with this role from this origin.
func (o *OwnerState) Next(role string, at vclock.Origin) uint64 {
	if role == RoleUser && (o.Epoch == 0 || at.Node() != o.Last.Dot.Origin.Node()) {
		return min(o.Epoch+1, maxEpoch)
	}
	return o.Epoch
}

// Take updates the state for an op, and reports whether the op is a user message. The order of the ops does not matter.
func (o *OwnerState) Take(op *Op) bool {
	put, ok := op.Body.(Put)
	if !ok || put.Role != RoleUser || put.Epoch == 0 {
		return false
	}
	o.Epoch = max(o.Epoch, put.Epoch)
	if rank := RankOf(op); rank.Compare(o.Last) > 0 {
		o.Last, o.In = rank, put.Epoch
	}
	return true
}

// View returns the owner as clients see it, or nil before the first user message.
func (o *OwnerState) View() *Owner {
	if o.Epoch == 0 {
		return nil
	}
	return &Owner{Node: o.Last.Dot.Origin.Node(), Epoch: o.Epoch, At: o.Last.Stamp.Time()}
}

func (o *OwnerState) Append(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, o.Epoch), o.In)
	return PackDot(PackStamp(b, o.Last.Stamp), o.Last.Dot)
}

func (p *Unpacker) owner() OwnerState {
	return OwnerState{Epoch: p.Uint(), In: p.Uint(), Last: conflict.Rank{Stamp: p.stamp(), Dot: p.Dot()}}
}

func EpochKey(space, session string, epoch uint64) []byte {
	return binary.BigEndian.AppendUint64(NamedKey(space, session, recEpoch, ""), epoch)
}

// EpochAt returns the rank of the first user message in an epoch.
func EpochAt(r Reader, space, session string, epoch uint64) (began conflict.Rank, ok bool, err error) {
	key := EpochKey(space, session, epoch)
	b, err := r.Get(key)
	if err != nil {
		return began, false, fmt.Errorf("read where epoch %d of the owner began: %w", epoch, err)
	}
	if b == nil {
		return began, false, nil
	}
	p := Unpacker{Rest: b}
	began = conflict.Rank{Stamp: p.stamp(), Dot: p.Dot()}
	return began, true, p.End(key)
}
