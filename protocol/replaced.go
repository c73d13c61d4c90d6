package protocol

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/format/wire"
	"github.com/causeway-sync/causeway/vclock"
)

// MaxReplaced bounds [Frame.Replaced].
const MaxReplaced = 128

// ReplacedLabel says that an op of a frame writes a label which a later op has replaced or removed. The receiver does not erase
// the session by that label while it lacks the later op.
type ReplacedLabel struct {
	Seq vclock.Seq // of the op in the frame
	By  vclock.Dot
}

func (r *ReplacedLabel) fields(c *wire.Codec) {
	seqField(c, 1, &r.Seq)
	originField(c, 2, &r.By.Origin)
	seqField(c, 3, &r.By.Seq)
}

// ReplacedIn returns the entries of [Frame.Replaced] for the ops with the numbers [from, to).
func (f *Frame) ReplacedIn(from, to vclock.Seq) (list []ReplacedLabel) {
	for _, r := range f.Replaced {
		if r.Seq >= from && r.Seq < to {
			list = append(list, r)
		}
	}
	return list
}

// validReplaced reports whether each entry of [Frame.Replaced] names an op of the frame, and a replacing op.
func (f *Frame) validReplaced() bool {
	return len(f.Replaced) <= MaxReplaced && !slices.ContainsFunc(f.Replaced, func(r ReplacedLabel) bool {
		return r.Seq < f.From || r.Seq > f.To() || !validOrigin(r.By.Origin) || r.By.Seq == 0 || r.By.Seq > MaxSeq
	})
}
