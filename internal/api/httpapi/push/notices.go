package push

import (
	"slices"

	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/vclock"
)

// addNotices puts the notices of each removal in a batch before that removal, with the version that the client has there.
func (s *Sub) addNotices(b *Batch) (err error) {
	if !slices.ContainsFunc(b.Changes, func(d live.Delivery[*Event]) bool { return len(d.Event.notices) > 0 }) {
		return nil
	}
	var all []live.Delivery[*Event]
	since := b.since
	for _, d := range b.Changes {
		notices := d.Event.notices
		// A client that is ahead of the topic may have a write from another node, which the removal spares.
		if b.fromTail && !d.Shared && len(notices) > 0 && notices[0].erases {
			if notices, err = s.topic.loadNotices(since, d.Event.op); err != nil {
				return err
			}
		}
		for _, notice := range notices {
			all = append(all, live.Delivery[*Event]{Event: notice, Version: since})
		}
		all, since = append(all, d), d.Version
	}
	b.Changes = all
	return nil
}

// loadNotices reads the notices of a removal for a client with the version since.
func (t *topic) loadNotices(since vclock.Vector, removal vclock.Dot) ([]*Event, error) {
	for {
		items, more, err := t.load(since)
		for _, item := range items {
			if item.Dot == removal {
				return item.Event.notices, nil
			}
			since = since.With(item.Dot)
		}
		if err != nil || !more {
			return nil, err
		}
	}
}
