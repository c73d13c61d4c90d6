package node

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/vclock"
)

// maxLateCounted bounds how many late ops are counted.
const maxLateCounted = 1000

// Late implements [service.Service].
func (n *Node) Late(ctx context.Context, space, id string, after vclock.Dot, limit int) (late service.Late, err error) {
	list := func(r session.Reader, x *largevalue.Reader) error {
		if late.Version, err = session.Vector(r, space, id); err != nil {
			return err
		}
		late.Writes, late.Next, err = session.Late(r, space, id, after, session.Bounds{Count: limit, Bytes: maxChangesBytes})
		if err != nil {
			return err
		}
		kept, err := x.Changes(r, id, late.Writes, maxChangesBytes)
		if err == nil && kept < len(late.Writes) {
			late.Writes = late.Writes[:kept]
			late.Next, err = vclock.ParseDot(late.Writes[kept-1].Dot)
		}
		if err != nil {
			return err
		}
		return changelog.NameChanges(r, space, late.Writes)
	}
	err = largevalue.Read(ctx, n.files, space, func(x *largevalue.Reader) error {
		return n.View(func(r session.Reader) error { return list(r, x) })
	})
	return late, err
}

// retentionReport tells operators what retention has done, and what it would free.
type retentionReport struct {
	cfg    *Config
	view   func(func(session.Reader) error) error
	commit func() uint64 // the number of the store's last commit
	wall   func() time.Time
	modes  *service.DegradedModes

	forgotten atomic.Uint64                          // sessions, by this node since the start
	late      atomic.Int64                           // writes that came to sessions which had been forgotten
	freeable  atomic.Pointer[service.FreeableStatus] // nil: no session is over, or none were counted yet
	waits     atomic.Pointer[[]service.DeletionWait] // nil: the sweep has not looked yet
}

// lookForLate puts the degraded mode in force that tells of writes which came to
// sessions after they had been forgotten, or takes it out of force.
func (rr *retentionReport) lookForLate() {
	late, err := storeread.Value(rr.view, func(r session.Reader) ([]session.LateDot, error) {
		return session.LateDots(r, maxLateCounted)
	})
	if err != nil {
		rr.cfg.Log.Warn("late writes not counted", slog.Any("error", err))
		return
	}
	rr.late.Store(int64(len(late)))
	if len(late) == 0 {
		rr.modes.Clear("late_writes")
		return
	}
	first := late[0]
	detail := fmt.Sprintf("%d writes came to sessions that had been forgotten, the first to %s of %s; they are kept: "+
		"read them at GET …/late, and take them away by DELETE …/late", len(late), first.Session, first.Space)
	if rr.modes.Set("late_writes", detail) {
		rr.cfg.Log.Warn("writes came to sessions that had been forgotten", slog.Int("writes", len(late)),
			slog.String("space", first.Space), slog.String("session", first.Session), slog.String("op", first.Dot.String()))
	}
}

// status is nil at a node that has nothing to tell of it.
func (rr *retentionReport) status(kept string) *service.RetentionStatus {
	s := service.RetentionStatus{Forgotten: rr.forgotten.Load(), Late: int(rr.late.Load()), Freeable: rr.freeable.Load(), Kept: kept}
	if rr.cfg.Sync.Retention > 0 {
		s.After = rr.cfg.Sync.Retention.String()
	}
	if waits := rr.waits.Load(); waits != nil {
		s.Waits = *waits
	}
	if reflect.ValueOf(s).IsZero() {
		return nil
	}
	return &s
}

// runEstimates keeps the status supplied with what retention would free, so that a status call reads nothing for it.
func (rr *retentionReport) runEstimates(ctx context.Context) error {
	var commit uint64 // that the last estimate saw
	for pause := rr.cfg.Sweep; ; {
		if err := lifecycle.Pause(ctx, pause); err != nil {
			return err
		}
		now := rr.commit()
		if now == commit {
			continue
		}
		found, err := storeread.Value(rr.view, func(r session.Reader) (freeableEstimate, error) { return estimateFreeable(ctx, r) })
		commit, pause = now, max(rr.cfg.Sweep, found.pauseBeforeNext())
		switch {
		case ctx.Err() != nil:
		case err != nil:
			rr.cfg.Log.Warn("not known what retention would free", slog.Any("error", err))
			pause = max(pause, time.Minute)
		case found.sessions == 0:
			rr.freeable.Store(nil)
		default:
			rr.freeable.Store(&service.FreeableStatus{Sessions: found.sessions, Bytes: found.bytes, At: rr.wall().UTC()})
		}
	}
}
