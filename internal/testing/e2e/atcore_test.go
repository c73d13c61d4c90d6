package e2e

import (
	"crypto/rand"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

const carriedMessages = 40

// tillAfterOutage returns a till that holds the only copy of a dead neighbour's writes: many messages of bob, and then a
// question of ann. The till is still cut off.
func tillAfterOutage(t *testing.T, c *e2etest.Cluster) *e2etest.Site {
	t.Helper()
	addTills(t, c, 2)
	one, two := c.Sites[0], c.Sites[1]
	for _, id := range []string{"ann", "bob"} {
		e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	}
	c.Converge("default", c.URLs()...)
	cutAll(t, c)
	for range carriedMessages {
		var text strings.Builder
		for range 160 {
			text.WriteString(rand.Text())
		}
		e2etest.Say(t, one.URL, "bob", "user", text.String())
	}
	e2etest.Say(t, one.URL, "ann", "user", "question")
	e2etest.Converge(t, "default", one.URL, two.URL)
	one.Run.End(t)
	return two
}

var thinLink = linkproxy.State{Up: true, BytesPerSecond: 32_000}

// retryUntilAtCore repeats a write under one key until it has level core.
func retryUntilAtCore(t *testing.T, method, url string, body any) {
	t.Helper()
	e2etest.Await(t, "level core", func() bool {
		var answer struct{ Durability string }
		if status, code := e2etest.Do(t, method, url, body, &answer, "Causeway-Durability", "core", "Idempotency-Key", "k"); status/100 != 2 {
			t.Fatalf("%s %s: %d %s", method, url, status, code)
		}
		return answer.Durability == "core"
	})
}

//test:system gossip needs UDP sockets
func TestLevelCoreCoversTheCauses(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 0)
	till := tillAfterOutage(t, c)
	till.Run.End(t)
	c.StartSite(till)
	var status service.SessionStatus
	e2etest.Call(t, "GET", till.URL+e2etest.Sessions+"/ann/status", nil, 200, &status)
	if backlog := e2etest.StatusOf(t, till.URL).Spaces[0].Backlog; status.AtCore || backlog <= carriedMessages {
		t.Errorf("the till has the only copy of its neighbour's writes, and reports a backlog of %d and %+v", backlog, status)
	}
	till.Proxy.Set(thinLink)
	retryUntilAtCore(t, "POST", till.URL+e2etest.Sessions+"/ann/messages", map[string]any{"role": "assistant", "content": "reply"})
	till.Cut(false)
	e2etest.Await(t, "the core to show the reply", func() bool { return len(e2etest.Messages(t, c.CoreURL, "default", "ann")) == 2 })
}

//test:system gossip needs UDP sockets
func TestErasureAtLevelCoreIsCarriedOut(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 0)
	till := tillAfterOutage(t, c)
	e2etest.Call(t, "DELETE", till.URL+e2etest.Sessions+"/ann", nil, 202, nil, "Causeway-Durability", "core", "Idempotency-Key", "k")
	till.Proxy.Set(thinLink)
	retryUntilAtCore(t, "DELETE", till.URL+e2etest.Sessions+"/ann", nil)
	till.Cut(false)
	e2etest.Await(t, "the core to erase the session", func() bool {
		status, _ := e2etest.Do(t, "GET", c.CoreURL+e2etest.Sessions+"/ann", nil, nil)
		return status == 410
	})
}

//test:system gossip needs UDP sockets
func TestRetireWaitsForTheWritesOfNeighbours(t *testing.T) {
	t.Parallel()
	c := e2etest.NewFounded(t, 0)
	till := tillAfterOutage(t, c)
	if _, err := link.Administer(e2etest.Context(t), c.CoreConfig.Data, trust.AdminAsk{Retire: till.Name}); err != nil {
		t.Fatal(err)
	}
	till.Proxy.Set(thinLink)
	e2etest.Await(t, "the till to be out", func() bool {
		told, err := link.Administer(e2etest.Context(t), c.CoreConfig.Data, trust.AdminAsk{})
		for _, n := range told.Nodes {
			if n.Name == till.Name {
				return err == nil && n.State == "revoked"
			}
		}
		return false
	})
	if got := len(e2etest.Messages(t, c.CoreURL, "default", "bob")); got != carriedMessages {
		t.Errorf("the core has %d of the %d messages that the till carried", got, carriedMessages)
	}
}

// Both tills are lost when the core has the reply but not the question. The status names the session, one call shows the
// reply at all nodes, and the question takes its place when a till is found again.
//
//test:system gossip needs UDP sockets
func TestOperatorReleasesAWaitingWrite(t *testing.T) {
	t.Parallel()
	c := e2etest.NewCluster(t, 0)
	till := tillAfterOutage(t, c)
	office := c.AddSite("office")
	e2etest.Say(t, till.URL, "ann", "assistant", "reply")
	till.Proxy.Set(linkproxy.State{Up: true, BytesPerSecond: 8000})
	e2etest.Await(t, "the core to name the session", func() bool {
		var status service.Status
		e2etest.Call(t, "GET", c.CoreURL+"/v1/status", nil, 200, &status)
		return slices.Contains(status.Incomplete.List, service.IncompleteSession{Space: "default", Session: "ann", WaitingOps: 1})
	})
	till.Cut(false)
	var done service.Released
	if e2etest.Call(t, "POST", c.CoreURL+e2etest.Sessions+"/ann/release", nil, 200, &done); done != (service.Released{Ops: 1}) {
		t.Errorf("release = %+v, want one op", done)
	}
	shows := func(missing int, texts ...string) {
		for _, url := range []string{c.CoreURL, office.URL} {
			e2etest.Await(t, "the messages "+strings.Join(texts, " "), func() bool {
				var doc struct {
					MissingOps []string `json:"missing_ops"`
				}
				e2etest.Do(t, "GET", url+e2etest.Sessions+"/ann", nil, &doc)
				return len(doc.MissingOps) == missing && slices.Equal(e2etest.Texts(e2etest.Messages(t, url, "default", "ann")), texts)
			})
		}
	}
	shows(1, `"reply"`)
	till.Cut(true)
	shows(0, `"question"`, `"reply"`)
	c.Converge("default", c.CoreURL, office.URL, till.URL)
}

// The op of a large message is at the core long before its value.
func TestLargeValueIsPartOfAtCore(t *testing.T) { e2etest.Virtual(t, testLargeValueIsPartOfAtCore) }

func testLargeValueIsPartOfAtCore(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	one.Proxy.Set(thinLink)
	var text strings.Builder
	for text.Len() < 2<<20 {
		text.WriteString(rand.Text())
	}
	e2etest.Say(t, one.URL, "s", "user", text.String(), "Idempotency-Key", "k")
	c.Converge("default", c.URLs()...)
	one.Cut(false)
	for _, url := range c.URLs() {
		var status service.SessionStatus
		if e2etest.Call(t, "GET", url+e2etest.Sessions+"/s/status", nil, 200, &status); status.AtCore {
			t.Errorf("status at %s = %+v, while the core lacks the value", url, status)
		}
	}
	if backlog := e2etest.StatusOf(t, one.URL).Spaces[0].Backlog; backlog != 1 {
		t.Errorf("the author's backlog is %d, want 1", backlog)
	}
	retryUntilAtCore(t, "POST", two.URL+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": text.String()})
	two.Cut(false)
	if got := e2etest.Texts(e2etest.Messages(t, c.CoreURL, "default", "s")); !slices.Equal(got, []string{`"` + text.String() + `"`}) {
		t.Errorf("after a retry at another edge got level core, the core shows %.80q", got)
	}
}
