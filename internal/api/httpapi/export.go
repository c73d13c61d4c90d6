package httpapi

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/limits"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

const (
	headerNotCovered = "Causeway-Not-Covered" // says what an export has not searched
	maxAwayNames     = 20                     // in [parse.HeaderAway]; a count stands for the others
)

func (a *api) exportRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodGet, Path: "/v1/sessions", Name: "list-export",
			Summary: "List the sessions of a person in all spaces, as an erasure finds them, and the sites that may have more",
			Query:   []string{"label", "space", "from", "limit", "after"}, Answer: service.ExportList{}, Status: 200, Scope: access.ToEnter,
			Serve: a.erasing(a.listExport)},
		{Method: http.MethodGet, Path: "/v1/export", Name: "export",
			Summary: "Export a person, a space or a range of dates as JSON lines or CSV; see docs/reference/export-format.md",
			Query:   []string{"label", "space", "from", "until", "as"}, Status: 200, Scope: access.ToEnter, Plain: true, Serve: a.export},
	}
}

func readExportQuery(q *parse.Query) service.ExportQuery {
	eq := service.ExportQuery{Space: q.String("space"), Label: readErasureQuery(q).Label, From: q.Time("from")}
	if eq.Space != "" && !session.ValidName(eq.Space) {
		q.Fail("space", "the name of a space")
	}
	return eq
}

// visitToExport has an edge fetch the space that an export names.
func (a *api) visitToExport(ctx context.Context, space string) (leave func(), _ error) {
	if space == "" {
		return func() {}, nil
	}
	if err := service.Check(ctx, service.Read{Space: space}); err != nil {
		return nil, err
	}
	stay, err := a.visit(ctx, space, "")
	return stay.leave, err
}

func (a *api) listExport(_ http.ResponseWriter, r *http.Request) (any, error) {
	q := parse.NewQuery(r)
	eq := readExportQuery(q)
	eq.Limit, eq.After = q.Limit(), q.String("after")
	if q.Err != nil {
		return nil, q.Err
	}
	leave, err := a.visitToExport(r.Context(), eq.Space)
	if err != nil {
		return nil, err
	}
	defer leave()
	list, err := a.eraser.ListExport(r.Context(), eq)
	audited := access.DetailsOf(r.Context())
	for i, entry := range list.Sessions {
		if i == 0 || list.Sessions[i-1].Space != entry.Space {
			audited.Spaces = append(audited.Spaces, entry.Space)
		}
	}
	return list, badPage(err)
}

// exportDownload is one answer to GET /v1/export.
type exportDownload struct {
	*api
	query  service.ExportQuery
	dates  excerpt.Range
	format string
}

// export sends one session after the other. An error after the first one breaks the connection off, so that a part of an
// export never looks like the whole.
func (a *api) export(w http.ResponseWriter, r *http.Request) error {
	if a.eraser == nil {
		return problem.New("not_found", "this node does not export")
	}
	q := parse.NewQuery(r)
	d := exportDownload{api: a, query: readExportQuery(q), format: q.OneOf("as", "causeway", excerpt.CSV, excerpt.JSONLines)}
	d.query.Limit, d.dates = service.MaxPage, excerpt.Range{From: d.query.From, Until: q.Time("until")}
	if !d.dates.Until.IsZero() && d.dates.Until.Before(d.dates.From) {
		q.Fail("until", "a time that is not before from")
	}
	if q.Err != nil {
		return q.Err
	}
	leave, err := a.visitToExport(r.Context(), d.query.Space)
	if err != nil {
		return err
	}
	defer leave()
	if err := exchange.CountTransfer(w); err != nil {
		return err
	}
	return d.send(w, r)
}

func (d *exportDownload) send(w http.ResponseWriter, r *http.Request) error {
	list, err := d.firstList(r.Context())
	if err != nil {
		return err
	}
	d.setHeaders(w.Header(), list.ExportGaps)
	if len(list.Withheld) > 0 {
		w.Header().Add(headerNotCovered, fmt.Sprintf("sessions with other people's words: %d, which GET /v1/sessions lists as withheld", len(list.Withheld)))
	}
	out := &prefixWriter{Writer: exchange.Download(w), prefix: excerpt.RowHeader(d.format)}
	for {
		for _, entry := range list.Sessions {
			if err := d.sendSession(out, r, entry); gone(err) != nil {
				return fmt.Errorf("session %s of the space %s: %w", entry.ID, entry.Space, err)
			}
		}
		if list.Next == "" {
			_, err := out.Write(nil) // an empty export has its header too
			return err
		}
		d.query.After = list.Next
		if list, err = d.eraser.ListExport(r.Context(), d.query); err != nil {
			return err
		}
	}
}

// firstList returns the first page of the list. For a person it joins all pages, because the headers count what is withheld.
func (d *exportDownload) firstList(ctx context.Context) (service.ExportList, error) {
	list, err := d.eraser.ListExport(ctx, d.query)
	for err == nil && list.Next != "" && excerpt.SelectsPerson(d.query.Label) {
		var page service.ExportList
		d.query.After = list.Next
		page, err = d.eraser.ListExport(ctx, d.query)
		list.Sessions, list.Withheld, list.Next = append(list.Sessions, page.Sessions...), append(list.Withheld, page.Withheld...), page.Next
	}
	return list, err
}

