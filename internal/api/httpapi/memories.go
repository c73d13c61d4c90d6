package httpapi

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/api/httpapi/route"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session/memories"
)

func (a *api) memoryRoutes() []route.Route {
	return []route.Route{
		{Method: http.MethodPost, Path: route.SessionPath + "/memories", Name: "remember-message",
			Summary: "Pin a message for its person, so that the model gets it in her other conversations in the space",
			Body:    memories.Choice{}, Answer: memoryAnswer{}, Status: 200, Scope: access.ToWrite, Write: true, Serve: a.remember},
		{Method: http.MethodGet, Path: route.SpacePath + "/memories", Name: "list-memories", Summary: "List the memories of a person",
			Query: []string{"user"}, Answer: memories.List{}, Status: 200, Scope: access.ToSearch, Serve: withTarget(a.listMemories)},
		{Method: http.MethodDelete, Path: route.SpacePath + "/memories/{id}", Name: "forget-memory",
			Summary: "Remove a memory of a person; its message stays",
			Query:   []string{"user"}, Answer: levelAnswer{}, Status: 200, Scope: access.ToOpen, Write: true, Serve: a.forget},
	}
}

// levelAnswer says how durable a write is.
type levelAnswer struct {
	Durability service.Durability `json:"durability"`
	Degraded   bool               `json:"degraded,omitempty"`
	Fallback   string             `json:"fallback,omitempty"`
}

type memoryAnswer struct {
	memories.Memory
	levelAnswer
}

// levelOf returns the status and the body that tell the level of a write.
func levelOf(ans *service.Answer) (int, levelAnswer) {
	level := levelAnswer{ans.Durability, ans.Degraded, ans.Fallback}
	if ans.Degraded {
		return http.StatusAccepted, level
	}
	return http.StatusOK, level
}

func (a *api) remember(w http.ResponseWriter, r *http.Request) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	cmd, level, err := a.command(r, body)
	if err != nil {
		return err
	}
	var choice memories.Choice
	if err := readSearchFields(body, map[string]searchField{"message": {&choice.Message, wantText}, "words": {&choice.Words, wantText}}); err != nil {
		return err
	}
	if (choice.Message == "") == (strings.TrimSpace(choice.Words) == "") {
		return problem.New("invalid_body", "want either message or words").At("message")
	}
	made, ans, err := a.svc.Remember(r.Context(), cmd, choice, level)
	if err != nil {
		return err
	}
	status, told := levelOf(&ans)
	return exchange.Reply(w, status, &memoryAnswer{made, told})
}

// personOf returns the person whose memories a request is about.
func personOf(r *http.Request) (string, error) {
	q := parse.NewQuery(r)
	person := q.Values.Get("user")
	if who := access.ClaimsOf(r); who != nil && !who.MaySay(modelapi.Assistant) { // a customer
		person = cmp.Or(person, who.Subject)
	}
	if person == "" {
		q.Fail("user", "the name of a person")
	}
	return person, q.Err
}

func (a *api) listMemories(w http.ResponseWriter, r *http.Request, space, _ string) error {
	person, err := personOf(r)
	if err != nil {
		return err
	}
	list, err := a.svc.Memories(r.Context(), space, person)
	if err != nil {
		return err
	}
	return exchange.Reply(w, http.StatusOK, &list)
}

func (a *api) forget(w http.ResponseWriter, r *http.Request) error {
	person, err := personOf(r)
	if err != nil {
		return err
	}
	cmd, level, err := a.command(r, nil)
	if err != nil {
		return err
	}
	ans, err := a.svc.Forget(r.Context(), cmd, person, r.PathValue("id"), level)
	if err != nil {
		return err
	}
	status, told := levelOf(&ans)
	return exchange.Reply(w, status, &told)
}
