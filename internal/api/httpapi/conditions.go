package httpapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

const headerIfNoneMatch = "If-None-Match"

// entityTag is one of a header that lists them (RFC 9110, section 13.1).
type entityTag struct {
	version string
	quoted  bool // as the RFC wants it; clients may leave the quotes out
}

// entityTags reads such a header. Weak tags count like others: proxies that compress answers
// make them of ours, and a version is the same in each encoding.
func entityTags(r *http.Request, header string) []entityTag {
	var tags []entityTag
	for part := range strings.SplitSeq(strings.Join(r.Header[header], ","), ",") {
		part = strings.TrimPrefix(strings.TrimSpace(part), "W/")
		inner, opened := strings.CutPrefix(part, `"`)
		inner, closed := strings.CutSuffix(inner, `"`)
		if opened && closed {
			tags = append(tags, entityTag{inner, true})
		} else if part != "" {
			tags = append(tags, entityTag{part, false})
		}
	}
	return tags
}

// anyTag stands for every version there is.
var anyTag = entityTag{version: "*"}

// ifMatch notes which versions a write may be made on.
func ifMatch(r *http.Request, cmd *session.Command, expand parse.Expander) error {
	tags := entityTags(r, parse.HeaderIfMatch)
	if len(tags) == 0 || slices.Contains(tags, anyTag) {
		return nil
	}
	var versions []vclock.Vector
	for _, tag := range tags {
		v, err := parse.Version(strings.TrimSuffix(tag.version, incompleteTag), parse.HeaderIfMatch)
		if err != nil && tag.quoted {
			continue
		}
		if err != nil {
			return err
		}
		switch at, err := expand(v); {
		case err == nil:
			versions = append(versions, at)
		case !errors.Is(err, session.ErrNoCheckpoint):
			return err
		}
	}
	if len(versions) == 0 {
		return problem.New("version_moved", "%s names no version of a session that this node knows", parse.HeaderIfMatch).At(parse.HeaderIfMatch)
	}
	if cmd.IfMatch = &versions[0]; len(versions) > 1 {
		cmd.IfMatchToo = new(versions[1:])
	}
	return nil
}

// matching reads the one version that a write may be made on.
func (a *api) matching(ctx context.Context, space, token, field string) (*vclock.Vector, error) {
	v, err := parse.Version(token, field)
	if err != nil {
		return nil, err
	}
	at, err := a.expander(ctx, space)(v)
	if errors.Is(err, session.ErrNoCheckpoint) {
		err = problem.New("version_moved", "%s names no version that this node knows", field).At(field)
	}
	return &at, err
}

// has reports whether If-None-Match names a long version, in any form.
func (a *api) has(r *http.Request, long string) bool {
	return slices.ContainsFunc(entityTags(r, headerIfNoneMatch), func(tag entityTag) bool {
		if tag == anyTag || tag.version == long {
			return true
		}
		v, err := session.ParseVersion(tag.version)
		if err != nil || !v.Short() {
			return false
		}
		at, err := a.svc.Expand(r.PathValue("space"), v)
		return err == nil && session.SealedVersion(at, v.Seal) == long
	})
}

// unchanged answers a client that has the version already; then there is nothing else to say. It
// shortens the version.
func (a *api) unchanged(w http.ResponseWriter, r *http.Request, version *string) bool {
	has := a.has(r, *version)
	a.shorten(r.PathValue("space"), r.PathValue("session"), version)
	setETag(w, *version)
	if has {
		w.WriteHeader(http.StatusNotModified)
	}
	return has
}

// ifNoneMatch refuses a write to a session that is as the client does not want it. One that
// opens a session is refused by the id.
func (a *api) ifNoneMatch(r *http.Request) error {
	if r.Header[headerIfNoneMatch] == nil || !strings.Contains(r.Pattern, "{session}") {
		return nil
	}
	space, id, err := parse.Target(r)
	if err != nil {
		return err
	}
	doc, err := a.svc.Session(service.WithBrief(r.Context()), space, id)
	if err != nil || !a.has(r, doc.Version) {
		return nil // the write reports a fault
	}
	a.shorten(space, id, &doc.Version)
	return problem.New("version_moved", "%s: the session is there at %s", headerIfNoneMatch, doc.Version).At(headerIfNoneMatch)
}
