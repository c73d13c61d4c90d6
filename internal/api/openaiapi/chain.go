package openaiapi

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// errChainBusy says that another request is continuing a chain, and may be another person's.
var errChainBusy = errors.New("another turn of the chain is in progress")

// chooseChain sets c.Session for a turn that names no session: the chain of an earlier attempt, the chain that its input
// continues, or a new one.
//
// Equal words alone never join two chats. The input must have an id from the chain, or the request must name the chain's
// user. Unless it has both, it must also continue the chain at its end, and alone: a greeting that the model wrote once
// may begin the chats of many people.
func (e *Endpoint) chooseChain(c *Call, t *turn, mayContinue bool) error {
	if c.Session = c.newName(chainPrefix + t.key); !t.store {
		return nil
	}
	if err := e.visit(c, c.Session); err != nil {
		return err
	}
	if err := e.findAttempt(c, t, c.Session); err != nil || t.attempt != nil {
		return err
	}
	resends := slices.ContainsFunc(t.input, func(d session.Draft) bool { return d.Role == modelapi.Assistant })
	if !resends && !c.retries() {
		return nil
	}
	chains, cited, err := e.likelyChains(c, t)
	if err != nil {
		return err
	}
	for i := range chains {
		if err := e.findAttempt(c, t, chains[i].ID); err != nil || t.attempt != nil {
			return err
		}
	}
	if !resends || !mayContinue {
		return nil
	}
	input := gistsOf(t.input)
	var copied *resent
	for i := range chains {
		doc := &chains[i]
		r, err := e.compare(c, doc.ID, input)
		if unavailable(err) {
			continue
		}
		if err != nil {
			return err
		}
		certain := doc.ID == cited && len(t.users) > 0
		related := r.answered && (r.gapless || doc.ID == cited)
		if certain || related && r.atEnd {
			c.Session, t.exists, t.alone = doc.ID, true, !certain
			t.keepFresh(&r)
			return nil
		}
		if related && copied == nil {
			copied = &r
		}
	}
	if copied != nil && slices.Contains(copied.places, removed) { // the copy must not have what was redacted either
		for i, place := range copied.places {
			if place != removed || fieldsOf(t.input[i].More)["call_id"] != nil { // a result needs its call
				copied.places[i] = fresh
			}
		}
		t.keepFresh(copied)
	}
	return nil
}

// likelyChains returns the chains that a turn could belong to: the one that its item ids cite, and the latest ones of its user.
func (e *Endpoint) likelyChains(c *Call, t *turn) (chains []session.Document, cited string, err error) {
	ctx := service.WithBrief(c.ctx())
	if user := t.labels[userLabel]; user != "" {
		q := service.ListQuery{Label: userLabel + "=" + user, Limit: recentChains, Allowance: c.Allowance}
		if chains, _, err = e.node.Sessions(service.WithMarks(ctx, 0), c.space(), q); err != nil && !unavailable(err) {
			return nil, "", err
		}
	}
	if cited, err = e.citedChain(c); err == nil && cited != "" {
		var doc session.Document
		if doc, err = e.node.Session(ctx, c.space(), cited); err == nil {
			chains = slices.Insert(slices.DeleteFunc(chains, func(d session.Document) bool { return d.ID == cited }), 0, doc)
		}
	}
	if err != nil && !unavailable(err) {
		return nil, "", err
	}
	return slices.DeleteFunc(chains, func(doc session.Document) bool {
		return !isChain(doc.ID) || doc.State == session.Ended.String() || !t.fitsLabels(doc.Labels, doc.ID == cited) ||
			service.Check(ctx, service.Reach{Right: token.Write, Space: c.space(), Session: doc.ID}) != nil
	}), cited, nil
}

// citedChain returns the chain of the last items of the input that have an id, or "". Some frameworks copy each answer into
// a conversation, and resend the copy.
func (e *Endpoint) citedChain(c *Call) (string, error) {
	for _, at := range slices.Backward(c.cited[max(0, len(c.cited)-latestMessages):]) {
		if isChain(at.session) {
			return at.session, nil
		}
		msg, err := e.node.MessageByID(service.WithMarks(c.ctx(), 0), c.space(), at.session, at.message)
		if from := fieldsOf(msg.Metadata).text(copiedFrom); err != nil || isChain(from) && session.ValidName(from) {
			return from, err
		}
	}
	return "", nil
}

// unavailable reports whether an error only says that this client cannot read a session here and now.
func unavailable(err error) bool {
	return absent(err) || gone(err) || errors.Is(err, token.ErrMore) || errors.Is(err, session.ErrHistoryAway)
}

func gone(err error) bool {
	return errors.Is(err, session.ErrSessionErased) || errors.Is(err, session.ErrSessionExpired)
}
