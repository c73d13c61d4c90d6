package httpapi

import (
	"encoding/hex"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

func (a *api) eraserRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: route.SpacePath + "/erasures/preview", Name: "preview-erasure",
			Summary: "Count what the erasure of a label or a session would remove",
			Query:   []string{"session", "label"}, Answer: service.ErasurePreview{}, Status: 200, Scope: access.ToEnter, Serve: a.erasing(a.previewErasure)},
		{Method: http.MethodPost, Path: route.SpacePath + "/erasures/{erasure}/undo", Name: "undo-erasure",
			Summary: "List the sessions that may be restored to undo an erasure; causeway unerase calls it",
			Answer:  service.Undoing{}, Status: 200, Scope: access.ToAdmin, Serve: a.erasing(a.undoErasure)},
		{Method: http.MethodPost, Path: "/v1/erasures", Name: "erase-everywhere",
			Summary: "Erase all sessions with a label in all spaces and regions, also those that arrive later",
			Query:   []string{route.DryRun, "permitted"}, Body: eraseLabelSchema{}, Answer: service.ErasedEverywhere{}, Status: 200, Scope: access.ToErase,
			Serve: a.erasing(a.eraseEverywhere), Preview: a.erasing(a.previewEverywhere)},
		{Method: http.MethodGet, Path: "/v1/erasures", Name: "report-label",
			Summary: "Show how far the erasure of a label is in the whole cluster; see docs/secure/erasure.md",
			Query:   []string{"label", "label_hash", "permitted"}, Answer: service.LabelReport{}, Status: 200, Scope: access.ToErase,
			Serve: a.erasing(a.reportLabel)},
		{Method: http.MethodGet, Path: "/v1/erasures/labels", Name: "list-erased-labels",
			Summary: "List the labels that were last to be erased in any space, by key and hash",
			Query:   []string{"limit", "permitted"}, Answer: service.ErasedLabels{}, Status: 200, Scope: access.ToErase,
			Serve: a.erasing(a.listErasedLabels)},
	}
}

// erasing serves a call that needs the node's [service.Eraser].
func (a *api) erasing(answer func(http.ResponseWriter, *http.Request) (any, error)) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		if a.eraser == nil {
			return problem.New("not_found", "this node does not report on erasures")
		}
		told, err := answer(w, r)
		if err != nil {
			return err
		}
		w.Header().Set("Cache-Control", "no-store")
		return exchange.Reply(w, http.StatusOK, told)
	}
}

func (a *api) preview(r *http.Request, q service.ErasureQuery) (_ any, err error) {
	if q.Space, _, err = parse.Target(r); err != nil {
		return nil, err
	}
	p, err := a.eraser.PreviewErasure(r.Context(), q)
	if err == nil && q.Label != "" {
		p.OtherSpaces, err = a.otherSpaces(r, q.Label)
	}
	return p, err
}

// otherSpaces lists the spaces that have a label, without the space of the request.
func (a *api) otherSpaces(r *http.Request, label string) ([]string, error) {
	if a.eraser == nil {
		return nil, nil
	}
	found, err := a.eraser.FindLabel(r.Context(), service.LabelQuery{Label: label})
	return slices.DeleteFunc(found.Spaces, func(space string) bool { return space == r.PathValue("space") }), err
}

func (a *api) previewErasure(_ http.ResponseWriter, r *http.Request) (any, error) {
	q := parse.NewQuery(r)
	eq := readErasureQuery(q)
	if eq.Label == "" && eq.Session == "" {
		q.Fail("label", "key=value, or a session")
	}
	if q.Err != nil {
		return nil, q.Err
	}
	return a.preview(r, eq)
}

func (a *api) previewSession(_ http.ResponseWriter, r *http.Request) (any, error) {
	if exact := r.PathValue(exactName); exact != "" {
		return a.preview(r, service.ErasureQuery{Session: exact})
	}
	return a.preview(r, service.ErasureQuery{Session: called(r)})
}

