package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/vclock"
)

func (a *api) digest(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	q := newQuery(r)
	dq := service.DigestQuery{Space: space, Session: id, At: q.session("at")}
	if id == "" {
		dq.After, dq.Through = q.session("after"), q.session("through")
		dq.Each, dq.Brief = q.oneOf("each", "false", "true") == "true", q.brief()
	}
	if q.values.Has("limit") || dq.Each || dq.After != "" || dq.Through != "" {
		dq.Limit = q.limit()
	}
	if q.err != nil {
		return q.err
	}
	if id == "" && dq.At == "" { // it reads all sessions of the space
		select {
		case a.digesting <- struct{}{}:
			defer func() { <-a.digesting }()
		case <-r.Context().Done():
			return r.Context().Err()
		}
	}
	d, err := a.svc.Digest(r.Context(), dq)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &d)
}

// session gives a parameter that names a session or a node.
func (q *query) session(name string) string {
	s := q.values.Get(name)
	if s != "" && checkName(s, name) != nil {
		q.fail(name, "a name")
	}
	return s
}

func (a *api) repair(w http.ResponseWriter, r *http.Request) error {
	space, id, err := target(r)
	if err != nil {
		return err
	}
	body, err := readBody(w, r)
	if err != nil {
		return err
	}
	other, err := readDigest(body)
	if err != nil {
		return err
	}
	d, err := a.svc.Repair(r.Context(), space, id, other)
	if err != nil {
		return err
	}
	return reply(w, http.StatusOK, &d)
}

func readDigest(b []byte) (d service.Digest, err error) {
	rd, err := newReader(b)
	if err != nil {
		return d, err
	}
	err = rd.members(b, "", func(name string, v []byte) (err error) {
		switch name {
		case "version":
			d.Version, err = rd.str(v, name)
		case "digest":
			d.Digest, err = rd.str(v, name)
		default:
			return unknownField(name)
		}
		return err
	})
	if err != nil {
		return d, err
	}
	if _, err := vclock.ParseRecord(d.Version); err != nil {
		return d, problem("bad_version", "version: %v", err).at("version")
	}
	return d, nil
}
