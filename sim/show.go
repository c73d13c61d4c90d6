package sim

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/ledger"
	"github.com/causeway-sync/causeway/sim/observe"
	"github.com/causeway-sync/causeway/sim/oracle"
	"github.com/causeway-sync/causeway/vclock"
)

// show gives a session as the node's API shows it.
func (n *node) show(space, id string) (*check.Seen, error) { return n.showThrough(n.shown, space, id) }

func (n *node) showThrough(view func(func(session.Reader) error) error, space, id string) (*check.Seen, error) {
	var s *check.Seen
	err := view(func(r session.Reader) error {
		doc, err := views.View(r, space, id)
		if gone := observe.Gone(err); gone != "" {
			s = &check.Seen{Gone: gone}
			return nil
		}
		if err != nil {
			return err
		}
		msgs, _, err := views.Messages(r, space, id, session.Query{})
		if err != nil {
			return err
		}
		if s, err = observe.Session(&doc, msgs); err != nil {
			return err
		}
		for i := range msgs {
			if write := n.w.writeAt(r, space, msgs[i].Dot); write != nil {
				s.Messages[i].Try = write.Try
			}
		}
		return n.showTexts(r, &doc, s)
	})
	if err == nil {
		for i := range s.Messages {
			n.w.judged["redacted messages show nothing"] += int(session.BoolNumber(s.Messages[i].Redacted))
		}
		oracle.CheckRedacted(n.problem, space, id, s)
		err = n.noteRemoved(topic{space, id}, s)
	}
	return s, err
}

// ops gives all ops of a space in the order in which they came to the node.
func (n *node) ops(space string) ([]check.Op, error) {
	var list []check.Op
	gone := erasures{}
	err := n.audit(func(r session.Reader) error {
		after, more := vclock.Vector{}, true
		var before vclock.Vector // what is listed
		shown := n.half.ahead.Changes(r, n.name)
		for more {
			var frames []*protocol.Frame
			var err error
			frames, after, more, err = replica.Missing(r, space, after, replica.Budget{Ops: 1 << 12, Bytes: 4 << 20})
			if err != nil {
				return err
			}
			for _, f := range frames {
				if f.Folded > 0 {
					list = append(list, check.Op{Origin: string(f.Origin), Seq: uint64(f.To()), Kind: "forgotten", Ops: f.Folded})
				}
				for _, e := range f.Entries {
					l, err := n.w.listed(e.Bytes)
					if err != nil {
						return fmt.Errorf("op of %s of %s: %w", f.Origin, space, err)
					}
					o := l.shown
					if l.op.Fate != session.Intact { // the checkers know a redacted op by its values
						o.Values = n.w.ledger.WriteOf(e.Hash).Values()
					}
					if o.Carried && slices.Equal(o.Values, []string{""}) { // the copy of a redacted message; see redactedValue
						o.Values = nil
					}
					if n.w.facts["session_ahead"] > 0 && own(n.name, f.Origin) {
						o.Ahead = !before.Includes(l.op.Deps.Without(f.Origin))
					}
					if n.w.beside(l.op.Session) {
						o.Kind, o.Values = "erased", nil
					}
					if hidden, err := gone.hides(shown, l.op); err != nil {
						return err
					} else if hidden {
						o.Kind, o.Values = "erased", nil
					}
					list = append(list, o)
				}
				before = before.With(vclock.Dot{Origin: f.Origin, Seq: f.To()})
			}
		}
		return nil
	})
	return list, err
}

// listed is an op as lists of changes show it.
type listed struct {
	op    *session.Op
	shown check.Op
}

// listed decodes an op once, however many nodes have the same bytes.
func (w *world) listed(raw []byte) (listed, error) {
	if l, ok := w.lists[string(raw)]; ok {
		return l, nil
	}
	op, err := session.DecodeOp(raw)
	if err != nil {
		return listed{}, err
	}
	l := listed{&op, opOf(&op)}
	w.lists[string(raw)] = l
	return l, nil
}

// erasures are the sessions that were looked at, and whether each is erased:
// then the API tells nothing of its ops, even before they are purged.
type erasures map[string]bool

func (e erasures) hides(shown func(*session.Op) (session.Change, error), op *session.Op) (bool, error) {
	if _, erase := op.Body.(session.Erase); erase || op.StandsIn() { // neither tells whether the session is erased
		return false, nil
	}
	hidden, known := e[op.Session]
	if known {
		return hidden, nil
	}
	c, err := shown(op)
	if err != nil {
		return false, err
	}
	e[op.Session] = c.Type == "erased"
	return e[op.Session], nil
}

func opOf(op *session.Op) check.Op {
	o := check.Op{Origin: string(op.Dot.Origin), Seq: uint64(op.Dot.Seq), Session: op.Session,
		Wall: op.Made().Wall, Logical: op.Made().Logical, Trust: uint8(op.Stamp.Trust), Key: op.ClientKey(), Values: ledger.ValuesOf(op),
		ID: session.MessageID(op), Carried: op.Imported}
	o.Kind = strings.ToLower(strings.TrimPrefix(reflect.TypeOf(op.Body).String(), "session."))
	if o.Kind == "textedit" {
		o.Kind = check.Text.String()
	}
	if o.Kind == "remove" { // to the checkers, that is the name of a change to a set
		o.Kind = "clear"
	}
	if o.Key != "" && o.Key != op.Key {
		o.KeyUse = op.Key
	}
	if op.Freed() {
		o.Kind = session.ChangeReplaced
	}
	return o
}

// final gives everything that a node shows in the end.
func (n *node) final(spaces []string) (check.Final, error) {
	f := check.Final{Node: n.lane, Unordered: map[string]bool{}, Sessions: map[string]check.Seen{}, Digests: map[string]string{},
		Ops: map[string][]check.Op{}, Backlog: map[string]int{}, Waiting: map[string]int{}}
	for _, space := range spaces {
		if !n.carries(space) {
			continue
		}
		f.Spaces = append(f.Spaces, space)
		f.Unordered[space] = n.rottedIn(topic{space: space}) && n.w.except(arrivalOrderRepaired, n.lane, space)
		if err := n.finalOf(space, &f); err != nil {
			return f, fmt.Errorf("space %s: %w", space, err)
		}
	}
	return f, nil
}

func (n *node) finalOf(space string, f *check.Final) error {
	var names []string
	err := n.audit(func(r session.Reader) error {
		sum, _, err := views.SpaceDigest(r, space)
		if err != nil {
			return err
		}
		f.Digests[space] = hex.EncodeToString(sum[:])
		totals, err := replica.Count(r, space)
		if err != nil {
			return err
		}
		f.Waiting[space] = int(totals.Waiting)
		heads, err := replica.Heads(r, space)
		if err != nil {
			return err
		}
		for _, h := range heads {
			if h.Origin.Node() == n.name {
				f.Backlog[space] += int(h.Seq - min(h.Seq, n.let[h.Feed]))
			}
		}
		names, err = session.SessionNames(r, space, "", 0)
		return err
	})
	if err != nil {
		return err
	}
	for _, id := range names {
		if n.w.beside(id) {
			continue
		}
		seen, err := n.showThrough(n.shownWhole, space, id)
		if err != nil {
			return fmt.Errorf("session %s: %w", id, err)
		}
		f.Sessions[space+"/"+id] = *seen
		n.followSession(space, id)
	}
	f.Ops[space], err = n.ops(space)
	return err
}
