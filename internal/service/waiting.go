package service

import (
	"context"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// Waiting is [Service.Waiting] in the sessions that the client may read. [Guard.Spaces] gives the spaces that it may name.
func (g *Guard) Waiting(ctx context.Context, q waiting.Query) (waiting.Page, error) {
	needed := make([]Action, len(q.Spaces))
	for i, space := range q.Spaces {
		needed[i] = Enter{token.Read, space}
	}
	if err := Check(ctx, needed...); err != nil {
		return waiting.Page{}, err
	}
	if slices.ContainsFunc(q.Spaces, func(space string) bool { return Check(ctx, Read{Space: space}) != nil }) {
		q.Readable = func(space, id string) bool { return Check(ctx, Read{space, id}) == nil }
	}
	return g.node.Waiting(ctx, q)
}

// WaitingTotals sums up the sessions that wait in all spaces. It names none, so the right to the status is enough.
func (g *Guard) WaitingTotals(ctx context.Context) (map[waiting.Reason]waiting.Total, error) {
	if err := Check(ctx, ReadStatus{}); err != nil {
		return nil, err
	}
	spaces, err := g.node.Spaces(ctx)
	if err != nil {
		return nil, err
	}
	page, err := g.node.Waiting(ctx, waiting.Query{Spaces: spaces})
	return page.Totals, err
}

// HandOff marks the session of cmd as waiting for a person, and ignores the action of cmd. The node does so in the place of
// the assistant, so the client needs no role, only the right to write the session.
func (g *Guard) HandOff(ctx context.Context, cmd session.Command) error {
	who, err := ClientOf(ctx)
	if err != nil {
		return err
	}
	cmd.Do = waiting.Handoff.Patch()
	if err = Permit(who, Reach{token.Write, cmd.Space, cmd.Session}); err == nil && who != nil {
		err = mayWriteOwn(who, cmd.Space, nameOf(cmd.Session), cmd.Do)
	}
	if err == nil {
		_, err = g.node.Write(ctx, cmd, Local)
	}
	return err
}
