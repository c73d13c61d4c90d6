package protocol

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// Voucher is a core node's signed statement that it held a feed up to a head. With a voucher, an edge that may only read
// a space can return ops to a restored core.
//
// The chain of the head proves every whole op before it, and the order. It proves nothing about an emptied op or a fold,
// because their bytes do not give their hashes. So a voucher names those too, and an edge cannot blank an op.
//
// The machines ignore vouchers. Package trust signs and checks them, and package replica stores them.
type Voucher struct {
	Head
	Emptied []Mark // ops up to the head that the core node held without content

	// A voucher with Folded is for the fold of so many ops that follows the chain Prev and ends at the head, and for nothing else.
	Folded uint64
	Prev   Chain

	Signer    SignerID
	Signature []byte // over [Voucher.Digest]
}

// Mark identifies an emptied op with all its remaining bytes.
type Mark [16]byte

// SignerID identifies the certificate of a core node's issuer.
type SignerID [16]byte

// Bounds of vouchers.
const (
	MaxMarksPerVoucher = MaxDeliverOps
	MaxFollowing       = 1024 // hashes between the end of a frame and the head of its voucher
	maxSignatureBytes  = 128
)

func markOf(seq vclock.Seq, e Entry) Mark {
	sum := sha256.Sum256(slices.Concat(binary.BigEndian.AppendUint64(nil, uint64(seq)), e.Hash[:], e.Bytes))
	return Mark(sum[:len(Mark{})])
}

// Vouch gives frames their vouchers, which sign completes. The frames of each feed must be consecutive. A fold gets a
// voucher of its own. Any other run of a feed's frames shares the voucher of its last frame.
func Vouch(frames []Frame, sign func(Feed, Voucher) (*Voucher, error)) (err error) {
	open := map[Feed]*Voucher{}
	drafts := make([]*Voucher, len(frames))
	for i := len(frames) - 1; i >= 0; i-- {
		f := &frames[i]
		if f.Folded > 0 && !f.Sparse() {
			drafts[i] = &Voucher{Head: f.Head(), Folded: f.Folded, Prev: f.Prev}
			delete(open, f.Feed)
			continue
		}
		marks := f.marks()
		if v := open[f.Feed]; v == nil || len(v.Emptied)+len(marks) > MaxMarksPerVoucher {
			drafts[i] = &Voucher{Head: f.Head()}
			open[f.Feed] = drafts[i]
		}
		open[f.Feed].Emptied = append(marks, open[f.Feed].Emptied...)
	}
	for i, v := range drafts {
		if v != nil && err == nil {
			frames[i].Voucher, err = sign(frames[i].Feed, *v)
		}
	}
	return err
}

// marks returns the marks of the frame's emptied ops.
func (f *Frame) marks() (marks []Mark) {
	seq, gaps := f.From-1, f.Gaps
	for _, e := range f.Entries {
		for seq++; len(gaps) > 0 && gaps[0].From == seq; gaps = gaps[1:] {
			seq += vclock.Seq(gaps[0].Ops)
		}
		if e.Hollow {
			marks = append(marks, markOf(seq, e))
		}
	}
	return marks
}

// Digest is what a core node signs. Its beginning tells it from all else that the same key signs.
func (v *Voucher) Digest(f Feed) [sha256.Size]byte {
	b := []byte("causeway voucher 1")
	for _, name := range []string{f.Space, string(f.Origin)} {
		b = append(binary.BigEndian.AppendUint64(b, uint64(len(name))), name...)
	}
	b = append(binary.BigEndian.AppendUint64(b, uint64(v.Seq)), v.Chain[:]...)
	b = append(binary.BigEndian.AppendUint64(b, v.Folded), v.Prev[:]...)
	for _, m := range v.Emptied {
		b = append(b, m[:]...)
	}
	return sha256.Sum256(b)
}

// Fold returns the fold that a voucher with Folded is for.
func (v *Voucher) Fold(f Feed) *Frame {
	return &Frame{Feed: f, From: v.Seq + 1 - vclock.Seq(v.Folded), Prev: v.Prev, Last: v.Chain, Folded: v.Folded, Voucher: v}
}

// Covers counts the ops at the beginning of a frame that lie within the voucher's head, and are whole or named as emptied.
func (v *Voucher) Covers(f *Frame) int {
	for i, e := range f.Entries {
		seq := f.From + vclock.Seq(i)
		if seq > v.Seq || e.Outline || e.Hollow && !slices.Contains(v.Emptied, markOf(seq, e)) {
			return i
		}
	}
	return len(f.Entries)
}

// Vouched reports whether the frame's voucher stands for exactly this content. The caller has verified the frame, and
// checks the signature.
func (f *Frame) Vouched() bool {
	v := f.Voucher
	switch {
	case v == nil || f.Sparse():
		return false
	case f.Folded > 0 || v.Folded > 0:
		return f.Folded == v.Folded && f.Prev == v.Prev && f.Head() == v.Head
	}
	reached := f.Head()
	for _, h := range f.Following {
		reached = Head{Seq: reached.Seq + 1, Chain: reached.Chain.Next(h)}
	}
	return reached == v.Head && v.Covers(f) == len(f.Entries)
}

// Encode returns the voucher as it is stored and sent.
func (v *Voucher) Encode() []byte {
	c := wire.Writer(nil)
	v.fields(&c)
	b, _ := c.Written() // there is nothing that could fail
	return b
}

// DecodeVoucher is the inverse of [Voucher.Encode]. The voucher may share memory with b.
func DecodeVoucher(b []byte) (*Voucher, error) {
	c := wire.Reader(b)
	v := wire.Read(&c, (*Voucher).fields)
	return &v, cmp.Or(c.Err(), need(v.Seq > 0 && v.Folded <= uint64(v.Seq), "extent of a voucher"))
}

func (v *Voucher) fields(c *wire.Codec) {
	v.Head.fields(c)
	wire.Hashes(c, 3, &v.Emptied, MaxMarksPerVoucher, func(m *Mark) []byte { return m[:] })
	wire.Uint(c, 4, &v.Folded, math.MaxUint64)
	c.Hash(5, v.Prev[:])
	c.Hash(6, v.Signer[:])
	c.Bytes(7, &v.Signature, maxSignatureBytes)
}

// voucherFields are the fields of a frame that concern its voucher.
func (f *Frame) voucherFields(c *wire.Codec) {
	if c.Writing() && f.Voucher != nil {
		wire.Message(c, 17, f.Voucher, (*Voucher).fields)
	} else if num, _ := c.Field(); !c.Writing() && num == 17 {
		f.Voucher = new(Voucher)
		wire.Message(c, 17, f.Voucher, (*Voucher).fields)
	}
	wire.Hashes(c, 18, &f.Following, MaxFollowing, func(h *Hash) []byte { return h[:] })
}
