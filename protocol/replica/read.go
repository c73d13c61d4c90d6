package replica

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"sort"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Budget bounds what one read gives back. The first op is given even if it is
// larger than Bytes.
type Budget struct {
	Ops    int
	Bytes  int
	Frames int // for [Missing]; zero: any number
	// Local says that the frames do not go to another node, and so need no [protocol.Frame.Replaced].
	Local bool
}

// feeds is how many feeds a read has to know: those that it can give a frame of, and the one that comes next.
func (b Budget) feeds() int {
	if b.Frames > 0 {
		return b.Frames + 1
	}
	return min(max(b.Ops, 0), math.MaxInt-1) + 1
}

// FrameAt returns the ops of a feed from a number on, as many as the budget
// and the limits of a frame allow, or the whole fold that the number is in; a nil frame
// if there is none yet.
func FrameAt(r session.Reader, f protocol.Feed, from vclock.Seq, b Budget) (*protocol.Frame, error) {
	c, err := cursorAt(r, f, from)
	if c == nil || err != nil {
		return nil, err
	}
	return c.frame(r, math.MaxUint64, &b)
}

// PublishFrame reads the frame that an edge half wants published: what [FrameAt] gives, up to
// the first op that depends on something unsettled; an *[EarlyError] if that is the first one.
// With nil nothing is published either: the machine was not told of all of a fold yet.
func PublishFrame(r session.Reader, p protocol.Publish) (*protocol.Frame, error) {
	c, err := cursorAt(r, p.Feed, p.From)
	if c == nil || err != nil {
		return nil, err
	}
	f, err := c.frame(r, math.MaxUint64, &Budget{Ops: p.MaxOps, Bytes: p.MaxBytes})
	if p.GiveUp && errors.Is(err, session.ErrHistoryAway) {
		f, err = c.lostFrame(r, Budget{Ops: p.MaxOps, Bytes: p.MaxBytes})
	}
	switch {
	case err != nil || f.Folded > 0 && f.To() > p.Through:
		return nil, err
	case p.Unsettled == nil:
		return f, nil
	}
	return settledPart(f, *p.Unsettled)
}

// EarlyError says that an op cannot go up yet: it depends on one of another feed of our
// own that no core store is known to have.
type EarlyError struct {
	protocol.Feed
	Behind protocol.FeedSeq
}

func (e *EarlyError) Error() string {
	return fmt.Sprintf("%s of %s waits for op %d of %s", e.Origin, e.Space, e.Behind.Seq, e.Behind.Origin)
}

// settledPart gives the ops of a frame before the first that depends on something
// unsettled; an *[EarlyError] if that is the first one.
func settledPart(f *protocol.Frame, unsettled []protocol.Unsettled) (*protocol.Frame, error) {
	for i, entry := range f.Entries {
		op, err := session.DecodeOp(entry.Bytes)
		if err != nil {
			return nil, fmt.Errorf("op %d of %s of %s: %w", uint64(f.From)+uint64(i), f.Origin, f.Space, err)
		}
		for _, u := range unsettled {
			if seen := op.Deps.At(u.Origin); seen <= u.After || seen > u.Through {
				continue
			}
			if i == 0 {
				return nil, &EarlyError{f.Feed, protocol.FeedSeq{Feed: u.Feed, Seq: op.Deps.At(u.Origin)}}
			}
			front, _ := f.Split(i)
			return front, nil
		}
	}
	return f, nil
}

// Began is the arrival number in its space of the first op that is held of a feed:
// a feed with a lower one was begun earlier. 0: the op's record is damaged.
func Began(r session.Reader, f protocol.Feed) (uint64, error) {
	rec, err := record(r, f, 1)
	if errors.Is(err, session.ErrCorrupt) {
		return 0, nil
	}
	return rec.Arrival, err
}

// Arrivals remembers when the next ops of feeds arrived here, and how far feeds are held, so that a
// read which goes on where another one ended looks up what it gives, and not the head and the next
// op of each feed. What is remembered decides the order alone. The zero value is ready.
type Arrivals struct {
	HeadCache
	next map[string][]arrival // by space; ascending by origin, as heads and vectors are
	kept int                  // in all spaces
}

type arrival struct {
	vclock.Dot
	number uint64
}

// Missing is [Arrivals.Missing] for a single read.
func Missing(r session.Reader, space string, after vclock.Vector, b Budget) (
	frames []*protocol.Frame, reached vclock.Vector, more bool, err error,
) {
	return new(Arrivals).Missing(r, space, after, b)
}

