package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Errors of this package.
var (
	// ErrGap says that a frame begins behind the next expected number.
	ErrGap = errors.New("replica: gap in the feed")
	// ErrFork says that a number of a feed is held with other content.
	ErrFork = errors.New("replica: feed forked")
	// ErrOvertakes says that an op would come before an earlier one of its origin, which waits in the
	// session. A session takes no earlier op after a later one of the same origin.
	ErrOvertakes = errors.New("replica: earlier writes to the session wait")
	// ErrForeign says that an op inside a frame does not belong to its feed.
	ErrForeign = errors.New("replica: op does not belong to the frame's feed")
)

// GapError is an [ErrGap] with the number that is wanted next.
type GapError struct {
	Feed protocol.Feed
	Want vclock.Seq
	Got  vclock.Seq
}

func (e *GapError) Error() string {
	return fmt.Sprintf("%v: %s of %s: got op %d, want %d", ErrGap, e.Feed.Origin, e.Feed.Space, e.Got, e.Want)
}

// Unwrap gives ErrGap.
func (e *GapError) Unwrap() error { return ErrGap }

// ForkError is an [ErrFork] with the highest number up to which both chains
// were compared and differ.
type ForkError struct {
	Feed protocol.Feed
	At   vclock.Seq
}

func (e *ForkError) Error() string {
	return fmt.Sprintf("%v: %s of %s differs at or before op %d", ErrFork, e.Feed.Origin, e.Feed.Space, e.At)
}

// Unwrap gives ErrFork.
func (e *ForkError) Unwrap() error { return ErrFork }

// A space's own record: how many ops have arrived, how many of them wait, how
// many sessions were opened.
type spaceState struct {
	arrivals uint64
	waiting  uint64
	sessions uint64
}

func spaceKey(space string) []byte { return append([]byte("p/"), space...) }

func feedPrefix(space string) []byte { return feedKey(protocol.Feed{Space: space}) }

func feedKey(f protocol.Feed) []byte {
	k := make([]byte, 0, 2+len(f.Space)+1+len(f.Origin))
	k = append(append(append(k, "f/"...), f.Space...), 0)
	return append(k, f.Origin...)
}

func loadSpace(r session.Reader, space string) (spaceState, error) {
	key := spaceKey(space)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return spaceState{}, err
	}
	if len(b) != 24 {
		return spaceState{}, damaged(key, fmt.Errorf("space record of %d bytes", len(b)))
	}
	return spaceState{
		arrivals: binary.BigEndian.Uint64(b), waiting: binary.BigEndian.Uint64(b[8:]), sessions: binary.BigEndian.Uint64(b[16:]),
	}, nil
}

// valueBuffer gives an empty buffer for the value of the next Put: the transaction's own, or a new one of that size.
func valueBuffer(tx session.Tx, size int) []byte {
	if lender, ok := tx.(interface{ AvailableBuffer() []byte }); ok {
		return lender.AvailableBuffer()
	}
	return make([]byte, 0, size)
}

func (s spaceState) save(tx session.Tx, space string) error {
	b := binary.BigEndian.AppendUint64(valueBuffer(tx, 24), s.arrivals)
	b = binary.BigEndian.AppendUint64(b, s.waiting)
	return tx.Put(spaceKey(space), binary.BigEndian.AppendUint64(b, s.sessions))
}

// Gone names an erased session whose remains are still to be purged.
type Gone struct{ Space, Session string }

var gonePrefix = []byte("g/")

// GoneKey is where the note lies that an erased session is still to be purged.
func GoneKey(g Gone) []byte { return goneKey(g.Space, g.Session) }

func goneKey(space, id string) []byte {
	k := append([]byte("g/"), space...)
	return append(append(k, 0), id...)
}

// Unpurged lists erased sessions that Purge has not finished yet and that pick takes,
// at most limit; a nil pick takes all.
func Unpurged(r session.Reader, limit int, pick func(Gone) (bool, error)) ([]Gone, error) {
	var gone []Gone
	for e, err := range r.Scan(gonePrefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("erased sessions: %w", err)
		}
		space, id, ok := bytes.Cut(e.Key[len(gonePrefix):], []byte{0})
		if !ok {
			return nil, damaged(e.Key, errors.New("key of an erased session is malformed"))
		}
		g := Gone{string(space), string(id)}
		if pick != nil {
			if take, err := pick(g); err != nil || !take {
				if err != nil {
					return gone, err
				}
				continue
			}
		}
		gone = append(gone, g)
		if len(gone) >= limit {
			break
		}
	}
	return gone, nil
}

// Purge removes a part of what an erased session left behind and reports
// whether there is more.
func Purge(tx session.Tx, g Gone, limit int) (more bool, err error) {
	if more, err = merge.Purge(tx, g.Space, g.Session, limit); more || err != nil {
		return more, err
	}
	return false, tx.Delete(goneKey(g.Space, g.Session))
}

