package openaiapi

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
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
	if !resends {
		return nil
	}
	input := gistsOf(t.input)
	var source *ending // the chain from which the input forks
	for i := range chains {
		doc := &chains[i]
		s, err := e.readEnding(c, t, doc.ID, resentSpread*len(input)+scanPage)
		if unavailable(err) {
			continue
		}
		if err != nil {
			return err
		}
		answer := s.lastAnswer(input)
		if takenOver(doc) && s.finished > 0 && answer >= 0 && s.find(input[answer]) < 0 { // no model has given that answer
			if latest := lastIndex(input[:answer], s.items[s.finished-1].is); latest >= 0 {
				answer = latest
			}
		}
		p := s.newTurn(input, answer)
		certain := doc.ID == cited && len(t.users) > 0
		lacks := func(g gist) bool { return g.asks() && s.find(g) < 0 }
		related := p.stored >= 0 && s.items[p.stored].gist == input[answer] &&
			(doc.ID == cited || s.Removed || s.LabelErased || !slices.ContainsFunc(input[:answer], lacks))
		atEnd := p.stored >= s.finished-1 || related && takenOver(doc) && slices.ContainsFunc(input[:answer], gist.asks)
		if mayContinue && (certain || related && atEnd) {
			c.Session, t.exists, t.alone = doc.ID, true, !certain
			t.continueChain(s, input, p)
			return nil
		}
		t.lostPast = t.lostPast || s.Removed
		if related && source == nil {
			source = s
		}
	}
	return e.copyHistory(c, t, input, cmp.Or(source, &ending{}))
}

// continueChain makes a turn add its new items to a chain. Its record names the stored messages that the rest of the input
// repeats, so that a reply to the response gets the same history.
func (t *turn) continueChain(s *ending, input []gist, p position) {
	items, ids := s.withCalls(t.input, input, p.start), []string{}
	earlier := *s
	for i, g := range slices.Backward(input[:p.start]) {
		if at := earlier.find(g); at >= 0 && g.role != modelapi.System {
			ids, earlier.items = append(ids, s.items[at].id), s.items[:at]
		} else if at = s.find(g); at >= 0 {
			ids = append(ids, s.items[at].id)
		} else if g.role == modelapi.System && !s.Removed { // the program has changed its instructions
			ids, items = append(ids, t.input[i].ID), slices.Insert(items, 0, t.input[i])
		}
	}
	slices.Reverse(ids)
	for _, d := range items {
		if !slices.Contains(ids, d.ID) {
			ids = append(ids, d.ID)
		}
	}
	t.keepNewTurn(items, p)
	if !t.storedHistory {
		t.rec.Apart = &apart{Input: spansOf(ids, s.parents)}
	}
}

// copyHistory decides what a new chain gets of a resent history. That is all, unless the history may have text that was
// removed. Then the chain gets what its source still has, and the new turn.
func (e *Endpoint) copyHistory(c *Call, t *turn, input []gist, source *ending) error {
	ownLoss := source.Removed // the removal is known to concern this chat, and not only its person
	for _, id := range append(c.citedSessions(), c.Session) {
		past, err := e.node.Provenance(c.ctx(), c.space(), views.ProvenanceQuery{Session: id, Labels: withNames(t.labels, t.names)})
		if err != nil && !unavailable(err) {
			return err
		}
		ownLoss = ownLoss || past.Removed
		t.lostPast = t.lostPast || ownLoss || past.LabelErased
	}
	if !t.lostPast && len(source.items) == 0 {
		return nil
	}
	source.Removed = t.lostPast
	p := source.newTurn(input, source.lastAnswer(input))
	copied := &ending{}
	var items []session.Draft
	for i, g := range input[:p.start] {
		called := g.role != modelapi.Tool || slices.ContainsFunc(copied.items, func(item storedItem) bool { return item.call == g.call })
		if called && (source.find(g) >= 0 || g.role == modelapi.System && !ownLoss) {
			items, copied.items = append(items, t.input[i]), append(copied.items, storedItem{gist: g})
		}
	}
	t.keepNewTurn(append(items, copied.withCalls(t.input, input, p.start)...), position{})
	return nil
}

// likelyChains returns the chains that a turn could belong to: the one that its item ids cite, and the latest ones of its user.
// Any token can open a session with any label, so a label counts only in the chains that this client has opened.
func (e *Endpoint) likelyChains(c *Call, t *turn) (chains []session.Document, cited string, err error) {
	ctx := service.WithMarks(c.ctx(), 0)
	var labelled []session.Document
	if user := t.labels[session.UserLabel]; user != "" {
		q := service.ListQuery{Label: session.UserLabel + "=" + user, Limit: recentChains, Allowance: c.Allowance}
		if labelled, _, err = e.node.Sessions(ctx, c.space(), q); err != nil && !unavailable(err) {
			return nil, "", err
		}
	}
	for _, doc := range labelled {
		past, err := e.node.Provenance(ctx, c.space(), views.ProvenanceQuery{Session: doc.ID})
		if err != nil && !unavailable(err) {
			return nil, "", err
		}
		if strings.HasPrefix(doc.ID, chainPrefix) { // only a token for the whole space opens such a name
			t.lostPast = t.lostPast || past.Removed
		}
		if err == nil && past.Opener == cmp.Or(c.Command.Subject, c.Command.Actor) {
			chains = append(chains, doc)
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
		own := msg.Actor == c.Command.Actor && msg.EditedAt == nil // others can write any metadata
		if from := fieldsOf(msg.Metadata).text(copiedFrom); err != nil || own && isChain(from) && session.ValidName(from) {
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
