package session

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// This file encodes and decodes the bodies of ops, as op.proto defines them.

func (x Open) append(b []byte) []byte { return appendBody(b, fieldOpen, &x, (*Open).fields) }
func (x Transition) append(b []byte) []byte {
	return appendBody(b, fieldTransition, &x, (*Transition).fields)
}
func (x Edit) append(b []byte) []byte   { return appendBody(b, fieldEdit, &x, (*Edit).fields) }
func (x Redact) append(b []byte) []byte { return appendBody(b, fieldRedact, &x, (*Redact).fields) }
func (x Remove) append(b []byte) []byte { return appendBody(b, fieldRemove, &x, (*Remove).fields) }
func (x Set) append(b []byte) []byte    { return appendBody(b, fieldSet, &x, (*Set).fields) }
func (x Adjust) append(b []byte) []byte { return appendBody(b, fieldAdjust, &x, (*Adjust).fields) }
func (x TextEdit) append(b []byte) []byte {
	return appendBody(b, fieldTextEdit, &x, (*TextEdit).fields)
}
func (x Claim) append(b []byte) []byte { return appendBody(b, fieldClaim, &x, (*Claim).fields) }
func (x Complete) append(b []byte) []byte {
	return appendBody(b, fieldComplete, &x, (*Complete).fields)
}
func (x Deadline) append(b []byte) []byte {
	return appendBody(b, fieldDeadline, &x, (*Deadline).fields)
}
func (x Checkpoint) append(b []byte) []byte {
	return appendBody(b, fieldCheckpoint, &x, (*Checkpoint).fields)
}
func (x Relabel) append(b []byte) []byte { return appendBody(b, fieldRelabel, &x, (*Relabel).fields) }
func (x LabelErasure) append(b []byte) []byte {
	return appendBody(b, fieldLabelErasure, &x, (*LabelErasure).fields)
}
func (x Erase) append(b []byte) []byte  { return appendBody(b, fieldErase, &x, (*Erase).fields) }
func (x Expire) append(b []byte) []byte { return appendBody(b, fieldExpire, &x, (*Expire).fields) }
func (x Erased) append(b []byte) []byte { return appendBody(b, fieldErased, &x, (*Erased).fields) }

// append is appendBody without its allocations: most ops are messages.
func (x Put) append(b []byte) []byte {
	c := wire.Begin(b, fieldPut)
	PutFields(&x, &c)
	return c.End()
}

func appendBody[T any](b []byte, kind protowire.Number, body *T, fields func(*T, *wire.Codec)) []byte {
	c := wire.Begin(b, kind)
	fields(body, &c)
	return c.End()
}

func (x Unknown) append(b []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, protowire.Number(x.Kind), protowire.BytesType), x.Raw)
}

func (x *Open) fields(c *wire.Codec) {
	wire.Uint(c, 1, &x.Order, math.MaxUint8)
	c.Millis(2, &x.TTL, math.MaxInt64)
	labelFields(c, 3, &x.Labels)
	wire.List(c, 4, &x.Context, MaxLeaves, (*Leaf).fields)
	x.Knew.fields(c, 5)
	wire.Uint(c, 7, &x.After, AfterExpiry)
	wire.Uint(c, 8, &x.Knew.Inherited, clocksync.MaxWall)
}

func (x *Relabel) fields(c *wire.Codec) {
	labelFields(c, 1, &x.Set)
	wire.List(c, 2, &x.Remove, MaxLabels, func(key *string, c *wire.Codec) { wire.Text(c, 1, key, MaxLabelBytes) })
	x.Knew.fields(c, 3)
	wire.Uint(c, 5, &x.Knew.Inherited, clocksync.MaxWall)
	c.Bool(10, &x.Defaults)
	c.Bool(11, &x.Requested)
}

// fields reads or writes the fields num and num+1.
func (k *KnownErasures) fields(c *wire.Codec, num protowire.Number) {
	c.Bit(num, &k.Listed)
	wire.Hashes(c, num+1, &k.IDs, maxErasureIDs, func(id *ErasureID) []byte { return id[:] })
}

