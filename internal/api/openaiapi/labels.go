package openaiapi

import (
	"cmp"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// A person is erased by label, so each session that gets their words must get their labels too.

const (
	userLabel   = "user"
	safetyLabel = "safety_identifier" // keeps that field if the label user has another name of the person
)

// readTurnLabels collects the labels of the request, and those of the sessions from which its input comes.
func (e *Endpoint) readTurnLabels(c *Call, t *turn) (err error) {
	if t.labels, err = readLabels(t.request["metadata"]); err != nil || !t.store {
		return err
	}
	safety := t.request.text(safetyLabel)
	t.users = slices.DeleteFunc([]string{t.labels[userLabel], safety, t.request.text("user")}, func(s string) bool { return s == "" })
	if len(t.users) == 0 && c.chunks == nil && t.request["conversation"] == nil && t.request["previous_response_id"] == nil {
		e.recognise(c, t.input, true)
	}
	for _, id := range c.citedSessions() {
		source, err := e.node.Session(service.WithBrief(c.ctx()), c.space(), id)
		if err != nil && !unavailable(err) {
			return err
		}
		for name, value := range waiting.Without(source.Labels) {
			// A safety_identifier is usually a hash, so the name in a conversation goes first.
			if name != userLabel || len(t.users) == 0 || t.isUser(source.Labels) || !isChain(id) && t.request["user"] == nil {
				t.labels[name] = cmp.Or(t.labels[name], value)
			}
		}
	}
	if len(t.users) > 0 {
		t.labels[userLabel] = cmp.Or(t.labels[userLabel], t.users[0])
	}
	if safety != "" && safety != t.labels[userLabel] {
		t.labels[safetyLabel] = safety
	}
	return nil
}

// citedSessions returns the sessions of the items that the call has sent with their ids, the latest first.
func (c *Call) citedSessions() (ids []string) {
	for _, at := range slices.Backward(c.cited) {
		if !slices.Contains(ids, at.session) && len(ids) < recentChains {
			ids = append(ids, at.session)
		}
	}
	return ids
}

// isUser reports whether the request names the user of a session.
func (t *turn) isUser(labels map[string]string) bool {
	return slices.Contains(t.users, labels[userLabel]) || len(t.users) > 0 && t.users[0] == labels[safetyLabel]
}

// fitsLabels reports whether nothing in the labels of a chain suggests that it is another person's. Any label may be
// the one that names the person, unless the request has both the chain's user and its ids.
func (t *turn) fitsLabels(labels map[string]string, cited bool) bool {
	if user := t.labels[userLabel]; user != "" && cited {
		return user == labels[userLabel]
	}
	for name, value := range t.labels {
		if labels[name] != value {
			return false
		}
	}
	return true
}

// label plans the opening of a new session, or the labels that the session lacks.
func (e *Endpoint) label(c *Call, t *turn) error {
	chain := isChain(c.Session)
	if !t.exists {
		open := c.command(c.Session, session.OpenSession{TTL: ChainTTL, Labels: t.labels})
		if !chain || !c.may(&open) { // a customer's token sets no expiry
			open.Do = session.OpenSession{Labels: t.labels}
		}
		t.prepare = []session.Command{open}
		return nil
	}
	if !chain { // the metadata of a response is not that of its conversation
		maps.DeleteFunc(t.labels, func(name, _ string) bool { return name != userLabel })
	}
	if len(t.labels) == 0 {
		return nil
	}
	doc, err := e.node.Session(service.WithBrief(c.ctx()), c.space(), c.Session)
	if err != nil {
		return err
	}
	if known := doc.Labels[userLabel]; chain && known != "" && cmp.Or(t.labels[userLabel], known) != known && !t.isUser(doc.Labels) {
		return invalid(safetyLabel, "the same user as in the previous response")
	}
	t.prepare = c.addLabels(&doc, t.labels)
	return nil
}

// addLabels returns the command that gives a session the labels that it lacks, if there are any and the client may.
func (c *Call) addLabels(doc *session.Document, labels map[string]string) []session.Command {
	labels = maps.Clone(labels)
	maps.DeleteFunc(labels, func(name, _ string) bool { _, has := doc.Labels[name]; return has })
	if len(labels) == 0 {
		return nil
	}
	patch := c.command(doc.ID, session.PatchLabels{Set: labels})
	if !c.may(&patch) {
		c.ignore("labels")
		return nil
	}
	return []session.Command{patch}
}

// shareLabels is for items that are copied into the conversation c.Session. The chains from which they come get the
// conversation's labels. It returns the user of the items, if the conversation has none.
func (e *Endpoint) shareLabels(c *Call, labels map[string]string, items []session.Draft) (user map[string]string, err error) {
	e.recognise(c, items, false) // the question may have been added before
	for _, id := range c.citedSessions() {
		source, err := e.node.Session(service.WithBrief(c.ctx()), c.space(), id)
		same := false
		if err == nil {
			same, err = e.sharesQuestion(c, id, items)
		}
		if err != nil && !unavailable(err) {
			return nil, err
		}
		if name := source.Labels[userLabel]; same && name != "" && user == nil && labels[userLabel] == "" {
			user = map[string]string{userLabel: name}
		}
		if !same || !isChain(id) {
			continue
		}
		for _, patch := range c.addLabels(&source, waiting.Without(labels)) {
			if _, err := e.node.Write(c.ctx(), patch, service.Local); err != nil {
				return nil, err
			}
		}
	}
	return user, nil
}

// sharesQuestion reports whether a user's words from the session source are among some items, or at the end of c.Session.
// An answer alone says nothing about the person: it may be a greeting that every conversation gets.
func (e *Endpoint) sharesQuestion(c *Call, source string, items []session.Draft) (bool, error) {
	said := map[string][]gist{c.Session: gistsOf(items)}
	for id, most := range map[string]int{c.Session: latestMessages, source: resentSpread*len(items) + latestMessages} {
		for msg, err := range e.backwards(service.WithMarks(c.ctx(), 0), c.space(), id, most, c.Allowance) {
			if absent(err) {
				break
			}
			if err != nil {
				return false, err
			}
			said[id] = append(said[id], storedGists([]session.Message{*msg})...)
		}
	}
	return slices.ContainsFunc(said[source], func(g gist) bool { return g.role == modelapi.User && slices.Contains(said[c.Session], g) }), nil
}
