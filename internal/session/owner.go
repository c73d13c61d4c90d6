package session

import (
	"encoding/binary"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// roleUser is the role of what a person says.
const roleUser = "user"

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

// owner is what a session knows of its person.
type owner struct {
	epoch uint64        // the highest of a message of theirs; 0: nobody has spoken
	last  conflict.Rank // their latest message
	in    uint64        // the epoch of that
}

// next is the epoch that a message gets which is written at a node after all that
// the session holds.
func (o *owner) next(role string, at vclock.Origin) uint64 {
	if role == roleUser && (o.epoch == 0 || at.Node() != o.last.Dot.Origin.Node()) {
		return min(o.epoch+1, maxEpoch)
	}
	return o.epoch
}

// take takes a message into account, in whatever order they come, and reports
// whether a person wrote it.
func (o *owner) take(op *Op) bool {
	put, ok := op.Body.(Put)
	if !ok || put.Role != roleUser || put.Epoch == 0 {
		return false
	}
	o.epoch = max(o.epoch, put.Epoch)
	if rank := rankOf(op); rank.Compare(o.last) > 0 {
		o.last, o.in = rank, put.Epoch
	}
	return true
}

func (o *owner) view() *Owner {
	if o.epoch == 0 {
		return nil
	}
	return &Owner{Node: o.last.Dot.Origin.Node(), Epoch: o.epoch, At: o.last.Stamp.Time()}
}

func (o *owner) append(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, o.epoch), o.in)
	return packDot(packStamp(b, o.last.Stamp), o.last.Dot)
}

func (p *packed) owner() owner {
	return owner{epoch: p.uint(), in: p.uint(), last: conflict.Rank{Stamp: p.stamp(), Dot: p.dot()}}
}

// own takes the message into account. Where an epoch began is kept, from the second
// one on: what was written later in the epoch before it may be overtaken.
func (a *applier) own(x *Put) error {
	before, rank := a.m.owner, rankOf(a.op)
	if !a.m.owner.take(a.op) || x.Epoch == 1 || before.in == x.Epoch && before.last.Compare(rank) < 0 {
		return nil // in the last case an earlier one is there
	}
	began, ok, err := epochAt(a.tx, a.op.Space, a.op.Session, x.Epoch)
	if err != nil || ok && began.Compare(rank) < 0 {
		return err
	}
	if err := a.tx.Put(epochKey(a.op.Space, a.op.Session, x.Epoch), packDot(packStamp(nil, rank.Stamp), rank.Dot)); err != nil {
		return fmt.Errorf("store where epoch %d of the owner began: %w", x.Epoch, err)
	}
	return nil
}

func epochKey(space, session string, epoch uint64) []byte {
	return binary.BigEndian.AppendUint64(namedKey(space, session, recEpoch, ""), epoch)
}

// epochAt gives the first message of a person in an epoch, by rank.
func epochAt(r Reader, space, session string, epoch uint64) (began conflict.Rank, ok bool, err error) {
	key := epochKey(space, session, epoch)
	b, err := r.Get(key)
	if err != nil {
		return began, false, fmt.Errorf("read where epoch %d of the owner began: %w", epoch, err)
	}
	if b == nil {
		return began, false, nil
	}
	p := packed{rest: b}
	began = conflict.Rank{Stamp: p.stamp(), Dot: p.dot()}
	return began, true, p.end(key)
}

// overtaken reports whether a message was written by somebody who did not know that
// the person had moved on to another node, and answers what they had said before that.
// Only stamps tell, so that it is the same in a copy, whose ops have other names.
func (rd *reading) overtaken(op *Op) (bool, error) {
	put, ok := op.Body.(Put)
	if !ok || rd.hidesOvertaken || put.Role == roleUser || put.Epoch == 0 || put.Epoch >= rd.m.owner.epoch || rd.m.order() == Chat {
		return false, nil
	}
	if rd.epoch != put.Epoch+1 {
		began, _, err := epochAt(rd.r, rd.space, rd.session, put.Epoch+1)
		if err != nil {
			return false, err
		}
		rd.epoch, rd.began = put.Epoch+1, began
	}
	if rd.began.Dot.Seq == 0 || rd.began.Stamp.Compare(op.Stamp) >= 0 {
		return false, nil
	}
	turn, err := rd.turnOf(put.Parent)
	return turn.Compare(rd.began.Stamp) < 0, err
}

// turnOf gives the stamp of the person's message that the one of an id is or follows, zero if there
// is none near.
func (rd *reading) turnOf(id string) (clocksync.Stamp, error) {
	for n := 0; id != "" && n < maxAncestors; n++ {
		at, ok, err := rd.find(id)
		if err != nil || !ok {
			return clocksync.Stamp{}, err
		}
		e, err := entryAt(rd.r, rd.space, rd.session, at.slot)
		if err != nil {
			return clocksync.Stamp{}, err
		}
		op, _, err := outlineAt(rd.r, rd.space, e.shown)
		if err != nil {
			return clocksync.Stamp{}, err
		}
		put, _ := op.Body.(Put)
		if put.Role == roleUser {
			return op.Stamp, nil
		}
		id = put.Parent
	}
	return clocksync.Stamp{}, nil
}
