package feed

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/session/waiting"
)

// A feed with a [Feed.Console] sends notices in place of changes: that a session waits for a person, and that it no longer does.
// A change only tells the feed which session to look at. The notice says what the node's waiting list has at that moment, so a
// feed that was stopped sends nothing about a wait that has ended meanwhile.

// notice is what the receiver gets. It has no text of the conversation, and no label.
type notice struct {
	ID      string    `json:"id"`
	Type    string    `json:"type"`
	Space   string    `json:"space"`
	Session string    `json:"session"`
	Waits   bool      `json:"waits"`
	Reasons []string  `json:"reasons,omitempty"`
	Since   time.Time `json:"since,omitzero"`
	Link    string    `json:"link"`
}

// announcement is the last notice about a session that waits. The feed stores it with its position, under a hash of the name.
type announcement struct {
	Reasons string    `json:"reasons"`
	Asked   time.Time `json:"asked"` // the latest request for an approval
}

// noticesOf returns the notices for a page of changes. Each has the position of the first change of its session.
func (f *Feed) noticesOf(ctx context.Context, changes []Change) (notices []Change, _ error) {
	looked := map[string]bool{}
	for _, c := range changes {
		name, _ := session.NameOf(c.Session)
		before, announced := f.announced[digest(name)]
		if looked[name] || !announced && !c.marksWaiting {
			continue
		}
		looked[name] = true
		waiter, err := f.readWaiter(ctx, name)
		if err != nil {
			return nil, err
		}
		now := announcementOf(&waiter)
		if now.Reasons == before.Reasons && !now.Asked.After(before.Asked) {
			continue
		}
		n := notice{
			ID: digest(c.ID, now.Reasons, now.Asked.Format(time.RFC3339Nano)), Type: "waiting", Space: f.Space, Session: name,
			Waits: now.Reasons != "", Reasons: waiter.Reasons, Since: waiter.Since,
			Link: f.Console + "#session/" + url.PathEscape(f.Space) + "/" + url.PathEscape(name),
		}
		notices = append(notices, Change{ID: n.ID, Session: name, JSON: rawjson.MustMarshal(n), op: c.op, version: c.version, announces: &now})
	}
	return notices, nil
}

// readWaiter returns a session's entry in the waiting list, which is empty if the session does not wait.
func (f *Feed) readWaiter(ctx context.Context, name string) (client.WaitingSession, error) {
	var page client.WaitingPage
	query := url.Values{"space": {f.Space}, "session": {name}}
	if err := f.call(ctx, client.Call{Method: http.MethodGet, Path: "/v1/waiting?" + query.Encode()}, &page); err != nil {
		return client.WaitingSession{}, fmt.Errorf("ask whether session %s waits: %w", name, err)
	}
	if len(page.Waiting) == 0 {
		return client.WaitingSession{}, nil
	}
	return page.Waiting[0], nil
}

func announcementOf(w *client.WaitingSession) announcement {
	a := announcement{Reasons: strings.Join(w.Reasons, ",")}
	for _, approval := range w.Approvals {
		if approval.Status == approvals.Waiting && approval.AskedAt.After(a.Asked) {
			a.Asked = approval.AskedAt
		}
	}
	return a
}

// noteAnnounced remembers the notices that the sink has taken, for the next write of the position.
func (f *Feed) noteAnnounced(sent []Change) {
	for _, c := range sent {
		if c.announces == nil {
			continue
		}
		if f.announced == nil {
			f.announced = map[string]announcement{}
		}
		if f.newlyAnnounced == nil {
			f.newlyAnnounced = map[string]*announcement{}
		}
		key := digest(c.Session)
		f.announced[key], f.newlyAnnounced[key] = *c.announces, c.announces
		if c.announces.Reasons == "" {
			delete(f.announced, key)
			f.newlyAnnounced[key] = nil
		}
	}
}

// hasWaitingLabel reports whether the labels of a change set or remove a waiting label.
func hasWaitingLabel(labels map[string]json.RawMessage) bool {
	return slices.ContainsFunc(session.SortedKeys(labels), waiting.IsKey)
}
