package httpapi

import (
	"errors"
	"fmt"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// briefWrite is [parse.Query.Brief] for a write, which may also come over a WebSocket.
func briefWrite(w http.ResponseWriter, r *http.Request) (bool, error) {
	if piped, ok := w.(*exchange.Recorder); ok {
		return piped.Brief, nil
	}
	if raw := r.URL.RawQuery; raw == "" || raw == "brief=true" { // nearly all writes
		return raw != "", nil
	}
	q := parse.NewQuery(r)
	q.Err = nil // a write takes no other parameter, so the rest of the query may be anything
	brief := q.Brief()
	return brief, q.Err
}

func withBrief(r *http.Request) *http.Request {
	return r.WithContext(service.WithBrief(r.Context()))
}

// replyBrief answers a write of a session with the headers alone.
func replyBrief(w http.ResponseWriter, ans *service.Answer) {
	version, status := writeStatus(w, ans, http.StatusOK)
	setETag(w, version)
	w.WriteHeader(status)
}

// pageVersions shortens the versions of messages. If the page is brief, it gives one for all in their place.
func (a *api) pageVersions(space, id string, messages []session.Message, brief bool) (all string, err error) {
	if brief {
		var v vclock.Vector
		v, err = a.takeVersions(space, messages)
		all = a.token(space, id, v, "")
	}
	a.shortenMessages(space, id, messages)
	return all, err
}

// takeVersions empties the versions of messages, and returns one that covers them all.
func (a *api) takeVersions(space string, messages []session.Message) (all vclock.Vector, err error) {
	var checkpoint session.CheckpointID // the last one that all has taken in
	for i := range messages {
		m := &messages[i]
		v, err := session.ParseVersion(m.Version)
		if err != nil {
			return all, fmt.Errorf("version of message %s: %w", m.ID, err)
		}
		all, m.Version = all.Merge(v.Beyond), ""
		if !v.Short() || v.Checkpoint == checkpoint {
			continue
		}
		checkpoint = v.Checkpoint
		whole, err := a.expand(space, v)
		if err != nil && !errors.Is(err, session.ErrNoCheckpoint) { // without it the version covers the page, but not all before it
			return all, fmt.Errorf("version of message %s: %w", m.ID, err)
		}
		all = whole.Merge(all)
	}
	return all, nil
}

// dropVersions empties the versions of changes: next of their page covers them all.
func dropVersions(changes []session.Change) {
	for i := range changes {
		c := &changes[i]
		if c.Version = ""; c.Message != nil {
			c.Message.Version = ""
		}
	}
}
