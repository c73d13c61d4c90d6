package e2e

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// Executors at two edges and the core claim each of forty calls at the same
// moment: one gets it, by the core's word, and all others hear of him. When the
// link of one edge is cut, it refuses. With the fallback it decides by itself
// and says so, and after the cut both claims are shown.
func TestToolCallIsClaimedOnce(t *testing.T) { e2etest.Virtual(t, testToolCallIsClaimedOnce) }

func testToolCallIsClaimedOnce(t *testing.T) {
	const calls = 40
	c := e2etest.NewCluster(t, 2)
	e2etest.OpenCalls(t, c.CoreURL, "s", calls+2)
	c.Converge("default", c.URLs()...)
	for i := range calls {
		name := fmt.Sprintf("c%d", i)
		answers := make([]e2etest.Tool, len(c.URLs()))
		status, codes := make([]int, len(answers)), make([]string, len(answers))
		var race sync.WaitGroup
		for j, u := range c.URLs() {
			race.Go(func() {
				status[j], codes[j] = e2etest.Try(t, e2etest.ToolURL(u, "s", name, "claim"),
					map[string]any{"by": fmt.Sprintf("agent-%d", j)}, &answers[j])
			})
		}
		race.Wait()
		winner := slices.Index(status, 201)
		if winner < 0 {
			t.Fatalf("call %s: answers %v, %+v, want one 201", name, status, answers)
		}
		for j, s := range status {
			if j != winner && (s != 409 || codes[j] != "tool_claimed") {
				t.Fatalf("call %s: answers %v %q, want 409 but for one", name, status, codes)
			}
		}
		won := answers[winner]
		if won.Claim.Decided != "core" || won.Degraded {
			t.Errorf("call %s was won by %+v, want it decided by the core", name, won)
		}
		if i == 0 {
			e2etest.Call(t, "POST", e2etest.ToolURL(c.URLs()[winner], "s", name, "complete"),
				map[string]any{"claim": won.Claim.ID, "result": map[string]any{"paid": true}}, 200, nil)
		}
	}
	c.Converge("default", c.URLs()...)
	for _, u := range c.URLs() {
		var done e2etest.Tool
		e2etest.Call(t, "POST", e2etest.ToolURL(u, "s", "c0", "claim"), map[string]any{"by": "late"}, 200, &done)
		if done.Status != "done" || string(done.Result) != `{"paid":true}` {
			t.Errorf("a late executor at %s is told %+v", u, done)
		}
	}

	far := c.Sites[1]
	far.Cut(false)
	var here, there e2etest.Tool
	e2etest.Call(t, "POST", e2etest.ToolURL(c.Sites[0].URL, "s", "c40", "claim"), map[string]any{"by": "a"}, 201, &here)
	e2etest.Call(t, "POST", e2etest.ToolURL(far.URL, "s", "c40", "claim"), map[string]any{"by": "b"}, 503, nil)
	e2etest.Call(t, "POST", e2etest.ToolURL(far.URL, "s", "c40", "claim"), map[string]any{"by": "b", "fallback": true}, 202, &there)
	if there.Claim.Decided != "local" || there.Fallback == "" || !there.Degraded {
		t.Errorf("behind the cut: %+v", there)
	}
	e2etest.Call(t, "POST", e2etest.ToolURL(far.URL, "s", "c41", "claim"), map[string]any{"by": "b", "fallback": false},
		503, nil)
	far.Cut(true)
	c.Converge("default", c.URLs()...)
	for _, u := range c.URLs() {
		var both e2etest.Tool
		e2etest.Call(t, "GET", u+e2etest.Sessions+"/s/tools/c40", nil, 200, &both)
		if both.Claim.By != "a" || len(both.Others) != 1 || both.Others[0].By != "b" {
			t.Errorf("after the cut %s shows %+v, want both claims", u, both)
		}
		var doc struct{ Conflicts []struct{ Kind string } }
		e2etest.Call(t, "GET", u+e2etest.Sessions+"/s", nil, 200, &doc)
		if len(doc.Conflicts) != 1 || doc.Conflicts[0].Kind != "tool" {
			t.Errorf("conflicts at %s: %+v, want that of the tool call", u, doc.Conflicts)
		}
	}
	e2etest.StrictEverywhere(t, "s", c.URLs()...)
}

