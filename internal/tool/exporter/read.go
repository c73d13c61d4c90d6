package exporter

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

func (ex *exporter) fetch(ctx context.Context, entry excerpt.Entry) fetched {
	read := ex.fetchCopy
	if ex.opts.Format == FormatOpenAI {
		read = ex.fetchChat
	}
	f, err := read(ctx, entry)
	if err != nil {
		return ex.handleReadError(entry.ID, err)
	}
	f.entry = entry
	return f
}

// handleReadError decides what becomes of a session that could not be read. After one session whose history is away, the export
// cannot be whole, so it does not wait for the others.
func (ex *exporter) handleReadError(id string, err error) fetched {
	if IsGone(err) {
		return fetched{gone: true}
	}
	if isAway(err) {
		ex.noWait.Store(true)
	}
	return fetched{ID: id, away: isAway(err), err: fmt.Errorf("session %s: %w", id, err)}
}

// fetchCopy reads a session for the formats that are made from its copy.
func (ex *exporter) fetchCopy(ctx context.Context, entry excerpt.Entry) (f fetched, _ error) {
	whole, err := ex.readCopy(ctx, entry)
	if err != nil {
		return f, err
	}
	if excerpt.IsRowFormat(ex.opts.Format) {
		return ex.asRows(ctx, entry, &whole)
	}
	if !ex.opts.Dates.Cut(&whole, entry.Shared) {
		return fetched{gone: true}, nil
	}
	if f.Conversation, err = chatfile.FromCopy(&whole); err != nil {
		return f, err
	}
	if ex.opts.Space == "" {
		f.Space = entry.Space
	}
	f.Texts, err = ex.readTexts(ctx, entry, whole.Session.Texts)
	return f, err
}

// asRows returns a session in a flat format. The result has the conversation too, which names the files to save.
func (ex *exporter) asRows(ctx context.Context, entry excerpt.Entry, whole *session.Copy) (f fetched, err error) {
	if service.HoldsOwnState(entry.ID, whole.Session.Labels) {
		return fetched{gone: true}, nil
	}
	var texts map[string]string
	if ex.opts.Label == "" {
		f.rows = excerpt.RowsOf(entry.Space, whole, ex.opts.Dates)
	} else {
		if texts, err = ex.readTexts(ctx, entry, whole.Session.Texts); err != nil {
			return f, err
		}
		f.rows = excerpt.RowsWithState(entry.Space, whole, texts, ex.opts.Dates)
	}
	if !ex.opts.Dates.Cut(whole, entry.Shared) {
		return fetched{gone: true}, nil
	}
	if len(f.rows) == 0 {
		return fetched{unfit: true}, nil
	}
	f.Conversation, err = chatfile.FromCopy(whole)
	f.Texts = texts
	return f, err
}

// readCopy reads a session part by part.
func (ex *exporter) readCopy(ctx context.Context, entry excerpt.Entry) (whole session.Copy, _ error) {
	query := url.Values{}
	if ex.opts.Label != "" {
		query.Set("label", ex.opts.Label)
	}
	if entry.Shared { // the node goes through a shared session for each part
		query.Set("limit", strconv.Itoa(service.MaxPage))
	}
	if excerpt.IsRowFormat(ex.opts.Format) {
		query.Set("origins", "true")
	}
	for {
		part, err := ex.readPart(ctx, client.Path(entry.Space, entry.ID, "/copy?"), query)
		if err != nil {
			return whole, err
		}
		whole.Append(&part)
		if part.Next == "" {
			return whole, nil
		}
		query.Set("after", part.Next)
	}
}

// readPart reads a part of a session. With noWait it does not wait for history: each of thousands of sessions would take
// seconds.
func (ex *exporter) readPart(ctx context.Context, path string, query url.Values) (part session.Copy, err error) {
	query.Set("missing", "mark")
	call := client.Call{Method: http.MethodGet, Path: path + query.Encode()}
	if ex.noWait.Load() {
		if err = ex.opts.Once.Do(ctx, call, &part); err == nil || isAway(err) {
			return part, err
		}
	}
	begun := time.Now()
	if err = ex.opts.Client.Do(ctx, call, &part); err != nil || len(part.MissingFiles) == 0 || !ex.worthWaiting(begun) {
		return part, err
	}
	var whole session.Copy
	query.Set("missing", "fail")
	call.Path = path + query.Encode()
	if err = ex.opts.Client.Do(ctx, call, &whole); client.IsCode(err, "file_away") {
		return part, nil
	}
	return whole, err
}

// worthWaiting reports whether to ask again for a file that a request has not brought. A node answers soon if no other
// node gives it the file. A long request means that the file is coming over a thin link.
func (ex *exporter) worthWaiting(asked time.Time) bool {
	return !ex.noWait.Load() && time.Since(asked) > 3*time.Second
}

// readTexts reads a session's texts, and leaves out the empty ones.
func (ex *exporter) readTexts(ctx context.Context, entry excerpt.Entry, names []string) (map[string]string, error) {
	var all map[string]string
	for _, name := range names {
		t, err := ex.opts.Client.Session(entry.Space, entry.ID).Text(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("text %s: %w", name, err)
		}
		if t.Text == "" {
			continue
		}
		if all == nil {
			all = map[string]string{}
		}
		all[name] = t.Text
	}
	return all, nil
}

// isAway reports whether the node could not fetch a history or a file from the core.
func isAway(err error) bool { return client.IsCode(err, "history_away", "file_away") }

// IsGone reports whether the node answered that something does not exist, or does not exist any more.
func IsGone(err error) bool {
	p, ok := errors.AsType[*client.Problem](err)
	return ok && (p.Status == http.StatusGone || p.Status == http.StatusNotFound)
}
