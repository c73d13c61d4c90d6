package session

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"
	"reflect"

	"github.com/causeway-sync/causeway/internal/format/memo"
)

// A page is put together from pieces, such as one message in the form of an API. If the reader is a [memo.Source], later
// reads find these pieces again. The same code computes them with and without such a reader.

// Kinds of pieces, for [memo.Key].
const (
	pieceGroup = iota
	pieceMessage
	pieceRepaired
	pieceSpot
	pieceSibling
	pieceRole
	pieceAsks
	pieceInAnswer
	pieceSystemSlots
	pieceOfSystem
	pieceModelGroup
	pieceUnit
	pieceMapped
)

// basis is all that a piece may know beside the records that are read for it. It stands in for the head of the session,
// on which no piece can depend, since every write changes the head.
type basis struct {
	form                    any    // which kind of read
	epoch                   uint64 // of the owner; 0 if the read does not show [Message.Overtaken]
	order                   Order
	tools, unnamed, clocked bool
}

// head returns a head that has only what b says. It has the vector too, for [reading.find].
func (b *basis) head(m *meta) *meta {
	return &meta{
		owner: owner{epoch: b.epoch}, opens: []opening{{order: b.order}}, tools: b.tools, unnamed: b.unnamed,
		lastClock: boolNumber(b.clocked), vector: m.vector,
	}
}

// pieces is what a reading needs to compute pieces and to find them again.
type pieces struct {
	basis basis
	head  *meta      // see [basis.head]; nil until it is needed
	table memo.Table // nil: pieces are not kept

	computing bool
	volatile  bool   // the piece that is being computed depends on more than its records and the basis
	taken     int    // what that piece has taken of the allowance
	buffer    []byte // for packing
}

// usePieces has the reading keep its pieces, if its reader can. form tells this kind of read from others.
func (rd *reading) usePieces(form any) {
	b := basis{form: form, order: rd.m.order(), tools: rd.m.tools, unnamed: rd.m.unnamed, clocked: rd.m.lastClock != 0}
	if !rd.hidesOvertaken {
		b.epoch = rd.m.owner.epoch
	}
	rd.pieces.basis = b
	if source, ok := rd.r.(memo.Source); ok && !rd.m.holes { // see [meta.shownVersion]
		rd.pieces.table = source.Memo(memo.Scope{Space: rd.space, Session: rd.session, Form: b})
	}
}

// keptPiece is a piece as a [memo.Table] has it.
type keptPiece[T any] struct {
	taken int
	value T
}

// piece returns what compute returns, or what it returned to an earlier read. Nobody may change the result. compute also
// says how many bytes its result points to.
func piece[T any](rd *reading, key memo.Key, compute func() (T, int, error)) (*T, error) {
	return packedPiece(rd, key, nil, compute)
}

// packer turns pieces into bytes and back. pack may refuse a piece, which is then kept as it is.
type packer[T any] interface {
	pack(b []byte, value *T) (_ []byte, ok bool)
	unpack(b []byte) *T
}

// packedPiece is [piece] with a packer, which may be nil.
func packedPiece[T any](rd *reading, key memo.Key, with packer[T], compute func() (T, int, error)) (*T, error) {
	p := &rd.pieces
	if p.table == nil || p.computing { // what is read counts for the outer piece
		value, _, err := compute()
		return &value, err
	}
	found, b := p.table.Find(key)
	if kept, ok := found.(*keptPiece[T]); ok {
		return &kept.value, rd.allowance.take(kept.taken)
	}
	if taken, size := binary.Uvarint(b); size > 0 {
		return with.unpack(b[size:]), rd.allowance.take(int(taken))
	}
	whole := rd.m
	if p.head == nil {
		p.head = p.basis.head(whole)
	}
	rd.m, rd.epoch = p.head, 0 // the beginning of an epoch must be read again, so that the table sees the read
	p.computing, p.volatile, p.taken = true, false, 0
	p.table.Begin()
	value, size, err := compute()
	rd.m, p.computing = whole, false
	kept := &keptPiece[T]{p.taken, value}
	if err != nil || p.volatile {
		p.table.End(key, nil, 0)
		return &kept.value, err
	}
	isPacked := false
	if with != nil {
		p.buffer, isPacked = with.pack(binary.AppendUvarint(p.buffer[:0], uint64(p.taken)), &kept.value)
	}
	if isPacked {
		p.table.EndPacked(key, p.buffer)
	} else {
		size += bytesOf[keptPiece[T]](1)
		p.table.End(key, kept, size+size/16) // the allocator rounds the sizes of strings and structs up
	}
	return &kept.value, nil
}

