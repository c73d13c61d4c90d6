package protocol

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"

	"github.com/klauspost/compress/zstd"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// The tables of this file: read only, and safe for concurrent use.
var (
	castagnoli = crc32.MakeTable(crc32.Castagnoli)
	packer     = newPacker()
	unpacker   = newUnpacker()
)

// crcTag is the tag byte of Frame.crc32c: field 15, fixed32.
const crcTag = 15<<3 | byte(protowire.Fixed32Type)

// NewFrame makes a frame of encoded ops that follow prev; it fills in the
// hashes and the last chain. The frame keeps the slices.
func NewFrame(f Feed, prev Head, ops [][]byte) Frame {
	fr := Frame{Feed: f, From: prev.Seq + 1, Prev: prev.Chain, Last: prev.Chain}
	for _, op := range ops {
		h := HashOp(op)
		fr.Entries = append(fr.Entries, Entry{Bytes: op, Hash: h})
		fr.Last = fr.Last.Next(h)
	}
	return fr
}

// Head is the feed's head after the frame.
func (f *Frame) Head() Head { return Head{Seq: f.To(), Chain: f.Last} }

// ChainAt gives the chain at a number from From-1 to To, zero within a fold; false
// outside. It costs a hash per entry walked.
func (f *Frame) ChainAt(n vclock.Seq) (Chain, bool) {
	if n+1 < f.From || n > f.To() {
		return Chain{}, false
	}
	if n == f.To() {
		return f.Last, true
	}
	if f.Folded > 0 && n >= f.From {
		return Chain{}, true
	}
	c := f.Prev
	for i := range f.Entries[:n+1-f.From] {
		c = c.Next(f.Entries[i].Hash)
	}
	return c, true
}

// Split gives the first n ops and the others as two frames, for 0 < n < number
// of ops. They share the frame's entries.
func (f *Frame) Split(n int) (front, back *Frame) {
	at := f.From + vclock.Seq(n)
	chain, _ := f.ChainAt(at - 1)
	return &Frame{Feed: f.Feed, From: f.From, Prev: f.Prev, Entries: f.Entries[:n:n], Last: chain, Replaced: f.ReplacedIn(f.From, at)},
		&Frame{Feed: f.Feed, From: at, Prev: chain, Entries: f.Entries[n:], Last: f.Last, Voucher: f.Voucher, Replaced: f.ReplacedIn(at, f.To()+1)}
}

// Verify checks the frame's bounds and that its ops, hashes and chains agree.
// It returns a *FrameError around ErrMalformed, ErrTooBig or ErrChain.
func (f *Frame) Verify() error { return f.verify(false) }

// verify is Verify; it leaves out the hashes of ops that were just made of their bytes.
func (f *Frame) verify(hashed bool) error {
	fail := func(i int, err error) error {
		return &FrameError{Feed: f.Feed, From: f.From, Offset: i, Err: err}
	}
	switch {
	case !validName(f.Space) || !validOrigin(f.Origin):
		return fail(-1, fmt.Errorf("name of feed: %w", ErrMalformed))
	case f.From == 0 || f.From > MaxSeq || f.Folded > uint64(MaxSeq-f.From)+1 || (len(f.Entries) == 0) != (f.Folded > 0 && !f.Sparse()):
		return fail(-1, fmt.Errorf("extent: %w", ErrMalformed))
	case len(f.Entries) > MaxFrameOps:
		return fail(-1, fmt.Errorf("%d ops: %w", len(f.Entries), ErrTooBig))
	case !f.validReplaced():
		return fail(-1, fmt.Errorf("replaced labels: %w", ErrMalformed))
	case f.From == 1 && f.Prev != Chain{}:
		return fail(-1, fmt.Errorf("chain before the first op: %w", ErrChain))
	case f.Sparse():
		if err := f.verifySparse(hashed); err != nil {
			return fail(-1, err)
		}
		return nil
	case f.Folded > 0:
		if f.Last == (Chain{}) {
			return fail(-1, ErrChain)
		}
		return nil
	}
	c := f.Prev
	for i := range f.Entries {
		e := &f.Entries[i]
		if err := e.verify(hashed); err != nil {
			return fail(i, err)
		}
		c = c.Next(e.Hash)
	}
	if c != f.Last {
		return fail(-1, ErrChain)
	}
	return nil
}

func (e *Entry) verify(hashed bool) error {
	if len(e.Bytes) > MaxOpBytes {
		return fmt.Errorf("op of %d bytes: %w", len(e.Bytes), ErrTooBig)
	}
	if !hashed && !e.Hollow && !e.Outline && HashOp(e.Bytes) != e.Hash {
		return fmt.Errorf("hash of op: %w", ErrChain)
	}
	return nil
}

// AppendFrame appends the encoded frame to b. It returns what [Frame.Verify]
// returns, or a *FrameError around ErrTooBig for more than MaxFrameBytes or
// MaxFrameRawBytes; then b comes back as it was. With Zstd it falls back to
// Plain when that is not longer.
func AppendFrame(b []byte, f *Frame, how Compression) ([]byte, error) {
	if err := f.Verify(); err != nil {
		return b, err
	}
	tooBig := func(n int) error {
		return &FrameError{Feed: f.Feed, From: f.From, Offset: -1, Err: fmt.Errorf("%d bytes: %w", n, ErrTooBig)}
	}
	size := 0
	for i := range f.Entries {
		size += len(f.Entries[i].Bytes) + entryBytes
	}
	c := wire.Writer(make([]byte, 0, size))
	wire.List(&c, 1, &f.Entries, MaxFrameOps, (*Entry).fields)
	raw, _ := c.Written() // there is nothing that could fail
	if len(raw) > MaxFrameRawBytes {
		return b, tooBig(len(raw))
	}
	body := raw
	if how == Zstd {
		body = packer.EncodeAll(raw, nil)
		if len(body) >= len(raw) {
			how, body = Plain, raw
		}
	}
	start := len(b)
	c = wire.Writer(b)
	w := frameWire{Frame: *f, count: uint64(len(f.Entries)), how: how, rawSize: uint64(len(raw)), body: body}
	w.fields(&c)
	b, _ = c.Written()
	sum := crc32.Checksum(b[start:], castagnoli)
	b = protowire.AppendFixed32(append(b, crcTag), sum)
	if n := len(b) - start; n > MaxFrameBytes {
		return b[:start], tooBig(n)
	}
	return b, nil
}

