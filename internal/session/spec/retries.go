package spec

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// A node never carries out a request again whose idempotency key it knows, whatever was removed since. It compares the
// request with the stored one only while all of that is there. Otherwise its answer would confirm a guess of what is gone.

// Verdict is what a node does with a request under an idempotency key, if the request states no age.
type Verdict string

// The verdicts.
const (
	CarriedOut Verdict = "carried out" // the key is unused
	Compared   Verdict = "compared"    // the same request gets its first answer, and any other one is refused
	Replayed   Verdict = "replayed"    // any request of the same kind gets the first answer, without what was removed
	Refused    Verdict = "refused"     // a clearing has taken the write, and a new write must not pass for its retry
)

// VerdictOn returns the verdict on a request to add messages, values or text, at a node that has these ops.
func VerdictOn(ops []session.Op, key string) (Verdict, error) {
	h, err := newHistory(ops)
	if err != nil {
		return "", err
	}
	list := h.messages()
	keyed := where(h, func(o *op, _ session.Body) bool { return o.Key == key })
	lost := slices.ContainsFunc(keyed, func(o *op) bool { return h.isTaken(o, list) })
	// A new history is a clearing too, but it may keep messages.
	keepNothing := where(h.clearings(), func(_ *op, x session.Remove) bool { return x.Scope != session.AllReplaced })
	switch {
	case len(keyed) == 0:
		return CarriedOut, nil
	case keepNothing.saw(keyed...) || lost && h.clearings().saw(keyed...):
		return Refused, nil
	case lost:
		return Replayed, nil
	}
	return Compared, nil
}

// OutlastingRetries returns the ids of the messages that a core node must remove or redact by an op of its own. The node has
// the ops applied, and has given up waiting for the ops lost. A removal that had seen only a lost try of a message cannot take the
// retries. But it names the message, which is enough if the id follows from the idempotency key.
func OutlastingRetries(applied, lost []session.Op) (ids []string, _ error) {
	h, err := newHistory(applied)
	if err != nil {
		return nil, err
	}
	missing, err := newHistory(lost)
	if err != nil {
		return nil, err
	}
	for _, m := range h.messages() {
		naming := where(h, func(_ *op, x session.Remove) bool { return !x.Settles && slices.Contains(x.Messages, m.ID) })
		if !h.isRedacted(m) {
			naming = append(naming, where(h, func(_ *op, x session.Redact) bool { return x.Message == m.ID })...)
		}
		mayBeOtherWrite := slices.ContainsFunc(m.puts, func(put *op) bool {
			id := put.Body.(session.Put).ID
			return id != "" && put.Key != "message:"+id || put.saw(naming...) || !naming.saw(missing.tries(put)...)
		})
		if !mayBeOtherWrite {
			ids = append(ids, m.ID)
		}
	}
	return ids, nil
}
