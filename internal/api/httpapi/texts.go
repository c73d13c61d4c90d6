package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// textAnswer answers an edit.
type textAnswer struct {
	Version    string             `json:"version"`
	Edits      []text.Edit        `json:"edits" doc:"to be made after yours: the others' since base, and what an undo does"`
	Durability service.Durability `json:"durability"`
	Degraded   bool               `json:"degraded,omitempty" doc:"core was asked for and could not be had in time"`
	Fallback   string             `json:"fallback,omitempty" doc:"why: core_timeout, core_unreachable, no_core, remote_timeout, region_away or one_region"`
}

// The types below only describe bodies.
type (
	textEditSchema struct {
		Pos int    `json:"pos" minimum:"0" doc:"in Unicode code points"`
		Del int    `json:"del,omitempty" minimum:"0" doc:"code points deleted at pos"`
		Ins string `json:"ins,omitempty" doc:"inserted at pos"`
	}
	textEditsSchema struct {
		Base  *string          `json:"base,omitempty" doc:"version that you saw; absent: the present one"`
		Edits []textEditSchema `json:"edits" minItems:"1" maxItems:"1024" doc:"each on the text that the one before left"`
	}
	textUndoSchema struct {
		Base *string `json:"base,omitempty" doc:"version that you saw; absent: the present one"`
	}
)

func (a *api) getText(w http.ResponseWriter, r *http.Request, space, id string) error {
	name := r.PathValue("name")
	if err := parse.CheckName(name, "name"); err != nil {
		return err
	}
	t, err := a.svc.Text(r.Context(), space, id, name)
	if err != nil {
		return err
	}
	if a.unchanged(w, r, &t.Version) {
		return nil
	}
	return exchange.Reply(w, http.StatusOK, &t)
}

func (a *api) editText(w http.ResponseWriter, r *http.Request) error {
	return a.writeText(w, r, parse.TextEdits)
}

func (a *api) undoText(w http.ResponseWriter, r *http.Request) error {
	return a.writeText(w, r, parse.TextUndo)
}

func (a *api) writeText(w http.ResponseWriter, r *http.Request, read func([]byte, string, parse.Expander) (session.EditText, error)) error {
	ans, err := a.write(w, r, func(b []byte, cmd *session.Command) (session.Action, error) {
		name := r.PathValue("name")
		if err := parse.CheckName(name, "name"); err != nil {
			return nil, err
		}
		return read(b, name, a.expander(r.Context(), cmd.Space))
	})
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	return exchange.Reply(w, status, &textAnswer{version, exchange.List(ans.Edits), ans.Durability, ans.Degraded, ans.Fallback})
}
