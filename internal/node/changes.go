package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/internal/node/largevalue"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/changefeed"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/ahead"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// maxChangesBytes bounds the ops of one page of changes over HTTP.
const maxChangesBytes = 4 << 20

// Changes implements [service.Service].
func (n *Node) Changes(ctx context.Context, space, id string, since vclock.Vector, limit int, wait time.Duration) (
	[]session.Change, vclock.Vector, error,
) {
	if err := n.readable(space, id); err != nil {
		return nil, since, err
	}
	if err := n.changeFeeds.checkFeed(ctx, space); err != nil { // below, an absent session is no error
		return nil, since, err
	}
	b := session.Bounds{Count: limit, Bytes: maxChangesBytes}
	if wait <= 0 {
		changes, next, err := n.changes(ctx, space, id, since, b, false)
		return changes, next, notYet(err, since)
	}
	woken := lifecycle.NewBell()
	defer n.hub.Watch(space, firstOfName(id), woken.Ring)()
	timer := time.NewTimer(wait)
	defer timer.Stop()
	for waited := false; ; waited = true {
		changes, next, err := n.changes(ctx, space, id, since, b, waited)
		if err != nil && !errors.Is(err, session.ErrNoSession) || len(changes) > 0 {
			return changes, next, err
		}
		select {
		case <-woken:
		case <-timer.C:
			return changes, next, notYet(err, since)
		case <-ctx.Done():
			return changes, next, notYet(err, since)
		}
	}
}

// notYet drops the error that a session is not here if its client has a version
// of it: then the session is on its way.
func notYet(err error, since vclock.Vector) error {
	if errors.Is(err, session.ErrNoSession) && !since.IsEmpty() {
		return nil
	}
	return err
}

// Page implements [service.Service].
func (n *Node) Page(space, id string, since vclock.Vector, news bool) (changes []session.Change, more bool, err error) {
	if err := n.readable(space, id); err != nil {
		return nil, false, err
	}
	b := session.Bounds{Count: live.MaxPageItems, Bytes: live.MaxPageBytes}
	changes, _, more, err = n.behind(service.WithMarks(context.Background(), service.ChangesPatience), space, id, since, b, news)
	return changes, more, err
}

// Lacks implements [service.Service].
func (n *Node) Lacks(space, id string, files []string) (lacks bool, err error) {
	err = n.look(func(r session.Reader) error {
		if id, err = session.Locate(r, space, id); err != nil {
			return err
		}
		shown, err := session.ShownVector(r, space, id)
		if err == nil && shown.IsEmpty() {
			_, err = views.View(r, space, id) // says why the session is not shown
		}
		return err
	})
	if err != nil {
		return false, err
	}
	for _, name := range files {
		if f := (protocol.File{Space: space, Session: id, ID: name}); !n.files.Holds(f) {
			n.files.Demand(f)
			lacks = true
		}
	}
	return lacks, nil
}

// Held implements [service.Service].
func (n *Node) Held(space, id string) (held vclock.Vector, err error) {
	if err := n.carried(space); err != nil {
		return held, err
	}
	err = n.look(func(r session.Reader) error {
		if id == "" {
			held, err = replica.Vector(r, space)
		} else {
			held, err = session.Vector(r, space, id)
		}
		return err
	})
	return held, err
}

// VersionBeforeLast implements [service.Service].
func (n *Node) VersionBeforeLast(ctx context.Context, space, id string, count int) (version vclock.Vector, err error) {
	if err := n.carried(space); err != nil {
		return version, err
	}
	err = n.show(ctx, func(r session.Reader) error {
		version, err = views.VersionBeforeLast(r, space, id, count)
		return err
	})
	return version, err
}

// Covers implements [service.Service].
func (n *Node) Covers(space, id string, since vclock.Vector) (whole bool, err error) {
	if err := n.carried(space); err != nil {
		return false, err
	}
	set := n.ahead.Load()
	err = n.View(func(r session.Reader) error {
		whole, err = set.Covers(r, space, id, since)
		return err
	})
	return whole, err
}

// HasMessage implements [service.Service].
func (n *Node) HasMessage(space, id, message string) (has bool, err error) {
	if err := n.carried(space); err != nil {
		return false, err
	}
	err = n.look(func(r session.Reader) error {
		has, err = session.HasMessage(r, space, id, message)
		return err
	})
	return has, err
}

// NewLabels implements [service.Service].
func (n *Node) NewLabels(space, id string, labels map[string]string) (fresh map[string]string, err error) {
	if err := n.carried(space); err != nil {
		return nil, err
	}
	err = n.look(func(r session.Reader) error {
		fresh, err = session.NewLabels(r, space, id, labels)
		return err
	})
	return fresh, err
}

// Provenance implements [service.Service].
func (n *Node) Provenance(space string, q views.ProvenanceQuery) (p views.Provenance, err error) {
	if err := n.carried(space); err != nil {
		return p, err
	}
	err = n.look(func(r session.Reader) error {
		p, err = views.ProvenanceOf(r, space, q)
		return err
	})
	return p, err
}

