package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// clientKey is where a context has the claims of its client.
type clientKey struct{}

// WithClient returns a context for the calls of a client. nil claims may do everything: the cluster has no tokens.
func WithClient(ctx context.Context, who *token.Claims) context.Context {
	return context.WithValue(ctx, clientKey{}, who)
}

// ClientOf returns the claims that [WithClient] put into a context, or [token.ErrNeeded] if the context has no client.
func ClientOf(ctx context.Context) (*token.Claims, error) {
	who, ok := ctx.Value(clientKey{}).(*token.Claims)
	if !ok {
		return nil, fmt.Errorf("the call has no client: %w", token.ErrNeeded)
	}
	return who, nil
}

// Check is [Permit] for the client of a context. It refuses a context without one.
func Check(ctx context.Context, actions ...Action) error {
	who, err := ClientOf(ctx)
	if err != nil {
		return err
	}
	return Permit(who, actions...)
}

// Guard is a [Service] as the ways in have it. Each method that reads or changes something checks the client of its
// context first, and refuses a context without one. Guard embeds nothing, so a new method of the service is out of
// reach until it has a rule here.
type Guard struct{ node Service }

// NewGuard puts a guard before a node.
func NewGuard(node Service) *Guard { return &Guard{node} }

// Write is [Service.Write].
func (g *Guard) Write(ctx context.Context, cmd session.Command, level Durability) (Answer, error) {
	if err := g.authorize(ctx, &cmd); err != nil {
		return Answer{}, err
	}
	answer, err := g.node.Write(ctx, cmd, level)
	if err == nil {
		err = g.updateCopies(ctx, &cmd)
	}
	return answer, err
}

// WriteAll is [Service.WriteAll]. It checks all commands before it writes one.
func (g *Guard) WriteAll(ctx context.Context, cmds []session.Command, level Durability) ([]Answer, error) {
	cmds = slices.Clone(cmds)
	all := make([]*session.Command, len(cmds))
	for i := range cmds {
		all[i] = &cmds[i]
	}
	if err := g.authorize(ctx, all...); err != nil {
		return nil, err
	}
	answers, err := g.node.WriteAll(ctx, cmds, level)
	for i := 0; i < len(cmds) && err == nil; i++ {
		err = g.updateCopies(ctx, &cmds[i])
	}
	return answers, err
}

func (g *Guard) authorize(ctx context.Context, cmds ...*session.Command) error {
	who, err := ClientOf(ctx)
	if err != nil {
		return err
	}
	err = Authorize(who, func(cmd *session.Command, id string) (session.Message, error) {
		return g.node.MessageByID(WithBrief(ctx), cmd.Space, cmd.Session, id)
	}, cmds...)
	if err == nil {
		noteRemovals(ctx, who, cmds)
	}
	return err
}

// WriteRollout is [Service.Write] for the commands that the routes of rollouts make.
func (g *Guard) WriteRollout(ctx context.Context, cmd session.Command, level Durability) (Answer, error) {
	if err := Check(ctx, SteerRollout{cmd.Space, cmd.Session, &cmd}); err != nil {
		return Answer{}, err
	}
	return g.node.Write(ctx, cmd, level)
}

// Spaces is [Service.Spaces], without the spaces in which the client may read nothing.
func (g *Guard) Spaces(ctx context.Context) ([]string, error) {
	who, err := ClientOf(ctx)
	if err != nil {
		return nil, err
	}
	names, err := g.node.Spaces(ctx)
	return slices.DeleteFunc(names, func(name string) bool { return Permit(who, Enter{token.Read, name}) != nil }), err
}

// ChangedSpaces is [Service.ChangedSpaces] without the spaces that the client may not read whole.
func (g *Guard) ChangedSpaces(ctx context.Context, pattern, cursor string, wait time.Duration) (ChangedSpaces, error) {
	var needed Action = Enter{token.Write, changefeed.Space}
	if pattern != "" { // only a scope with this prefix, or a shorter one, matches the pattern itself
		needed = Read{Space: pattern}
	}
	if err := Check(ctx, needed); err != nil {
		return ChangedSpaces{}, err
	}
	found, err := g.node.ChangedSpaces(ctx, pattern, cursor, wait)
	found.Spaces = slices.DeleteFunc(found.Spaces, func(name string) bool { return Check(ctx, Read{Space: name}) != nil })
	return found, err
}

