package uplink

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/protocol"
)

// aheadWait is how long a request waits for the rest of a partly stored session. An unknown session is fetched that long
// after the attach even if little of its space is missing, because the link may be slow.
const aheadWait = time.Second

// Request is a client's request for a space, or for one session of it.
type Request struct {
	Space, Session string
	Guest          bool // the node does not always carry the space
	Passive        bool // the request neither begins nor renews the visit of a guest
	// Serve is called once, when the request may go on or is refused. seen is when what is here was current last, in
	// milliseconds since 1970; zero if it is now, and in spaces that are always carried.
	Serve func(seen uint64, err error)
}

// waitingRequest is a request that may have to wait.
type waitingRequest struct {
	Request
	until protocol.Instant // for so long it waits for its session to be fetched; zero: that was not asked for
	slow  protocol.Instant // until then it waits for a space of which little is lacking
	alarm protocol.Instant // when it is looked at again in any case
	over  bool             // it is served, or has left
}

// Await serves a request when its data has arrived, or cannot arrive in time. The caller must call leave exactly once.
// That releases the space of a guest, and cancels the request if it still waits.
func (a *Availability) Await(visit Request) (leave func()) {
	part := a.guests.Leave
	if visit.Guest && visit.Passive {
		part = a.guests.Part
		if !a.guests.Join(visit.Space) {
			visit.Serve(0, fmt.Errorf("space %q has no visit here: %w", visit.Space, refusal.ErrNoSpace))
			return func() {}
		}
	} else if visit.Guest {
		if err := a.guests.Enter(visit.Space); err != nil {
			visit.Serve(0, fmt.Errorf("space %q: %w: %w", visit.Space, refusal.ErrUnavailable, err))
			return func() {}
		}
	}
	v := &waitingRequest{Request: visit}
	if a.look(v); !v.over {
		a.waiting = append(a.waiting, v)
	}
	return func() {
		if v.over = true; v.Guest {
			part(v.Space)
		}
	}
}

// serve looks at the requests that wait, if something has happened that may concern them.
func (a *Availability) serve() {
	a.waiting = slices.DeleteFunc(a.waiting, func(v *waitingRequest) bool { return v.over })
	if a.changed {
		a.changed = false
		for _, v := range slices.Clone(a.waiting) {
			a.look(v)
		}
	}
}

// look serves a request unless it still has to wait.
func (a *Availability) look(v *waitingRequest) {
	if a.loop.is(stateEnded) || v.over {
		return
	}
	at := a.host.Now()
	if until := a.wait(v); at < until {
		if v.alarm <= at || until < v.alarm {
			v.alarm = until
			a.host.After(time.Duration(until-at)+time.Millisecond, func() { a.look(v) })
		}
		return
	}
	v.over = true
	v.Serve(a.outcome(v))
}

// wait gives until when a request waits as things stand.
func (a *Availability) wait(v *waitingRequest) protocol.Instant {
	at, t := a.host.Now(), topic{v.Space, v.Session}
	var s guests.Standing
	if v.Guest {
		s = a.guests.Standing(v.Space)
	}
	if f := a.fetcher; f != nil && t.id != "" {
		if a.loop.is(stateNew) && at < a.lack.first {
			return a.lack.first
		}
		if f.set.Of(t.space, t.id) != nil {
			f.want(t)
			return 0
		}
		if !v.Guest && a.lack.starts(at) && a.unknown(t) {
			return a.lack.first
		}
		if until := a.lack.asked.Later(aheadWait); !v.Guest && a.lack.bare && a.lack.awaits(at) && at < until && a.unknown(t) {
			return until // on a good link the answer is about to come
		}
		lacks := a.lack.of(t.space)
		little := lacks && !a.lacksMuch(t.space)
		if v.slow == 0 && little {
			v.slow = a.lack.since.Later(aheadWait)
		}
		if little && a.lack.core != "" && at < v.slow && a.unknown(t) {
			return v.slow
		}
		if lacks && (!little || a.unknown(t)) || v.until == 0 && a.away(t) != nil {
			if until := a.fetch(v); at < until {
				return until
			}
		}
	}
	switch {
	case !s.Current:
		return s.Until
	case t.id != "" && at < s.Coming && a.unknown(t):
		return s.Coming
	}
	return 0
}

// fetch asks for the session of a request, and gives until when the request waits for the answer.
func (a *Availability) fetch(v *waitingRequest) protocol.Instant {
	t := topic{v.Space, v.Session}
	if v.until == 0 {
		patience := aheadWait
		if v.Guest || a.unknown(t) {
			patience = guests.GuestPatience
		}
		if a.fetcher.want(t); a.fetcher.asking[t] != nil {
			v.until = a.host.Now().Later(patience)
		}
	}
	if a.fetcher.asking[t] == nil {
		return 0
	}
	return v.until
}

func (a *Availability) lacksMuch(space string) bool {
	return a.lack.ops[space] >= cmp.Or(a.cfg.AheadOps, AheadOps)
}

// unknown reports whether the store has nothing of a session. Whoever reads it next meets the damage, if there is any.
func (a *Availability) unknown(t topic) (yes bool) {
	_ = a.host.View(func(r session.Reader) error {
		v, err := session.Vector(r, t.space, t.id)
		yes = err == nil && v.IsEmpty()
		return err
	})
	return yes
}

// away returns an error if a session would be shown without something that this node wrote to it.
func (a *Availability) away(t topic) error {
	if t.id == "" || !a.MayHide(t.space) {
		return nil
	}
	if err := a.fetcher.catchUp(t); err != nil {
		return err
	}
	return a.host.View(func(r session.Reader) error {
		set, node := a.fetcher.set, a.cfg.Machine.Node
		if one := set.Of(t.space, t.id); one != nil { // another write may be committed by now, and is not answered yet
			one, err := one.CatchUp(r, node, ahead.MaxAllBytes)
			if err != nil && !errors.Is(err, ahead.ErrNotAhead) {
				return err
			}
			set = set.With(one)
		}
		return set.Away(r, node, t.space, t.id)
	})
}

// outcome is what a request is told that waits no longer.
func (a *Availability) outcome(v *waitingRequest) (seen uint64, err error) {
	t := topic{v.Space, v.Session}
	if err := a.away(t); err != nil || !v.Guest {
		return 0, err
	}
	switch s := a.guests.Standing(v.Space); {
	case s.Current:
		return 0, nil
	case a.fetcher != nil && t.id != "" && a.fetcher.set.Of(t.space, t.id) != nil:
		if a.lack.core == "" {
			seen = a.fetcher.fresh[t]
		}
		return seen, nil
	case s.Seen == 0:
		return 0, fmt.Errorf("space %q: %w", v.Space, refusal.ErrSpaceAway)
	default:
		return s.Seen, nil
	}
}

// Prefetch has a guest's session fetched, and reports whether what is here of it is current.
func (a *Availability) Prefetch(space, id string) (current bool, err error) {
	if err := a.guests.Enter(space); err != nil {
		return false, fmt.Errorf("space %q: %w: %w", space, refusal.ErrUnavailable, err)
	}
	defer a.guests.Leave(space)
	if current = a.guests.Standing(space).Current; current || a.fetcher == nil {
		return current, nil
	}
	if a.lack.of(space) && a.lacksMuch(space) {
		a.fetcher.want(topic{space, id})
	}
	return a.fetcher.set.Of(space, id) != nil, nil
}

// takes reports whether the node takes a space from the core.
func (a *Availability) takes(space string) bool {
	return a.cfg.Machine.Everything || slices.Contains(a.cfg.Machine.Spaces, space) || a.guests.Carries(space)
}
