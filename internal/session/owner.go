package session

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// RoleUser is the role of what a person says.
const RoleUser = "user"

// maxEpoch bounds the epochs of owners, so that there is always a next one for JSON's
// numbers too.
const maxEpoch = 1<<53 - 1

// Owner says where the person is: at the node where the latest message of role
// user was written, as far as this replica knows. Nobody is kept from writing
// elsewhere: what is written there by others who do not know yet that the person
// has moved on is marked, see [Message].Overtaken.
type Owner struct {
	Node string `json:"node"`
	// Epoch counts the moves from node to node, from 1, as far as the nodes knew of
	// each other.
	Epoch uint64    `json:"epoch"`
	At    time.Time `json:"at"` // when the person wrote last
}

// OwnerState is what a session knows of its person.
type OwnerState struct {
	Epoch uint64        // the highest of a message of theirs; 0: nobody has spoken
	Last  conflict.Rank // their latest message
	In    uint64        // the epoch of that
}

// Next is the epoch that a message gets which is written at a node after all that
// the session holds.
func (o *OwnerState) Next(role string, at vclock.Origin) uint64 {
	if role == RoleUser && (o.Epoch == 0 || at.Node() != o.Last.Dot.Origin.Node()) {
		return min(o.Epoch+1, maxEpoch)
	}
	return o.Epoch
}

// Take takes a message into account, in whatever order they come, and reports
// whether a person wrote it.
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

// EpochAt gives the first message of a person in an epoch, by rank.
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
