package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// remakeChecks is how many ops before the last one are checked against the
// chain when a feed's head is made anew.
const remakeChecks = 8

// RemakeHead makes a damaged head of a feed anew. If that is what the node was told last, and
// the op records do not say otherwise, it is what it was. Else it comes from those:
// number and chain of the last one. Where the records before it do not lead up to that
// chain, it is an error and nothing is written. If the last record is damaged
// too, the error names it: see [Restore].
func RemakeHead(tx session.Tx, f protocol.Feed, told protocol.Head) (protocol.Head, error) {
	h, err := HeadOf(tx, f)
	if !errors.Is(err, session.ErrCorrupt) {
		return h, err // it is sound again
	}
	last, err := LastOf(tx, f)
	if told.Seq > 0 && (err == nil && last == told.Seq || errors.Is(err, session.ErrCorrupt) && last <= told.Seq) {
		return told, saveHead(tx, f, told)
	}
	if err != nil {
		return h, err
	}
	if last == 0 { // the records of a feed that was cut back to nothing
		return h, errors.Join(listHead(tx, f, protocol.Head{}), tx.Delete(feedKey(f)))
	}
	rec, err := record(tx, f, last)
	if err != nil {
		return h, err
	}
	if rec.Chain == [32]byte{} {
		return h, lostChain(f, last)
	}
	h = protocol.Head{Seq: last, Chain: rec.Chain}
	for seq := last; seq > 1 && seq+remakeChecks > last && rec.Fold == nil; seq-- {
		before, err := record(tx, f, seq-1)
		if errors.Is(err, session.ErrCorrupt) {
			break // it is repaired by itself, and compared then
		}
		if err != nil {
			return h, err
		}
		if before.Chain == [32]byte{} {
			break // it is behind a fold, and lost
		}
		if protocol.Chain(before.Chain).Next(entryOf(rec).Hash) != rec.Chain {
			return h, damaged(session.OpKey(f.Space, f.Origin, seq), errors.New("the chain does not lead here"))
		}
		rec = before
	}
	return h, saveHead(tx, f, h)
}

// LastOf is the number of the last op of a feed, though its record or the feed's head be
// damaged; zero if there is none. Beside an error about a damaged pack or fold it is that
// of the last record.
func LastOf(r session.Reader, f protocol.Feed) (last vclock.Seq, err error) {
	prefix := session.OpPrefix(f.Space, f.Origin)
	for e, err := range r.Scan(prefix, nil, true) {
		key, err := keyOf(e, err)
		if err != nil {
			return 0, fmt.Errorf("last op of %s of %s: %w", f.Origin, f.Space, err)
		}
		if len(key) != len(prefix)+8 {
			return 0, damaged(key, errors.New("key of an op is malformed"))
		}
		last = vclock.Seq(binary.BigEndian.Uint64(key[len(prefix):]))
		if rec, err := session.ParseRecord(key, e.Value); err == nil && rec.InGap() { // the feed was cut there
			last = rec.Fold.Last
		}
		break
	}
	packed, err := session.LastPacked(r, f.Space, f.Origin)
	if err != nil {
		return last, fmt.Errorf("last op of %s of %s: %w", f.Origin, f.Space, err)
	}
	folded, err := session.LastFolded(r, f.Space, f.Origin)
	if err != nil {
		return last, fmt.Errorf("last op of %s of %s: %w", f.Origin, f.Space, err)
	}
	return max(last, packed, folded), nil
}

// RemakePack makes a damaged pack of ops anew: as lost ones, which are fetched when
// somebody reads them. It returns the feed.
func RemakePack(tx session.Tx, key []byte) (protocol.Feed, error) {
	space, origin, err := session.ParsePackKey(key)
	if err != nil {
		return protocol.Feed{}, err
	}
	f := protocol.Feed{Space: space, Origin: origin}
	head, err := HeadOf(tx, f)
	if err != nil {
		return f, err
	}
	return f, session.LosePack(tx, key, head.Seq)
}

// RemakeFold makes a damaged fold anew, see [session.RemakeFold]. It returns the feed.
func RemakeFold(tx session.Tx, key []byte) (protocol.Feed, error) {
	space, first, err := session.ParseFoldKey(key)
	if err != nil {
		return protocol.Feed{}, err
	}
	f := protocol.Feed{Space: space, Origin: first.Origin}
	head, err := HeadOf(tx, f)
	if err != nil {
		return f, err
	}
	return f, session.RemakeFold(tx, key, head.Seq, head.Chain)
}

