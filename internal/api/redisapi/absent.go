package redisapi

import (
	"context"
	"errors"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
)

// errUnjudged ends a transaction without effect, so that sessions can be fetched before it is tried again.
var errUnjudged = errors.New("a session is missing that may be on its way")

// absences keeps a node that is behind from saying that a key does not exist. A command that writes goes on, as at a
// node that is cut off: the two histories of its key are merged later.
type absences struct {
	open   []string         // sessions that commands missed, and that are not judged yet
	judged map[string]error // by session; nil: it may be told as missing
}

// refusal returns the error that replaces the reply of a command which missed these sessions; nil if there is none.
func (a *absences) refusal(missed []string) error {
	for _, id := range missed {
		if err, known := a.judged[id]; !known {
			a.open = append(a.open, id)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// meet has the open sessions fetched, and notes what is to be said of each if it is still missing.
func (a *absences) meet(ctx context.Context, store Store, space string) {
	for _, id := range a.open {
		if _, known := a.judged[id]; known {
			continue
		}
		gaps, err := store.Meet(ctx, space, id)
		if told := gaps.Judge(session.ErrNoSession); err == nil && errors.Is(told, refusal.ErrSessionAway) {
			err = told
		}
		a.judged[id] = err
	}
	a.open = nil
}
