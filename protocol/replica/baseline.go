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
// The commit that changes either fact lists the feed. The index may list a feed that does not differ.
//
// An entry holds a copy of the feed's head, so that a start reads the index in one scan. An entry that is empty or
// damaged still lists its feed, and the head is then looked up.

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

// listHead puts a feed into the index with its new head, if the space has a baseline.
func listHead(tx session.Tx, f protocol.Feed, h protocol.Head) error {
	id, err := Baseline(tx, f.Space)
	if err != nil || id == (session.CheckpointID{}) {
		return err
	}
	return tx.Put(differingKey(f), appendHead(nil, h))
}

// ListedHead returns the index's copy of a feed's head. It is zero if there is none that can be read.
func ListedHead(r session.Reader, f protocol.Feed) (protocol.Head, error) {
	id, err := Baseline(r, f.Space)
	if err != nil || id == (session.CheckpointID{}) {
		return protocol.Head{}, err
	}
	key := differingKey(f)
	entry, err := r.Get(key)
	if err != nil && !errors.Is(err, session.ErrCorrupt) {
		return protocol.Head{}, err
	}
	if head, damage := decodeHead(key, entry); damage == nil {
		return head, nil
	}
	return protocol.Head{}, nil
}

// ListIfUnconfirmed puts a covered feed into the index if the store has more of its ops than the core has confirmed.
func ListIfUnconfirmed(tx session.Tx, confirmed protocol.FeedSeq) error {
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
	entries, err := readIndex(r, space)
	if err != nil {
		return id, nil, err
	}
	heads = make([]protocol.FeedHead, len(entries))
	for i, e := range entries {
		heads[i] = protocol.FeedHead{Space: space, Origin: e.Origin, Head: e.Head}
		if e.copied {
			continue
		}
		if heads[i].Head, err = HeadOf(r, heads[i].Feed); err != nil {
			return id, nil, err
		}
	}
	return id, heads, nil
}

// indexEntry is a feed in the index.
type indexEntry struct {
	protocol.OriginHead
	copied bool // the entry has the head
}

// readIndex returns the index of a space, by origin.
func readIndex(r session.Reader, space string) (entries []indexEntry, err error) {
	prefix := differingKey(protocol.Feed{Space: space})
	err = walk(r, prefix, func(key, value []byte) {
		head, damage := decodeHead(key, value)
		entries = append(entries, indexEntry{protocol.OriginHead{Origin: vclock.Origin(key[len(prefix):]), Head: head}, damage == nil})
	})
	if err != nil {
		return nil, fmt.Errorf("differing feeds of %s: %w", space, err)
	}
	return entries, nil
}

// HeadsWithPrefix returns the heads of those feeds of a space whose origins begin with a prefix. It lists the feeds with
// damaged heads separately.
func HeadsWithPrefix(r session.Reader, space, originPrefix string) (held []protocol.FeedSeq, damaged []protocol.Feed, err error) {
	prefix := feedPrefix(space)
	err = walk(r, append(prefix, originPrefix...), func(key, value []byte) {
		f := protocol.Feed{Space: space, Origin: vclock.Origin(key[len(prefix):])}
		if head, damage := decodeHead(key, value); damage != nil {
			damaged = append(damaged, f)
		} else {
			held = append(held, protocol.FeedSeq{Feed: f, Seq: head.Seq})
		}
	})
	return held, damaged, err
}

// Rebase makes a checkpoint the baseline of a space. confirmed reports whether the core has confirmed a feed up to its
// head. If more is true, the index needs another call, in another commit. The invariant holds after each call.
func Rebase(tx session.Tx, space string, c protocol.Checkpoint, confirmed func(protocol.FeedHead) (bool, error)) (more bool, err error) {
	missing, err := differingFrom(tx, space, c, confirmed)
	if err != nil {
		return false, err
	}
	entries, err := readIndex(tx, space)
	if err != nil {
		return false, err
	}
	var surplus []vclock.Origin
	for _, e := range entries {
		head, differs := missing[e.Origin]
		if !differs {
			surplus = append(surplus, e.Origin)
		}
		if e.copied && e.Head == head { // an entry is not kept up while the space has no baseline
			delete(missing, e.Origin)
		}
	}

	for i, origin := range slices.Sorted(maps.Keys(missing)) {
		if i == rebaseBatch {
			return true, nil
		}
		if err := tx.Put(differingKey(protocol.Feed{Space: space, Origin: origin}), appendHead(nil, missing[origin])); err != nil {
			return false, err
		}
	}
	for _, origin := range surplus[:min(len(surplus), rebaseBatch)] {
		if err := tx.Delete(differingKey(protocol.Feed{Space: space, Origin: origin})); err != nil {
			return false, err
		}
	}
	more = len(surplus) > rebaseBatch
	baseline, err := Baseline(tx, space)
	if err != nil || more && baseline == (session.CheckpointID{}) { // the entries that are left may be out of date
		return more, err
	}
	return more, tx.Put(baselineKey(space), c.ID[:])
}

// differingFrom returns the heads of the feeds that a checkpoint cannot cover.
func differingFrom(r session.Reader, space string, c protocol.Checkpoint, confirmed func(protocol.FeedHead) (bool, error)) (
	map[vclock.Origin]protocol.Head, error,
) {
	heads, _, err := new(HeadCache).Heads(r, space)
	if err != nil {
		return nil, err
	}
	differing := map[vclock.Origin]protocol.Head{}
	for _, h := range c.Shorten(heads) {
		differing[h.Origin] = h.Head
	}
	for _, h := range heads {
		if _, differs := differing[h.Origin]; differs {
			continue
		}
		ok, err := confirmed(protocol.FeedHead{Space: space, Origin: h.Origin, Head: h.Head})
		if err != nil {
			return nil, err
		}
		if !ok {
			differing[h.Origin] = h.Head
		}
	}
	return differing, nil
}
