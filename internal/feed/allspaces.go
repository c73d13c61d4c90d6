package feed

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
)

// AllSpaces passes on the changes of all spaces that a core node serves and the token may read. It asks the node which spaces
// have changed, and reads only those. It writes only to [changefeed.Space].
type AllSpaces struct {
	API  API
	Name string
	Sink Sink
	Log  *slog.Logger

	SkipCheckpoints bool   // see [withoutCheckpoints]
	Console         string // see [Feed.Console]

	pause time.Duration // replaces every pause in tests
}

// MaxSharedName bounds [AllSpaces.Name] in bytes, so that the names of the sessions with the positions are valid.
const MaxSharedName = 64

const (
	workers  = 32 // spaces that have a turn at a time; most of them wait for the write of a position
	maxPages = 4  // pages of changes in memory

	pollPause     = 100 * time.Millisecond // between two questions for changed spaces, so that changes come in batches
	listEvery     = time.Minute            // a space can come or go without a change, when it moves between regions
	registerEvery = 10 * time.Minute       // between two writes of [changefeed.Registration.Listed]
)

// spaceListing is a node's answer about its spaces.
type spaceListing struct {
	Spaces     []string  `json:"spaces"`
	NotCovered []string  `json:"not_covered"`
	Next       string    `json:"next"`
	At         time.Time `json:"at"`

	whole bool // Spaces has all spaces, whether they have changed or not
}

// Run continues each space at its position. It returns when ctx ends, or when the node refuses the feed as a whole.
func (a *AllSpaces) Run(ctx context.Context) error {
	defer a.Sink.Close()
	err := a.run(ctx)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	a.Log.Error("the feed cannot continue; it has skipped nothing", slog.String("feed", a.Name), slog.Any("error", err))
	return err
}

func (a *AllSpaces) run(ctx context.Context) error {
	first, err := a.listChangedSpaces(ctx, a.nodeClient(), "")
	if err != nil {
		return err
	}
	for _, placement := range first.NotCovered {
		a.Log.Warn("these spaces need a feed in another region", slog.String("spaces", placement))
	}
	s := &scheduler{AllSpaces: a, node: a.nodeClient(), spaces: map[string]*spaceFeed{}, pages: make(chan struct{}, maxPages)}
	s.sink = &sharedSink{Sink: a.Sink, sleep: s.node.sleep}
	if err := s.register(ctx, first.Spaces); err != nil {
		return fmt.Errorf("register the feed in the space %s: %w", changefeed.Space, err)
	}
	listings := make(chan spaceListing, 1) // never closed
	listings <- first
	return lifecycle.Run(ctx,
		lifecycle.Part{Name: "watch the spaces", Run: func(ctx context.Context) error { return a.watchSpaces(ctx, first.Next, listings) }},
		lifecycle.Part{Name: "read the spaces", Run: func(ctx context.Context) error { return s.run(ctx, listings) }})
}

// nodeClient returns a [Feed] that only makes the calls which belong to no space. It repeats a call while the node has a
// fault.
func (a *AllSpaces) nodeClient() *Feed { return &Feed{API: a.API, Log: a.Log, pause: a.pause} }

// listChangedSpaces waits for the spaces that have changed since a cursor. Without a cursor it returns all spaces.
func (a *AllSpaces) listChangedSpaces(ctx context.Context, node *Feed, cursor string) (spaceListing, error) {
	found := spaceListing{whole: cursor == ""}
	query := url.Values{"changed": {cmp.Or(cursor, "all")}, "wait": {waitFor}}
	if err := node.call(ctx, client.Call{Method: http.MethodGet, Path: "/v1/spaces?" + query.Encode()}, &found); err != nil {
		return found, fmt.Errorf("ask which spaces have changed: %w", err)
	}
	if found.Next == "" {
		return found, errors.New("the node cannot tell which spaces have changed: upgrade it")
	}
	return found, nil
}

// watchSpaces reports the spaces that change after a cursor, and all spaces from time to time.
func (a *AllSpaces) watchSpaces(ctx context.Context, cursor string, listings chan<- spaceListing) error {
	node, listed := a.nodeClient(), time.Now()
	for {
		ask := cursor
		if time.Since(listed) >= listEvery {
			ask, listed = "", time.Now()
		}
		found, err := a.listChangedSpaces(ctx, node, ask)
		if err != nil {
			return err
		}
		if !found.whole {
			cursor = found.Next
		}
		select {
		case listings <- found:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		if err := node.sleep(ctx, pollPause); err != nil {
			return err
		}
	}
}

// register opens the session by which nodes know to keep content for the feed, also in spaces that it has not seen. At the
// first start it then notes the version of each space, before a receiver that is down can delay that.
func (s *scheduler) register(ctx context.Context, spaces []string) error {
	var doc struct {
		positionSession
		Context changefeed.Registration `json:"context"`
	}
	name := changefeed.Prefix + s.Name
	found, err := s.node.readSession(ctx, changefeed.Space, name, &doc)
	if err == nil && !found {
		labels := map[string]string{"kind": changefeed.Kind, changefeed.CoversLabel: changefeed.CoversAll}
		err = s.node.openSession(ctx, changefeed.Space, name, labels, doc.Context, &doc.positionSession)
	}
	if err == nil {
		err = s.node.removeExpiry(ctx, changefeed.Space, name, &doc.positionSession)
	}
	s.registration = doc.Context
	if err != nil || doc.Context.Begun {
		return err
	}

	var running sync.WaitGroup
	for part := range slices.Chunk(spaces, len(spaces)/workers+1) {
		var feeds []*spaceFeed
		for _, space := range part {
			feeds = append(feeds, s.add(space))
		}
		running.Go(func() {
			for _, f := range feeds {
				f.begun = f.loadPosition(ctx) == nil // the space's first turn repeats a failed try, and reports its error
				f.placed = f.begun
			}
		})
	}
	running.Wait()
	s.registration.Begun = true
	return s.storeRegistration(ctx)
}

// renewRegistration stores that the feed is alive. If each space of a whole listing has a position, it also stores the
// time of that listing, so that nodes stop keeping content in the spaces that the feed cannot read.
func (s *scheduler) renewRegistration(ctx context.Context, all *spaceListing) error {
	if time.Since(s.registered) < registerEvery {
		return nil
	}
	if !slices.ContainsFunc(all.Spaces, func(space string) bool { return !s.spaces[space].placed }) {
		s.registration.Listed = all.At
	}
	s.registered = time.Now()
	return s.storeRegistration(ctx)
}

func (s *scheduler) storeRegistration(ctx context.Context) error {
	if err := s.node.patchSession(ctx, changefeed.Space, changefeed.Prefix+s.Name, s.registration); err != nil {
		return fmt.Errorf("note that the feed runs: %w", err)
	}
	return nil
}
