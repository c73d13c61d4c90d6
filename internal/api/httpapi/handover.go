package httpapi

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
)

// headerBehind tells that the node does not have yet what the client saw elsewhere.
const headerBehind = "Causeway-Behind"

// handOver is how long a request waits for what its client saw at another node.
const handOver = 5 * time.Second

// fallShort notes and tells that the node lacks something that the client saw elsewhere.
func (v *visit) fallShort(w http.ResponseWriter) {
	v.gaps.Behind = true
	w.Header().Set(headerBehind, "true")
}

// compare is [api.catchUp] for requests that do not wait. A header that is no version is ignored.
func (a *api) compare(w http.ResponseWriter, r *http.Request, space, id string, stay *visit) {
	token := r.Header.Get(parse.HeaderVersion)
	if token == "" {
		return
	}
	last, err := session.ParseVersion(token)
	if err != nil {
		return
	}
	whole := false
	seen, err := a.expand(space, last)
	if err == nil {
		whole, err = a.svc.Covers(r.Context(), space, id, seen)
	}
	if !whole && (err == nil || errors.Is(err, session.ErrNoCheckpoint)) { // whoever reads the session reports a fault
		stay.fallShort(w)
	}
}

// catchUp waits until the node has what the client of a session saw elsewhere: the
// last [parse.HeaderVersion] that it was given, sent back.
func (a *api) catchUp(w http.ResponseWriter, r *http.Request, name string, stay *visit) error {
	token := r.Header.Get(parse.HeaderVersion)
	if token == "" || !strings.Contains(r.Pattern, "{session}") {
		return nil
	}
	space, id, err := parse.Target(r)
	if err != nil {
		return err
	}
	last, err := parse.Version(token, parse.HeaderVersion)
	if err != nil {
		return err
	}
	deadline := stay.patience()
	seen, err := a.await(r.Context(), space, last, deadline)
	if errors.Is(err, session.ErrNoCheckpoint) {
		stay.fallShort(w)
	}
	if err != nil {
		return nil // whoever reads the session reports a fault
	}
	if whole, err := a.svc.Covers(r.Context(), space, id, seen); whole || err != nil {
		return nil // the usual case needs no subscription and no timer
	}
	woken := lifecycle.NewBell()
	defer a.svc.Follow(space, id, woken.Ring)()
	patience := time.NewTimer(time.Until(deadline))
	defer patience.Stop()
	for {
		if whole, err := a.svc.Covers(r.Context(), space, id, seen); whole || err != nil {
			return nil // whoever reads the session reports a fault
		}
		select {
		case <-woken:
			if err := a.locate(r, name); err != nil {
				return err
			}
			id = r.PathValue("session")
		case <-patience.C:
			stay.fallShort(w)
			return nil
		case <-r.Context().Done():
			return r.Context().Err()
		}
	}
}
