// Package erasureindex keeps the list of the ops that erase something at a client's request. The erasure report is made
// from that list.
//
// An entry is an empty record t/<space>\0<origin>\0<seq>. It is written with the op's record, also if the op has to
// wait. An entry stays when its feed is cut back, so readers check the op.
package erasureindex

import (
	"bytes"
	"encoding/binary"
	"fmt"

	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

const prefix = "t/"

// Lists reports whether an op belongs into the index. Retention and clearing are not requests to erase. The erasure of an
// earlier session of a name is a part of the erasure of that name.
func Lists(op *session.Op) bool {
	if x, erases := op.Body.(session.Erase); erases {
		return !x.Forget && !x.Implied
	}
	_, byLabel := op.Body.(session.LabelErasure)
	return byLabel
}

// Note puts an op into the index if it belongs there.
func Note(tx session.Tx, op *session.Op) error {
	if !Lists(op) {
		return nil
	}
	key := []byte(prefix + op.Space + "\x00" + string(op.Dot.Origin) + "\x00")
	if err := tx.Put(binary.BigEndian.AppendUint64(key, uint64(op.Dot.Seq)), nil); err != nil {
		return fmt.Errorf("list erasure %v: %w", op.Dot, err)
	}
	return nil
}

// Dots returns the entries of a space, by origin and number.
func Dots(r session.Reader, space string) (dots []vclock.Dot, _ error) {
	begin := []byte(prefix + space + "\x00")
	for e, err := range r.Scan(begin, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("read the erasures of %s: %w", space, err)
		}
		origin, seq, _ := bytes.Cut(e.Key[len(begin):], []byte{0})
		if len(seq) != 8 {
			return nil, fmt.Errorf("key %q of an erasure: %w", e.Key, session.ErrCorrupt)
		}
		dots = append(dots, vclock.Dot{Origin: vclock.Origin(origin), Seq: vclock.Seq(binary.BigEndian.Uint64(seq))})
	}
	return dots, nil
}
