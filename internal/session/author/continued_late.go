package author

import (
	"cmp"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// noContent stands in a copied message for content that is gone.
const noContent = `""`

// lateWrites is what still counts of the writes that came late to a cleared session. What a later write has replaced
// or removed is left out: a copy would bring it back, and the file of a replaced value may be gone.
type lateWrites struct {
	own       []*session.Op            // that the node carries, by date; without the kinds below
	ledger    []*session.Op            // of all nodes: the claims by date, and then the outcomes
	revisions map[string][]*session.Op // of all nodes, by message: its redaction, or the edits that no other edit replaced
}

func readLate(r session.Reader, space, sessionID, node string) (lateWrites, error) {
	all, err := session.LateOps(r, space, sessionID)
	if err != nil {
		return lateWrites{}, err
	}
	return lateWritesOf(all, node, func(op *session.Op) bool { return op.Dot.Origin.Node() == node }), nil
}

// lateWritesOf sorts the ops of a session for a node that carries some of them. carries selects [lateWrites.own].
func lateWritesOf(all []*session.Op, node string, carries func(*session.Op) bool) lateWrites {
	all = withoutRemoved(all)
	// The file of another node's large value may never arrive, and this node's writes must not wait for it.
	all = slices.DeleteFunc(all, func(op *session.Op) bool {
		return op.Dot.Origin.Node() != node && slices.ContainsFunc(op.JSON(), large.Marked)
	})
	slices.SortStableFunc(all, func(a, b *session.Op) int { return a.Made().Compare(b.Made()) })
	var outcomes []*session.Op
	late := lateWrites{revisions: map[string][]*session.Op{}}
	for _, op := range all {
		switch x := op.Body.(type) {
		case session.Claim:
			late.ledger = append(late.ledger, op)
		case session.Complete:
			outcomes = append(outcomes, op)
		case session.Redact:
			late.revisions[x.Message] = []*session.Op{op}
		case session.Edit:
			late.addEdit(op, x)
		case session.Remove, session.Saw:
		case session.Open, session.Transition, session.Put, session.Set, session.Adjust, session.TextEdit, session.Expire, session.Deadline,
			session.Erase, session.Erased, session.Checkpoint, session.Relabel, session.LabelErasure, session.Unknown:
			if carries(op) {
				late.own = append(late.own, op)
			}
		}
	}
	late.ledger = append(late.ledger, outcomes...)
	dropReplacedValues(late.own)
	return late
}

// addEdit adds the latest edit of a message, in place of the edits that its author had seen.
func (l *lateWrites) addEdit(op *session.Op, x session.Edit) {
	var concurrent []*session.Op
	for _, earlier := range l.revisions[x.Message] {
		before, edits := earlier.Body.(session.Edit)
		switch {
		case !edits:
			return // the message is redacted
		case !op.Deps.Covers(earlier.Dot):
			concurrent = append(concurrent, earlier)
		case len(x.Metadata) > 0: // it replaces all of the earlier edit
		case len(x.Content)+len(before.Metadata) > session.MaxMessageBytes: // no op has room for both
			concurrent = append(concurrent, earlier)
		default:
			x.Metadata = before.Metadata
		}
	}
	op.Body = x
	l.revisions[x.Message] = append(concurrent, op)
}

// remainsOf returns a message without the content that was redacted, and without the large values that an edit replaced.
func (l *lateWrites) remainsOf(id string, put session.Put) *session.Put {
	for _, op := range l.revisions[id] {
		x, edits := op.Body.(session.Edit)
		if !edits {
			put.Name, put.Content, put.ToolCalls, put.Metadata, put.More = "", []byte(noContent), nil, nil, nil
		}
		if large.Marked(put.Content) {
			put.Content = []byte(noContent)
		}
		if len(x.Metadata) > 0 && large.Marked(put.Metadata) {
			put.Metadata = nil
		}
	}
	return &put
}

// dropReplacedValues takes the values, additions and set elements out of ops that a later one of them replaces or removes.
func dropReplacedValues(ops []*session.Op) {
	type element struct{ path, value string }
	written, removed := map[string]vclock.Vector{}, map[element]vclock.Vector{} // what the later ops had seen
	for _, op := range slices.Backward(ops) {
		if x, sets := op.Body.(session.Set); sets {
			for _, l := range x.Leaves {
				written[l.Path] = written[l.Path].Merge(op.Deps)
			}
			x.Leaves = slices.DeleteFunc(x.Leaves, func(l session.Leaf) bool { return written[l.Path].Covers(op.Dot) && !session.StaysWhenReplaced(l) })
			op.Body = x
		}
		if x, adjusts := op.Body.(session.Adjust); adjusts {
			for _, a := range x.Changes {
				if e := (element{a.Path, string(a.Value)}); a.Kind == session.SetRemove {
					removed[e] = removed[e].Merge(op.Deps)
				}
			}
			x.Changes = slices.DeleteFunc(x.Changes, func(a session.Adjustment) bool {
				return written[a.Path].Covers(op.Dot) || removed[element{a.Path, string(a.Value)}].Covers(op.Dot)
			})
			op.Body = x
		}
	}
}

// withoutRemoved leaves out the messages, values and claims that a removal among the ops has taken away.
func withoutRemoved(ops []*session.Op) []*session.Op {
	for _, by := range slices.Clone(ops) {
		x, removes := by.Body.(session.Remove)
		if !removes {
			continue
		}
		takes := x.Takes()
		ops = slices.DeleteFunc(ops, func(op *session.Op) bool {
			_, puts := op.Body.(session.Put)
			_, sets := op.Body.(session.Set)
			_, adjusts := op.Body.(session.Adjust)
			claim, claims := op.Body.(session.Claim)
			return (puts || sets || adjusts || claims) && by.Deps.Covers(op.Dot) && takes(cmp.Or(session.MessageID(op), session.CallerOf(claim.Key)))
		})
		if x.Scope == session.OnlyMessages {
			continue
		}
		for _, op := range ops {
			if _, opens := op.Body.(session.Open); opens && by.Deps.Covers(op.Dot) {
				*op = session.Reduced(*op, session.Blanked)
			}
		}
	}
	return ops
}

// reopening returns the command for a late op that used an expired session again, while the core forgot that session.
func reopening(op *session.Op) (do session.OpenSession, ok bool) {
	x, _ := op.Body.(session.Open)
	return session.OpenSession{Order: x.Order, TTL: x.TTL, Labels: x.Labels, Context: session.ChangeOf(op).Context, Renew: true}, x.After == session.AfterExpiry
}
