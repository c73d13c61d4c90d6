package node

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/node/freeable"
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

// ForgetWhen says that sessions may be forgotten, and how the node finds out that
// it has read what the streams hold now. It is called before Run.
func (n *Node) ForgetWhen(level func(context.Context) bool) { n.caughtUp = level }

// lookForLate puts the degraded mode in force that tells of writes which came to
// sessions after they had been forgotten, or takes it out of force.
func (n *Node) lookForLate() {
	late, err := storeread.Value(n.View, func(r session.Reader) ([]session.LateDot, error) {
		return session.LateDots(r, maxLateCounted)
	})
	if err != nil {
		n.cfg.Log.Warn("late writes not counted", slog.Any("error", err))
		return
	}
	n.late.Store(int64(len(late)))
	if len(late) == 0 {
		n.modes.Clear("late_writes")
		return
	}
	first := late[0]
	detail := fmt.Sprintf("%d writes came to sessions that had been forgotten, the first to %s of %s; they are kept: "+
		"read them at GET …/late, and take them away by DELETE …/late", len(late), first.Session, first.Space)
	if n.modes.Set("late_writes", detail) {
		n.cfg.Log.Warn("writes came to sessions that had been forgotten", slog.Int("writes", len(late)),
			slog.String("space", first.Space), slog.String("session", first.Session), slog.String("op", first.Dot.String()))
	}
}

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

// retention is nil at a node that has nothing to tell of it.
func (n *Node) retention() *service.RetentionStatus {
	s := service.RetentionStatus{Forgotten: n.forgotten.Load(), Late: int(n.late.Load()), Freeable: n.freeable.Load()}
	if n.cfg.Sync.Retention > 0 {
		s.After = n.cfg.Sync.Retention.String()
	}
	if s == (service.RetentionStatus{}) {
		return nil
	}
	return &s
}

// estimateFreeable keeps the status supplied with what retention would free, so that a status call reads nothing for it.
func (n *Node) estimateFreeable(ctx context.Context) error {
	var commit uint64 // that the last estimate saw
	for pause := n.cfg.Sweep; ; {
		if err := lifecycle.Sleep(ctx, pause); err != nil {
			return err
		}
		now := n.store.Commit()
		if now == commit {
			continue
		}
		found, err := storeread.Value(n.View, func(r session.Reader) (freeable.Estimate, error) { return freeable.Of(ctx, r) })
		commit, pause = now, max(n.cfg.Sweep, found.Pause())
		switch {
		case ctx.Err() != nil:
		case err != nil:
			n.cfg.Log.Warn("not known what retention would free", slog.Any("error", err))
			pause = max(pause, time.Minute)
		case found.Sessions == 0:
			n.freeable.Store(nil)
		default:
			n.freeable.Store(&service.FreeableStatus{Sessions: found.Sessions, Bytes: found.Bytes, At: n.Wall().UTC()})
		}
	}
}