// prefixWriter holds a prefix back until the first write. Until then the handler can still answer with an error.
type prefixWriter struct {
	io.Writer
	prefix string
}

func (p *prefixWriter) Write(b []byte) (int, error) {
	if _, err := io.WriteString(p.Writer, p.prefix); err != nil {
		return 0, err
	}
	p.prefix = ""
	return p.Writer.Write(b)
}

func (d *exportDownload) setHeaders(h http.Header, gaps service.ExportGaps) {
	h.Set("Content-Type", "application/jsonl")
	if d.format == excerpt.CSV {
		h.Set("Content-Type", "text/csv; charset=utf-8")
	}
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Cache-Control", "no-store")
	var names []string
	for _, site := range gaps.Away[:min(len(gaps.Away), maxAwayNames)] {
		names = append(names, site.Node)
	}
	if len(gaps.Away) > maxAwayNames {
		names = append(names, "and "+strconv.Itoa(len(gaps.Away)-maxAwayNames)+" more")
	}
	if len(names) > 0 {
		h.Set(parse.HeaderAway, strings.Join(names, ", "))
	}
	for _, gap := range gaps.NotCovered {
		h.Add(headerNotCovered, gap)
	}
	if gaps.Behind {
		h.Add(headerNotCovered, service.OnItsWay)
	}
}

// sendSession holds one session in memory, and counts that memory against the client.
func (d *exportDownload) sendSession(out io.Writer, r *http.Request, entry excerpt.Entry) error {
	hold := d.budget.Hold(access.ClientOf(r))
	defer hold.Release()
	ctx := service.WithCopyLabel(r.Context(), d.query.Label)
	id, err := d.svc.Locate(ctx, entry.Space, entry.ID)
	if err != nil {
		return err
	}
	whole, err := d.readWhole(ctx, hold, entry.Space, id)
	if err != nil {
		return err
	}
	lines, err := d.encode(ctx, entry, id, &whole)
	if err != nil || len(lines) == 0 {
		return err
	}
	d.audit.Note(r, "export", access.ToRead, entry.Space, id, nil)
	_, err = out.Write(lines)
	return err
}

func (d *exportDownload) readWhole(ctx context.Context, hold *limits.Hold, space, id string) (whole session.Copy, _ error) {
	for reserve := hold.Stretch; whole.Session == nil || whole.Next != ""; reserve = hold.Grow {
		part, err := d.svc.Copy(ctx, space, id, whole.Next, service.MaxPage)
		if err != nil {
			return whole, err
		}
		size := 0
		for i := range part.Messages {
			m := &part.Messages[i].Message
			size += session.ItemBytes + len(m.Content) + len(m.ToolCalls) + len(m.Metadata) + len(m.More)
		}
		if err := reserve(pageCopies * size); err != nil {
			return whole, err
		}
		addOrigins(&part)
		whole.Append(&part)
	}
	return whole, nil
}

// encode returns the lines of a session, which may be none.
func (d *exportDownload) encode(ctx context.Context, entry excerpt.Entry, id string, whole *session.Copy) ([]byte, error) {
	if excerpt.IsRowFormat(d.format) {
		rows, err := d.rowsOf(ctx, entry.Space, id, whole)
		if err != nil {
			return nil, err
		}
		return excerpt.EncodeRows(d.format, rows)
	}
	if !d.dates.Cut(whole, entry.Shared) {
		return nil, nil
	}
	c, err := chatfile.FromCopy(whole)
	if err != nil {
		return nil, err
	}
	if d.query.Space == "" {
		c.Space = entry.Space
	}
	if c.Texts, err = d.readTexts(ctx, entry.Space, id, whole.Session.Texts); err != nil {
		return nil, err
	}
	line, err := rawjson.Marshal(&c)
	return append(line, '\n'), err
}

func (d *exportDownload) rowsOf(ctx context.Context, space, id string, whole *session.Copy) ([]excerpt.Row, error) {
	if service.HoldsOwnState(whole.Session.ID, whole.Session.Labels) {
		return nil, nil
	}
	if d.query.Label == "" {
		return excerpt.RowsOf(space, whole, d.dates), nil
	}
	texts, err := d.readTexts(ctx, space, id, whole.Session.Texts)
	if err != nil {
		return nil, err
	}
	return excerpt.RowsWithState(space, whole, texts, d.dates), nil
}

// readTexts reads a session's texts, and leaves out the empty ones.
func (d *exportDownload) readTexts(ctx context.Context, space, id string, names []string) (texts map[string]string, _ error) {
	for _, name := range names {
		text, err := d.svc.Text(ctx, space, id, name)
		if err != nil {
			return nil, err
		}
		if text.Text != "" {
			session.Assign(&texts, name, text.Text)
		}
	}
	return texts, nil
}

// addOrigins gives the messages of a copy their origins. A copy leaves those out, because they mean nothing in another cluster.
func addOrigins(part *session.Copy) {
	for i := range part.Messages {
		m := &part.Messages[i].Message
		m.Origin = string(m.Dot.Origin)
	}
}
