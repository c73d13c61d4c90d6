package modelserver

import (
	"cmp"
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

// chatAtResponses is for a chat request to a server of Responses.
var chatAtResponses = dialect{chatRoute, modelapi.OpenAI, responses.TryChat}

func dialectOf(api string) dialect {
	if api == Responses {
		return dialect{responsesRoute, modelapi.Responses, responses.PassOn}
	}
	return dialect{chatRoute, modelapi.OpenAI, responses.ToChat}
}

// prepare translates a request into a dialect, and adds the operator's fields.
func (c *candidate) prepare(d dialect, r *Request) {
	c.dialect = d
	c.request, c.unfit = d.translate(r.Fields)
	if c.unfit != nil {
		return
	}
	c.request.Fix(c.fixed)
	if slices.Contains(c.reduced, "tools") {
		c.request.RetellCalls()
	}
	c.unfit = c.request.Bind(r.Fields, c.fixed, c.freeFallback())
	if c.unfit != nil && r.Chat && d.route == responsesRoute {
		c.notInResponses = c.unfit
		c.prepare(chatAtResponses, r)
	}
}

// explainWish turns an error that is about the client's wish for privacy into a [*FieldError], so that the server stays up
// and the next one is asked. It returns any other error as it is.
func (c *candidate) explainWish(err error) error {
	refused, is := errors.AsType[*RefusedError](err)
	if !is {
		refused = &RefusedError{Status: statusOf(err)}
	}
	if c.unfit != nil || c.began {
		return err
	}
	return cmp.Or(c.request.RefusedWish(refused), err)
}

// askInClientsAPI is [Pool.ask], but a server of Responses gets a chat request as chat first. Most such servers have both
// APIs, and only Chat Completions has fields such as seed.
func (p *Pool) askInClientsAPI(ctx context.Context, r *Request, c *candidate, emit func(Event) error) (responses.Answer, error) {
	if !r.Chat || c.API == Chat {
		return p.ask(ctx, r, c, emit)
	}
	if c.notInResponses != nil {
		answer, err := p.ask(ctx, r, c, emit)
		_, lacksChat := responsesMayHelp(err)
		if lacksChat && !c.began {
			return answer, c.notInResponses
		}
		return answer, err
	}
	chat := *c
	chat.prepare(chatAtResponses, r)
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
