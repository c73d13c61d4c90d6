package httpapi

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/refusal"
)

// backup streams a copy of the node for as long as somebody takes it. What goes wrong on the
// way is told within the stream.
func (a *api) backup(w http.ResponseWriter, r *http.Request) error {
	if a.copies == nil {
		return fmt.Errorf("%w: this node makes no copies", refusal.ErrUnavailable)
	}
	q := newQuery(r)
	partial := q.oneOf("partial", "false", "true") == "true"
	if q.err != nil {
		return q.err
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Cache-Control", "no-store")
	out := &served{ResponseWriter: w, control: http.NewResponseController(w)}
	// The bound of a request's body would end its context, and the copy with that.
	if err := out.control.SetReadDeadline(time.Time{}); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	err := a.copies(r.Context(), out, partial)
	if errors.Is(err, refusal.ErrIncomplete) {
		return fmt.Errorf("%w; wait until it is ready, or ask for a partial backup", err)
	}
	if err != nil {
		a.log.Warn("backup failed", "error", err)
		panic(http.ErrAbortHandler) // the answer has begun: its end must not look like one
	}
	return nil
}

// verify checks a part of the stored data of one kind.
func (a *api) verify(w http.ResponseWriter, r *http.Request) error {
	if a.verifies == nil {
		return refusal.ErrNoKind
	}
	q := newQuery(r)
	ask := service.CheckAsk{Kind: r.PathValue("kind"), After: q.str("after"), Repair: q.oneOf("dry_run", "false", "true") != "true"}
	if q.err != nil {
		return q.err
	}
	checked, err := a.verifies(r.Context(), ask)
	if err != nil {
		return err
	}
	checked.Findings = list(checked.Findings)
	return reply(w, http.StatusOK, &checked)
}
