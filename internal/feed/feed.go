// Package feed passes changes on to other systems: each change at least once, those of one session in their order.
// A [Feed] reads one space, and [AllSpaces] runs a Feed for each space. Positions are stored in sessions, so that any machine
// can continue a feed.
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

// Feed passes the changes of one space on.
type Feed struct {
	served bool // a node has served the space to this feed

	API   API
	Space string
	Name  string // each name has its own position
	Sink  Sink
	Log   *slog.Logger

	SkipCheckpoints bool // see [withoutCheckpoints]

	// Console is the address at which staff open the console. If it is set, the feed sends only a [notice] of each wait.
	Console string

	// Address is that of the sink. Unless Named is set, the feed [DefaultName] refuses the position of another address.
	Address string
	Named   bool // the user gave the name

	// shared says that [AllSpaces] runs the feed beside others. The feed then waits neither for changes nor after a failure.
	shared bool
	late   bool // the space came after the first start of the feed, so the feed is owed all of it

	since          string // the position
	moved          bool   // the stored position is older
	awaitedChanged bool   // the stored list of awaited changes is older

	announced      map[string]announcement  // the sessions of which the receiver knows that they wait
	newlyAnnounced map[string]*announcement // what the stored position lacks of those, as a merge patch

	tries    retries
	receiver string          // the hash of Address, for the feed [DefaultName]
	feeds    map[string]bool // for sessions that are named like a feed's position: whether they hold one
	awaited  []*awaited      // the oldest first
	batches  batches
	noted    time.Time     // when the feed last wrote to its session
	pause    time.Duration // replaces every pause in tests
}

const (
	waitFor  = "20s" // for changes; less than the time after which the client takes a node for dead
	pageSize = 200
)

// Run continues at the feed's position, or starts at the beginning of the space. It returns when ctx
// ends, or when the node or the sink refuses something for good. The position never moves past a change
// that the sink has not taken.
func (f *Feed) Run(ctx context.Context) error {
	defer f.Sink.Close()
	err := f.loadPosition(ctx)
	for err == nil {
		if _, err = f.advance(ctx); err == nil {
			err = f.storePositionIfDue(ctx)
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	f.Log.Error("the feed cannot continue; it has skipped nothing", slog.String("space", f.Space), slog.String("feed", f.Name), slog.Any("error", err))
	return err
}

// advance passes on one page of changes, and the values that have arrived. It reports whether the space may have more changes.
func (f *Feed) advance(ctx context.Context) (more bool, err error) {
	list, next, more, err := f.page(ctx)
	if err == nil && f.Console != "" {
		list, err = f.noticesOf(ctx, list)
	}
	if err != nil {
		return false, err
	}
	switch {
	case len(list) > 0:
		err = f.deliver(ctx, list, next)
	case more && f.shared: // in its own space, the write of a position would be the next change
		err = f.moveTo(ctx, next)
	default:
		f.since = next
	}
	if err == nil {
		err = f.sendArrivals(ctx, f.since)
	}
	return more, err
}

// deliver sends a page in as many batches as the sink needs, and moves the position after each batch.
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
		f.await(list[:n])
		f.noteAnnounced(list[:n])
		if err := f.moveTo(ctx, position); err != nil {
			return err
		}
		list = list[n:]
	}
	return nil
}

// notTakenError ends the turn of a shared feed whose batch the sink may take later.
type notTakenError struct{ error }

// send tries until the sink has taken some changes from the start of the list, and returns how many.
func (f *Feed) send(ctx context.Context, list []Change) (int, error) {
	for {
		batch := f.batches.next(list)
		err := f.Sink.Send(ctx, batch)
		if ctx.Err() != nil && err != nil {
			return 0, context.Cause(ctx)
		}
		if err == nil {
			f.batches.taken()
			if f.tries.failures > 0 {
				f.Log.Info("the receiver takes changes again")
			}
			f.tries = retries{}
			return len(batch), nil
		}
		why := failureOf(err)
		if why.taken > 0 {
			f.tries = retries{}
			return why.taken, nil // the next batch begins with the change that failed
		}
		switch step, pause := f.tries.after(why, len(batch)); step {
		case split:
			f.batches.halve(batch)
			f.Log.Warn("changes not taken; they are sent again in smaller batches", slog.Int("changes", len(batch)), slog.Any("error", err))
		case giveUp:
			return 0, fmt.Errorf("the receiver refuses %s: %w", describe(batch), err)
		case repeat:
			if f.shared {
				return 0, notTakenError{err}
			}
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
		passing := f.passes(&call, err)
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

// passes reports whether the feed repeats a call that has failed.
func (f *Feed) passes(call *client.Call, err error) bool {
	p, answered := errors.AsType[*client.Problem](err)
	if errors.Is(err, client.ErrUnreachable) || answered && p.Status == http.StatusTooManyRequests {
		return true
	}
	if f.shared { // the fault may be that of one space
		return false
	}
	return answered && p.Status >= 500 ||
		f.served && client.IsCode(err, "space_elsewhere") || // the space has moved, and the client goes on to its next node
		call.Method == http.MethodPost && client.IsCode(err, "session_not_found") // the feed's session has yet to reach this node
}

func (f *Feed) sleep(ctx context.Context, d time.Duration) error {
	if lifecycle.Sleep(ctx, cmp.Or(f.pause, d)) != nil {
		return context.Cause(ctx)
	}
	return nil
}

// page waits for changes. Repeats and the changes of feeds themselves are left out. moved reports whether the node gave any change.
func (f *Feed) page(ctx context.Context) (list []Change, next string, moved bool, err error) {
	var page struct {
		Changes []json.RawMessage `json:"changes"`
		Next    string            `json:"next"`
	}
	query := f.asFeed(url.Values{"limit": {fmt.Sprint(pageSize)}})
	if !f.shared {
		query.Set("wait", f.pollWait())
	}
	body := rawjson.MustMarshal(map[string]string{"since": f.since})
	call := client.Call{Method: http.MethodPost, Path: client.Path(f.Space, "", "/changes?"+query.Encode()), Body: body}
	if err := f.call(ctx, call, &page); err != nil {
		return nil, "", false, fmt.Errorf("ask for changes: %w", err)
	}
	for _, raw := range page.Changes {
		if f.SkipCheckpoints {
			if raw, err = withoutCheckpoints(raw); err != nil {
				return nil, "", false, err
			}
			if raw == nil {
				continue
			}
		}
		c, err := readChange(f.Space, raw)
		if err != nil {
			return nil, "", false, err
		}
		if c.kind == "open" { // the name may have belonged to a session of another kind, or to an erased one
			delete(f.feeds, c.Session)
		}
		of, err := f.isFeed(ctx, c.Session)
		if err != nil {
			return nil, "", false, err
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
	return list, page.Next, len(page.Changes) > 0, nil
}

// asFeed adds the parameters to a query with which the node also gives expired and replaced content.
func (f *Feed) asFeed(query url.Values) url.Values {
	query.Set("feed", f.Name)
	if f.shared {
		query.Set("all_spaces", "true")
	}
	return query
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
