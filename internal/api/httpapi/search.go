package httpapi

import (
	"encoding/json"
	"errors"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/access"
	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/search"
	"github.com/causeway-sync/causeway/internal/session"
)

// The API description names its schemas by these types.
type (
	searchSchema search.Query
	searchAnswer search.Answer
)

func (a *api) searchMessages(w http.ResponseWriter, r *http.Request, space, _ string) error {
	body, err := exchange.ReadBody(w, r)
	if err != nil {
		return err
	}
	q, err := readSearch(body)
	if err != nil {
		return badSearch(err)
	}
	answer, err := a.svc.Search(r.Context(), space, q)
	if err != nil {
		return badSearch(err)
	}
	audited := access.DetailsOf(r.Context())
	for i := range answer.Hits {
		audited.NoteRead(space, answer.Hits[i].Session)
	}
	return exchange.Reply(w, http.StatusOK, &answer)
}

func readSearch(b []byte) (q search.Query, err error) {
	const text, number, moment = "a string", "a whole number", "a time like 2030-01-31T12:00:00Z"
	fields := map[string]struct {
		into any
		want string
	}{
		"query": {&q.Query, text}, "match": {&q.Match, text}, "order": {&q.Order, text}, "label": {&q.Label, text}, "session": {&q.Session, text},
		"roles": {&q.Roles, "a list of strings"}, "except_roles": {&q.ExceptRoles, "a list of strings"},
		"from": {&q.From, moment}, "until": {&q.Until, moment},
		"around": {&q.Around, number}, "limit": {&q.Limit, number}, "after": {&q.After, text},
	}
	err = parse.Object(b, func(_ parse.Reader, name string, value []byte) error {
		field, known := fields[name]
		if !known {
			return parse.UnknownField(name)
		}
		if (name == "label" || name == "session") && string(value) == `""` { // an unset variable must not widen a search
			return parse.WrongType(name, "a string that is not empty")
		}
		if json.Unmarshal(value, field.into) != nil {
			return parse.WrongType(name, field.want)
		}
		return nil
	})
	if err != nil {
		return q, err
	}
	if q.Roles != nil && len(q.Roles) == 0 {
		return q, parse.WrongType("roles", "a list that is not empty")
	}
	if q.Session != "" && !session.IsExact(q.Session) && session.CheckSessionName(q.Session) != nil {
		return q, parse.WrongType("session", "the name of a session")
	}
	return q, q.Check()
}

// badSearch names the field of a query that was refused.
func badSearch(err error) error {
	bad, ok := errors.AsType[*search.QueryError](err)
	if !ok {
		return err
	}
	return problem.New("invalid_body", "%v", bad).At(bad.Field).WithLimit(bad.Limit)
}
