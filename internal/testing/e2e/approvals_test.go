package e2e

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/session"
)

// A manager approves in time, but the shop is cut off until after the deadline.
func TestLateDecisionRunsNothing(t *testing.T) { e2etest.Virtual(t, testLateDecisionRunsNothing) }

func testLateDecisionRunsNothing(t *testing.T) {
	cluster, ctx := e2etest.NewCluster(t, 1), e2etest.Context(t)
	site := cluster.Sites[0]
	shop := newDesk(t, site.URL)
	post := func(node, path, body string) string {
		_, code := e2etest.Do(t, "POST", node+client.Path("default", "chat", path), json.RawMessage(body), nil)
		return code
	}
	code := post(site.URL, "/messages", `{"role":"assistant","tool_calls":[{"id":"c","name":"refund","arguments":{}}]}`)
	asked, err := shop.AskApproval(ctx, "c", client.Proposal{Tool: "refund", Within: "20s"})
	if code != "" || err != nil || asked.Deadline.Sub(asked.AskedAt).Round(time.Second) != 20*time.Second {
		t.Fatalf("the request gives %q, %+v, %v", code, asked, err)
	}
	cluster.Converge("default", cluster.URLs()...)
	site.Cut(false)
	if code := post(cluster.CoreURL, "/tools/c/decision", `{"verdict":"approve"}`); code != "" {
		t.Fatal(code)
	}
	time.Sleep(time.Until(asked.Deadline) + 10*time.Millisecond) // before the next sweep, as a rule
	if code := post(site.URL, "/tools/c/claim", `{"by":"worker"}`); code != "approval_ended" {
		t.Errorf("a claim right after the deadline gets %q", code)
	}
	if code := post(site.URL, "/tools/c/decision", `{"verdict":"approve"}`); code != "already_decided" {
		t.Errorf("a decision after the deadline gets %q", code)
	}
	site.Cut(true)
	cluster.Converge("default", cluster.URLs()...)
	for _, node := range cluster.URLs() {
		if code := post(node, "/tools/c/claim", `{"by":"worker"}`); code != "approval_ended" {
			t.Errorf("the claim at %s gets %q", node, code)
		}
		var record struct{ Approvals []session.Approval }
		var document session.Document
		e2etest.Call(t, "GET", node+client.Path("default", "chat", "/approvals"), nil, 200, &record)
		e2etest.Call(t, "GET", node+client.Path("default", "chat", ""), nil, 200, &document)
		a := record.Approvals[0]
		if a.Decision == nil || a.Outcome == nil || a.Outcome.State != "expired" || a.Outcome.Node == "" || len(document.Labels) > 0 {
			t.Errorf("%s has %+v with the outcome %+v, and the labels %v", node, a, a.Outcome, document.Labels)
		}
	}
}
