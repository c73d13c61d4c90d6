package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// ErrUnvouched says that no stored voucher covers an op in its present form; see [protocol.Voucher].
var ErrUnvouched = errors.New("no core node has vouched for the op")

func voucherKey(f protocol.Feed, seq vclock.Seq) []byte {
	return binary.BigEndian.AppendUint64(session.VoucherPrefix(f.Space, f.Origin), uint64(seq))
}

// storedVoucher is a voucher with the key of its record.
type storedVoucher struct {
	key []byte
	*protocol.Voucher
}

// vouchersFrom yields the vouchers of a feed whose heads are at a number or behind it, in ascending order.
func vouchersFrom(r session.Reader, f protocol.Feed, from vclock.Seq) iter.Seq2[storedVoucher, error] {
	return func(yield func(storedVoucher, error) bool) {
		for e, err := range r.Scan(session.VoucherPrefix(f.Space, f.Origin), voucherKey(f, from), false) {
			v := storedVoucher{key: bytes.Clone(e.Key)}
			if err == nil {
				if v.Voucher, err = protocol.DecodeVoucher(bytes.Clone(e.Value)); err != nil {
					err = damaged(v.key, err)
				}
			}
			if !yield(v, err) || err != nil {
				return
			}
		}
	}
}

// KeepVoucher stores a voucher, and deletes those that it makes needless. So a range of whole ops has one voucher.
func KeepVoucher(tx session.Tx, f protocol.Feed, v *protocol.Voucher) error {
	from := session.VoucherRangeStart(v.Seq)
	if v.Folded > 0 {
		from = v.Fold(f).From
	}
	var needless [][]byte
	for old, err := range vouchersFrom(tx, f, from) {
		if err != nil {
			return err
		}
		if old.Seq > v.Seq {
			break
		}
		namesMore := slices.ContainsFunc(old.Emptied, func(m protocol.Mark) bool { return !slices.Contains(v.Emptied, m) })
		switch {
		case v.Folded == 0 && old.Folded > 0: // the chain of v proves nothing before a fold
			needless = nil
		case v.Folded > 0 || !namesMore:
			needless = append(needless, old.key)
		}
	}
	for _, key := range needless {
		if err := tx.Delete(key); err != nil {
			return err
		}
	}
	digest := v.Digest(f)
	return tx.Put(append(voucherKey(f, v.Seq), digest[:8]...), v.Encode())
}

// KeepVouchers stores the vouchers of ingested frames, and writes notices for the ops that came without one.
func KeepVouchers(tx session.Tx, frames []*protocol.Frame) error {
	bare := map[protocol.Feed]vclock.Seq{} // the first op since the last voucher
	for _, f := range frames {
		if f.Voucher == nil {
			if bare[f.Feed] == 0 {
				bare[f.Feed] = f.From
			}
			continue
		}
		delete(bare, f.Feed)
		if err := KeepVoucher(tx, f.Feed, f.Voucher); err != nil {
			return err
		}
	}
	for _, f := range frames {
		if first := bare[f.Feed]; first == 0 || f.From < first {
			continue
		}
		for _, seq := range []vclock.Seq{f.From, f.To()} { // a frame is in two ranges at most, or is a fold
			if err := tx.Put(session.UnvouchedKey(f.Space, vclock.Dot{Origin: f.Origin, Seq: seq}), nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// WithVoucher returns the frame in which an edge that may only read the space sends an op back to the core. from is the
// number of that op, and f must have the op. The result is as much of f as one voucher of the signers covers, or the
// fold that the core had there. The error may be [ErrUnvouched].
func WithVoucher(r session.Reader, f *protocol.Frame, from vclock.Seq, signers []protocol.SignerID) (*protocol.Frame, error) {
	var near []*protocol.Voucher
	for v, err := range vouchersFrom(r, f.Feed, from) {
		if err != nil {
			return nil, err
		}
		counts := slices.Contains(signers, v.Signer)
		if counts {
			near = append(near, v.Voucher)
		}
		if counts && v.Folded > 0 || v.Seq > f.To()+protocol.MaxFollowing {
			break
		}
	}
	why := ErrUnvouched
	for _, v := range near {
		proven, err := frameProvenBy(r, f, from, v)
		if errors.Is(err, session.ErrHistoryAway) { // another voucher may be nearer
			why = err
		} else if proven != nil || err != nil {
			return proven, err
		}
	}
	return nil, fmt.Errorf("op %d of %s of %s: %w", from, f.Origin, f.Space, why)
}

// frameProvenBy is [WithVoucher] for one voucher. It returns nil if the voucher does not cover the op.
func frameProvenBy(r session.Reader, f *protocol.Frame, from vclock.Seq, v *protocol.Voucher) (*protocol.Frame, error) {
	if v.Folded > 0 {
		fold := v.Fold(f.Feed)
		ours, held, err := ChainAt(r, f.Feed, v.Seq)
		if err != nil || !held || ours.Differs(v.Chain) || fold.From > from {
			return nil, err
		}
		return fold, nil
	}
	covered := v.Covers(f)
	if covered == 0 {
		return nil, nil
	}
	proven := new(*f)
	if covered < len(f.Entries) {
		proven, _ = f.Split(covered)
	}
	if v.Seq-proven.To() > protocol.MaxFollowing {
		return nil, nil
	}
	proven.Voucher = v
	for seq := proven.To() + 1; seq <= v.Seq; seq++ {
		dot := vclock.Dot{Origin: f.Origin, Seq: seq}
		rec, held, err := session.RecordAt(r, f.Space, dot)
		if err == nil && held && rec.InGap() {
			err = session.AwayError(f.Space, dot)
		}
		if err != nil || !held || rec.Fold != nil {
			return nil, err
		}
		proven.Following = append(proven.Following, entryOf(rec).Hash)
	}
	if !proven.Vouched() { // the voucher is of a branch that was given up
		return nil, nil
	}
	return proven, nil
}

// RangeVouched reports whether vouchers of the signers cover the range that begins at an op. Ops whose content was left
// at the core need none.
func RangeVouched(r session.Reader, first protocol.FeedSeq, signers []protocol.SignerID) (bool, error) {
	end := first.Seq + session.VoucherRangeOps
	for from := first.Seq; from < end; {
		f, err := FrameAt(r, first.Feed, from, Budget{Ops: int(end - from), Bytes: protocol.FrameBytesBudget})
		if f != nil && err == nil {
			f, err = WithVoucher(r, f, from, signers)
		}
		switch {
		case errors.Is(err, session.ErrHistoryAway):
			from++
		case errors.Is(err, ErrUnvouched):
			return false, nil
		case f == nil || err != nil:
			return err == nil, err
		default:
			from = f.To() + 1
		}
	}
	return true, nil
}

// RangeFrames returns the frames of the range that begins at an op, as far as they are held.
func RangeFrames(r session.Reader, first protocol.FeedSeq) (frames []protocol.Frame, _ error) {
	end := first.Seq + session.VoucherRangeOps
	for from := first.Seq; from < end; {
		f, err := FrameAt(r, first.Feed, from, Budget{Ops: int(end - from), Bytes: protocol.FrameBytesBudget})
		if f == nil || err != nil {
			return frames, err
		}
		f.Entries = slices.Clone(f.Entries)
		for i := range f.Entries {
			if !f.Entries[i].Hollow {
				f.Entries[i].Bytes = nil // a voucher needs no content, and a range can have 64 MB
			}
		}
		frames, from = append(frames, *f), f.To()+1
	}
	return frames, nil
}
