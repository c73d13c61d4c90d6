package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
)

// carries reports whether a space is carried for a guest; s may be nil.
func (s *Sync) carries(space string) (yes bool) {
	if s != nil {
		s.call(func(u *uplink.Uplink) { yes = u.Guests.Carries(space) })
	}
	return yes
}

// enter has a space carried until leave is called, and for a while after that.
func (s *Sync) enter(space string) (leave func(), err error) {
	s.call(func(u *uplink.Uplink) { err = u.Guests.Enter(space) })
	if err != nil {
		return nil, fmt.Errorf("space %q: %w: %w", space, refusal.ErrUnavailable, err)
	}
	return sync.OnceFunc(func() { s.call(func(u *uplink.Uplink) { u.Guests.Leave(space) }) }), nil
}

// Carry has the node carry a space from now on that it was not given at the start. It reports
// false if it carries no others until it starts again.
func (n *Node) Carry(space string) (bool, error) {
	if n.guests == nil {
		return false, nil
	}
	_, err := n.guests.enter(space) // and never leaves
	if err == nil {
		n.ownership.noteGrant(space)
	}
	return err == nil, err
}

// Visit implements [service.Host].
func (n *Node) Visit(ctx context.Context, space, id string) (seen time.Time, leave func(), err error) {
	if seen, leave, err = n.visit(ctx, space, id); err != nil {
		return seen, nil, err
	}
	if err := n.gate.Await(ctx, space); err != nil {
		leave()
		return seen, nil, err
	}
	return seen, leave, nil
}

func (n *Node) visit(ctx context.Context, space, id string) (seen time.Time, leave func(), err error) {
	s, guest := n.uplink, n.isGuest(space)
	if !guest && (s == nil || s.complete.Load()) || !n.mayRead(space) {
		return seen, func() {}, nil // what is not carried is refused when it is asked for
	}
	served := make(chan error, 1)
	var at uint64
	var gone func()
	s.call(func(u *uplink.Uplink) {
		gone = u.Availability.Await(uplink.Request{Space: space, Session: id, Guest: guest, Passive: service.IsPassive(ctx), Serve: func(seen uint64, err error) {
			at = seen
			served <- err
		}})
	})
	leave = sync.OnceFunc(func() { s.call(func(*uplink.Uplink) { gone() }) })
	select {
	case err = <-served:
	case <-ctx.Done():
		err = context.Cause(ctx)
	case <-s.ended:
		err = fmt.Errorf("the node stops: %w", refusal.ErrUnavailable)
	}
	if err != nil {
		leave()
		return seen, nil, err
	}
	if at != 0 {
		seen = time.UnixMilli(int64(at)).UTC()
	}
	return seen, leave, nil
}

// isGuest reports whether a space is one that the node carries while clients use it.
func (n *Node) isGuest(space string) bool {
	return n.guests != nil && !n.configured(space) && n.mayRead(space) && n.role.Regions().Serves(space) == nil
}

// Prefetch implements [service.Host].
func (n *Node) Prefetch(_ context.Context, space, id string) (here bool, err error) {
	current := true
	if n.isGuest(space) {
		n.guests.call(func(u *uplink.Uplink) { current, err = u.Availability.Prefetch(space, id) })
	} else {
		err = n.carried(space)
	}
	if err != nil {
		return false, err
	}
	err = n.look(func(r session.Reader) error {
		v, err := session.Vector(r, space, id)
		here = current && !v.IsEmpty()
		return err
	})
	if err == nil {
		n.files.Want(space, id)
	}
	return here, err
}
