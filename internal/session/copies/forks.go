package copies

import (
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// This file carries the redaction of a message over to its copies in other chains; see [session.ForkLabel]. The copy and the
// redaction may arrive in either order, and each leaves a note in its own chain. Package spec has the rule, in OrphanedCopies.

// settleForks is [Next] for the copies that a chain has from other chains, and that other chains have from it.
// from is the slot of the first op that is new.
func settleForks(chain *session.Source, from uint64, node string) (cmds []session.Command, _ error) {
	if !session.IsChain(chain.Session) {
		return nil, nil
	}
	forks, err := forksToCheck(chain, from)
	if err != nil {
		return nil, err
	}
	for _, fork := range forks {
		ids, err := orphanedCopies(chain.Reader, chain.Space, fork)
		if err != nil {
			return nil, fmt.Errorf("look for copies of redacted messages in session %s: %w", fork, err)
		}
		for _, id := range ids {
			cmds = append(cmds, session.Command{Space: chain.Space, Session: fork, Actor: node, Do: session.RedactMessage{ID: id}})
		}
	}
	return cmds, nil
}

// forksToCheck returns the chain itself, and after a redaction also the forks that may have copies from it.
func forksToCheck(chain *session.Source, from uint64) ([]string, error) {
	forks, redacted := []string{chain.Session}, false
	for slot := from; slot <= chain.Head.Slots && !redacted; slot++ {
		op, err := chain.OpInSlot(slot)
		if err != nil {
			return nil, err
		}
		redacted = session.MayRedactOriginal(op.Body)
	}
	if !redacted {
		return forks, nil
	}
	families := []string{chain.Session} // a node that lacked this chain has put its name into the label
	if chain.Head.Opened() {
		families = append(families, session.FamiliesOf(chain.Session, chain.Head.AllLabels())...)
	}
	for _, family := range slices.Compact(families) {
		prefix := session.LabelPrefix(chain.Space, session.LabelHash(session.ForkLabel+"="+family))
		for e, err := range chain.Reader.Scan(prefix, nil, false) {
			if err != nil {
				return nil, fmt.Errorf("list the forks of session %s: %w", family, err)
			}
			forks = append(forks, string(e.Key[len(prefix):]))
		}
	}
	slices.Sort(forks)
	return slices.Compact(forks), nil
}

// orphanedCopies returns the messages in the first turn of a fork that are shown, although their originals are redacted.
func orphanedCopies(r session.Reader, space, id string) (orphans []string, _ error) {
	fork, err := sourceOf(r, space, id)
	if fork == nil || !fork.Head.Visible() || !session.IsChain(id) || fork.Head.AllLabels()[session.ForkLabel] == "" {
		return nil, err
	}
	puts, err := firstTurn(fork)
	if err != nil {
		return nil, err
	}
	behind := map[string]int{} // by the id of an answer: how many questions and results stand between this put and that answer
	for _, put := range slices.Backward(puts) {
		original, distance := memberOf(put.Metadata, session.OriginalMember), 0
		if answer := memberOf(put.Metadata, session.AnswerMember); original == "" && answer != "" {
			behind[answer]++
			original, distance = answer, behind[answer]
		}
		redacted, err := isOriginalRedacted(r, space, original, distance)
		if err != nil {
			return nil, err
		}
		if !redacted {
			continue
		}
		shown, err := isShown(fork, put.ID)
		if err != nil {
			return nil, err
		}
		if shown {
			orphans = append(orphans, put.ID)
		}
	}
	return orphans, nil
}

// firstTurn returns the puts before the first closing message of a chain, each id once.
func firstTurn(chain *session.Source) (puts []session.Put, _ error) {
	listed := map[string]bool{}
	for slot := uint64(1); slot <= chain.Head.Slots; slot++ {
		op, err := chain.OpInSlot(slot)
		if err != nil {
			return nil, err
		}
		put, isPut := op.Body.(session.Put)
		put.ID = session.MessageID(&op)
		if said.IsClosing(put.ID) {
			break
		}
		if isPut && !listed[put.ID] {
			listed[put.ID], puts = true, append(puts, put)
		}
	}
	return puts, nil
}

func memberOf(metadata []byte, member string) (text string) {
	for name, value := range modelapi.Members(metadata) {
		if name == member {
			text, _ = rawjson.String(value)
		}
	}
	return text
}

func isShown(src *session.Source, id string) (bool, error) {
	_, live, err := session.LocateMessage(src.Reader, src.Space, src.Session, src.Head, id)
	if !live || err != nil {
		return false, err
	}
	edits, err := session.EditsAt(src.Reader, src.Space, src.Session, id)
	return !edits.Redacted, err
}

// isOriginalRedacted reports whether the message with an item id is redacted, or the message that has taken its place.
// With a distance above 0 it asks that for a question or result before that answer: 1 is the last one.
func isOriginalRedacted(r session.Reader, space, itemID string, distance int) (bool, error) {
	at, ok := session.ParseItemID(itemID)
	if !ok || !session.IsChain(at.Session) {
		return false, nil
	}
	chain, err := sourceOf(r, space, at.Session)
	if chain == nil {
		return false, err
	}
	id := at.Message
	if distance > 0 {
		id, err = inputBefore(chain, id, distance)
		if id == "" {
			return false, err
		}
	}
	survivor, err := chain.Survivor(id)
	if err != nil {
		return false, err
	}
	for _, id := range slices.Compact([]string{id, survivor}) {
		if by, err := chain.Redactions(id); !by.IsEmpty() || err != nil {
			return err == nil, err
		}
	}
	return false, nil
}

// inputBefore returns a question or result that an answer has followed, or "". It counts from 1 for the last one.
func inputBefore(chain *session.Source, answer string, distance int) (string, error) {
	passed, inputs := map[string]bool{}, 0 // parents may form a cycle
	for id := answer; id != "" && !passed[id]; {
		passed[id] = true
		at, live, err := session.LocateMessage(chain.Reader, chain.Space, chain.Session, chain.Head, id)
		if !live || err != nil {
			return "", err
		}
		op, err := chain.OpInSlot(at.Slot)
		if err != nil {
			return "", err
		}
		put, _ := op.Body.(session.Put)
		switch role := modelapi.RoleFor(put.Role); {
		case said.IsClosing(id) || role == modelapi.System:
		case role != modelapi.Assistant:
			inputs++
		case inputs > 0: // the turn before
			return "", nil
		}
		if inputs == distance {
			return id, nil
		}
		id = put.Parent
	}
	return "", nil
}
