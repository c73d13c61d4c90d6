package httpapi

import (
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/vclock"
)

func (a *api) digest(w http.ResponseWriter, r *http.Request, space, id string) error {
	q := parse.NewQuery(r)
	dq := service.DigestQuery{Space: space, Session: id, At: q.Name("at")}
	if id == "" {
		dq.After, dq.Through = q.Name("after"), q.Name("through")
		dq.Each, dq.Brief = q.Flag("each"), q.Brief()
	}
	if q.Values.Has("limit") || dq.Each || dq.After != "" || dq.Through != "" {
		dq.Limit = q.Limit()
	}
	if q.Err != nil {
		return q.Err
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
	return exchange.Reply(w, http.StatusOK, &d)
}

func (a *api) repair(w http.ResponseWriter, r *http.Request, space, id string) error {
	body, err := exchange.ReadBody(w, r)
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
	return exchange.Reply(w, http.StatusOK, &d)
}

func readDigest(b []byte) (d service.Digest, err error) {
	err = parse.Object(b, func(rd parse.Reader, name string, v []byte) (err error) {
		switch name {
		case "version":
			d.Version, err = rd.String(v, name)
		case "digest":
			d.Digest, err = rd.String(v, name)
		case "order":
			d.Order, err = rd.String(v, name)
		default:
			return parse.UnknownField(name)
		}
		return err
	})
	if err != nil {
		return d, err
	}
	if _, err := vclock.ParseRecord(d.Version); err != nil {
		return d, problem.New("bad_version", "version: %v", err).At("version")
	}
	return d, nil
}