// bytesOf returns the memory of n values, without what they point to.
func bytesOf[T any](n int) int { return n * int(reflect.TypeFor[T]().Size()) }

// take counts n bytes of the page against the allowance.
func (rd *reading) take(n int) error {
	rd.pieces.taken += n
	return rd.allowance.take(n)
}

// find is [locate] for use in a piece.
func (rd *reading) find(id string) (located, bool, error) {
	at, ok, err := locate(rd.r, rd.space, rd.session, rd.m, id)
	if !ok {
		rd.pieces.volatile = true // perhaps only the vector in the head says so
	}
	return at, ok, err
}

// detach makes a message that may be kept independent of the record that it was read from, and returns how many bytes
// the message points to. The record may be much larger, and may hold a content that was replaced.
func (rd *reading) detach(m *Message) int {
	if !rd.pieces.computing || rd.pieces.volatile {
		return 0
	}
	m.Content, m.ToolCalls, m.Metadata, m.More = bytes.Clone(m.Content), bytes.Clone(m.ToolCalls), bytes.Clone(m.Metadata), bytes.Clone(m.More)
	return cap(m.Content) + cap(m.ToolCalls) + cap(m.Metadata) + cap(m.More) + textBytes(m.Others...) +
		textBytes(m.ID, m.Role, m.Name, m.ToolCallID, m.Parent, m.Actor, m.Origin, m.Version)
}

// detachAll is [reading.detach] for a list, whose own memory it counts too.
func (rd *reading) detachAll(list []Message) int {
	size := bytesOf[Message](cap(list))
	for i := range list {
		size += rd.detach(&list[i])
	}
	return size
}

func textBytes(texts ...string) (n int) {
	for _, s := range texts {
		n += len(s)
	}
	return n
}

// MapMessages yields what convert makes of each message with one of the ids, until the first error. convert also returns
// how many bytes its result points to, and must not depend on [Message.Overtaken].
//
// The reader of a node keeps the results for later calls with the same form. So form must name all that convert depends
// on beside the message, and nobody may change a result.
func MapMessages[F comparable, T any](
	r Reader, space, session string, ids []string, form F, convert func(F, *Message) (T, int),
) iter.Seq2[*T, error] {
	return func(yield func(*T, error) bool) {
		if len(ids) == 0 {
			return
		}
		m, err := shownMeta(r, space, session)
		if err != nil {
			yield(nil, err)
			return
		}
		rd := &reading{r: r, space: space, session: session, m: m, hidesOvertaken: true}
		rd.usePieces(form)
		for _, id := range ids {
			result, err := piece(rd, memo.Key{Kind: pieceMapped, Name: id}, func() (result T, size int, err error) {
				msg, err := rd.byID(id)
				if err == nil {
					rd.detach(&msg)
					result, size = convert(form, &msg)
				}
				return result, size, err
			})
			if !yield(result, err) || err != nil {
				return
			}
		}
	}
}

func (rd *reading) byID(id string) (Message, error) {
	at, ok, err := rd.find(id)
	if err != nil {
		return Message{}, err
	}
	if !ok {
		return Message{}, fmt.Errorf("message %.140q: %w", id, ErrNoMessage)
	}
	msg, _, err := rd.message(stop{slot: at.slot}, false)
	return msg, err
}
