package node

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// refreshGuests brings the copies that the edge no longer carries up to date until ctx ends, so that erasures reach them in time. Such
// a copy is that of a formerly listed space, or that of an ended visit which the core has not confirmed. A copy
// is due after a quarter of [Config.EraseWithin], and is found within another eighth.
func (n *Node) refreshGuests(ctx context.Context) error {
	if n.guests == nil {
		<-ctx.Done()
		return ctx.Err()
	}
	var due []guests.GuestRecord
	for pause := guests.GuestEvery; ; {
		if err := lifecycle.Pause(ctx, pause); err != nil {
			return err
		}
		if len(due) == 0 {
			var err error
			if due, err = n.staleCopies(n.cfg.EraseWithin / 4); err != nil {
				n.cfg.Log.Warn("released spaces are brought up to date later", slog.Any("error", err))
			}
		}
		n.guests.call(func(u *uplink.Uplink) { due = u.Guests.Refresh(due) })
		if pause = guests.GuestEvery; len(due) == 0 {
			pause = max(pause, n.cfg.EraseWithin/8)
		}
	}
}

// staleCopies lists the stored spaces that the edge could carry for guests, and that were not current for so long.
func (n *Node) staleCopies(age time.Duration) (stale []guests.GuestRecord, err error) {
	now := n.Wall()
	err = n.ViewAround(func(r session.Reader) (damage, err error) {
		spaces, err := replica.Spaces(r)
		for _, space := range spaces {
			if !n.isGuest(space) || !n.role.Regions().Reaches(space) {
				continue
			}
			if n.underPrefix(space) { // a restored store has no records of visits
				n.guests.call(func(u *uplink.Uplink) { u.Guests.EndUnlessCarried(space) })
			}
			seen, bad, err := guests.GuestSeen(r, space)
			if damage = cmp.Or(damage, bad); err != nil {
				return damage, err
			}
			if since := now.Sub(time.UnixMilli(int64(seen))); since >= age || since < 0 { // the clock may have been put back
				stale = append(stale, guests.GuestRecord{Space: space, Seen: min(seen, uint64(now.UnixMilli()))})
			}
		}
		return damage, err
	})
	return stale, err
}