// MessageByID implements [service.Service].
func (n *Node) MessageByID(ctx context.Context, space, id, message string) (msg session.Message, err error) {
	if err := n.readable(space, id); err != nil {
		return msg, err
	}
	found := make([]session.Message, 1)
	err = n.showAndExpand(ctx, space, func(r session.Reader, x *largevalue.Reader) error {
		if r, err = n.expiredKeys.hideList(r, space, id); err != nil {
			return err
		}
		m := &found[0]
		if *m, err = views.MessageByID(r, space, id, message); err != nil {
			return err
		}
		if service.Brief(ctx) {
			m.Content, m.ToolCalls, m.Metadata, m.More = nil, nil, nil, nil
		}
		if err := x.Message(id, m); err != nil {
			return err
		}
		return n.noteDurability(r, space, id, found)
	})
	return found[0], err
}

// Follow implements [service.Service].
func (n *Node) Follow(space, id string, moved func()) (stop func()) {
	unwatch := n.hub.Watch(space, firstOfName(id), moved)
	if n.configured(space) || n.guests == nil {
		return unwatch
	}
	leave, err := n.guests.enter(space)
	if err != nil {
		return unwatch // and the follower is refused
	}
	return func() {
		unwatch()
		leave()
	}
}

// changes lists what since does not cover, each change with its version unless the client wants none. For news, see
// [changelog.Filter].
func (n *Node) changes(ctx context.Context, space, id string, since vclock.Vector, b session.Bounds, news bool) (
	changes []session.Change, next vclock.Vector, err error,
) {
	changes, next, _, err = n.behind(ctx, space, id, since, b, news)
	if id == "" && err == nil && !service.Brief(ctx) {
		err = n.look(func(r session.Reader) error { return views.NumberChanges(r, space, changes, since) })
	}
	changelog.NumberNotices(changes, since)
	if id != "" && len(changes) > 0 && changes[0].Type == "open" {
		err = n.look(func(r session.Reader) error {
			present, err := continuation(r, space, id)
			end, unread := changelog.MissedEnd(r, space, present, since)
			changes = append(end, changes...)
			return cmp.Or(err, unread)
		})
	}
	return changes, next, err
}

// behind is changes without the versions of notices and of the changes of a space.
func (n *Node) behind(ctx context.Context, space, id string, since vclock.Vector, b session.Bounds, news bool) (
	changes []session.Change, next vclock.Vector, more bool, err error,
) {
	next = since
	var set *ahead.Set
	follower := changelog.Follower{Since: since}
	overdue := n.overdue.checkFor(space)
	list := func(r session.Reader, x *largevalue.Reader) error {
		filter, err := n.changeFilter(ctx, set.Over(r), space, overdue)
		if err != nil {
			return err
		}
		filter.News = news
		if id == "" { // in the order in which ops came to the store
			var p changelog.Page
			p, err = changelog.SpacePage(r, space, since, b, filter.Wrap(set.Changes(r, n.cfg.Name)), true)
			changes, next, more = p.Changes, p.Next, p.More
		} else {
			changes, next, more, err = changelog.List(set.Over(r), space, id, since, b)
			if errors.Is(err, session.ErrSessionErased) {
				if id, err = continuation(set.Over(r), space, id); err == nil {
					changes, next, more, err = changelog.List(set.Over(r), space, id, since, b)
				}
			}
			if err == nil {
				err = filter.InSession(id, changes)
			}
		}
		if err != nil {
			return err
		}
		shown, listed := r, len(changes)
		if id != "" {
			shown = set.Over(r)
		}
		kept, err := x.Changes(shown, id, changes, b.Bytes)
		if err != nil {
			return err
		}
		follower.Covered = func() (bool, error) { return set.Covers(r, space, id, since) }
		changes, kept, err = changelog.WithNotices(shown, space, follower, changes[:kept], b.Count)
		if err == nil && kept < listed {
			more = true
			next, err = cursorBehind(since, changes)
		}
		return err
	}
	read := func(x *largevalue.Reader) error {
		set = n.ahead.Load() // first, as in show
		return n.read(ctx, func(r session.Reader) error { return list(r, x) })
	}
	err = largevalue.Read(ctx, n.files, space, read)
	if errors.Is(err, changelog.ErrIDsAway) && errors.Is(err, session.ErrHistoryAway) { // a cut link must not stop the followers
		follower.SkipAway = true
		err = largevalue.Read(ctx, n.files, space, read)
	}
	if err != nil {
		return nil, since, false, err
	}
	n.traces.Mark(space, changes)
	return changes, next, more, err
}

// changeFilter returns the filter for one read of changes by the client of a context.
func (n *Node) changeFilter(ctx context.Context, r session.Reader, space string, overdue overdueCheck) (_ *changelog.Filter, err error) {
	f := &changelog.Filter{Reader: r, Space: space, KeyClock: n.expiredKeys.clock()}
	f.Overdue = func(id string, m *session.Head) (bool, error) { return overdue(r, id, m) }
	f.Lacks = func(id, file string) bool { return len(n.files.Missing(space, id, []string{file})) > 0 }
	if feed := service.FeedOf(ctx); feed.Name != "" {
		f.Feed, err = changefeed.Find(r, space, feed)
	}
	return f, err
}

// cursorBehind returns the cursor of a follower who had since, and has got the changes.
func cursorBehind(since vclock.Vector, changes []session.Change) (vclock.Vector, error) {
	for i := range changes {
		dot, err := vclock.ParseDot(changes[i].Dot)
		if err != nil {
			return since, fmt.Errorf("change %s: %w", changes[i].Dot, err)
		}
		since = since.With(dot)
	}
	return since, nil
}
