package main

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/chatfile"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// The values of export --format.
const (
	formatCauseway = "causeway"
	formatOpenAI   = "openai"
)

// fetchChat reads a session for OpenAI's chat format.
func (ex *exporter) fetchChat(ctx context.Context, d *session.Document) fetched {
	if service.HoldsOwnState(d.ID, d.Labels) || d.MessageCount == 0 {
		return fetched{gone: true}
	}
	if len(d.MissingFiles) > 0 { // the context may have the tools
		if err := apiGet(ctx, ex.client, client.Path(ex.space, d.ID, "?missing=fail"), d); err != nil {
			return ex.failed(d.ID, err)
		}
	}
	told, err := ex.readBack(ctx, d.ID, "model")
	if err != nil {
		return ex.failed(d.ID, err)
	}
	stored, err := ex.readBack(ctx, d.ID, "linear") // second, so that it has all messages of the first
	if err != nil {
		return ex.failed(d.ID, err)
	}
	chat := chatfile.ChatOf(d, told, stored)
	if chat != nil {
		if chat.Approvals, err = readApprovals(ctx, ex.client.Session(ex.space, d.ID)); err != nil {
			return ex.failed(d.ID, err)
		}
	}
	return fetched{Conversation: chatfile.Conversation{ID: d.ID}, chat: chat, gone: chat == nil}
}

// readBack reads all pages of a view from the end. It fails if a large value is missing, because the format cannot mark a
// placeholder, and a model would learn it.
func (ex *exporter) readBack(ctx context.Context, id, view string) ([]session.Message, error) {
	var pages [][]session.Message
	query := url.Values{"view": {view}, "tail": {"true"}, "limit": {fmt.Sprint(service.MaxPage)}, "missing": {"fail"}}
	for more := true; more; {
		page, err := readMessages(ctx, ex.once, ex.space, id, query)
		if err != nil && !(ex.hurried.Load() && isAway(err)) {
			page, err = readMessages(ctx, ex.client, ex.space, id, query)
		}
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
