package feed

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session/views"
)

// Change is one change as a sink gets it.
type Change struct {
	ID      string // the same whenever this change is sent, and different for any other change
	Session string // the changes of one session keep their order
	JSON    []byte // the change as the API has it, with the fields id and space added

	op, kind string
	version  string   // the position after this change
	awaited  *awaited // nil unless the change has placeholders

	marksWaiting bool          // the change sets or removes a waiting label
	announces    *announcement // nil unless this is a [notice]
}

// readChange prepares a change from the API for the sinks.
func readChange(space string, raw []byte) (Change, error) {
	var c struct {
		Type    string                     `json:"type"`
		Session string                     `json:"session"`
		Op      string                     `json:"op"`
		Version string                     `json:"version"`
		At      time.Time                  `json:"at"`
		Missing []string                   `json:"missing_files"`
		Labels  map[string]json.RawMessage `json:"labels"`
	}
	if err := json.Unmarshal(raw, &c); err != nil {
		return Change{}, fmt.Errorf("read a change: %w", err)
	}
	if c.Op == "" || c.Version == "" {
		return Change{}, fmt.Errorf("read a change: op or version is missing in %.100q", raw)
	}
	// Ops are counted per space, so the id needs the space. The name of an op has a random part, which tells
	// clusters apart. The time also tells apart clusters that were cloned from one disk image.
	id := digest(space, c.Op, c.At.UTC().Format(time.RFC3339Nano))
	if c.Type == views.ChangeArrived { // it has the op of the incomplete change, and must not count as a repeat of that
		id = digest(id, c.Type)
	}
	added, err := json.Marshal(map[string]string{"id": id, "space": space})
	if err != nil {
		return Change{}, fmt.Errorf("read a change: %w", err)
	}
	// The two objects are joined as text, so that the API's fields stay byte for byte as they are.
	joined := slices.Concat(added[:len(added)-1], []byte(","), bytes.TrimSpace(raw)[1:])
	change := Change{ID: id, Session: c.Session, JSON: joined, op: c.Op, kind: c.Type, version: c.Version, marksWaiting: hasWaitingLabel(c.Labels)}
	if len(c.Missing) > 0 {
		if change.awaited, err = awaitedOf(raw); err != nil {
			return Change{}, fmt.Errorf("read a change: %w", err)
		}
	}
	return change, nil
}

// digest returns 32 hex digits that identify a list of strings. Receivers store these ids, so the result must never change.
func digest(parts ...string) string {
	var text []byte
	for _, p := range parts {
		text = fmt.Appendf(text, "%d:%s", len(p), p)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

// describe names a batch in an error.
func describe(batch []Change) string {
	c := batch[0]
	first := fmt.Sprintf("change %s of session %q (%d bytes)", c.op, c.Session, len(c.JSON))
	if len(batch) == 1 {
		return first
	}
	return fmt.Sprintf("%d changes, beginning with %s", len(batch), first)
}
