package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/stream"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/vclock"
)

// visit is a client's stay in a space.
type visit struct {
	gaps      completeness.Gaps // as they were before anything was read
	leave     func()
	host      service.Host // nil: the request is about no session, or all spaces are here
	space, id string       // of that session
}

func (a *api) visit(ctx context.Context, space, id string) (visit, error) {
	if a.host == nil || !session.ValidName(space) { // whoever reads a bad name refuses it
		return visit{leave: func() {}}, nil
	}
	seen, leave, err := a.host.Visit(ctx, space, firstOf(id))
	if err != nil {
		return visit{leave: func() {}}, err
	}
	v := a.glance(space, id)
	v.gaps.Seen, v.leave = seen, leave
	return v, nil
}

// glance is a visit for which nothing is fetched.
func (a *api) glance(space, name string) visit {
	if a.host == nil || name == "" {
		return visit{}
	}
	id := firstOf(name)
	return visit{gaps: completeness.Gaps{Filling: a.host.MayLack(space, id)}, host: a.host, space: space, id: id}
}

// firstOf gives the session that a name stands for before its space is here: nobody knows of a later one then.
func firstOf(name string) string {
	if name == "" {
		return ""
	}
	return session.SessionOf(session.NameOf(name))
}

// meet has a session come ahead of its space that the address of a request does not name.
func (a *api) meet(ctx context.Context, space, id string) error {
	if a.host == nil || !a.svc.Behind(space) {
		return nil
	}
	service.Committed(ctx) // a write that waits for the core must not keep others out
	stay, err := a.visit(ctx, space, id)
	if err == nil {
		stay.leave()
	}
	return err
}

func (v *visit) tell(h http.Header) {
	if !v.gaps.Seen.IsZero() {
		h.Set(parse.HeaderSeen, v.gaps.Seen.Format(time.RFC3339))
	}
}

// staying keeps the visit with the request, for handlers that answer errors by themselves.
func (v *visit) staying(r *http.Request) *http.Request {
	if v.gaps == (completeness.Gaps{}) {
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

// judge changes the answer that something does not exist, if it may exist at another node.
func (v *visit) judge(err error) error {
	gaps := v.gaps
	if err != nil && v.host != nil && !gaps.Filling { // the node may have learned of a gap while the request waited
		gaps.Filling = v.host.MayLack(v.space, v.id)
	}
	return gaps.Judge(err)
}

// unmet is [completeness.Unmet] for a write that the service has refused.
func (a *api) unmet(ctx context.Context, cmd *session.Command, err error) error {
	return completeness.Unmet(cmd, err, func(v vclock.Vector) bool {
		whole, fault := a.svc.Covers(ctx, cmd.Space, cmd.Session, v)
		held, damage := a.svc.Held(ctx, cmd.Space, cmd.Session) // the session may have come since the write
		return !whole || !held.IsEmpty() || fault != nil || damage != nil
	})
}

// prefetchAnswer answers a prefetch.
type prefetchAnswer struct {
	Here bool `json:"here" doc:"the session is here, as the core has it"`
}

func (a *api) prefetch(w http.ResponseWriter, r *http.Request, space, id string) error {
	var here bool
	var err error
	if a.host != nil {
		here, err = a.host.Prefetch(r.Context(), space, id)
	} else {
		held, fault := a.svc.Held(r.Context(), space, id)
		here, err = !held.IsEmpty(), fault
	}
	if err != nil {
		return err
	}
	if here {
		return exchange.Reply(w, http.StatusOK, &prefetchAnswer{true})
	}
	return exchange.Reply(w, http.StatusAccepted, &prefetchAnswer{})
}

// headerVisit with the value "none" marks a request that neither begins nor renews the visit of its space.
const headerVisit = "Causeway-Visit"

func withVisitHeader(r *http.Request) (*http.Request, error) {
	switch value := r.Header.Get(headerVisit); value {
	case "":
		return r, nil
	case "none":
		return r.WithContext(service.WithoutVisit(r.Context())), nil
	default:
		return r, problem.New("bad_header", "%s is %.40q, want none", headerVisit, value).At(headerVisit)
	}
}

// endVisit ends the visit of a space, and waits for the deletion of the copy as long as the client asks.
func (a *api) endVisit(w http.ResponseWriter, r *http.Request, space, _ string) error {
	q := parse.NewQuery(r)
	wait := q.Wait()
	if q.Err != nil {
		return q.Err
	}
	if err := a.svc.EndVisit(r.Context(), space); errors.Is(err, service.ErrNoVisit) {
		return problem.New("not_found", "%v", err)
	} else if err != nil {
		return err
	}
	var state service.VisitState
	err := a.poll(w, r, wait, func() (done bool, err error) {
		state, err = a.svc.VisitState(r.Context(), space)
		return state.Deleted, err
	})
	if err != nil {
		return err
	}
	if !state.Deleted {
		return exchange.Reply(w, http.StatusAccepted, &state)
	}
	return exchange.Reply(w, http.StatusOK, &state)
}

// pollEvery is the pause between two looks at a state that no commit announces.
const pollEvery = 100 * time.Millisecond

// poll calls look until it reports true or an error, or wait has passed. It calls look at least once.
func (a *api) poll(w http.ResponseWriter, r *http.Request, wait time.Duration, look func() (bool, error)) error {
	if done, err := look(); done || err != nil || wait <= 0 {
		return err
	}
	leave, err := stream.Enter(w, r, a.hub)
	if err != nil {
		return err
	}
	defer leave()
	if err := exchange.ExtendDeadlines(w, wait); err != nil {
		return err
	}
	for end := time.After(wait); ; {
		select {
		case <-end:
			return nil
		case <-r.Context().Done():
			return nil
		case <-time.After(pollEvery):
		}
		if done, err := look(); done || err != nil {
			return err
		}
	}
}
