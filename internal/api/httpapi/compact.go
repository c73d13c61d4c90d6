package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

type (
	compactSchema struct {
		Replaces []string `json:"replaces" doc:"ids of the messages that you have read; the discarded branches beside them go too, and all others stay"`
		Messages []any    `json:"messages" doc:"the new history: messages as for an append but without parent, or {\"keep\": ID} for a stored one"`
	}
	compactAnswer struct {
		Messages   []string           `json:"messages" doc:"ids of the new messages"`
		Version    string             `json:"version"`
		Durability service.Durability `json:"durability"`
		Degraded   bool               `json:"degraded,omitempty"`
		Fallback   string             `json:"fallback,omitempty"`
	}
)

// compactSession replaces messages by others in one commit.
func (a *api) compactSession(w http.ResponseWriter, r *http.Request) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	whole, level, err := a.command(r, body)
	if err != nil {
		return err
	}
	rewrite, do, err := parse.Compact(body)
	if err == nil {
		err = a.checkSizes(do)
	}
	if err != nil {
		return err
	}
	cmds := []session.Command{partOf(whole, 0), partOf(whole, 1)}
	cmds[0].Do, cmds[0].Rewrite = session.ClearSession{}, &rewrite
	if cmds[1].Do, cmds[1].IfMatch, cmds[1].IfMatchToo = do, nil, nil; len(do.Messages) == 0 {
		cmds = cmds[:1]
	}
	all, err := a.writeAll(w, r, cmds, level)
	if err != nil {
		return err
	}
	last := &all[len(all)-1]
	a.shortenAnswer(&cmds[0], last)
	version, status := writeStatus(w, last, http.StatusOK)
	answer := compactAnswer{[]string{}, version, last.Durability, last.Degraded, last.Fallback}
	for _, m := range last.Messages {
		answer.Messages = append(answer.Messages, m.ID)
	}
	return exchange.Reply(w, status, &answer)
}
