package httpapi

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Answers tell a client what it has seen, in [parse.HeaderAfter]. The client sends that version with its writes at
// other nodes. A node that lacks a part of the version stores the version with the new messages, which are then listed
// after all that the client had seen.

const (
	maxAfterVersions = 256     // in one request
	maxAfterBytes    = 1 << 10 // of the version in an answer, so that a client can send those of several nodes
)

// seenByClient returns all that the versions in the headers of a write cover, or nil if there are none. Of a version whose
// checkpoint is not here, only the origins beyond that checkpoint count.
func (a *api) seenByClient(r *http.Request, space string) (*vclock.Vector, error) {
	var versions []session.Version
	if token := r.Header.Get(parse.HeaderVersion); token != "" {
		if last, err := session.ParseVersion(token); err == nil { // [api.catchUp] refuses a bad one, and a batch ignores it
			versions = append(versions, last)
		}
	}
	count := 0
	for _, line := range r.Header[parse.HeaderAfter] {
		for token := range strings.FieldsFuncSeq(line, func(c rune) bool { return c == ',' || c == ' ' || c == '\t' }) {
			count++
			if count > maxAfterVersions {
				return nil, problem.New("bad_header", "more than %d versions", maxAfterVersions).At(parse.HeaderAfter)
			}
			v, err := parse.Version(token, parse.HeaderAfter)
			if err != nil {
				return nil, err
			}
			versions = append(versions, v)
		}
	}
	if len(versions) == 0 {
		return nil, nil
	}
	var seen vclock.Vector
	for _, v := range versions {
		all, err := a.expand(space, v)
		if errors.Is(err, session.ErrNoCheckpoint) {
			all = v.Beyond
		} else if err != nil {
			return nil, err
		}
		seen = seen.Merge(all)
	}
	return &seen, nil
}

// dropVersionIfHeld takes the client's version out of a command if this node has all of it.
func (a *api) dropVersionIfHeld(ctx context.Context, cmd *session.Command) {
	if cmd.Saw == nil {
		return
	}
	whole, err := a.svc.Covers(ctx, cmd.Space, cmd.Session, *cmd.Saw)
	if whole && err == nil { // the write reports a fault
		cmd.Saw = nil
	}
}

// setAfterForRead sets [parse.HeaderAfter] for messages that were just read. last is the op of the last one.
func (a *api) setAfterForRead(ctx context.Context, w http.ResponseWriter, space, id string, last vclock.Dot) error {
	held, err := a.svc.Held(ctx, space, id)
	if err == nil {
		setAfter(w, a.token(space, id, held, ""), last)
	}
	return err
}

// setAfterForPage is [api.setAfterForRead] for a page.
func (a *api) setAfterForPage(ctx context.Context, w http.ResponseWriter, space, id string, page []session.Message) error {
	if len(page) == 0 {
		return nil
	}
	return a.setAfterForRead(ctx, w, space, id, page[len(page)-1].Dot)
}

// setAfter sets [parse.HeaderAfter]. The last op stands for a version that is too long: a node that has that op has all
// that the op followed.
func setAfter(w http.ResponseWriter, version string, last vclock.Dot) {
	if len(version) > maxAfterBytes {
		version = vclock.Of(last).String()
	}
	w.Header()[parse.HeaderAfter] = []string{version}
}
