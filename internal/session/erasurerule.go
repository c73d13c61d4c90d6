package session

import (
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
)

// A request covers a session unless a node that knew of the request gave the session the label. Each op that writes a
// label names the requests for that label that its author knew. So the answer follows from the ops, and not from the
// order in which they arrive. Clocks decide only in the two cases in [ErasureCovers].

// KnownErasures says which requests to erase by label the author of an op knew of.
type KnownErasures struct {
	Listed bool        // false in ops without labels, and in ops of releases that know no such requests
	IDs    []ErasureID // the requests that were in force for the labels of the op
	// Inherited is when the labels were first given, if the op only writes them again; see [LabelledAt]. That holds for an
	// opening that continues a cleared session, and for an asker's name.
	Inherited uint64
}

func (k KnownErasures) validate() error {
	if n := len(k.IDs); n > maxErasureIDs {
		return &LimitError{Err: ErrTooBig, What: "concurrent erasures of the labels", Got: n, Max: maxErasureIDs}
	}
	return nil
}

// ErasuresKnownFor returns the requests that a new op with these labels must name.
func ErasuresKnownFor(r Reader, space string, labels map[string]string) (KnownErasures, error) {
	knew := KnownErasures{Listed: len(labels) > 0}
	for _, hash := range hashesOf(labels) {
		list, err := InForceAt(r, space, hash)
		if err != nil {
			return knew, err
		}
		for _, e := range list {
			knew.IDs = append(knew.IDs, e.ID)
		}
	}
	return knew, nil
}

// surelyLater is how far apart two trusted stamps must be to prove the order of their ops.
const surelyLater = time.Minute

// LabelledAt returns when the labels of an op were given, in milliseconds since 1970, or 1 if no trusted clock says so.
func LabelledAt(op *Op) uint64 {
	if _, knew, _ := LabelsOf(op.Body); knew.Inherited != 0 || op.Made().Trust != clocksync.Synced {
		return max(knew.Inherited, 1)
	}
	return op.Made().Wall
}

// ErasureCovers reports whether the request, which is in force, covers an op that wrote its label.
func ErasureCovers(x *LabelErasure, r Reader, op *Op) (bool, error) {
	labels, knew, _ := LabelsOf(op.Body)
	switch made := op.Made(); {
	case slices.Contains(knew.IDs, x.ID):
		return false, nil
	case x.Held.Covers(op.Dot):
		return true, nil
	case !knew.Listed || onlyBySafetyLabel(labels, x.Label): // an earlier release does not say what it knew
		return made.Wall <= x.At.Wall, nil
	case x.At.Trust != clocksync.Unsynced && LabelledAt(op) > x.At.Wall+uint64(surelyLater.Milliseconds()):
		return false, nil // a new or restored node takes writes before it has the old requests
	}
	for _, id := range knew.IDs {
		if !id.isFor(x.Label) {
			continue
		}
		// A request that is not here yet may have replaced this one. When it arrives, the session is checked again.
		if known, err := r.Get(KnownErasureKey(op.Space, id)); known == nil || err != nil {
			return false, err
		}
	}
	return true, nil
}

// ErasureRequest is a request in force, with the ids of the other ops that nodes made for retries of it.
type ErasureRequest struct {
	Op      Op
	Body    LabelErasure
	retries []ErasureID
	// successors are the later requests that may have replaced this one by way of a request that is missing here.
	successors []ErasureID
}

// ErasureRequestsFor reads the requests in force for a label. A request is left out if a retry of it has been replaced.
func ErasureRequestsFor(r Reader, space string, label Digest) ([]ErasureRequest, error) {
	list, err := InForceAt(r, space, label)
	if err != nil {
		return nil, err
	}
	replaced := func(id ErasureID) bool { return !slices.ContainsFunc(list, func(e InForce) bool { return e.ID == id }) }
	var requests []ErasureRequest
	for _, e := range list {
		op, _, err := OpAt(r, space, e.Dot)
		if err != nil {
			return nil, err
		}
		x, is := op.Body.(LabelErasure)
		if !is {
			return nil, &CorruptError{Key: InForceKey(space, label), Err: ErrPacked, Hint: RepairHint}
		}
		repeats, err := RepeatsOf(r, &op)
		if err != nil {
			return nil, err
		}
		q := ErasureRequest{Op: op, Body: x}
		for i := range repeats {
			q.retries = append(q.retries, repeats[i].Body.(LabelErasure).ID)
		}
		if !slices.ContainsFunc(q.retries, replaced) {
			requests = append(requests, q)
		}
	}
	return requests, noteSuccessors(r, space, requests)
}

// noteSuccessors fills in the successors of the requests in force for one label.
//
// A request names only those that it replaces directly. If a node has given up waiting for one in the middle of such a chain, an
// earlier one still looks as if it were in force. It must not erase what was written in knowledge of the chain's last request.
// A request has a later stamp than all that it replaces, so only a later one can be a successor.
func noteSuccessors(r Reader, space string, requests []ErasureRequest) error {
	if len(requests) < 2 {
		return nil
	}
	m, err := HeadAt(r, space, ErasureSession)
	if err != nil || m == nil || !m.HasHoles {
		return err
	}
	for i := range requests {
		for _, other := range requests {
			if other.Op.Stamp.Compare(requests[i].Op.Stamp) > 0 {
				requests[i].successors = append(requests[i].successors, other.Body.ID)
			}
		}
	}
	return nil
}

