package replica

import (
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

// Release applies all ops that wait in a session, without the causes that are missing, and returns how many they were.
// See [merge.Release].
func Release(tx session.Tx, space, id string) (int, error) {
	waiting, err := WaitingDots(tx, space, id, vclock.Vector{})
	if err != nil || len(waiting) == 0 {
		return 0, err
	}
	_, before := views.Overview(tx, space, id)
	if err := merge.Release(tx, space, id, waiting); err != nil {
		return 0, fmt.Errorf("release the waiting ops of session %s: %w", id, err)
	}
	if err := rewait(tx, space, id, nil); err != nil {
		return 0, err
	}
	if _, after := views.Overview(tx, space, id); errors.Is(before, session.ErrNoSession) && after == nil {
		s, err := loadSpace(tx, space)
		if err != nil {
			return 0, err
		}
		s.sessions++
		return len(waiting), s.save(tx, space)
	}
	return len(waiting), purgeIfErased(tx, space, id)
}

// Wake applies the ops that wait in a session although they are ready; see [merge.Ready].
func Wake(tx session.Tx, space, id string) (err error) {
	a := appender{tx: tx, feed: protocol.Feed{Space: space}}
	if a.space, err = loadSpace(tx, space); err != nil {
		return err
	}
	if err := a.wake(id); err != nil {
		return err
	}
	return a.space.save(tx, space)
}
