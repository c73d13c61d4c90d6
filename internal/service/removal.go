package service

import (
	"context"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
)

// Removal describes a command that removes or hides content, for the audit log.
type Removal struct {
	Effect         string // erase, erase-label, labels, clear, compact, clear-late, expiry, redact, import, edit, branch or open
	Space, Session string // Session is the name
	Message        string // with redact and edit
	// Erasing says that the command needs the right to erase, or may need it depending on what the session holds.
	Erasing bool
}

// RemovalOf reports whether a command that [Permit] has allowed is a removal.
func RemovalOf(who *token.Claims, cmd *session.Command) (r Removal, ok bool) {
	r = Removal{Space: cmd.Space, Session: nameOf(cmd.Session)}
	// For an unrestricted token edits, branches and openings are ordinary writes. Other tokens rely on the right to erase.
	relies := who != nil && !unrestricted(who, cmd.Space) && mayRemove(who, cmd.Space, r.Session)
	r.Erasing = relies || RightFor(cmd.Do) == token.Erase
	switch do := cmd.Do.(type) {
	case session.EraseSession:
		r.Effect, ok = "erase", true
	case session.EraseLabel:
		r.Effect, r.Session, ok = "erase-label", "", true
	case session.PatchLabels:
		r.Effect, ok = "labels", relies && !assistantsLabels(do)
	case session.ClearSession:
		r.Effect, ok = "clear", true
		if cmd.Rewrite != nil && cmd.Rewrite.Compacts {
			r.Effect = "compact"
		}
	case session.ClearLate:
		r.Effect, ok = "clear-late", true
	case session.ExpireSession, session.SetExpiry:
		r.Effect, ok = "expiry", removal(do) != ""
	case session.RedactMessage:
		r.Effect, r.Message, ok = "redact", do.ID, true
	case session.Import:
		redacts := slices.ContainsFunc(do.Changes, func(c session.CopiedChange) bool { return c.Redact != "" })
		r.Effect, ok = "import", relies || redacts
	case session.EditMessage:
		r.Effect, r.Message, ok = "edit", do.ID, relies
	case session.Append:
		r.Effect, ok = "branch", relies && slices.ContainsFunc(do.Messages, func(d session.Draft) bool { return d.Parent != nil })
	case session.OpenSession:
		r.Effect, ok = "open", relies && (removal(do) != "" || !do.Renew && session.IsExact(cmd.Session))
	case session.Move, session.PatchContext, session.AdjustContext, session.EditText, session.ClaimTool, session.CompleteTool,
		session.CarryLate, session.Checkpoint, session.EraseDue, session.RecordApproval:
	}
	return r, ok
}

// removalsKey is where a context has the function of [WithRemovals].
type removalsKey struct{}

// WithRemovals returns a context for which a [Guard] calls note with each removal that it passes on to the node.
func WithRemovals(ctx context.Context, note func(Removal)) context.Context {
	return context.WithValue(ctx, removalsKey{}, note)
}

func noteRemovals(ctx context.Context, who *token.Claims, cmds []*session.Command) {
	note, ok := ctx.Value(removalsKey{}).(func(Removal))
	if !ok {
		return
	}
	for _, cmd := range cmds {
		if r, ok := RemovalOf(who, cmd); ok {
			note(r)
		}
	}
}
