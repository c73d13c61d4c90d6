package push

import (
	"slices"

	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/vclock"
)

// addNotices puts the notice of each clearing in a batch before that clearing, with the version that the client has there.
func (s *Sub) addNotices(b *Batch) (err error) {
	if !slices.ContainsFunc(b.Changes, func(d live.Delivery[*Event]) bool { return d.Event.notice != nil }) {
		return nil
	}
	var all []live.Delivery[*Event]
	since := b.since
	for _, d := range b.Changes {
		notice := d.Event.notice
		// A client that is ahead of the topic may have a write from another node, which the clearing spares.
		if b.fromTail && !d.Shared && notice != nil {
			if notice, err = s.topic.loadNotice(since, d.Event.op); err != nil {
				return err
			}
		}
		if notice != nil {
			all = append(all, live.Delivery[*Event]{Event: notice, Version: since})
		}
		all, since = append(all, d), d.Version
	}
	b.Changes = all
	return nil
}

// loadNotice reads the notice of a clearing for a client with the version since. It returns nil if that client gets none.
func (t *topic) loadNotice(since vclock.Vector, clearing vclock.Dot) (*Event, error) {
	for {
		items, more, err := t.load(since)
		for _, item := range items {
			if item.Dot == clearing {
				return item.Event.notice, nil
			}
			since = since.With(item.Dot)
		}
		if err != nil || !more {
			return nil, err
		}
	}
}
