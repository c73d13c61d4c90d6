package transfer

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// openings lists all openings but the deciding one.
func (c *copying) openings() error {
	for i := range c.Head.Opens[1:] {
		o := &c.Head.Opens[i+1]
		s, err := c.of(o.Rank.Dot)
		if err != nil {
			return err
		}
		s.change.Open = new(c.opening(o))
		if c.Head.Relabelled() && maps.Equal(o.Labels, c.Head.Opens[0].Labels) {
			s.change.Open.Labels = c.Head.ShownLabels() // as in the deciding one, with which it has no conflict
		}
	}
	return nil
}

func (c *copying) moves() error {
	for _, m := range c.Head.Life.Moves {
		s, err := c.of(m.Dot)
		if err != nil {
			return err
		}
		s.change.State, s.change.Epoch = m.To.String(), m.Epoch
	}
	return nil
}

func (c *copying) deadlines() error {
	for _, d := range c.Head.Deadlines {
		if d.OfKeys && c.Head.Lasting > d.Made {
			continue
		}
		s, err := c.of(d.Dot)
		if err != nil {
			return err
		}
		s.change.Expiry, s.change.OfKeys = session.NeverExpires, d.OfKeys
		if !d.Never {
			s.change.Expiry = (time.Duration(d.After) * time.Millisecond).String()
		}
	}
	return nil
}

func (c *copying) registers() error {
	if !c.Head.HasRegisters {
		return nil
	}
	all, err := session.ScanNamed(c.Reader, c.Space, c.Session, session.RecRegister, conflict.DecodeRegister)
	if err != nil {
		return err
	}
	for _, path := range session.SortedKeys(all) {
		for _, v := range all[path].Values {
			s, err := c.of(v.Dot)
			switch {
			case err != nil:
				return err
			case v.Deleted:
				s.change.Unset = append(s.change.Unset, path)
			default:
				session.Assign(&s.change.Set, path, json.RawMessage(v.Data))
			}
		}
	}
	return nil
}

// counters lists the additions. Of those under one key only the first counts.
func (c *copying) counters() error {
	if !c.Head.HasCounters {
		return nil
	}
	all, err := session.ScanNamed(c.Reader, c.Space, c.Session, session.RecCounter, conflict.DecodeCounter)
	if err != nil {
		return err
	}
	for _, path := range session.SortedKeys(all) {
		counted := map[string]bool{}
		for _, a := range all[path].Additions {
			if a.Key != "" && counted[a.Key] {
				continue
			}
			counted[a.Key] = true
			s, err := c.of(a.Dot)
			if err != nil {
				return err
			}
			session.Assign(&s.change.Add, path, a.By)
		}
	}
	return nil
}

func (c *copying) sets() error {
	if !c.Head.HasSets {
		return nil
	}
	all, err := session.ScanNamed(c.Reader, c.Space, c.Session, session.RecSet, conflict.DecodeSet)
	if err != nil {
		return err
	}
	for _, path := range session.SortedKeys(all) {
		for _, e := range all[path].Elements {
			s, err := c.of(e.Dots[0])
			if err != nil {
				return err
			}
			session.Assign(&s.change.Insert, path, append(s.change.Insert[path], json.RawMessage(e.Value)))
		}
	}
	return nil
}

// edits lists redactions, and of each message the contents that no other edit has
// seen. Metadata of an edit whose content was replaced goes with the one that is shown.
func (c *copying) edits() error {
	if !c.Head.HasEdits {
		return nil
	}
	all, err := session.ScanNamed(c.Reader, c.Space, c.Session, session.RecEdits, session.EditsDecoder)
	if err != nil {
		return err
	}
	for _, id := range session.SortedKeys(all) {
		e, name := all[id], OriginalID(id)
		if e.Redacted {
			s, err := c.of(e.By.Dot)
			if err != nil {
				return err
			}
			s.change.Redact = name
			continue
		}
		shown := true
		for _, v := range e.Content.Values {
			s, err := c.of(v.Dot)
			if err != nil {
				return err
			}
			s.change.Edit = &session.CopiedEdit{Message: name, Content: json.RawMessage(v.Data)}
			for i, meta := range e.Metadata.Values {
				if meta.Dot == v.Dot || shown && i == 0 {
					s.change.Edit.Metadata = json.RawMessage(meta.Data)
				}
			}
			shown = false
		}
	}
	return nil
}

