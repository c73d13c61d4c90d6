package httpapi

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

func (a *api) openSession(w http.ResponseWriter, r *http.Request) error {
	var url string
	ans, err := a.write(w, r, func(body []byte, cmd *session.Command) (session.Action, error) {
		o, err := parse.Open(body)
		if err != nil {
			return nil, err
		}
		if o.ID == "" {
			cmd.Session = a.unnamed(r.Context(), cmd)
		} else if err = a.meet(r.Context(), cmd.Space, o.ID); err == nil {
			cmd.Session, err = a.svc.Locate(r.Context(), cmd.Space, o.ID)
		}
		if err != nil {
			return nil, err
		}
		o.Open.Renew = o.ID != "" && !session.IsExact(o.ID)
		name, _ := session.NameOf(cmd.Session)
		url = route.SessionURL(cmd.Space, name)
		return o.Open, nil
	})
	if err != nil {
		return err
	}
	w.Header().Set("Location", url)
	return replyDocument(w, &ans, http.StatusCreated)
}

// unnamed names a session whose client gave no id. Its key may have been written in the other
// way when the session was opened.
func (a *api) unnamed(ctx context.Context, cmd *session.Command) string {
	name := sessionID(cmd.Space, cmd.Key)
	if cmd.KeyToo == "" {
		return name
	}
	other := sessionID(cmd.Space, cmd.KeyToo)
	for _, id := range []string{name, other} {
		if held, err := a.svc.Held(ctx, cmd.Space, id); err == nil && !held.IsEmpty() { // a fault is told by the write
			return id
		}
	}
	return name
}

func (a *api) eraseSession(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, func(body []byte, _ *session.Command) (session.Action, error) {
		return session.EraseSession{Earlier: r.PathValue(exactName) == ""}, parse.NoMembers(body)
	})
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	return exchange.Reply(w, status, &eraseAnswer{
		called(r), true, version, ans.Durability, ans.Degraded, ans.Fallback})
}

func readClear(body []byte, _ *session.Command) (session.Action, error) {
	return session.ClearSession{}, parse.NoMembers(body)
}

func (a *api) getSession(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	ctx := countingClosings(r.Context(), q)
	if q.Err != nil {
		return q.Err
	}
	doc, err := a.svc.Session(ctx, space, id)
	if err != nil {
		return err
	}
	parse.TellAway(w, doc.Away)
	if a.unchanged(w, r, &doc.Version) {
		return nil
	}
	setETag(w, documentTag(&doc, doc.Version))
	return exchange.Reply(w, http.StatusOK, &doc)
}

func (a *api) listSessions(w http.ResponseWriter, r *http.Request, space, _ string) error {
	q := parse.NewQuery(r)
	lq := service.ListQuery{
		State: q.OneOf("state", "", "initialized", "active", "paused", "ended"),
		Label: q.String("label"), Limit: q.Limit(), After: q.String("after"),
		ByName: q.OneOf("sort", "activity", "name") == "name",
	}
	if k, _, ok := strings.Cut(lq.Label, "="); lq.Label != "" && (!ok || k == "") {
		q.Fail("label", "key=value")
	}
	lq.Allowance = a.allowance(w, pageCopies)
	wanted, previewed, withAway := readListSearch(q), q.Flag("preview"), q.Flag("away")
	ctx := countingClosings(r.Context(), q)
	if q.Err != nil {
		return q.Err
	}
	wasBehind := a.svc.Behind(space) // the rest may arrive just after the page is read
	page, err := a.sessionsOf(ctx, space, lq, wanted)
	if err == nil && previewed {
		page.Previews, err = a.previews(r.Context(), page.Sessions)
	}
	if err == nil && withAway && a.eraser != nil {
		page.Away, err = a.eraser.AwaySites(ctx, space)
	}
	if err != nil {
		return err
	}
	a.shortenDocuments(page.Sessions)
	page.Behind = wasBehind || a.svc.Behind(space)
	return exchange.Reply(w, http.StatusOK, page)
}

// sessionsOf reads a page of the list; wanted is nil unless it is searched.
func (a *api) sessionsOf(ctx context.Context, space string, lq service.ListQuery, wanted *listSearch) (*sessionsPage, error) {
	if wanted != nil {
		return a.searchSessions(ctx, space, lq, wanted)
	}
	docs, next, err := a.svc.Sessions(ctx, space, lq)
	return &sessionsPage{Sessions: exchange.List(docs), Next: next}, badPage(err)
}

// badPage tells a page token that the service refused from a bad body.
func badPage(err error) error {
	if errors.Is(err, session.ErrInvalid) {
		return problem.New("bad_query", "%v", err)
	}
	return err
}

func (a *api) release(w http.ResponseWriter, r *http.Request, space, id string) error {
	done, err := a.svc.Release(r.Context(), space, id)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &done)
}

func (a *api) late(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	limit, after := q.Limit(), vclock.Dot{}
	if token := q.String("after"); token != "" {
		var err error
		if after, err = vclock.ParseDot(token); err != nil {
			q.Fail("after", "next of the page before")
		}
	}
	if q.Err != nil {
		return q.Err
	}
	late, err := a.svc.Late(r.Context(), space, id, after, limit)
	if err != nil {
		return err
	}
	page := latePage{Writes: exchange.List(late.Writes), Version: late.Version.String()}
	a.shortenChanges(space, id, page.Writes)
	a.shorten(space, id, &page.Version)
	if !late.Next.IsZero() {
		page.Next = late.Next.String()
	}
	return exchange.Reply(w, http.StatusOK, &page)
}

func (a *api) clearLate(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, func(body []byte, _ *session.Command) (session.Action, error) {
		return session.ClearLate{}, parse.NoMembers(body)
	})
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	return exchange.Reply(w, status, &clearAnswer{called(r), version, ans.Durability, ans.Degraded, ans.Fallback})
}

func (a *api) spaces(w http.ResponseWriter, r *http.Request) error {
	q := parse.NewQuery(r)
	lq := service.LabelQuery{Label: readErasureQuery(q).Label, Erased: q.Flag("erased")}
	if lq.Erased && lq.Label == "" {
		q.Fail("erased", "label beside it")
	}
	cursor, wait := q.Values.Get("changed"), q.Wait()
	if cursor != "" && lq.Label != "" {
		q.Fail("changed", "no label beside it")
	}
	pattern := q.Values.Get("matching")
	if pattern != "" && (cursor == "" || !session.ValidSpacePattern(pattern)) {
		q.Fail("matching", `a pattern such as "driver-*", and changed beside it`)
	}
	if q.Err != nil {
		return q.Err
	}
	if cursor != "" {
		return a.listChangedSpaces(w, r, pattern, cursor, wait)
	}
	if lq.Label != "" {
		return a.erasing(func(http.ResponseWriter, *http.Request) (any, error) { return a.eraser.FindLabel(r.Context(), lq) })(w, r)
	}
	names, err := a.svc.Spaces(r.Context())
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &spacesPage{Spaces: exchange.List(names)})
}