// Missing returns what a replica that holds after lacks of a space, in the
// order in which it arrived here, so that dependencies come before what
// depends on them. Each frame is a stretch of one feed. reached is after plus
// what was returned; more tells that the budget ended it.
func (k *Arrivals) Missing(r session.Reader, space string, after vclock.Vector, b Budget) (
	frames []*protocol.Frame, reached vclock.Vector, more bool, err error,
) {
	heads, remembered, err := k.Heads(r, space)
	if err != nil {
		return nil, after, false, err
	}
	frames, reached, more, err = k.missing(r, space, heads, after, b, remembered)
	if remembered && (errors.Is(err, session.ErrCorrupt) || errors.Is(err, errMoved)) { // a feed was cut, or a record repaired
		k.Forget()
		return k.Missing(r, space, after, b)
	}
	return frames, reached, more, err
}

// MissingOf is [Missing] for some feeds of a space. Their heads ascend by origin, and were read from r.
func MissingOf(r session.Reader, space string, heads []protocol.OriginHead, after vclock.Vector, b Budget) ([]*protocol.Frame, error) {
	frames, _, _, err := new(Arrivals).missing(r, space, heads, after, b, false)
	return frames, err
}

// errMoved says that a feed does not end where it did when its head was read.
var errMoved = errors.New("the feed ends elsewhere")

func (c *cursor) moved(r session.Reader) error {
	head, err := HeadOf(r, c.feed)
	if err == nil && head != c.head {
		err = errMoved
	}
	return err
}

// missing reads over the heads that are known, which remembered says may be old.
func (k *Arrivals) missing(r session.Reader, space string, heads []protocol.OriginHead, after vclock.Vector, b Budget, remembered bool) (
	frames []*protocol.Frame, reached vclock.Vector, more bool, err error,
) {
	cursors, err := k.behind(r, space, heads, after, b.feeds())
	if err != nil {
		return nil, after, false, err
	}
	var got []vclock.Dot
	for err == nil && len(cursors) > 0 && b.Ops > 0 && b.Bytes > 0 && (b.Frames == 0 || len(frames) < b.Frames) {
		c, until := cursors[0], uint64(math.MaxUint64)
		if !c.read {
			err = k.peek(r, c) // it may have been put back under another number
			settle(cursors)
			continue
		}
		if len(cursors) > 1 {
			until = cursors[1].rec.Arrival
		}
		if remembered {
			if err = c.moved(r); err != nil {
				break
			}
		}
		var frame *protocol.Frame
		if frame, err = c.frame(r, until, &b); err != nil {
			break
		}
		frames = append(frames, frame)
		got = append(got, vclock.Dot{Origin: c.feed.Origin, Seq: frame.To()})
		if c.next > c.head.Seq {
			cursors = cursors[1:]
			continue
		}
		if c.read {
			k.note(c)
		} else {
			err = k.peek(r, c)
		}
		settle(cursors)
	}
	return frames, after.Merge(vclock.Of(got...)), len(cursors) > 0, err
}

// behind returns cursors for the feeds of which after lacks something, in the order of arrival: the first so many.
func (k *Arrivals) behind(r session.Reader, space string, heads []protocol.OriginHead, after vclock.Vector, most int) (
	cursors []*cursor, err error,
) {
	known, i := k.next[space], 0
	for h, held := range lacking(heads, after) {
		for i < len(known) && known[i].Origin != h.Origin && known[i].Origin < h.Origin {
			i++
		}
		var c *cursor
		var number uint64
		if i < len(known) && known[i].Dot == (vclock.Dot{Origin: h.Origin, Seq: held + 1}) {
			number, i = known[i].number, i+1
		} else {
			c = cursorBehind(space, h, held)
			if err := c.peek(r); err != nil {
				return nil, err
			}
			number, known, i = c.rec.Arrival, k.note(c), 0
		}
		if len(cursors) == most && number >= cursors[most-1].rec.Arrival {
			continue
		}
		if c == nil {
			c = cursorBehind(space, h, held)
			c.rec.Arrival = number
		}
		at := sort.Search(len(cursors), func(i int) bool { return cursors[i].rec.Arrival > number })
		cursors = slices.Insert(cursors[:min(len(cursors), most-1)], at, c)
	}
	return cursors, nil
}

func cursorBehind(space string, h *protocol.OriginHead, held vclock.Seq) *cursor {
	return &cursor{feed: protocol.Feed{Space: space, Origin: h.Origin}, head: h.Head, next: held + 1}
}

