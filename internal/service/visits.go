package service

import (
	"context"
	"errors"

	"github.com/causeway-sync/causeway/internal/auth/token"
)

// VisitEnder is a [Service] whose clients can end the visit of a space.
type VisitEnder interface {
	// EndVisit has the edge delete its copy of a space as soon as the core has all of it.
	EndVisit(ctx context.Context, space string) error
	// VisitState says whether the edge still has a copy.
	VisitState(space string) (VisitState, error)
}

// VisitState says how far the end of a visit is.
type VisitState struct {
	Deleted bool   `json:"deleted" doc:"the edge has no copy; a compaction then takes the bytes off its disk"`
	Waits   string `json:"waits,omitempty" enum:"clients,core" doc:"clients: a request or a follower is in the space; core: it has yet to confirm the copy"`
}

// ErrNoVisit refuses to end the visit of a space that the node keeps for good.
var ErrNoVisit = errors.New("the node keeps this space for good, so it has no visit")

// EndVisit is [VisitEnder.EndVisit]. The copy may serve several people, so the client needs the whole space.
func (g *Guard) EndVisit(ctx context.Context, space string) error {
	if err := Check(ctx, Reach{Right: token.Write, Space: space}); err != nil {
		return err
	}
	if node, ok := g.node.(VisitEnder); ok {
		return node.EndVisit(ctx, space)
	}
	return ErrNoVisit
}

// VisitState is [VisitEnder.VisitState].
func (g *Guard) VisitState(ctx context.Context, space string) (VisitState, error) {
	if err := Check(ctx, Read{Space: space}); err != nil {
		return VisitState{}, err
	}
	if node, ok := g.node.(VisitEnder); ok {
		return node.VisitState(space)
	}
	return VisitState{}, ErrNoVisit
}

type passiveKey struct{}

// WithoutVisit returns a context whose calls neither begin nor renew the visit of a space.
func WithoutVisit(ctx context.Context) context.Context {
	return context.WithValue(ctx, passiveKey{}, true)
}

// IsPassive reports whether a context comes from [WithoutVisit].
func IsPassive(ctx context.Context) bool { return ctx.Value(passiveKey{}) != nil }
