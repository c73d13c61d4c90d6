package views

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"
	"reflect"

	"github.com/causeway-sync/causeway/internal/session"
)

// A page is put together from pieces, such as one message in the form of an API. If the reader is a [session.MemoSource], later
// reads find these pieces again. The same code computes them with and without such a reader.

// Kinds of pieces, for [session.MemoKey].
const (
	pieceGroup = iota
	pieceMessage
	pieceRepaired
	pieceSpot
	PieceSibling
	PieceRole
	PieceAsks
	PieceInAnswer
	PieceSystemSlots
	PieceOfSystem
	PiecePins
	PieceModelGroup
	PieceUnit
	pieceMapped
	pieceOlder

	// PieceWithoutFiles is added to a kind if notes stand for all files of the piece.
	PieceWithoutFiles = 1 << 8
)

// basis is all that a piece may know beside the records that are read for it. It stands in for the head of the session,
// on which no piece can depend, since every write changes the head.
type basis struct {
	form                              any    // which kind of read
	epoch                             uint64 // of the owner; 0 if the read does not show [session.Message.Overtaken]
	order                             session.Order
	tools, unnamed, clocked, removals bool
	stubs                             bool
}

// head returns a head that has only what b says. It has the vector too, for [Reading.Find].
func (b *basis) head(m *session.Head) *session.Head {
	return &session.Head{
		Owner: session.OwnerState{Epoch: b.epoch}, Opens: []session.Opening{{Order: b.order}}, HasTools: b.tools, Unnamed: b.unnamed,
		LastClock: session.BoolNumber(b.clocked), Vector: m.Vector, Removals: session.Removals{Slot: session.BoolNumber(b.removals)},
		HasStubs: b.stubs,
	}
}

// pieces is what a reading needs to compute pieces and to find them again.
type pieces struct {
	basis basis
	head  *session.Head     // see [basis.head]; nil until it is needed
	Table session.MemoTable // nil: pieces are not kept

	Computing bool
	Volatile  bool   // the piece that is being computed depends on more than its records and the basis
	taken     int    // what that piece has taken of the allowance
	buffer    []byte // for packing
}

// usePieces has the reading keep its pieces, if its reader can. form tells this kind of read from others.
func (rd *Reading) usePieces(form any) {
	b := basis{form: form, order: rd.Head.Order(), tools: rd.Head.HasTools, unnamed: rd.Head.Unnamed, clocked: rd.Head.LastClock != 0}
	b.removals, b.stubs = rd.Head.HasRemovals(), rd.Head.HasStubs
	if !rd.HidesOvertaken {
		b.epoch = rd.Head.Owner.Epoch
	}
	rd.Pieces.basis = b
	if source, ok := rd.Reader.(session.MemoSource); ok && !rd.Head.HasHoles { // see [shownVersion]
		rd.Pieces.Table = source.Memo(session.MemoScope{Space: rd.Space, Session: rd.Session, Form: b})
	}
}

// UsePiecesFor has a reading keep the pieces that it computes for a model. form names the API, and all else that the
// pieces depend on.
func UsePiecesFor[Form comparable](rd *Reading, form Form) { rd.usePieces(form) }

// keptPiece is a piece as a [session.MemoTable] has it.
type keptPiece[T any] struct {
	taken int
	value T
}

// Piece returns what compute returns, or what it returned to an earlier read. Nobody may change the result. compute also
// says how many bytes its result points to.
func Piece[T any](rd *Reading, key session.MemoKey, compute func() (T, int, error)) (*T, error) {
	return PackedPiece(rd, key, nil, compute)
}

// Packer turns pieces into bytes and back. Pack may refuse a piece, which is then kept as it is.
type Packer[T any] interface {
	Pack(b []byte, value *T) (_ []byte, ok bool)
	Unpack(b []byte) *T
}

