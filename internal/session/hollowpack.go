package session

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// Emptied (hollow) ops are stored in packs, one for each range of packOps numbers of a feed. Such an op is only a hash and a few
// numbers, and a record of its own would triple its size.
//
// Invariant: a hollow op is in its pack and has no record; any other op has only a record. If both exist, the record counts.
const packOps = 16

const packPrefixAll = "h/"

func packOf(seq vclock.Seq) uint64 { return (uint64(seq) - 1) / packOps }

// PackKey returns the key of one pack of a feed.
func PackKey(space string, origin vclock.Origin, pack uint64) []byte {
	return binary.BigEndian.AppendUint64(packPrefix(space, origin), pack)
}

// packPrefix begins the keys of all packs of one feed.
func packPrefix(space string, origin vclock.Origin) []byte {
	return feedPrefix(packPrefixAll, space, origin)
}

// PackedOp is an op of a pack.
type PackedOp struct {
	Seq  vclock.Seq
	Lost bool // its pack was damaged: it is to be fetched
	Rec  Record
}

const (
	packVersion = 1

	packLost  = 1 << 4 // a flag in the byte with the op's position
	packChain = 1 << 5 // the chain is stored; otherwise it follows from the previous op
)

// readPack returns the ops of a pack by number.
func readPack(r Reader, key []byte, pack uint64) ([]PackedOp, error) {
	b, err := r.Get(key)
	if err != nil {
		return nil, fmt.Errorf("read emptied ops: %w", err)
	}
	return DecodePack(key, b, pack)
}

// DecodePack reads the ops of the pack with a number. It returns a [CorruptError] with the key for damaged bytes.
func DecodePack(key, b []byte, pack uint64) ([]PackedOp, error) {
	if b == nil {
		return nil, nil
	}
	p := Unpacker{Rest: b}
	if p.Byte() != packVersion {
		p.Fail()
	}
	var ops []PackedOp
	said := make([]byte, 0, 4*len(b)) // the bytes of all ops, concatenated
	var ends []int
	for len(p.Rest) > 0 && p.Err == nil {
		at := p.Byte()
		op := PackedOp{Seq: vclock.Seq(pack*packOps + uint64(at%packOps) + 1), Lost: at&packLost != 0}
		if len(ops) > 0 && op.Seq <= ops[len(ops)-1].Seq {
			p.Fail()
		}
		if !op.Lost {
			op.Rec.Hollow = true
			op.Rec.Arrival, op.Rec.Slot = p.Uint(), p.Uint()
			copy(op.Rec.Hash[:], p.Take(sha256.Size))
			if at&packChain != 0 {
				copy(op.Rec.Chain[:], p.Take(sha256.Size))
			} else if len(ops) > 0 {
				op.Rec.Chain = chainAfter(ops[len(ops)-1].Rec.Chain, op.Rec.Hash)
			}
			said = p.decompress(said)
		}
		ops, ends = append(ops, op), append(ends, len(said))
	}
	if err := p.End(key); err != nil {
		return nil, err
	}
	for i, from := 0, 0; i < len(ops); i++ {
		ops[i].Rec.Bytes, from = said[from:ends[i]:ends[i]], ends[i]
	}
	return ops, nil
}

// EncodePack returns the stored form of a pack.
func EncodePack(ops []PackedOp) []byte {
	b := []byte{packVersion}
	var s compressor
	for i := range ops {
		op := &ops[i]
		at := byte((op.Seq - 1) % packOps)
		if op.Lost {
			b = append(b, at|packLost)
			continue
		}
		follows := i > 0 && !ops[i-1].Lost && ops[i-1].Seq == op.Seq-1 &&
			chainAfter(ops[i-1].Rec.Chain, op.Rec.Hash) == op.Rec.Chain
		if !follows {
			at |= packChain
		}
		b = binary.AppendUvarint(append(b, at), op.Rec.Arrival)
		b = binary.AppendUvarint(b, op.Rec.Slot)
		b = append(b, op.Rec.Hash[:]...)
		if !follows {
			b = append(b, op.Rec.Chain[:]...)
		}
		b = s.compress(b, op.Rec.Bytes)
	}
	return b
}

// chainAfter returns the chain of a feed after an op with this hash; see package protocol.
func chainAfter(before, hash [32]byte) [32]byte {
	var b [2 * sha256.Size]byte
	copy(b[:], before[:])
	copy(b[sha256.Size:], hash[:])
	return sha256.Sum256(b[:])
}

// changePack rewrites the pack that dot belongs to.
func changePack(tx Tx, space string, dot vclock.Dot, change func([]PackedOp) []PackedOp) error {
	pack := packOf(dot.Seq)
	key := PackKey(space, dot.Origin, pack)
	ops, err := readPack(tx, key, pack)
	if err != nil {
		return err
	}
	had := len(ops)
	ops = change(ops)
	if len(ops) == 0 {
		if had == 0 {
			return nil
		}
		return tx.Delete(key)
	}
	return tx.Put(key, EncodePack(ops))
}

