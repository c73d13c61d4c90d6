package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

func (a *api) eraserRoutes() []route {
	return []route{
		{method: http.MethodGet, path: spacePath + "/erasures/preview", name: "preview-erasure",
			summary: "Count what the erasure of a label or a session would remove",
			query:   []string{"session", "label"}, answer: service.ErasurePreview{}, status: 200, scope: toEnter, serve: a.erasing(a.previewErasure)},
		{method: http.MethodPost, path: spacePath + "/erasures/{erasure}/undo", name: "undo-erasure",
			summary: "List the sessions that may be restored to undo an erasure; causeway unerase calls it",
			answer:  service.Undoing{}, status: 200, scope: toAdmin, serve: a.erasing(a.undoErasure)},
		{method: http.MethodPost, path: "/v1/erasures", name: "erase-everywhere",
			summary: "Erase all sessions with a label in all spaces and regions, also those that arrive later",
			query:   previewQuery, body: eraseLabelSchema{}, answer: service.ErasedEverywhere{}, status: 200, scope: toErase,
			serve: a.erasing(a.eraseEverywhere), preview: a.erasing(a.previewEverywhere)},
		{method: http.MethodGet, path: "/v1/erasures", name: "report-label",
			summary: "Show how far the erasure of a label is in the whole cluster; see docs/secure/erasure-report.md",
			query:   []string{"label"}, answer: service.LabelReport{}, status: 200, scope: toErase, serve: a.erasing(a.reportLabel)},
	}
}

// erasing serves a call that needs the node's [service.Eraser].
func (a *api) erasing(answer func(http.ResponseWriter, *http.Request) (any, error)) func(http.ResponseWriter, *http.Request) error {
	return func(w http.ResponseWriter, r *http.Request) error {
		if a.eraser == nil {
			return problem("not_found", "this node does not report on erasures")
		}
		told, err := answer(w, r)
		if err != nil {
			return err
		}
		w.Header().Set("Cache-Control", "no-store")
		return reply(w, http.StatusOK, told)
	}
}

func (a *api) preview(r *http.Request, q service.ErasureQuery) (_ any, err error) {
	if q.Space, _, err = target(r); err != nil {
		return nil, err
	}
	return a.eraser.PreviewErasure(r.Context(), q)
}

func (a *api) previewErasure(_ http.ResponseWriter, r *http.Request) (any, error) {
	q := newQuery(r)
	eq := readErasureQuery(q)
	if eq.Label == "" && eq.Session == "" {
		q.fail("label", "key=value, or a session")
	}
	if q.err != nil {
		return nil, q.err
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
	return a.eraser.ReportLabel(r.Context(), service.TallyAsk{Label: session.LabelHash(do.Label), Count: true})
}

func readLabelToErase(w http.ResponseWriter, r *http.Request) (do session.EraseLabel, body []byte, err error) {
	if body, err = readBody(w, r); err != nil {
		return do, nil, err
	}
	action, err := readEraseLabel(body, &session.Command{})
	do, _ = action.(session.EraseLabel)
	return do, body, err
}

func (a *api) eraseEverywhere(w http.ResponseWriter, r *http.Request) (any, error) {
	do, body, err := readLabelToErase(w, r)
	if err != nil {
		return nil, err
	}
	inSpace := r.Clone(r.Context()) // the headers of a write are read for a space
	inSpace.SetPathValue("space", "default")
	cmd, level, err := a.command(inSpace, body)
	if err != nil {
		return nil, err
	}
	if cmd.IfMatch != nil {
		return nil, problem("bad_header", "an erasure by label takes no condition").at("If-Match")
	}
	cmd.Session, cmd.Do = session.ErasureSession, do
	done, err := a.eraser.EraseEverywhere(r.Context(), cmd, level)
	detailsOf(r.Context()).erasure = done.ID
	return done, err
}

func (a *api) reportLabel(_ http.ResponseWriter, r *http.Request) (any, error) {
	q := newQuery(r)
	eq := readErasureQuery(q)
	if eq.Label == "" {
		q.fail("label", "key=value")
	}
	if q.err != nil {
		return nil, q.err
	}
	return a.eraser.ReportLabel(r.Context(), service.TallyAsk{Label: session.LabelHash(eq.Label)})
}

func (a *api) undoErasure(_ http.ResponseWriter, r *http.Request) (any, error) {
	space, _, err := target(r)
	if err != nil {
		return nil, err
	}
	id := r.PathValue("erasure")
	undoing, err := a.eraser.Undoing(r.Context(), service.ErasureQuery{Space: space, ID: id})
	if err == nil {
		detailsOf(r.Context()).erasure = id
	}
	return undoing, err
}
