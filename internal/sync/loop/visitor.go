package loop

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/protocol"
)

// aheadWait is how long a request waits for more of a session of which the store has something. One of which it has
// nothing is fetched so long after the attach, however little is lacking: the link may be thin.
const aheadWait = time.Second

// Visit is a client's request for a space, or for one session of it.
type Visit struct {
	Space, Session string
	Guest          bool // the node does not always carry the space
	// Serve is called once, when the request may go on or is refused. seen is when what is here was current last, in
	// milliseconds since 1970; zero if it is now, and in spaces that are always carried.
	Serve func(seen uint64, err error)
}

// visitor is a request that may have to wait.
type visitor struct {
	Visit
	until protocol.Instant // for so long it waits for its session to be fetched; zero: that was not asked for
	slow  protocol.Instant // until then it waits for a space of which little is lacking
	alarm protocol.Instant // when it is looked at again in any case
	over  bool             // it is served, or has left
}

// Visit serves a request when what it asks for is here, or cannot be had in time. It has the space of a guest carried
// until leave is called. That must be called once in any case; a request that still waits is not served then.
func (u *Uplink) Visit(visit Visit) (leave func()) {
	if visit.Guest {
		if err := u.Enter(visit.Space); err != nil {
			visit.Serve(0, fmt.Errorf("space %q: %w: %w", visit.Space, refusal.ErrUnavailable, err))
			return func() {}
		}
	}
	v := &visitor{Visit: visit}
	if u.look(v); !v.over {
		u.visitors = append(u.visitors, v)
	}
	return func() {
		if v.over = true; v.Guest {
			u.Leave(v.Space)
		}
	}
}

// serve looks at the requests that wait, if something has happened that may concern them.
func (u *Uplink) serve() {
	u.visitors = slices.DeleteFunc(u.visitors, func(v *visitor) bool { return v.over })
	if u.stirred {
		u.stirred = false
		for _, v := range slices.Clone(u.visitors) {
			u.look(v)
		}
	}
}

// look serves a request unless it still has to wait.
func (u *Uplink) look(v *visitor) {
	if u.ended || v.over {
		return
	}
	at := u.host.Now()
	if until := u.wait(v); at < until {
		if v.alarm <= at || until < v.alarm {
			v.alarm = until
			u.host.After(time.Duration(until-at)+time.Millisecond, func() { u.look(v) })
		}
		return
	}
	v.over = true
	v.Serve(u.outcome(v))
}

// wait gives until when a request waits as things stand.
func (u *Uplink) wait(v *visitor) protocol.Instant {
	at, t := u.host.Now(), topic{v.Space, v.Session}
	var s Standing
	if v.Guest {
		s = u.Standing(v.Space)
	}
	if f := u.fetcher; f != nil && t.id != "" {
		if !u.started && at < u.lack.first {
			return u.lack.first
		}
		if f.set.Of(t.space, t.id) != nil {
			f.want(t)
			return 0
		}
		if !v.Guest && u.lack.starts(at) && u.unknown(t) {
			return u.lack.first
		}
		lacks := u.lack.of(t.space)
		little := lacks && !u.lacksMuch(t.space)
		if v.slow == 0 && little {
			v.slow = u.lack.since.Later(aheadWait)
		}
		if little && u.lack.core != "" && at < v.slow && u.unknown(t) {
			return v.slow
		}
		if lacks && (!little || u.unknown(t)) || v.until == 0 && u.away(t) != nil {
			if until := u.fetch(v); at < until {
				return until
			}
		}
	}
	switch {
	case !s.Current:
		return s.Until
	case t.id != "" && at < s.Coming && u.unknown(t):
		return s.Coming
	}
	return 0
}

// fetch asks for the session of a request, and gives until when the request waits for the answer.
func (u *Uplink) fetch(v *visitor) protocol.Instant {
	t := topic{v.Space, v.Session}
	if v.until == 0 {
		patience := aheadWait
		if v.Guest || u.unknown(t) {
			patience = GuestPatience
		}
		if u.fetcher.want(t); u.fetcher.asking[t] != nil {
			v.until = u.host.Now().Later(patience)
		}
	}
	if u.fetcher.asking[t] == nil {
		return 0
	}
	return v.until
}

func (u *Uplink) lacksMuch(space string) bool {
	return u.lack.ops[space] >= cmp.Or(u.cfg.AheadOps, AheadOps)
}

// unknown reports whether the store has nothing of a session. Whoever reads it next meets the damage, if there is any.
func (u *Uplink) unknown(t topic) (yes bool) {
	_ = u.host.View(func(r session.Reader) error {
		v, err := session.Vector(r, t.space, t.id)
		yes = err == nil && v.IsEmpty()
		return err
	})
	return yes
}

// away returns an error if a session would be shown without something that this node wrote to it.
func (u *Uplink) away(t topic) error {
	if t.id == "" || !u.MayHide(t.space) {
		return nil
	}
	if err := u.fetcher.catchUp(t); err != nil {
		return err
	}
	return u.host.View(func(r session.Reader) error {
		set, node := u.fetcher.set, u.cfg.Machine.Node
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
func (u *Uplink) outcome(v *visitor) (seen uint64, err error) {
	t := topic{v.Space, v.Session}
	if err := u.away(t); err != nil || !v.Guest {
		return 0, err
	}
	switch s := u.Standing(v.Space); {
	case s.Current:
		return 0, nil
	case u.fetcher != nil && t.id != "" && u.fetcher.set.Of(t.space, t.id) != nil:
		if u.lack.core == "" {
			seen = u.fetcher.fresh[t]
		}
		return seen, nil
	case s.Seen == 0:
		return 0, fmt.Errorf("space %q: %w", v.Space, refusal.ErrSpaceAway)
	default:
		return s.Seen, nil
	}
}

// Prefetch has a guest's session fetched, and reports whether what is here of it is current.
func (u *Uplink) Prefetch(space, id string) (current bool, err error) {
	if err := u.Enter(space); err != nil {
		return false, fmt.Errorf("space %q: %w: %w", space, refusal.ErrUnavailable, err)
	}
	defer u.Leave(space)
	if current = u.Standing(space).Current; current || u.fetcher == nil {
		return current, nil
	}
	if u.lack.of(space) && u.lacksMuch(space) {
		u.fetcher.want(topic{space, id})
	}
	return u.fetcher.set.Of(space, id) != nil, nil
}

// takes reports whether the node takes a space from the core.
func (u *Uplink) takes(space string) bool {
	return u.cfg.Machine.Everything || slices.Contains(u.cfg.Machine.Spaces, space) || u.Carries(space)
}
