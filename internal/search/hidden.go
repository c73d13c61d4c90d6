package search

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
)

// readerOf returns the reader that shows a session as clients see it.
func (r *running) readerOf(id string) (session.Reader, error) {
	if r.Hiding != nil {
		if hiding, err := r.Hiding(id); hiding != nil || err != nil {
			return hiding, err
		}
	}
	return r, nil
}

// hiddenMatches finds the matches in one session that [Space].Hiding hides. The search records still have their words, and
// they must not take the places of other hits. It reads nothing before the first match.
type hiddenMatches struct {
	space *Space
	id    string

	asked bool
	shown *listing.Transcript // nil if the session hides nothing
	err   error               // the first one
}

// has reports whether the message at a slot is hidden. After an error all are.
func (h *hiddenMatches) has(slot uint64) bool {
	if !h.asked && h.space.Hiding != nil {
		h.asked = true
		var hiding session.Reader
		hiding, h.err = h.space.Hiding(h.id)
		if hiding != nil {
			h.shown, h.err = listing.TranscriptOf(hiding, h.space.Source.Space, h.id)
		}
	}
	if h.shown == nil || h.err != nil {
		return h.err != nil
	}
	h.space.work += slotWork
	var m *session.Message
	m, _, h.err = h.shown.At(slot)
	return m == nil || h.err != nil || m.Redacted
}
