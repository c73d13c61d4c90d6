package backup

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// The entries of an increment, in this order. The trust records follow, as in a full backup.
const (
	opsKey           = "\xffops"       // a frame of new ops
	foundKey         = "\xfffound"     // a frame with an op for which the base has a stand-in
	everywherePrefix = "n/everywhere/" // records of the requests to erase in all spaces
	forksPrefix      = "z/f"           // z/fence/ and z/frame/: the origins that have forked, and the evidence
)

// copiedPrefixes are those of the records about spaces and the cluster that an increment has, all of them each time.
var copiedPrefixes = []string{forksPrefix, session.VoucherPrefixAll, session.UnvouchedPrefixAll, clusterid.RecordKey, sweep.UpgradedKey, sweep.AloneKey,
	arbiter.StatementPrefix}

// personalPrefixes are those of the records about the node that an increment has, all of them each time. The node makes
// its other records again, or learns them from the core.
var personalPrefixes = []string{"n/guest/", "n/rollout/"}

// Store begins the backup, and writes what r shows: all records, or for an increment the ops that its base lacks.
func (w *writer) Store(r session.Reader) error {
	spaces, err := replica.Spaces(r)
	if err == nil && w.base != nil {
		err = w.base.compare(r)
	}
	if err == nil {
		err = w.begin(r, spaces)
	}
	if err != nil {
		return err
	}
	if w.base == nil {
		return w.records(r, nil)
	}
	for _, space := range spaces {
		if err := w.newOps(r, space); err != nil {
			return err
		}
	}
	for _, lost := range w.base.StandIns {
		if err := w.foundOp(r, lost); err != nil {
			return err
		}
	}
	for _, prefix := range slices.Concat([]string{everywherePrefix}, copiedPrefixes, personalPrefixes) {
		if err := w.records(r, []byte(prefix)); err != nil {
			return err
		}
	}
	return nil
}

// records writes the records whose keys have a prefix. No scan is open while it waits for the receiver, because that
// would keep erased bytes on the disk.
func (w *writer) records(r session.Reader, prefix []byte) error {
	for from := []byte{}; from != nil; {
		batch, next, err := readBatch(r, prefix, from)
		if err != nil {
			return err
		}
		for _, e := range batch {
			if err := w.Entry(e.Key, e.Value); err != nil {
				return err
			}
		}
		from = next
	}
	return nil
}

// readBatch reads some records from a key on. next is nil at the end.
func readBatch(r session.Reader, prefix, from []byte) (batch []session.Entry, next []byte, _ error) {
	size := 0
	for e, err := range r.Scan(prefix, from, false) {
		if bad, ok := errors.AsType[*session.CorruptError](err); ok && session.IsSearchKey(bad.Key) {
			return batch, append(slices.Clone(bad.Key), 0), nil
		}
		if err != nil || size >= batchBytes {
			return batch, e.Key, err
		}
		if !store.Own(e.Key) && !session.IsSearchKey(e.Key) {
			batch, size = append(batch, e), size+len(e.Key)+len(e.Value)
		}
	}
	return batch, nil, nil
}

// batchBytes is about how many bytes of ops are read at once, and how many a restore commits at once.
const batchBytes = 1 << 20

// newOps writes the ops of a space that the base lacks, in the order in which they arrived. They are what an edge gets
// after a cut, so ops that were emptied or folded meanwhile need no rule of their own.
func (w *writer) newOps(r session.Reader, space string) error {
	if !w.base.lacks(space) {
		return nil
	}
	var arrivals replica.Arrivals
	heads, _, err := arrivals.Heads(r, space)
	if err != nil {
		return err
	}
	for at, more := w.base.version(space, heads), true; more; {
		var frames []*protocol.Frame
		frames, at, more, err = arrivals.Missing(r, space, at, replica.Budget{Ops: 4096, Bytes: batchBytes})
		if errors.Is(err, session.ErrHistoryAway) {
			return needsFull("this edge has left messages of the space %s at the core that are newer than the earlier backup", space)
		}
		if err != nil {
			return err
		}
		for _, f := range frames {
			if err := w.frame(opsKey, f); err != nil {
				return err
			}
		}
	}
	return nil
}

// foundOp writes an op for which the base has a stand-in, if the node has the op by now.
func (w *writer) foundOp(r session.Reader, lost protocol.FeedSeq) error {
	if still, err := session.StandsInAt(r, lost.Space, vclock.Dot{Origin: lost.Origin, Seq: lost.Seq}); still || err != nil {
		return err
	}
	f, err := replica.FrameAt(r, lost.Feed, lost.Seq, replica.Budget{Ops: 1})
	if errors.Is(err, session.ErrHistoryAway) {
		return needsFull("this edge has left a message of the space %s at the core that the earlier backup lacks", lost.Space)
	}
	if f == nil || f.Folded > 0 || err != nil {
		return err
	}
	op, err := session.DecodeOp(f.Entries[0].Bytes)
	if err != nil || op.StandsIn() {
		return err
	}
	return w.frame(foundKey, f)
}

// fileIDs finds the names of files in an op; see [protocol.ValidFileID].
var fileIDs = regexp.MustCompile(`sha256-[0-9a-f]{64}`)

// frame writes a frame, and notes the files that its ops name.
func (w *writer) frame(key string, f *protocol.Frame) error {
	for _, e := range f.Entries {
		if !session.MayNameFile(e.Bytes) {
			continue
		}
		op, err := session.DecodeOp(e.Bytes)
		if err != nil {
			return fmt.Errorf("an op of %s in %s: %w", f.Origin, f.Space, err)
		}
		for _, id := range fileIDs.FindAll(e.Bytes, -1) {
			w.named = append(w.named, protocol.File{Space: f.Space, Session: op.Session, ID: string(id)})
		}
	}
	encoded, err := protocol.AppendFrame(nil, f, protocol.Plain)
	if err != nil {
		return err
	}
	return w.Entry([]byte(key), encoded)
}

// fileMargin covers a file that got its time just before the base began, and its name only afterwards.
const fileMargin = time.Minute

// Files implements [inventory.Backup]. The files that new ops name depend on no clock. The time adds those that arrived
// later than their op, or were repaired.
func (w *writer) Files() (storedSince time.Time, named []protocol.File) {
	if w.base == nil {
		return time.Time{}, nil
	}
	return w.base.Began.Add(-fileMargin), w.named
}
