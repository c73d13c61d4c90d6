package access

import (
	"context"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// Auditor turns answered calls into lines of the audit log.
type Auditor struct{ Log *audit.Log }

// viaKey is where the context of a call has its way in, unless that is plain HTTP.
type viaKey struct{}

// WithVia returns a context whose calls are recorded as having come by another API than plain HTTP.
func WithVia(ctx context.Context, via audit.Via) context.Context {
	return context.WithValue(ctx, viaKey{}, via)
}

// detailsKey is where the context of a call has its details.
type detailsKey struct{}

// Details are what a handler adds to the line of its call.
type Details struct {
	Token    *audit.Token
	Target   *audit.Target
	Erasure  string // id of a request to erase by label
	Removals []service.Removal
	Decision *Decision
	Spaces   []string // of which a list over all spaces has shown sessions
	Viewed   bool     // an append has returned the model view

	read map[string][]string // by space, see [Details.NoteRead]
}

// Decision is a new decision of an approval, without its arguments.
type Decision struct{ Verdict, Message string }

// NoteRead records that a list has shown a message of a session.
func (d *Details) NoteRead(space, name string) {
	if d.read == nil {
		d.read = map[string][]string{}
	}
	if !slices.Contains(d.read[space], name) {
		d.read[space] = append(d.read[space], name)
	}
}

// Begin returns the request with a place for the details of its call.
func (a Auditor) Begin(r *http.Request) *http.Request {
	if !a.Log.Enabled() {
		return r
	}
	d := &Details{}
	ctx := service.WithRemovals(r.Context(), func(r service.Removal) { d.Removals = append(d.Removals, r) })
	return r.WithContext(context.WithValue(ctx, detailsKey{}, d))
}

// DetailsOf returns the details of a call. They are discarded if there is no audit file.
func DetailsOf(ctx context.Context) *Details {
	if d, ok := ctx.Value(detailsKey{}).(*Details); ok {
		return d
	}
	return &Details{}
}

// Note records a call that was answered; err is its refusal.
func (a Auditor) Note(r *http.Request, call string, want Scope, space, id string, err error) {
	if err == nil && !a.Log.Enabled() {
		return
	}
	who, d := ClaimsOf(r), DetailsOf(r.Context())
	line := audit.Line{Via: audit.HTTP, Call: call, Space: space, Token: d.Token, Target: d.Target, Erasure: d.Erasure}.Of(who, r.RemoteAddr)
	if via, ok := r.Context().Value(viaKey{}).(audit.Via); ok {
		line.Via = via
	}
	line.Session, _ = session.NameOf(id)
	if err != nil {
		line.Answer = problem.From(err).Code
	}
	for _, removal := range d.Removals {
		line := line
		line.Effect, line.Space, line.Session, line.Message = removal.Effect, removal.Space, removal.Session, removal.Message
		if removal.Erasing { // also with an error, which may have come after the commit
			a.Log.Act(line)
		} else if err == nil {
			a.Log.Removal(line)
		}
	}
	switch admin := who != nil && who.Scope.Admin; {
	case admin && (want == ToAdmin || d.Token != nil):
		a.Log.Act(line)
	case audit.LacksRight(line.Answer):
		a.Log.Refusal(line, line.Answer)
	case want == ToAdmin, want == ToErase && len(d.Removals) == 0:
		a.Log.Act(line)
	case d.Decision != nil:
		line.Effect, line.Message = d.Decision.Verdict, d.Decision.Message
		a.Log.Act(line)
	case d.Token != nil:
		a.Log.Token(line)
	case err == nil && len(d.Spaces) > 0:
		for _, line.Space = range d.Spaces {
			a.noteReads(line, d)
		}
	case err == nil && (want.Reads() || d.Viewed) && space != "":
		a.noteReads(line, d)
	}
}

// noteReads records a read, and the sessions of its space whose messages it has shown.
func (a Auditor) noteReads(line audit.Line, d *Details) {
	a.Log.Read(line)
	for _, name := range d.read[line.Space] {
		line.Session, _ = session.NameOf(name)
		a.Log.Read(line)
	}
}
