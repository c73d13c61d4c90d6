package httpapi

import (
	"net/http"
	"slices"
	"strconv"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// The node keeps values that are too large for an op in files. This file has what the API adds: how large requests may
// be, and what they count against the memory of their client.

// takeLarge are the calls whose bodies may carry large values.
var takeLarge = []string{
	"open-session", "write-together", "compact-session", "import-session", "patch-context", "append-messages", "edit-message", "complete-tool",
}

// bodyLimit returns how large the body of a call may be.
func (a *api) bodyLimit(call string) int {
	if slices.Contains(takeLarge, call) {
		return a.largeBody()
	}
	return exchange.MaxBodyBytes
}

// largeBody returns how large a body with large values may be: as a file and the JSON around it, unless that is more
// than a client may hold. Such a body would be told to try again for ever.
func (a *api) largeBody() int {
	share := int64(a.budget.Size()) * 3 / 8 // a client alone has half of the budget
	return int(max(exchange.MaxBodyBytes, min(a.files.Largest()+exchange.MaxBodyBytes, share)))
}

// checkSizes refuses a message that is larger than a file may be.
func (a *api) checkSizes(do session.Action) error {
	check := func(at string, size, most int) error {
		if most = max(most, int(a.files.Largest())); size > most {
			return problem.New("message_too_large", "%s is %d bytes", at, size).At(at).WithLimit(most)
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
		size, at := parse.DraftBytes(&drafts[i]), "message"
		if size <= parse.MaxDraftBytes {
			continue
		}
		if len(drafts) > 1 {
			at = "messages[" + strconv.Itoa(i) + "]"
		}
		if err := check(at, size, parse.MaxDraftBytes); err != nil {
			return err
		}
	}
	return nil
}

// reserving has the large values that a read takes from files count against its client before they are read.
func reserving(w http.ResponseWriter, r *http.Request) *http.Request {
	hold := exchange.AccountOf(w).Hold
	if hold == nil {
		return r
	}
	return r.WithContext(service.WithReserver(r.Context(), func(n int) error { return hold.Stretch(pageCopies * n) }))
}

// What a page reserves from the node's memory budget.
const (
	// MaxPageBytes ends a page of messages or sessions early, or a quarter of the budget if that is less.
	MaxPageBytes = 16 << 20

	pageCopies = 2 // a page is in memory as messages and as JSON
	viewCopies = 4 // a view for a model is also parsed, and written in another form
)

// allowance bounds a page for the request that w answers; the page is in memory so many times.
func (a *api) allowance(w http.ResponseWriter, copies int) *session.Allowance {
	hold := exchange.AccountOf(w).Hold
	return &session.Allowance{
		Bytes:   min(MaxPageBytes, a.budget.Size()/4),
		Reserve: func(n int) error { return hold.Stretch(copies * n) },
	}
}
