package compaction

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/loop"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
)

// compact rewrites each place where content lies. A place that fails does not hold up the others.
func (c *Compactor) compact(ctx context.Context, rest func(time.Duration) time.Duration) (done service.Compacted, err error) {
	s := c.opt.Store
	if done.Waiting, err = c.unpurged(); err != nil { // first, so that no session is missing from both counts
		return done, err
	}
	notes, err := c.notes(math.MaxInt)
	if err != nil {
		return done, err
	}
	done.Sessions, done.BytesBefore = sessionsIn(notes), s.Stats().BytesOnDisk
	err = errors.Join(within("files", c.compactFiles(ctx, notes)), within("store", c.compactStore(ctx, notes, rest)))
	if c.opt.Streams != nil {
		err = errors.Join(err, within("streams", c.opt.Streams(ctx)))
	}
	if err == nil && s.Converting() {
		err = s.Converted()
	}
	if err != nil {
		return done, err
	}
	c.copied = nil // a note that is removed and written again looks like the one before
	for some := range slices.Chunk(notes, lookAtNotes) {
		if err := s.Update(ctx, store.Erase, func(tx session.Tx) error { return loop.ClearRemains(tx, some) }); err != nil {
			return done, err
		}
	}
	done.BytesAfter = s.Stats().BytesOnDisk
	_, err = c.notes(lookAtNotes) // for the status
	return done, err
}

func (c *Compactor) compactFiles(ctx context.Context, notes []loop.Remains) error {
	var failed error
	for _, n := range notes {
		if n.Space != "" && ctx.Err() == nil {
			failed = cmp.Or(failed, c.opt.Files.Erase(n.Space, n.Session))
		}
	}
	if c.opt.Store.Converting() {
		failed = cmp.Or(failed, c.opt.Files.Rekey(ctx))
	}
	return cmp.Or(failed, ctx.Err())
}

// compactStore does not copy the store again for the same notes, while another step keeps failing.
func (c *Compactor) compactStore(ctx context.Context, notes []loop.Remains, rest func(time.Duration) time.Duration) error {
	if c.copied != nil && slices.Equal(c.copied, notes) {
		return nil
	}
	err := c.opt.Store.Update(ctx, store.Erase, loop.EmptyEvidence)
	if err = errors.Join(err, c.opt.Store.Compact(ctx, rest)); err == nil {
		c.copied = append([]loop.Remains{}, notes...)
	}
	return err
}

// notes reads up to limit notes, and counts them for the status.
func (c *Compactor) notes(limit int) (notes []loop.Remains, err error) {
	err = c.opt.Store.View(func(r session.Reader) (err error) {
		notes, err = loop.ListRemains(r, limit)
		return err
	})
	if err == nil {
		c.change(func(st *service.CompactionStatus) { st.Sessions = min(sessionsIn(notes), lookAtNotes) })
	}
	return notes, err
}

// unpurged counts the erased sessions whose records are not deleted yet.
func (c *Compactor) unpurged() (count int, err error) {
	err = c.opt.Store.View(func(r session.Reader) error {
		gone, err := replica.Unpurged(r, lookAtNotes, nil)
		count = len(gone)
		return err
	})
	return count, err
}

func sessionsIn(notes []loop.Remains) (count int) {
	for _, n := range notes {
		if n.Space != "" {
			count++
		}
	}
	return count
}

// within names the place at which a step has failed.
func within(place string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", place, err)
}
