package httpapi

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"sync"

	"github.com/lxzan/gws"

	"github.com/causeway-sync/causeway/internal/api/httpapi/metrics"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/api/openaiapi"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/intake"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// api serves one Service.
type api struct {
	svc        *service.Guard
	log        *slog.Logger
	mux        *http.ServeMux
	routed     http.Handler     // mux within [Answering]; all requests go through it
	budget     *limits.Budget   // nil: memory is not counted
	gate       service.Admitter // nil: every write is admitted
	host       service.Host     // nil: all spaces are here
	guard      http.CrossOriginProtection
	origins    origins
	hosts      []string       // see [Options]
	tokens     service.Tokens // likewise
	entry      Entry          // likewise
	administer Administer     // likewise
	copies     service.Backup
	increments service.Increment
	compacts   func(context.Context, string) (service.Compacted, error)
	verifies   func(context.Context, service.CheckAsk) (service.Checked, error)
	erasures   service.Erasures
	eraser     service.Eraser
	serves     func() error
	files      service.FileStore
	rollouts   service.Rollouts
	openai     *openaiapi.Endpoint
	audit      auditor
	identity   Identity
	metrics    *metrics.Registry
	traces     *telemetry.Tracer    // may be nil
	describe   func() description   // made when first asked for
	hub        *push.Hub            // of clients that stay connected
	upgrader   func() *gws.Upgrader // made when first asked for

	digesting chan struct{} // has a value while the digest of a space is made: one at a time

	refusing sync.Mutex // guards refusals
	refusals intake.Refusals
}

// reading reads the body of a call that changes a session; it may complete the command.
type reading func(body []byte, cmd *session.Command) (session.Action, error)

// plain is for bodies that say all.
func plain[T session.Action](read func([]byte) (T, error)) reading {
	return func(body []byte, _ *session.Command) (session.Action, error) { return read(body) }
}

// write has the service write what the client may write. Every write of a session goes
// through here, however it came.
func (a *api) write(w http.ResponseWriter, r *http.Request, read reading) (service.Answer, error) {
	body, err := readBody(w, r)
	if err != nil {
		return service.Answer{}, err
	}
	cmd, level, err := a.command(r, body)
	if err != nil {
		return service.Answer{}, err
	}
	if cmd.Do, err = read(body, &cmd); err != nil {
		return service.Answer{}, err
	}
	if err := a.checkSizes(cmd.Do); err != nil {
		return service.Answer{}, err
	}
	write := a.svc.Write
	if r.PathValue("rollout") != "" {
		write = a.svc.WriteRollout
	}
	ans, err := write(r.Context(), cmd, level)
	a.shortenAnswer(&cmd, &ans)
	if err != nil {
		err = a.unmet(r.Context(), &cmd, err)
	}
	return ans, err
}

// changing serves a call that changes a session and shows it.
func (a *api) changing(read reading) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		brief, err := briefWrite(w, r)
		if err != nil {
			return err
		}
		if brief {
			r = withBrief(r)
		}
		ans, err := a.write(w, r, read)
		if err != nil {
			return err
		}
		if brief {
			replyBrief(w, &ans)
			return nil
		}
		return replyDocument(w, &ans, http.StatusOK)
	}
}

func (a *api) openSession(w http.ResponseWriter, r *http.Request) error {
	var url string
	ans, err := a.write(w, r, func(body []byte, cmd *session.Command) (session.Action, error) {
		o, err := readOpen(body)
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
		url = sessionURL(cmd.Space, name)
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
		return session.EraseSession{Earlier: r.PathValue(exactName) == ""}, withoutFields(body)
	})
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	return reply(w, status, &eraseAnswer{
		called(r), true, version, ans.Durability, ans.Degraded, ans.Fallback})
}

func readClear(body []byte, _ *session.Command) (session.Action, error) {
	return session.ClearSession{}, withoutFields(body)
}

func (a *api) appendMessages(w http.ResponseWriter, r *http.Request) error {
	if wantsView(r) {
		return a.appendAndView(w, r)
	}
	brief, err := briefWrite(w, r)
	if err != nil {
		return err
	}
	ans, batch, err := a.writeMessages(w, r, brief, readAppend)
	if err != nil {
		return err
	}
	if brief {
		_, status := writeStatus(w, &ans, http.StatusCreated)
		w.WriteHeader(status)
		return nil
	}
	return replyMessages(w, &ans, http.StatusCreated, batch)
}

// writeMessages appends the messages that read finds in the body, and reports whether they came as a batch.
func (a *api) writeMessages(
	w http.ResponseWriter, r *http.Request, brief bool, read func([]byte) (session.Append, bool, error),
) (ans service.Answer, batch bool, err error) {
	if brief {
		r = withBrief(r)
	}
	ans, err = a.write(w, r, func(b []byte, _ *session.Command) (session.Action, error) {
		add, many, err := read(b)
		batch = many
		return add, err
	})
	if err != nil {
		return ans, batch, err
	}
	for i := range ans.Messages {
		a.hub.Final(r.PathValue("space"), r.PathValue("session"), ans.Messages[i].ID)
	}
	return ans, batch, nil
}