// lacking yields the heads that a vector does not reach, each with how far it does.
func lacking(heads []protocol.OriginHead, v vclock.Vector) iter.Seq2[*protocol.OriginHead, vclock.Seq] {
	return func(yield func(*protocol.OriginHead, vclock.Seq) bool) {
		i := 0
		for origin, seq := range v.All() { // both ascend
			for ; i < len(heads) && heads[i].Origin != origin && heads[i].Origin < origin; i++ {
				if heads[i].Seq > 0 && !yield(&heads[i], 0) {
					return
				}
			}
			if i < len(heads) && heads[i].Origin == origin {
				if seq < heads[i].Seq && !yield(&heads[i], seq) {
					return
				}
				i++
			}
		}
		for ; i < len(heads); i++ {
			if !yield(&heads[i], 0) {
				return
			}
		}
	}
}

// peek is [cursor.peek], and remembers the arrival.
func (k *Arrivals) peek(r session.Reader, c *cursor) error {
	if err := c.peek(r); err != nil {
		return err
	}
	k.note(c)
	return nil
}

// note remembers the arrival that a cursor is at, and gives what is remembered of the origins behind its own.
func (k *Arrivals) note(c *cursor) []arrival {
	if k.next == nil || k.kept >= cachedMost {
		k.next, k.kept = make(map[string][]arrival), 0
	}
	known := k.next[c.feed.Space]
	at, found := slices.BinarySearchFunc(known, c.feed.Origin, func(a arrival, o vclock.Origin) int { return cmp.Compare(a.Origin, o) })
	if !found {
		known = slices.Insert(known, at, arrival{})
		k.next[c.feed.Space], k.kept = known, k.kept+1
	}
	known[at] = arrival{vclock.Dot{Origin: c.feed.Origin, Seq: c.next}, c.rec.Arrival}
	return known[at+1:]
}

// cursor walks one feed. It has the record of its next op.
type cursor struct {
	feed protocol.Feed
	head protocol.Head
	next vclock.Seq
	rec  session.Record // of op next; its arrival alone until it was read
	read bool
}

// cursorAt returns a cursor at an op of a feed; nil if that is not there yet.
func cursorAt(r session.Reader, f protocol.Feed, from vclock.Seq) (*cursor, error) {
	head, err := HeadOf(r, f)
	if err != nil || from > head.Seq {
		return nil, err
	}
	if from == 0 {
		return nil, fmt.Errorf("frame of %s of %s from 0: %w", f.Origin, f.Space, ErrGap)
	}
	c := &cursor{feed: f, head: head, next: from}
	return c, c.peek(r)
}

// settle moves the first of the cursors to its place by the arrival of its next op; the others
// are in order.
func settle(cursors []*cursor) {
	c, others := cursors[0], cursors[1:]
	i, _ := slices.BinarySearchFunc(others, c, byArrival)
	copy(cursors, others[:i])
	cursors[i] = c
}

func byArrival(c, d *cursor) int { return cmp.Compare(c.rec.Arrival, d.rec.Arrival) }

func (c *cursor) peek(r session.Reader) (err error) {
	if c.rec, err = record(r, c.feed, c.next); err == nil {
		c.rec, err = session.Whole(r, c.feed.Space, c.rec)
	}
	c.read = true
	return err
}

// frame reads a stretch of the feed: the op that the cursor has, and those
// behind it that arrived before until, within the budget, which it reduces. A
// damaged record or an outline ends the stretch before it: whoever reads on there is told. A fold
// is a frame of its own.
func (c *cursor) frame(r session.Reader, until uint64, b *Budget) (*protocol.Frame, error) {
	if err := c.rec.Away(c.feed.Space, vclock.Dot{Origin: c.feed.Origin, Seq: c.next}); err != nil {
		return nil, err
	}
	f := &protocol.Frame{Feed: c.feed, From: c.next}
	fold := c.rec.Fold
	if fold != nil {
		f.From = fold.First // whoever holds a part of it can compare what is before
	}
	var err error
	if fold != nil {
		f.Prev, err = chainBeforeFold(r, c.feed, fold)
	} else {
		f.Prev, err = chainBefore(r, c.feed, f.From)
	}
	if err != nil {
		return nil, err
	}
	if fold != nil {
		if fold.Chain == [32]byte{} {
			return nil, lostChain(c.feed, fold.Last)
		}
		f.Folded, f.Last = uint64(fold.Last-fold.First)+1, fold.Chain
		c.next, c.read = fold.Last+1, false
		b.Ops, b.Bytes = b.Ops-1, b.Bytes-foldBytes
		return f, nil
	}
	left := Budget{Ops: min(b.Ops, protocol.MaxFrameOps), Bytes: min(b.Bytes, protocol.FrameBytesBudget)}
	c.take(f, c.rec, &left)
	if err := c.extend(r, f, until, &left); err != nil {
		return nil, err
	}
	if !b.Local {
		f, err = withReplaced(r, f)
		if err != nil {
			return nil, err
		}
		if c.next != f.To()+1 {
			c.next, c.read = f.To()+1, false
		}
	}
	b.Bytes -= len(f.Replaced) * replacedBytes
	b.Ops -= len(f.Entries)
	for i := range f.Entries {
		b.Bytes -= len(f.Entries[i].Bytes)
	}
	return f, nil
}

