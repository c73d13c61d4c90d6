package httpapi

import (
	"errors"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
)

type (
	eraseLabelSchema struct {
		Label string `json:"label" doc:"key=value"`
		Max   uint64 `json:"max_sessions,omitempty" doc:"erase nothing if more sessions have the label now"`
	}
	eraseLabelAnswer struct {
		ID         string             `json:"id" doc:"names the request in its report"`
		Space      string             `json:"space"`
		Sessions   uint64             `json:"sessions" doc:"how many sessions had the label at this node"`
		Shared     uint64             `json:"shared_sessions,omitempty" doc:"how many of these other askers keep; they lose only the person's turns"`
		Version    string             `json:"version"`
		Durability service.Durability `json:"durability" doc:"of the request"`
		Degraded   bool               `json:"degraded,omitempty"`
		Fallback   string             `json:"fallback,omitempty"`
		Waits      string             `json:"waits,omitempty" doc:"why these sessions are erased later; absent: they are erased"`
	}
)

func (a *api) eraseLabel(w http.ResponseWriter, r *http.Request) error {
	ans, err := a.write(w, r, parse.EraseLabel)
	if err != nil {
		return err
	}
	if ans.Request.IsZero() {
		return errors.New("want the request in the answer to an erasure by label, have none")
	}
	access.DetailsOf(r.Context()).Erasure = ans.Request.String()
	version, status := writeStatus(w, &ans, http.StatusOK)
	return exchange.Reply(w, status, &eraseLabelAnswer{ID: ans.Request.String(), Space: r.PathValue("space"), Sessions: ans.Erased,
		Shared: ans.Shared, Version: version, Durability: ans.Durability, Degraded: ans.Degraded, Fallback: ans.Fallback, Waits: ans.Waits})
}