func (a *api) getMessage(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	name := r.PathValue("id")
	if err := checkName(name, "id"); err != nil {
		return err
	}
	msg, err := a.svc.MessageByID(r.Context(), space, id, name)
	if err != nil {
		return err
	}
	a.shorten(space, id, &msg.Version)
	return reply(w, http.StatusOK, &msg)
}

func (a *api) editMessage(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	ans, err := a.write(w, r, func(b []byte, _ *session.Command) (session.Action, error) {
		if err := checkName(id, "id"); err != nil {
			return nil, err
		}
		return readEdit(b, id)
	})
	if err != nil {
		return err
	}
	return replyMessage(w, &ans, http.StatusOK)
}

func (a *api) redactMessage(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	ans, err := a.write(w, r, func(body []byte, _ *session.Command) (session.Action, error) {
		return session.RedactMessage{ID: id}, cmp.Or(checkName(id, "id"), withoutFields(body))
	})
	if err != nil {
		return err
	}
	return replyMessage(w, &ans, http.StatusOK)
}

func (a *api) getSession(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	doc, err := a.svc.Session(r.Context(), space, id)
	if err != nil {
		return err
	}
	if a.unchanged(w, r, &doc.Version) {
		return nil
	}
	setETag(w, documentTag(&doc, doc.Version))
	return reply(w, http.StatusOK, &doc)
}

func (a *api) listSessions(w http.ResponseWriter, r *http.Request) error {
	space, _, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	lq := service.ListQuery{
		State: q.oneOf("state", "", "initialized", "active", "paused", "ended"),
		Label: q.str("label"), Limit: q.limit(), After: q.str("after"),
		ByName: q.oneOf("sort", "activity", "name") == "name",
	}
	if k, _, ok := strings.Cut(lq.Label, "="); lq.Label != "" && (!ok || k == "") {
		q.fail("label", "key=value")
	}
	lq.Allowance = a.allowance(w, pageCopies)
	wanted, previewed := q.search(), q.oneOf("preview", "false", "true") == "true"
	if q.err != nil {
		return q.err
	}
	page, err := a.sessionsOf(r.Context(), space, lq, wanted)
	if err == nil && previewed {
		page.Previews, err = a.previews(r.Context(), page.Sessions)
	}
	if err != nil {
		return err
	}
	a.shortenDocuments(page.Sessions)
	page.Behind = a.svc.Behind(space)
	return reply(w, http.StatusOK, page)
}

// sessionsOf reads a page of the list; wanted is nil unless it is searched.
func (a *api) sessionsOf(ctx context.Context, space string, lq service.ListQuery, wanted *listSearch) (*sessionsPage, error) {
	if wanted != nil {
		return a.searchSessions(ctx, space, lq, wanted)
	}
	docs, next, err := a.svc.Sessions(ctx, space, lq)
	return &sessionsPage{Sessions: list(docs), Next: next}, badPage(err)
}

// badPage tells a page token that the service refused from a bad body.
func badPage(err error) error {
	if errors.Is(err, session.ErrInvalid) {
		return problem("bad_query", "%v", err)
	}
	return err
}

func (a *api) listMessages(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	mq := service.MessageQuery{
		Limit: q.limit(), After: q.str("after"), Before: q.str("before"),
		Tail:    q.oneOf("tail", "false", "true") == "true",
		Explain: q.oneOf("explain", "false", "true") == "true",
	}
	q.view(&mq)
	brief := q.brief()
	switch {
	case mq.After != "" && mq.Before != "":
		q.fail("before", "either before or after")
	case mq.After != "" && mq.Tail:
		q.fail("tail", "no tail beside after")
	}
	for _, name := range []string{"after", "before"} {
		if v := q.values.Get(name); v != "" && checkName(v, name) != nil {
			q.fail(name, "a message id")
		}
	}
	if q.err != nil {
		return q.err
	}
	if mq.Model {
		return a.listForModel(w, r, space, id, mq, brief)
	}
	mq.Allowance = a.allowance(w, pageCopies)
	msgs, next, err := a.svc.Messages(r.Context(), space, id, mq)
	if err != nil {
		return badPage(err)
	}
	if wantsWholeTail(w, &mq, brief, len(msgs), next) {
		return a.sendWholeTail(w, r, mq, msgs, next)
	}
	page := messagesPage{Next: next}
	if page.Version, err = a.pageVersions(space, id, msgs, brief); err != nil {
		return err
	}
	return reply(w, http.StatusOK, listing{msgs, &page})
}

