package guests_test

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/guests"
	"github.com/causeway-sync/causeway/protocol"
)

func TestRefreshedSpacesLeaveWhenCurrent(t *testing.T) {
	t.Parallel()
	i, released := newInn(t), []guests.GuestRecord{{Space: "behind"}, {Space: "current"}, {Space: "used"}}
	if left := guests.Refresh(i.g, i.at, released); len(left) != len(released) {
		t.Errorf("without a core %v are left, want all", left)
	}
	i.grant()
	guests.Refresh(i.g, i.at, released)
	i.enter("used")
	i.leave("used")
	i.grant(protocol.FeedSeq{Space: "behind", Origin: "core-1~a", Seq: 3})
	i.pass(time.Minute)
	if want := []string{"default", "behind", "used"}; !slices.Equal(i.carries, want) {
		t.Errorf("carries %v, want %v", i.carries, want)
	}
}
