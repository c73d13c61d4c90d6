package session

import (
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// Field numbers of an op; see op.proto.
const (
	fieldOrigin   = 1
	fieldSeq      = 2
	fieldSpace    = 3
	fieldSession  = 4
	fieldDeps     = 5
	fieldWall     = 6
	fieldLogical  = 7
	fieldTrust    = 8
	fieldActor    = 9
	fieldKey      = 10
	fieldKeyIndex = 11
	fieldRequest  = 12
	fieldClock    = 13
	fieldImported = 14
	fieldSubject  = 15

	fieldBodyMin      = 16 // all numbers from here to fieldBodyMax are bodies
	fieldOpen         = 16
	fieldTransition   = 17
	fieldPut          = 18
	fieldEdit         = 19
	fieldRedact       = 20
	fieldSet          = 21
	fieldAdjust       = 22
	fieldExpire       = 23
	fieldErase        = 24
	fieldErased       = 25
	fieldTextEdit     = 26
	fieldClaim        = 27
	fieldComplete     = 28
	fieldDeadline     = 29
	fieldCheckpoint   = 30
	fieldRelabel      = 31
	fieldLabelErasure = 32
	fieldRemove       = 33
	fieldSaw          = 34
	fieldLast         = fieldSaw // the last known kind
	fieldBodyMax      = 127

	fieldBase           = 128
	fieldSeenCheckpoint = 129
	fieldLasting        = 130
	fieldAuthorDecides  = 131
	fieldSalt           = 132
	fieldVouches        = 133
)

// LastKind is the last kind of op that this release applies; see [merge.HasUnknown].
const LastKind = fieldLast

// fields reads or writes the fields that precede the body.
func (op *Op) fields(c *wire.Codec) {
	wire.Text(c, fieldOrigin, &op.Dot.Origin, vclock.MaxOriginBytes)
	wire.Uint(c, fieldSeq, &op.Dot.Seq, math.MaxUint64)
	wire.Text(c, fieldSpace, &op.Space, MaxNameBytes)
	wire.Text(c, fieldSession, &op.Session, MaxNameBytes)
	if !c.Writing() || !op.Deps.IsEmpty() {
		c.Vector(fieldDeps, &op.Deps)
	}
	wire.Uint(c, fieldWall, &op.Stamp.Wall, clocksync.MaxWall)
	wire.Uint(c, fieldLogical, &op.Stamp.Logical, math.MaxUint16)
	wire.Uint(c, fieldTrust, &op.Stamp.Trust, clocksync.Synced)
	wire.Text(c, fieldActor, &op.Actor, MaxActorBytes)
	wire.Text(c, fieldKey, &op.Key, MaxKeyBytes)
	wire.Uint(c, fieldKeyIndex, &op.KeyIndex, math.MaxUint32)
	c.Hash(fieldRequest, op.Request[:])
	clock := op.Clock.Wall<<16 | uint64(op.Clock.Logical)
	wire.Uint(c, fieldClock, &clock, math.MaxUint64)
	if !c.Writing() {
		op.Clock = clocksync.Stamp{Wall: clock >> 16, Logical: uint16(clock)}
	}
	c.Bool(fieldImported, &op.Imported)
	wire.Text(c, fieldSubject, &op.Subject, MaxActorBytes)
}

// lastFields reads or writes the fields that follow the body.
func (op *Op) lastFields(c *wire.Codec) {
	wire.Uint(c, fieldBase, &op.Base, math.MaxUint64)
	c.Hash(fieldSeenCheckpoint, op.Checkpoint[:])
	c.Bit(fieldLasting, &op.Lasting)
	c.Bit(fieldAuthorDecides, &op.AuthorDecides)
	c.Hash(fieldSalt, op.Salt[:])
	c.Bit(fieldVouches, &op.Vouches)
}

// Append appends the encoded op to b and returns the longer slice. Equal ops
// give equal bytes. It returns ErrInvalid for an op that [DecodeOp] would
// refuse, but does not look into the JSON of messages, which [author.Run] checks;
// and a LimitError with ErrTooBig above MaxOpBytes.
func (op *Op) Append(b []byte) ([]byte, error) {
	if err := ValidateOp(op); err != nil {
		return b, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	start := len(b)
	b = op.AppendUnchecked(b)
	if n := len(b) - start; n > MaxOpBytes {
		return b[:start], &LimitError{Err: ErrTooBig, What: "op", Got: n, Max: MaxOpBytes}
	}
	return b, nil
}

// AppendUnchecked is [Op.Append] without its checks. The op must have a body.
//
// HAZARD: no node can decode the result if the op is invalid.
func (op *Op) AppendUnchecked(b []byte) []byte {
	if op.Fate != Intact {
		op = op.wrapped()
	}
	c := wire.Writer(b)
	op.fields(&c)
	b, _ = c.Written() // writing these fields cannot fail
	c = wire.Writer(op.Body.append(b))
	op.lastFields(&c)
	b, _ = c.Written()
	return b
}

// DecodeOp decodes b as exactly one op. Bytes that are not an op within the limits give an error that wraps ErrMalformed. A body of an
// unknown kind becomes [Unknown]. The op's byte slices point into b.
func DecodeOp(b []byte) (Op, error) {
	op, err := DecodeStoredOp(b)
	if err == nil {
		err = checkContent(op.Body)
	}
	if err != nil {
		return Op{}, err
	}
	return op, nil
}

// checkContent checks the JSON that messages carry. Ops from the store have
// passed it when they came in.
func checkContent(body Body) error {
	var err error
	switch x := body.(type) {
	case Put:
		err = checkParts("put", part{"content", x.Content}, part{"tool_calls", x.ToolCalls}, part{"metadata", x.Metadata},
			part{"more", x.More})
	case Edit:
		err = checkParts("edit", part{"content", x.Content}, part{"metadata", x.Metadata})
	case Complete:
		err = checkParts("complete", part{"result", x.Result})
	case Open, Transition, Redact, Remove, Set, Adjust, TextEdit, Claim, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Saw, Unknown:
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return nil
}

// DecodeStoredOp is [DecodeOp] without checking the JSON of messages, which was checked before the op was stored.
func DecodeStoredOp(b []byte) (Op, error) {
	if len(b) > MaxOpBytes {
		return Op{}, fmt.Errorf("op of %d bytes, at most %d: %w", len(b), MaxOpBytes, ErrMalformed)
	}
	var op Op
	var erased []byte
	c := wire.Reader(b)
	for c.More() {
		if kind, _ := c.Field(); kind >= fieldBodyMin && kind <= fieldBodyMax {
			if op.Body != nil {
				return Op{}, fmt.Errorf("op with two bodies: %w", ErrMalformed)
			}
			if raw, ok := c.Take(kind); ok {
				var err error
				op.Body, err = decodeBody(kind, raw)
				c.Fail(err)
				if kind == fieldErased {
					erased = raw
				}
			}
		}
		op.fields(&c)
		op.lastFields(&c)
	}
	if len(erased) > 0 {
		c.Fail(op.unwrap(erased))
	}
	if err := c.Err(); err != nil {
		return Op{}, fmt.Errorf("%w: %v", ErrMalformed, err)
	}
	if err := ValidateOp(&op); err != nil {
		return Op{}, fmt.Errorf("%w: %w", ErrMalformed, err)
	}
	return op, nil
}

func decodeBody(kind protowire.Number, raw []byte) (Body, error) {
	if kind == fieldPut {
		return readPut(raw)
	}
	c := wire.Reader(raw)
	switch kind {
	case fieldOpen:
		return readBody(&c, (*Open).fields)
	case fieldTransition:
		return readBody(&c, (*Transition).fields)
	case fieldEdit:
		return readBody(&c, (*Edit).fields)
	case fieldRedact:
		return readBody(&c, (*Redact).fields)
	case fieldRemove:
		return readBody(&c, (*Remove).fields)
	case fieldSaw:
		return readBody(&c, (*Saw).fields)
	case fieldSet:
		return readBody(&c, (*Set).fields)
	case fieldAdjust:
		return readBody(&c, (*Adjust).fields)
	case fieldTextEdit:
		return readBody(&c, (*TextEdit).fields)
	case fieldClaim:
		return readBody(&c, (*Claim).fields)
	case fieldComplete:
		return readBody(&c, (*Complete).fields)
	case fieldExpire:
		return readBody(&c, (*Expire).fields)
	case fieldErase:
		return readBody(&c, (*Erase).fields)
	case fieldErased:
		return readBody(&c, (*Erased).fields)
	case fieldDeadline:
		return readBody(&c, (*Deadline).fields)
	case fieldCheckpoint:
		return readBody(&c, (*Checkpoint).fields)
	case fieldRelabel:
		return readBody(&c, (*Relabel).fields)
	case fieldLabelErasure:
		return readBody(&c, (*LabelErasure).fields)
	}
	return Unknown{Kind: uint32(kind), Raw: raw}, nil
}

func readBody[T Body](c *wire.Codec, fields func(*T, *wire.Codec)) (Body, error) {
	body := wire.Read(c, fields)
	return body, c.Err()
}

// readPut is readBody without its allocations: most ops are messages.
func readPut(raw []byte) (Body, error) {
	var x Put
	c := wire.Reader(raw)
	for c.More() {
		PutFields(&x, &c)
	}
	return x, c.Err()
}