func (a *api) listChanges(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	from, limit, wait, brief := q.since(w, r), q.limit(), q.wait(), q.brief()
	if q.err != nil {
		return q.err
	}
	if wait > 0 {
		leave, err := a.enter(w, r)
		if err != nil {
			return err
		}
		defer leave()
		if err := extendDeadlines(w, wait); err != nil {
			return err
		}
	}
	since, err := a.awaitSince(r, space, from)
	if err != nil {
		return err
	}
	if brief {
		r = withBrief(r)
	}
	changes, next, err := a.svc.Changes(r.Context(), space, id, since, limit, wait)
	if err != nil {
		return err
	}
	whole, err := a.svc.Covers(r.Context(), space, id, since)
	if err != nil {
		return err
	}
	if brief {
		dropVersions(changes)
	}
	page := changesPage{Changes: list(changes), Next: next.String(), Behind: !whole}
	page.CaughtUp = id != "" && len(changes) > 0 && a.caughtUp(r.Context(), space, id, next)
	a.shortenChanges(space, id, changes)
	a.shorten(space, id, &page.Next)
	return reply(w, http.StatusOK, &page)
}

func (a *api) release(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	done, err := a.svc.Release(r.Context(), space, id)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &done)
}

func (a *api) sessionStatus(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	s, err := a.svc.SessionStatus(r.Context(), space, id)
	if err != nil {
		return err
	}
	a.shorten(space, id, &s.Version)
	return reply(w, http.StatusOK, &s)
}

func (a *api) late(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	limit, after := q.limit(), vclock.Dot{}
	if token := q.str("after"); token != "" {
		if after, err = vclock.ParseDot(token); err != nil {
			q.fail("after", "next of the page before")
		}
	}
	if q.err != nil {
		return q.err
	}
	late, err := a.svc.Late(r.Context(), space, id, after, limit)
	if err != nil {
		return err
	}
	page := latePage{Writes: list(late.Writes), Version: late.Version.String()}
	a.shortenChanges(space, id, page.Writes)
	a.shorten(space, id, &page.Version)
	if !late.Next.IsZero() {
		page.Next = late.Next.String()
	}
	return reply(w, http.StatusOK, &page)
}

func (a *api) clearLate(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, func(body []byte, _ *session.Command) (session.Action, error) {
		return session.ClearLate{}, withoutFields(body)
	})
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	return reply(w, status, &clearAnswer{called(r), version, ans.Durability, ans.Degraded, ans.Fallback})
}

func (a *api) spaces(w http.ResponseWriter, r *http.Request) error {
	names, err := a.svc.Spaces(r.Context())
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &spacesPage{list(names)})
}

func (a *api) status(w http.ResponseWriter, r *http.Request) error {
	s, err := a.svc.Status(r.Context())
	if err != nil {
		return err
	}
	s.Clock.History = nil // that is for /v1/clock
	return reply(w, http.StatusOK, &s)
}

func (a *api) cluster(w http.ResponseWriter, r *http.Request) error {
	s, err := a.svc.Status(r.Context())
	if err != nil {
		return err
	}
	answer := clusterAnswer{Cluster: s.Cluster, Node: s.Node, Role: s.Role, Link: s.Link, Core: s.Core, Members: []service.Member{},
		Edges: s.Edges}
	if q := newQuery(r); q.oneOf("past", "false", "true") == "false" {
		for i := range answer.Edges {
			answer.Edges[i].Past = nil
		}
	} else if q.err != nil {
		return q.err
	}
	if s.Gossip != nil {
		answer.Members, answer.Refused = s.Gossip.Members, s.Gossip.Refused
	}
	return reply(w, http.StatusOK, &answer)
}

func (a *api) removeNode(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("name")
	detailsOf(r.Context()).target = &audit.Target{Name: name}
	if err := a.svc.RemoveNode(r.Context(), name); err != nil {
		return err
	}
	return reply(w, http.StatusOK, &removedAnswer{name})
}

func (a *api) clock(w http.ResponseWriter, r *http.Request) error {
	s, err := a.svc.Status(r.Context())
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &s.Clock)
}

func (a *api) health(w http.ResponseWriter, _ *http.Request) error {
	return reply(w, http.StatusOK, &healthAnswer{"ok"})
}

func (a *api) ready(w http.ResponseWriter, r *http.Request) error {
	q := newQuery(r)
	local := q.oneOf("durability", "core", "local") == "local"
	if q.err != nil {
		return q.err
	}
	err := a.svc.Ready(r.Context())
	if err == nil && !local && a.serves != nil {
		err = a.serves()
	}
	if err != nil {
		return problem("not_ready", "%v", err)
	}
	return reply(w, http.StatusOK, &healthAnswer{"ready"})
}
