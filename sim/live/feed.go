package live

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
)

// The checkers read the changes of a space as a change feed, because other readers get no overwritten or expired content.
// The feed never stores a position, so nodes give it all that they hold, and retention frees nothing once it exists.
const (
	feedName    = "checkers"
	feedSession = changefeed.Prefix + feedName
)

// spaceChanges reads all changes of a space, with the content that was replaced or has expired. It opens the feed's session
// at a node that lacks it, so a node that was wiped or restored can be read while its link is cut.
func (w *web) spaceChanges(ctx context.Context, node, space string, onBegin func()) ([]session.Change, error) {
	changes, err := w.changes(ctx, node, spacePath(space), url.Values{"feed": {feedName}}, onBegin)
	if !isRefusal(err, "session_not_found") {
		return changes, err
	}
	body := jsonOf(map[string]any{"id": feedSession, "labels": map[string]string{"kind": changefeed.Kind}})
	open := question{method: http.MethodPost, path: spacePath(space) + "/sessions", body: body}
	if err := w.read(ctx, node, open, &struct{}{}); err != nil && !isRefusal(err, "session_exists") {
		return nil, err
	}
	return w.changes(ctx, node, spacePath(space), url.Values{"feed": {feedName}}, nil)
}

func isRefusal(err error, code string) bool {
	refused, ok := errors.AsType[*refusal](err)
	return ok && refused.code == code
}

// ofFeed reports whether the session with an id holds the checkers' feed. No call of a plan is about that session.
func ofFeed(id string) bool {
	name, _ := session.NameOf(id)
	return name == feedSession
}
