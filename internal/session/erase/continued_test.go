package erase_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/session/erase"
)

// A cut-off shop clears a session twice while the office erases it. Only the core erases the sessions that the shop has begun,
// so the name is in use again until then.
func TestCoreCarriesAnErasureOverClearings(t *testing.T) {
	t.Parallel()
	const clearings = 2
	for by, erasure := range map[string]session.Command{
		"name":  {Session: "ann", Do: session.EraseSession{Earlier: true}},
		"label": {Session: session.ErasureSession, Do: eraseAnn},
	} {
		t.Run(by, func(t *testing.T) {
			t.Parallel()
			office, shop, core := enginetest.Indexed(t)
			enginetest.ClearTheOldWay(shop)
			open := session.OpenSession{Labels: enginetest.User("ann"), Renew: true}
			office.Do("ann", open)
			enginetest.SyncAll(office, shop, core)
			office.Do(erasure.Session, erasure.Do)
			for generation := range uint64(clearings) {
				shop.Do(session.SessionOf("ann", generation), session.ClearSession{})
			}
			wantLeft(office)

			enginetest.SyncAll(office, shop, core)
			if _, err := office.Try(session.Command{Session: "ann", Do: open}); !errors.Is(err, session.ErrSessionExists) {
				t.Fatalf("an opening before the core's sweep gives %v; if the known fault is gone, remove it from the manual", err)
			}

			for generation := range uint64(clearings) {
				cmds, waits, err := erase.Continued(core.Tx, enginetest.Space, session.SessionOf("ann", generation))
				if waits || err != nil {
					t.Fatalf("generation %d: waits is %v, the error is %v", generation, waits, err)
				}
				for _, cmd := range cmds {
					core.Do(cmd.Session, cmd.Do)
				}
			}
			enginetest.SyncAll(office, shop, core)
			office.Do("ann", open)
			wantLeft(office, session.SessionOf("ann", clearings+1))
		})
	}
}

// Clearing in place begins no session, so nothing of a cut-off site meets the conversation that follows an erasure.
func TestClearingsInPlaceSpareTheChatAfterAnErasure(t *testing.T) {
	t.Parallel()
	say := func(text string) session.Action {
		return session.Append{Messages: []session.Draft{enginetest.Say(text)}}
	}
	for by, erasure := range map[string]session.Command{
		"name":  {Session: "ann", Do: session.EraseSession{Earlier: true}},
		"label": {Session: session.ErasureSession, Do: eraseAnn},
	} {
		for clearings := 1; clearings <= 3; clearings++ {
			t.Run(fmt.Sprint(by, clearings), func(t *testing.T) {
				office, shop, core := enginetest.Indexed(t)
				open, next := session.OpenSession{Labels: enginetest.User("ann"), Renew: true}, session.NextSession("ann")
				office.Do("ann", open)
				enginetest.SyncAll(office, shop, core)
				office.Do(erasure.Session, erasure.Do)
				office.Do("ann", open)
				office.Do(next, say("new chat"))
				for range clearings {
					shop.Do("ann", session.ClearSession{})
					shop.Do("ann", say("old chat"))
				}
				enginetest.SyncAll(office, shop, core)
				core.Do(session.ErasureSession, session.EraseDue{Arrived: true})
				if cmds, waits, err := erase.Continued(core.Tx, enginetest.Space, "ann"); len(cmds) > 0 || waits || err != nil {
					t.Fatalf("the erasure goes on with %v; waits is %v, the error is %v", cmds, waits, err)
				}
				enginetest.SyncAll(office, shop, core)
				for _, r := range []*enginetest.Replica{office, shop, core} {
					wantLeft(r, next)
					if got := r.Messages(next, session.Query{}); len(got) != 1 || string(got[0].Content) != `"new chat"` {
						t.Errorf("%s shows %s", r.Origin, enginetest.Contents(got))
					}
				}
			})
		}
	}
}
