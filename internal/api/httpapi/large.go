package httpapi

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// The node keeps values that are too large for an op in files. This file has what the API adds: how large requests may
// be, and what they count against the memory of their client.

// largeCopies is how often a large value is in memory beside the body: without its whitespace, in the answer, and as
// the answer's JSON.
const largeCopies = 3

// takeLarge are the calls whose bodies may carry large values.
var takeLarge = []string{
	"open-session", "write-together", "import-session", "patch-context", "append-messages", "edit-message", "complete-tool",
}

// bodyLimit returns how large the body of a call may be.
func (a *api) bodyLimit(call string) int {
	if slices.Contains(takeLarge, call) {
		return a.largeBody()
	}
	return MaxBodyBytes
}

// largeBody returns how large a body with large values may be: as a file and the JSON around it, unless that is more
// than a client may hold. Such a body would be told to try again for ever.
func (a *api) largeBody() int {
	share := int64(a.budget.Size()) * 3 / 8 // a client alone has half of the budget
	return int(max(MaxBodyBytes, min(a.files.Largest()+MaxBodyBytes, share)))
}

// checkSizes refuses a message that is larger than a file may be.
func (a *api) checkSizes(do session.Action) error {
	check := func(at string, size, most int) error {
		if most = max(most, int(a.files.Largest())); size > most {
			return problem("message_too_large", "%s is %d bytes", at, size).at(at).limit(most)
		}
		return nil
	}
	var drafts []session.Draft
	if edit, ok := do.(session.EditMessage); ok {
		return check("message", len(edit.Content)+len(edit.Metadata), session.MaxMessageBytes)
	}
	if add, ok := do.(session.Append); ok {
		drafts = add.Messages
	}
	if imported, ok := do.(session.Import); ok {
		for i := range imported.Messages {
			drafts = append(drafts, imported.Messages[i].Draft)
		}
	}
	for i := range drafts {
		size, at := draftBytes(&drafts[i]), "message"
		if size <= maxDraftBytes {
			continue
		}
		if len(drafts) > 1 {
			at = "messages[" + strconv.Itoa(i) + "]"
		}
		if err := check(at, size, maxDraftBytes); err != nil {
			return err
		}
	}
	return nil
}

// reserving has the large values that a read takes from files count against its client before they are read.
func reserving(w http.ResponseWriter, r *http.Request) *http.Request {
	hold := accountOf(w).hold
	if hold == nil {
		return r
	}
	return r.WithContext(service.WithReserver(r.Context(), func(n int) error { return hold.Stretch(pageCopies * n) }))
}
