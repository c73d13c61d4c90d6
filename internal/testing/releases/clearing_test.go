package releases

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

const inPlaceSince = "0.5.0" // the first release that removes content within a session

// An edge of 0.4.0 is cut off while the other nodes upgrade, replace a history and erase another one.
func TestClearingBesideACutOffRelease(t *testing.T) {
	t.Parallel()
	need.Full(t)
	released := Numbered("0.4.0").Binary(t)
	hub := NewCore(t, "core-1").Start(released)
	link := linkproxy.New("127.0.0.1:0", hub.NATS, 1)
	must(t, link.Listen(t.Context()))
	nodetest.Run(t, link.Run)
	office, shop := NewEdge(t, "office", hub.NATS).Start(released), NewEdge(t, "shop", link.Addr()).Start(released)
	replace := func(n *Node, id, text string) {
		e2etest.Call(t, "POST", n.URL+"/v1/spaces/default/batch", object{"writes": []object{
			{"session": id, "type": "clear"}, {"session": id, "type": "append", "body": object{"role": "user", "content": text}},
		}}, 200, nil)
	}
	allShow := func(id, want string) {
		for _, n := range []*Node{hub, office, shop} {
			e2etest.Await(t, n.Node.Node+" to show "+want, func() bool {
				var page struct{ Messages []struct{ Content string } }
				_, code := e2etest.Do(t, "GET", n.URL+e2etest.Sessions+"/"+id+"/messages", nil, &page)
				return cmp.Or(code, fmt.Sprint(page.Messages)) == want
			})
		}
		converge(t, hub, office, shop)
	}
	for _, id := range []string{"ann", "bob"} {
		open(t, office.URL+e2etest.Sessions, id, id)
		e2etest.Say(t, office.URL, id, "user", "old")
	}
	converge(t, hub, office, shop)

	link.Set(linkproxy.State{})
	stopAll(hub, office)
	startAll(today(t), hub, office)
	e2etest.Await(t, "the core to name the old edge", func() bool { return strings.Contains(e2etest.StatusOf(t, hub.URL).Clearing.Reason, "edge shop") })
	e2etest.Call(t, "POST", office.URL+e2etest.Sessions+"/ann/compact", object{"replaces": []string{}, "messages": []object{}}, 409, nil)
	replace(office, "ann", "summary")
	e2etest.Call(t, "DELETE", office.URL+e2etest.Sessions+"/bob", nil, 200, nil)
	e2etest.Say(t, shop.URL, "ann", "user", "offline")
	replace(shop, "bob", "his address")
	link.Set(linkproxy.State{Up: true})
	allShow("ann", "[{summary} {offline}]")
	allShow("bob", "session_erased")

	shop.Stop()
	e2etest.AwaitClearing(t, true, shop.Start(today(t)).URL, hub.URL, office.URL)
	first := e2etest.Messages(t, shop.URL, "default", "ann")[0].ID
	e2etest.Call(t, "POST", shop.URL+e2etest.Sessions+"/ann/compact",
		object{"replaces": []string{first}, "messages": []object{{"role": "user", "content": "shorter"}}}, 200, nil)
	allShow("ann", "[{shorter} {offline}]")
	allShow("bob", "session_erased")
}

// Followers with a released client lose what is compacted or cleared, and get another site's message under a reused id.
func TestReleasedFollowersOfRemovals(t *testing.T) {
	t.Parallel()
	need.Full(t)
	Each(t, Since("0.4.0"), func(t *testing.T, r Release) {
		c := e2etest.NewCluster(t, 2)
		e2etest.AwaitClearing(t, true, c.URLs()...)
		open(t, c.Sites[0].URL+e2etest.Sessions, "chat", "ann")
		c.Converge("default", c.URLs()...)
		library := r.source(t, "client/js") + "/client/js/causeway.js"
		run(t, "testdata", need.Tool(t, "node"), "follower.mjs", library, fmt.Sprint(r.atLeast(inPlaceSince)), "chat", c.Sites[0].URL, c.Sites[1].URL)
	})
}
