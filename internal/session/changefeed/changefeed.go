// Package changefeed reads how far the change feeds of a space have come. A feed of one space stores its position in a session
// of that space, and a feed of all spaces in [Space]. A node that is behind sees an older position, never a newer one.
//
// Expired and replaced content is kept for the feeds that have not passed it. Package feed is the program that sends changes.
package changefeed

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	// Prefix and the name of a feed make the name of the feed's session.
	Prefix = "feed "
	// Kind is the label "kind" of a feed's session.
	Kind = "feed"
	// MaxSilence is how long a feed counts after it has last written to its session.
	MaxSilence = 90 * 24 * time.Hour
)

// Feed is what a change feed has stored.
type Feed struct {
	Name     string
	Made     time.Time
	Began    vclock.Vector // the version of the space when the feed was made; empty if an earlier release made the feed
	Position vclock.Vector // covers only changes that the receiver has taken
	Awaited  []Awaited

	stored time.Time // when the position was last written
	listed time.Time // of a feed of all spaces that has no position in this one: when it last had positions in all that it saw
}

// Awaited is a change that a feed has delivered with placeholders, because the node lacked its large values.
type Awaited struct {
	Session string // the name; a feed of all spaces does not store it
	Op      vclock.Dot
	At      time.Time
}

// Owes reports whether the feed has yet to deliver an op, or the op's large values.
func (f *Feed) Owes(op vclock.Dot) bool {
	return !f.Position.Covers(op) || slices.ContainsFunc(f.Awaited, func(a Awaited) bool { return a.Op == op })
}

// Feeds are change feeds of one space.
type Feeds []Feed

// Passed reports whether every feed has delivered all that a version covers.
func (feeds Feeds) Passed(version vclock.Vector) bool { return len(feeds.Behind(version)) == 0 }

// AwaitLargeValue reports whether a feed waits for a large value of a session, in an op that a version covers. The
// value may be lost, so a wait counts only until the op is [MaxSilence] old.
func (feeds Feeds) AwaitLargeValue(id string, version vclock.Vector, now time.Time) bool {
	name, _ := session.NameOf(id)
	counts := func(a Awaited) bool { return a.Session == name && version.Covers(a.Op) && now.Sub(a.At) < MaxSilence }
	return slices.ContainsFunc(feeds, func(f Feed) bool { return slices.ContainsFunc(f.Awaited, counts) })
}

// Behind returns the names of the feeds that have not delivered all that a version covers.
func (feeds Feeds) Behind(version vclock.Vector) (names []string) {
	for _, f := range feeds {
		if !f.Position.Includes(version) {
			names = append(names, f.Name)
		}
	}
	return names
}

// Live lists the feeds of a space that were not removed, and have not been silent for [MaxSilence] at the time now.
func Live(r session.Reader, space string, now time.Time) (Feeds, error) {
	if space == Space { // no feed reads it
		return nil, nil
	}
	feeds, err := liveInSpace(r, space, now)
	if err != nil {
		return nil, err
	}
	return withFeedsOfAllSpaces(r, space, feeds, now)
}

func liveInSpace(r session.Reader, space string, now time.Time) (feeds Feeds, _ error) {
	docs, _, err := listing.List(r, space, listing.ListQuery{Label: "kind=" + Kind, ByName: true})
	if err != nil {
		return nil, fmt.Errorf("list the change feeds of %s: %w", space, err)
	}
	for i := range docs {
		name, isFeed := nameIn(&docs[i])
		if !isFeed || now.Sub(docs[i].UpdatedAt) >= MaxSilence {
			continue
		}
		f, err := feedIn(r, space, name, &docs[i])
		if err != nil {
			return nil, err
		}
		feeds = append(feeds, *f)
	}
	return feeds, nil
}

// Find returns how far a feed has come in a space. If this node has no position, it fails as a read of that session does.
func Find(r session.Reader, space string, id ID) (*Feed, error) {
	home, name := id.PositionIn(space)
	stored, err := session.Locate(r, home, name)
	if err != nil {
		return nil, err
	}
	doc, err := views.Overview(r, home, stored)
	if err != nil {
		return nil, fmt.Errorf("feed %s: %w", id.Name, err)
	}
	if doc.Labels["kind"] != Kind {
		return nil, fmt.Errorf("session %q lacks the label kind=%s: %w", name, Kind, session.ErrInvalid)
	}
	return feedIn(r, space, id.Name, &doc)
}

// nameIn returns the name of the feed to which a session belongs, and whether it belongs to one.
func nameIn(doc *session.Document) (string, bool) {
	shown, _ := session.NameOf(doc.ID)
	name, named := strings.CutPrefix(shown, Prefix)
	return name, named && doc.Labels["kind"] == Kind
}

// feedIn reads the session with a feed's position in a space.
func feedIn(r session.Reader, space, name string, doc *session.Document) (*Feed, error) {
	var stored struct {
		Began, Since any
		Awaited      json.RawMessage
	}
	if err := json.Unmarshal(doc.Context, &stored); err != nil {
		return nil, fmt.Errorf("read the position of feed %s: %w", name, err)
	}
	began, err := readableVersion(r, space, stored.Began)
	if err != nil {
		return nil, err
	}
	position, err := readableVersion(r, space, stored.Since)
	return &Feed{Name: name, Made: doc.CreatedAt, Began: began, Position: position, Awaited: awaitedIn(stored.Awaited), stored: doc.UpdatedAt}, err
}

// awaitedIn returns the readable entries of a stored list. Any client may write to the context.
func awaitedIn(list json.RawMessage) (awaited []Awaited) {
	var stored []struct {
		Session, Op string
		At          time.Time
	}
	if json.Unmarshal(list, &stored) != nil {
		return nil
	}
	for _, a := range stored {
		if op, err := vclock.ParseDot(a.Op); err == nil {
			awaited = append(awaited, Awaited{Session: a.Session, Op: op, At: a.At})
		}
	}
	return awaited
}

// readableVersion returns as much of a stored version as the node can read. Too small a version only keeps content for longer.
func readableVersion(r session.Reader, space string, stored any) (vclock.Vector, error) {
	token, _ := stored.(string)
	version, err := session.ParseVersion(token)
	if err != nil { // any client may write to the context
		return vclock.Vector{}, nil
	}
	all, err := version.Vector(r, space)
	if errors.Is(err, session.ErrNoCheckpoint) {
		return version.Beyond, nil
	}
	return all, err
}
