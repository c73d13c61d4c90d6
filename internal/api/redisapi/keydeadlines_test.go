package redisapi

import (
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/sync/changelog"
	"github.com/causeway-sync/causeway/vclock"
)

func TestGetCostIgnoresDeletions(t *testing.T) {
	t.Parallel()
	n, rounds := newListNode(t), 0
	measure := func(until int) [3]int {
		for ; rounds < until; rounds++ {
			n.cost("set k v", "del k")
		}
		return [...]int{n.cost("set k v"), n.cost("get k"), n.cost("del k")}
	}
	young, old := measure(10), measure(10_000)
	t.Logf("SET, GET and DEL read %v records after 10 rounds, and %v after 10,000", young, old)
	for i := range young {
		if old[i] > young[i]*5/4 {
			t.Errorf("command %d reads more", i)
		}
	}
}

func TestRewriteBeforeTheSweepClearsNothing(t *testing.T) {
	t.Parallel()
	m, clock, connect := timed(t)
	c := connect("all")
	c.expect("RPUSH queue toaster", ":1", "EXPIRE queue 60", ":1")
	clock.pass(61 * time.Second)
	c.expect("RPUSH queue kettle", ":1", "TTL queue", ":-1")
	var page changelog.Page
	err := m.Look(t.Context(), "default", func(r session.Reader) (err error) {
		page, err = changelog.SpacePage(r, "default", vclock.Vector{}, session.Bounds{Count: 100, Bytes: 1 << 20}, views.ChangesIn(r), false)
		return err
	})
	expired := func(c session.Change) bool { return c.Message != nil && string(c.Message.Content) == `"toaster"` }
	if err != nil || !slices.ContainsFunc(page.Changes, expired) {
		t.Errorf("a change feed cannot get the expired element: %+v, %v", page.Changes, err)
	}
}

func TestLockSparesAnEmptiedConversation(t *testing.T) {
	t.Parallel()
	for name, empty := range map[string]func(*listNode){
		"cleared":  func(n *listNode) { n.write("ann", session.ClearSession{}) },
		"redacted": func(n *listNode) { n.write("ann", session.RedactMessage{ID: "m"}) },
		"popped":   func(n *listNode) { n.do("lpop message_store:ann") },
	} {
		n := newListNode(t)
		n.write("ann", session.OpenSession{})
		n.write("ann", session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"hello"`)}}})
		empty(n)
		n.do("set ann held nx ex 30")
		if err := n.mem.View(func(r session.Reader) error {
			at, _, err := session.ExpiryOf(r, "default", "ann")
			if at != nil {
				t.Errorf("%s: the conversation expires at %v", name, at)
			}
			return err
		}); err != nil {
			t.Fatal(err)
		}
	}
}

func TestPushKeepsTheExpiryOfARedactedConversation(t *testing.T) {
	t.Parallel()
	m, _, connect := timed(t)
	said := session.Append{Messages: []session.Draft{{ID: "m", Role: "user", Content: []byte(`"hello"`)}}}
	m.byAPI(t, "ann", session.OpenSession{}, said, session.SetExpiry{In: time.Minute}, session.RedactMessage{ID: "m"})
	c := connect("all")
	c.expect("LPUSH message_store:ann x", ":1")
	m.wantExpiry(t, "ann", time.Minute)
	c.expect("RPUSH queue x", ":1", "EXPIRE queue 60", ":1", "LPOP queue", `"x"`, "RPUSH queue y", ":1", "TTL queue", ":-1")
}
