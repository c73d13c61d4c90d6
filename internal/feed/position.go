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
	storePositionEvery       = time.Hour
	storeSharedPositionEvery = 24 * time.Hour
)

// positionSession is the session in which a feed stores its position.
type positionSession struct {
	Labels  map[string]string `json:"labels"`
	Context position          `json:"context"`
	Updated time.Time         `json:"updated_at"`
	Expires *time.Time        `json:"expires_at"`
}

// position is the context of a [positionSession].
type position struct {
	Began     string                  `json:"began,omitempty"`
	Since     string                  `json:"since,omitempty"`
	Awaited   []*awaited              `json:"awaited,omitempty"`
	Receiver  string                  `json:"receiver,omitempty"`
	Announced map[string]announcement `json:"announced,omitempty"`
	Notices   bool                    `json:"notices,omitempty"` // the feed has a [Feed.Console]
}

// positionSessionName returns the space and the name of the session that holds the feed's position.
func (f *Feed) positionSessionName() (space, name string) {
	return changefeed.ID{Name: f.Name, AllSpaces: f.shared}.PositionIn(f.Space)
}

var withOrWithout = map[bool]string{true: "with", false: "without"}

// loadPosition reads the feed's stored position. It opens the position's session if there is none.
func (f *Feed) loadPosition(ctx context.Context) error {
	var at positionSession
	space, name := f.positionSessionName()
	found, err := f.readSession(ctx, space, name, &at)
	if err != nil {
		return fmt.Errorf("find where the feed stopped: %w", err)
	}
	if !found {
		if err := f.openPositionSession(ctx, &at); err != nil {
			return fmt.Errorf("begin the feed: %w", err)
		}
	}
	// A receiver of notices must get no conversation, and a receiver of all changes must miss none.
	if at.Context.Notices != (f.Console != "") {
		return fmt.Errorf("the feed %q was begun %s --waiting; keep that, or give this feed another name", f.Name, withOrWithout[at.Context.Notices])
	}
	if err := f.identifyReceiver(&at); err != nil {
		return err
	}
	if err := f.removeExpiry(ctx, space, name, &at); err != nil {
		return err
	}
	f.since, f.awaited, f.noted = at.Context.Since, at.Context.Awaited, at.Updated
	f.announced, f.newlyAnnounced = at.Context.Announced, nil
	if f.since != "" && f.receiver != "" && f.receiver != at.Context.Receiver {
		return f.storePosition(ctx)
	}
	return nil
}

// openPositionSession opens the session of the feed's position, and reads it into at.
func (f *Feed) openPositionSession(ctx context.Context, at *positionSession) error {
	first, err := f.firstPosition(ctx)
	if err != nil {
		return err
	}
	space, name := f.positionSessionName()
	return f.openSession(ctx, space, name, map[string]string{"kind": changefeed.Kind}, first, at)
}

// firstPosition returns the position of a feed that has stored none. Nodes give the feed nothing that had expired or was
// replaced at the version Began. A shared feed takes over from the space's own feed of the same name.
func (f *Feed) firstPosition(ctx context.Context) (position, error) {
	if f.shared {
		var own positionSession
		found, err := f.readSession(ctx, f.Space, changefeed.Prefix+f.Name, &own)
		if err != nil {
			return position{}, err
		}
		if found && own.Labels["kind"] == changefeed.Kind && own.Context.Since != "" {
			return position{Since: own.Context.Since, Awaited: withoutNames(own.Context.Awaited), Announced: own.Context.Announced, Notices: own.Context.Notices}, nil
		}
	}
	if f.late {
		return position{Notices: f.Console != ""}, nil
	}
	var page struct {
		Held string `json:"held"`
	}
	err := f.call(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, "", "/changes?limit=1&missing=mark&held=true")}, &page)
	return position{Began: page.Held, Notices: f.Console != ""}, err
}

// readSession reads a session into doc, and reports whether it exists.
func (f *Feed) readSession(ctx context.Context, space, name string, doc any) (bool, error) {
	err := f.call(ctx, client.Call{Method: http.MethodGet, Path: client.Path(space, name, "")}, doc)
	if client.IsCode(err, "session_not_found", "session_erased") {
		return false, nil
	}
	return err == nil, err
}

func (f *Feed) openSession(ctx context.Context, space, name string, labels map[string]string, values any, opened *positionSession) error {
	body := rawjson.MustMarshal(map[string]any{"id": name, "labels": labels, "context": values})
	return f.call(ctx, client.Call{Method: http.MethodPost, Path: client.Path(space, "", "/sessions"), Body: body}, opened)
}

// removeExpiry stops a session from expiring at a node with a session_ttl.
func (f *Feed) removeExpiry(ctx context.Context, space, name string, at *positionSession) error {
	if at.Expires == nil {
		return nil
	}
	call := client.Call{Method: http.MethodPost, Path: client.Path(space, name, "/expiry"), Body: []byte(`{"never":true}`)}
	if err := f.call(ctx, call, nil); err != nil {
		return fmt.Errorf("keep the feed's place: %w", err)
	}
	return nil
}

// nextPositionWrite returns when the feed must store its position again, even if that has not moved.
func (f *Feed) nextPositionWrite() time.Time {
	if f.shared {
		return f.noted.Add(storeSharedPositionEvery)
	}
	return f.noted.Add(storePositionEvery)
}

// moveTo moves the position past changes that the sink has taken. A shared feed stores the position at the end of its
// turn, when it does not hold a page.
func (f *Feed) moveTo(ctx context.Context, since string) error {
	f.since, f.moved = since, true
	if f.shared {
		return nil
	}
	return f.storePosition(ctx)
}

// storePositionIfDue stores the position if it has moved, or if the time of [Feed.nextPositionWrite] has come.
func (f *Feed) storePositionIfDue(ctx context.Context) error {
	if !f.moved && time.Now().Before(f.nextPositionWrite()) {
		return nil
	}
	return f.storePosition(ctx)
}

// storePosition stores the position, and the awaited changes if these have changed.
func (f *Feed) storePosition(ctx context.Context) error {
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
	if f.newlyAnnounced != nil {
		patch["announced"] = f.newlyAnnounced
	}
	space, name := f.positionSessionName()
	if err := f.patchSession(ctx, space, name, patch); err != nil {
		return fmt.Errorf("note how far the feed came: %w", err)
	}
	f.moved, f.awaitedChanged, f.newlyAnnounced, f.noted = false, false, nil, time.Now()
	return nil
}

func (f *Feed) patchSession(ctx context.Context, space, name string, patch any) error {
	body, err := json.Marshal(patch)
	if err != nil {
		return err
	}
	return f.call(ctx, client.Call{Method: http.MethodPatch, Path: client.Path(space, name, "/context"), Body: body}, nil)
}
