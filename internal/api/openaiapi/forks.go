package openaiapi

import (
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

// A resent history that forks from a chain is stored as a new chain, whose first turn has copies; see [session.ForkLabel].
// A fork of a fork inherits the label and the originals, so one list finds all copies. The node that deletes an original redacts
// the copies that it has at once. Package copies does the rest after the sync.

func originalOf(metadata []byte) string { return fieldsOf(metadata).text(session.OriginalMember) }

// joinFamily labels a turn's new chain, so that a deletion in a family of chains finds it.
func (t *turn) joinFamily(family string) {
	if t.labels[session.ForkLabel] == "" {
		t.labels[session.ForkLabel] = family
	}
	session.AddAlias(t.labels, session.ForkLabel, family, session.MaxLabels-MaxAliases)
}

// markCopies makes a turn's new chain a fork of a related one. Each item up to their last shared answer names its original.
func (t *turn) markCopies(input []resent.Item, source *ending) {
	for _, family := range source.families {
		t.joinFamily(family)
	}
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
			t.input[i].Metadata = modelapi.Joined(t.input[i].Metadata, encode(object{session.OriginalMember: original}))
		}
	}
}

// markCitedCopies is for the items of a new chain whose originals the node has not found, as when they are at a cut-off site.
// An item that came with the id of a chain's message names that message. Questions have no ids, so they name their answer.
func (t *turn) markCitedCopies(c *Call, input []resent.Item) {
	var answer ref // the first item of the answer behind the item at i
	for i, sent := range slices.Backward(input) {
		d := &t.input[i]
		at := c.sentAs[d.ID]
		if sent.Answers() {
			answer = at
		}
		member := session.OriginalMember
		if at.session == "" && sent.Asks() {
			at, member = answer, session.AnswerMember
		}
		if isChain(at.session) && originalOf(d.Metadata) == "" {
			at.part = 0
			t.joinFamily(at.session)
			d.Metadata = modelapi.Joined(d.Metadata, encode(object{member: at.String()}))
		}
	}
}

// lacksChain reports whether a request cites a chain that has not reached the node. The name is empty if it cites none.
func (e *Endpoint) lacksChain(c *Call, name string) bool {
	if name == "" {
		return false
	}
	_, err := e.node.Session(service.WithBrief(service.WithMarks(c.ctx(), 0)), c.space(), name)
	return absent(err)
}

// originalTag returns the tag of the id by which a request has named an item of its history, or "".
func (c *Call) originalTag(d *session.Draft) session.OriginalTag {
	if call := fieldsOf(d.More).text("call_id"); call != "" {
		return session.TagOfCall(call)
	}
	if at, ok := c.sentAs[d.ID]; ok && at.part == 0 {
		return session.TagOfMessage(at.session, at.message)
	}
	return ""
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
	family := session.FamiliesOf(chain.ID, chain.Labels)[0]
	q := service.ListQuery{Label: session.ForkLabel + "=" + family, Limit: scanPage, ByName: true, Allowance: c.Allowance}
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
	if t.labels[session.ForkLabel] == "" {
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
