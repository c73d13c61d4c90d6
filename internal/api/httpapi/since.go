package httpapi

import (
	"bytes"
	"net/http"

	"github.com/causeway-sync/causeway/internal/session"
)

// sinceSchema is the body of a call that lists what a version does not cover.
type sinceSchema struct {
	Since string `json:"since,omitempty" doc:"version token; absent: that of the query, or from the beginning"`
}

// since gives the version from which on changes are wanted: that of a large space outgrows
// what proxies take as an address, and comes in a body.
func (q *query) since(w http.ResponseWriter, r *http.Request) session.Version {
	token := q.values.Get("since")
	if r.Method == http.MethodPost && q.err == nil {
		token, q.err = readSince(w, r, token)
	}
	v, err := version(token, "since")
	if err != nil && q.err == nil {
		q.err = err
	}
	return v
}

func readSince(w http.ResponseWriter, r *http.Request, token string) (string, error) {
	b, err := readBody(w, r)
	if err != nil || len(bytes.TrimSpace(b)) == 0 {
		return token, err
	}
	rd, err := newReader(b)
	if err != nil {
		return token, err
	}
	return token, rd.members(b, "", func(name string, v []byte) (err error) {
		if name != "since" {
			return unknownField(name)
		}
		token, err = rd.str(v, name)
		return err
	})
}
