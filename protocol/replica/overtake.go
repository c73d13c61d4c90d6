package replica

import (
	"bytes"
	"encoding/binary"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// waitsIn reports whether an op of a feed waits in a session.
func waitsIn(r session.Reader, f protocol.Feed, id string) (bool, error) {
	for _, prefix := range [][]byte{session.WaitPrefix(f.Space, id), session.WaitErasures(f.Space, id)} {
		key, err := first(r, append(append(prefix, f.Origin...), 0), nil)
		if key != nil || err != nil {
			return key != nil, err
		}
	}
	return false, nil
}

// WaitsSince reports whether ops of a feed wait in a session, other than erasures, and when the first of them came, in
// milliseconds by the node's clock. The time is 0 for an op that was written here, where it is not known, and once followers
// have waited long enough.
func WaitsSince(r session.Reader, f protocol.Feed, id string) (came uint64, waits bool, err error) {
	for e, err := range r.Scan(append(append(session.WaitPrefix(f.Space, id), f.Origin...), 0), nil, false) {
		came, _ = binary.Uvarint(e.Value) // earlier versions and repairs leave the value empty
		return came, err == nil, err
	}
	return 0, false, nil
}

// DateWaiting notes the present time for the waiting ops of a space that have none; see [WaitsSince]. After [GiveWay] that
// makes followers wait for the causes that were taken out, as they wait for any cause that is late.
func DateWaiting(tx session.Tx, space string, now Now) error {
	var undated [][]byte
	for e, err := range tx.Scan(session.WaitsPrefix(space), nil, false) {
		if err != nil {
			return err
		}
		if len(e.Value) == 0 {
			undated = append(undated, bytes.Clone(e.Key))
		}
	}
	for _, key := range undated {
		if err := tx.Put(key, binary.AppendUvarint(nil, now.Wall)); err != nil {
			return err
		}
	}
	return nil
}

// Waiting reports whether an op of such an origin waits in a session, or, without an id, anywhere in a space.
func Waiting(r session.Reader, space, id string, of func(vclock.Origin) bool) (bool, error) {
	s, err := loadSpace(r, space)
	if err != nil || s.waiting == 0 {
		return false, err
	}
	all, prefix := session.WaitsPrefix(space), session.WaitsPrefix(space)
	if id != "" {
		prefix = session.WaitPrefix(space, id)
	}
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return false, err
		}
		in, _, _ := bytes.Cut(e.Key[len(all):], []byte{0})
		dot, err := session.ParseWaitKey(space, string(in), e.Key)
		if err != nil || of(dot.Origin) {
			return err == nil, err
		}
	}
	return false, nil
}

// WaitingDots lists the ops that wait in a session and that held does not cover, of each origin in their order.
func WaitingDots(r session.Reader, space, id string, held vclock.Vector) (list []vclock.Dot, err error) {
	prefix := session.WaitPrefix(space, id)
	for from := prefix; ; {
		key, err := first(r, prefix, from)
		if key == nil || err != nil {
			return list, err
		}
		dot, err := session.ParseWaitKey(space, id, key)
		if err != nil {
			return nil, err
		}
		if !held.Covers(dot) {
			list = append(list, dot)
		}
		from = append(binary.BigEndian.AppendUint64(key[:len(key)-8], uint64(max(dot.Seq, held.At(dot.Origin)))), 0)
	}
}
