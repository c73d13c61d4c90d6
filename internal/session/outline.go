package session

import (
	"encoding/binary"
	"errors"

	"github.com/causeway-sync/causeway/vclock"
)

// An edge may keep the messages of idle sessions as outlines: ops without their content, beside the hash of the whole
// op. Applying an op does not look at its content, so such a session is listed, merged and written to like any other.
// A read that needs a content gets a [CorruptError] that wraps [ErrHistoryAway]. The op is then fetched, as a damaged one
// is, and its hash proves it. Most old messages take less room still; see [Stub].

// ErrHistoryAway says that a node has left out the content of a message, and that the core has it.
//
// Reading, exporting, verifying and repairing a session need such messages. So do a retried append, the result of an old
// tool call, a text edit at an old version, and a branch that hides them if the token may not erase. An op of another edge
// needs them if it reuses an old message's id or key, answers an old call again, or opens the session with another order.
var ErrHistoryAway = errors.New("the content of older messages is at the core, and could not be fetched")

// Known returns the stored bytes of the op: its outline if it has one, else Bytes.
func (rec *Record) Known() []byte {
	if rec.Outline != nil {
		return rec.Outline
	}
	return rec.Bytes
}

// Away returns an error that wraps [ErrHistoryAway] if the record of an op has only its outline, or is that of a gap.
func (rec *Record) Away(space string, dot vclock.Dot) error {
	if rec.Outline == nil && !rec.InGap() {
		return nil
	}
	return AwayError(space, dot)
}

// AwayError returns the error for an op that must be fetched from the core. It wraps [ErrHistoryAway].
func AwayError(space string, dot vclock.Dot) error {
	return &CorruptError{Key: OpKey(space, dot.Origin, dot.Seq), Err: ErrHistoryAway, Hint: awayHint}
}

const awayHint = "try again when the edge is attached"

// Outlined records how much of a session's history was left at the core.
type Outlined struct {
	Through uint64 // all eligible ops up to this slot are outlines
	Fetched uint64 // when a content was fetched last, in milliseconds since 1970
}

// outlinedKey differs from the key of releases without stubs, so that their sessions are examined again.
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

// Put stores h. It is called whenever contents were left out or fetched, so it also drops the outdated search records.
func (h Outlined) Put(tx Tx, space, session string) error {
	if err := DropSearch(tx, space, session); err != nil {
		return err
	}
	return tx.Put(outlinedKey(space, session), binary.AppendUvarint(binary.AppendUvarint(nil, h.Through), h.Fetched))
}

// Confirmed records when an edge first saw that the core has all ops of a session. The zero value stands for never.
type Confirmed struct {
	Slots uint64 // how many ops those were
	At    uint64 // in milliseconds since 1970
}

func confirmedKey(space, session string) []byte { return NamedKey(space, session, recOutlined, "c") }

func ConfirmedAt(r Reader, space, session string) (Confirmed, error) {
	key := confirmedKey(space, session)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return Confirmed{}, err
	}
	p := Unpacker{Rest: b}
	c := Confirmed{Slots: p.Uint(), At: p.Uint()}
	return c, p.End(key)
}

// Put stores c, unless the session is gone.
func (c Confirmed) Put(tx Tx, space, session string) error {
	if m, err := HeadAt(tx, space, session); err != nil || m == nil || m.Gone() {
		return err
	}
	return tx.Put(confirmedKey(space, session), binary.AppendUvarint(binary.AppendUvarint(nil, c.Slots), c.At))
}
