package node

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/node/notify"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/vclock"
)

// errFeedAtEdge refuses a feed of all spaces at an edge, which may lack spaces and frees values without asking such a feed.
var errFeedAtEdge = fmt.Errorf("a feed of all spaces must read at a core node: %w", session.ErrInvalid)

// changeFeeds tells a change feed which spaces have changed, and checks that the feed may read at this node.
type changeFeeds struct {
	role    Role
	reads   *storeReads
	hub     *notify.Hub
	started time.Time // of the node; a cursor is valid for one run
	node    interface {
		Origin() vclock.Origin
		Spaces(context.Context) ([]string, error)
		carried(space string) error
	}
}

// ChangedSpaces implements [service.Service].
func (f *changeFeeds) ChangedSpaces(ctx context.Context, pattern, cursor string, wait time.Duration) (service.ChangedSpaces, error) {
	if pattern == "" && isLinkedEdge(f.role) {
		return service.ChangedSpaces{}, errFeedAtEdge
	}
	skips := func(space string) bool {
		return pattern != "" && !session.MatchesSpace(pattern, space) || f.skipsSpace(space)
	}
	found := service.ChangedSpaces{At: time.Now().UTC(), Elsewhere: f.role.Regions().Unserved()}
	process := fmt.Sprintf("%s.%d.", f.node.Origin(), f.started.UnixNano())
	digits, ours := strings.CutPrefix(cursor, process)
	count, err := strconv.ParseUint(digits, 10, 64)
	if ours && err == nil {
		found.Spaces, count = f.awaitChangedSpaces(ctx, skips, count, wait)
	} else {
		_, count = f.hub.ChangedAfter(0) // first, so that the next call has a space that comes during this one
		if found.Spaces, err = f.node.Spaces(ctx); err != nil {
			return service.ChangedSpaces{}, err
		}
		found.Spaces = slices.DeleteFunc(found.Spaces, skips)
	}
	found.Next = process + strconv.FormatUint(count, 10)
	return found, nil
}

func (f *changeFeeds) awaitChangedSpaces(ctx context.Context, skips func(string) bool, count uint64, wait time.Duration) (spaces []string, next uint64) {
	woken := lifecycle.NewBell()
	defer f.hub.Watch("", "", woken.Ring)()
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for {
		spaces, count = f.hub.ChangedAfter(count)
		spaces = slices.DeleteFunc(spaces, skips)
		if len(spaces) > 0 {
			return spaces, count
		}
		select {
		case <-woken:
		case <-ctx.Done():
			return nil, count
		}
	}
}

// skipsSpace reports whether a feed of all spaces has nothing to read in a space at this node.
func (f *changeFeeds) skipsSpace(space string) bool {
	return space == changefeed.Space || f.node.carried(space) != nil
}

// checkFeed returns an error if the client of a context reads for a feed that nodes would not keep content for.
func (f *changeFeeds) checkFeed(ctx context.Context, space string) error {
	feed := service.FeedOf(ctx)
	if feed.Name == "" {
		return nil
	}
	if feed.AllSpaces {
		if isLinkedEdge(f.role) {
			return errFeedAtEdge
		}
		if regions := f.role.Regions().Lacking(space, changefeed.Space); len(regions) > 0 {
			return fmt.Errorf("place the space %s in %s too, so that nodes there keep what the feed has not delivered: %w",
				changefeed.Space, strings.Join(regions, ", "), session.ErrInvalid)
		}
	}
	return f.reads.show(ctx, func(r session.Reader) error {
		_, err := changefeed.Find(r, space, feed)
		return err
	})
}
