// Package feed passes the changes of a space on to other systems: each change at least once, those
// of one session in their order. A feed's position is stored in the space itself, so that any machine
// can continue the feed.
package feed

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/rawjson"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/session/views"
)

// API is the HTTP API of a node, such as a [client.Client].
type API interface {
	Do(ctx context.Context, call client.Call, answer any) error
}

// Sink is the system that receives the changes.
type Sink interface {
	// Send returns nil when the system has taken all changes, in their order. After an error
	// the feed sends them again, unless the error is a [failure] that says otherwise.
	Send(ctx context.Context, changes []Change) error
	Close()
}

// Feed passes changes on.
type Feed struct {
	served bool // a node has served the space to this feed

	API   API
	Space string
	Name  string // each name has its own position
	Sink  Sink
	Log   *slog.Logger

	// Address is that of the sink. Unless Named is set, the feed [DefaultName] refuses the position of another address.
	Address string
	Named   bool // the user gave the name

	receiver string          // the hash of Address, for the feed [DefaultName]
	feeds    map[string]bool // for sessions that are named like a feed's position: whether they hold one
	awaited  []*awaited      // the oldest first
	batches  batches
	noted    time.Time     // when the feed last wrote to its session
	pause    time.Duration // replaces every pause in tests
}

const (
	waitFor   = "20s" // for changes; less than the time after which the client takes a node for dead
	pageSize  = 200
	noteEvery = time.Hour // the longest time between two writes of the position, unless the receiver is down
)

// session returns the name of the session that holds the feed's position.
func (f *Feed) session() string { return changefeed.Prefix + f.Name }

// Run continues at the feed's position, or starts at the beginning of the space. It returns when ctx
// ends, or when the node or the sink refuses something for good. The position never moves past a change
// that the sink has not taken.
func (f *Feed) Run(ctx context.Context) error {
	defer f.Sink.Close()
	since, err := f.begin(ctx)
	for err == nil {
		var list []Change
		if list, since, err = f.page(ctx, since); err == nil {
			err = f.deliver(ctx, list, since)
		}
		if err == nil {
			err = f.sendArrivals(ctx, since)
		}
		if err == nil {
			err = f.keepAlive(ctx, since)
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	f.Log.Error("the feed cannot continue; it has skipped nothing", slog.String("space", f.Space), slog.String("feed", f.Name), slog.Any("error", err))
	return err
}

// deliver sends a page in as many batches as the sink needs, and stores the position after each batch.
// end is the position after the page.
func (f *Feed) deliver(ctx context.Context, list []Change, end string) error {
	for len(list) > 0 {
		n, err := f.send(ctx, list)
		if err != nil {
			return err
		}
		position := end
		if n < len(list) {
			position = list[n-1].version
		}
		if err := f.note(ctx, position, f.await(list[:n])); err != nil {
			return err
		}
		list = list[n:]
	}
	return nil
}

// send tries until the sink has taken some changes from the start of the list, and returns how many.
func (f *Feed) send(ctx context.Context, list []Change) (int, error) {
	var tries retries
	for {
		batch := f.batches.next(list)
		err := f.Sink.Send(ctx, batch)
		if ctx.Err() != nil && err != nil {
			return 0, context.Cause(ctx)
		}
		if err == nil {
			f.batches.taken()
			if tries.failures > 0 {
				f.Log.Info("the receiver takes changes again")
			}
			return len(batch), nil
		}
		why := failureOf(err)
		if why.taken > 0 {
			return why.taken, nil // the next batch begins with the change that failed
		}
		switch step, pause := tries.after(why, len(batch)); step {
		case split:
			f.batches.halve(batch)
			f.Log.Warn("changes not taken; they are sent again in smaller batches", slog.Int("changes", len(batch)), slog.Any("error", err))
		case giveUp:
			return 0, fmt.Errorf("the receiver refuses %s: %w", describe(batch), err)
		case repeat:
			f.Log.Warn("changes not taken; they are sent again", slog.Int("changes", len(batch)), slog.Duration("in", pause), slog.Any("error", err))
			if err := f.sleep(ctx, pause); err != nil {
				return 0, err
			}
		}
	}
}

// call makes a call to the node. While the node is away or has a fault of its own, call logs that and tries again.
func (f *Feed) call(ctx context.Context, call client.Call, answer any) error {
	if call.Method != http.MethodGet {
		call.Key = rand.Text() // all tries are one write
	}
	for failures := 1; ; failures++ {
		err := f.API.Do(ctx, call, answer)
		p, answered := errors.AsType[*client.Problem](err)
		passing := errors.Is(err, client.ErrUnreachable) || answered && (p.Status >= 500 || p.Status == http.StatusTooManyRequests) ||
			f.served && client.IsCode(err, "space_elsewhere") || // the space has moved, and the client goes on to its next node
			call.Method == http.MethodPost && client.IsCode(err, "session_not_found") // the feed's session has yet to reach this node
		f.served = f.served || err == nil
		if !passing || ctx.Err() != nil {
			return err
		}
		pause := backoff(failures)
		f.Log.Warn("the node does not serve the feed; it is asked again", slog.Duration("in", pause), slog.Any("error", err))
		if err := f.sleep(ctx, pause); err != nil {
			return err
		}
	}
}

func (f *Feed) sleep(ctx context.Context, d time.Duration) error {
	if lifecycle.Sleep(ctx, cmp.Or(f.pause, d)) != nil {
		return context.Cause(ctx)
	}
	return nil
}

// place is the session in which a feed notes how far it came.
type place struct {
	Context struct {
		Since    string     `json:"since"`
		Awaited  []*awaited `json:"awaited"`
		Receiver string     `json:"receiver"`
	} `json:"context"`
}

// begin finds out where to go on.
func (f *Feed) begin(ctx context.Context) (since string, err error) {
	var at place
	err = f.call(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, f.session(), "")}, &at)
	if client.IsCode(err, "session_not_found", "session_erased") {
		if err := f.register(ctx); err != nil {
			return "", fmt.Errorf("begin the feed: %w", err)
		}
	} else if err != nil {
		return "", fmt.Errorf("find where the feed stopped: %w", err)
	}
	if err := f.identifyReceiver(&at); err != nil {
		return "", err
	}
	// A node with a session_ttl would have it expire while nothing changes.
	call := client.Call{Method: http.MethodPost, Path: client.Path(f.Space, f.session(), "/expiry"), Body: []byte(`{"never":true}`)}
	if err := f.call(ctx, call, nil); err != nil {
		return "", fmt.Errorf("keep the feed's place: %w", err)
	}
	f.awaited, f.noted = at.Context.Awaited, time.Now()
	if at.Context.Since != "" && f.receiver != "" && f.receiver != at.Context.Receiver {
		return at.Context.Since, f.note(ctx, at.Context.Since, false)
	}
	return at.Context.Since, nil
}