// placeIn returns the index at which seq is or belongs in ops, and whether it is there.
func placeIn(ops []PackedOp, seq vclock.Seq) (int, bool) {
	return slices.BinarySearchFunc(ops, seq, func(o PackedOp, seq vclock.Seq) int { return int(o.Seq) - int(seq) })
}

// putHollow stores an op in its pack, and deletes the op's own record.
func putHollow(tx Tx, space string, dot vclock.Dot, rec Record) error {
	err := changePack(tx, space, dot, func(ops []PackedOp) []PackedOp {
		at, there := placeIn(ops, dot.Seq)
		if !there {
			ops = slices.Insert(ops, at, PackedOp{Seq: dot.Seq})
		}
		ops[at] = PackedOp{Seq: dot.Seq, Rec: rec}
		return ops
	})
	if err == nil {
		err = noteEmptied(tx, space, dot)
	}
	if err != nil {
		return err
	}
	key := OpKey(space, dot.Origin, dot.Seq)
	if b, err := tx.Get(key); b == nil && err == nil {
		return nil
	}
	return tx.Delete(key)
}

// hollowAt reads an op from its pack, false if it is not there.
func hollowAt(r Reader, space string, dot vclock.Dot) (Record, bool, error) {
	pack := packOf(dot.Seq)
	ops, err := readPack(r, PackKey(space, dot.Origin, pack), pack)
	if err != nil {
		return Record{}, false, err
	}
	at, there := placeIn(ops, dot.Seq)
	if !there {
		return Record{}, false, nil
	}
	if ops[at].Lost {
		return Record{}, false, lostOp(OpKey(space, dot.Origin, dot.Seq))
	}
	return ops[at].Rec, true, nil
}

func lostOp(key []byte) error {
	return &CorruptError{Key: key, Err: errors.New("it was lost with others that lay beside it"), Hint: fetchHint}
}

// DropRecord deletes the record of an op.
func DropRecord(tx Tx, space string, dot vclock.Dot) error {
	err := changePack(tx, space, dot, func(ops []PackedOp) []PackedOp {
		if at, there := placeIn(ops, dot.Seq); there {
			return slices.Delete(ops, at, at+1)
		}
		return ops
	})
	if err != nil {
		return err
	}
	return tx.Delete(OpKey(space, dot.Origin, dot.Seq))
}

// Records yields the op records of a feed in order, starting at from. It ends at a missing op, or with an error at a damaged one. A
// fold yields one record.
func Records(r Reader, space string, origin vclock.Origin, from vclock.Seq) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		w := packWalk{r: r, space: space, origin: origin, next: from, pack: math.MaxUint64}
		for e, err := range r.Scan(OpPrefix(space, origin), OpKey(space, origin, from), false) {
			if err != nil {
				yield(Record{}, err)
				return
			}
			seq := vclock.Seq(binary.BigEndian.Uint64(e.Key[len(e.Key)-8:]))
			if !w.until(seq, yield) || w.next != seq {
				return
			}
			rec, err := ParseRecord(e.Key, e.Value)
			if !yield(rec, err) || err != nil {
				return
			}
			w.next++
			if rec.InGap() {
				w.next = rec.Fold.Last + 1
			}
		}
		w.until(math.MaxUint64, yield)
	}
}

// packWalk goes through the packs of a feed.
type packWalk struct {
	r      Reader
	space  string
	origin vclock.Origin
	next   vclock.Seq
	pack   uint64 // the pack that ops was read from
	ops    []PackedOp
}

// until yields the consecutive packed and folded ops before end. It returns false to stop the walk.
func (w *packWalk) until(end vclock.Seq, yield func(Record, error) bool) bool {
	for ; w.next < end; w.next++ {
		if pack := packOf(w.next); pack != w.pack {
			var err error
			if w.ops, err = readPack(w.r, PackKey(w.space, w.origin, pack), pack); err != nil {
				yield(Record{}, err)
				return false
			}
			w.pack = pack
		}
		at, there := placeIn(w.ops, w.next)
		if !there {
			f, folded, err := FoldAt(w.r, w.space, vclock.Dot{Origin: w.origin, Seq: w.next})
			if err != nil {
				yield(Record{}, err)
				return false
			}
			if !folded {
				return true
			}
			if !yield(f.record(f.Last), nil) {
				return false
			}
			w.next = f.Last
			continue
		}
		if w.ops[at].Lost {
			yield(Record{}, lostOp(OpKey(w.space, w.origin, w.next)))
			return false
		}
		if !yield(w.ops[at].Rec, nil) {
			return false
		}
	}
	return true
}

// PacksPrefix begins the keys of all packs of a space.
func PacksPrefix(space string) []byte { return append([]byte(packPrefixAll+space), 0) }

