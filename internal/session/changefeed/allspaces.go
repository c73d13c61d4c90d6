package changefeed

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/listing"
)

// A feed of all spaces has one session in [Space] that registers it, and one for its position in each space. [Space] may
// be in regions that a pinned space must not reach, so a position names neither its space nor any session.

const (
	// Space holds the sessions of the feeds of all spaces.
	Space = "causeway~feeds"
	// CoversLabel has the value [CoversAll] in the session that registers a feed of all spaces.
	CoversLabel = "covers"
	// CoversAll is the value of [CoversLabel].
	CoversAll = "all-spaces"
)

// ID names a feed. The zero value names none.
type ID struct {
	Name      string
	AllSpaces bool
}

// PositionIn returns the space and the name of the session that holds the feed's position in a space.
func (id ID) PositionIn(space string) (home, name string) {
	if !id.AllSpaces {
		return space, Prefix + id.Name
	}
	sum := sha256.Sum256([]byte(space))
	return Space, fmt.Sprintf("%s%s %x", Prefix, id.Name, sum[:16])
}

// Registration is the context of the session that registers a feed of all spaces.
type Registration struct {
	// Begun says that the feed has noted the version of each space that it found at its first start.
	Begun bool `json:"begun,omitempty"`
	// Listed is a node's time at which the feed had a position in each space that it could read.
	Listed time.Time `json:"listed,omitzero"`
}

// ThatCanRead returns the feeds that may be able to read their space. existed is a time at which the node had the space. A
// feed of all spaces is left out if it has listed its spaces since then, and still has no position in this space.
func (feeds Feeds) ThatCanRead(existed time.Time) Feeds {
	return slices.DeleteFunc(slices.Clone(feeds), func(f Feed) bool { return !f.listed.IsZero() && f.listed.After(existed) })
}

// withFeedsOfAllSpaces adds the live feeds of all spaces to those that are stored in a space.
func withFeedsOfAllSpaces(r session.Reader, space string, feeds Feeds, now time.Time) (Feeds, error) {
	docs, _, err := listing.List(r, Space, listing.ListQuery{Label: CoversLabel + "=" + CoversAll, ByName: true})
	if err != nil {
		return nil, fmt.Errorf("list the change feeds of all spaces: %w", err)
	}
	for i := range docs {
		name, isFeed := nameIn(&docs[i])
		if !isFeed || now.Sub(docs[i].UpdatedAt) >= MaxSilence {
			continue
		}
		f, err := Find(r, space, ID{Name: name, AllSpaces: true})
		if errors.Is(err, session.ErrNoSession) || errors.Is(err, session.ErrSessionErased) {
			feeds = append(feeds, Feed{Name: name, listed: listedIn(docs[i].Context)})
			continue
		}
		if err == nil {
			err = f.nameAwaitedSessions(r, space)
		}
		if err != nil {
			return nil, err
		}
		// The feed has taken over from the space's own feed of that name, unless that one has gone on.
		feeds = slices.DeleteFunc(feeds, func(own Feed) bool { return own.Name == name && !own.stored.After(f.Made) })
		if now.Sub(f.stored) < MaxSilence {
			feeds = append(feeds, *f)
		}
	}
	return feeds, nil
}

// listedIn returns [Registration.Listed], or zero for an unreadable context. That only keeps content for longer.
func listedIn(context json.RawMessage) time.Time {
	var stored Registration
	if json.Unmarshal(context, &stored) != nil {
		return time.Time{}
	}
	return stored.Listed
}

// nameAwaitedSessions looks up the sessions of the awaited ops that the node has.
func (f *Feed) nameAwaitedSessions(r session.Reader, space string) error {
	for i := range f.Awaited {
		rec, held, err := session.RecordAt(r, space, f.Awaited[i].Op)
		if err != nil {
			return err
		}
		if !held || rec.InGap() {
			continue
		}
		op, _, err := session.OutlineAt(r, space, f.Awaited[i].Op)
		if err != nil {
			return err
		}
		f.Awaited[i].Session, _ = session.NameOf(op.Session)
	}
	return nil
}