func (x *LabelErasure) fields(c *wire.Codec) {
	c.Hash(1, x.ID[:])
	wire.Text(c, 2, &x.Key, MaxLabelBytes)
	c.Hash(3, x.Label[:])
	wire.Uint(c, 4, &x.At.Wall, clocksync.MaxWall)
	wire.Uint(c, 5, &x.At.Logical, math.MaxUint16)
	wire.Uint(c, 6, &x.At.Trust, clocksync.Synced)
	wire.Uint(c, 7, &x.Sessions, math.MaxUint64)
	wire.Hashes(c, 8, &x.Follows, maxErasureIDs, func(id *ErasureID) []byte { return id[:] })
	if !c.Writing() || !x.Held.IsEmpty() {
		c.WideVector(9, &x.Held)
	}
	wire.Uint(c, 10, &x.Shared, math.MaxUint64)
	wire.Text(c, 11, &x.Departed, MaxNameBytes)
	if !c.Writing() || x.Departed != "" {
		c.Hash(12, x.Cause[:])
	}
}

func labelFields(c *wire.Codec, num protowire.Number, labels *map[string]string) {
	var list []Label
	if c.Writing() {
		for _, key := range slices.Sorted(maps.Keys(*labels)) {
			list = append(list, Label{key, (*labels)[key]})
		}
	}
	wire.List(c, num, &list, MaxLabels, (*Label).fields)
	if !c.Writing() {
		c.Fail(addLabels(labels, list))
	}
}

func (l *Label) fields(c *wire.Codec) {
	wire.Text(c, 1, &l.Key, MaxLabelBytes)
	wire.Text(c, 2, &l.Value, MaxLabelBytes)
}

// addLabels adds labels that were read.
func addLabels(to *map[string]string, labels []Label) error {
	for _, l := range labels {
		if _, twice := (*to)[l.Key]; twice || len(*to) >= MaxLabels {
			return fmt.Errorf("label twice or one too many: %w", ErrMalformed)
		}
		Assign(to, l.Key, l.Value)
	}
	return nil
}

func (l *Leaf) fields(c *wire.Codec) {
	wire.Text(c, 1, &l.Path, MaxPathBytes)
	c.Bytes(2, &l.Value, MaxOpBytes)
	c.Bit(3, &l.Deleted)
}

func (x *Transition) fields(c *wire.Codec) {
	wire.Uint(c, 1, &x.To, math.MaxUint8)
	wire.Uint(c, 2, &x.Epoch, math.MaxUint64)
}

// PutFields reads or writes the fields of a put.
func PutFields(x *Put, c *wire.Codec) {
	wire.Text(c, 1, &x.ID, MaxNameBytes)
	wire.Text(c, 2, &x.Parent, MaxNameBytes)
	wire.Text(c, 3, &x.Role, MaxRoleBytes)
	wire.Text(c, 4, &x.Name, MaxMessageBytes)
	wire.Text(c, 5, &x.ToolCallID, MaxMessageBytes)
	c.Bytes(6, &x.Content, MaxMessageBytes)
	c.Bytes(7, &x.ToolCalls, MaxMessageBytes)
	c.Bytes(8, &x.Metadata, MaxMessageBytes)
	wire.Text(c, 9, &x.CallOf, MaxNameBytes)
	wire.Uint(c, 10, &x.CallIndex, MaxCalls-1)
	wire.Uint(c, 11, &x.Epoch, maxEpoch)
	c.Bytes(12, &x.More, MaxMessageBytes)
	wire.Uint(c, 13, &x.Prompt, math.MaxUint64)
	c.Bit(14, &x.Beside)
	c.Bit(15, &x.Stays)
}

func (x *Edit) fields(c *wire.Codec) {
	wire.Text(c, 1, &x.Message, MaxNameBytes)
	c.Bytes(2, &x.Content, MaxMessageBytes)
	c.Bytes(3, &x.Metadata, MaxMessageBytes)
}

func (x *Redact) fields(c *wire.Codec) { wire.Text(c, 1, &x.Message, MaxNameBytes) }

