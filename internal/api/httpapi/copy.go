package httpapi

import (
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// The types below only describe bodies.
type (
	importSchema struct {
		Session  *parse.OpeningSchema   `json:"session,omitempty" doc:"opens the session if there is none"`
		Messages []importedSchema       `json:"messages,omitempty" maxItems:"256"`
		Changes  []session.CopiedChange `json:"changes,omitempty" maxItems:"1024" doc:"those about one thing come in one call"`
		Updated  *time.Time             `json:"updated_at,omitempty"`
		Text     *importedTextSchema    `json:"text,omitempty" doc:"edits of a text; nothing else goes with it"`
	}
	importedSchema struct {
		Message messageSchema         `json:"message" doc:"the id and the parent may be those that a node gave elsewhere"`
		Record  session.MessageRecord `json:"record"`
		Edited  bool                  `json:"edited,omitempty" doc:"an edit comes too: other content under the id is no fault"`
	}
	importedTextSchema struct {
		session.Said
		textEditsSchema
		Name string `json:"name"`
	}
	importAnswer struct {
		session.Imported
		Version string `json:"version"`
	}
)

func (a *api) copySession(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	limit, after := q.Limit(), q.String("after")
	ctx, origins := service.WithCopyLabel(r.Context(), readErasureQuery(q).Label), q.Flag("origins")
	if after != "" && parse.CheckName(after, "after") != nil {
		q.Fail("after", "next of the part before")
	}
	if q.Err != nil {
		return q.Err
	}
	part, err := a.svc.Copy(ctx, space, id, after, limit)
	if err != nil {
		return badPage(err)
	}
	if origins {
		addOrigins(&part)
	}
	return exchange.Reply(w, http.StatusOK, &part)
}

func (a *api) importSession(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, func(b []byte, cmd *session.Command) (session.Action, error) {
		return parse.Import(b, cmd, a.expander(r.Context(), cmd.Space))
	})
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	out := importAnswer{Version: version}
	if ans.Imported != nil {
		out.Imported = *ans.Imported
	}
	return exchange.Reply(w, status, &out)
}
