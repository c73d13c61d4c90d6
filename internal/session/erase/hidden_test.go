package erase_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

// sharedAtCore returns a shop and a core that both have a session of three askers, with the label store=7.
func sharedAtCore(t *testing.T) (shop, core *enginetest.Replica) {
	shop, _, core = enginetest.Indexed(t)
	shop.Do("s", session.OpenSession{Labels: map[string]string{"store": "7"}})
	askFirst(shop, "cy")
	askLater(shop, "bob")
	askLater(shop, "ann")
	core.PullAll(shop)
	return shop, core
}

// awaitLastOp tells the core that the shop's last op replaces its write of a label.
func awaitLastOp(core, shop *enginetest.Replica, label string) {
	core.TB.Helper()
	writes, err := session.LabelWrites(core.Tx, enginetest.Space, "s", session.LabelHash(label))
	if err != nil || len(writes) != 1 {
		core.TB.Fatalf("%s has %d writes: %v", label, len(writes), err)
	}
	by := writes[0].Dot
	by.Seq = headOf(shop).Vector.At(by.Origin)
	if err := session.PutAwaitedRelabels(core.Tx, enginetest.Space, "s", []session.AwaitedRelabel{{Write: writes[0].Dot, By: by}}); err != nil {
		core.TB.Fatal(err)
	}
}

func headOf(r *enginetest.Replica) *session.Head {
	r.TB.Helper()
	m, err := session.HeadAt(r.Tx, enginetest.Space, "s")
	if err != nil {
		r.TB.Fatal(err)
	}
	return m
}

func TestAwaitedNameOfAnAskerHidesNoSharedSession(t *testing.T) {
	t.Parallel()
	for _, revoked := range []bool{false, true} {
		shop, core := sharedAtCore(t)
		askLater(shop, "ann")
		awaitLastOp(core, shop, "user=ann")
		eraseUser(core, "ann")
		wantSaid(core, "map[bob:1 cy:1]")
		eraseUser(core, "bob")
		if !revoked {
			core.PullAll(shop)
		} else if err := session.PutAwaitedRelabels(core.Tx, enginetest.Space, "s", nil); err != nil {
			t.Fatal(err)
		}
		judge(core)
		wantSaid(core, "map[cy:1]")
		wantUnerased(core, "ann", false)
	}
}

func TestHiddenSharedSessionLosesOnlyTheTurnsOfAnAsker(t *testing.T) {
	t.Parallel()
	for _, revoked := range []bool{false, true} {
		shop, core := sharedAtCore(t)
		shop.Do("s", session.PatchLabels{Set: map[string]string{"store": "8"}})
		awaitLastOp(core, shop, "store=7")
		core.Do(session.ErasureSession, session.EraseLabel{Label: "store=7"})
		request := eraseUser(core, "bob").Ops[0].Body.(session.LabelErasure)
		if m := headOf(core); m.Gone() || m.Visible() || request.Shared != 1 {
			t.Fatalf("erased: %v, visible: %v, counted as shared: %d", m.Gone(), m.Visible(), request.Shared)
		}
		wantUnerased(core, "bob", false)
		if !revoked {
			core.PullAll(shop)
			judge(core)
			wantSaid(core, "map[ann:1 cy:1]")
			continue
		}
		if err := session.PutAwaitedRelabels(core.Tx, enginetest.Space, "s", nil); err != nil {
			t.Fatal(err)
		}
		judge(core)
		if !headOf(core).Gone() {
			t.Error("the session outlasts the erasure of a label that nothing replaces")
		}
	}
}
