// Package aged makes the store of a core node look as it does after years, for benchmarks and tests. Each start of a
// shop's edge leaves a feed behind. The package stores the heads of such feeds, and the counters of their spaces.
//
// HAZARD: the ops themselves are left out, because writing them takes hours. Whatever reads only heads and counters
// works as on a real store. Whatever reads an op of these feeds finds damage.
package aged

import (
	"bytes"
	"crypto/sha256"
	"encoding/base32"
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/feedheads"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// OpsPerFeed is the number of the last op of each feed.
const OpsPerFeed = 200

// feedsPerCommit bounds the memory of a commit. A commit has at least one shop.
const feedsPerCommit = 10_000

// Space returns the name of a shop's space. Shops are numbered from 0.
func Space(shop int) string { return fmt.Sprintf("store-%04d", shop) }

// earlierCore is the origin of the checkpoints.
const earlierCore = "earlier-core~aaaaaaaa"

// Fill gives each of the shops a space with one ended feed for each start, and a checkpoint. The data directory is that of a
// stopped core node without encryption. The node must have run once, and must not hold these spaces.
func Fill(dataDir string, shops, starts int) error {
	s, err := store.Open(store.CoreOptions(filepath.Join(dataDir, inventory.CoreStore)))
	if err != nil {
		return fmt.Errorf("age %s: %w", dataDir, err)
	}
	step := max(1, feedsPerCommit/max(1, starts))
	for first := 0; first < shops && err == nil; first += step {
		err = s.Prepare(func(tx session.Tx) error {
			for shop := first; shop < min(first+step, shops); shop++ {
				if err := putAgedShop(tx, shop, starts); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := errors.Join(err, s.Close()); err != nil {
		return fmt.Errorf("age %s: %w", dataDir, err)
	}
	return nil
}

// putAgedShop calls [ageShop] on a store in memory, where its many reads are cheap, and copies the records of the shop's space.
func putAgedShop(tx session.Tx, shop, starts int) error {
	draft, space := memstore.New(), []byte(Space(shop))
	if err := draft.Bulk(func(tx session.Tx) error { return ageShop(tx, shop, starts) }); err != nil {
		return err
	}
	return draft.View(func(r session.Reader) error {
		for e, err := range r.Scan(nil, nil, false) {
			if err == nil && bytes.Contains(e.Key, space) {
				err = tx.Put(bytes.Clone(e.Key), bytes.Clone(e.Value))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// ageShop writes the feeds and the checkpoints of one shop. A real core writes a checkpoint after every [session.WideVersion]
// starts, so the feeds of the last starts are in no checkpoint.
func ageShop(tx session.Tx, shop, starts int) error {
	covered := starts - starts%session.WideVersion
	for _, span := range [][2]int{{0, covered}, {covered, starts}} {
		if err := putStarts(tx, shop, span[0], span[1]); err != nil {
			return err
		}
		if err := putCheckpoints(tx, Space(shop)); err != nil {
			return err
		}
	}
	return putBaseline(tx, Space(shop))
}

// putBaseline makes the latest checkpoint of a space its baseline, as a running node has done long ago.
func putBaseline(tx session.Tx, space string) error {
	c, damage, err := feedheads.NextBaseline(tx, space)
	err = errors.Join(damage, err)
	for more := c.ID != (session.CheckpointID{}); more && err == nil; {
		more, err = feedheads.Rebase(tx, space, c, "", false) // no feed is the node's own
	}
	return err
}

// putCheckpoints writes the checkpoints that are due in a space. A real core has written them over the years, so a node must not
// write them all while it is measured.
func putCheckpoints(tx session.Tx, space string) error {
	rep, err := replica.Open(tx, earlierCore)
	if err != nil {
		return err
	}
	now := replica.Now{Wall: uint64(time.Now().UnixMilli())}
	for {
		due, err := sweep.Checkpoints(tx, rep.Origin().Node(), sweep.Changed{Space: space}, session.WideVersion, now.Wall)
		if err != nil || len(due) == 0 {
			return err
		}
		for _, cmd := range due {
			if _, err := rep.Write(tx, now, cmd); err != nil {
				return fmt.Errorf("checkpoint of %s: %w", space, err)
			}
		}
	}
}

// PutShop writes the records of one shop, in the layout of protocol/replica.
func PutShop(tx session.Tx, shop, starts int) error { return putStarts(tx, shop, 0, starts) }

// putStarts adds the feeds of the starts [from, to) to a shop.
func putStarts(tx session.Tx, shop, from, to int) error {
	space := Space(shop)
	totals, err := replica.Count(tx, space)
	if err != nil {
		return err
	}
	var keys [][]byte
	for start := from; start < to; start++ {
		sum := sha256.Sum256(fmt.Appendf(nil, "%d %d", shop, start))
		suffix := strings.ToLower(base32.StdEncoding.EncodeToString(sum[:5]))
		keys = append(keys, fmt.Appendf(nil, "f/%s\x00till-%04d~%s", space, shop, suffix))
	}
	slices.SortFunc(keys, bytes.Compare)
	for _, key := range keys {
		chain := sha256.Sum256(key)
		head := append(binary.BigEndian.AppendUint64(nil, OpsPerFeed), chain[:]...)
		if err := tx.Put(key, head); err != nil {
			return err
		}
	}
	counters := make([]byte, 24) // ops, waiting ops, sessions
	binary.BigEndian.PutUint64(counters, totals.Ops+uint64(OpsPerFeed*len(keys)))
	return tx.Put([]byte("p/"+space), counters)
}
