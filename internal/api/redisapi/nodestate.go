package redisapi

import (
	"strings"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/session"
)

// Nodes keep state of their own in sessions, and a key may have the name of such a session. No command may destroy
// that state, whatever the client's token allows.

const errRollout redisError = "NOPERM the key names a rollout, which changes only through the HTTP API"

// lasting reports whether commands must neither clear a session nor set its expiry. Such a session holds the position
// of a feed, or may hold a rollout later.
func (h *held) lasting() bool { return h.feed || rollout.Is(h.id) }

// spareRollout refuses a command to a session that holds a rollout or the updates of its model. It looks only before
// the first write of a Redis command: afterwards the session may have messages that are not marked as a list yet.
func (t *txn) spareRollout(id string, do session.Action) error {
	name, _ := session.NameOf(id)
	if !strings.HasPrefix(name, rollout.Prefix) && !rollout.IsUpdates(name) || t.noRollout[name] {
		return nil
	}
	h, err := t.hold(name)
	if err != nil || t.may(h, do) != nil { // the write reports the missing right
		return err
	}
	some, err := t.hasList(h)
	if err != nil {
		return err
	}
	for _, p := range h.parts {
		some = some && !p.List
	}
	if some || h.others {
		return errRollout
	}
	put(&t.noRollout, name, true)
	return nil
}
