package exporter

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// fetchChat reads a session for OpenAI's chat format.
func (ex *exporter) fetchChat(ctx context.Context, entry excerpt.Entry) (fetched, error) {
	var d session.Document
	// The session's context may have the tools, so it must be whole.
	call := client.Call{Method: http.MethodGet, Path: client.Path(entry.Space, entry.ID, "?missing=fail")}
	if err := ex.readWhole(func(api *client.Client) error { return api.Do(ctx, call, &d) }); err != nil {
		return fetched{}, err
	}
	if service.HoldsOwnState(d.ID, d.Labels) {
		return fetched{gone: true}, nil
	}
	if d.MessageCount == 0 {
		return fetched{unfit: true}, nil
	}
	forModel, err := ex.readView(ctx, entry, "model")
	if err != nil {
		return fetched{}, err
	}
	stored, err := ex.readView(ctx, entry, "linear") // second, so that it has all messages of the first
	if err != nil {
		return fetched{}, err
	}
	var asked []approvals.Approval
	if ex.opts.Label == "" && ex.opts.Dates.IsOpen() {
		if asked, err = ReadApprovals(ctx, ex.opts.Client.Session(entry.Space, entry.ID)); err != nil {
			return fetched{}, err
		}
	} else {
		whole, err := ex.readCopy(ctx, entry) // last, because another person may just have begun to ask
		if err != nil {
			return fetched{}, err
		}
		if !ex.opts.Dates.Cut(&whole, entry.Shared) {
			return fetched{gone: true}, nil
		}
		forModel, stored = excerpt.Within(&whole, forModel), excerpt.Within(&whole, stored)
		d.Context = whole.Session.Context
		asked = approvals.InCopy(whole.Changes)
	}
	if err := chatfile.ShowCallsAsRun(forModel, asked); err != nil {
		return fetched{}, err
	}
	chat := chatfile.ChatOf(&d, forModel, stored)
	if chat != nil {
		chat.Approvals = asked
	}
	return fetched{ID: d.ID, chat: chat, unfit: chat == nil}, nil
}

// readWhole makes a call that fails if the node lacks something. Unless noWait is set, it waits for what is lacking.
func (ex *exporter) readWhole(call func(*client.Client) error) error {
	err := call(ex.opts.Once)
	if err != nil && !(ex.noWait.Load() && isAway(err)) {
		err = call(ex.opts.Client)
	}
	return err
}

// readView reads all pages of a view from the end. It fails if a large value is missing, because the format cannot mark a
// placeholder, and a model would learn it.
func (ex *exporter) readView(ctx context.Context, entry excerpt.Entry, view string) ([]session.Message, error) {
	var pages [][]session.Message
	query := url.Values{"view": {view}, "tail": {"true"}, "limit": {fmt.Sprint(service.MaxPage)}, "missing": {"fail"}}
	for more := true; more; {
		var page MessagePage
		err := ex.readWhole(func(api *client.Client) (err error) {
			page, err = ReadMessages(ctx, api, entry.Space, entry.ID, query)
			return err
		})
		if err != nil {
			return nil, err
		}
		pages = append(pages, page.Messages)
		more = page.Next != ""
		query.Set("before", page.Next)
	}
	slices.Reverse(pages)
	var all []session.Message
	seen := map[string]bool{} // each page of the model view repeats the system messages before it
	for _, page := range pages {
		for _, m := range page {
			if !seen[m.ID] {
				all = append(all, m)
			}
		}
		for _, m := range page {
			seen[m.ID] = true
		}
	}
	return all, nil
}

// ReadApprovals lists the approvals of a session. A node that lacks the route has none to show.
func ReadApprovals(ctx context.Context, s *client.Session) ([]approvals.Approval, error) {
	list, err := s.Approvals(ctx)
	if p, refused := errors.AsType[*client.Problem](err); refused && p.Code == "not_found" {
		return nil, nil
	}
	return list, err
}

// MessagePage is a page of a session's messages.
type MessagePage struct {
	Messages []session.Message `json:"messages"`
	Next     string            `json:"next"`
}

// ReadMessages reads the page of a session's messages that query selects.
func ReadMessages(ctx context.Context, c *client.Client, space, id string, query url.Values) (page MessagePage, err error) {
	err = c.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(space, id, "/messages?"+query.Encode())}, &page)
	return page, err
}
