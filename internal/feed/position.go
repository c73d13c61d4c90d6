package feed

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
)

// The longest times between two writes of a position, unless the receiver is down. Nodes keep nothing for a feed that has been
// silent for [changefeed.MaxSilence].
const (
	noteEvery       = time.Hour
	noteSharedEvery = 24 * time.Hour
)

// place is the session in which a feed notes how far it came.
type place struct {
	Labels  map[string]string `json:"labels"`
	Context position          `json:"context"`
	Updated time.Time         `json:"updated_at"`
	Expires *time.Time        `json:"expires_at"`
}

// position is the context of a [place].
type position struct {
	Began    string     `json:"began,omitempty"`
	Since    string     `json:"since,omitempty"`
	Awaited  []*awaited `json:"awaited,omitempty"`
	Receiver string     `json:"receiver,omitempty"`
}

// placeName returns the space and the name of the session that holds the feed's position.
func (f *Feed) placeName() (space, name string) {
	return changefeed.ID{Name: f.Name, AllSpaces: f.shared}.PositionIn(f.Space)
}

// begin finds out where to go on.
func (f *Feed) begin(ctx context.Context) error {
	var at place
	space, name := f.placeName()
	found, err := f.readSession(ctx, space, name, &at)
	if err != nil {
		return fmt.Errorf("find where the feed stopped: %w", err)
	}
	if !found {
		if err := f.register(ctx, &at); err != nil {
			return fmt.Errorf("begin the feed: %w", err)
		}
	}
	if err := f.identifyReceiver(&at); err != nil {
		return err
	}
	if err := f.keepSession(ctx, space, name, &at); err != nil {
		return err
	}
	f.since, f.awaited, f.noted = at.Context.Since, at.Context.Awaited, at.Updated
	if f.since != "" && f.receiver != "" && f.receiver != at.Context.Receiver {
		return f.note(ctx)
	}
	return nil
}

// register opens the session of the feed's position, and reads it into at.
func (f *Feed) register(ctx context.Context, at *place) error {
	first, err := f.firstPosition(ctx)
	if err != nil {
		return err
	}
	space, name := f.placeName()
	return f.openSession(ctx, space, name, map[string]string{"kind": changefeed.Kind}, first, at)
}

// firstPosition returns the position of a feed that has stored none. Nodes give the feed nothing that had expired or was
// replaced at the version Began. A shared feed takes over from the space's own feed of the same name.
func (f *Feed) firstPosition(ctx context.Context) (position, error) {
	if f.shared {
		var own place
		found, err := f.readSession(ctx, f.Space, changefeed.Prefix+f.Name, &own)
		if err != nil {
			return position{}, err
		}
		if found && own.Labels["kind"] == changefeed.Kind && own.Context.Since != "" {
			return position{Since: own.Context.Since, Awaited: withoutNames(own.Context.Awaited)}, nil
		}
	}
	if f.late {
		return position{}, nil
	}
	var page struct {
		Held string `json:"held"`
	}
	err := f.call(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, "", "/changes?limit=1&missing=mark&held=true")}, &page)
	return position{Began: page.Held}, err
}

// readSession reads a session into doc, and reports whether it exists.
func (f *Feed) readSession(ctx context.Context, space, name string, doc any) (bool, error) {
	err := f.call(ctx, client.Call{Method: http.MethodGet, Path: client.Path(space, name, "")}, doc)
	if client.IsCode(err, "session_not_found", "session_erased") {
		return false, nil
	}
	return err == nil, err
}

func (f *Feed) openSession(ctx context.Context, space, name string, labels map[string]string, values any, opened *place) error {
	body := rawjson.MustMarshal(map[string]any{"id": name, "labels": labels, "context": values})
	return f.call(ctx, client.Call{Method: http.MethodPost, Path: client.Path(space, "", "/sessions"), Body: body}, opened)
}

// keepSession stops a session from expiring at a node with a session_ttl.
func (f *Feed) keepSession(ctx context.Context, space, name string, at *place) error {
	if at.Expires == nil {
		return nil
	}
	call := client.Call{Method: http.MethodPost, Path: client.Path(space, name, "/expiry"), Body: []byte(`{"never":true}`)}
	if err := f.call(ctx, call, nil); err != nil {
		return fmt.Errorf("keep the feed's place: %w", err)
	}
	return nil
}

// nextNote returns when the feed must store its position again, even if that has not moved.
func (f *Feed) nextNote() time.Time {
	if f.shared {
		return f.noted.Add(noteSharedEvery)
	}
	return f.noted.Add(noteEvery)
}

// moveTo moves the position past changes that the sink has taken. A shared feed stores it at the end of its turn, when it
// does not hold a page.
func (f *Feed) moveTo(ctx context.Context, since string) error {
	f.since, f.moved = since, true
	if f.shared {
		return nil
	}
	return f.note(ctx)
}

// noteIfDue stores the position if it has moved, or if the time of [Feed.nextNote] has come.
func (f *Feed) noteIfDue(ctx context.Context) error {
	if !f.moved && time.Now().Before(f.nextNote()) {
		return nil
	}
	return f.note(ctx)
}

// note stores the position, and the awaited changes if these have changed.
func (f *Feed) note(ctx context.Context) error {
	patch := map[string]any{"since": f.since}
	if f.receiver != "" { // in each write, because two feeds that start together both find no position
		patch["receiver"] = f.receiver
	}
	if f.awaitedChanged {
		patch["awaited"] = f.awaited
		if f.shared {
			patch["awaited"] = withoutNames(f.awaited)
		}
	}
	space, name := f.placeName()
	if err := f.patchSession(ctx, space, name, patch); err != nil {
		return fmt.Errorf("note how far the feed came: %w", err)
	}
	f.moved, f.awaitedChanged, f.noted = false, false, time.Now()
	return nil
}

func (f *Feed) patchSession(ctx context.Context, space, name string, patch any) error {
	body, err := json.Marshal(patch)
	if err != nil {
		return err
	}
	return f.call(ctx, client.Call{Method: http.MethodPatch, Path: client.Path(space, name, "/context"), Body: body}, nil)
}
