package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/session"
)

// Host is a [Service] that also carries spaces for visiting clients: it fetches a
// space when somebody first asks for it.
type Host interface {
	// Visit has a space carried until leave is called, and waits, within bounds,
	// until what the core shows of it is here. seen is when the copy was current
	// last, zero if it is now. With [refusal.ErrSpaceAway] there is no copy. id is the session
	// that is asked for, if it is one.
	Visit(ctx context.Context, space, id string) (seen time.Time, leave func(), err error)
	// Asks reports whether the answer of the core is still missing, which may have the session.
	Asks(space, id string) bool
	// Prefetch has a space fetched for somebody who is about to come, and reports
	// whether the session is here already.
	Prefetch(ctx context.Context, space, id string) (here bool, err error)
}

// headerSeen tells that the core is away, and when the copy here was current last.
const headerSeen = "Causeway-Seen"

// visit is a client's stay in a space.
type visit struct {
	seen  time.Time // zero: what is here is current, or the space is always carried
	leave func()
	asks  func() bool // see [Host.Asks]; may be nil
}

func (a *api) visit(ctx context.Context, space, id string) (visit, error) {
	if a.host == nil || !session.ValidName(space) { // whoever reads a bad name refuses it
		return visit{leave: func() {}}, nil
	}
	if id != "" {
		id = session.SessionOf(session.NameOf(id)) // before the space is here, nobody knows of a later session
	}
	seen, leave, err := a.host.Visit(ctx, space, id)
	if err != nil {
		return visit{leave: func() {}}, err
	}
	return visit{seen, leave, func() bool { return a.host.Asks(space, id) }}, nil
}

// meet has a session come ahead of its space that the address of a request does not name.
func (a *api) meet(ctx context.Context, space, id string) error {
	if a.host == nil || !a.svc.Behind(space) {
		return nil
	}
	Committed(ctx) // a write that waits for the core must not keep others out
	stay, err := a.visit(ctx, space, id)
	if err == nil {
		stay.leave()
	}
	return err
}

func (v *visit) tell(h http.Header) {
	if !v.seen.IsZero() {
		h.Set(headerSeen, v.seen.Format(time.RFC3339))
	}
}

// staying keeps the visit with the request, for handlers that answer errors by themselves.
func (v *visit) staying(r *http.Request) *http.Request {
	if v.seen.IsZero() {
		return r
	}
	return r.WithContext(context.WithValue(r.Context(), visitKey{}, v))
}

type visitKey struct{}

// visitOf gives the visit that a request belongs to.
func visitOf(r *http.Request) *visit {
	if v, ok := r.Context().Value(visitKey{}).(*visit); ok {
		return v
	}
	return &visit{}
}

// judge changes the answer that something does not exist: if the copy here is old, it may exist by now.
func (v *visit) judge(err error) error {
	if errors.Is(err, session.ErrNoSession) && v.asks != nil && v.asks() {
		return problem("session_away", "the session is not here, and the core has not answered yet")
	}
	if err == nil || v.seen.IsZero() {
		return err
	}
	if p := asProblem(err); refusal.Absent(p.Code) {
		return problem("session_away", "%s; the copy here is of %s", p.Error(), v.seen.Format(time.RFC3339))
	}
	return err
}

// prefetchAnswer answers a prefetch.
type prefetchAnswer struct {
	Here bool `json:"here" doc:"the session is here, as the core has it"`
}

func (a *api) prefetch(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	var here bool
	if a.host != nil {
		here, err = a.host.Prefetch(r.Context(), space, id)
	} else {
		held, fault := a.svc.Held(space, id)
		here, err = !held.IsEmpty(), fault
	}
	if err != nil {
		return err
	}
	if here {
		return reply(w, http.StatusOK, &prefetchAnswer{true})
	}
	return reply(w, http.StatusAccepted, &prefetchAnswer{})
}
