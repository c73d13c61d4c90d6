package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/session/waiting"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// addTill adds an edge that writes the space default by name, and lets it settle whose that space is.
func addTill(t *testing.T, c *e2etest.Cluster, name string) *e2etest.Site {
	t.Helper()
	s := c.AddSiteWith(name, func(cfg *edge.Config) { cfg.Spaces = []string{"default"} })
	e2etest.Await(t, name+" to attach", func() bool {
		var status struct{ Link struct{ State string } }
		e2etest.Call(t, "GET", s.URL+"/v1/status", nil, 200, &status)
		return status.Link.State == "attached"
	})
	<-time.After(5 * time.Second)
	return s
}

func claimCall(t *testing.T, node, session, call string, want int) {
	t.Helper()
	e2etest.Call(t, "POST", e2etest.ToolURL(node, session, call, "claim"), map[string]any{"by": "agent at " + node}, want, nil)
}

func administerCore(t *testing.T, c *e2etest.Cluster, ask trust.AdminAsk) trust.AdminTold {
	t.Helper()
	told, err := link.Administer(e2etest.WithNetwork(t.Context()), c.CoreConfig.Data, ask)
	if err != nil {
		t.Fatal(err)
	}
	return told
}

// A till that is away holds up only the calls that it wrote, and the tasks of its space, until an operator hands them over.
func TestAbsentEdgeBlocksOnlyItsOwnCalls(t *testing.T) {
	e2etest.Virtual(t, testAbsentEdgeBlocksOnlyItsOwnCalls)
}

func testAbsentEdgeBlocksOnlyItsOwnCalls(t *testing.T) {
	c := e2etest.NewFounded(t, 0)
	till := addTill(t, c, "till")
	e2etest.OpenCalls(t, till.URL, "s", 2)
	e2etest.OpenCalls(t, c.CoreURL, "office", 2)
	e2etest.Call(t, "PUT", e2etest.ToolURL(till.URL, "s", "c1", "approval"), map[string]any{"tool": "pay"}, 200, nil)
	c.Converge("default", c.URLs()...)
	cutOff(t, till)

	claimCall(t, till.URL, "s", "c0", 202)
	claimCall(t, till.URL, "office", "c0", 503)
	claimCall(t, c.CoreURL, "office", "c0", 201)
	var refused struct{ Detail string }
	e2etest.Call(t, "POST", e2etest.ToolURL(c.CoreURL, "s", "c0", "claim"), map[string]any{"by": "office"}, 503, &refused)
	if !strings.Contains(refused.Detail, "handover default --from till") {
		t.Errorf("the refusal says %q, want the edge and the remedy", refused.Detail)
	}
	claimTask(t, c.CoreURL, "office", "refund", 503)
	waitsFor := func() string {
		var page waiting.Page
		e2etest.Call(t, "GET", c.CoreURL+"/v1/waiting", nil, 200, &page)
		return page.Waiting[0].WaitsFor
	}
	e2etest.Await(t, "the waiting list to name the till", func() bool { return waitsFor() == "till" })

	ask := trust.AdminAsk{HandOver: &trust.HandingOver{Space: "default", From: "till"}}
	if e := administerCore(t, c, trust.AdminAsk{Preview: &ask}).Effect; len(e.Losses) != 1 {
		t.Errorf("the preview is %+v, want the risk", e)
	}
	claimTask(t, c.CoreURL, "office", "refund", 503)
	administerCore(t, c, ask)
	claimTask(t, c.CoreURL, "office", "refund", 201)
	claimCall(t, c.CoreURL, "s", "c0", 201) // the risk
	if got := waitsFor(); got != "" {
		t.Errorf("after the hand-over the session waits for %q", got)
	}
}

// A till gets a space in which the core has granted claims. It keeps the space beside a spare only if an operator says so.
func TestSpareSharesASpaceUnlessItIsKept(t *testing.T) {
	e2etest.Virtual(t, testSpareSharesASpaceUnlessItIsKept)
}

