package httpapi

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/push"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// A [service.Service] knows versions only in their long form. Here they are shortened for clients, and expanded again.

// narrowToken is less than the length of any long version of [session.WideVersion] origins.
const narrowToken = 5 * session.WideVersion

// shorten replaces versions of a session, or of the space for id "", by their short form.
func (a *api) shorten(space, id string, tokens ...*string) {
	var wide []*string
	var versions []vclock.Vector
	for _, token := range tokens {
		if len(*token) < narrowToken {
			continue
		}
		if v, ok := ownVector(*token); ok && v.Len() >= session.WideVersion {
			wide, versions = append(wide, token), append(versions, v)
		}
	}
	if len(wide) == 0 {
		return
	}
	for i, v := range a.svc.Shorten(space, id, versions) {
		if v.Short() {
			_, seal, _ := strings.Cut(*wide[i], ".")
			v.Seal = session.Seal(seal)
			*wide[i] = v.String()
		}
	}
}

// token gives the shortest token of a version of a session, or of the space for id "".
func (a *api) token(space, id string, v vclock.Vector, seal session.Seal) string {
	short := session.Version{Beyond: v}
	if v.Len() >= session.WideVersion {
		short = a.svc.Shorten(space, id, []vclock.Vector{v})[0]
	}
	short.Seal = seal
	return short.String()
}

// ownVector reads a long version of the service. That may name more origins than one of a client.
func ownVector(token string) (vclock.Vector, bool) {
	token, _, _ = strings.Cut(token, ".")
	v, err := vclock.ParseRecord(token)
	return v, err == nil
}

func (a *api) shortenMessages(space, id string, messages []session.Message) {
	var tokens []*string
	for i := range messages {
		if len(messages[i].Version) >= narrowToken {
			tokens = append(tokens, &messages[i].Version)
		}
	}
	a.shorten(space, id, tokens...)
}

func (a *api) shortenDocuments(docs []session.Document) {
	for i := range docs {
		a.shorten(docs[i].Space, docs[i].ID, &docs[i].Version)
	}
}

// shortenChanges shortens the versions in changes of a session, or of the space for id "".
func (a *api) shortenChanges(space, id string, changes []session.Change) {
	tokens := make([]*string, len(changes))
	for i := range changes {
		c := &changes[i]
		tokens[i] = &c.Version
		if c.Message != nil {
			a.shorten(space, c.Session, &c.Message.Version)
		}
	}
	a.shorten(space, id, tokens...)
}

// shortenAnswer gives the answer to a write its token, and shortens what it shows.
func (a *api) shortenAnswer(cmd *session.Command, ans *service.Answer) {
	ans.Token = a.token(cmd.Space, cmd.Session, ans.Version, ans.Seal)
	if ans.Version.Len() < session.WideVersion {
		return
	}
	var tokens []*string
	if ans.Document != nil {
		tokens = append(tokens, &ans.Document.Version)
	}
	for i := range ans.Messages {
		tokens = append(tokens, &ans.Messages[i].Version)
	}
	a.shorten(cmd.Space, cmd.Session, tokens...)
}

// shortSource is the service as followers get it.
type shortSource struct {
	push.Source
	api *api
}

// Page implements [push.Source].
func (s shortSource) Page(space, id string, since vclock.Vector, news bool) ([]session.Change, bool, error) {
	changes, more, err := s.Source.Page(space, id, since, news)
	for i := range changes {
		if m := changes[i].Message; m != nil {
			s.api.shorten(space, changes[i].Session, &m.Version)
		}
	}
	return changes, more, err
}

// expander is for writes. They wait for a checkpoint only while a part of the space is on its way.
func (a *api) expander(ctx context.Context, space string) parse.Expander {
	return func(v session.Version) (vclock.Vector, error) {
		all, err := a.expand(space, v)
		if !errors.Is(err, session.ErrNoCheckpoint) || !a.svc.Behind(space) {
			return all, err
		}
		service.Committed(ctx) // a write that waits for the core must not keep others out
		return a.await(ctx, space, v, time.Now().Add(handOver))
	}
}

func (a *api) expand(space string, v session.Version) (vclock.Vector, error) {
	if !v.Short() && v.Beyond.Len() <= vclock.MaxWidth {
		return v.Beyond, nil
	}
	return a.svc.Expand(space, v)
}

// await expands a version that a client got elsewhere. It waits for the checkpoint until the deadline.
func (a *api) await(ctx context.Context, space string, v session.Version, deadline time.Time) (vclock.Vector, error) {
	all, err := a.expand(space, v)
	if !errors.Is(err, session.ErrNoCheckpoint) {
		return all, err
	}
	woken := lifecycle.NewBell()
	defer a.svc.Follow(space, session.CheckpointSession, woken.Ring)()
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if a.host != nil { // checkpoints come ahead of their space like any session
		if _, leave, err := a.host.Visit(ctx, space, session.CheckpointSession); err == nil { // else the checkpoint is missing below
			defer leave()
		}
	}
	for {
		if all, err = a.svc.Expand(space, v); !errors.Is(err, session.ErrNoCheckpoint) {
			return all, err
		}
		select {
		case <-woken:
		case <-ctx.Done():
			return all, err
		}
	}
}

// patience is until when a request waits for what its client saw at another node. Without a core nothing comes.
func (v *visit) patience() time.Time {
	if !v.gaps.Seen.IsZero() {
		return time.Now()
	}
	return time.Now().Add(handOver)
}

// awaitSince expands the version from which on a request wants changes.
func (a *api) awaitSince(r *http.Request, space string, since session.Version) (vclock.Vector, error) {
	return a.await(r.Context(), space, since, visitOf(r).patience())
}
