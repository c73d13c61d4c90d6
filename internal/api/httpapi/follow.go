package httpapi

import (
	"bytes"
	"context"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/stream"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/vclock"
)

// openStream turns the request into a WebSocket.
func (a *api) openStream(w http.ResponseWriter, r *http.Request) error {
	if err := stream.CheckUpgrade(r); err != nil {
		return err
	}
	if err := a.guard.Check(asWrite(r)); err != nil && !a.origins.Load().has(r.Header.Get("Origin")) {
		return problem.New("cross_origin", "the request comes from a page of %.80q", r.Header.Get("Origin"))
	}
	return a.sockets.Open(w, r)
}

// socketBackend implements [stream.Backend].
type socketBackend struct{ *api }

func (b socketBackend) ServeHTTP(w http.ResponseWriter, r *http.Request) { b.routed.ServeHTTP(w, r) }

func (b socketBackend) Admit(h http.Header, r *http.Request, space, name string) (context.Context, func(), error) {
	// The session is fetched before the write takes a place. If that fails, the route reports it.
	if stay, err := b.visit(r.Context(), space, name); err == nil {
		stay.leave()
	}
	return b.admit(h, r, space)
}

func (b socketBackend) Resolve(r *http.Request, space, id string, since session.Version) (feed stream.Feed, err error) {
	who, err := b.auth.Identify(r)
	if err != nil {
		return feed, err
	}
	name, _ := session.NameOf(id)
	err = access.Check(who, access.ToRead, space, name)
	b.audit.Note(r, "subscribe", access.ToRead, space, name, err)
	if err != nil {
		return feed, err
	}
	stay, err := b.visit(r.Context(), space, id)
	if err != nil {
		return feed, err
	}
	feed.Explain, feed.Leave = stay.judge, stay.leave
	if id != "" {
		feed.Session, err = b.svc.Locate(r.Context(), space, id)
	}
	if err == nil {
		feed.Since, err = b.await(r.Context(), space, since, stay.patience())
	}
	if err != nil {
		stay.leave()
	}
	return feed, err
}

// caughtUp reports whether next covers all changes of a session at this node. A page may end before its limit, so
// without this answer a client must ask again until a page is empty.
func (a *api) caughtUp(ctx context.Context, space, id string, next vclock.Vector) bool {
	held, err := a.svc.Held(ctx, space, id)
	return err == nil && held.Beyond(next).IsEmpty() // the client's next call reports a fault
}

// events follows a session or a space as Server-Sent Events.
func (a *api) events(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	from, wait := sinceOf(q, w, r), q.Wait()
	last := r.Header.Get("Last-Event-Id")
	if last != "" && q.Err == nil { // of a client that comes back
		from, q.Err = parse.Version(last, "Last-Event-ID")
	}
	signals := q.OneOf("signals", "true", "false") == "true"
	if q.Err != nil {
		return q.Err
	}
	leave, err := stream.Enter(w, r, a.hub)
	if err != nil {
		return err
	}
	defer leave()
	events := stream.NewEvents(w, r, a.hub, visitOf(r).judge)
	since, err := a.awaitSince(r, space, from)
	if err != nil {
		return events.Refuse(err)
	}
	return events.Serve(space, id, since, wait, signals)
}

