package erase_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
)

const hourMillis = 3600 * 1000

// A cut-off shop labels a session, with a date nine hours after the request.
func TestWhichDatesSpareASession(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		shopDisputed, askerDisputed, coreTrusted bool
		arrival                                  uint64 // after the request
		spared                                   bool
	}{
		"she came back":                {coreTrusted: true, arrival: 10 * hourMillis, spared: true},
		"dated after its arrival":      {coreTrusted: true, arrival: hourMillis},
		"the core's time is not known": {arrival: hourMillis, spared: true},
		"the shop's clocks disagree":   {shopDisputed: true, coreTrusted: true, arrival: 10 * hourMillis},
		"the asker's clocks disagree":  {askerDisputed: true, coreTrusted: true, arrival: 10 * hourMillis},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			core, other, shop := enginetest.Indexed(t)
			open := session.OpenSession{Labels: enginetest.User("ann")}
			core.Disputed = test.askerDisputed
			core.Do(session.ErasureSession, eraseAnn)
			core.Disputed = false
			core.Do("back", open)
			shop.Disputed = test.shopDisputed
			shop.Wall += 9 * hourMillis
			shop.Do("visit", open)
			shop.Do("visit-2", open)
			core.Trusted = test.coreTrusted
			core.Wall += test.arrival
			core.PullAll(shop)
			if left, err := session.Unerased(core.Tx, enginetest.Space, session.LabelHash("user=ann")); !left || err != nil {
				t.Errorf("before the core has checked the dates, Unerased = %t, %v; want true", left, err)
			}
			judge(core)
			other.Trusted = true
			other.Wall += yearMillis // it looks when the dates have passed
			enginetest.SyncAll(core, other, shop)
			shop.Do("back-2", open)
			enginetest.SyncAll(core, other, shop)
			want := []string{"back", "back-2"}
			if test.spared {
				want = append(want, "visit", "visit-2")
			}
			for _, r := range []*enginetest.Replica{core, other, shop} {
				judge(r)
				wantLeft(r, want...)
				if left, err := session.Unerased(r.Tx, enginetest.Space, session.LabelHash("user=ann")); left || err != nil {
					t.Errorf("%s: Unerased = %t, %v; want false", r.Origin, left, err)
				}
			}
		})
	}
}
