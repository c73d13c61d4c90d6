package bus

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/causeway-sync/causeway/internal/cluster/streamfiles"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// A compaction takes the messages of an op stream off this node's disk, while the stream goes on taking writes:
//
//  1. The node waits until the batches that are open on its disk are stored or dropped. Then it ends the stream's last
//     block, so that no later message shares a file with an earlier one.
//  2. It waits until the core stores have applied the stream up to there.
//  3. It purges the stream up to there. The other nodes drop the messages too, but some bytes stay in their files.
//  4. It ends the last block of the stream's Raft log, and takes a snapshot, which drops the log up to there.
//  5. It reads the files to see that the messages are gone.
//
// No setting changes, so a crash leaves nothing to undo.

const (
	compactAtOnce   = 8                // streams
	compactPatience = 30 * time.Second // for each step
	compactLook     = 25 * time.Millisecond
	// purgeBytes is about how much one purge drops. The stream takes no writes while the server reads those blocks.
	purgeBytes = 16 << 20
	purgeAgain = 2 * time.Second // until a proposal counts as lost
)

// Compact removes all messages that the op streams have now from this node's files. applied gives the last message that
// this node's store has of a partition. Several calls may run at once, also at different nodes. Compact needs a majority
// of the core nodes, which must have called [Bus.AnswerProgress]. After an error it may be called again.
func (b *Bus) Compact(ctx context.Context, applied func(partition int) uint64) error {
	select {
	case <-b.ready:
	default:
		return ErrNotReady
	}
	errs, turns := make([]error, b.cfg.Partitions), make(chan struct{}, compactAtOnce)
	var all sync.WaitGroup
	for p := range b.cfg.Partitions {
		turns <- struct{}{}
		all.Go(func() {
			defer func() { <-turns }()
			if err := b.compactStream(ctx, p, applied(p)); err != nil {
				errs[p] = fmt.Errorf("compact stream %s: %w", StreamName(p), err)
			}
		})
	}
	all.Wait()
	if err := errors.Join(errs...); err != nil {
		if errors.Is(err, streamfiles.ErrWriteFailed) { // the server would report it only after the stream's next write
			b.gaveUp.Store(true)
		}
		return err
	}
	return b.checkUnused()
}

func (b *Bus) compactStream(ctx context.Context, partition int, applied uint64) error {
	if err := b.awaitOpenBatches(ctx, partition); err != nil {
		return err
	}
	var through uint64
	err := insist(ctx, func() (err error) {
		through, err = b.End(ctx, partition)
		return err
	})
	if err != nil {
		return err
	}
	through = max(through, applied) // a new leader may show less for a moment
	c, err := b.streamCopy(StreamName(partition))
	if errors.Is(err, streamfiles.ErrNotOpen) {
		return ErrNotReady
	}
	if err != nil {
		return err
	}
	if err := c.awaitMessage(ctx, through); err != nil {
		return err
	}
	if c.messages.CheckGone(through) != nil {
		if err := b.dropMessages(ctx, partition, c); err != nil {
			return err
		}
	}
	if c.replicated() {
		if err := b.dropRaftLog(ctx, c); err != nil {
			return err
		}
	}
	return insist(ctx, func() error { return c.messages.CheckGone(through) })
}

// awaitOpenBatches waits until the batches that are open now have left the disk. Batches that begin later do not count.
func (b *Bus) awaitOpenBatches(ctx context.Context, partition int) error {
	files := streamfiles.Stream(b.cfg.Dir, StreamName(partition), nil)
	open, err := files.OpenBatches()
	if err != nil {
		return err
	}
	return insist(ctx, func() error { return files.CheckBatchesGone(open) })
}

// streamCopy is this server's copy of a stream.
type streamCopy struct {
	name     string
	messages streamfiles.LiveLog
	raftLog  streamfiles.LiveLog // zero at a single node
}

func (b *Bus) streamCopy(name string) (c streamCopy, err error) {
	c.name = name
	if c.messages, err = streamfiles.Stream(b.cfg.Dir, name, b.cfg.Keys).In(b.srv); err != nil || b.cfg.Replicas == 1 {
		return c, err
	}
	streams, err := b.localStreams()
	if err != nil {
		return c, err
	}
	c.raftLog, err = streamfiles.Group(b.cfg.Dir, streams[name].RaftGroup, b.cfg.Keys).In(b.srv)
	return c, err
}

func (c streamCopy) replicated() bool { return c.raftLog.Node != nil }

// purge drops the messages up to a number from all copies of the stream. Among several nodes the request may get lost.
func (c streamCopy) purge(through uint64) error {
	if c.replicated() {
		return c.raftLog.ProposePurge(c.name, through)
	}
	return c.messages.Purge(through)
}

