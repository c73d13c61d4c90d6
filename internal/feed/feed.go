// Package feed passes the changes of a space on to other systems: each change at least once, those
// of one session in their order. The place where it stopped is kept in the space itself, so that any
// machine can go on.
package feed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/session"
)

// API is the HTTP API of a node, such as a [client.Client].
type API interface {
	Do(ctx context.Context, call client.Call, answer any) error
}

// Change is one change as the API has it.
type Change struct {
	Session string // whose order counts
	Op      string // unique: who gets it twice can tell
	JSON    []byte
}

// Sink is the other system.
type Sink interface {
	// Send returns when the system has taken all changes, in their order.
	Send(ctx context.Context, changes []Change) error
	Close()
}

// Feed passes changes on.
type Feed struct {
	API   API
	Space string
	Name  string // one place to go on from for each
	Sink  Sink
	Log   *slog.Logger

	feeds map[string]bool // by session whose name looks like that of a feed's place: whether it is one
}

// Pauses between tries.
const (
	firstPause   = 100 * time.Millisecond
	longestPause = 30 * time.Second
	waitFor      = "30s" // for changes
	pageSize     = 200
)

// session is where a feed notes how far it came.
func (f *Feed) session() string { return "feed " + f.Name }

// Run goes on where the feed of the name stopped, or at the beginning of the space, until ctx ends.
func (f *Feed) Run(ctx context.Context) error {
	defer f.Sink.Close()
	since, err := f.begin(ctx)
	for pause := firstPause; err == nil; {
		var list []Change
		var next string
		if list, next, err = f.page(ctx, since); err != nil {
			break
		}
		if len(list) == 0 {
			since = next
			continue
		}
		for {
			if err = f.Sink.Send(ctx, list); err == nil {
				break
			}
			f.Log.Warn("changes not taken; they are sent again", slog.Int("changes", len(list)), slog.Duration("in", pause), slog.Any("error", err))
			select {
			case <-ctx.Done():
				return context.Cause(ctx)
			case <-time.After(pause):
			}
			pause = min(2*pause, longestPause)
		}
		pause = firstPause
		if err = f.note(ctx, next); err == nil {
			since = next
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// place is the session in which a feed notes how far it came.
type place struct {
	Labels  map[string]string `json:"labels"`
	Context struct {
		Since string `json:"since"`
	} `json:"context"`
}

// begin finds out where to go on.
func (f *Feed) begin(ctx context.Context) (since string, err error) {
	var at place
	err = f.API.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, f.session(), "")}, &at)
	if p, ok := errors.AsType[*client.Problem](err); ok && (p.Code == "session_not_found" || p.Code == "session_erased") {
		body, err := json.Marshal(map[string]any{"id": f.session(), "labels": map[string]string{"kind": "feed"}})
		if err != nil {
			return "", fmt.Errorf("begin the feed: %w", err)
		}
		err = f.API.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(f.Space, "", "/sessions"), Body: body}, nil)
		if err != nil {
			return "", fmt.Errorf("begin the feed: %w", err)
		}
	} else if err != nil {
		return "", fmt.Errorf("find where the feed stopped: %w", err)
	}
	// A node with a session_ttl would have it expire while nothing changes.
	call := client.Call{Method: http.MethodPost, Path: client.Path(f.Space, f.session(), "/expiry"), Body: []byte(`{"never":true}`)}
	if err := f.API.Do(ctx, call, nil); err != nil {
		return "", fmt.Errorf("keep the feed's place: %w", err)
	}
	return at.Context.Since, nil
}

func (f *Feed) note(ctx context.Context, since string) error {
	body, err := json.Marshal(map[string]string{"since": since})
	if err == nil {
		call := client.Call{Method: http.MethodPatch, Path: client.Path(f.Space, f.session(), "/context"), Body: body}
		err = f.API.Do(ctx, call, nil)
	}
	if err != nil {
		return fmt.Errorf("note how far the feed came: %w", err)
	}
	return nil
}

// page waits for changes. Repeats and the changes of feeds themselves are left out.
func (f *Feed) page(ctx context.Context, since string) (list []Change, next string, err error) {
	var page struct {
		Changes []json.RawMessage `json:"changes"`
		Next    string            `json:"next"`
	}
	query := url.Values{"wait": {waitFor}, "limit": {fmt.Sprint(pageSize)}}
	body, err := json.Marshal(map[string]string{"since": since})
	if err != nil {
		return nil, "", fmt.Errorf("ask for changes: %w", err)
	}
	call := client.Call{Method: http.MethodPost, Path: client.Path(f.Space, "", "/changes?"+query.Encode()), Body: body}
	if err := f.API.Do(ctx, call, &page); err != nil {
		return nil, "", fmt.Errorf("ask for changes: %w", err)
	}
	for _, raw := range page.Changes {
		var c struct {
			Type    string `json:"type"`
			Session string `json:"session"`
			Op      string `json:"op"`
		}
		if err := json.Unmarshal(raw, &c); err != nil {
			return nil, "", fmt.Errorf("read a change: %w", err)
		}
		of, err := f.isFeed(ctx, c.Session)
		if err != nil {
			return nil, "", err
		}
		if !of && c.Type != session.ChangeRepeat {
			list = append(list, Change{c.Session, c.Op, raw})
		}
	}
	return list, page.Next, nil
}

// isFeed reports whether a session keeps the place of a feed. Clients may use such a name too.
func (f *Feed) isFeed(ctx context.Context, session string) (bool, error) {
	if !strings.HasPrefix(session, "feed ") {
		return false, nil
	}
	if of, known := f.feeds[session]; known {
		return of, nil
	}
	var at place
	err := f.API.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, session, "")}, &at)
	if _, refused := errors.AsType[*client.Problem](err); err != nil && !refused {
		return false, fmt.Errorf("look at session %s: %w", session, err)
	}
	if f.feeds == nil {
		f.feeds = map[string]bool{}
	}
	f.feeds[session] = at.Labels["kind"] == "feed"
	return f.feeds[session], nil
}
