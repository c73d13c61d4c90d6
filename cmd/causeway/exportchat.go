package main

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/excerpt"
)

// The values of export --format.
const (
	formatCauseway = "causeway"
	formatOpenAI   = "openai"
)

// fetchChat reads a session for OpenAI's chat format.
func (ex *exporter) fetchChat(ctx context.Context, entry excerpt.Entry) (fetched, error) {
	var d session.Document
	if err := ex.readWhole(func(api *client.Client) error {
		return apiGet(ctx, api, client.Path(entry.Space, entry.ID, "?missing=fail"), &d) // the context may have the tools
	}); err != nil {
		return fetched{}, err
	}
	if service.HoldsOwnState(d.ID, d.Labels) || d.MessageCount == 0 {
		return fetched{gone: true}, nil
	}
	told, err := ex.readBack(ctx, entry, "model")
	if err != nil {
		return fetched{}, err
	}
	stored, err := ex.readBack(ctx, entry, "linear") // second, so that it has all messages of the first
	if err != nil {
		return fetched{}, err
	}
	var asked []approvals.Approval
	if ex.label == "" && ex.dates.IsOpen() {
		if asked, err = readApprovals(ctx, ex.client.Session(entry.Space, entry.ID)); err != nil {
			return fetched{}, err
		}
	} else {
		whole, err := ex.readCopy(ctx, entry) // last, because another person may just have begun to ask
		if err != nil {
			return fetched{}, err
		}
		ex.dates.Cut(&whole, entry.Shared)
		told, stored = excerpt.Within(&whole, told), excerpt.Within(&whole, stored)
		d.Context, asked = whole.Session.Context, approvals.InCopy(whole.Changes)
	}
	if err := chatfile.ShowCallsAsRun(told, asked); err != nil {
		return fetched{}, err
	}
	chat := chatfile.ChatOf(&d, told, stored)
	if chat != nil {
		chat.Approvals = asked
	}
	return fetched{Conversation: chatfile.Conversation{ID: d.ID}, chat: chat, gone: chat == nil}, nil
}

// readWhole makes a call that fails if the node lacks something. It waits for that only if the export is not hurried.
func (ex *exporter) readWhole(call func(*client.Client) error) error {
	err := call(ex.once)
	if err != nil && !(ex.hurried.Load() && isAway(err)) {
		err = call(ex.client)
	}
	return err
}

// readBack reads all pages of a view from the end. It fails if a large value is missing, because the format cannot mark a
// placeholder, and a model would learn it.
func (ex *exporter) readBack(ctx context.Context, entry excerpt.Entry, view string) ([]session.Message, error) {
	var pages [][]session.Message
	query := url.Values{"view": {view}, "tail": {"true"}, "limit": {fmt.Sprint(service.MaxPage)}, "missing": {"fail"}}
	for more := true; more; {
		var page messagePage
		err := ex.readWhole(func(api *client.Client) (err error) {
			page, err = readMessages(ctx, api, entry.Space, entry.ID, query)
			return err
		})
		if err != nil {
			return nil, err
		}
		pages, more = append(pages, page.Messages), page.Next != ""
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
