package openaiapi

import (
	"context"
	"crypto/rand"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// An erasure takes what one person said in a conversation; see [session.Departure]. For that, the messages of a turn get the
// tag of their asker. If several people ask, each turn also writes the asker's names again, in the same commit and behind its
// messages. So an erasure finds a turn that reaches the core after it.

var errAskerErased = fmt.Errorf("the person who asks was erased while the model answered: %w", session.ErrSessionErased)

// asker is what a turn stores about the person who asks. The zero value stores nothing.
type asker struct {
	tag    string            // for the messages
	naming []session.Command // behind the messages
}

// askerIn returns the tag of a turn's asker in a conversation with these labels, and the labels that name her if the
// conversation is shared. fits is false if one of her names has no room.
func (t *turn) askerIn(labels map[string]string) (tag string, named map[string]string, fits bool) {
	if len(t.users) == 0 || isChain(t.cmd.Session) {
		return "", nil, true
	}
	name, names := t.labels[session.UserLabel], t.names
	first := labels[session.UserLabel]
	if first != "" && (first == name || t.isUser(labels)) {
		name, names = first, append(session.NamesIn(labels), names...)
	}
	tag = session.AskerTag(name)
	if !session.IsShared(labels) && (first == "" || first == name) {
		return tag, nil, true
	}
	named, fits = maps.Clone(labels), true
	maps.DeleteFunc(named, func(key, _ string) bool { return !strings.HasPrefix(key, session.AskerPrefix+tag) })
	room := session.MaxLabels - MaxAliases - len(labels)
	for _, name := range append([]string{name}, names...) {
		key := session.AskerKey(tag, name)
		switch {
		case named[key] != "":
		case room > 0 && len(named) <= MaxAliases && len(key)+len(name) <= session.MaxLabelBytes:
			named[key] = name
			room--
		default:
			fits = false
		}
	}
	return tag, named, fits
}

// checkNaming tells the client if a shared conversation will lack a name of the person who asks.
func (c *Call) checkNaming(t *turn, doc *session.Document) {
	_, named, fits := t.askerIn(doc.Labels)
	if !fits {
		c.ignore("labels")
		return
	}
	_ = c.addLabels(c.Session, doc.Labels, named) // the commit writes them; this call only notes a refusal
}

// erasuresOfAsker returns the requests to erase the person of a turn that the node knows of.
func (e *Endpoint) erasuresOfAsker(ctx context.Context, t *turn) ([]session.ErasureID, error) {
	if len(t.users) == 0 || isChain(t.cmd.Session) {
		return nil, nil
	}
	names := withNames(map[string]string{session.UserLabel: t.labels[session.UserLabel]}, t.names)
	past, err := e.node.Provenance(ctx, t.cmd.Space, views.ProvenanceQuery{Session: t.cmd.Session, Labels: names})
	return past.Erasures, err
}

// findAsker sets t.asker from the present labels of the conversation, which other turns may have changed. It refuses the
// turn of a person who was erased since the turn began, because a shared conversation outlasts that erasure.
func (e *Endpoint) findAsker(ctx context.Context, t *turn, labels map[string]string) error {
	tag, named, _ := t.askerIn(labels)
	t.asker = asker{tag: tag}
	if named == nil {
		return nil
	}
	erasures, err := e.erasuresOfAsker(ctx, t)
	if err != nil {
		return err
	}
	if !slices.Equal(erasures, t.erasures) {
		return errAskerErased
	}
	patch := t.cmd
	patch.Do = session.PatchLabels{Set: named}
	if len(named) > 0 && service.Check(ctx, service.Write{Command: &patch}) == nil { // see [Call.checkNaming]
		t.asker.naming = []session.Command{patch}
	}
	return nil
}

// labelWriter labels the conversation c.Session with the person of [HeaderUser] as a turn would, and returns her as an asker.
func (e *Endpoint) labelWriter(c *Call, labels map[string]string) (asker, error) {
	user := c.headers.user
	if user == "" {
		return asker{}, nil
	}
	t := &turn{exists: true, cmd: c.command(c.Session, nil), users: []string{user}, labels: map[string]string{session.UserLabel: user}}
	err := e.label(c, t)
	if err == nil && len(t.prepare) > 0 {
		err = e.write(c, t.prepare...)
	}
	if err == nil {
		err = e.findAsker(c.ctx(), t, labels)
	}
	if c.Command.Key != "" && len(t.asker.naming) > 0 { // a retry must not bring back a name that was erased since
		t.asker.naming[0].Key, t.asker.naming[0].Request = "names-"+c.newKey(), c.Command.Request
	}
	return t.asker, err
}

// inferring marks a command that labels a conversation with the person who asks; see [session.InferredKey].
func (t *turn) inferring(cmd session.Command) session.Command {
	if t.labels[session.UserLabel] != "" && !isChain(cmd.Session) {
		cmd.Key = session.InferredKey + rand.Text()
		cmd.Request = session.LabelHash(cmd.Key)
		if patch, patches := cmd.Do.(session.PatchLabels); patches {
			cmd.Do = session.InferredLabels(patch.Set)
		}
	}
	return cmd
}
