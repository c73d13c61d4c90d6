package changelog_test

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/enginetest"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/vclock"
)

// The follower of a space can get a message before the clearing that its author had seen. An "erase" would take that message.
func TestNoticeSparesAMessageThatCameEarly(t *testing.T) {
	t.Parallel()
	say := session.Append{Messages: []session.Draft{enginetest.Say("hello")}}
	a, b, _ := enginetest.Indexed(t)
	a.Do("s", session.OpenSession{})
	before := a.Do("s", say).Version
	removal := a.Do("s", session.ClearSession{}).Ops[0]
	b.PullAll(a)
	early := before
	for _, op := range b.Do("s", say).Ops {
		early = early.With(op.Dot)
	}
	covered := func() (bool, error) { return true, nil }
	for want, since := range map[string]vclock.Vector{"erase": before, "clear": early} {
		follower := changelog.Follower{Since: since, Covered: covered}
		page, _, err := changelog.WithNotices(b.Tx, enginetest.Space, follower, []session.Change{session.ChangeOf(&removal)}, 0)
		if err != nil || len(page) == 0 || page[0].Type != want || page[len(page)-1].Type != "clear" {
			t.Errorf("got %+v, %v; want %s first and clear last", page, err, want)
		}
	}
}
