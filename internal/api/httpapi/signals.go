package httpapi

import (
	"cmp"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/stream"
)

// signalAnswer answers a signal: it is over with saying it.
type signalAnswer struct{}

// signalSchema only describes the body.
type signalSchema struct {
	Kind   string `json:"kind,omitempty" doc:"a name, like typing or presence; absent with stream"`
	From   string `json:"from,omitempty" doc:"who: a later signal of the same kind takes the place of an earlier one; absent: the actor"`
	Data   any    `json:"data,omitempty" doc:"any JSON, at most 4 KiB"`
	TTL    string `json:"ttl,omitempty" doc:"how long it holds, like 10s, at most 5m; absent: it is over as soon as it is said"`
	Stream string `json:"stream,omitempty" doc:"words of a stream: the id of the message that it becomes"`
	Delta  string `json:"delta,omitempty" doc:"the next words, at most 16 KiB"`
	At     *int   `json:"at,omitempty" doc:"code points before them; 0 begins anew; absent: at the end"`
	Ended  bool   `json:"ended,omitempty" doc:"it holds no longer; no message comes of the stream"`
}

func (a *api) saySignal(w http.ResponseWriter, r *http.Request) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	space, id, err := parse.Target(r)
	if err != nil {
		return err
	}
	who, err := access.ActorOf(r)
	if err != nil {
		return err
	}
	s, err := parse.Signal(body)
	if err != nil {
		return err
	}
	s.Space, s.Session, s.Actor = space, id, who
	s.From = cmp.Or(s.From, who)
	if err := a.hub.Say(r.Context(), s, stream.ConnOf(r.Context())); err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusAccepted, &signalAnswer{})
}
