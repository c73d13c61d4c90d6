package httpapi

import (
	"cmp"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

func (a *api) appendMessages(w http.ResponseWriter, r *http.Request) error {
	if wantsView(r) {
		return a.appendAndView(w, r)
	}
	brief, err := briefWrite(w, r)
	if err != nil {
		return err
	}
	ans, batch, err := a.writeMessages(w, r, brief, parse.Append)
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

func (a *api) getMessage(w http.ResponseWriter, r *http.Request, space, id string) error {
	name := r.PathValue("id")
	if err := parse.CheckName(name, "id"); err != nil {
		return err
	}
	msg, err := a.svc.MessageByID(r.Context(), space, id, name)
	if err != nil {
		return err
	}
	if err := a.setAfterForRead(r.Context(), w, space, id, msg.Dot); err != nil {
		return err
	}
	a.shorten(space, id, &msg.Version)
	return exchange.Reply(w, http.StatusOK, &msg)
}

func (a *api) editMessage(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	ans, err := a.write(w, r, func(b []byte, _ *session.Command) (session.Action, error) {
		if err := parse.CheckName(id, "id"); err != nil {
			return nil, err
		}
		return parse.Edit(b, id)
	})
	if err != nil {
		return err
	}
	return replyMessages(w, &ans, http.StatusOK, false)
}

func (a *api) redactMessage(w http.ResponseWriter, r *http.Request) error {
	id := r.PathValue("id")
	ans, err := a.write(w, r, func(body []byte, _ *session.Command) (session.Action, error) {
		return session.RedactMessage{ID: id}, cmp.Or(parse.CheckName(id, "id"), parse.NoMembers(body))
	})
	if err != nil {
		return err
	}
	return replyMessages(w, &ans, http.StatusOK, false)
}

func (a *api) listMessages(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	mq := service.MessageQuery{
		Limit: q.Limit(), After: q.String("after"), Before: q.String("before"),
		Tail:    q.Flag("tail"),
		Explain: q.Flag("explain"),
	}
	q.View(&mq)
	brief, withSaid := q.Brief(), q.Flag("readable")
	switch {
	case withSaid && mq.Model:
		q.Fail("readable", "another view than model")
	case mq.After != "" && mq.Before != "":
		q.Fail("before", "either before or after")
	case mq.After != "" && mq.Tail:
		q.Fail("tail", "no tail beside after")
	}
	for _, name := range []string{"after", "before"} {
		if v := q.Values.Get(name); v != "" && parse.CheckName(v, name) != nil {
			q.Fail(name, "a message id")
		}
	}
	if q.Err != nil {
		return q.Err
	}
	if mq.Model {
		return a.listForModel(w, r, space, id, mq, brief)
	}
	copies := pageCopies
	if withSaid {
		copies = viewCopies
	}
	mq.Allowance = a.allowance(w, copies)
	msgs, next, err := a.svc.Messages(r.Context(), space, id, mq)
	if err != nil {
		return badPage(err)
	}
	if err := a.setAfterForPage(r.Context(), w, space, id, msgs); err != nil {
		return err
	}
	if !withSaid && wantsWholeTail(w, &mq, brief, len(msgs), next) {
		return a.sendWholeTail(w, r, mq, msgs, next)
	}
	page := messagesPage{Next: next}
	if withSaid {
		page.Said = saidIn(msgs)
	}
	if page.Version, err = a.pageVersions(space, id, msgs, brief); err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, exchange.Listing{Messages: msgs, Rest: &page})
}
