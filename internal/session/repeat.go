package session

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A client that gets no answer sends its request again, perhaps to a node that does not have the first try yet. Each node then makes
// an op. These ops repeat each other, and together they are one write. This file finds them. merge/repeat.go merges them; texts/log.go
// does that for texts, and merge/place.go for messages.

// IsRepeat reports whether two ops were made for the same request.
func IsRepeat(op *Op, other *Op) bool {
	if op.Key != other.Key || op.KeyIndex != other.KeyIndex || op.Request != other.Request ||
		op.Session != other.Session {
		return false
	}
	if reflect.TypeOf(AsWritten(op)) != reflect.TypeOf(AsWritten(other)) {
		return op.Key != "" && (claimAndRemains(op, other) || claimAndRemains(other, op))
	}
	if x, erases := op.Body.(Erase); erases { // the key of a request to clear is on the op that opens the next session
		y := other.Body.(Erase)
		y.Earlier = x.Earlier // earlier releases do not set it
		y.Request = x.Request // concurrent clearings begin the same next session, so they are one change
		return x == y && (op.Key != "" || x.Cleared)
	}
	if _, adjusts := op.Body.(Adjust); adjusts && max(op.Fate, other.Fate) != Intact {
		return op.Key != ""
	}
	return op.Key != "" && sameTarget(op.Body, other.Body)
}

// claimAndRemains reports whether one op is a claim, and the other one is what [Reduced] leaves of a removed claim.
func claimAndRemains(claim, remains *Op) bool {
	_, claims := claim.Body.(Claim)
	_, sets := remains.Body.(Set)
	return claims && sets && remains.Fate == Removed
}

// sameTarget reports whether two bodies of one kind are about the same thing. The ops of one request always are.
// Ops that only share a key and a digest, such as those of two imported files, must not take each other's place.
func sameTarget(a, b Body) bool {
	switch x := a.(type) {
	case Put:
		return x.ID == b.(Put).ID
	case Edit:
		return x.Message == b.(Edit).Message
	case Redact:
		return x == b.(Redact)
	case Remove:
		return slices.Equal(x.Messages, b.(Remove).Messages) && slices.Equal(x.Order, b.(Remove).Order)
	case Transition:
		return x.To == b.(Transition).To
	case TextEdit:
		return x.Name == b.(TextEdit).Name
	case Relabel:
		return maps.Equal(x.Set, b.(Relabel).Set) && slices.Equal(x.Remove, b.(Relabel).Remove)
	case Adjust:
		return slices.EqualFunc(x.Changes, b.(Adjust).Changes, func(c, d Adjustment) bool {
			return c.Kind == d.Kind && c.Path == d.Path && c.By == d.By && bytes.Equal(c.Value, d.Value)
		})
	case Open, Set, Claim, Complete, Expire, Deadline, Erase, Erased, Checkpoint, LabelErasure, Saw, Unknown:
	}
	return true
}

// RepeatsAmong returns the ops that repeat op. known are the commands under its key. Messages may lack their content.
func RepeatsAmong(r Reader, op *Op, known []KeyedCommand) ([]Op, error) {
	var found []Op
	for _, c := range known {
		dot := c.First
		if uint64(op.KeyIndex) < c.Count { // else an import wrote a message of a batch alone
			dot.Seq += vclock.Seq(op.KeyIndex)
		}
		if c.Request != op.Request || dot == op.Dot {
			continue
		}
		other, _, err := OutlineAt(r, op.Space, dot)
		if err != nil {
			return nil, fmt.Errorf("read an op under the key of %v: %w", op.Dot, err)
		}
		if IsRepeat(op, &other) {
			found = append(found, other)
		}
	}
	return found, nil
}

// RepeatsOf returns the applied ops that repeat op.
func RepeatsOf(r Reader, op *Op) ([]Op, error) {
	if op.Key == "" {
		return nil, nil
	}
	known, err := KeyRecordAt(r, op.Space, op.Session, op.Key)
	if err != nil {
		return nil, err
	}
	return RepeatsAmong(r, op, known)
}

// RetriedWrite is all ops that were made for one request, the earliest first. A write that was not repeated has one op.
type RetriedWrite []Op

// MadeOrder orders ops by [Op.Made], then by dot.
func MadeOrder(a, b *Op) int { return cmp.Or(a.Made().Compare(b.Made()), a.Dot.Compare(b.Dot)) }

// Has reports whether the named op is one of the write.
func (w RetriedWrite) Has(dot vclock.Dot) bool {
	return slices.ContainsFunc(w, func(op Op) bool { return op.Dot == dot })
}

// within reports whether v covers an op of the write.
func (w RetriedWrite) within(v vclock.Vector) bool {
	return slices.ContainsFunc(w, func(op Op) bool { return v.Covers(op.Dot) })
}

// Saw reports whether the author of any op of the write had seen the named op.
func (w RetriedWrite) Saw(dot vclock.Dot) bool {
	return slices.ContainsFunc(w, func(op Op) bool { return op.Deps.Covers(dot) })
}

// Follows reports whether w comes after the write v, and so replaces what v left at the same place.
//
// An author that had seen one op of v has seen v. What only a retry of w had seen counts if it is older than the
// first try: a retry never replaces what was written in the meantime. So two writes cannot follow each other.
func (w RetriedWrite) Follows(v RetriedWrite) bool {
	if v.within(w[0].Deps) {
		return true
	}
	return MadeOrder(&v[0], &w[0]) < 0 && slices.ContainsFunc(w[1:], func(op Op) bool { return v.within(op.Deps) })
}

// Merged returns the op that stands for the write: the first one. A patch also removes the leaves that only
// another node had below a path, and these come from the later ops.
func (w RetriedWrite) Merged() Op {
	op := w[0]
	if _, adjusts := op.Body.(Adjust); adjusts && op.Fate == Blanked { // only a retry may still say what the write removes
		if i := slices.IndexFunc(w, func(try Op) bool { return try.Fate == Intact }); i >= 0 {
			op.Body = w[i].Body
		}
	}
	first, patches := LeavesOf(AsWritten(&op))
	if !patches {
		return op
	}
	all, taken := slices.Clip(first), map[string]bool{}
	for i := range w {
		written, _ := LeavesOf(w[i].Body)
		for _, l := range written {
			if i > 0 && !taken[l.Path] {
				all = append(all, l)
			}
			taken[l.Path] = true
		}
	}
	op.Body = Set{Leaves: all}
	return op
}

// LeavesOf returns the leaves of the context that a body writes, and false for other kinds of body.
func LeavesOf(body Body) ([]Leaf, bool) {
	if x, opens := body.(Open); opens {
		return x.Context, true
	}
	x, sets := body.(Set)
	return x.Leaves, sets
}
