package session

import (
	"cmp"
	"slices"
)

// A node tells a retry from another request by the digest that it has stored with the idempotency key. That digest outlasts
// the content of the request, so whoever knows the key could send guesses of a removed PIN until one is answered as a retry.
// Therefore a node stops comparing once a request has lost any content. The key alone then decides.

// MatchRemoved gives a command the digest of the stored command that it repeats, if the digests must not be compared. known
// are the commands under its key. A command of another kind keeps its digest, and so is refused.
func (rd *Source) MatchRemoved(cmd *Command, known []KeyedCommand) error {
	var repeated *KeyedCommand
	for i, c := range known {
		lost, err := rd.HasLostContent(c)
		if err != nil {
			return err
		}
		if !lost && !cmd.Uncompared {
			if c.Request == cmd.Request {
				return nil
			}
			continue
		}
		first, _, err := OutlineAt(rd.Reader, rd.Space, c.First)
		if err != nil {
			return err
		}
		if repeated == nil && beginsWith(cmd.Do, AsWritten(&first)) {
			repeated = &known[i]
		}
	}
	if repeated != nil {
		cmd.Request = repeated.Request
	}
	return nil
}

// HasLostContent reports whether an op of a command was removed, redacted or freed. It is false for a command in a stub.
func (rd *Source) HasLostContent(c KeyedCommand) (bool, error) {
	for i := range c.Count {
		op, _, err := OutlineAt(rd.Reader, rd.Space, c.DotAt(i))
		if err != nil {
			return false, err
		}
		fate, err := rd.FateOf(&op)
		if err != nil || fate != Intact || op.Freed() {
			return err == nil, err
		}
	}
	return false, nil
}

// beginsWith reports whether the first op of an action can have this body. It is false for the claim of a tool call: a
// claim has no content, and must never be granted to a request that did not make it.
func beginsWith(do Action, body Body) bool {
	switch do.(type) {
	case OpenSession:
		return is[Open](body)
	case Append: // a new history may consist of kept messages, and then has only an order
		return is[Put](body) || is[Remove](body)
	case ClearSession:
		return is[Open](body) || is[Remove](body)
	case EditMessage:
		return is[Edit](body)
	case RedactMessage:
		return is[Redact](body)
	case PatchContext:
		return is[Set](body)
	case AdjustContext:
		return is[Adjust](body)
	case EditText:
		return is[TextEdit](body)
	case CompleteTool:
		return is[Complete](body)
	case RecordApproval:
		claim, _ := body.(Claim)
		return IsApprovalKey(claim.Key)
	case Move:
		return is[Transition](body)
	case SetExpiry:
		return is[Deadline](body)
	case PatchLabels:
		return is[Relabel](body)
	case ClaimTool, ExpireSession, EraseSession, ClearLate, CarryLate, Import, Checkpoint, EraseLabel, EraseDue:
	}
	return false
}

func is[B Body](body Body) bool {
	_, ok := body.(B)
	return ok
}

// MarkUncompared sets [Command].Uncompared in all commands of a batch if one of them may have lost its content. The commands
// share the digest of the whole request, so each of them could confirm a guess of what another one wrote.
func MarkUncompared(r Reader, cmds []Command) error {
	for i := range cmds {
		lost, err := mayHaveLostContent(r, &cmds[i])
		if err != nil {
			return err
		}
		if lost {
			for j := range cmds {
				cmds[j].Uncompared = true
			}
			break
		}
	}
	return nil
}

// mayHaveLostContent reports whether the content under a command's key was removed. If the key is unknown, it may have been
// erased with an earlier session of the name.
func mayHaveLostContent(r Reader, cmd *Command) (bool, error) {
	if cmd.Key == "" {
		return false, nil
	}
	m, err := HeadAt(r, cmd.Space, cmd.Session)
	if m == nil || err != nil {
		return false, err
	}
	if m.Gone() {
		return true, nil
	}
	rd := Source{Reader: r, Space: cmd.Space, Session: cmd.Session, Head: m}
	use, err := rd.LatestUse(cmd)
	if err != nil {
		return false, err
	}
	if len(use.Commands) == 0 {
		_, generation := NameOf(cmd.Session)
		return generation > 0, nil
	}
	lost := slices.ContainsFunc(use.Commands, func(c KeyedCommand) bool {
		lost, unread := rd.HasLostContent(c)
		err = cmp.Or(err, unread)
		return lost || c.InStub() && m.MayHaveRemoved()
	})
	return lost, err
}
