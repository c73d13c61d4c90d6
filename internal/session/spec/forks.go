package spec

import (
	"encoding/json"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
)

// OrphanedCopies returns the messages that a core node must redact, by their chains. A fork has copies of the messages of other
// chains, and each copy names its original. Once nodes have synced and swept, no copy of a redacted message is shown. chains has
// the ops of each chain, by its name.
//
// A copy may be the original of further copies, so these follow it. No other message is redacted for the sake of a copy.
func OrphanedCopies(chains map[string][]session.Op) (map[string][]string, error) {
	redacted := map[session.ItemID]bool{}
	originals := map[session.ItemID]session.ItemID{} // of the copies that are shown
	for name, ops := range chains {
		h, err := newHistory(ops)
		if err != nil {
			return nil, err
		}
		for _, m := range h.messages() {
			at := session.ItemID{Session: name, Message: m.ID}
			redacted[at] = h.isRedacted(m)
			if original, names := originalOf(m.put()); names && !redacted[at] && h.status() == Visible {
				originals[at] = original
			}
		}
	}
	orphans := map[string][]string{}
	for at, original := range originals {
		for range len(originals) { // originals may form a cycle
			if next, isCopy := originals[original]; isCopy {
				original = next
			}
		}
		if redacted[original] {
			orphans[at.Session] = append(orphans[at.Session], at.Message)
			slices.Sort(orphans[at.Session])
		}
	}
	return orphans, nil
}

func originalOf(put session.Put) (session.ItemID, bool) {
	var members map[string]any
	if json.Unmarshal(put.Metadata, &members) != nil {
		return session.ItemID{}, false
	}
	id, _ := members[session.OriginalMember].(string)
	return session.ParseItemID(id)
}
