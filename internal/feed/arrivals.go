package feed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// A change whose large value the node lacks is sent with a placeholder. The feed stores such changes with its position,
// looks for their values from time to time, and sends a notice for each change whose values have arrived.
const (
	maxAwaited   = 400  // changes; they must fit into one op
	looksPerPage = 4    // so that the looks do not hold up new changes
	awaitingWait = "1s" // replaces waitFor when a look is due soon
	firstLook    = time.Second
	lastLook     = time.Minute // the pause between two looks for one value doubles up to this
)

// awaited is a change that was sent with placeholders.
type awaited struct {
	Session string    `json:"session,omitempty"` // empty after [withoutNames]
	Op      string    `json:"op"`
	At      time.Time `json:"at"`
	Origin  string    `json:"origin,omitempty"`
	Message string    `json:"message,omitempty"` // its id, if the change has one
	Tool    bool      `json:"tool,omitempty"`    // the value is a result in the ledger of tools
	Files   []string  `json:"files,omitempty"`

	pause time.Duration
	due   time.Time
}

// awaitedOf returns nil for a change that has no placeholder.
func awaitedOf(raw []byte) (*awaited, error) {
	var c session.Change
	if err := json.Unmarshal(raw, &c); err != nil || !c.Incomplete() {
		return nil, err
	}
	a := &awaited{Op: c.Dot, At: c.At}
	a.describe(&c)
	return a, nil
}

// describe notes where to look for the values of the change.
func (a *awaited) describe(c *session.Change) {
	a.Session, a.Origin, a.Tool, a.Files = c.Session, c.Origin, c.Tool != nil, c.MissingFiles
	if c.Message != nil {
		a.Message = c.Message.ID
	}
}

// withoutNames returns what a shared feed stores of awaited changes. The names of a pinned space's sessions, messages and
// files must stay in its regions, so after a restart the feed reads them from the change again.
func withoutNames(list []*awaited) (bare []*awaited) {
	for _, a := range list {
		bare = append(bare, &awaited{Op: a.Op, At: a.At})
	}
	return bare
}

// await remembers the incomplete changes among those that were sent.
func (f *Feed) await(sent []Change) {
	for _, c := range sent {
		if c.awaited == nil {
			continue
		}
		if len(f.awaited) == maxAwaited {
			f.Log.Warn("too many values are missing; the arrival of the oldest will not be sent", slog.String("op", f.awaited[0].Op))
			f.awaited = f.awaited[1:]
		}
		f.awaited, f.awaitedChanged = append(f.awaited, c.awaited), true
	}
}

// pollWait returns how long the node is to wait for changes.
func (f *Feed) pollWait() string {
	if slices.ContainsFunc(f.awaited, func(a *awaited) bool { return a.pause < lastLook || time.Now().After(a.due) }) {
		return awaitingWait
	}
	return waitFor
}

// sendArrivals looks for the values whose turn it is, and sends the notices. since is the feed's position.
func (f *Feed) sendArrivals(ctx context.Context, since string) error {
	for range min(looksPerPage, len(f.awaited)) {
		a := slices.MinFunc(f.awaited, func(a, b *awaited) int { return a.due.Compare(b.due) })
		if time.Now().Before(a.due) {
			break
		}
		a.pause = min(max(2*a.pause, firstLook), lastLook)
		a.due = time.Now().Add(a.pause)
		arrived, message, err := f.lookFor(ctx, a)
		content := session.Change{Message: message}
		if p, refused := errors.AsType[*client.Problem](err); refused && (p.Status == http.StatusGone || p.Status == http.StatusNotFound) {
			content, err = f.readAgain(ctx, a)
			arrived = !content.Incomplete()
		}
		switch {
		case errors.Is(err, errNoContent):
		case err != nil:
			f.Log.Warn("a missing value was not looked up; the feed tries again", slog.String("op", a.Op), slog.Any("error", err))
			continue
		case !arrived:
			continue
		default:
			if err := f.sendArrival(ctx, a, &content, since); err != nil {
				return err
			}
		}
		f.awaited = slices.DeleteFunc(f.awaited, func(other *awaited) bool { return other == a })
		f.awaitedChanged = true
		if err := f.moveTo(ctx, since); err != nil {
			return err
		}
	}
	return nil
}

// lookPatience ends a look that the client would repeat for long, such as one for history that is away.
const lookPatience = 10 * time.Second

// lookFor reports whether the node has stopped lacking the values of a change. It returns the change's message as it is now.
func (f *Feed) lookFor(ctx context.Context, a *awaited) (arrived bool, message *session.Message, err error) {
	if a.Session == "" {
		c, err := f.readAgain(ctx, a)
		if err != nil {
			return false, nil, err
		}
		a.describe(&c)
	}
	ctx, cancel := context.WithTimeout(ctx, lookPatience)
	defer cancel()
	get := func(rest string, answer any) error {
		return f.API.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, a.Session, rest)}, answer)
	}
	var missing []string
	switch {
	case a.Message != "":
		message = &session.Message{}
		err = get("/messages/"+url.PathEscape(a.Message)+"?missing=mark", message)
		missing = message.MissingFiles
	case a.Tool: // a read of the result would wait for the file
		var here struct{ Files []struct{ ID string } }
		err = get("/files", &here)
		missing = slices.DeleteFunc(slices.Clone(a.Files), func(id string) bool { return slices.Contains(here.Files, struct{ ID string }{id}) })
	default:
		var doc session.Document
		err = get("?missing=mark", &doc)
		missing = doc.MissingFiles
	}
	return !slices.ContainsFunc(a.Files, func(id string) bool { return slices.Contains(missing, id) }), message, err
}

// errNoContent says that the node will never have the content of a change again, for example after an erasure.
var errNoContent = errors.New("the content of the change is gone")

// readAgain reads an awaited change that its session no longer shows. If the session has expired, the node still gives the
// change to this feed, because the feed has stored it as awaited.
func (f *Feed) readAgain(ctx context.Context, a *awaited) (session.Change, error) {
	ctx, cancel := context.WithTimeout(ctx, lookPatience)
	defer cancel()
	var page struct {
		Changes []session.Change `json:"changes"`
	}
	query := f.asFeed(url.Values{"op": {a.Op}, "limit": {"1"}, "missing": {"mark"}})
	if err := f.API.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, "", "/changes?"+query.Encode())}, &page); err != nil {
		return session.Change{}, err
	}
	if len(page.Changes) == 0 || page.Changes[0].Dot != a.Op && page.Changes[0].Type != "forgotten" {
		return session.Change{}, errors.New("the node does not have the change yet")
	}
	c := page.Changes[0]
	if c.Context == nil && c.Tool == nil && (c.Message == nil || c.Message.Redacted) {
		return c, errNoContent
	}
	return c, nil
}

func (f *Feed) sendArrival(ctx context.Context, a *awaited, content *session.Change, since string) error {
	raw, err := json.Marshal(session.Change{
		Type: views.ChangeArrived, Session: a.Session, Dot: a.Op, Version: since, At: a.At, Origin: a.Origin,
		Message: content.Message, Context: content.Context, Tool: content.Tool,
	})
	if err != nil {
		return fmt.Errorf("encode the arrival of %s: %w", a.Op, err)
	}
	if f.SkipCheckpoints {
		if raw, err = withoutCheckpoints(raw); err != nil {
			return err
		}
	}
	notice, err := readChange(f.Space, raw)
	if err == nil {
		_, err = f.send(ctx, []Change{notice})
	}
	return err
}
