// Package compaction removes the bytes of erased sessions from a node's disk, before a deadline.
//
// An erasure deletes records, and leaves a note ([purge.Note]). A compaction reads the notes, rewrites the files in which
// their content lies, and then removes the notes. The same work gives disk space back, and converts the data to a new key.
//
// A file of the value log has 4 MiB. At a core node with a disk above 128 GiB it has a 32,768th of the disk, up to 64
// MiB. That bounds the number of open files, and makes an erasure cost more.
//
// Two other designs were rejected:
//
//   - With all values in Badger's tables, the value log would need no cleaning. But a damaged table stops the node,
//     while a damaged value is fetched from other nodes. Badger's merges would also write each message about eight
//     times.
//   - An encryption key for each session would change the format for users without encryption, give no space back, and
//     leave the names within a session on the disk.
//
// A compaction also begins at once if most of a small store is unused. After a start it waits for the check of the store's
// tables. A long read keeps replaced files for some seconds, so a busy node may have to repeat the compaction.
//
// A core node drops changes from its streams only if a majority of the core's stores has them. It waits 2 s for a node that
// is down, and 15 s for a store that is behind. A node that was down may then need 10 s longer to get ready. Without a
// majority, the compaction fails after 30 s and is tried again later.
package compaction

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/purge"
)

const (
	lookEvery    = time.Second
	lookAtNotes  = 1000 // at most, to decide; a compaction takes all
	lookShare    = 100  // looking takes one part in so many of the time, at most
	catchUpEvery = time.Hour
	delayedMode  = "compaction_delayed"
)

// Files are the files of sessions.
type Files interface {
	// Erase removes those of an erased session.
	Erase(space, id string) error
	// Rekey encrypts all with the present key.
	Rekey(ctx context.Context) error
}

// Options are what a [Compactor] works with.
type Options struct {
	Within time.Duration
	Store  *store.Store
	Files  Files
	// Streams removes from this node's streams all that its store has applied. It is nil at an edge.
	Streams func(context.Context) error
	// Seen has damage repaired that an error names, and returns the error.
	Seen  func(error) error
	Wall  func() time.Time
	Modes *service.DegradedModes
	Log   *slog.Logger
}

// Compactor runs the compactions of one node.
type Compactor struct {
	opt   Options
	born  time.Time
	asked chan *request // holds the request that has not begun; closed by nobody

	plan        schedule      // owned by Run, as what follows
	conversion  schedule      // has only the pauses after a copy that has failed, which must not delay erasures
	unconverted error         // why it has failed
	measured    uint64        // the store's commit when mostlyDead last looked
	measure     time.Duration // when it may look again
	deadPause   time.Duration // grows while it says yes
	caughtUp    time.Duration // when catchUp last looked

	mu       sync.Mutex // guards what follows
	requests []*request // the latest ones
	status   service.CompactionStatus
}

type outcome struct {
	service.Compacted
	err error
}

// New returns a compactor that does nothing before Run.
func New(o Options) *Compactor {
	return &Compactor{opt: o, born: time.Now(), asked: make(chan *request, 1), plan: schedule{within: o.Within},
		conversion: schedule{within: o.Within}}
}

func (c *Compactor) now() time.Duration { return time.Since(c.born) }

// Run compacts whenever that is due or asked for, until ctx ends.
func (c *Compactor) Run(ctx context.Context) error {
	for pause := lookEvery; ; {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case r := <-c.asked:
			c.serve(ctx, r)
		case <-lifecycle.After(ctx, pause):
			began := c.now()
			notes, err := c.notes(lookAtNotes)
			pause = max(lookEvery, min(lookShare*(c.now()-began), c.opt.Within/8))
			if err != nil {
				c.delayed(ctx, err)
			} else if j, due := c.wanted(ctx, notes); due {
				c.attempt(ctx, j)
			} else {
				c.catchUp(ctx)
			}
		}
	}
}