// register opens the feed's session, with the present version of the space. Nodes give the feed nothing that had expired
// or was replaced at that version.
func (f *Feed) register(ctx context.Context) error {
	var page struct {
		Held string `json:"held"`
	}
	path := client.Path(f.Space, "", "/changes?limit=1&missing=mark&held=true")
	if err := f.call(ctx, client.Call{Method: http.MethodGet, Path: path}, &page); err != nil {
		return err
	}
	body := rawjson.MustMarshal(map[string]any{
		"id": f.session(), "labels": map[string]string{"kind": changefeed.Kind}, "context": map[string]string{"began": page.Held},
	})
	return f.call(ctx, client.Call{Method: http.MethodPost, Path: client.Path(f.Space, "", "/sessions"), Body: body}, nil)
}

// keepAlive stores the position again if the feed has not done so for [noteEvery]. Nodes keep nothing for a feed that has
// been silent for [changefeed.MaxSilence].
func (f *Feed) keepAlive(ctx context.Context, since string) error {
	if time.Since(f.noted) < noteEvery {
		return nil
	}
	return f.note(ctx, since, false)
}

// note stores the position, and the awaited changes if these have changed.
func (f *Feed) note(ctx context.Context, since string, awaitedChanged bool) error {
	patch := map[string]any{"since": since}
	if f.receiver != "" { // in each write, because two feeds that start together both find no position
		patch["receiver"] = f.receiver
	}
	if awaitedChanged {
		patch["awaited"] = f.awaited
	}
	body, err := json.Marshal(patch)
	if err == nil {
		call := client.Call{Method: http.MethodPatch, Path: client.Path(f.Space, f.session(), "/context"), Body: body}
		err = f.call(ctx, call, nil)
	}
	if err != nil {
		return fmt.Errorf("note how far the feed came: %w", err)
	}
	f.noted = time.Now()
	return nil
}

// page waits for changes. Repeats and the changes of feeds themselves are left out.
func (f *Feed) page(ctx context.Context, since string) (list []Change, next string, err error) {
	var page struct {
		Changes []json.RawMessage `json:"changes"`
		Next    string            `json:"next"`
	}
	query := url.Values{"wait": {f.pollWait()}, "limit": {fmt.Sprint(pageSize)}, "feed": {f.Name}}
	body := rawjson.MustMarshal(map[string]string{"since": since})
	call := client.Call{Method: http.MethodPost, Path: client.Path(f.Space, "", "/changes?"+query.Encode()), Body: body}
	if err := f.call(ctx, call, &page); err != nil {
		return nil, "", fmt.Errorf("ask for changes: %w", err)
	}
	for _, raw := range page.Changes {
		c, err := readChange(f.Space, raw)
		if err != nil {
			return nil, "", err
		}
		if c.kind == "open" { // the name may have belonged to a session of another kind, or to an erased one
			delete(f.feeds, c.Session)
		}
		of, err := f.isFeed(ctx, c.Session)
		if err != nil {
			return nil, "", err
		}
		// A "clear" has the id of the "erase" that announces it. So a receiver that has either one drops the other when the
		// feed is sent again, and keeps the messages that came later.
		announced := len(list) > 0 && list[len(list)-1].ID == c.ID
		if announced {
			list[len(list)-1].version = c.version
		} else if !of && c.kind != views.ChangeRepeat {
			list = append(list, c)
		}
	}
	return list, page.Next, nil
}

// isFeed reports whether a session keeps the place of a feed. Clients may use such a name too.
func (f *Feed) isFeed(ctx context.Context, session string) (bool, error) {
	if !strings.HasPrefix(session, changefeed.Prefix) {
		return false, nil
	}
	if of, known := f.feeds[session]; known {
		return of, nil
	}
	var at struct{ Labels map[string]string }
	err := f.call(ctx, client.Call{Method: http.MethodGet, Path: client.Path(f.Space, session, "?missing=mark")}, &at)
	if _, refused := errors.AsType[*client.Problem](err); err != nil && !refused {
		return false, fmt.Errorf("look at session %s: %w", session, err)
	}
	if f.feeds == nil {
		f.feeds = map[string]bool{}
	}
	f.feeds[session] = at.Labels["kind"] == changefeed.Kind
	return f.feeds[session], nil
}
