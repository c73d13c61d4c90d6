package openaiapi

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/resent"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
)

// A resent history that forks from a chain is stored as a new chain, whose first turn has copies. A label leads a deletion
// to the forks, and each copy names its original. A fork of a fork inherits both, so one list finds all copies.

const (
	forkLabel      = "chain.forked_from" // of a fork: the first chain of its family
	originalMember = "original"          // in the metadata of a copy: the item id of the message that it copies
)

func originalOf(metadata []byte) string { return fieldsOf(metadata).text(originalMember) }

// familyOf returns the value of [forkLabel] for the forks of a chain.
func familyOf(chain *session.Document) string { return cmp.Or(chain.Labels[forkLabel], chain.ID) }

// markCopies makes a turn's new chain a fork of a related one. Each item up to their last shared answer names its original.
func (t *turn) markCopies(input []resent.Item, source *ending) {
	t.labels[forkLabel] = source.family
	earlier := source.Ending
	for i, sent := range slices.Backward(input[:source.sharedEnd(input)+1]) {
		at := earlier.Find(sent)
		if at < 0 {
			at = source.Find(sent)
		} else if sent.Role != modelapi.System { // a program may move its instructions
			earlier.Items = source.Items[:at]
		}
		if at >= 0 {
			original := source.originals[source.Items[at].ID]
			t.input[i].Metadata = modelapi.Joined(t.input[i].Metadata, encode(object{originalMember: original}))
		}
	}
}

// redactInForks redacts the copies that other chains have of messages of c.Session.
func (e *Endpoint) redactInForks(c *Call, ids []string) error {
	if !isChain(c.Session) {
		return nil
	}
	ctx := service.WithMarks(c.ctx(), 0)
	chain, err := e.node.Session(service.WithBrief(ctx), c.space(), c.Session)
	if err != nil {
		return err
	}
	originals := map[string]bool{}
	for _, id := range ids {
		originals[ref{session: c.Session, message: id}.String()] = true
	}
	q := service.ListQuery{Label: forkLabel + "=" + familyOf(&chain), Limit: scanPage, ByName: true, Allowance: c.Allowance}
	for {
		forks, next, err := e.node.Sessions(ctx, c.space(), q)
		if errors.Is(err, token.ErrMore) { // a token for some names changes no other session
			return nil
		}
		if err != nil {
			return err
		}
		for i := range forks {
			if err := e.redactCopies(c, forks[i].ID, originals); err != nil && !gone(err) {
				return err
			}
		}
		if next == "" {
			return nil
		}
		q.After = next
	}
}

// redactCopies redacts the messages of a fork that copy one of the originals.
func (e *Endpoint) redactCopies(c *Call, fork string, originals map[string]bool) error {
	var ids []string
	q := session.Query{Tree: true, Limit: scanPage, Fingerprints: true}
	for {
		q.Allowance = &session.Allowance{Bytes: session.MaxBatchBytes}
		msgs, next, err := e.node.Messages(service.WithMarks(c.ctx(), 0), c.space(), fork, q)
		if err != nil {
			return err
		}
		for i := range msgs {
			if !msgs[i].Redacted && originals[originalOf(msgs[i].Metadata)] {
				ids = append(ids, msgs[i].ID)
			}
		}
		if next == "" || slices.ContainsFunc(msgs, func(m session.Message) bool { return said.IsClosing(m.ID) }) { // the first turn has ended
			break
		}
		q.After = next
	}
	if len(ids) == 0 {
		return nil
	}
	return e.redactIn(c, fork, ids)
}

// redactLateCopies redacts the copies among a turn's stored input whose originals were deleted while the model answered.
func (e *Endpoint) redactLateCopies(ctx context.Context, t *turn, input []session.Draft) error {
	if t.labels[forkLabel] == "" {
		return nil
	}
	var cmds []session.Command
	for i := range input {
		at, ok := parseRef(originalOf(input[i].Metadata))
		if !ok {
			continue
		}
		original, err := e.node.MessageByID(service.WithBrief(service.WithMarks(ctx, 0)), t.cmd.Space, at.session, at.message)
		if err != nil && !unavailable(err) {
			return err
		}
		if original.Redacted {
			cmd := t.cmd
			cmd.Do = session.RedactMessage{ID: input[i].ID}
			cmds = append(cmds, cmd)
		}
	}
	if len(cmds) == 0 {
		return nil
	}
	_, err := e.node.WriteAll(ctx, cmds, "")
	return err
}