// puts lists the losing puts of each message that differ from the winner and from each other.
func (c *copying) puts() error {
	if !c.Head.PutAgain {
		return nil
	}
	all, err := session.ScanNamed(c.Reader, c.Space, c.Session, session.RecPuts, session.DotsDecoder)
	if err != nil {
		return err
	}
	for _, id := range session.SortedKeys(all) {
		e, err := session.EditsAt(c.Reader, c.Space, c.Session, id)
		if err != nil {
			return fmt.Errorf("read edits of message %s: %w", id, err)
		}
		var told []session.Op
		for _, dot := range all[id] {
			op, _, err := session.OpAt(c.Reader, c.Space, dot)
			if err != nil {
				return err
			}
			again := views.MessageOf(&op)
			if e.Redacted {
				again = session.Message{ID: again.ID, Role: again.Role, Parent: again.Parent, At: again.At, Actor: again.Actor}
			}
			if c.Head.HasRemovals() { // the parent may be gone, and decides nothing
				again.Parent = ""
			}
			copied, err := c.copied(&op, again)
			if err != nil {
				return err
			}
			op = *c.untied(&op)
			change := session.CopiedChange{Said: session.SaidBy(&op), Again: &copied}
			alike := slices.ContainsFunc(told, func(before session.Op) bool { return putBy(&change, &before, e.Redacted) })
			told = append(told, op)
			if alike || len(told) == 1 { // the first one is the winner
				continue
			}
			if first := views.MessageOf(&told[0]); !e.Redacted && SameJSON(first.Content, again.Content) && SameJSON(first.Metadata, again.Metadata) {
				e.Onto(&first)                   // the copy has the winner as it was edited, and a retry must not conflict with it
				if large.Marked(first.Content) { // its copy would get another file, and so seem to differ
					continue
				}
				change.Again.Message.Content, change.Again.Message.Metadata = first.Content, first.Metadata
			}
			if change.Again.Record.Key != "" { // it names the op
				change.Op = ""
			}
			c.said[dot] = &saying{op, change}
		}
	}
	return nil
}

// tools lists claims and outcomes.
func (c *copying) tools() error {
	if !c.Head.HasTools {
		return nil
	}
	all, err := session.ScanNamed(c.Reader, c.Space, c.Session, session.RecTool, session.LedgerDecoder)
	if err != nil {
		return err
	}
	for _, key := range session.SortedKeys(all) {
		if all[key], err = c.withTriesJoined(key, all[key]); err != nil {
			return err
		}
		for _, one := range all[key] {
			claim, err := c.tool(one.Dot)
			if err != nil {
				return err
			}
			claim.Key, claim.Over = claimedAgain(key, OriginalID), ""
			if _, listed := all[key].Find(one.Over); listed {
				over, err := c.of(one.Over)
				if err != nil {
					return err
				}
				claim.Over = over.change.Op
			}
			for _, dot := range one.Done {
				done, err := c.tool(dot)
				if err != nil {
					return err
				}
				done.Claim = c.said[one.Dot].change.Op
			}
		}
	}
	return nil
}

func (c *copying) tool(dot vclock.Dot) (*session.ToolChange, error) {
	s, err := c.of(dot)
	if err != nil {
		return nil, err
	}
	s.change.Tool = session.ChangeOf(&s.op).Tool
	if s.change.Tool == nil {
		return nil, fmt.Errorf("op %v of a tool call: %w", dot, session.ErrPacked)
	}
	return s.change.Tool, nil
}

// claimedAgain returns the key of a claim with its message id mapped by name.
func claimedAgain(key string, name func(string) string) string {
	if message := session.CallerOf(key); message != "" {
		return session.WithCaller(key, name(message))
	}
	return key
}

// texts lists the last edit of each text.
func (c *copying) texts() error {
	if !c.Head.HasTexts {
		return nil
	}
	names, err := texts.Names(c.Reader, c.Space, c.Session)
	if err != nil {
		return err
	}
	for _, name := range names {
		last, err := texts.LastEdit(c.Reader, c.Space, c.Session, name)
		if err != nil {
			return err
		}
		s, err := c.of(last)
		if err != nil {
			return err
		}
		s.change.Text = name
	}
	return nil
}
