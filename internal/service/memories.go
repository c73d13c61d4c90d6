package service

import (
	"context"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/memories"
)

// Rememberer is a [Service] that keeps the memories of people; see package memories.
type Rememberer interface {
	Remember(ctx context.Context, cmd session.Command, choice memories.Choice, by memories.Caller, level Durability) (memories.Memory, Answer, error)
	Forget(ctx context.Context, cmd session.Command, person, id string, level Durability) (Answer, error)
	Memories(ctx context.Context, space, person string) (memories.List, error)
	// MemoriesForModel returns [session.Query].Memories; see [memories.PersonFor].
	MemoriesForModel(ctx context.Context, space, id, asker string, by memories.Caller) (string, error)
}

// mayUseMemories refuses a token that is not the person's own, and whose scope lacks the session of her memories. A customer's
// token changes only her own, even if its scope is the whole space.
func mayUseMemories(who *token.Claims, right token.Right, space, person string) error {
	if who.MayBe(person) {
		return inScope(who, Enter{right, space})
	}
	if err := need(who, right, space, session.MemorySession(person)); err != nil {
		return err
	}
	return maySay(who, modelapi.Assistant, "the memories of another person")
}

// vouches reports whether a token may name any person in a session, who then gets her memories there.
func vouches(who *token.Claims, space string) bool {
	return who.MaySay(modelapi.Assistant) && who.Scope.Allows(token.Read, space, session.MemoryPrefix)
}

func callerOf(who *token.Claims, right token.Right, space string) memories.Caller {
	by := memories.Caller{MayUse: func(person string) bool { return Permit(who, UseMemories{right, space, person}) == nil }}
	if who != nil {
		by.Subject = who.Subject
	}
	return by
}

// rememberer checks some actions, and returns the client and the node.
func (g *Guard) rememberer(ctx context.Context, actions ...Action) (*token.Claims, Rememberer, error) {
	who, err := ClientOf(ctx)
	if err == nil {
		err = Permit(who, actions...)
	}
	node, ok := g.node.(Rememberer)
	if err == nil && !ok {
		err = fmt.Errorf("this node keeps no memories: %w", refusal.ErrUnavailable)
	}
	return who, node, err
}

// Remember is [memories.Remember] for the session of cmd. It ignores the action of cmd.
func (g *Guard) Remember(ctx context.Context, cmd session.Command, choice memories.Choice, level Durability) (memories.Memory, Answer, error) {
	who, node, err := g.rememberer(ctx, Remember{cmd.Space, cmd.Session})
	if err != nil {
		return memories.Memory{}, Answer{}, err
	}
	made, answer, err := node.Remember(ctx, cmd, choice, callerOf(who, token.Write, cmd.Space), level)
	if errors.Is(err, memories.ErrNotHers) {
		err = fmt.Errorf("%w: %w", err, lacks(who, "write:"+cmd.Space+"/"+session.MemoryPrefix+"*"))
	}
	return made, answer, err
}

// Forget is [memories.Forget] in the space of cmd.
func (g *Guard) Forget(ctx context.Context, cmd session.Command, person, id string, level Durability) (Answer, error) {
	_, node, err := g.rememberer(ctx, UseMemories{token.Write, cmd.Space, person})
	if err != nil {
		return Answer{}, err
	}
	return node.Forget(ctx, cmd, person, id, level)
}

// Memories is [memories.Read].
func (g *Guard) Memories(ctx context.Context, space, person string) (memories.List, error) {
	_, node, err := g.rememberer(ctx, UseMemories{token.Read, space, person})
	if err != nil {
		return memories.List{}, err
	}
	return node.Memories(ctx, space, person)
}

// MemoriesForModel is [Rememberer.MemoriesForModel]. A client that may not use the person's memories gets none.
func (g *Guard) MemoriesForModel(ctx context.Context, space, id, asker string) (string, error) {
	who, err := ClientOf(ctx)
	if err == nil && id != "" {
		err = Permit(who, Read{space, id})
	}
	node, ok := g.node.(Rememberer)
	if err != nil || !ok {
		return "", err
	}
	return node.MemoriesForModel(ctx, space, id, asker, callerOf(who, token.Read, space))
}