// fewOps is how many ops at the end of a feed are looked up one by one. A scan opens every layer of the store, which
// costs more than these look-ups.
const fewOps = 3

// extend adds to a frame what follows in the feed.
func (c *cursor) extend(r session.Reader, f *protocol.Frame, until uint64, left *Budget) error {
	for c.next <= c.head.Seq && left.Ops > 0 && left.Bytes > 0 {
		if err := c.peek(r); err != nil || endsFrame(&c.rec, until, left) { // mostly so where many write in turns
			c.read = err == nil
			if errors.Is(err, session.ErrCorrupt) {
				return nil
			}
			return err
		}
		if c.head.Seq-c.next >= fewOps {
			return c.scan(r, f, until, left)
		}
		c.take(f, c.rec, left)
	}
	return nil
}

// endsFrame reports whether a frame ends before a record.
func endsFrame(rec *session.Record, until uint64, left *Budget) bool {
	return left.Ops <= 0 || len(rec.Bytes) > left.Bytes || rec.Arrival >= until || rec.Fold != nil || rec.Outline != nil
}

// scan is [cursor.extend] for many ops.
func (c *cursor) scan(r session.Reader, f *protocol.Frame, until uint64, left *Budget) error {
	for rec, err := range session.Records(r, c.feed.Space, c.feed.Origin, c.next) {
		if err == nil {
			rec, err = session.Whole(r, c.feed.Space, rec)
		}
		switch {
		case errors.Is(err, session.ErrCorrupt):
			return nil
		case err != nil:
			return fmt.Errorf("read ops of %s of %s: %w", c.feed.Origin, c.feed.Space, err)
		case endsFrame(&rec, until, left):
			return nil
		}
		c.take(f, rec, left)
		if c.next > c.head.Seq {
			return nil
		}
	}
	return nil
}

// foldBytes is what a fold counts in a [Budget].
const foldBytes = 200

// chainBefore gives the chain that a frame follows which begins with an op.
func chainBefore(r session.Reader, f protocol.Feed, from vclock.Seq) (protocol.Chain, error) {
	if from == 1 {
		return protocol.Chain{}, nil
	}
	rec, err := record(r, f, from-1)
	if err == nil && rec.Chain == [32]byte{} {
		err = lostChain(f, from-1)
	}
	return rec.Chain, err
}

// chainBeforeFold is chainBefore for a fold, which may tell it by itself.
func chainBeforeFold(r session.Reader, f protocol.Feed, fold *session.Fold) (protocol.Chain, error) {
	if fold.Before != [32]byte{} {
		return fold.Before, nil
	}
	return chainBefore(r, f, fold.First)
}

// lostChain is for the end of a fold whose record was damaged.
func lostChain(f protocol.Feed, seq vclock.Seq) error {
	return damaged(session.OpKey(f.Space, f.Origin, seq), errors.New("the chain behind forgotten ops is lost"))
}

// Around gives the fold where the chain of an op is lost, with the chains before and behind
// it; false if [ChainAt] tells that chain. It is true beside an error if damage hides only
// what is behind.
func Around(r session.Reader, f protocol.Feed, seq vclock.Seq) (protocol.Stretch, bool, error) {
	head, err := HeadOf(r, f)
	if err != nil || seq == 0 || seq >= head.Seq {
		return protocol.Stretch{}, false, err
	}
	rec, err := record(r, f, seq)
	if bad, ok := errors.AsType[*session.CorruptError](err); ok {
		if _, first, notFold := session.ParseFoldKey(bad.Key); notFold == nil {
			rec.Fold = &session.Fold{First: first.Seq}
		}
	}
	if rec.Chain != [32]byte{} || rec.Fold == nil {
		return protocol.Stretch{}, false, err
	}
	fold := rec.Fold
	s := protocol.Stretch{Before: protocol.Head{Seq: fold.First - 1}, Last: protocol.Head{Seq: fold.Last, Chain: fold.Chain}}
	before, lower := chainBeforeFold(r, f, fold)
	s.Before.Chain = before
	if lower != nil {
		return protocol.Stretch{}, false, lower
	}
	if err == nil && fold.Chain == [32]byte{} {
		err = lostChain(f, fold.Last)
	}
	return s, true, err
}

