package httpapi

import (
	"errors"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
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

		OtherSpaces []string `json:"other_spaces,omitempty" doc:"that still have the label at this node, and that the token may see"`
	}
)

// patchLabels sets and removes labels.
func (a *api) patchLabels(w http.ResponseWriter, r *http.Request) error {
	return a.changing(func(body []byte, _ *session.Command) (session.Action, error) {
		do, err := parse.Labels(body)
		if err != nil {
			return nil, err
		}
		return withSeen(do, r.URL.Query().Get("seen"), "seen")
	})(w, r)
}

// withSeen gives a change of labels the version that its client had read. version may be empty, and field says where it was given.
func withSeen(do session.Action, version, field string) (session.Action, error) {
	if version == "" {
		return do, nil
	}
	patch, ok := do.(session.PatchLabels)
	if !ok {
		return nil, problem.New("invalid_body", "seen goes with labels").At(field)
	}
	patch.Seen.Version = version
	_, err := parse.Version(version, field)
	return patch, err
}

// addLabels gives a session the labels that it has never had. Clients call it at each opening, and mostly nothing is new.
// The call is then a read: it takes no right to change labels and no quota, and the session stays as it is.
func (a *api) addLabels(w http.ResponseWriter, r *http.Request) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	cmd, level, err := a.command(r, body)
	if err != nil {
		return err
	}
	labels, err := parse.LabelsToAdd(body)
	if err != nil {
		return err
	}
	r = r.WithContext(service.WithMarks(r.Context(), service.PagePatience)) // a missing large value must not fail an opening
	fresh, err := a.svc.NewLabels(r.Context(), cmd.Space, cmd.Session, labels)
	if err != nil {
		return err
	}
	if len(fresh) == 0 && cmd.IfMatch == nil {
		doc, err := a.svc.Session(r.Context(), cmd.Space, cmd.Session)
		if err != nil {
			return err
		}
		a.shorten(cmd.Space, cmd.Session, &doc.Version)
		setETag(w, documentTag(&doc, doc.Version))
		return exchange.Reply(w, http.StatusOK, documentAnswer{Document: doc, Durability: service.Local})
	}
	r, leave, err := a.admitted(w, r)
	defer leave()
	if err != nil {
		return err
	}
	cmd.Do = session.AddingLabels(fresh) // the write checks again, because a removal may come in between
	ans, err := a.carryOut(r, cmd, level)
	if err != nil {
		return err
	}
	return replyDocument(w, &ans, http.StatusOK)
}

func (a *api) eraseLabel(w http.ResponseWriter, r *http.Request) error {
	var do session.EraseLabel
	ans, err := a.write(w, r, func(body []byte, cmd *session.Command) (session.Action, error) {
		action, err := parse.EraseLabel(body, cmd)
		do, _ = action.(session.EraseLabel)
		return action, err
	})
	if err != nil {
		return err
	}
	if ans.Request.IsZero() {
		return errors.New("want the request in the answer to an erasure by label, have none")
	}
	access.DetailsOf(r.Context()).Erasure = ans.Request.String()
	others, err := a.otherSpaces(r, do.Label)
	if err != nil {
		return err
	}
	version, status := writeStatus(w, &ans, http.StatusOK)
	return exchange.Reply(w, status, &eraseLabelAnswer{ID: ans.Request.String(), Space: r.PathValue("space"), Sessions: ans.Erased,
		Shared: ans.Shared, Version: version, Durability: ans.Durability, Degraded: ans.Degraded, Fallback: ans.Fallback, Waits: ans.Waits,
		OtherSpaces: others})
}
