package feedheads

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// NextBaseline returns the latest checkpoint of a space that can be read. It is zero if there is none, or if that
// checkpoint is the baseline already. damage names a record to be repaired.
func NextBaseline(r session.Reader, space string) (c protocol.Checkpoint, damage, err error) {
	totals, err := replica.Count(r, space)
	var ids []session.CheckpointID
	if err == nil {
		ids, err = session.CheckpointsOf(r, space).Latest(totals.Ops)
	}
	damage, err = storeread.SplitDamage(err)
	if len(ids) == 0 {
		return c, damage, err
	}
	baseline, err := replica.Baseline(r, space)
	if err != nil || baseline == ids[0] {
		return c, nil, err
	}
	c, damage, err = new(CheckpointCache).First(r, space, ids...)
	if c.ID == baseline {
		return protocol.Checkpoint{}, damage, err
	}
	return c, damage, err
}

// Rebase is [replica.Rebase] at a node. near says that the node is an edge that syncs with neighbours.
func Rebase(tx session.Tx, space string, c protocol.Checkpoint, node string, near bool) (more bool, err error) {
	return replica.Rebase(tx, space, c, func(h protocol.FeedHead) (bool, error) {
		seq, kept, err := StoredConfirmation(tx, h.Feed, node)
		return seq >= h.Seq || !kept && !near, err
	})
}

// StoredConfirmation returns how far the store says that the core has confirmed a feed. Only the feed of another node
// can be without a record, and then kept is false. A damaged record confirms nothing.
func StoredConfirmation(r session.Reader, f protocol.Feed, node string) (seq vclock.Seq, kept bool, err error) {
	if f.Origin.Node() == node {
		seq, err = replica.ReleasedOf(r, f)
		kept = true
	} else {
		var record []byte
		record, err = r.Get(ackKey(f))
		number, _ := binary.Uvarint(record)
		seq, kept = vclock.Seq(number), record != nil
	}
	if errors.Is(err, session.ErrCorrupt) {
		return 0, true, nil
	}
	return seq, kept, err
}

func ackKey(f protocol.Feed) []byte { return []byte("n/core/" + f.Space + "\x00" + string(f.Origin)) }

// KeepConfirmation records how far the core has confirmed the feed of another node.
func KeepConfirmation(tx session.Tx, a protocol.FeedSeq) error {
	if err := replica.UncoverBehind(tx, a); err != nil {
		return err
	}
	return tx.Put(ackKey(a.Feed), binary.AppendUvarint(nil, uint64(a.Seq)))
}

// SpaceStart is what [protocol.Edge] needs to know of a space.
type SpaceStart struct {
	Space    string
	Baseline session.CheckpointID // zero: none
	Feeds    []protocol.Persisted // that the baseline does not cover; see [replica.Differing]
}

// DifferingStart is [DifferingOf] for all spaces.
func DifferingStart(r session.Reader, node string) ([]SpaceStart, error) {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return nil, fmt.Errorf("read heads: %w", err)
	}
	starts := make([]SpaceStart, len(spaces))
	for i, space := range spaces {
		if starts[i], err = DifferingOf(r, space, node); err != nil {
			return nil, err
		}
	}
	return starts, nil
}

// DifferingOf is [EdgeStartOf] for the feeds of one space that its baseline does not cover.
func DifferingOf(r session.Reader, space, node string) (SpaceStart, error) {
	baseline, heads, err := replica.Differing(r, space)
	if err != nil {
		return SpaceStart{}, fmt.Errorf("read heads: %w", err)
	}
	s := SpaceStart{Space: space, Baseline: baseline, Feeds: make([]protocol.Persisted, len(heads))}
	for i, h := range heads {
		s.Feeds[i] = protocol.Persisted{Feed: h.Feed, Head: h.Head}
		if h.Origin.Node() != node {
			continue
		}
		if err := loadOutbox(r, &s.Feeds[i]); err != nil {
			return SpaceStart{}, fmt.Errorf("read heads: %w", err)
		}
	}
	return s, nil
}

// loadOutbox adds how far a feed of the node was released, and when it began if ops are left in the outbox.
func loadOutbox(r session.Reader, p *protocol.Persisted) error {
	released, err := replica.ReleasedOf(r, p.Feed)
	p.Released = min(released, p.Seq)
	if err == nil && released < p.Seq {
		p.Began, err = replica.Began(r, p.Feed)
	}
	return err
}