// ParsePackKey returns the feed that a pack belongs to.
func ParsePackKey(key []byte) (space string, origin vclock.Origin, err error) {
	space, dot, ok := parseFeedKey(packPrefixAll, key)
	if !ok {
		return "", "", fmt.Errorf("key of emptied ops %q: %w", key, ErrCorrupt)
	}
	return space, dot.Origin, nil
}

// LastPacked is the highest number of a feed that is in a pack, 0 if there is none.
func LastPacked(r Reader, space string, origin vclock.Origin) (vclock.Seq, error) {
	for e, err := range r.Scan(packPrefix(space, origin), nil, true) {
		if err != nil {
			return 0, fmt.Errorf("scan emptied ops: %w", err)
		}
		ops, err := DecodePack(e.Key, e.Value, packNumber(e.Key))
		if err != nil || len(ops) == 0 {
			return 0, err
		}
		return ops[len(ops)-1].Seq, nil
	}
	return 0, nil
}

func packNumber(key []byte) uint64 { return binary.BigEndian.Uint64(key[len(key)-8:]) }

// Arrivals calls visit with the arrival number of each op in a stored pack, or with an error for a lost op. A damaged pack counts as a
// full pack of lost ops.
func Arrivals(key, value []byte, visit func(arrival uint64, err error)) {
	ops, err := DecodePack(key, value, packNumber(key))
	if value == nil || err != nil {
		for range packOps {
			visit(0, ErrCorrupt)
		}
	}
	for i := range ops {
		if ops[i].Lost {
			err = ErrCorrupt
		}
		visit(ops[i].Rec.Arrival, err)
		err = nil
	}
}

// LostOps returns an error for each op of a pack that must be fetched, in order.
func LostOps(r Reader, key []byte) ([]error, error) {
	space, origin, err := ParsePackKey(key)
	if err != nil {
		return nil, err
	}
	ops, err := readPack(r, key, packNumber(key))
	var list []error
	for i := range ops {
		if ops[i].Lost {
			list = append(list, lostOp(OpKey(space, origin, ops[i].Seq)))
		}
	}
	return list, err
}

// LosePack replaces a damaged pack: its ops are marked as lost, and fetched when
// somebody reads them. head is the number of the last op of the feed; if that is not
// known (0), it is the last one of which something is stored.
func LosePack(tx Tx, key []byte, head vclock.Seq) error {
	space, origin, err := ParsePackKey(key)
	if err != nil {
		return err
	}
	pack := packNumber(key)
	if _, err := readPack(tx, key, pack); !errors.Is(err, ErrCorrupt) {
		return err
	}
	var ops []PackedOp
	first := vclock.Seq(pack*packOps + 1)
	last, there := first+packOps-1, vclock.Seq(0)
	if head > 0 {
		last = min(last, head)
	}
	for seq := first; seq <= last; seq++ {
		b, err := tx.Get(OpKey(space, origin, seq))
		kept := b != nil || err != nil
		if !kept {
			_, kept, err = FoldAt(tx, space, vclock.Dot{Origin: origin, Seq: seq})
			if err != nil && !errors.Is(err, ErrCorrupt) {
				return err
			}
		}
		if !kept {
			gap, err := GapAt(tx, space, vclock.Dot{Origin: origin, Seq: seq})
			kept = gap != nil
			if err != nil {
				return err
			}
		}
		if kept {
			there = seq
		} else { // also in doubt: the op is then fetched, and perhaps folded again
			ops = append(ops, PackedOp{Seq: seq, Lost: true})
		}
	}
	if head == 0 {
		next, err := nextKept(tx, space, vclock.Dot{Origin: origin, Seq: last})
		if err != nil {
			return err
		}
		if next == 0 {
			ops = slices.DeleteFunc(ops, func(o PackedOp) bool { return o.Seq > there })
		}
	}
	if len(ops) == 0 {
		return tx.Delete(key)
	}
	return tx.Put(key, EncodePack(ops))
}

// BlankedMessages returns the blanked messages in up to limit packs of a space, from a key on, and the key to go on from. It passes
// over damaged packs.
func BlankedMessages(r Reader, space string, from []byte, limit int) (ops []Op, next []byte, _ error) {
	for e, err := range r.Scan([]byte(packPrefixAll+space+"\x00"), from, false) {
		if bad, ok := errors.AsType[*CorruptError](err); ok && len(bad.Key) > 0 {
			return ops, append(slices.Clone(bad.Key), 0), nil
		}
		limit--
		if err != nil || limit < 0 {
			return ops, slices.Clone(e.Key), err
		}
		packed, _ := DecodePack(e.Key, e.Value, packNumber(e.Key))
		for i := range packed {
			if op, err := DecodeStoredOp(packed[i].Rec.Bytes); err == nil && op.Fate == Blanked && MessageID(&op) != "" {
				ops = append(ops, op)
			}
		}
	}
	return ops, nil, nil
}
