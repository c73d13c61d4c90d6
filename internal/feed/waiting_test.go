package feed_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/feed"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestNoticesFollowTheWaitingList(t *testing.T) {
	t.Parallel()
	c := newChain(t, e2etest.NewCluster(t, 0).CoreURL)
	c.console = "https://desk.example/console/"
	var want []string
	expect := func(name, notice string) {
		t.Helper()
		want = append(want, "waiting "+c.console+"#session/shop/"+name+" "+notice)
		var got []string
		c.await("the notice "+notice, func() bool {
			got = nil
			for i, change := range c.got {
				if !slices.ContainsFunc(c.got[:i], func(earlier gotChange) bool { return earlier.ID == change.ID }) {
					got = append(got, fmt.Sprintf("%s %s %v %v", change.Type, change.Link, change.Waits, change.Reasons))
				}
			}
			return len(got) >= len(want)
		})
		if !slices.Equal(got, want) {
			t.Fatalf("the receiver has %q, want %q", got, want)
		}
	}
	ask := func(name, call, within string) {
		c.say("shop", name, "My money, please.")
		c.call("PUT", "shop", name, "/tools/"+call+"/approval", map[string]string{"tool": "refund", "within": within})
	}

	ask("settled", "c", "1h") // before the feed starts
	c.call("POST", "shop", "settled", "/tools/c/outcome", map[string]string{"state": "dropped"})
	defer c.start(c)()
	ask("ann", "c", "1h")
	expect("ann", "true [approval]")
	c.call("POST", "shop", "ann", "/tools/c/decision", map[string]string{"verdict": "approve"})
	c.call("POST", "shop", "ann", "/tools/c/failure", map[string]string{"reason": "Pass the option resume."})
	expect("ann", "true [approval failed]")
	c.call("DELETE", "shop", "ann", "", nil)
	expect("ann", "false []")
	ask("bob", "c", "1h")
	expect("bob", "true [approval]")
	c.call("POST", "shop", "bob", "/expiry", map[string]string{"in": "1ms"})
	e2etest.Await(t, "the session has expired", func() bool {
		_, code := e2etest.Do(t, "GET", c.node+"/v1/spaces/shop/sessions/bob", nil, nil)
		return code == "session_expired"
	})
	expect("bob", "false []")
}

func TestFeedKeepsToChangesOrToNotices(t *testing.T) {
	t.Parallel()
	api, _ := conversation(t)
	hook := newChain(t, e2etest.NewCluster(t, 0).CoreURL).hook
	delivers(t, api, sinkAt(t, hook, feed.Options{}))
	f := feedOf(api, sinkAt(t, hook, feed.Options{}))
	f.Console = "https://desk.example/console/"
	if _, err := finish(t, f); err == nil || !strings.Contains(err.Error(), "begun without --waiting") {
		t.Errorf("the feed of notices ends with %v", err)
	}
}