// Locate is [Service.Locate].
func (g *Guard) Locate(ctx context.Context, space, name string) (string, error) {
	if err := Check(ctx, Read{space, name}); err != nil {
		return "", err
	}
	return g.node.Locate(space, name)
}

// Session is [Service.Session].
func (g *Guard) Session(ctx context.Context, space, id string) (session.Document, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return session.Document{}, err
	}
	return g.node.Session(ctx, space, id)
}

// Sessions is [Service.Sessions].
func (g *Guard) Sessions(ctx context.Context, space string, q ListQuery) ([]session.Document, string, error) {
	if err := Check(ctx, Read{Space: space}); err != nil {
		return nil, "", err
	}
	return g.node.Sessions(ctx, space, q)
}

// Messages is [Service.Messages].
func (g *Guard) Messages(ctx context.Context, space, id string, q MessageQuery) ([]session.Message, string, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return nil, "", err
	}
	msgs, next, err := g.node.Messages(ctx, space, id, q)
	return hidePrompts(ctx, msgs, inMessage), next, err
}

// ModelView is [Service.ModelView].
func (g *Guard) ModelView(ctx context.Context, space, id string, q MessageQuery) (session.ModelPage, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return session.ModelPage{}, err
	}
	return g.node.ModelView(ctx, space, id, q)
}

// Search is [Service.Search] in the sessions that the client may read.
func (g *Guard) Search(ctx context.Context, space string, q search.Query) (search.Answer, error) {
	var needed Action = Enter{Right: token.Read, Space: space}
	if q.Session != "" {
		needed = Read{space, q.Session}
	}
	if err := Check(ctx, needed); err != nil {
		return search.Answer{}, err
	}
	if Check(ctx, Read{Space: space}) != nil {
		q.Readable = func(id string) bool { return Check(ctx, Read{space, id}) == nil }
	}
	return g.node.Search(ctx, space, q)
}

// Copy is [Service.Copy].
func (g *Guard) Copy(ctx context.Context, space, id, after string, limit int) (session.Copy, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return session.Copy{}, err
	}
	part, err := g.node.Copy(ctx, space, id, after, limit)
	part.Messages, part.Changes = hidePrompts(ctx, part.Messages, inCopiedMessage), hidePrompts(ctx, part.Changes, inCopiedChange)
	return part, err
}

// Text is [Service.Text].
func (g *Guard) Text(ctx context.Context, space, id, name string) (session.Text, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return session.Text{}, err
	}
	return g.node.Text(ctx, space, id, name)
}

// Tool is [Service.Tool].
func (g *Guard) Tool(ctx context.Context, space, id string, do session.ClaimTool) (views.Tool, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return views.Tool{}, err
	}
	return g.node.Tool(ctx, space, id, do)
}

// Approvals is [Service.Approvals].
func (g *Guard) Approvals(ctx context.Context, space, id string, q approvals.Query) (approvals.Page, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return approvals.Page{}, err
	}
	return g.node.Approvals(ctx, space, id, q)
}

// Changes is [Service.Changes].
func (g *Guard) Changes(
	ctx context.Context, space, id string, since vclock.Vector, limit int, wait time.Duration,
) ([]session.Change, vclock.Vector, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return nil, vclock.Vector{}, err
	}
	if feed := FeedOf(ctx); feed.Name != "" { // only a client that can move the feed's position reads for the feed
		home, name := feed.PositionIn(space)
		if err := Check(ctx, Reach{token.Write, home, name}); err != nil {
			return nil, vclock.Vector{}, err
		}
	}
	changes, next, err := g.node.Changes(ctx, space, id, since, limit, wait)
	return hidePrompts(ctx, changes, inChange), next, err
}

// Held is [Service.Held].
func (g *Guard) Held(ctx context.Context, space, id string) (vclock.Vector, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return vclock.Vector{}, err
	}
	return g.node.Held(space, id)
}

// VersionBeforeLast is [Service.VersionBeforeLast].
func (g *Guard) VersionBeforeLast(ctx context.Context, space, id string, count int) (vclock.Vector, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return vclock.Vector{}, err
	}
	return g.node.VersionBeforeLast(ctx, space, id, count)
}

// Covers is [Service.Covers].
func (g *Guard) Covers(ctx context.Context, space, id string, since vclock.Vector) (bool, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return false, err
	}
	return g.node.Covers(space, id, since)
}