// KnownTo reports whether the author of an op that writes the label knew of the request, or of a possible successor.
func (q *ErasureRequest) KnownTo(op *Op) bool {
	_, knew, _ := LabelsOf(op.Body)
	return slices.ContainsFunc(knew.IDs, func(id ErasureID) bool {
		return id == q.Body.ID || slices.Contains(q.retries, id) || slices.Contains(q.successors, id)
	})
}

// coversAll reports whether writes is not empty and the request covers each of them.
func (q *ErasureRequest) coversAll(r Reader, writes []Op) (bool, error) {
	for i := range writes {
		if q.KnownTo(&writes[i]) {
			return false, nil
		}
		if covered, err := ErasureCovers(&q.Body, r, &writes[i]); !covered || err != nil {
			return false, err
		}
	}
	return len(writes) > 0, nil
}

// ErasureDue returns the first of the requests for one label that covers a session, or nil.
func ErasureDue(r Reader, space, session string, requests []ErasureRequest) (*ErasureRequest, error) {
	if len(requests) == 0 {
		return nil, nil
	}
	writes, err := LabelWrites(r, space, session, requests[0].Body.Label)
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
	return dueForSomeTurns(r, space, session, requests, writes)
}

// dueForSomeTurns returns a request that covers one of several writes of an asker's name. She has come back, so the request
// spares the session, but it still takes her earlier turns.
func dueForSomeTurns(r Reader, space, session string, requests []ErasureRequest, writes []Op) (*ErasureRequest, error) {
	if len(writes) < 2 {
		return nil, nil
	}
	m, err := HeadAt(r, space, session)
	if err != nil {
		return nil, err
	}
	if d, err := m.Departure(r, space, requests[0].Body.Label); d == nil || err != nil {
		return nil, err
	}
	for i := range requests {
		for j := range writes {
			if covered, err := requests[i].coversAll(r, writes[j:j+1]); err != nil {
				return nil, err
			} else if covered {
				return &requests[i], nil
			}
		}
	}
	return nil, nil
}

// AnyErasureDue is [ErasureDue] for all labels of the session.
func (m *Head) AnyErasureDue(r Reader, space, session string) (*ErasureRequest, error) {
	labels := m.LabelHashes()
	if m.Forgotten {
		late, err := lateLabelWrites(r, LatePrefix(space, session))
		if err != nil {
			return nil, err
		}
		for i := range late {
			labels = append(labels, LabelHashesOf(&late[i])...)
		}
	}
	for _, label := range labels {
		if due, err := dueFor(r, space, session, label); due != nil || err != nil {
			return due, err
		}
	}
	return nil, nil
}

// dueFor is [ErasureDue] for the requests in force for a label.
func dueFor(r Reader, space, session string, label Digest) (*ErasureRequest, error) {
	requests, err := ErasureRequestsFor(r, space, label)
	if err != nil {
		return nil, err
	}
	return ErasureDue(r, space, session, requests)
}

// LabelWrites reads the ops by which a session has a label. Of a forgotten session only late ops are left.
func LabelWrites(r Reader, space, session string, label Digest) (writes []Op, err error) {
	m, err := HeadAt(r, space, session)
	switch {
	case err != nil || m == nil:
		return nil, err
	case m.Forgotten:
		late, err := lateLabelWrites(r, LatePrefix(space, session))
		return slices.DeleteFunc(slices.Clone(late), func(op Op) bool { return !op.keepsLabel(label, late) }), err
	case m.Gone():
		return nil, nil
	}
	for _, v := range m.labelValues() {
		if !slices.Contains(v.hashes(), label) {
			continue
		}
		op, _, err := OutlineAt(r, space, v.Dot)
		if err != nil {
			return nil, err
		}
		writes = append(writes, op)
	}
	return writes, nil
}

// keepsLabel reports whether the op writes a label, and none of the other ops replaces that value.
func (op *Op) keepsLabel(hash Digest, others []Op) bool {
	labels, _, _ := LabelsOf(op.Body)
	for key, value := range labels {
		replaces := func(other Op) bool {
			x, relabels := other.Body.(Relabel)
			return relabels && other.Deps.Covers(op.Dot) && slices.Contains(RelabelledKeys(x), key) || BeatsDefault(&other, op, key)
		}
		if slices.Contains(Label{key, value}.hashes(), hash) && !slices.ContainsFunc(others, replaces) {
			return true
		}
	}
	return false
}

// lateLabelWrites reads the late ops below a prefix that may set or remove labels.
func lateLabelWrites(r Reader, prefix []byte) (writes []Op, err error) {
	for l, err := range EachLate(r, prefix, nil) {
		if err != nil {
			return nil, err
		}
		if l.Op == nil {
			continue
		}
		if _, _, labels := LabelsOf(l.Op.Body); labels {
			writes = append(writes, *l.Op)
		}
	}
	return writes, nil
}

// LabelHashesOf returns the hashes of the labels that the op writes.
func LabelHashesOf(op *Op) []Digest {
	labels, _, _ := LabelsOf(op.Body)
	return hashesOf(labels)
}

// Unerased reports whether a request for a label covers a session that is here and not erased yet.
func Unerased(r Reader, space string, label Digest) (bool, error) {
	requests, err := ErasureRequestsFor(r, space, label)
	if err == nil {
		requests, err = untilDatesChecked(r, space, label, requests)
	}
	if err != nil {
		return false, err
	}
	ids, err := SessionsToCheck(r, space, label, "", 0)
	if err != nil {
		return false, err
	}
	for _, id := range ids {
		if due, err := ErasureDue(r, space, id, requests); due != nil || err != nil {
			return due != nil, err
		}
	}
	return TurnsDue(r, space, label)
}