// PackedPiece is [Piece] with a packer, which may be nil.
func PackedPiece[T any](rd *Reading, key session.MemoKey, with Packer[T], compute func() (T, int, error)) (*T, error) {
	p := &rd.Pieces
	if p.Table == nil || p.Computing { // what is read counts for the outer piece
		value, _, err := compute()
		return &value, err
	}
	found, b := p.Table.Find(key)
	if kept, ok := found.(*keptPiece[T]); ok {
		return &kept.value, rd.Allowance.Take(kept.taken)
	}
	if taken, size := binary.Uvarint(b); size > 0 {
		return with.Unpack(b[size:]), rd.Allowance.Take(int(taken))
	}
	whole := rd.Head
	if p.head == nil {
		p.head = p.basis.head(whole)
	}
	rd.Head, rd.epoch = p.head, 0 // the beginning of an epoch must be read again, so that the table sees the read
	p.Computing, p.Volatile, p.taken = true, false, 0
	p.Table.Begin()
	value, size, err := compute()
	rd.Head, p.Computing = whole, false
	kept := &keptPiece[T]{p.taken, value}
	if err != nil || p.Volatile {
		p.Table.End(key, nil, 0)
		return &kept.value, err
	}
	isPacked := false
	if with != nil {
		p.buffer, isPacked = with.Pack(binary.AppendUvarint(p.buffer[:0], uint64(p.taken)), &kept.value)
	}
	if isPacked {
		p.Table.EndPacked(key, p.buffer)
	} else {
		size += BytesOf[keptPiece[T]](1)
		p.Table.End(key, kept, size+size/8) // the allocator rounds the sizes of strings and structs up
	}
	return &kept.value, nil
}

// BytesOf returns the memory of n values, without what they point to.
func BytesOf[T any](n int) int { return n * int(reflect.TypeFor[T]().Size()) }

// Take counts n bytes of the page against the allowance.
func (rd *Reading) Take(n int) error {
	rd.Pieces.taken += n
	return rd.Allowance.Take(n)
}

// Find is [session.LocateMessage] for use in a piece.
func (rd *Reading) Find(id string) (session.Location, bool, error) {
	at, ok, err := session.LocateMessage(rd.Reader, rd.Space, rd.Session, rd.Head, id)
	if !ok {
		rd.Pieces.Volatile = true // perhaps only the vector in the head says so
	}
	return at, ok, err
}

// detach makes a message that may be kept independent of the record that it was read from, and returns how many bytes
// the message points to. The record may be much larger, and may hold a content that was replaced.
func (rd *Reading) detach(m *session.Message) int {
	if !rd.Pieces.Computing || rd.Pieces.Volatile {
		return 0
	}
	m.Content, m.ToolCalls, m.Metadata, m.More = bytes.Clone(m.Content), bytes.Clone(m.ToolCalls), bytes.Clone(m.Metadata), bytes.Clone(m.More)
	return cap(m.Content) + cap(m.ToolCalls) + cap(m.Metadata) + cap(m.More) + TextBytes(m.Others...) +
		TextBytes(m.ID, m.Role, m.Name, m.ToolCallID, m.Parent, m.Actor, m.Origin, m.Version)
}

// DetachAll is [Reading.detach] for a list, whose own memory it counts too.
func (rd *Reading) DetachAll(list []session.Message) int {
	size := BytesOf[session.Message](cap(list))
	for i := range list {
		size += rd.detach(&list[i])
	}
	return size
}

// TextBytes returns the total length of the strings.
func TextBytes(texts ...string) (n int) {
	for _, s := range texts {
		n += len(s)
	}
	return n
}

// MapMessages yields what convert makes of each message with one of the ids, until the first error. convert also returns
// how many bytes its result points to, and must not depend on [session.Message.Overtaken].
//
// The reader of a node keeps the results for later calls with the same form. So form must name all that convert depends
// on beside the message, and nobody may change a result.
func MapMessages[F comparable, T any](
	r session.Reader, space, sessionID string, ids []string, form F, convert func(F, *session.Message) (T, int),
) iter.Seq2[*T, error] {
	return func(yield func(*T, error) bool) {
		if len(ids) == 0 {
			return
		}
		m, err := session.ShownHead(r, space, sessionID)
		if err != nil {
			yield(nil, err)
			return
		}
		rd := new(Read(r, space, sessionID, m))
		rd.HidesOvertaken = true
		rd.usePieces(form)
		for _, id := range ids {
			result, err := Piece(rd, session.MemoKey{Kind: pieceMapped, Name: id}, func() (result T, size int, err error) {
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

func (rd *Reading) byID(id string) (session.Message, error) {
	at, ok, err := rd.Find(id)
	if err != nil {
		return session.Message{}, err
	}
	if !ok {
		return session.Message{}, fmt.Errorf("message %.140q: %w", id, session.ErrNoMessage)
	}
	msg, _, err := rd.Message(Stop{Slot: at.Slot}, false)
	return msg, err
}

// OriginBytes is about the length of an origin.
const OriginBytes = 32
