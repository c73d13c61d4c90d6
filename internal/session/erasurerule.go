package session

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// A request covers a session unless a node that knew of the request gave the session the label. Each op that writes a
// label names the requests for that label that its author knew. So the answer follows from the ops, and not from the
// order in which they arrive. Clocks decide only in the two cases in [LabelErasure.covers].

// KnownErasures says which requests to erase by label the author of an op knew of.
type KnownErasures struct {
	Listed bool        // false in ops without labels, and in ops of releases that know no such requests
	IDs    []ErasureID // the requests that were in force for the labels of the op
}

func (k KnownErasures) validate() error {
	if n := len(k.IDs); n > maxErasureIDs {
		return &LimitError{Err: ErrTooBig, What: "concurrent erasures of the labels", Got: n, Max: maxErasureIDs}
	}
	return nil
}

func knownErasures(r Reader, space string, labels map[string]string) (KnownErasures, error) {
	knew := KnownErasures{Listed: len(labels) > 0}
	for _, hash := range hashesOf(labels) {
		list, err := inForceAt(r, space, hash)
		if err != nil {
			return knew, err
		}
		for _, e := range list {
			knew.IDs = append(knew.IDs, e.id)
		}
	}
	return knew, nil
}

// surelyLater is how far apart two trusted stamps must be to prove the order of their ops.
const surelyLater = time.Minute

// covers reports whether the request, which is in force, covers an op that wrote its label.
func (x *LabelErasure) covers(r Reader, op *Op) (bool, error) {
	_, knew, _ := labelsOf(op.Body)
	switch made := op.Made(); {
	case slices.Contains(knew.IDs, x.ID):
		return false, nil
	case x.Held.Covers(op.Dot):
		return true, nil
	case !knew.Listed: // an earlier release does not say what it knew
		return made.Wall <= x.At.Wall, nil
	case made.Trust == clocksync.Synced && x.At.Trust != clocksync.Unsynced && made.Wall > x.At.Wall+uint64(surelyLater.Milliseconds()):
		return false, nil // a new or restored node takes writes before it has the old requests
	}
	for _, id := range knew.IDs {
		if !id.isFor(x.Label) {
			continue
		}
		// A request that is not here yet may have replaced this one. When it arrives, the session is checked again.
		if known, err := r.Get(knownErasureKey(op.Space, id)); known == nil || err != nil {
			return false, err
		}
	}
	return true, nil
}

// request is a request in force, with the ids of the other ops that nodes made for retries of it.
type request struct {
	op      Op
	body    LabelErasure
	retries []ErasureID
}

// requestsFor reads the requests in force for a label. A request is left out if a retry of it has been replaced.
func requestsFor(r Reader, space string, label Digest) ([]request, error) {
	list, err := inForceAt(r, space, label)
	if err != nil {
		return nil, err
	}
	replaced := func(id ErasureID) bool { return !slices.ContainsFunc(list, func(e inForce) bool { return e.id == id }) }
	var requests []request
	for _, e := range list {
		op, _, err := opAt(r, space, e.dot)
		if err != nil {
			return nil, err
		}
		x, is := op.Body.(LabelErasure)
		if !is {
			return nil, &CorruptError{Key: inForceKey(space, label), Err: errPacked, Hint: repairHint}
		}
		repeats, err := repeatsOf(r, &op)
		if err != nil {
			return nil, err
		}
		q := request{op: op, body: x}
		for i := range repeats {
			q.retries = append(q.retries, repeats[i].Body.(LabelErasure).ID)
		}
		if !slices.ContainsFunc(q.retries, replaced) {
			requests = append(requests, q)
		}
	}
	return requests, nil
}

// coversAll reports whether the request covers each of the ops, and there is one.
func (q *request) coversAll(r Reader, writes []Op) (bool, error) {
	for i := range writes {
		_, knew, _ := labelsOf(writes[i].Body)
		if slices.ContainsFunc(q.retries, func(id ErasureID) bool { return slices.Contains(knew.IDs, id) }) {
			return false, nil
		}
		if covered, err := q.body.covers(r, &writes[i]); !covered || err != nil {
			return false, err
		}
	}
	return len(writes) > 0, nil
}