func (a *api) listChanges(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	from, limit, wait, brief := sinceOf(q, w, r), q.Limit(), q.Wait(), q.Brief()
	feed, tellsHeld := changefeed.ID{Name: q.Name("feed"), AllSpaces: q.Flag("all_spaces")}, q.Flag("held")
	op, count := opOf(q), q.Last()
	if count > 0 && (!op.IsZero() || from.Short() || !from.Beyond.IsEmpty()) {
		q.Fail("last", "no last beside since or op")
	}
	if q.Err != nil {
		return q.Err
	}
	if wait > 0 {
		leave, err := stream.Enter(w, r, a.hub)
		if err != nil {
			return err
		}
		defer leave()
		if err := exchange.ExtendDeadlines(w, wait); err != nil {
			return err
		}
	}
	since, err := a.awaitSince(r, space, from)
	if err == nil && !op.IsZero() {
		since, err = a.versionBefore(r.Context(), space, id, op)
	}
	if err != nil {
		return err
	}
	seen := since
	if count > 0 {
		if since, err = a.svc.VersionBeforeLast(r.Context(), space, id, count); err != nil {
			return err
		}
	}
	if brief {
		r = withBrief(r)
	}
	changes, next, err := a.svc.Changes(service.WithFeed(r.Context(), feed), space, id, since, limit, wait)
	if err != nil {
		return err
	}
	whole, err := a.svc.Covers(r.Context(), space, id, seen)
	if err != nil {
		return err
	}
	if brief {
		dropVersions(changes)
	}
	page := changesPage{Changes: exchange.List(changes), Next: next.String(), Behind: !whole, Earlier: count > 0 && !since.IsEmpty()}
	page.CaughtUp = id != "" && len(changes) > 0 && a.caughtUp(r.Context(), space, id, next)
	if tellsHeld {
		held, err := a.svc.Held(r.Context(), space, id)
		if err != nil {
			return err
		}
		page.Held = held.String()
		a.shorten(space, id, &page.Held)
	}
	a.shortenChanges(space, id, changes)
	a.shorten(space, id, &page.Next)
	if id != "" && len(changes) > 0 {
		last, err := vclock.ParseDot(changes[len(changes)-1].Dot)
		if err == nil {
			err = a.setAfterForRead(r.Context(), w, space, id, last)
		}
		if err != nil {
			return err
		}
	}
	return exchange.Reply(w, http.StatusOK, &page)
}

// listChangedSpaces tells a feed of all spaces, or an agent for the spaces of a pattern, where to read.
func (a *api) listChangedSpaces(w http.ResponseWriter, r *http.Request, pattern, cursor string, wait time.Duration) error {
	leave, err := stream.Enter(w, r, a.hub)
	if err != nil {
		return err
	}
	defer leave()
	if err := exchange.ExtendDeadlines(w, wait); err != nil {
		return err
	}
	found, err := a.svc.ChangedSpaces(r.Context(), pattern, cursor, wait)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &spacesPage{Spaces: exchange.List(found.Spaces), Next: found.Next, At: found.At, NotCovered: found.Elsewhere})
}

// opOf returns the parameter op, or the zero dot.
func opOf(q *parse.Query) vclock.Dot {
	text := q.Values.Get("op")
	if text == "" {
		return vclock.Dot{}
	}
	op, err := vclock.ParseDot(text)
	if err != nil || op.Seq == 0 {
		q.Fail("op", "the op of a change")
	}
	return op
}

// versionBefore returns the version of all that the node has, except for an op and the later ops of its origin.
func (a *api) versionBefore(ctx context.Context, space, id string, op vclock.Dot) (vclock.Vector, error) {
	held, err := a.svc.Held(ctx, space, id)
	before := held.Without(op.Origin)
	if op.Seq > 1 {
		before = before.With(vclock.Dot{Origin: op.Origin, Seq: op.Seq - 1})
	}
	return before, err
}

// sinceSchema is the body of a call that lists what a version does not cover.
type sinceSchema struct {
	Since string `json:"since,omitempty" doc:"version token; absent: that of the query, or from the beginning"`
}

// sinceOf gives the version from which on changes are wanted: that of a large space outgrows
// what proxies take as an address, and comes in a body.
func sinceOf(q *parse.Query, w http.ResponseWriter, r *http.Request) session.Version {
	token := q.Values.Get("since")
	if r.Method == http.MethodPost && q.Err == nil {
		token, q.Err = readSince(w, r, token)
	}
	v, err := parse.Version(token, "since")
	if err != nil && q.Err == nil {
		q.Err = err
	}
	return v
}

func readSince(w http.ResponseWriter, r *http.Request, token string) (string, error) {
	b, err := exchange.ReadBody(w, r)
	if err != nil || len(bytes.TrimSpace(b)) == 0 {
		return token, err
	}
	err = parse.OnlyString(b, "since", &token)
	return token, err
}
