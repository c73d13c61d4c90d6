package node

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// departEvery is the pause between two tries to delete the copy of an ended visit.
const departEvery = time.Second

// visitEnds deletes the copies of the spaces whose visits have ended; see [guests.Departure].
type visitEnds struct {
	node *Node
}

// EndVisit implements [service.VisitEnder].
func (v visitEnds) EndVisit(ctx context.Context, space string) error {
	n := v.node
	if state, err := v.VisitState(space); state.Deleted || err != nil {
		return err
	}
	var records []guests.GuestRecord
	n.guests.call(func(u *uplink.Uplink) { records = u.Guests.End(space) })
	return n.Update(context.WithoutCancel(ctx), func(tx session.Tx) error { return guests.KeepGuests(tx, records) })
}

// VisitState implements [service.VisitEnder].
func (v visitEnds) VisitState(space string) (service.VisitState, error) {
	n := v.node
	if _, granted := n.ownership.granted.Load(space); granted || n.guests == nil || n.configured(space) {
		return service.VisitState{}, service.ErrNoVisit
	}
	if !n.isGuest(space) {
		return service.VisitState{}, n.carried(space)
	}
	var carried, used bool
	n.guests.call(func(u *uplink.Uplink) { carried, used = u.Guests.Carries(space), u.Guests.InUse(space) })
	held, err := n.heldOf(space)
	switch {
	case used:
		return service.VisitState{Waits: "clients"}, err
	case carried || !held.IsEmpty():
		return service.VisitState{Waits: "core"}, err
	}
	return service.VisitState{Deleted: true}, err
}

// underPrefix reports whether a space is here only for visits, because a prefix of the certificate or of the configuration covers it.
func (v visitEnds) underPrefix(space string) bool {
	n := v.node
	covers := func(pattern string) bool {
		return session.IsSpacePrefix(pattern) && session.MatchesSpace(pattern, space)
	}
	return !n.configured(space) && (slices.ContainsFunc(n.cfg.Spaces, covers) || n.cfg.Rights != nil && n.cfg.Rights().ReadsByPrefix(space))
}

// CopiesOf lists the spaces of which the store has ops, and that one of the patterns covers. It also lists each pattern that is a name.
func (v visitEnds) CopiesOf(patterns []string) ([]string, error) {
	n := v.node
	n.closing.mu.Lock()
	written := slices.Collect(maps.Keys(n.closing.writers)) // first: the write that begins a space may be under way
	n.closing.mu.Unlock()
	stored, err := storeread.Value(n.View, replica.Spaces)
	spaces := slices.DeleteFunc(slices.Concat(patterns, written, stored), func(space string) bool {
		return !session.ValidName(space) || !slices.ContainsFunc(patterns, func(pattern string) bool { return session.MatchesSpace(pattern, space) })
	})
	slices.Sort(spaces)
	return slices.Compact(spaces), err
}

// run deletes copies until ctx ends.
func (v visitEnds) run(ctx context.Context) error {
	n := v.node
	if n.guests == nil {
		<-ctx.Done()
		return ctx.Err()
	}
	departure := guests.Departure{Host: departureHost{n, ctx}}
	told := ""
	return lifecycle.Every(ctx, departEvery, func() {
		space, err := departure.Next()
		if space != "" {
			n.cfg.Log.Info("a visit has ended, and its copy was deleted", slog.String("space", space))
		}
		if err != nil && ctx.Err() == nil && !errors.Is(err, uplink.ErrBusy) && err.Error() != told {
			told = err.Error()
			n.cfg.Log.Warn("the copy of an ended visit is deleted later", slog.Any("error", n.seen(err)))
		}
	})
}

// departureHost implements [guests.DepartureHost].
type departureHost struct {
	*Node
	ctx context.Context
}

func (h departureHost) WithCarrier(space string, do func(*guests.Carrier, bool)) {
	isVisited := space != "" && h.isGuest(space) && h.role.Regions().Reaches(space)
	h.guests.call(func(u *uplink.Uplink) { do(u.Guests, isVisited && u.Settled(space)) })
}

func (h departureHost) Stored(space string, op vclock.Dot) bool {
	return h.acks.stored(protocol.Feed{Space: space, Origin: op.Origin}) >= op.Seq
}

func (h departureHost) HandOverCalls(space string) (bool, error) {
	if h.readOnly(space) { // the core does not wait for an edge that may not write
		return true, nil
	}
	return arbiter.Edge{Host: ownershipHost(h), Node: h.cfg.Name}.EndVisit(space)
}

func (h departureHost) FilesSent(space string) (bool, error) {
	if h.closing.busy(space) {
		return false, nil
	}
	return h.files.SpaceSent(h.ctx, space)
}

func (h departureHost) Delete(space string, check func(session.Reader) error) error {
	if err := h.files.DeleteCopy(space); err != nil {
		return err
	}
	return h.guests.DeleteSpace(h.ctx, space, check)
}
