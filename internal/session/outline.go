package session

import (
	"encoding/binary"
	"errors"

	"github.com/causeway-sync/causeway/vclock"
)

// An edge may keep the messages of idle sessions as outlines: ops without their content, beside the hash of the whole
// op. Applying an op does not look at its content, so such a session is listed, merged and written to like any other.
// A read that needs a content gets a [CorruptError] around [ErrHistoryAway]. The op is then fetched, as a damaged one
// is, and its hash proves it. Most old messages take less room still; see [Stub].

// ErrHistoryAway says that a node has left out the content of a message, and that the core has it.
var ErrHistoryAway = errors.New("the content of older messages is at the core, and could not be fetched")

// Known gives the bytes that a record has of its op: the outline, if that is all.
func (rec *Record) Known() []byte {
	if rec.Outline != nil {
		return rec.Outline
	}
	return rec.Bytes
}

// Away returns an error around [ErrHistoryAway] if the record of an op has only its outline, or is that of a gap.
func (rec *Record) Away(space string, dot vclock.Dot) error {
	if rec.Outline == nil && !rec.InGap() {
		return nil
	}
	return AwayError(space, dot)
}

func AwayError(space string, dot vclock.Dot) error {
	return &CorruptError{Key: OpKey(space, dot.Origin, dot.Seq), Err: ErrHistoryAway, Hint: awayHint}
}

const awayHint = "try again when the edge is attached"

// Outlined is what a node notes of the outlines of a session.
type Outlined struct {
	Through uint64 // slot up to which all are outlines that can be
	Fetched uint64 // when a content was fetched last, in milliseconds since 1970
}

// outlinedKey is not the key that releases without stubs used, so their sessions are looked at again.
func outlinedKey(space, session string) []byte { return NamedKey(space, session, recOutlined, "2") }

func OutlinedAt(r Reader, space, session string) (Outlined, error) {
	key := outlinedKey(space, session)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return Outlined{}, err
	}
	p := Unpacker{Rest: b}
	h := Outlined{Through: p.Uint(), Fetched: p.Uint()}
	return h, p.End(key)
}

// Put is called whenever contents have left or come back, so it drops the search records, which must follow them.
func (h Outlined) Put(tx Tx, space, session string) error {
	if err := DropSearch(tx, space, session); err != nil {
		return err
	}
	return tx.Put(outlinedKey(space, session), binary.AppendUvarint(binary.AppendUvarint(nil, h.Through), h.Fetched))
}
