package exporter

import (
	"context"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// A node that is new, or was away, has maxListWait to get the rest of the space from the core.
const (
	listPollInterval = 250 * time.Millisecond
	maxListWait      = 10 * time.Minute
)

// listPage reads a page of the sessions to export. The list of a space is enough for all sessions of one space.
func (ex *exporter) listPage(ctx context.Context, after string) (page service.ExportList, _ error) {
	path, query := "/v1/sessions", url.Values{"limit": {strconv.Itoa(service.MaxPage)}, "after": {after}}
	switch {
	case ex.opts.Label != "" && ex.opts.Space != "":
		query.Set("space", ex.opts.Space)
	case ex.opts.Space != "":
		path, query = client.Path(ex.opts.Space, "", "/sessions"), url.Values{"sort": {"name"}, "missing": {"mark"}, "after": {after}}
		query.Set("away", strconv.FormatBool(after == ""))
	}
	if ex.opts.Label != "" {
		query.Set("label", ex.opts.Label)
	}
	if !ex.opts.Dates.From.IsZero() {
		query.Set("from", ex.opts.Dates.From.Format(time.RFC3339Nano))
	}
	err := ex.opts.Client.Do(ctx, client.Call{Method: http.MethodGet, Path: path + "?" + query.Encode()}, &page)
	return page, err
}

// awaitWholeList reads the first page of the list, and again until the node has all that the core has. The page says if
// the node is still behind after the wait.
func (ex *exporter) awaitWholeList(ctx context.Context) (err error) {
	end := time.Now().Add(maxListWait)
	for first := true; ; first = false {
		ex.firstPage, err = ex.listPage(ctx, "")
		if err != nil || !ex.firstPage.Behind || ex.noWait.Load() || time.Now().After(end) {
			return err
		}
		if first && ex.opts.OnWait != nil {
			ex.opts.OnWait()
		}
		if lifecycle.Sleep(ctx, listPollInterval) != nil {
			return context.Cause(ctx)
		}
	}
}

// listSessions yields the sessions to export, by space and name.
func (ex *exporter) listSessions(ctx context.Context) iter.Seq2[excerpt.Entry, error] {
	return func(yield func(excerpt.Entry, error) bool) {
		if ex.opts.Session != "" {
			entry := excerpt.Entry{Space: ex.opts.Space}
			err := ex.opts.Client.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(ex.opts.Space, ex.opts.Session, "?missing=mark")}, &entry)
			yield(entry, err)
			return
		}
		for page := ex.firstPage; ; {
			ex.result.Expired += page.Expired
			ex.result.Withheld = append(ex.result.Withheld, page.Withheld...)
			for _, entry := range page.Sessions {
				if !yield(entry, nil) {
					return
				}
			}
			if page.Next == "" {
				return
			}
			var err error
			if page, err = ex.listPage(ctx, page.Next); err != nil {
				yield(excerpt.Entry{}, err)
				return
			}
		}
	}
}
