package node

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
)

// errFeedAtEdge refuses a feed of all spaces at an edge, which may lack spaces and frees values without asking such a feed.
var errFeedAtEdge = fmt.Errorf("a feed of all spaces must read at a core node: %w", session.ErrInvalid)

// ChangedSpaces implements [service.Service].
func (n *Node) ChangedSpaces(ctx context.Context, cursor string, wait time.Duration) (service.ChangedSpaces, error) {
	if isLinkedEdge(n.role) {
		return service.ChangedSpaces{}, errFeedAtEdge
	}
	found := service.ChangedSpaces{At: time.Now().UTC(), Elsewhere: n.role.Regions().Unserved()}
	process := fmt.Sprintf("%s.%d.", n.Origin(), n.started.UnixNano())
	digits, ours := strings.CutPrefix(cursor, process)
	count, err := strconv.ParseUint(digits, 10, 64)
	if ours && err == nil {
		found.Spaces, count = n.awaitChangedSpaces(ctx, count, wait)
	} else {
		_, count = n.hub.ChangedAfter(0) // first, so that the next call has a space that comes during this one
		if found.Spaces, err = n.Spaces(ctx); err != nil {
			return service.ChangedSpaces{}, err
		}
		found.Spaces = slices.DeleteFunc(found.Spaces, n.feedsSkip)
	}
	found.Next = process + strconv.FormatUint(count, 10)
	return found, nil
}

func (n *Node) awaitChangedSpaces(ctx context.Context, count uint64, wait time.Duration) (spaces []string, next uint64) {
	woken := lifecycle.NewBell()
	defer n.hub.Watch("", "", woken.Ring)()
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for {
		spaces, count = n.hub.ChangedAfter(count)
		spaces = slices.DeleteFunc(spaces, n.feedsSkip)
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

// feedsSkip reports whether a feed of all spaces has nothing to read in a space at this node.
func (n *Node) feedsSkip(space string) bool {
	return space == changefeed.Space || n.carried(space) != nil
}

// checkFeed returns an error if the client of a context reads for a feed that nodes would not keep content for.
func (n *Node) checkFeed(ctx context.Context, space string) error {
	feed := service.FeedOf(ctx)
	if feed.Name == "" {
		return nil
	}
	if feed.AllSpaces {
		if isLinkedEdge(n.role) {
			return errFeedAtEdge
		}
		if regions := n.role.Regions().Lacking(space, changefeed.Space); len(regions) > 0 {
			return fmt.Errorf("place the space %s in %s too, so that nodes there keep what the feed has not delivered: %w",
				changefeed.Space, strings.Join(regions, ", "), session.ErrInvalid)
		}
	}
	return n.show(ctx, func(r session.Reader) error {
		_, err := changefeed.Find(r, space, feed)
		return err
	})
}
