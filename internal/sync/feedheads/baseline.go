package feedheads

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"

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
	if has, err := session.HasCheckpoint(tx, space, ""); !has || err != nil { // the space may have been deleted since c was read
		return false, err
	}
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

const ackPrefix = "n/core/"

func ackKey(f protocol.Feed) []byte { return []byte(ackPrefix + f.Space + "\x00" + string(f.Origin)) }

// Confirmations returns all records of [KeepConfirmation]. The map is not nil, even beside an error.
func Confirmations(r session.Reader) (map[protocol.Feed]vclock.Seq, error) {
	records, err := storeread.EntriesAt(r, []byte(ackPrefix))
	seqs := make(map[protocol.Feed]vclock.Seq, len(records))
	for _, e := range records {
		space, origin, _ := strings.Cut(string(e.Key[len(ackPrefix):]), "\x00")
		seq, _ := binary.Uvarint(e.Value)
		seqs[protocol.Feed{Space: space, Origin: vclock.Origin(origin)}] = vclock.Seq(seq)
	}
	return seqs, err
}

// KeepConfirmation records how far the core has confirmed the feed of another node.
func KeepConfirmation(tx session.Tx, a protocol.FeedSeq) error {
	if err := replica.ListIfUnconfirmed(tx, a); err != nil {
		return err
	}
	return tx.Put(ackKey(a.Feed), binary.AppendUvarint(nil, uint64(a.Seq)))
}

// SecondHead returns what the index or the baseline says of a feed's head, for the repair of that head. It is zero if
// neither says anything that can be read.
func SecondHead(r session.Reader, f protocol.Feed) (protocol.Head, error) {
	covered, err := replica.Covered(r, f)
	if err != nil {
		return protocol.Head{}, err
	}
	if !covered {
		return replica.ListedHead(r, f)
	}
	baseline, err := replica.Baseline(r, f.Space)
	if err != nil {
		return protocol.Head{}, err
	}
	c, _, err := new(CheckpointCache).First(r, f.Space, baseline) // whoever needs the checkpoint has its damage repaired
	return HeadIn(c.Heads, f.Origin), err
}

// SpaceStart is what [protocol.Edge] needs to know of a space.
type SpaceStart struct {
	Space    string
	Baseline session.CheckpointID // zero: none
	Feeds    []protocol.Persisted // that the baseline does not cover; see [replica.Differing]
}

// DifferingStart returns what a node reads of each space when it starts.
func DifferingStart(r session.Reader, node string) ([]SpaceStart, error) {
	spaces, err := replica.Spaces(r)
	if err != nil {
		return nil, fmt.Errorf("read heads: %w", err)
	}
	starts := make([]SpaceStart, len(spaces))
	for i, space := range spaces {
		if starts[i], err = differingOf(r, space, node); err != nil {
			return nil, err
		}
	}
	return starts, nil
}

func differingOf(r session.Reader, space, node string) (SpaceStart, error) {
	baseline, heads, err := replica.Differing(r, space)
	if err != nil {
		return SpaceStart{}, fmt.Errorf("read heads: %w", err)
	}
	feeds, err := withOutboxes(r, space, heads, node)
	return SpaceStart{Space: space, Baseline: baseline, Feeds: feeds}, err
}
