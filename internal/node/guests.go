package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/loop"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/session"
)

// carries reports whether a space is carried for a guest; s may be nil.
func (s *Sync) carries(space string) (yes bool) {
	if s != nil {
		s.call(func(u *loop.Uplink) { yes = u.Carries(space) })
	}
	return yes
}

// enter has a space carried until leave is called, and for a while after that.
func (s *Sync) enter(space string) (leave func(), err error) {
	s.call(func(u *loop.Uplink) { err = u.Enter(space) })
	if err != nil {
		return nil, fmt.Errorf("space %q: %w: %w", space, refusal.ErrUnavailable, err)
	}
	return sync.OnceFunc(func() { s.call(func(u *loop.Uplink) { u.Leave(space) }) }), nil
}

// Carry has the node carry a space from now on that it was not given at the start. It reports
// false if it carries no others until it starts again.
func (n *Node) Carry(space string) (bool, error) {
	if n.guests == nil {
		return false, nil
	}
	_, err := n.guests.enter(space) // and never leaves
	return err == nil, err
}

func (s *Sync) standing(space string) (at drive.Standing, moved <-chan struct{}) {
	s.call(func(u *loop.Uplink) { at, moved = u.Standing(space), s.moved })
	return at, moved
}

func (s *Sync) now() protocol.Instant { return protocol.Instant(time.Since(s.started)) }

// await waits until a guest is current, as long as that makes sense.
func (s *Sync) await(ctx context.Context, space string) drive.Standing {
	for {
		at, moved := s.standing(space)
		left := time.Duration(at.Until - s.now())
		if at.Current || left <= 0 || ctx.Err() != nil {
			return at
		}
		timer := time.NewTimer(left)
		select {
		case <-moved:
		case <-timer.C:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

// Visit implements [httpapi.Host].
func (n *Node) Visit(ctx context.Context, space, id string) (seen time.Time, leave func(), err error) {
	if n.configured(space) || n.guests == nil || !n.mayRead(space) {
		if id != "" && n.mayRead(space) {
			err = n.hasten(ctx, space, id)
		}
		return seen, func() {}, err // what is not carried is refused when it is asked for
	}
	leave, err = n.guests.enter(space)
	if err != nil {
		return seen, nil, err
	}
	if s, _ := n.guests.standing(space); !s.Current && id != "" && n.ahead.fetch(ctx, space, id, drive.GuestPatience) {
		return n.ahead.asOf(space, id), leave, nil
	}
	s := n.guests.await(ctx, space)
	switch {
	case s.Current:
		n.awaitSession(ctx, space, id, time.Duration(s.Coming-n.guests.now()))
		return seen, leave, nil
	case s.Seen == 0:
		leave()
		return seen, nil, fmt.Errorf("space %q: %w", space, refusal.ErrSpaceAway)
	}
	if err := n.ahead.away(space, id); err != nil {
		leave()
		return seen, nil, err
	}
	return time.UnixMilli(int64(s.Seen)).UTC(), leave, nil
}

// Behind implements [httpapi.Service].
func (n *Node) Behind(space string) bool {
	if n.incomplete != nil && n.incomplete() {
		return true
	}
	return n.ahead.starts() || n.ahead.behind(space) || n.ahead.first != nil && !n.ahead.heard.Load() && n.ahead.part.Load()
}

// LacksWhile says when a core node lacks something that its peers have. Call it before the API is served.
func (n *Node) LacksWhile(incomplete func() bool) { n.incomplete = incomplete }

// hasten gets a session ahead of a space that is always carried, if that is on its way.
func (n *Node) hasten(ctx context.Context, space, id string) error {
	starts, behind := n.ahead.starts(), n.ahead.behind(space)
	if starts || behind {
		held, err := n.Held(space, id)
		if err != nil {
			return nil // whoever reads the session reports it
		}
		wait := aheadWait
		if held.IsEmpty() {
			wait = drive.GuestPatience
		}
		if starts && held.IsEmpty() {
			n.ahead.await(ctx)
		}
		if n.ahead.behind(space) {
			n.ahead.fetch(ctx, space, id, wait)
		}
	}
	return n.ahead.away(space, id)
}

// awaitSession waits for a session that may still be on its way.
func (n *Node) awaitSession(ctx context.Context, space, id string, left time.Duration) {
	if id == "" || left <= 0 {
		return
	}
	woken, wake := waker()
	defer n.hub.watch(topic{space, id}, wake)()
	timer := time.NewTimer(left)
	defer timer.Stop()
	for {
		if at, err := n.Held(space, id); err != nil || !at.IsEmpty() {
			return // whoever reads the session reports a fault
		}
		select {
		case <-woken:
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

// Prefetch implements [httpapi.Host].
func (n *Node) Prefetch(_ context.Context, space, id string) (here bool, err error) {
	current := n.configured(space)
	if !current {
		if n.guests == nil || !n.mayRead(space) {
			return false, n.carried(space)
		}
		leave, err := n.guests.enter(space)
		if err != nil {
			return false, err
		}
		defer leave()
		s, _ := n.guests.standing(space)
		if current = s.Current || n.ahead.has(space, id); !current {
			n.ahead.begin(topic{space, id})
		}
	}
	err = n.look(func(r session.Reader) error {
		v, err := session.Vector(r, space, id)
		here = current && !v.IsEmpty()
		return err
	})
	if err == nil {
		n.files.want(space, id)
	}
	return here, err
}