func (x *Remove) fields(c *wire.Codec) {
	id := func(id *string, c *wire.Codec) { wire.Text(c, 1, id, MaxNameBytes) }
	wire.Uint(c, 1, &x.Scope, AllExpired)
	wire.List(c, 2, &x.Messages, maxListed, id)
	wire.List(c, 3, &x.Keep, maxListed, id)
	wire.List(c, 4, &x.Order, maxListed, id)
	c.Bool(5, &x.Partial)
	c.Bool(6, &x.Settles)
	wire.List(c, 7, &x.Survivors, maxListed, id)
}

func (x *Set) fields(c *wire.Codec) { wire.List(c, 1, &x.Leaves, MaxLeaves, (*Leaf).fields) }

func (x *Adjust) fields(c *wire.Codec) { wire.List(c, 1, &x.Changes, MaxLeaves, (*Adjustment).fields) }

func (a *Adjustment) fields(c *wire.Codec) {
	wire.Uint(c, 1, &a.Kind, math.MaxUint8)
	wire.Text(c, 2, &a.Path, MaxPathBytes)
	wire.Int(c, 3, &a.By)
	c.Bytes(4, &a.Value, MaxOpBytes)
}

func (x *TextEdit) fields(c *wire.Codec) {
	wire.Text(c, 1, &x.Name, MaxNameBytes)
	wire.List(c, 2, &x.Edits, MaxTextEdits, func(e *text.Edit, c *wire.Codec) {
		wire.Uint(c, 1, &e.Pos, text.MaxPos)
		wire.Uint(c, 2, &e.Del, MaxTextDelete)
		wire.Text(c, 3, &e.Ins, MaxTextInsert)
	})
	dotFields(c, 3, &x.Undone)
	wire.Uint(c, 5, &x.Basis, math.MaxUint64)
	c.Bit(6, &x.Clears)
}

func (x *Claim) fields(c *wire.Codec) {
	wire.Text(c, 1, &x.Key, MaxToolBytes)
	wire.Text(c, 2, &x.By, MaxActorBytes)
	wire.Text(c, 3, &x.Call, MaxToolBytes)
	wire.Text(c, 4, &x.Tool, MaxToolBytes)
	dotFields(c, 5, &x.Over)
	c.Bit(7, &x.Arbitrated)
}

func (x *Complete) fields(c *wire.Codec) {
	dotFields(c, 1, &x.Claim)
	c.Bytes(3, &x.Result, MaxMessageBytes)
	c.Bit(4, &x.Failed)
}

func (x *Deadline) fields(c *wire.Codec) {
	c.Millis(1, &x.After, math.MaxInt64)
	c.Bit(2, &x.Never)
	c.Millis(3, &x.Unused, math.MaxInt64)
	c.Bit(4, &x.Lifts)
	c.Bit(5, &x.OfKeys)
}

func (x *Checkpoint) fields(c *wire.Codec) {
	c.Fixed64(1, &x.Of)
	c.WideVector(2, &x.Held)
	wire.Uint(c, 3, &x.At, math.MaxUint64)
	c.Hash(4, x.Base[:])
	wire.Uint(c, 5, &x.Total, math.MaxUint64)
	wire.Hashes(c, 6, &x.Chains, maxCheckpointBytes, func(h *[32]byte) []byte { return h[:] })
}

func (x *Erase) fields(c *wire.Codec) {
	c.Bool(1, &x.Forget)
	c.Bool(2, &x.Cleared)
	c.Bool(3, &x.More)
	dotFields(c, 4, &x.Cause)
	c.Bit(6, &x.Earlier)
	c.Bit(7, &x.Implied)
	c.Fixed64(8, &x.Request)
	wire.Text(c, 9, &x.Askers, MaxLabels*(askerTagBytes+1))
}

func (*Expire) fields(*wire.Codec)     {}
func (x *Erased) fields(c *wire.Codec) { c.Bool(1, &x.Replaced) }

// dotFields reads or writes a dot: the origin in field num, and the number in field num+1.
func dotFields(c *wire.Codec, num protowire.Number, d *vclock.Dot) {
	wire.Text(c, num, &d.Origin, vclock.MaxOriginBytes)
	wire.Uint(c, num+1, &d.Seq, math.MaxUint64)
}
