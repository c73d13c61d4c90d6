package transfer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/vclock"
)

// changes makes ops for the missing changes. Ops with one target are concurrent, and follow all that the session had. So if a target
// has a new change, the copy's values replace the stored ones, unless those are newer.
func (im *importer) changes() error {
	seen := im.deps
	fresh := make([]bool, len(im.do.Changes))
	latest, written := map[string]clocksync.Stamp{}, map[string]bool{}
	for i := range im.do.Changes {
		c := &im.do.Changes[i]
		here, err := im.known(c.Op)
		if err != nil {
			return err
		}
		fresh[i] = !here
		stamp, _ := session.SaidStamp(&c.Said)
		if stamp.Wall == 0 {
			stamp = im.present
		}
		for _, thing := range c.Things() {
			latest[thing] = session.LaterStamp(latest[thing], stamp)
			written[thing] = written[thing] || fresh[i]
		}
	}
	for thing := range written {
		held, err := im.held(thing)
		if err != nil {
			return err
		}
		written[thing] = written[thing] && held.Compare(latest[thing]) <= 0
	}
	for i := range im.do.Changes {
		if err := im.change(&im.do.Changes[i], fresh[i], written, seen); err != nil {
			return fmt.Errorf("changes[%d]: %w", i, err)
		}
	}
	return nil
}

// held returns the time of the last stored write to a target; see [session.CopiedChange.Things].
func (im *importer) held(thing string) (at clocksync.Stamp, err error) {
	var values []conflict.Value
	switch kind, name := thing[:1], thing[1:]; {
	case kind == session.ThingState:
		for _, move := range im.Head.Life.Moves {
			at = session.LaterStamp(at, move.Stamp)
		}
	case kind == session.ThingLabel:
		for _, v := range im.Head.Relabels {
			if v.Key == name {
				at = session.LaterStamp(at, v.Stamp)
			}
		}
	case kind == session.ThingPath && im.Head.HasRegisters:
		var reg conflict.Register
		reg, _, err = session.ReadNamed(im.Tx, session.NamedKey(im.Cmd.Space, im.Cmd.Session, session.RecRegister, name), conflict.DecodeRegister)
		values = reg.Values
	case kind == session.ThingMessage && im.Head.HasEdits:
		var e session.StoredEdits
		if name, err = im.stored(name); err == nil {
			e, err = session.EditsAt(im.Tx, im.Cmd.Space, im.Cmd.Session, name)
		}
		values = e.Content.Values
	}
	for _, v := range values {
		at = session.LaterStamp(at, v.Stamp)
	}
	return at, err
}

// change makes the ops of a change: all if it is fresh, otherwise only those for the targets in written.
func (im *importer) change(c *session.CopiedChange, fresh bool, written map[string]bool, seen vclock.Vector) error {
	if gone, err := im.isGone(messageOf(c)); gone || err != nil {
		return err
	}
	leaves, err := session.CopiedLeaves(c)
	if err != nil {
		return err
	}
	leaves = slices.DeleteFunc(leaves, func(l session.Leaf) bool { return !written[session.ThingPath+l.Path] })
	var bodies []session.Body
	if len(leaves) > 0 && c.Open == nil {
		bodies = append(bodies, session.Set{Leaves: leaves})
	}
	relabel, err := im.relabelling(c, written)
	if err != nil {
		return err
	}
	if relabel != nil {
		bodies = append(bodies, relabel)
	}
	if c.State != "" && written[session.ThingState] {
		state, _ := session.StateOf(c.State)
		bodies = append(bodies, session.Transition{To: state, Epoch: c.Epoch})
	}
	if c.Edit != nil && written[session.ThingMessage+c.Edit.Message] {
		id, err := im.there(c.Edit.Message)
		if err != nil {
			return err
		}
		bodies = append(bodies, session.Edit{Message: id, Content: c.Edit.Content, Metadata: c.Edit.Metadata})
	}
	if fresh {
		if c.Expiry != "" {
			x, err := session.CopiedDeadline(c)
			if err != nil {
				return err
			}
			bodies = append(bodies, x)
		}
		if list := session.CopiedAdjustments(c); len(list) > 0 {
			bodies = append(bodies, session.Adjust{Changes: list})
		}
		if c.Open != nil {
			open, err := session.CopiedOpen(c.Open)
			if err == nil {
				open.Knew, err = session.ErasuresKnownFor(im.Tx, im.Cmd.Space, open.Labels)
			}
			if err != nil {
				return err
			}
			open.Context = leaves
			bodies = append(bodies, open)
		}
		if c.Redact != "" {
			id, err := im.there(c.Redact)
			if err != nil {
				return err
			}
			bodies = append(bodies, session.Redact{Message: id})
		}
	}
	for _, body := range bodies {
		im.done.Changes++
		if err := im.say(body, &c.Said, seen); err != nil {
			return err
		}
	}
	if fresh && c.Tool != nil {
		im.done.Changes++
		return im.tool(c)
	}
	if fresh && c.Again != nil {
		return im.again(c)
	}
	return nil
}

