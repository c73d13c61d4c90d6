package push

import (
	"errors"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol/live"
)

// Each subscription remembers the incomplete changes that its client got, and looks for their files from time to time.
// A notice to the whole topic would not do: the topic keeps encoded changes, so a client can get a placeholder after
// the file has arrived. Each look also has the node ask the core again.
const (
	firstArrivalLook = 250 * time.Millisecond
	lastArrivalLook  = 4 * time.Second // the pause doubles up to this
	maxAwaited       = 1024            // changes of one subscription; the oldest is forgotten
)

// incomplete is what is remembered of a change that has placeholders.
type incomplete struct {
	session, op, origin string
	at                  time.Time
	files               []string
}

// arrivals belongs to the goroutine that calls [Sub.Next].
type arrivals struct {
	awaited []*incomplete
	pause   time.Duration
	due     time.Time // of the next look
}

// addArrivals notes the incomplete changes of a batch, and appends a notice for each earlier one whose files are here.
func (s *Sub) addArrivals(b *Batch) error {
	a := &s.arrivals
	due := len(a.awaited) > 0 && !time.Now().Before(a.due)
	if due {
		if err := s.lookForArrivals(b); err != nil {
			return err
		}
		a.pause = min(2*a.pause, lastArrivalLook)
	}
	for i := range b.Changes {
		if c := b.Changes[i].Event.incomplete; c != nil {
			due = due || len(a.awaited) == 0
			a.awaited, a.pause = append(a.awaited, c), firstArrivalLook
		}
	}
	a.awaited = slices.Delete(a.awaited, 0, max(0, len(a.awaited)-maxAwaited))
	if due && len(a.awaited) > 0 {
		a.due = time.Now().Add(a.pause)
		time.AfterFunc(a.pause, s.wakeIfOpen)
	}
	return nil
}

func (s *Sub) lookForArrivals(b *Batch) error {
	t := s.topic
	var left []*incomplete
	for _, c := range s.arrivals.awaited {
		lacks, err := t.hub.source.Lacks(t.name.space, c.session, c.files)
		switch {
		case errors.Is(err, session.ErrSessionErased), errors.Is(err, session.ErrSessionExpired):
		case err != nil || lacks: // a fault of one session must not end the changes of all, so the next look tries again
			left = append(left, c)
		default:
			item, err := newItem(session.Change{Type: views.ChangeArrived, Session: c.session, Dot: c.op, At: c.at, Origin: c.origin}, t.env)
			if err != nil {
				return err
			}
			b.Changes = append(slices.Clip(b.Changes), live.Delivery[*Event]{Event: item.Event, Version: b.Version})
		}
	}
	s.arrivals.awaited = left
	return nil
}

func (s *Sub) wakeIfOpen() {
	s.topic.mu.Lock()
	defer s.topic.mu.Unlock()
	if s.topic.has(s) {
		s.wake()
	}
}
