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

// searchField is a field of a search's body.
type searchField struct {
	into any
	want string
}

// What a field must be.
const (
	wantText   = "a string"
	wantTexts  = "a list of strings"
	wantNumber = "a whole number"
	wantMoment = "a time like 2030-01-31T12:00:00Z"
)

func readSearchFields(b []byte, fields map[string]searchField) error {
	return parse.Object(b, func(_ parse.Reader, name string, value []byte) error {
		field, known := fields[name]
		if !known {
			return parse.UnknownField(name)
		}
		if (name == "label" || name == "session" || name == "space") && string(value) == `""` { // an unset variable must not widen a search
			return parse.WrongType(name, "a string that is not empty")
		}
		if json.Unmarshal(value, field.into) != nil {
			return parse.WrongType(name, field.want)
		}
		return nil
	})
}

func readSearch(b []byte) (q search.Query, err error) {
	err = readSearchFields(b, map[string]searchField{
		"query": {&q.Query, wantText}, "match": {&q.Match, wantText}, "order": {&q.Order, wantText},
		"label": {&q.Label, wantText}, "session": {&q.Session, wantText},
		"roles": {&q.Roles, wantTexts}, "except_roles": {&q.ExceptRoles, wantTexts},
		"from": {&q.From, wantMoment}, "until": {&q.Until, wantMoment},
		"around": {&q.Around, wantNumber}, "limit": {&q.Limit, wantNumber}, "after": {&q.After, wantText},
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
