package httpapi

import (
	"context"
	"net/http"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// auditor turns answered calls into lines of the audit log.
type auditor struct{ log *audit.Log }

// viaKey is where the context of a call has its way in, unless that is plain HTTP.
type viaKey struct{}

// detailsKey is where the context of a call has its details.
type detailsKey struct{}

// details are what a handler adds to the line of its call.
type details struct {
	token    *audit.Token
	target   *audit.Target
	erasure  string // id of a request to erase by label
	removals []service.Removal
	read     []string // sessions of which a list has shown a message
	viewed   bool     // an append has returned the model view
}

// begin returns the request with a place for the details of its call.
func (a auditor) begin(r *http.Request) *http.Request {
	if !a.log.Enabled() {
		return r
	}
	d := &details{}
	ctx := service.WithRemovals(r.Context(), func(r service.Removal) { d.removals = append(d.removals, r) })
	return r.WithContext(context.WithValue(ctx, detailsKey{}, d))
}

// detailsOf returns the details of a call. They are discarded if there is no audit file.
func detailsOf(ctx context.Context) *details {
	if d, ok := ctx.Value(detailsKey{}).(*details); ok {
		return d
	}
	return &details{}
}

// note records a call that was answered; err is its refusal.
func (a auditor) note(r *http.Request, call string, want scope, space, id string, err error) {
	if err == nil && !a.log.Enabled() {
		return
	}
	who, d := whoOf(r), detailsOf(r.Context())
	line := audit.Line{Via: audit.HTTP, Call: call, Space: space, Token: d.token, Target: d.target, Erasure: d.erasure}.Of(who, r.RemoteAddr)
	if via, ok := r.Context().Value(viaKey{}).(audit.Via); ok {
		line.Via = via
	}
	line.Session, _ = session.NameOf(id)
	if err != nil {
		line.Answer = asProblem(err).Code
	}
	for _, removal := range d.removals {
		line := line
		line.Effect, line.Space, line.Session, line.Message = removal.Effect, removal.Space, removal.Session, removal.Message
		if removal.Erasing { // also with an error, which may have come after the commit
			a.log.Act(line)
		} else if err == nil {
			a.log.Removal(line)
		}
	}
	switch admin := who != nil && who.Scope.Admin; {
	case admin && (want == toAdmin || d.token != nil):
		a.log.Act(line)
	case audit.LacksRight(line.Answer):
		a.log.Refusal(line, line.Answer)
	case want == toAdmin, want == toErase && len(d.removals) == 0:
		a.log.Act(line)
	case d.token != nil:
		a.log.Token(line)
	case err == nil && (want.reads() || d.viewed) && space != "":
		a.log.Read(line)
		for _, name := range d.read {
			line.Session, _ = session.NameOf(name)
			a.log.Read(line)
		}
	}
}