// wanted returns the compaction that is due now, if any.
func (c *Compactor) wanted(ctx context.Context, notes []purge.Note) (j job, due bool) {
	s, now := c.opt.Store, c.now()
	if c.conversion.failures > 0 {
		notes = slices.DeleteFunc(notes, purge.Note.Unknown)
	}
	c.plan.see(now, c.opt.Wall(), notes)
	if c.plan.failures+c.conversion.failures == 0 {
		c.opt.Modes.Clear(delayedMode)
	}
	if len(notes) > 0 && !s.Admits(store.Intake) { // clients wait for the room
		return job{complete: true, hurry: true}, c.plan.restedWhenFull(now)
	}
	c.plan.backup = s.HasLongView()
	if len(notes) > 0 && !c.plan.backup && c.plan.restedWhenFull(now) && c.mostlyDead(ctx) {
		return job{complete: true}, true
	}
	j.complete = !c.plan.forgotten.any || c.plan.forgottenDue(now)
	converts := (s.Converting() || c.conversion.failures > 0) && c.conversion.rested(now) && c.plan.failures == 0
	return j, converts || c.plan.rested(now) && (c.plan.due(now) || c.plan.failures > 0)
}

// mostlyDead reports whether a compaction is likely to give back most of the store. It looks ever less often while
// the store stays that way, because the unused bytes are then not those of erased sessions.
func (c *Compactor) mostlyDead(ctx context.Context) bool {
	began, commit := c.now(), c.opt.Store.Commit()
	if began < c.measure || commit == c.measured {
		return false
	}
	dead, err := c.opt.Store.MostlyDead(ctx)
	if err != nil {
		c.delayed(ctx, err)
	}
	c.measured, c.measure = commit, began+lookShare*(c.now()-began)
	if dead {
		c.measure += c.deadPause
		c.deadPause = min(2*c.deadPause+lookEvery, c.opt.Within)
	} else {
		c.deadPause = 0
	}
	return dead
}

// catchUp has the store look through what was written since its last complete compaction, if that is much. Otherwise the
// first erasure after a year would have to look through that year.
func (c *Compactor) catchUp(ctx context.Context) {
	s, began := c.opt.Store, c.now()
	if began < c.caughtUp+catchUpEvery || c.plan.erased.any || s.HasLongView() {
		return
	}
	c.caughtUp = began
	behind, err := s.CompactionBehind()
	if behind {
		err = s.Compact(ctx, selectionOf(nil, true), c.pacer(began, false))
	}
	if err != nil && ctx.Err() == nil {
		c.opt.Log.Warn("the next compaction has more to do", slog.Any("error", c.opt.Seen(err)))
	}
}

// pacer returns the pauses for the steps of a compaction.
func (c *Compactor) pacer(began time.Duration, hurry bool) func(worked time.Duration) time.Duration {
	return func(worked time.Duration) time.Duration {
		if hurry || len(c.asked) > 0 {
			return 0
		}
		return c.plan.rest(c.now()-began, worked)
	}
}

// attempt compacts once, and tells the operator how that went.
func (c *Compactor) attempt(ctx context.Context, j job) (o outcome) {
	began := c.now()
	c.change(func(st *service.CompactionStatus) { st.Running = true })
	overdue := time.AfterFunc(c.plan.left(began), func() {
		c.delayed(ctx, errors.New("the compaction takes longer than erase_within allows"))
	})
	o.Compacted, o.err = c.compact(ctx, j, c.pacer(began, j.hurry))
	overdue.Stop()
	c.change(func(st *service.CompactionStatus) {
		if st.Running = false; o.err == nil {
			st.Last = new(c.opt.Wall().UTC())
		}
	})
	if o.err != nil {
		c.delayed(ctx, o.err)
		return o
	}
	c.opt.Modes.Clear(delayedMode)
	c.opt.Log.Info("compacted", slog.Int("erased_sessions", o.Sessions), slog.Uint64("bytes_before", o.BytesBefore),
		slog.Uint64("bytes_after", o.BytesAfter), slog.Duration("took", c.now()-began))
	return o
}

func (c *Compactor) delayed(ctx context.Context, why error) {
	if ctx.Err() == nil {
		c.opt.Modes.Note(delayedMode, true, "erased or unconverted data stays on the disk for now: %v", c.opt.Seen(why))
	}
}

func (c *Compactor) change(do func(*service.CompactionStatus)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	do(&c.status)
}

// Status says what is still to be done.
func (c *Compactor) Status() service.CompactionStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	st := c.status
	st.Within, st.Key, st.Converting = c.opt.Within.String(), c.opt.Store.Key(), c.opt.Store.Converting()
	return st
}