// HeadOf returns how far the feed is held; the zero head if not at all.
func HeadOf(r session.Reader, f protocol.Feed) (protocol.Head, error) {
	key := feedKey(f)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return protocol.Head{}, err
	}
	return decodeHead(key, b)
}

func decodeHead(key, b []byte) (protocol.Head, error) {
	var h protocol.Head
	if len(b) != 8+len(h.Chain) {
		return h, damaged(key, fmt.Errorf("feed head of %d bytes", len(b)))
	}
	h.Seq = vclock.Seq(binary.BigEndian.Uint64(b))
	copy(h.Chain[:], b[8:])
	return h, nil
}

func saveHead(tx session.Tx, f protocol.Feed, h protocol.Head) error {
	if err := listHead(tx, f, h); err != nil {
		return err
	}
	return tx.Put(feedKey(f), appendHead(valueBuffer(tx, 8+len(h.Chain)), h))
}

func appendHead(b []byte, h protocol.Head) []byte {
	return append(binary.BigEndian.AppendUint64(b, uint64(h.Seq)), h.Chain[:]...)
}

// Heads returns the heads of all feeds of a space, sorted by origin.
func Heads(r session.Reader, space string) ([]protocol.FeedHead, error) {
	var heads []protocol.FeedHead
	err := eachHead(r, space, func(origin []byte, h protocol.Head) {
		heads = append(heads, protocol.FeedHead{Space: space, Origin: vclock.Origin(origin), Head: h})
	})
	if err != nil {
		return nil, err
	}
	return heads, nil
}

// eachHead calls fn with the head of each feed of a space, by origin. It may be
// called on the way to an error.
func eachHead(r session.Reader, space string, fn func(origin []byte, h protocol.Head)) error {
	prefix := feedPrefix(space)
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return fmt.Errorf("heads of %s: %w", space, err)
		}
		h, err := decodeHead(e.Key, e.Value)
		if err != nil {
			return err
		}
		fn(e.Key[len(prefix):], h)
	}
	return nil
}

// Vector returns what is held of a space.
func Vector(r session.Reader, space string) (vclock.Vector, error) {
	var dots []vclock.Dot
	err := eachHead(r, space, func(origin []byte, h protocol.Head) {
		dots = append(dots, vclock.Dot{Origin: vclock.Origin(origin), Seq: h.Seq})
	})
	if err != nil {
		return vclock.Vector{}, err
	}
	return vclock.Of(dots...), nil
}

// Spaces lists the spaces of which anything is held, sorted.
func Spaces(r session.Reader) ([]string, error) {
	var spaces []string
	for space, err := range SpacesFrom(r, "") {
		if err != nil {
			return nil, err
		}
		spaces = append(spaces, space)
	}
	return spaces, nil
}

// SpacesFrom is [Spaces] from a name on, and reads only as far as the caller goes. It stops after an error.
func SpacesFrom(r session.Reader, from string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		prefix := spaceKey("")
		for e, err := range r.Scan(prefix, spaceKey(from), false) {
			if err != nil {
				yield("", fmt.Errorf("spaces: %w", err))
				return
			}
			if !yield(string(e.Key[len(prefix):]), nil) {
				return
			}
		}
	}
}

// Totals counts what is held of a space.
type Totals struct {
	Ops      uint64 // held
	Waiting  uint64 // of these, those that wait for their dependencies
	Sessions uint64 // ever opened
}

// Count returns the totals of a space.
func Count(r session.Reader, space string) (Totals, error) {
	s, err := loadSpace(r, space)
	return Totals{Ops: s.arrivals, Waiting: s.waiting, Sessions: s.sessions}, err
}

// ChainAt returns the chain of a feed after op seq, zero within a fold; false if it is
// not held.
func ChainAt(r session.Reader, f protocol.Feed, seq vclock.Seq) (protocol.Chain, bool, error) {
	if seq == 0 {
		return protocol.Chain{}, true, nil
	}
	head, err := HeadOf(r, f)
	switch {
	case err != nil:
		return protocol.Chain{}, false, err
	case seq > head.Seq:
		return protocol.Chain{}, false, nil
	case seq == head.Seq:
		return head.Chain, true, nil
	}
	rec, err := record(r, f, seq)
	return rec.Chain, err == nil, err
}

// record reads an op record that must exist.
func record(r session.Reader, f protocol.Feed, seq vclock.Seq) (session.Record, error) {
	dot := vclock.Dot{Origin: f.Origin, Seq: seq}
	rec, ok, err := session.RecordAt(r, f.Space, dot)
	if err != nil {
		return rec, fmt.Errorf("op %v of %s: %w", dot, f.Space, err)
	}
	if !ok {
		return rec, damaged(session.OpKey(f.Space, f.Origin, seq), errors.New("record is gone"))
	}
	return rec, nil
}

func damaged(key []byte, err error) error {
	return &session.CorruptError{Key: key, Err: err, Hint: "the record is fetched again from the core when it is reachable"}
}
