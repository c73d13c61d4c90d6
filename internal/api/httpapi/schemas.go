package httpapi

import (
	"net/http"
	"reflect"
	"time"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/said"
	"github.com/causeway-sync/causeway/internal/session/views"
)

func (a *api) serveOpenAPI(w http.ResponseWriter, _ *http.Request) error {
	exchange.Send(w, http.StatusOK, "application/vnd.oai.openapi+json;version=3.1", a.describe().JSON)
	return nil
}

func (a *api) serveDocs(w http.ResponseWriter, _ *http.Request) error {
	w.Header().Set("Content-Security-Policy", route.PagePolicy())
	exchange.Send(w, http.StatusOK, "text/html; charset=utf-8", a.describe().HTML)
	return nil
}

// The types below only describe bodies; package parse reads them.
type (
	openSchema struct {
		ID      string            `json:"id,omitempty" doc:"made up if absent; from the idempotency key if there is one"`
		Order   string            `json:"order,omitempty" enum:"turns,chat"`
		TTL     string            `json:"ttl,omitempty" doc:"idle time after which the session expires, like 30m"`
		Context map[string]any    `json:"context,omitempty"`
		Labels  map[string]string `json:"labels,omitempty"`
	}
	repairSchema struct {
		Version string `json:"version" doc:"of the other node's digest"`
		Digest  string `json:"digest" doc:"of the other node"`
		Order   string `json:"order,omitempty" doc:"of the other node"`
	}
	expirySchema struct {
		In    string    `json:"in,omitempty" doc:"from now on, like 30m"`
		At    time.Time `json:"at,omitzero"`
		Never bool      `json:"never,omitempty"`
	}
	moveSchema struct {
		To string `json:"to" enum:"active,paused,ended,reopened"`
	}
	messageSchema struct {
		ID         string  `json:"id,omitempty"`
		Role       string  `json:"role" doc:"at most 64 bytes"`
		Content    any     `json:"content,omitempty" doc:"any JSON; may be absent beside tool_calls"`
		Name       string  `json:"name,omitempty"`
		ToolCalls  any     `json:"tool_calls,omitempty" doc:"any JSON"`
		ToolCallID string  `json:"tool_call_id,omitempty"`
		Parent     *string `json:"parent,omitempty" doc:"message id; empty for the root; absent: the last message"`
		Metadata   any     `json:"metadata,omitempty" doc:"any JSON"`
	}
	batchSchema struct {
		Messages []messageSchema `json:"messages" minItems:"1" maxItems:"10000"`
	}
	editSchema struct {
		Content  any  `json:"content,omitempty" doc:"any JSON; required without pinned"`
		Metadata any  `json:"metadata,omitempty" doc:"any JSON; absent: stays as it is"`
		Pinned   bool `json:"pinned,omitempty" doc:"alone in the body: sets or removes metadata.pinned, which keeps the message in a model's history"`
	}
	adjustmentSchema struct {
		Op    string `json:"op" enum:"add,insert,remove"`
		Path  string `json:"path" doc:"JSON pointer"`
		By    int64  `json:"by,omitempty" doc:"with add"`
		Value any    `json:"value,omitempty" doc:"with insert and remove: any JSON"`
	}
	adjustSchema struct {
		Ops []adjustmentSchema `json:"ops" minItems:"1" maxItems:"1024"`
	}
)

// schemaNames are the names under components/schemas.
var schemaNames = map[reflect.Type]string{
	reflect.TypeFor[region.Status]():    "RegionStatus",
	reflect.TypeFor[region.Lag]():       "RegionLag",
	reflect.TypeFor[region.Address]():   "RegionAddress",
	reflect.TypeFor[openSchema]():       "NewSession",
	reflect.TypeFor[spaceSearch]():      "SpaceSearch",
	reflect.TypeFor[spaceMatches]():     "SpaceMatches",
	reflect.TypeFor[spaceMatch]():       "SpaceMatch",
	reflect.TypeFor[sinceSchema]():      "Since",
	reflect.TypeFor[repairSchema]():     "OtherDigest",
	reflect.TypeFor[moveSchema]():       "Move",
	reflect.TypeFor[expirySchema]():     "Expiry",
	reflect.TypeFor[service.File]():     "File",
	reflect.TypeFor[filesAnswer]():      "Files",
	reflect.TypeFor[togetherSchema]():   "Writes",
	reflect.TypeFor[writeSchema]():      "Write",
	reflect.TypeFor[togetherAnswer]():   "Together",
	reflect.TypeFor[writtenAnswer]():    "Written",
	reflect.TypeFor[messageSchema]():    "NewMessage",
	reflect.TypeFor[batchSchema]():      "NewMessages",
	reflect.TypeFor[editSchema]():       "Edit",
	reflect.TypeFor[adjustmentSchema](): "ContextOp",
	reflect.TypeFor[adjustSchema]():     "ContextOps",
	reflect.TypeFor[documentAnswer]():   "SessionAnswer",
	reflect.TypeFor[session.Document](): "Session",
	reflect.TypeFor[messageAnswer]():    "MessageAnswer",
	reflect.TypeFor[batchAnswer]():      "MessagesAnswer",
	reflect.TypeFor[eraseLabelSchema](): "LabelToErase",
	reflect.TypeFor[eraseLabelAnswer](): "LabelErased",
	reflect.TypeFor[eraseAnswer]():      "Erased",
	reflect.TypeFor[prefetchAnswer]():   "Prefetched",
	reflect.TypeFor[textEditSchema]():   "NewTextEdit",
	reflect.TypeFor[text.Edit]():        "TextEdit",
	reflect.TypeFor[textEditsSchema]():  "TextEdits",
	reflect.TypeFor[textAnswer]():       "TextAnswer",
	reflect.TypeFor[signalSchema]():     "Signal",
	reflect.TypeFor[signalAnswer]():     "SignalAnswer",
	reflect.TypeFor[session.Text]():     "Text",
	reflect.TypeFor[claimSchema]():      "NewToolClaim",
	reflect.TypeFor[completeSchema]():   "ToolOutcome",
	reflect.TypeFor[toolAnswer]():       "ToolAnswer",
	reflect.TypeFor[views.Tool]():       "Tool",
	reflect.TypeFor[session.OpenCall](): "OpenToolCall",
	reflect.TypeFor[openTools]():        "OpenToolCalls",
	reflect.TypeFor[sessionsPage]():     "SessionsPage",
	reflect.TypeFor[messagesPage]():     "MessagesPage",
	reflect.TypeFor[said.Message]():     "SaidMessage",
	reflect.TypeFor[said.Answer]():      "SaidAnswer",
	reflect.TypeFor[modelapi.Piece]():   "SaidPiece",
	reflect.TypeFor[changesPage]():      "ChangesPage",
	reflect.TypeFor[spacesPage]():       "Spaces",
	reflect.TypeFor[healthAnswer]():     "Health",
}
