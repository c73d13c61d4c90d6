package replica

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Most feeds of an old space have ended. So a store names one checkpoint as the space's baseline, and keeps an index of
// the feeds that differ from it. Every other feed is covered. In a space without a baseline all feeds differ.
//
// Invariant: a covered feed has exactly the head that the baseline gives it, and the core has confirmed all its ops.
// The commit that changes either fact calls [Uncover]. The index may list a feed that does not differ.

// rebaseBatch is how many entries of the index one call of [Rebase] changes.
const rebaseBatch = 1000

func baselineKey(space string) []byte { return []byte("B/" + space + "\x00") }

func differingKey(f protocol.Feed) []byte { return []byte("D/" + f.Space + "\x00" + string(f.Origin)) }

// Baseline returns the checkpoint that covers feeds of a space. It is zero if there is none, or if its record is damaged.
// The checkpoint's own op may be damaged or gone.
func Baseline(r session.Reader, space string) (id session.CheckpointID, err error) {
	b, err := r.Get(baselineKey(space))
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		return id, fmt.Errorf("baseline of %s: %w", space, err)
	}
	if len(b) == len(id) {
		id = session.CheckpointID(b)
	}
	return id, nil
}

// Covered reports whether the baseline of its space speaks for a feed. If the baseline does not have the feed, then
// neither has the store.
func Covered(r session.Reader, f protocol.Feed) (bool, error) {
	id, err := Baseline(r, f.Space)
	if err != nil || id == (session.CheckpointID{}) {
		return false, err
	}
	entry, err := r.Get(differingKey(f))
	if errors.Is(err, session.ErrCorrupt) { // the key says it all
		return false, nil
	}
	return entry == nil && err == nil, err
}

// Uncover lists a feed among those that differ from the baseline.
func Uncover(tx session.Tx, f protocol.Feed) error {
	covered, err := Covered(tx, f)
	if err != nil || !covered {
		return err
	}
	return tx.Put(differingKey(f), nil)
}

// UncoverBehind is [Uncover] for a feed of which the core has confirmed only the ops up to a number, if the store has more.
func UncoverBehind(tx session.Tx, confirmed protocol.FeedSeq) error {
	covered, err := Covered(tx, confirmed.Feed)
	if err != nil || !covered {
		return err
	}
	head, err := HeadOf(tx, confirmed.Feed)
	if err == nil && head.Seq <= confirmed.Seq || err != nil && !errors.Is(err, session.ErrCorrupt) {
		return err
	}
	return tx.Put(differingKey(confirmed.Feed), nil)
}

// Differing returns the baseline of a space, and the heads of the feeds that it does not cover, by origin. A head is zero
// if the store has nothing of its feed.
func Differing(r session.Reader, space string) (id session.CheckpointID, heads []protocol.FeedHead, err error) {
	id, err = Baseline(r, space)
	if err != nil {
		return id, nil, err
	}
	if id == (session.CheckpointID{}) {
		heads, err = Heads(r, space)
		return id, heads, err
	}
	origins, err := listedOrigins(r, space)
	if err != nil {
		return id, nil, err
	}
	heads = make([]protocol.FeedHead, len(origins))
	for i, origin := range origins {
		heads[i].Feed = protocol.Feed{Space: space, Origin: origin}
		if heads[i].Head, err = HeadOf(r, heads[i].Feed); err != nil {
			return id, nil, err
		}
	}
	return id, heads, nil
}

// listedOrigins returns the origins in the index of a space, sorted.
func listedOrigins(r session.Reader, space string) (origins []vclock.Origin, err error) {
	prefix := differingKey(protocol.Feed{Space: space})
	err = walk(r, prefix, func(key, _ []byte) { origins = append(origins, vclock.Origin(key[len(prefix):])) })
	if err != nil {
		return nil, fmt.Errorf("differing feeds of %s: %w", space, err)
	}
	return origins, nil
}

// CoveredHeads calls visit with the head of each covered feed of a space whose origin begins with a prefix. It leaves out
// damaged heads.
func CoveredHeads(r session.Reader, space, originPrefix string, visit func(protocol.FeedHead)) error {
	id, err := Baseline(r, space)
	if err != nil || id == (session.CheckpointID{}) {
		return err
	}
	listed, err := listedOrigins(r, space)
	if err != nil {
		return err
	}
	prefix := feedPrefix(space)
	return walk(r, append(prefix, originPrefix...), func(key, value []byte) {
		origin := vclock.Origin(key[len(prefix):])
		head, damage := decodeHead(key, value)
		if _, differs := slices.BinarySearch(listed, origin); damage == nil && !differs && head.Seq > 0 {
			visit(protocol.FeedHead{Feed: protocol.Feed{Space: space, Origin: origin}, Head: head})
		}
	})
}

// Rebase makes a checkpoint the baseline of a space. confirmed reports whether the core has confirmed a feed up to its
// head. If more is true, the index needs another call, in another commit. The invariant holds after each call.
func Rebase(tx session.Tx, space string, c protocol.Checkpoint, confirmed func(protocol.FeedHead) (bool, error)) (more bool, err error) {
	missing, err := differingFrom(tx, space, c, confirmed)
	if err != nil {
		return false, err
	}
	listed, err := listedOrigins(tx, space)
	if err != nil {
		return false, err
	}
	var surplus []vclock.Origin
	for _, origin := range listed {
		if !missing[origin] {
			surplus = append(surplus, origin)
		}
		delete(missing, origin)
	}

	for i, origin := range slices.Sorted(maps.Keys(missing)) {
		if i == rebaseBatch {
			return true, nil
		}
		if err := tx.Put(differingKey(protocol.Feed{Space: space, Origin: origin}), nil); err != nil {
			return false, err
		}
	}
	for _, origin := range surplus[:min(len(surplus), rebaseBatch)] {
		if err := tx.Delete(differingKey(protocol.Feed{Space: space, Origin: origin})); err != nil {
			return false, err
		}
	}
	return len(surplus) > rebaseBatch, tx.Put(baselineKey(space), c.ID[:])
}

// differingFrom returns the origins of the feeds that a checkpoint cannot cover.
func differingFrom(r session.Reader, space string, c protocol.Checkpoint, confirmed func(protocol.FeedHead) (bool, error)) (
	map[vclock.Origin]bool, error,
) {
	heads, _, err := new(HeadCache).Heads(r, space)
	if err != nil {
		return nil, err
	}
	differing := map[vclock.Origin]bool{}
	for _, h := range c.Shorten(heads) {
		differing[h.Origin] = true
	}
	for _, h := range heads {
		if differing[h.Origin] {
			continue
		}
		ok, err := confirmed(protocol.FeedHead{Feed: protocol.Feed{Space: space, Origin: h.Origin}, Head: h.Head})
		if err != nil {
			return nil, err
		}
		if !ok {
			differing[h.Origin] = true
		}
	}
	return differing, nil
}
