package spec

import (
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Gone returns the ops whose content must leave every disk, because an erasure, a removal or a redaction has taken it.
// What the reuse of an expired name has removed may stay until retention frees it.
func Gone(ops []session.Op) (gone []vclock.Dot, _ error) {
	h, err := newHistory(ops)
	if err != nil {
		return nil, err
	}
	list, isErased := h.messages(), h.status() == Erased
	for _, o := range h {
		if (isErased || h.isTaken(o, list)) && !h.mayOutlastErasure(o) {
			gone = append(gone, o.Dot)
		}
	}
	return gone, nil
}

// isTaken reports whether a removal or a redaction has taken the content of an op. list is the session's messages.
func (h history) isTaken(o *op, list messages) bool {
	if _, puts := o.Body.(session.Put); puts {
		m := list.find(session.MessageID(&o.Op))
		return m == nil || !slices.Contains(m.puts, o) || h.isRedacted(m)
	}
	if x, edits := o.Body.(session.Edit); edits {
		if m := list.find(x.Message); m != nil && o.saw(m.puts...) {
			return h.isRedacted(m)
		}
		// Its message is removed, or only missing.
		return o.saw(where(h, func(put *op, _ session.Put) bool { return session.MessageID(&put.Op) == x.Message })...)
	}
	if x, completes := o.Body.(session.Complete); completes {
		isItsClaim := func(claim *op) bool { return claim.Dot == x.Claim }
		at := slices.IndexFunc(h.claims(), isItsClaim)
		if at < 0 {
			return slices.ContainsFunc(all[session.Claim](h), isItsClaim)
		}
		return h.showClaim(h.claims()[at]).Result == "null"
	}
	if _, claims := o.Body.(session.Claim); claims {
		return !slices.Contains(h.claims(), o)
	}
	_, editsText := o.Body.(session.TextEdit)
	return (editsText || len(pathsOf(o.Body)) > 0) && h.isCleared(o)
}
