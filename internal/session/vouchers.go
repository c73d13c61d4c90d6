package session

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/vclock"
)

// An edge keeps the core's vouchers for the spaces that it may only read. An op that is emptied or folded there needs a new
// voucher, so the commit that changes the op also writes a notice for its range of the feed.
const (
	VoucherPrefixAll   = "V/" // with a space and a zero byte: the space keeps vouchers; with more: a voucher
	UnvouchedPrefixAll = "W/" // a notice that a range of ops may lack a voucher

	// VoucherRangeOps is the size of a range.
	VoucherRangeOps = 256
)

// KeepsVouchersKey is the key of the record that says that a space keeps vouchers.
func KeepsVouchersKey(space string) []byte { return append([]byte(VoucherPrefixAll+space), 0) }

// VoucherPrefix begins the keys of the vouchers of a feed.
func VoucherPrefix(space string, origin vclock.Origin) []byte {
	return feedPrefix(VoucherPrefixAll, space, origin)
}

// VoucherRangeStart returns the first number of the range that seq is in.
func VoucherRangeStart(seq vclock.Seq) vclock.Seq { return seq - (seq-1)%VoucherRangeOps }

// UnvouchedKey is the key of the notice for the range that an op is in.
func UnvouchedKey(space string, dot vclock.Dot) []byte {
	return binary.BigEndian.AppendUint64(feedPrefix(UnvouchedPrefixAll, space, dot.Origin), uint64(VoucherRangeStart(dot.Seq)))
}

// ParseUnvouchedKey returns the space and the first op of a notice's range.
func ParseUnvouchedKey(key []byte) (space string, first vclock.Dot, err error) {
	space, first, ok := parseFeedKey(UnvouchedPrefixAll, key)
	if !ok {
		return "", first, fmt.Errorf("key of a range without a voucher %q: %w", key, ErrCorrupt)
	}
	return space, first, nil
}

// noteEmptied writes the notice for an op that has lost its content, if its space keeps vouchers.
func noteEmptied(tx Tx, space string, dot vclock.Dot) error {
	keeps, err := tx.Get(KeepsVouchersKey(space))
	if keeps == nil && !errors.Is(err, ErrCorrupt) { // a damaged record is there, and must not hold up an erasure
		return err
	}
	return tx.Put(UnvouchedKey(space, dot), nil)
}

// noteFolded is noteEmptied for a fold. A fold also breaks the chain from earlier ops to their voucher, which can be as
// far away as one delivery is long: two ranges.
func noteFolded(tx Tx, space string, dot vclock.Dot) error {
	for range 3 {
		if err := noteEmptied(tx, space, dot); err != nil || dot.Seq <= VoucherRangeOps {
			return err
		}
		dot.Seq -= VoucherRangeOps
	}
	return nil
}
