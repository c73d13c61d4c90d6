package httpapi

import (
	"fmt"
	"net/http"

	"github.com/causeway-sync/causeway/internal/service/refusal"
)

// compact removes erased bytes from the node's disk now.
func (a *api) compact(w http.ResponseWriter, r *http.Request) error {
	if a.compacts == nil {
		return fmt.Errorf("%w: this node has no store to compact", refusal.ErrUnavailable)
	}
	q := newQuery(r)
	id := q.str("compaction")
	if q.err != nil {
		return q.err
	}
	done, err := a.compacts(r.Context(), id)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &done)
}