// RemakeEnd is [RemakePack] or [RemakeFold] for a feed whose head is damaged too: it ends
// now with the last op of which something is there. It returns the feed.
func RemakeEnd(tx session.Tx, key []byte) (protocol.Feed, error) {
	if space, first, err := session.ParseFoldKey(key); err == nil {
		return protocol.Feed{Space: space, Origin: first.Origin}, session.RemakeFold(tx, key, 0, [32]byte{})
	}
	space, origin, err := session.ParsePackKey(key)
	if err != nil {
		return protocol.Feed{}, err
	}
	return protocol.Feed{Space: space, Origin: origin}, session.LosePack(tx, key, 0)
}

// keyOf gives the key of what a scan yields, also that of a damaged record.
func keyOf(e session.Entry, err error) ([]byte, error) {
	if bad, ok := errors.AsType[*session.CorruptError](err); ok {
		return bad.Key, nil
	}
	return e.Key, err
}

// RemakeSpace makes a space's damaged record anew: its counters, from the ops,
// the waiting ops and the sessions that are there. Arrivals go on behind every
// arrival that can be read, with room for those that cannot.
func RemakeSpace(tx session.Tx, space string) error {
	var s spaceState
	var unreadable, ops uint64
	note := func(arrival uint64, err error) {
		ops++
		if err != nil {
			unreadable++
		}
		s.arrivals = max(s.arrivals, arrival)
	}
	err := walk(tx, session.OpsPrefix(space), func(key, value []byte) {
		rec, err := session.ParseRecord(key, value)
		note(rec.Arrival, err)
		if rec.InGap() {
			ops += uint64(rec.Fold.Last - rec.Fold.First)
		}
	})
	if err == nil {
		err = walk(tx, session.PacksPrefix(space), func(key, value []byte) { session.Arrivals(key, value, note) })
	}
	if err == nil {
		err = walk(tx, session.FoldsPrefix(space), func(key, value []byte) {
			f, err := session.ParseFold(key, value)
			note(f.Arrival, err)
			ops += uint64(f.Last - f.First)
		})
	}
	if err != nil {
		return fmt.Errorf("count ops of %s: %w", space, err)
	}
	s.arrivals = max(s.arrivals+unreadable, ops)
	err = walk(tx, session.WaitsPrefix(space), func(_, _ []byte) { s.waiting++ })
	if err != nil {
		return fmt.Errorf("count waiting ops of %s: %w", space, err)
	}
	if s.sessions, err = countSessions(tx, space); err != nil {
		return fmt.Errorf("count sessions of %s: %w", space, err)
	}
	return s.save(tx, space)
}

// walk visits all records below a prefix; those that are damaged have no value.
func walk(r session.Reader, prefix []byte, visit func(key, value []byte)) error {
	var from []byte
	for again := true; again; {
		again = false
		for e, err := range r.Scan(prefix, from, false) {
			key, fatal := keyOf(e, err)
			switch {
			case fatal != nil:
				return fatal
			case err != nil && (!bytes.HasPrefix(key, prefix) || bytes.Compare(key, from) < 0):
				return err // not of this scan: it would not end
			}
			visit(key, e.Value)
			if err != nil {
				from, again = append(bytes.Clone(key), 0), true
			}
		}
	}
	return nil
}

// countSessions counts the sessions of a space of which anything is held.
func countSessions(r session.Reader, space string) (uint64, error) {
	prefix := append([]byte("s/"+space), 0)
	var count uint64
	for from := prefix; from != nil; {
		at := from
		from = nil
		for e, err := range r.Scan(prefix, at, false) {
			key, fatal := keyOf(e, err)
			rest, ok := bytes.CutPrefix(key, prefix)
			if fatal != nil || !ok {
				return 0, err
			}
			name, _, _ := bytes.Cut(rest, []byte{0})
			if id := string(name); id != session.CheckpointSession && id != session.ErasureSession { // these are never opened
				count++
			}
			from = append(append(bytes.Clone(prefix), name...), 1) // behind all records of the session
			break
		}
	}
	return count, nil
}
