package session

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// Fate says how much is left of an op in a session that goes on. An op that is not intact is stored and sent with the hash
// of its original bytes, like the op of an erased session.
type Fate uint8

// The fates. Numbers are on the wire and never change meaning.
const (
	Intact  Fate = 0
	Blanked Fate = 1 // it has lost its text, and keeps its place: a redacted message, for example
	Removed Fate = 2 // it has no effect, and keeps only what a retry needs
)

// IsHollow reports whether the op lacks something that its author wrote.
func IsHollow(op *Op) bool {
	_, erased := op.Body.(Erased)
	return erased || op.Fate != Intact
}

// ShowsErasure reports whether the op was emptied because its whole session is erased.
func ShowsErasure(op *Op) bool {
	_, erased := op.Body.(Erased)
	return erased && op.Actor == ""
}

// FateOf decides what removals and redactions leave of an applied op.
func (rd *Source) FateOf(op *Op) (Fate, error) {
	m := rd.Head
	if op.Fate == Removed || !m.HasEdits && !m.HasRemovals() || !m.Vector.Covers(op.Dot) {
		return op.Fate, nil
	}
	fate, err := rd.fateOfBody(op)
	return max(fate, op.Fate), err
}

func (rd *Source) fateOfBody(op *Op) (Fate, error) {
	switch x := op.Body.(type) {
	case Put:
		return rd.fateOfMessage(MessageID(op), func(put vclock.Dot) bool { return put == op.Dot })
	case Edit:
		return rd.fateOfMessage(x.Message, op.Deps.Covers)
	case Claim:
		return rd.fateOfClaim(x.Key, op.Dot)
	case Complete:
		fate, err := rd.fateOfResult(op, &x)
		return min(fate, Blanked), err
	case Set, Adjust:
		return rd.fateOfValues(op)
	case Open:
		if len(x.Context) > 0 {
			return rd.ifCleared(op, Blanked)
		}
	case TextEdit: // concurrent edits count its characters
		return rd.ifCleared(op, Blanked)
	case Transition, Redact, Remove, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Saw, Unknown:
	}
	return Intact, nil
}

// fateOfMessage returns the fate of a message. An id can be used again, so meant selects the puts in question.
func (rd *Source) fateOfMessage(id string, meant func(put vclock.Dot) bool) (Fate, error) {
	if rd.Head.HasRemovals() {
		at, _, err := LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, id)
		if err != nil || !slices.ContainsFunc(at.Puts, meant) {
			return Removed, err
		}
	}
	if !rd.Head.HasEdits {
		return Intact, nil
	}
	edits, err := EditsAt(rd.Reader, rd.Space, rd.Session, id)
	if edits.Redacted {
		return Blanked, err
	}
	return Intact, err
}

func (rd *Source) fateOfClaim(key string, claim vclock.Dot) (Fate, error) {
	if !rd.Head.WasCleared() {
		return Intact, nil
	}
	l, err := LedgerAt(rd.Reader, rd.Space, rd.Session, key)
	if _, listed := l.Find(claim); !listed {
		return Removed, err
	}
	return Intact, err
}

// fateOfResult lets the result of a tool call go with its claim, and with a redaction of the calling message.
func (rd *Source) fateOfResult(op *Op, x *Complete) (Fate, error) {
	if !rd.Head.Vector.Covers(x.Claim) || x.Claim == op.Dot { // the op's own record is stored only after the op is applied
		return Intact, nil
	}
	claimed, _, err := CoveredOp(rd.Reader, rd.Space, rd.Session, x.Claim)
	claim, ok := claimed.Body.(Claim)
	if err != nil || !ok {
		return claimed.Fate, err
	}
	fate, err := rd.fateOfClaim(claim.Key, x.Claim)
	if id := CallerOf(claim.Key); id != "" && fate == Intact && err == nil {
		var redactions vclock.Vector
		if redactions, err = rd.Redactions(id); !claimed.Deps.Includes(redactions) {
			fate = Blanked
		}
	}
	return fate, err
}

func (rd *Source) fateOfValues(op *Op) (Fate, error) {
	fate, err := rd.ifCleared(op, Removed)
	if fate != Intact || err != nil || !rd.Head.WasCleared() || !RemovesElements(op.Body) || op.Deps.Covers(rd.Head.Removals.LastClear.Dot) {
		return fate, err
	}
	cleared, err := rd.Cleared()
	if err != nil {
		return Intact, err
	}
	if void, err := rd.RemovesOnlyCleared(op, cleared.Seen); !void {
		return Intact, err
	}
	return Blanked, nil
}

func (rd *Source) ifCleared(op *Op, fate Fate) (Fate, error) {
	cleared, err := rd.Cleared()
	if err != nil || cleared.Seen.IsEmpty() {
		return Intact, err
	}
	if seen, err := CoversWrite(rd.Reader, cleared.Seen, op); !seen {
		return Intact, err
	}
	return fate, nil
}

// CoversWrite reports whether v covers an op, or another try of the same request.
func CoversWrite(r Reader, v vclock.Vector, op *Op) (bool, error) {
	if v.Covers(op.Dot) {
		return true, nil
	}
	repeats, err := RepeatsOf(r, op)
	return RetriedWrite(repeats).within(v), err
}

