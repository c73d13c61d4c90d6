package node

import (
	"context"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/memories"
	"github.com/causeway-sync/causeway/internal/sync/writes"
)

// memoryKeeper implements [service.Rememberer].
type memoryKeeper struct {
	node *Node
}

func (k memoryKeeper) Remember(ctx context.Context, cmd session.Command, choice memories.Choice, by memories.Caller, level service.Durability) (
	made memories.Memory, answer service.Answer, err error,
) {
	if err := k.node.readable(cmd.Space, cmd.Session); err != nil {
		return made, answer, err
	}
	// An edge with less history fetches the message first, because the commit cannot wait for it.
	q := service.MessageQuery{Tail: true, Limit: memories.SearchedMessages}
	if choice.Message != "" {
		_, err = k.node.MessageByID(service.WithMarks(ctx, 0), cmd.Space, cmd.Session, choice.Message)
	} else {
		_, _, err = k.node.Messages(service.WithMarks(ctx, 0), cmd.Space, cmd.Session, q)
	}
	if err != nil {
		return made, answer, err
	}
	answer, err = k.write(ctx, cmd.Space, level, func(w memories.Writer) (err error) {
		made, err = memories.Remember(w, cmd, choice, by)
		return err
	})
	return made, answer, err
}

func (k memoryKeeper) Forget(ctx context.Context, cmd session.Command, person, id string, level service.Durability) (service.Answer, error) {
	return k.write(ctx, cmd.Space, level, func(w memories.Writer) error { return memories.Forget(w, cmd, person, id) })
}

func (k memoryKeeper) write(ctx context.Context, space string, level service.Durability, do func(memories.Writer) error) (service.Answer, error) {
	return k.node.together(k.node.writingTogether(ctx, space), level, func(w writes.Writing) error {
		return do(memories.Writer{Reader: w, Write: func(cmd session.Command) (string, session.Written, error) {
			a, err := w.Write(cmd)
			return a.Session, a.Written, err
		}})
	})
}

func (k memoryKeeper) Memories(ctx context.Context, space, person string) (list memories.List, err error) {
	if err := k.meet(ctx, space, person); err != nil {
		return list, err
	}
	err = k.readSpace(ctx, space, func(r session.Reader) (err error) {
		list, err = memories.Read(r, space, person)
		return err
	})
	return list, err
}

func (k memoryKeeper) MemoriesForModel(ctx context.Context, space, id, asker string, by memories.Caller) (text string, err error) {
	if id == "" && asker == "" {
		return "", nil
	}
	if id == "" && k.node.isGuest(space) && by.MayUse(asker) { // a turn that is not stored has not fetched the space
		_, leave, err := k.node.Visit(ctx, space, session.MemorySession(asker))
		if err != nil {
			return memories.AwayNote, ctx.Err()
		}
		defer leave()
	}
	if k.node.carried(space) != nil { // the turn itself refuses a space that it needs
		return "", nil
	}
	var person string
	read := func(r session.Reader) (err error) {
		if person, err = memories.PersonFor(r, space, id, asker, by); person == "" {
			return err
		}
		text, err = memories.TextForModel(r, space, person)
		return err
	}
	if err = k.readSpace(ctx, space, read); err != nil || person == "" || !k.node.Behind(space) {
		return text, err
	}
	if err := k.meet(ctx, space, person); err != nil {
		return memories.AwayNote, ctx.Err()
	}
	err = k.readSpace(ctx, space, read)
	return text, err
}

// meet fetches the session of a person's memories ahead of its space, if that space is still on its way.
func (k memoryKeeper) meet(ctx context.Context, space, person string) error {
	if err := k.node.carried(space); err != nil || !k.node.Behind(space) {
		return err
	}
	_, leave, err := k.node.Visit(ctx, space, session.MemorySession(person))
	if err == nil {
		leave()
	}
	return err
}

func (k memoryKeeper) readSpace(ctx context.Context, space string, read func(session.Reader) error) error {
	return largevalue.Read(ctx, k.node.files, space, func(x *largevalue.Reader) error { return k.node.showMessages(ctx, space, x, read) })
}
