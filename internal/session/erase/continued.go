package erase

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// A clearing by an earlier release may have begun the next session of the name; see [session.Continuation]. That session continues
// the conversation, so an erasure that the clearing node did not know must cover it too.

// Continued returns the commands that carry the erasure of a session on to the next session of its name. waits says that this
// next session has not arrived yet.
func Continued(r session.Reader, space, sessionID string) (cmds []session.Command, waits bool, _ error) {
	m, err := session.HeadAt(r, space, sessionID)
	if m == nil || !m.ErasedOnRequest() {
		return nil, false, err
	}
	clearings, erasure, err := unknowingClearings(r, space, sessionID, m)
	if len(clearings) == 0 || err != nil {
		return nil, false, err
	}
	cmd := session.Command{Space: space, Session: session.NextSession(sessionID), Actor: erasure.Actor, Subject: erasure.Subject}
	next, err := session.HeadAt(r, space, cmd.Session)
	if next == nil || next.ErasedOnRequest() {
		return nil, next == nil, err
	}
	var anew []vclock.Dot // openings by nodes that knew of the erasure
	for _, o := range next.Opens {
		if !slices.ContainsFunc(clearings, func(d vclock.Dot) bool { return d.Origin == o.Rank.Dot.Origin }) {
			anew = append(anew, o.Rank.Dot)
		}
	}
	if len(anew) > 0 {
		cmds, err = redactions(r, cmd, anew)
		return cmds, false, err
	}
	for origin := range next.Vector.All() { // a cleared session has no openings, so any other writer may have begun anew
		if next.Gone() && !slices.ContainsFunc(clearings, func(d vclock.Dot) bool { return d.Origin.Node() == origin.Node() }) {
			return nil, false, nil
		}
	}
	cmd.Do, cmd.IfMatch = session.EraseSession{Cleared: true}, &next.Vector
	return []session.Command{cmd}, false, nil
}

// unknowingClearings returns an erasure of a session, and the clearings that it covers.
func unknowingClearings(r session.Reader, space, sessionID string, m *session.Head) (clearings []vclock.Dot, erasure session.Op, _ error) {
	var requests []session.Op
	for op, err := range ErasuresOf(r, space, sessionID, m) {
		if err != nil {
			return nil, erasure, err
		}
		if x := op.Body.(session.Erase); !x.Forget {
			requests = append(requests, *op)
		} else if x.Cleared {
			clearings = append(clearings, op.Dot)
		}
	}
	clearings = slices.DeleteFunc(clearings, func(clearing vclock.Dot) bool {
		return !slices.ContainsFunc(requests, func(op session.Op) bool {
			erasure = op
			return !op.Deps.Covers(clearing) || op.Body.(session.Erase).Cleared
		})
	})
	return clearings, erasure, nil
}

// redactions returns a command for each message of a session whose author had seen none of some openings.
func redactions(r session.Reader, cmd session.Command, openings []vclock.Dot) (cmds []session.Command, _ error) {
	page, _, err := views.Messages(r, cmd.Space, cmd.Session, session.Query{})
	if errors.Is(err, session.ErrSessionExpired) || errors.Is(err, session.ErrSessionErased) {
		return nil, nil
	}
	for i := 0; i < len(page) && err == nil; i++ {
		var seen vclock.Vector
		if seen, err = session.Causes(r, cmd.Space, page[i].Dot); err == nil && !page[i].Redacted && !slices.ContainsFunc(openings, seen.Covers) {
			cmd.Do = session.RedactMessage{ID: page[i].ID}
			cmds = append(cmds, cmd)
		}
	}
	return cmds, err
}