// erasureDue returns the first of the requests for one label that covers a session, or nil.
func erasureDue(r Reader, space, session string, requests []request) (*request, error) {
	if len(requests) == 0 {
		return nil, nil
	}
	writes, err := labelWrites(r, space, session, requests[0].body.Label)
	if err != nil {
		return nil, fmt.Errorf("read labels of session %s: %w", session, err)
	}
	for i := range requests {
		if covered, err := requests[i].coversAll(r, writes); err != nil {
			return nil, err
		} else if covered {
			return &requests[i], nil
		}
	}
	return nil, nil
}

// anyErasureDue is erasureDue for all labels of the session.
func (m *meta) anyErasureDue(r Reader, space, session string) (*request, error) {
	labels := m.labelHashes()
	if m.forgotten {
		late, err := lateLabelWrites(r, latePrefix(space, session))
		if err != nil {
			return nil, err
		}
		for i := range late {
			labels = append(labels, late[i].labelHashes()...)
		}
	}
	for _, label := range labels {
		requests, err := requestsFor(r, space, label)
		if err != nil {
			return nil, err
		}
		if due, err := erasureDue(r, space, session, requests); due != nil || err != nil {
			return due, err
		}
	}
	return nil, nil
}

// labelWrites reads the ops by which a session has a label. Of a forgotten session only late ops are left.
func labelWrites(r Reader, space, session string, label Digest) (writes []Op, err error) {
	m, err := metaAt(r, space, session)
	switch {
	case err != nil || m == nil:
		return nil, err
	case m.forgotten:
		late, err := lateLabelWrites(r, latePrefix(space, session))
		return slices.DeleteFunc(slices.Clone(late), func(op Op) bool { return !op.keepsLabel(label, late) }), err
	case m.gone():
		return nil, nil
	}
	for _, v := range m.labelValues() {
		if v.hash() != label {
			continue
		}
		op, _, err := outlineAt(r, space, v.dot)
		if err != nil {
			return nil, err
		}
		writes = append(writes, op)
	}
	return writes, nil
}

// keepsLabel reports whether the op writes a label, and none of the other ops replaces that value.
func (op *Op) keepsLabel(hash Digest, others []Op) bool {
	labels, _, _ := labelsOf(op.Body)
	for key, value := range labels {
		if (&label{key, value}).hash() == hash {
			return !slices.ContainsFunc(others, func(other Op) bool {
				x, relabels := other.Body.(Relabel)
				return relabels && other.Deps.Covers(op.Dot) && slices.Contains(x.keys(), key)
			})
		}
	}
	return false
}

// lateLabelWrites reads the late ops below a prefix that may set or remove labels.
func lateLabelWrites(r Reader, prefix []byte) (writes []Op, err error) {
	for l, err := range eachLate(r, prefix, nil) {
		if err != nil {
			return nil, err
		}
		if l.op == nil {
			continue
		}
		if _, _, labels := labelsOf(l.op.Body); labels {
			writes = append(writes, *l.op)
		}
	}
	return writes, nil
}

// labelHashes returns the hashes of the labels that the op writes.
func (op *Op) labelHashes() []Digest {
	labels, _, _ := labelsOf(op.Body)
	return hashesOf(labels)
}

// Unerased reports whether a request for a label covers a session that is here and not erased yet.
func Unerased(r Reader, space string, label Digest) (bool, error) {
	requests, err := requestsFor(r, space, label)
	if err != nil {
		return false, err
	}
	ids, err := sessionsToCheck(r, space, label, "", 0)
	if err != nil {
		return false, err
	}
	for _, id := range ids {
		if due, err := erasureDue(r, space, id, requests); due != nil || err != nil {
			return due != nil, err
		}
	}
	return false, nil
}
