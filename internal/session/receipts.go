package session

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/causeway-sync/causeway/vclock"
)

// A [Departure] ends with a receipt for each asker who leaves. Her names are gone from the labels then, so the receipt is what
// connects a turn that arrives later with the request. A receipt has the form of a request for a label that no session can have.
// So it outlasts the session, and nodes of every release index it, compact their stores for it and report on it.

// ReceiptLabel stands for one asker of one session in a receipt, and in a note of the kind [DueTurns].
func ReceiptLabel(session, tag string) Digest {
	return LabelHash(fmt.Sprintf("departure %x %x", session, tag)) // a label has a "="
}

// Receipts are the latest receipts for one asker of one session. There are several if nodes wrote them concurrently.
type Receipts []LabelErasure

// ReceiptsAt reads the receipts with a [ReceiptLabel].
func ReceiptsAt(r Reader, space string, label Digest) (receipts Receipts, _ error) {
	requests, err := ErasureRequestsFor(r, space, label)
	for i := range requests {
		receipts = append(receipts, requests[i].Body)
	}
	return receipts, err
}

// For returns the receipts that a request has caused.
func (rs Receipts) For(q *ErasureRequest) Receipts {
	other := func(x LabelErasure) bool { return x.Cause != q.Body.ID && !slices.Contains(q.retries, x.Cause) }
	return slices.DeleteFunc(slices.Clone(rs), other)
}

// Next returns the receipt that replaces these, after a request has taken turns up to the op last. The caller gives it an id.
func (rs Receipts) Next(q *ErasureRequest, session, tag string, last vclock.Dot) LabelErasure {
	x := LabelErasure{Key: q.Body.Key, Label: ReceiptLabel(session, tag), At: q.Body.At, Departed: session, Cause: q.Body.ID}
	for _, earlier := range rs.For(q) {
		x.Held = x.Held.Merge(earlier.Held)
	}
	if x.Held.IsEmpty() {
		x.Held = vclock.Of(last)
	}
	return x
}

// SeenBy reports whether the author of an op had seen the end of a departure.
func (rs Receipts) SeenBy(r Reader, op *Op) (bool, error) {
	if len(rs) == 0 {
		return false, nil
	}
	seen, err := allSeenBy(r, *op)
	return slices.ContainsFunc(rs, func(x LabelErasure) bool { return slices.ContainsFunc(DotsOf(x.Held), seen.Covers) }), err
}

// allSeenBy is [SeenBy] for an op that may have a Base.
func allSeenBy(r Reader, op Op) (vclock.Vector, error) {
	if err := Widen(r, &op); err != nil {
		return vclock.Vector{}, err
	}
	return SeenBy(r, &op)
}

// Requests returns the requests that are now in force for the labels by which the asker was erased.
func (rs Receipts) Requests(r Reader, space string) (requests []ErasureRequest, _ error) {
	var labels []Digest
	all := NamedKey(space, ErasureSession, recInForce, "")
	for _, x := range rs {
		for e, err := range r.Scan(slices.Concat(all, x.Cause[:len(x.Cause)/2]), nil, false) {
			if err != nil {
				return nil, fmt.Errorf("find the request of a receipt: %w", err)
			}
			if len(e.Key) != len(all)+LabelBytes {
				return nil, &CorruptError{Key: e.Key, Err: ErrPacked, Hint: RepairHint}
			}
			if label := Digest(e.Key[len(all):]); !slices.Contains(labels, label) {
				labels = append(labels, label)
			}
		}
	}
	for _, label := range labels {
		more, err := ErasureRequestsFor(r, space, label)
		if err != nil {
			return nil, err
		}
		requests = append(requests, more...)
	}
	return requests, nil
}

// NoteLateTurn leaves a note if a message belongs to an asker who has departed, and its author had not seen that.
func NoteLateTurn(tx Tx, op *Op, metadata []byte) error {
	if !bytes.Contains(metadata, []byte(`"`+AskerMember+`"`)) {
		return nil
	}
	label := ReceiptLabel(op.Session, AskerOf(metadata))
	receipts, err := ReceiptsAt(tx, op.Space, label)
	if len(receipts) == 0 && err == nil {
		return nil
	}
	seen := false
	if err == nil {
		seen, err = receipts.SeenBy(tx, op)
	}
	if seen || err != nil && !errors.Is(err, ErrCorrupt) { // whoever settles the note has the record repaired
		return err
	}
	return tx.Put(DueKey(op.Space, DueTurns, label, op.Session), nil)
}

// TurnsDue reports whether the node has yet to check late turns of a person who was erased by a label.
func TurnsDue(r Reader, space string, label Digest) (bool, error) {
	prefix := append(DuePrefix(space), DueTurns)
	for e, err := range r.Scan(prefix, nil, false) {
		if err != nil {
			return false, fmt.Errorf("scan due turns: %w", err)
		}
		if len(e.Key) <= len(prefix)+LabelBytes {
			return false, &CorruptError{Key: e.Key, Err: ErrPacked, Hint: RepairHint}
		}
		receipts, err := ReceiptsAt(r, space, Digest(e.Key[len(prefix):]))
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(receipts, func(x LabelErasure) bool { return x.Cause.isFor(label) }) {
			return true, nil
		}
	}
	return false, nil
}

// CoversTurn reports whether the request covers a message of its person in a shared session. receipts are hers, and names are
// the ops by which the session has the request's label. The request spares the message if she had come back:
//
//   - Its author had seen her departure.
//   - It was written after the request, and a write of her name that the request spares has seen it.
//   - The request would spare a label that was written with the message, in ignorance of the request.
func (q *ErasureRequest) CoversTurn(r Reader, turn *Op, receipts Receipts, names []Op) (bool, error) {
	if seen, err := receipts.For(q).SeenBy(r, turn); seen || err != nil {
		return false, err
	}
	for i := 0; i < len(names) && turn.Stamp.Compare(q.Body.At) > 0; i++ {
		covered, err := q.coversAll(r, names[i:i+1])
		if err != nil {
			return false, err
		}
		if covered {
			continue
		}
		if seen, err := allSeenBy(r, names[i]); seen.Covers(turn.Dot) || err != nil {
			return false, err
		}
	}
	asLabel := *turn
	asLabel.Body = Relabel{Knew: KnownErasures{Listed: true}}
	return ErasureCovers(&q.Body, r, &asLabel)
}
