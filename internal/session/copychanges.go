package session

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// openings lists all but the one that stands.
func (c *copying) openings() error {
	for i := range c.m.opens[1:] {
		o := &c.m.opens[i+1]
		s, err := c.of(o.rank.Dot)
		if err != nil {
			return err
		}
		s.change.Open = new(o.copied())
	}
	return nil
}

func (c *copying) moves() error {
	for _, m := range c.m.life.Moves {
		s, err := c.of(m.Dot)
		if err != nil {
			return err
		}
		s.change.State, s.change.Epoch = m.To.String(), m.Epoch
	}
	return nil
}

func (c *copying) deadlines() error {
	for _, d := range c.m.deadlines {
		s, err := c.of(d.dot)
		if err != nil {
			return err
		}
		if s.change.Expiry = neverExpires; !d.never {
			s.change.Expiry = (time.Duration(d.after) * time.Millisecond).String()
		}
	}
	return nil
}

func (c *copying) registers() error {
	if !c.m.registers {
		return nil
	}
	all, err := scanNamed(c.r, c.space, c.session, recRegister, conflict.DecodeRegister)
	if err != nil {
		return err
	}
	for _, path := range sortedKeys(all) {
		for _, v := range all[path].Values {
			s, err := c.of(v.Dot)
			switch {
			case err != nil:
				return err
			case v.Deleted:
				s.change.Unset = append(s.change.Unset, path)
			default:
				assign(&s.change.Set, path, json.RawMessage(v.Data))
			}
		}
	}
	return nil
}

func assign[T any](into *map[string]T, name string, v T) {
	if *into == nil {
		*into = map[string]T{}
	}
	(*into)[name] = v
}

// counters lists the additions that count: of those under one key the first.
func (c *copying) counters() error {
	if !c.m.counters {
		return nil
	}
	all, err := scanNamed(c.r, c.space, c.session, recCounter, conflict.DecodeCounter)
	if err != nil {
		return err
	}
	for _, path := range sortedKeys(all) {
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
			assign(&s.change.Add, path, a.By)
		}
	}
	return nil
}

func (c *copying) sets() error {
	if !c.m.sets {
		return nil
	}
	all, err := scanNamed(c.r, c.space, c.session, recSet, conflict.DecodeSet)
	if err != nil {
		return err
	}
	for _, path := range sortedKeys(all) {
		for _, e := range all[path].Elements {
			s, err := c.of(e.Dots[0])
			if err != nil {
				return err
			}
			assign(&s.change.Insert, path, append(s.change.Insert[path], json.RawMessage(e.Value)))
		}
	}
	return nil
}

// edits lists redactions, and of each message the contents that no other edit has
// seen. Metadata of an edit whose content was replaced goes with the one that is shown.
func (c *copying) edits() error {
	if !c.m.edits {
		return nil
	}
	all, err := scanNamed(c.r, c.space, c.session, recEdits, wholeEdits)
	if err != nil {
		return err
	}
	for _, id := range sortedKeys(all) {
		e, name := all[id], firstNamed(id)
		if e.redacted {
			s, err := c.of(e.by.Dot)
			if err != nil {
				return err
			}
			s.change.Redact = name
			continue
		}
		shown := true
		for _, v := range e.content.Values {
			s, err := c.of(v.Dot)
			if err != nil {
				return err
			}
			s.change.Edit = &CopiedEdit{Message: name, Content: json.RawMessage(v.Data)}
			for i, meta := range e.metadata.Values {
				if meta.Dot == v.Dot || shown && i == 0 {
					s.change.Edit.Metadata = json.RawMessage(meta.Data)
				}
			}
			shown = false
		}
	}
	return nil
}

// puts lists messages that were put under the id of one that stands, and say other than
// that and each other.
func (c *copying) puts() error {
	if !c.m.putAgain {
		return nil
	}
	all, err := scanNamed(c.r, c.space, c.session, recPuts, wholeDots)
	if err != nil {
		return err
	}
	for _, id := range sortedKeys(all) {
		e, err := editsAt(c.r, c.space, c.session, id)
		if err != nil {
			return fmt.Errorf("read edits of message %s: %w", id, err)
		}
		var told []Op
		for _, dot := range all[id] {
			op, _, err := opAt(c.r, c.space, dot)
			if err != nil {
				return err
			}
			again := messageOf(&op)
			if e.redacted {
				again = Message{ID: again.ID, Role: again.Role, Parent: again.Parent, At: again.At, Actor: again.Actor}
			}
			change := CopiedChange{Said: saidBy(&op), Again: new(c.copied(&op, again))}
			alike := slices.ContainsFunc(told, func(before Op) bool { return change.putBy(&before, e.redacted) })
			if told = append(told, op); alike || len(told) == 1 { // the first one stands
				continue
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
	if !c.m.tools {
		return nil
	}
	all, err := scanNamed(c.r, c.space, c.session, recTool, wholeLedger)
	if err != nil {
		return err
	}
	for _, key := range sortedKeys(all) {
		for _, one := range all[key] {
			claim, err := c.tool(one.dot)
			if err != nil {
				return err
			}
			claim.Key, claim.Over = claimedAgain(key, firstNamed), ""
			if one.over != (vclock.Dot{}) {
				over, err := c.of(one.over)
				if err != nil {
					return err
				}
				claim.Over = over.change.Op
			}
			for _, dot := range one.done {
				done, err := c.tool(dot)
				if err != nil {
					return err
				}
				done.Claim = c.said[one.dot].change.Op
			}
		}
	}
	return nil
}

func (c *copying) tool(dot vclock.Dot) (*ToolChange, error) {
	s, err := c.of(dot)
	if err != nil {
		return nil, err
	}
	s.change.Tool = ChangeOf(&s.op).Tool
	if s.change.Tool == nil {
		return nil, fmt.Errorf("op %v of a tool call: %w", dot, errPacked)
	}
	return s.change.Tool, nil
}

// claimedAgain gives the key of a claim with the message in it named by name.
func claimedAgain(key string, name func(string) string) string {
	if message, index, ok := ParseCallName(key); ok {
		return CallName(name(message), index)
	}
	return key
}

// texts tells of each text when it was edited last.
func (c *copying) texts() error {
	if !c.m.texts {
		return nil
	}
	names, err := textNames(c.r, c.space, c.session)
	if err != nil {
		return err
	}
	for _, name := range names {
		k := textKey{c.space, c.session, name}
		h, err := textHeadAt(c.r, k)
		if err != nil {
			return err
		}
		last, err := listed(c.r, k, h.ops-1, h)
		if err != nil {
			return err
		}
		s, err := c.of(last[len(last)-1].dot)
		if err != nil {
			return err
		}
		s.change.Text = name
	}
	return nil
}