// messageOf returns the id of the message that a change edits, redacts or puts again, or "".
func messageOf(c *session.CopiedChange) string {
	switch {
	case c.Edit != nil:
		return c.Edit.Message
	case c.Again != nil:
		return c.Again.Message.ID
	}
	return c.Redact
}

// again adds another put of an existing message, unless that put is stored.
func (im *importer) again(c *session.CopiedChange) error {
	msg := session.ImportedMessage{Draft: DraftOf(&c.Again.Message), Record: c.Again.Record}
	id, err := im.there(msg.ID)
	if err != nil {
		return err
	}
	at, _, err := session.LocateMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head, id)
	if err != nil {
		return err
	}
	e, err := session.EditsAt(im.Tx, im.Cmd.Space, im.Cmd.Session, id)
	if err != nil {
		return err
	}
	for _, dot := range at.Puts {
		op, _, err := session.OpAt(im.Tx, im.Cmd.Space, dot)
		if err != nil {
			return err
		}
		if putBy(c, &op, e.Redacted || len(e.Content.Values) > 0) {
			return nil
		}
	}
	parent, after, err := im.parent(msg.Parent)
	if err != nil {
		return err
	}
	put := session.PutOfDraft(&msg.Draft, parent)
	if _, err = im.name(&msg, &put); err != nil {
		return err
	}
	if err := im.callOf(&msg.Record, &put); err != nil {
		return err
	}
	put.Epoch = im.epoch(&msg.Record)
	stamp, err := im.date(&c.Said, after)
	if err != nil {
		return err
	}
	im.done.Changes++
	op, err := im.add(put, &c.Said, stamp, im.deps)
	if err == nil && put.ID == "" {
		op.Key, op.KeyIndex, op.Request = msg.Record.Key, msg.Record.KeyIndex, requestOf(&msg.Record)
		err = build.CheckSize(op)
	}
	return err
}

// putBy reports whether op is the put in c.Again. It ignores the content of a message that was changed since.
func putBy(c *session.CopiedChange, op *session.Op, changed bool) bool {
	put, ok := op.Body.(session.Put)
	msg, epoch := &c.Again.Message, c.Again.Record.Epoch
	switch {
	case !ok || !op.Stamp.Time().Equal(c.At) || op.Actor != c.Actor || msg.Parent != "" && OriginalID(put.Parent) != OriginalID(msg.Parent):
		return false
	case epoch == nil && put.Epoch == 0 || epoch != nil && *epoch != put.Epoch:
		return false
	}
	return changed || SameJSON(put.Content, msg.Content) && SameJSON(put.ToolCalls, msg.ToolCalls)
}

func DraftOf(m *session.Message) session.Draft {
	return session.Draft{
		ID: m.ID, Role: m.Role, Name: m.Name, ToolCallID: m.ToolCallID, Parent: &m.Parent,
		Content: m.Content, ToolCalls: m.ToolCalls, Metadata: m.Metadata, More: m.More,
	}
}

// there returns the stored id of a message that must exist.
func (im *importer) there(name string) (string, error) {
	if !session.ValidName(name) {
		return "", fmt.Errorf("message %.140q: %w", name, session.ErrNoMessage)
	}
	id, err := im.stored(name)
	if _, fresh := im.stamps[id]; fresh || err != nil {
		return id, err
	}
	_, ok, err := session.LocateMessage(im.Tx, im.Cmd.Space, im.Cmd.Session, im.Head, id)
	if err == nil && !ok {
		err = fmt.Errorf("message %.140q: %w", name, session.ErrNoMessage)
	}
	return id, err
}

// tool makes a claim or an outcome, which names a claim.
func (im *importer) tool(c *session.CopiedChange) error {
	t := c.Tool
	named := cmp.Or(t.Claim, t.Over)
	var about vclock.Dot
	if named != "" {
		var ok bool
		var err error
		if about, ok, err = im.dot(named); err != nil {
			return err
		}
		if !ok {
			return fmt.Errorf("claim %.140q: %w", named, session.ErrNoClaim)
		}
	}
	im.dots[c.Op] = im.next
	if t.Claim != "" {
		return im.say(session.Complete{Claim: about, Result: t.Result, Failed: t.Failed}, &c.Said, im.deps)
	}
	key := t.Key
	if message := session.CallerOf(key); message != "" {
		id, err := im.stored(message)
		if err != nil {
			return err
		}
		key = session.WithCaller(key, id)
	}
	return im.say(session.Claim{
		Key: key, By: t.By, Call: t.Call, Tool: t.Tool, Over: about, Arbitrated: t.Decided == session.DecidedCore,
	}, &c.Said, im.deps)
}