func testSpareSharesASpaceUnlessItIsKept(t *testing.T) {
	c := e2etest.NewFounded(t, 0)
	e2etest.Await(t, "the core to grant a task", func() bool {
		e2etest.Try(t, c.CoreURL+e2etest.Sessions, map[string]any{"id": "s"}, nil)
		status, _ := e2etest.Try(t, e2etest.ToolURL(c.CoreURL, "s", "-", "claim"), map[string]any{"by": "office", "tool": "early"}, nil)
		return status == 201
	})
	till := addTill(t, c, "till")
	inCut := func(task string, want int) {
		t.Helper()
		cutOff(t, till)
		claimTask(t, till.URL, "till", task, want)
		till.Cut(true)
		e2etest.Say(t, till.URL, "s", "user", task)
		c.Converge("default", c.URLs()...)
		<-time.After(5 * time.Second)
	}
	inCut("early", 409)
	inCut("alone", 202)

	invite := trust.AdminAsk{Invite: &trust.Invited{Node: "spare", Role: peers.Edge, Uses: 1, Until: time.Now().Add(time.Hour),
		Spaces: []trust.Grant{{Space: "default", Write: true}}}}
	for _, keeper := range []string{"", "till"} {
		invite.Keeper = keeper
		want := trust.SharedSpace{Space: "default", Edge: "till", Kept: keeper != ""}
		if got := administerCore(t, c, invite).Shared; len(got) != 1 || got[0] != want {
			t.Errorf("the invitation names the shared spaces %+v, want %+v", got, want)
		}
	}
	addTill(t, c, "spare")
	inCut("kept", 202)

	administerCore(t, c, trust.AdminAsk{HandOver: &trust.HandingOver{Space: "default"}})
	<-time.After(5 * time.Second)
	inCut("shared", 503)
}

// A core with new streams still waits for an owner that is cut off, with and without certificates.
func TestOwnerOutlastsTheStreams(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(testing.TB, int) *e2etest.Cluster{"plain": e2etest.NewCluster, "founded": e2etest.NewFounded} {
		e2etest.RunVirtual(t, name, func(t *testing.T) {
			c := start(t, 0)
			till := addTill(t, c, "till")
			e2etest.OpenCalls(t, till.URL, "s", 1)
			e2etest.OpenCalls(t, c.CoreURL, "office", 1)
			c.Converge("default", c.URLs()...)
			cutOff(t, till)
			c.Core.End(t)
			if err := os.RemoveAll(filepath.Join(c.CoreConfig.Data, "streams")); err != nil {
				t.Fatal(err)
			}
			c.StartCore()
			e2etest.Await(t, "the core to grant its own call", func() bool {
				status, _ := e2etest.Try(t, e2etest.ToolURL(c.CoreURL, "office", "c0", "claim"), map[string]any{"by": "office"}, nil)
				return status == 201
			})
			claimTask(t, c.CoreURL, "office", "refund", 503)
			claimCall(t, c.CoreURL, "s", "c0", 503)
			claimTask(t, till.URL, "till", "refund", 202)
			claimCall(t, till.URL, "s", "c0", 202)
		})
	}
}

func TestHandOverOfAMistypedSpaceIsRefused(t *testing.T) {
	e2etest.Virtual(t, testHandOverOfAMistypedSpaceIsRefused)
}

func testHandOverOfAMistypedSpaceIsRefused(t *testing.T) {
	c, ctx := e2etest.NewFounded(t, 0), e2etest.WithNetwork(t.Context())
	e2etest.AwaitReady(t, c.CoreURL)
	invited := administerCore(t, c, trust.AdminAsk{Invite: &trust.Invited{Node: "till", Role: peers.Edge, Uses: 1,
		Until: time.Now().Add(time.Hour), Spaces: []trust.Grant{{Space: "store-42", Write: true}}}})
	if _, err := link.Join(ctx, t.TempDir(), invited.Invitations[0], ""); err != nil {
		t.Fatal(err)
	}
	_, err := link.Administer(ctx, c.CoreConfig.Data, trust.AdminAsk{HandOver: &trust.HandingOver{Space: "store-24", From: "till"}})
	if err == nil || !strings.Contains(err.Error(), "decides nothing") {
		t.Errorf("the hand-over of store-24 gives %v, want a refusal", err)
	}
	if !administerCore(t, c, trust.AdminAsk{HandOver: &trust.HandingOver{Space: "store-42", From: "till"}}).HandedOver {
		t.Error("store-42 is not handed over")
	}
}
