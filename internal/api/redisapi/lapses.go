package redisapi

import (
	"context"
	"log/slog"
	"maps"
	"slices"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/writes"
	"github.com/causeway-sync/causeway/vclock"
)

// A key that ends before its session is hidden by the clock alone, so a change of the clock could show it again. When a command
// finds such a key past its deadline, the node therefore stores that in the key's part. That mark names the deadline,
// so it does not end a key to which another site has given a new deadline concurrently.

// noteLapse notes that a command has asked for a part whose deadline has come, unless the store says so already.
func (t *txn) noteLapse(h *held, at place) {
	if t.lacksMark(h, at.part) {
		put(&t.lapses, at.session, h.version)
	}
}

// lacksMark reports whether a part's deadline has come, and should be marked so. A mark is a write, and would prolong a session
// that has an idle time. In such a session the mark is written only for a deadline that was set while the clocks
// disagreed.
func (t *txn) lacksMark(h *held, member string) bool {
	p := h.parts[member]
	return p.kind() != kindNone && t.lapsed(p) && p.Lapsed != p.Until && (!h.idle || p.deadline().Doubt > 0)
}

// markLapses marks the lapsed parts of the named sessions.
func (t *txn) markLapses(lapses map[string]vclock.Vector) error {
	for _, name := range slices.Sorted(maps.Keys(lapses)) {
		h, err := t.hold(name)
		if err != nil {
			return err
		}
		marks := map[string]any{}
		for member, p := range h.parts {
			if t.lacksMark(h, member) {
				marks[member] = map[string]any{"lapsed": tally(p.Until)}
			}
		}
		if len(marks) == 0 {
			continue
		}
		if err := t.write(name, session.PatchContext{Patch: encode(map[string]any{root: marks})}, nil); err != nil {
			return err
		}
	}
	return nil
}

// storeLapses marks the lapses in the node's own name, because the client may have only the right to read. If the node cannot
// write now, the clock goes on hiding the keys, and the next command tries again.
func (c *conn) storeLapses(ctx context.Context, space string, lapses map[string]vclock.Vector) {
	maps.DeleteFunc(lapses, func(_ string, version vclock.Vector) bool { return !c.server.Store.MayExpire(space, version) })
	if len(lapses) == 0 {
		return
	}
	err := c.commit(ctx, space, false, func(w writes.Writing) error {
		t := c.begin(w, w)
		t.w = w
		return t.markLapses(lapses)
	})
	if err != nil {
		c.server.Log.Debug("expiry of a key not stored", slog.Any("error", err))
	}
}
