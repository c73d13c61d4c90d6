package modelserver

import (
	"context"
	"crypto/sha256"
	"errors"
	"net/http"
	"slices"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
)

// The routes of a server that answer with a stream.
const (
	chatRoute      = "chat/completions"
	responsesRoute = "responses"
)

// dialect is what differs between the APIs of servers.
type dialect struct {
	route     string
	form      modelapi.API
	translate func(responses.Fields) (*responses.Request, error)
}

func dialectOf(api string) dialect {
	if api == Responses {
		return dialect{responsesRoute, modelapi.Responses, responses.PassOn}
	}
	return dialect{chatRoute, modelapi.OpenAI, responses.ToChat}
}

// prepare translates a request into a dialect, and adds the operator's fields.
func (c *candidate) prepare(d dialect, r *Request) {
	c.dialect = d
	if c.request, c.unfit = d.translate(r.Fields); c.unfit == nil {
		c.request.Fix(c.fixed)
		if slices.Contains(c.reduced, "tools") {
			c.request.RetellCalls()
		}
	}
}

// askInClientsAPI is [Pool.ask], but a server of Responses gets a chat request as chat first. Most such servers have both
// APIs, and only Chat Completions has fields such as stop.
func (p *Pool) askInClientsAPI(ctx context.Context, r *Request, c *candidate, emit func(Event) error) (responses.Answer, error) {
	if !r.Chat || c.API == Chat {
		return p.ask(ctx, r, c, emit)
	}
	chat := *c
	chat.prepare(dialect{chatRoute, modelapi.OpenAI, responses.TryChat}, r)
	if chat.unfit != nil {
		return p.ask(ctx, r, c, emit)
	}
	settings := sha256.Sum256(chat.request.Settings())
	if slices.Contains(p.refusedFields(c.server, settings), chatRoute) {
		return p.ask(ctx, r, c, emit)
	}
	answer, err := p.ask(ctx, r, &chat, emit)
	helps, lasting := responsesMayHelp(err)
	if chat.began || !helps {
		*c = chat
		return answer, err
	}
	answer, err = p.ask(ctx, r, c, emit)
	if err == nil && lasting {
		p.rememberRefused(c.server, settings, []string{chatRoute})
	}
	return answer, err
}

// responsesMayHelp reports whether a server may answer in Responses after an error in Chat Completions. lasting says that
// the error is neither a passing fault nor caused by one client's messages, so that similar requests would get it too.
func responsesMayHelp(err error) (helps, lasting bool) {
	if refused, is := errors.AsType[*RefusedError](err); is {
		return !refused.Filtered() && !refused.Overflow(), refused.WantsResponses()
	}
	why, _ := errors.AsType[failure](err)
	switch why.status {
	case 0:
		return why.badStream, false
	case http.StatusTooManyRequests, http.StatusRequestTimeout, http.StatusGatewayTimeout:
		return false, false
	}
	return true, why.status < http.StatusInternalServerError || why.status == http.StatusNotImplemented
}