// CallerOf returns the id of the message that the key of a ledger names, or "" for a call that was claimed by its arguments.
func CallerOf(key string) string {
	if id, _, ok := ParseCallName(key); ok && !strings.HasPrefix(key, ArgumentsPrefix) {
		return id
	}
	return ""
}

// MessageOf returns the id of the message to which the content of an op belongs, or "".
func (rd *Source) MessageOf(op *Op) (string, error) {
	if x, edits := op.Body.(Edit); edits {
		return x.Message, nil
	}
	if x, completes := op.Body.(Complete); completes {
		claim, _, err := ClaimAt(rd.Reader, rd.Space, rd.Session, rd.Head.Vector, x.Claim)
		return CallerOf(claim.Key), err
	}
	return MessageID(op), nil
}

// Remains returns what removals and redactions leave of an applied op.
func (rd *Source) Remains(op Op) (Op, error) {
	fate, err := rd.FateOf(&op)
	return Reduced(op, fate), err
}

var nullValue = []byte("null")

// Reduced returns the op without what a fate takes away.
func Reduced(op Op, fate Fate) Op {
	if fate <= op.Fate {
		return op
	}
	op.Fate, op.Salt = fate, Salt{}
	if fate == Removed {
		op.Actor, op.Subject = "", ""
	}
	switch x := op.Body.(type) {
	case Put:
		x.Content, x.ToolCalls, x.Metadata, x.More = nil, bareCalls(&x), nil, nil
		if fate == Removed { // role and epoch decide the session's owner
			x = Put{ID: x.ID, Role: x.Role, Epoch: x.Epoch}
		}
		op.Body = x
	case Edit:
		op.Body = Edit{Message: x.Message, Content: nullValue}
	case Complete:
		x.Result = nullValue
		op.Body = x
	case Open:
		x.Context = nil
		op.Body = x
	case TextEdit:
		x.Edits = BlankEdits(x.Edits)
		op.Body = x
	case Adjust:
		op.Body = Adjust{}
	case Set, Claim:
		op.Body = Set{}
	case Transition, Redact, Remove, Expire, Deadline, Erase, Erased, Checkpoint, Relabel, LabelErasure, Saw, Unknown:
	}
	return op
}

// BlankEdits returns the edits with a space for each character that they insert.
func BlankEdits(edits []text.Edit) []text.Edit {
	blank := slices.Clone(edits)
	for i := range blank {
		blank[i].Ins = strings.Repeat(" ", utf8.RuneCountInString(blank[i].Ins))
	}
	return blank
}

// bareCalls returns the tool calls of a message without their arguments, so that results and claims still find them.
func bareCalls(x *Put) []byte {
	var calls []map[string]string
	for _, c := range CallsOf(x) {
		calls = append(calls, map[string]string{"id": c.ID, "name": c.Name})
	}
	if b := MustEncode(calls); calls != nil && len(b) <= MaxMessageBytes-len(x.Name)-len(x.ToolCallID)-3*MaxNameBytes {
		return b
	}
	return nil
}

// remnant is the body under which an op that is not intact travels. Earlier releases read it as a freed op.
type remnant struct {
	replaced bool
	fate     Fate
	actor    string
	rest     []byte // the reduced body, with the number of its kind
}

// remnantActor is the actor on the wire. Without one, earlier releases would take the session for erased.
const remnantActor = "-"

func (x *remnant) fields(c *wire.Codec) {
	c.Bool(1, &x.replaced)
	wire.Uint(c, 2, &x.fate, Removed)
	wire.Text(c, 3, &x.actor, MaxActorBytes)
	c.Bytes(4, &x.rest, MaxOpBytes)
}

// wrapped returns an op that is not intact in the form in which it is encoded.
func (op *Op) wrapped() *Op {
	x, c := remnant{true, op.Fate, op.Actor, op.Body.append(nil)}, wire.Writer(nil)
	x.fields(&c)
	raw, _ := c.Written() // writing these fields cannot fail
	outer := *op
	outer.Actor, outer.Body = remnantActor, Unknown{Kind: fieldErased, Raw: raw}
	return &outer
}

// unwrap is the inverse of wrapped. raw is the encoded body of the kind [Erased].
func (op *Op) unwrap(raw []byte) (err error) {
	c := wire.Reader(raw)
	x := wire.Read(&c, (*remnant).fields)
	if c.Err() != nil || x.fate == Intact {
		return c.Err()
	}
	kind, _, tag := protowire.ConsumeTag(x.rest)
	body, size := protowire.ConsumeBytes(x.rest[max(tag, 0):])
	if op.Body, err = decodeBody(kind, body); err != nil {
		return err
	}
	// No hash proves a remnant, so it must not be able to bring text or to remove anything.
	kinds := []protowire.Number{fieldOpen, fieldPut, fieldEdit, fieldSet, fieldAdjust, fieldTextEdit, fieldComplete}
	if tag < 0 || size < 0 || !slices.Contains(kinds, kind) {
		return fmt.Errorf("remnant of kind %d", kind)
	}
	op.Actor = x.actor
	*op = Reduced(*op, x.fate)
	return nil
}
