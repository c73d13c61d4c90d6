package arbiter_test

import (
	"errors"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/memstore"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

// emptySlots is a core node whose claim stream has no claims, as when they have expired.
type emptySlots struct {
	arbiter.Host // claims that are not strict need no more of it
	disk         *memstore.Mem
	behind       bool  // the store is not up to date
	taken        bool  // a slot can be taken
	err          error // of reading a slot
	tries        int
}

func (h *emptySlots) Ready() bool { return !h.behind }

func (h *emptySlots) View(read func(session.Reader) error) error { return h.disk.View(read) }

func (h *emptySlots) Slot(_ string, then func([]byte, uint64, error)) {
	then(nil, 0, h.err)
}

func (h *emptySlots) TakeSlot(_ string, _ []byte, _ uint64, then func(bool)) {
	h.tries++
	then(h.taken)
}

// The store decides before the slot does, and a core node that cannot decide gives no answer.
func TestArbiter(t *testing.T) {
	t.Parallel()
	w := syncfixture.NewPeer(t, "core-1")
	w.Must("a", session.OpenSession{})
	first := w.Must("a", session.ClaimTool{Tool: "pay", By: "first"})
	for _, c := range []struct {
		name, key string
		host      emptySlots
		want      protocol.ClaimOutcome // zero: no answer
		fails     bool
		tries     int
	}{
		{name: "free", key: "other", host: emptySlots{taken: true}, want: protocol.ClaimWon, tries: 1},
		{name: "only the store has the claim", key: first.Tool.Key, host: emptySlots{taken: true}, want: protocol.ClaimHeld},
		{name: "store behind", key: "other", host: emptySlots{behind: true, taken: true}},
		{name: "slot not read", key: "other", host: emptySlots{err: errors.New("silent"), taken: true}, fails: true},
		{name: "slot never taken", key: "other", fails: true, tries: arbiter.SlotTries},
	} {
		c.host.disk = w.Disk
		var told protocol.ClaimTold
		var failed error
		ask := protocol.ClaimAsk{Node: "edge-1", Space: syncfixture.Space, Session: "a", Key: c.key, By: "second"}
		arbiter.Arbiter{Host: &c.host, Node: "core-1"}.Decide(ask, func(answer *protocol.ClaimTold, err error) {
			failed = err
			if answer != nil {
				told = *answer
			}
		})
		if told.Outcome != c.want || (failed != nil) != c.fails || c.host.tries != c.tries {
			t.Errorf("%s: told %+v, error %v after %d tries, want outcome %d after %d", c.name, told, failed, c.host.tries, c.want, c.tries)
		}
	}
}