// claimTask claims a task in the session s by tool and arguments, without the field fallback.
func claimTask(t *testing.T, node, by, task string, want int) {
	t.Helper()
	e2etest.Call(t, "POST", e2etest.ToolURL(node, "s", "-", "claim"), map[string]any{"by": by, "tool": task}, want, nil)
}

// The only edge that names a space decides there during a cut, and nobody else does.
func TestOwnerOfASpaceDecidesAlone(t *testing.T) {
	e2etest.Virtual(t, testOwnerOfASpaceDecidesAlone)
}

func testOwnerOfASpaceDecidesAlone(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	other, till := c.Sites[0], addTill(t, c, "till")
	e2etest.Call(t, "POST", other.URL+e2etest.Sessions, map[string]any{"id": "of-the-office"}, 201, nil)
	e2etest.Call(t, "POST", till.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	claimTask(t, till.URL, "till", "first", 201)
	c.Converge("default", c.URLs()...)
	claimTask(t, c.CoreURL, "office", "with consent", 201)

	till.Cut(false)
	claimTask(t, c.CoreURL, "office", "refund", 503)
	claimTask(t, other.URL, "other", "refund", 503)
	claimTask(t, till.URL, "till", "refund", 202)
	e2etest.Call(t, "POST", e2etest.ToolURL(c.CoreURL, "s", "-", "claim"), map[string]any{"by": "office", "tool": "causeway.answer"}, 201, nil)
	till.Cut(true)
	c.Converge("default", c.URLs()...)
	claimTask(t, c.CoreURL, "office", "refund", 409)
}

// cutOff cuts the link of an edge, and waits until the edge knows it.
func cutOff(t *testing.T, edge *e2etest.Site) {
	t.Helper()
	edge.Cut(false)
	e2etest.Await(t, "the edge to notice the cut", func() bool {
		var status struct{ Link struct{ State string } }
		e2etest.Call(t, "GET", edge.URL+"/v1/status", nil, 200, &status)
		return status.Link.State != "attached"
	})
}

// A cut-off edge decides the calls that it writes, also in a space that it does not own.
func TestAuthorOfACallDecidesAlone(t *testing.T) {
	e2etest.Virtual(t, testAuthorOfACallDecidesAlone)
}

func testAuthorOfACallDecidesAlone(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	till := c.Sites[0]
	cutOff(t, till)
	e2etest.OpenCalls(t, till.URL, "s", 2)
	claim := func(node, by, call string, want int) {
		t.Helper()
		e2etest.Call(t, "POST", e2etest.ToolURL(node, "s", call, "claim"), map[string]any{"by": by}, want, nil)
	}
	claimTask(t, till.URL, "till", "any site may know this task", 503)
	claim(till.URL, "till", "c0", 202)
	till.Cut(true)
	c.Converge("default", c.URLs()...)
	claim(c.CoreURL, "office", "c0", 409)
	claim(c.CoreURL, "office", "c1", 201)
}

// The claim of a graph's call has the same decider as a claim by the call's id.
func TestAuthorOfAGraphCallDecidesAlone(t *testing.T) {
	e2etest.Virtual(t, testAuthorOfAGraphCallDecidesAlone)
}

func testAuthorOfAGraphCallDecidesAlone(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	till, other := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", till.URL+e2etest.Sessions, map[string]any{"id": "site-0"}, 201, nil)
	const messages = e2etest.Sessions + "/site-0/messages"
	write := func(message string) {
		t.Helper()
		calls := []any{map[string]any{"id": "c", "type": "function", "function": map[string]any{"name": "pay", "arguments": "{}"}}}
		e2etest.Call(t, "POST", till.URL+messages, map[string]any{"id": message, "role": "assistant", "content": "", "tool_calls": calls}, 201, nil)
	}
	claim := func(node, by string, of any, want int) {
		t.Helper()
		body := map[string]any{"by": by, "tool": "langgraph.call", "arguments": map[string]any{"call": "c", "of": of}}
		e2etest.Call(t, "POST", e2etest.ToolURL(node, "site-0", "-", "claim"), body, want, nil)
	}
	write("known")
	c.Converge("default", c.URLs()...)

	cutOff(t, till)
	claim(till.URL, "till", "known", 503)
	claim(other.URL, "other", "known", 201)
	claim(till.URL, "till", "unwritten", 503)
	claim(till.URL, "till", map[string]any{"amount": 5}, 503)
	claim(other.URL, "other", "of-a-subgraph", 201)
	write("of-a-subgraph")
	e2etest.Call(t, "POST", till.URL+messages, map[string]any{"role": "tool", "tool_call_id": "c", "content": "later"}, 201, nil)
	claim(till.URL, "till", "of-a-subgraph", 503)
	write("own")
	claim(till.URL, "till", "own", 202)
	claim(till.URL, "till", "of-a-subgraph", 503)
	write("sent")
	till.Cut(true)
	c.Converge("default", c.URLs()...)
	claim(other.URL, "other", "own", 409)

	cutOff(t, till)
	claim(other.URL, "other", "sent", 503)
	claim(till.URL, "till", "sent", 202)
}

// silentCore returns an edge that carries out one write at a time, and gets no answer from the core.
func silentCore(t *testing.T, coreTimeout time.Duration) *e2etest.Site {
	t.Helper()
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	s.Run.End(t)
	s.Config.CoreTimeout = config.Duration(coreTimeout)
	s.Config.Limits.Writes, s.Config.Limits.MaxWait = 1, config.Duration(10*time.Second)
	c.StartSite(s)
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	s.Proxy.Set(linkproxy.State{Up: true, Hold: linkproxy.FromTarget})
	return s
}

func claimPayment(t *testing.T, node string) (got e2etest.Tool) {
	t.Helper()
	body := map[string]any{"by": "a", "tool": "pay", "arguments": 1, "fallback": true}
	if status, code := e2etest.Try(t, e2etest.ToolURL(node, "s", "-", "claim"), body, &got); status/100 != 2 {
		t.Errorf("the claim gets %d %s", status, code)
	}
	return got
}

// A claim that waits for the core keeps nobody else from writing: the core's answer is held until other writes are done.
func TestClaimKeepsNobodyOut(t *testing.T) { e2etest.Virtual(t, testClaimKeepsNobodyOut) }

func testClaimKeepsNobodyOut(t *testing.T) {
	s := silentCore(t, 50*time.Second)
	before := s.Proxy.Stats(linkproxy.ToTarget).Bytes
	claimed := make(chan e2etest.Tool, 1)
	go func() {
		defer close(claimed)
		claimed <- claimPayment(t, s.URL)
	}()
	e2etest.Await(t, "the question to the core", func() bool { return s.Proxy.Stats(linkproxy.ToTarget).Bytes > before })
	for range 5 {
		e2etest.Say(t, s.URL, "s", "user", "meanwhile")
	}
	s.Cut(true)
	if got := <-claimed; got.Fallback != "" || got.Claim.Decided != "core" {
		t.Errorf("the claim got %+v, want it decided by the core after the writes", got)
	}
}

func TestClaimOverASilentLinkFallsBack(t *testing.T) {
	e2etest.Virtual(t, testClaimOverASilentLinkFallsBack)
}

func testClaimOverASilentLinkFallsBack(t *testing.T) {
	if got := claimPayment(t, silentCore(t, time.Second).URL); got.Fallback != "core_timeout" || got.Claim.Decided != "local" {
		t.Errorf("the claim got %+v, want it decided here after its time", got)
	}
}