// LostChain gives the damage that is left where the fold at key was made anew.
func LostChain(r session.Reader, key []byte) ([]error, error) {
	space, first, err := session.ParseFoldKey(key)
	if err != nil {
		return nil, err
	}
	fold, ok, err := session.FoldAt(r, space, first)
	if err != nil || !ok || fold.Chain != [32]byte{} {
		return nil, err
	}
	return []error{lostChain(protocol.Feed{Space: space, Origin: first.Origin}, fold.Last)}, nil
}

func (c *cursor) take(f *protocol.Frame, rec session.Record, left *Budget) {
	f.Entries = append(f.Entries, entryOf(rec))
	f.Last = rec.Chain
	c.read = false
	left.Ops--
	left.Bytes -= len(rec.Bytes)
	c.next++
}

func entryOf(rec session.Record) protocol.Entry {
	if rec.Outline != nil {
		return protocol.Entry{Bytes: rec.Outline, Hash: rec.Hash, Outline: true}
	}
	if rec.Hollow {
		return protocol.Entry{Bytes: rec.Bytes, Hash: rec.Hash, Hollow: true}
	}
	return protocol.Entry{Bytes: rec.Bytes, Hash: protocol.HashOp(rec.Bytes)}
}

// lostBefore is for a fold that does not say what it follows, though the op before it is damaged.
func lostBefore(f protocol.Feed, first vclock.Seq) error {
	return damaged(session.OpKey(f.Space, f.Origin, first), errors.New("the chain before forgotten ops is lost"))
}

func releasedKey(f protocol.Feed) []byte {
	k := append([]byte("u/"), f.Space...)
	return append(append(k, 0), f.Origin...)
}

// ReleasedOf returns how far a feed is known to be held by enough core stores.
func ReleasedOf(r session.Reader, f protocol.Feed) (vclock.Seq, error) {
	h, err := releasedHead(r, f)
	return h.Seq, err
}

// ReleasedOrigins returns the origins of a space for which [ReleasedOf] has a record. One scan costs far less than a
// lookup for each feed.
func ReleasedOrigins(r session.Reader, space string) (map[vclock.Origin]bool, error) {
	prefix := releasedKey(protocol.Feed{Space: space})
	origins := map[vclock.Origin]bool{}
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return nil, fmt.Errorf("outbox cursors of %s: %w", space, err)
		}
		origins[vclock.Origin(e.Key[len(prefix):])] = true
	}
	return origins, nil
}

// releasedHead is [ReleasedOf] with our chain there, zero if that was not kept.
func releasedHead(r session.Reader, f protocol.Feed) (h protocol.Head, err error) {
	key := releasedKey(f)
	b, err := r.Get(key)
	if err != nil || b == nil {
		return h, err
	}
	if len(b) != 8 && len(b) != 8+len(h.Chain) {
		return h, damaged(key, fmt.Errorf("outbox cursor of %d bytes", len(b)))
	}
	h.Seq = vclock.Seq(binary.BigEndian.Uint64(b))
	copy(h.Chain[:], b[8:])
	return h, nil
}

// KeepReleased keeps what [ReleasedOf] returns. Our chain there is kept beside it: it
// proves the ops up to there when those behind them are damaged too, which nobody else has.
// The second copies of the hashes up to there are deleted: these ops are never given up.
func KeepReleased(tx session.Tx, f protocol.Feed, seq vclock.Seq) error {
	kept, err := releasedHead(tx, f)
	if err != nil && !errors.Is(err, session.ErrCorrupt) { // a damaged cursor is written anew
		return err
	}
	chain, _, err := ChainAt(tx, f, seq)
	if errors.Is(err, session.ErrCorrupt) {
		chain, err = chainByHashes(tx, f, kept, seq)
	}
	if err != nil && !errors.Is(err, session.ErrCorrupt) { // else the cursor has no chain
		return err
	}
	if err := ListIfUnconfirmed(tx, protocol.FeedSeq{Feed: f, Seq: seq}); err != nil {
		return err
	}
	if err := dropHashes(tx, f, kept.Seq, seq); err != nil {
		return err
	}
	b := binary.BigEndian.AppendUint64(nil, uint64(seq))
	if chain != (protocol.Chain{}) {
		b = append(b, chain[:]...)
	}
	return tx.Put(releasedKey(f), b)
}
