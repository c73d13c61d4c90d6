package sweep

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

// writingCore is a core node at which no frame interrupts the sweep.
type writingCore struct{ interruptedCore }

func (c *writingCore) Write(cmd session.Command) error { return c.WriteInReserve(cmd) }

// A copy and its clearing may arrive behind the step that settles copies, and before the one that empties removed ops.
func TestCopyIsComparedBeforeItIsEmptied(t *testing.T) {
	t.Parallel()
	core, shop := syncfixture.NewPeer(t, "core-1"), syncfixture.NewPeer(t, "shop")
	say := func(id, role, content string) session.Append {
		return session.Append{Messages: []session.Draft{{ID: id, Role: role, Content: []byte(`"` + content + `"`)}}}
	}
	const original = "msg_cwaaaaaaaaaaaaaaaa"
	core.Must("ann", session.OpenSession{})
	shop.TakeAll(core)
	core.Must("ann", say(original, session.RoleAssistant, "Your PIN is 4711"))
	shop.Must("ann", say(session.AsHearsay("msg_cwbbbbbbbbbbbbbbbb"), session.RoleAssistant, "Your PIN is 4711"))
	shop.Must("ann", say("question", session.RoleUser, "Forget that"))
	shop.Must("ann", session.ClearSession{})
	core.TakeAll(shop)

	h := &writingCore{interruptedCore{sweeper: &sweeper{held: true}, peer: core}}
	s := Sweep{Host: h, Node: "core-1", Erases: true, Settles: true}
	for range 2 { // the second step empties the original
		s.scrubRemoved()
		s.settleCopies()
	}
	if keys, _ := core.RecordsWith("4711"); len(keys) > 0 || h.later > 0 {
		t.Errorf("after %d errors, the PIN is still in %q", h.later, keys)
	}
}
