package spec

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// op is an op of the session.
type op struct {
	session.Op
	request request
}

// request is equal for the ops that are tries of one write. A client that gets no answer sends its request again under
// the same idempotency key, perhaps to a node that lacks the first try. Each of those nodes then makes an op.
type request struct {
	key     string
	index   uint32 // one request may make several ops
	digest  session.Digest
	subject string
	unkeyed vclock.Dot // an op without a key is the only try
}

// history is some ops of the session. Unless a function says otherwise, they are in the order in which they were made.
type history []*op

func newHistory(ops []session.Op) (history, error) {
	var h history
	for _, o := range ops {
		subject, err := subjectOf(o.Body)
		if err != nil {
			return nil, err
		}
		r := request{key: o.Key, index: o.KeyIndex, digest: o.Request, subject: fmt.Sprintf("%T %s", o.Body, subject)}
		if o.Key == "" {
			r.unkeyed = o.Dot
		}
		h = append(h, &op{o, r})
	}
	slices.SortFunc(h, byTimeMade)
	return h, nil
}

// subjectOf says what a body is about, as far as two tries of a request must agree on that. It lists every kind of op.
// Add a new kind here only together with its rules.
func subjectOf(body session.Body) (string, error) {
	switch x := body.(type) {
	case session.Put:
		return x.ID, nil
	case session.Edit:
		return x.Message, nil
	case session.Transition:
		return x.To.String(), nil
	case session.TextEdit:
		return x.Name, nil
	case session.Relabel:
		return fmt.Sprintf("%q %q", x.Set, x.Remove), nil
	case session.Adjust:
		return fmt.Sprint(x.Changes), nil
	case session.Open, session.Set, session.Deadline, session.Claim:
		return "", nil
	case session.Redact, session.Remove, session.Complete, session.Saw, session.Expire, session.Erase, session.Erased:
		return "", nil // each try has its own effect
	case session.Checkpoint, session.LabelErasure, session.Unknown:
		return "", nil // they are about the whole space, or of a later release, and change nothing that a session shows
	}
	return "", fmt.Errorf("the specification does not know ops of the kind %T", body)
}

// byTimeMade orders ops by their authors' clocks. An op is later than all that its author had seen.
func byTimeMade(a, b *op) int { return cmp.Or(a.Made().Compare(b.Made()), a.Dot.Compare(b.Dot)) }

// byStamp orders ops by their stamps. An imported op has the stamp of its original, which may be old.
func byStamp(a, b *op) int { return cmp.Or(a.Stamp.Compare(b.Stamp), a.Dot.Compare(b.Dot)) }

// byStrength orders concurrent values, the winner first: a clock that is trusted more wins, and then the later stamp.
func byStrength(a, b *op) int {
	return cmp.Or(cmp.Compare(b.Stamp.Trust, a.Stamp.Trust), byStamp(b, a))
}

// each yields the ops of one kind, with their bodies.
func each[B session.Body](h history) iter.Seq2[*op, B] {
	return func(yield func(*op, B) bool) {
		for _, o := range h {
			if body, ok := o.Body.(B); ok && !yield(o, body) {
				return
			}
		}
	}
}

// where returns the ops of one kind that pass a test.
func where[B session.Body](h history, test func(*op, B) bool) (found history) {
	for o, body := range each[B](h) {
		if test(o, body) {
			found = append(found, o)
		}
	}
	return found
}

// all returns the ops of one kind.
func all[B session.Body](h history) history { return where(h, func(*op, B) bool { return true }) }

// saw reports whether the author of an op had seen at least one of the others.
func (o *op) saw(others ...*op) bool { return coversAny(o.Deps, others) }

// saw reports whether the author of at least one op had seen at least one of the others.
func (h history) saw(others ...*op) bool {
	return slices.ContainsFunc(h, func(o *op) bool { return o.saw(others...) })
}

func coversAny(v vclock.Vector, ops history) bool {
	return slices.ContainsFunc(ops, func(o *op) bool { return v.Covers(o.Dot) })
}

// tries returns all tries of the write that an op belongs to.
func (h history) tries(o *op) history {
	return where(h, func(other *op, _ session.Body) bool { return other.request == o.request })
}

// write is the tries of one request. Together they count as one write, made by the first try.
type write = history

// writes groups the ops by their requests.
func (h history) writes() (writes []write) {
	for _, o := range h {
		if tries := h.tries(o); tries[0] == o {
			writes = append(writes, tries)
		}
	}
	return writes
}

// follows reports whether the write w comes after the write v. An author that had seen one try of v has seen v. What
// only a retry of w had seen counts if it is older than w. So a retry never replaces what was written in the meantime.
func follows(w, v write) bool {
	return w[0] != v[0] && (w[0].saw(v...) || w.saw(v...) && byTimeMade(v[0], w[0]) < 0)
}

// standing returns the first tries of those writes that none of the replacing writes follows, the strongest first.
// All values are merged by this rule. If several are left, they were written concurrently.
func standing(writes, replacing []write) (left history) {
	for _, v := range writes {
		if !slices.ContainsFunc(replacing, func(w write) bool { return follows(w, v) }) {
			left = append(left, v[0])
		}
	}
	slices.SortFunc(left, byStrength)
	return left
}

// latest returns the first tries of the writes that no other write of the history follows, the strongest first.
func (h history) latest() history {
	writes := h.writes()
	return standing(writes, writes)
}

// Clearings, compactions and the reuse of an expired name all write a [session.Remove]. A removal takes only what its
// author had seen. The session is then the merge of the other ops, as if the removed ones had never been written.

// clearings returns the removals that are about the whole session: its messages, context, texts and tool calls.
func (h history) clearings() history {
	return where(h, func(_ *op, x session.Remove) bool { return x.Scope != session.OnlyMessages })
}

// removalsOf returns the removals that are about the message with an id.
func (h history) removalsOf(id string) history {
	return where(h, func(_ *op, x session.Remove) bool {
		if x.Scope == session.OnlyMessages {
			return slices.Contains(x.Messages, id)
		}
		return !slices.Contains(x.Keep, id)
	})
}

// isCleared reports whether a clearing had seen a try of the write that an op belongs to.
func (h history) isCleared(o *op) bool { return h.clearings().saw(h.tries(o)...) }