// HasMessage is [Service.HasMessage].
func (g *Guard) HasMessage(ctx context.Context, space, id, message string) (bool, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return false, err
	}
	return g.node.HasMessage(space, id, message)
}

// NewLabels is [Service.NewLabels].
func (g *Guard) NewLabels(ctx context.Context, space, id string, labels map[string]string) (map[string]string, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return nil, err
	}
	return g.node.NewLabels(space, id, labels)
}

// Provenance is [Service.Provenance].
func (g *Guard) Provenance(ctx context.Context, space string, q views.ProvenanceQuery) (views.Provenance, error) {
	if err := Check(ctx, Read{space, q.Session}); err != nil {
		return views.Provenance{}, err
	}
	return g.node.Provenance(space, q)
}

// MessageByID is [Service.MessageByID].
func (g *Guard) MessageByID(ctx context.Context, space, id, message string) (session.Message, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return session.Message{}, err
	}
	msg, err := g.node.MessageByID(ctx, space, id, message)
	if !ReadsPrompts(ctx) {
		inMessage(&msg)
	}
	return msg, err
}

// Digest is [Service.Digest].
func (g *Guard) Digest(ctx context.Context, q DigestQuery) (Digest, error) {
	if err := Check(ctx, Read{q.Space, q.Session}); err != nil {
		return Digest{}, err
	}
	return g.node.Digest(ctx, q)
}

// Repair is [Service.Repair].
func (g *Guard) Repair(ctx context.Context, space, id string, other Digest) (Digest, error) {
	if err := Check(ctx, Reach{token.Write, space, id}); err != nil {
		return Digest{}, err
	}
	return g.node.Repair(ctx, space, id, other)
}

// Release is [Service.Release].
func (g *Guard) Release(ctx context.Context, space, id string) (Released, error) {
	if err := Check(ctx, Administer{}); err != nil {
		return Released{}, err
	}
	return g.node.Release(ctx, space, id)
}

// SessionStatus is [Service.SessionStatus].
func (g *Guard) SessionStatus(ctx context.Context, space, id string) (SessionStatus, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return SessionStatus{}, err
	}
	return g.node.SessionStatus(ctx, space, id)
}

// Late is [Service.Late].
func (g *Guard) Late(ctx context.Context, space, id string, after vclock.Dot, limit int) (Late, error) {
	if err := Check(ctx, Read{space, id}); err != nil {
		return Late{}, err
	}
	late, err := g.node.Late(ctx, space, id, after, limit)
	late.Writes = hidePrompts(ctx, late.Writes, inChange)
	return late, err
}

// Status is [Service.Status]. It names only the incomplete sessions that the client may read.
func (g *Guard) Status(ctx context.Context) (Status, error) {
	if err := Check(ctx, ReadStatus{}); err != nil {
		return Status{}, err
	}
	st, err := g.node.Status(ctx)
	readable := []IncompleteSession{}
	for _, s := range st.Incomplete.List {
		if len(readable) < MaxIncomplete && Check(ctx, Read{Space: s.Space, Session: s.ID}) == nil {
			readable = append(readable, s)
		}
	}
	st.Incomplete.List = readable
	return st, err
}

// RemoveNode is [Service.RemoveNode].
func (g *Guard) RemoveNode(ctx context.Context, name string) error {
	if err := Check(ctx, Administer{}); err != nil {
		return err
	}
	return g.node.RemoveNode(ctx, name)
}

// The methods below need no client. They give nothing of a session: they convert versions that the caller has, wake
// a caller that then reads through the guard, or say whether the node is up to date.

// Shorten is [Service.Shorten].
func (g *Guard) Shorten(space, id string, versions []vclock.Vector) []session.Version {
	return g.node.Shorten(space, id, versions)
}

// Expand is [Service.Expand].
func (g *Guard) Expand(space string, v session.Version) (vclock.Vector, error) {
	return g.node.Expand(space, v)
}

// Follow is [Service.Follow].
func (g *Guard) Follow(space, id string, moved func()) (stop func()) {
	return g.node.Follow(space, id, moved)
}

// Behind is [Service.Behind].
func (g *Guard) Behind(space string) bool { return g.node.Behind(space) }

// Ready is [Service.Ready].
func (g *Guard) Ready(ctx context.Context) error { return g.node.Ready(ctx) }