// awaitMessage waits until the copy has come as far as a message. After a crash that includes the replay of the Raft
// log, which writes messages again.
func (c streamCopy) awaitMessage(ctx context.Context, seq uint64) error {
	if c.replicated() {
		index, _, _ := c.raftLog.Node.Progress()
		if err := c.awaitEntry(ctx, index); err != nil {
			return err
		}
	}
	return insist(ctx, func() error {
		if last := c.messages.State().LastSeq; last < seq {
			return fmt.Errorf("this node's copy has come to message %d of %d", last, seq)
		}
		return nil
	})
}

func (c streamCopy) awaitEntry(ctx context.Context, index uint64) error {
	return insist(ctx, func() error {
		if _, _, applied := c.raftLog.Node.Progress(); applied < index {
			return fmt.Errorf("this node's copy has come to entry %d of %d in its Raft log", applied, index)
		}
		return nil
	})
}

// dropMessages drops all messages that the copy has now.
func (b *Bus) dropMessages(ctx context.Context, partition int, c streamCopy) error {
	last, err := c.messages.EndBlock()
	if err != nil {
		return err
	}
	if err := b.awaitStores(ctx, partition, last); err != nil {
		return err
	}
	state := c.messages.State()
	step := state.Msgs/(state.Bytes/purgeBytes+1) + 1
	for through := state.FirstSeq + step; through < last; through += step {
		if err := c.purgeTo(ctx, through, func() (uint64, error) { return b.Begin(ctx, partition) }); err != nil {
			return err
		}
	}
	return c.purgeTo(ctx, last, func() (uint64, error) { return c.messages.State().FirstSeq, nil })
}

// purgeTo purges until first, which gives the number of the first message, is behind through. It always pauses after
// a purge, so that waiting writes get their turn.
func (c streamCopy) purgeTo(ctx context.Context, through uint64, first func() (uint64, error)) error {
	var sent time.Time
	return insist(ctx, func() error {
		seq, err := first()
		if err != nil || seq > through && !sent.IsZero() {
			return err
		}
		if time.Since(sent) >= purgeAgain {
			sent, err = time.Now(), c.purge(through)
		}
		return errors.Join(fmt.Errorf("messages %d to %d are not purged", seq, through), err)
	})
}

// dropRaftLog drops all entries that the Raft log has now. The snapshot in their place has only numbers.
func (b *Bus) dropRaftLog(ctx context.Context, c streamCopy) error {
	last, err := c.raftLog.EndBlock()
	if err != nil {
		return err
	}
	if err := c.awaitEntry(ctx, last); err != nil {
		return err
	}
	return insist(ctx, func() error {
		if state := c.raftLog.State(); state.Msgs > 0 && state.FirstSeq <= last {
			if err := b.srv.JetStreamSnapshotStream(server.DEFAULT_GLOBAL_ACCOUNT, c.name); err != nil {
				return fmt.Errorf("take a snapshot: %w", err)
			}
		}
		return c.raftLog.CheckGone(last)
	})
}

// checkUnused returns an error that names what no compaction reaches: the streams that "cluster recover" has moved
// aside, and the Raft logs of earlier streams. These may have the last copy of a write, so the operator deletes them.
func (b *Bus) checkUnused() error {
	entries, err := os.ReadDir(b.cfg.Dir)
	if err != nil {
		return err
	}
	var unused []string
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), "old-") {
			unused = append(unused, filepath.Join(b.cfg.Dir, e.Name()))
		}
	}
	logs, err := streamfiles.Logs(b.cfg.Dir, nil)
	if err != nil {
		return err
	}
	streams, err := b.localStreams()
	if err != nil {
		return err
	}
	groups := map[string]bool{}
	for _, s := range streams {
		groups[s.RaftGroup] = true
	}
	for _, l := range logs {
		if l.Raft && strings.HasPrefix(l.Name(), "S-") && !groups[l.Name()] {
			unused = append(unused, l.Dir)
		}
	}
	if len(unused) > 0 {
		return fmt.Errorf("old streams may hold erased content; delete them if they stay when the core is ready: %s",
			strings.Join(unused, ", "))
	}
	return nil
}

// insist calls try until it succeeds, and gives up with its last error after compactPatience.
func insist(ctx context.Context, try func() error) error {
	for began := time.Now(); ; {
		err := try()
		if err == nil || errors.Is(err, server.ErrStoreClosed) || Unavailable(err) || time.Since(began) > compactPatience {
			return err
		}
		if lifecycle.Sleep(ctx, compactLook) != nil {
			return fmt.Errorf("%w: %w", err, context.Cause(ctx))
		}
	}
}