// DecodeFrame reads a whole encoded frame and verifies checksum, bounds and
// chain. It returns a *FrameError around ErrMalformed, ErrTooBig, ErrChecksum
// or ErrChain. The frame may share memory with b. It allocates at most
// MaxFrameRawBytes and in proportion to the number of ops.
func DecodeFrame(b []byte) (Frame, error) {
	f, _, err := decodeFrame(b)
	return f, err
}

func decodeFrame(b []byte) (Frame, Compression, error) {
	w, err := readFrame(b)
	f := &w.Frame
	if err == nil {
		f.Entries, err = w.entries()
	}
	if err != nil {
		return Frame{}, 0, &FrameError{Feed: f.Feed, From: f.From, Offset: -1, Err: err}
	}
	if err := f.verify(true); err != nil {
		return Frame{}, 0, err
	}
	return *f, w.how, nil
}

// frameWire is an encoded frame, whose entries are packed.
type frameWire struct {
	Frame
	count   uint64
	how     Compression
	rawSize uint64
	body    []byte
}

func (w *frameWire) fields(c *wire.Codec) {
	nameField(c, 1, &w.Space)
	originField(c, 2, &w.Origin)
	seqField(c, 3, &w.From)
	c.Hash(4, w.Prev[:])
	c.Hash(5, w.Last[:])
	wire.Uint(c, 6, &w.count, MaxFrameOps)
	wire.Uint(c, 7, &w.how, Zstd)
	wire.Uint(c, 8, &w.rawSize, MaxFrameRawBytes)
	c.Bytes(9, &w.body, MaxFrameBytes)
	wire.Uint(c, 10, &w.Folded, math.MaxUint64)
	wire.List(c, 13, &w.Gaps, MaxSparseOps, (*FrameGap).fields)
	wire.List(c, 16, &w.Stubs, MaxSparseOps, (*FrameStub).fields)
	w.voucherFields(c)
	wire.List(c, 19, &w.Replaced, MaxReplaced, (*ReplacedLabel).fields)
}

func readFrame(b []byte) (w frameWire, err error) {
	if len(b) > MaxFrameBytes {
		return w, fmt.Errorf("%d bytes: %w", len(b), ErrTooBig)
	}
	end := len(b) - 5
	if end < 0 || b[end] != crcTag {
		return w, fmt.Errorf("no checksum at the end: %w", ErrMalformed)
	}
	if crc32.Checksum(b[:end], castagnoli) != binary.LittleEndian.Uint32(b[end+1:]) {
		return w, ErrChecksum
	}
	c := wire.Reader(b[:end])
	w = wire.Read(&c, (*frameWire).fields)
	return w, c.Err()
}

// entries unpacks the ops.
func (w *frameWire) entries() ([]Entry, error) {
	raw := w.body
	if w.how == Zstd {
		var err error
		raw, err = unpacker.DecodeAll(w.body, make([]byte, 0, w.rawSize))
		if errors.Is(err, zstd.ErrDecoderSizeExceeded) {
			return nil, fmt.Errorf("unpacked size: %w", ErrTooBig)
		}
		if err != nil {
			return nil, fmt.Errorf("unpack: %w", ErrMalformed)
		}
	}
	if uint64(len(raw)) != w.rawSize {
		return nil, fmt.Errorf("unpacked size differs: %w", ErrMalformed)
	}
	var list []Entry
	if w.count > 0 {
		list = make([]Entry, 0, w.count)
	}
	c := wire.Reader(raw)
	for c.More() {
		wire.List(&c, 1, &list, MaxFrameOps, (*Entry).fields)
	}
	if c.Err() == nil && uint64(len(list)) != w.count {
		return nil, fmt.Errorf("%d ops, want %d: %w", len(list), w.count, ErrMalformed)
	}
	for i := range list {
		switch e := &list[i]; {
		case e.Outline:
			e.Hollow = false // it has a hash, too
		case !e.Hollow:
			e.Hash = HashOp(e.Bytes)
		}
	}
	return list, c.Err()
}

// entryBytes is what an encoded entry has at most beside its op, unless it is hollow.
const entryBytes = 12

func (e *Entry) fields(c *wire.Codec) {
	c.Bytes(1, &e.Bytes, MaxOpBytes)
	if (e.Hollow || e.Outline || !c.Writing()) && c.Hash(2, e.Hash[:]) && !c.Writing() {
		e.Hollow = true
	}
	c.Bool(3, &e.Outline)
}

func newPacker() *zstd.Encoder {
	w, err := zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithWindowSize(MaxFrameRawBytes), zstd.WithEncoderCRC(false))
	if err != nil {
		panic(fmt.Sprintf("protocol: zstd encoder: %v", err))
	}
	return w
}

func newUnpacker() *zstd.Decoder {
	r, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(MaxFrameRawBytes),
		zstd.WithDecoderMaxWindow(MaxFrameRawBytes), zstd.WithDecodeAllCapLimit(true))
	if err != nil {
		panic(fmt.Sprintf("protocol: zstd decoder: %v", err))
	}
	return r
}