func (a *api) previewLabel(w http.ResponseWriter, r *http.Request) (any, error) {
	do, _, err := readLabelToErase(w, r)
	if err != nil {
		return nil, err
	}
	return a.preview(r, service.ErasureQuery{Label: do.Label})
}

func (a *api) previewEverywhere(w http.ResponseWriter, r *http.Request) (any, error) {
	do, _, err := readLabelToErase(w, r)
	if err != nil {
		return nil, err
	}
	q := parse.NewQuery(r)
	ask := service.TallyAsk{Label: session.LabelHash(do.Label), Count: true, Extent: readExtent(q)}
	if q.Err != nil {
		return nil, q.Err
	}
	return a.eraser.ReportLabel(r.Context(), ask)
}

func readExtent(q *parse.Query) service.Extent { return service.Extent{Permitted: q.Flag("permitted")} }

func readLabelToErase(w http.ResponseWriter, r *http.Request) (do session.EraseLabel, body []byte, err error) {
	if body, err = exchange.ReadBody(w, r); err != nil {
		return do, nil, err
	}
	action, err := parse.EraseLabel(body, &session.Command{})
	do, _ = action.(session.EraseLabel)
	return do, body, err
}

func (a *api) eraseEverywhere(w http.ResponseWriter, r *http.Request) (any, error) {
	do, body, err := readLabelToErase(w, r)
	if err != nil {
		return nil, err
	}
	q := parse.NewQuery(r)
	extent := readExtent(q)
	if q.Err != nil {
		return nil, q.Err
	}
	inSpace := r.Clone(r.Context()) // the headers of a write are read for a space
	inSpace.SetPathValue("space", "default")
	cmd, level, err := a.command(inSpace, body)
	if err != nil {
		return nil, err
	}
	if cmd.IfMatch != nil {
		return nil, problem.New("bad_header", "an erasure by label takes no condition").At("If-Match")
	}
	cmd.Session, cmd.Do = session.ErasureSession, do
	done, err := a.eraser.EraseEverywhere(r.Context(), cmd, level, extent)
	access.DetailsOf(r.Context()).Erasure = done.ID
	return done, err
}

func (a *api) reportLabel(_ http.ResponseWriter, r *http.Request) (any, error) {
	q := parse.NewQuery(r)
	ask := service.TallyAsk{Label: readLabelHash(q), Extent: readExtent(q)}
	if q.Err != nil {
		return nil, q.Err
	}
	return a.eraser.ReportLabel(r.Context(), ask)
}

// readLabelHash reads a label, or its hash.
func readLabelHash(q *parse.Query) (hash session.Digest) {
	label := readErasureQuery(q).Label
	if !q.Values.Has("label_hash") {
		if label == "" {
			q.Fail("label", "key=value")
		}
		return session.LabelHash(label)
	}
	given, err := hex.DecodeString(q.String("label_hash"))
	if err != nil || len(given) != len(hash) || label != "" {
		q.Fail("label_hash", "32 hexadecimal digits, in place of label")
	}
	copy(hash[:], given)
	return hash
}

func (a *api) listErasedLabels(_ http.ResponseWriter, r *http.Request) (any, error) {
	q := parse.NewQuery(r)
	extent, limit := readExtent(q), q.Limit()
	if q.Err != nil {
		return nil, q.Err
	}
	return a.eraser.ListErasedLabels(r.Context(), extent, limit)
}

func (a *api) undoErasure(_ http.ResponseWriter, r *http.Request) (any, error) {
	space, _, err := parse.Target(r)
	if err != nil {
		return nil, err
	}
	id := r.PathValue("erasure")
	undoing, err := a.eraser.Undoing(r.Context(), service.ErasureQuery{Space: space, ID: id})
	if err == nil {
		access.DetailsOf(r.Context()).Erasure = id
	}
	return undoing, err
}
