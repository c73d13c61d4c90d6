package session

import (
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// Saw says that the author of a message had seen more than the node that stored it. No node waits for these messages.
// Once they are here, they are listed first; see merge/listing.go.
type Saw struct {
	// Version covers puts of the messages that the author had seen.
	Version vclock.Vector
	// Earlier says that the author is also taken to have seen all messages with a stamp before that of this op.
	Earlier bool
	// Of is the op from which on this holds: for its own message, and for all that were written in knowledge of it.
	// Zero means this op.
	Of vclock.Dot
}

func (x *Saw) fields(c *wire.Codec) {
	if !c.Writing() || !x.Version.IsEmpty() {
		c.Vector(1, &x.Version)
	}
	c.Bit(2, &x.Earlier)
	dotFields(c, 3, &x.Of)
}

func (x Saw) append(b []byte) []byte { return appendBody(b, fieldSaw, &x, (*Saw).fields) }

// describe gives a change without content, as the op has nothing that a follower could apply.
func (Saw) describe(_ *Op, c *Change) { c.Type, c.Actor, c.Subject = ChangeReplaced, "", "" }

func (x Saw) renamed(r Renaming) Body {
	x.Of = r.Op(x.Of)
	return x
}

func (x *Saw) validate() error {
	if x.Version.Len() > vclock.MaxWidth || (x.Of.Seq == 0) != (x.Of.Origin == "") {
		return fmt.Errorf("seen version of %d origins, from op %.80v on", x.Version.Len(), x.Of)
	}
	return nil
}

// Listing is what a head says about the listing, apart from the waits in its timeline.
type Listing struct {
	HasSaw bool   // there are records of [StoredSaw]
	Cyclic bool   // the causes of some messages contradict each other; see [conflict.SortByCauses]
	Moved  uint64 // slot of the last op that may have moved a message in the listing; 0: none
}

func (l Listing) append(b []byte) []byte {
	return binary.AppendUvarint(append(b, byte(BoolNumber(l.HasSaw)|BoolNumber(l.Cyclic)<<1)), l.Moved)
}

func (p *Unpacker) listing() Listing {
	flags := p.Byte()
	return Listing{HasSaw: flags&1 != 0, Cyclic: flags&2 != 0, Moved: p.Uint()}
}

// StoredSaw is the record of an applied [Saw].
type StoredSaw struct {
	conflict.Hearsay
	Op   vclock.Dot
	From uint64 // it holds for no message in an earlier slot
}

// Put stores the record.
func (s *StoredSaw) Put(tx Tx, space, session string) error {
	b := s.Version.AppendBinary(PackStamp(PackDot(PackDot(nil, s.Op), s.Of), s.Before))
	key := PackDot(NamedKey(space, session, recSaw, ""), s.Op)
	if err := tx.Put(key, binary.AppendUvarint(b, s.From)); err != nil {
		return fmt.Errorf("store what a client of session %s had seen: %w", session, err)
	}
	return nil
}

// Saws returns the applied [Saw] ops of the session, in the same order at every node.
func (rd *Source) Saws() (list []StoredSaw, _ error) {
	if !rd.Head.Listing.HasSaw {
		return nil, nil
	}
	for e, err := range rd.Reader.Scan(NamedKey(rd.Space, rd.Session, recSaw, ""), nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read what clients of session %s had seen: %w", rd.Session, err)
		}
		p := Unpacker{Rest: e.Value}
		s := StoredSaw{Op: p.Dot(), Of: p.Dot(), Before: p.stamp(), Version: p.Vector(), From: p.Uint()}
		if err := p.End(e.Key); err != nil {
			return nil, err
		}
		list = append(list, s)
	}
	return list, nil
}
