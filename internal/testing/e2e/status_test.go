package e2e

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// A session's way to the core can be followed, and over the link the edge learns
// what the core shows.
func TestWhatIsAtTheCore(t *testing.T) { e2etest.Virtual(t, testWhatIsAtTheCore) }

func testWhatIsAtTheCore(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	edge := c.Sites[0]
	e2etest.Call(t, "POST", edge.URL+e2etest.Sessions, map[string]any{"id": "s1"}, 201, nil)
	e2etest.Say(t, edge.URL, "s1", "user", "hello")
	c.Converge("default", c.URLs()...)
	var is struct {
		AtCore  bool `json:"at_core"`
		Backlog int
	}
	for deadline := time.Now().Add(e2etest.Timeout); !is.AtCore || is.Backlog > 0; {
		if time.Now().After(deadline) {
			t.Fatalf("no receipt within %v: %+v", e2etest.Timeout, is)
		}
		e2etest.Call(t, "GET", edge.URL+"/v1/spaces/default/changes?wait=50ms&since="+e2etest.VersionOf(t, edge.URL), nil,
			200, nil)
		e2etest.Call(t, "GET", edge.URL+e2etest.Sessions+"/s1/status", nil, 200, &is)
	}
	var st struct {
		Receipt *time.Time `json:"last_receipt_at"`
	}
	if e2etest.Call(t, "GET", edge.URL+"/v1/status", nil, 200, &st); st.Receipt == nil {
		t.Error("status does not tell of the receipt")
	}
	var here, there struct{ Node, Version, Digest string }
	e2etest.Call(t, "GET", edge.URL+"/v1/spaces/default/digest?limit=9", nil, 200, &here)
	e2etest.Call(t, "GET", edge.URL+"/v1/spaces/default/digest?at=core", nil, 200, &there)
	if here.Node != "edge-1" || there.Node != "core-1" || here.Version != there.Version || here.Digest != there.Digest {
		t.Errorf("digests are %+v and %+v, want equal ones of edge-1 and core-1", here, there)
	}
	e2etest.Call(t, "GET", edge.URL+e2etest.Sessions+"/s1/digest?at=core-1", nil, 200, &there)
	e2etest.Call(t, "GET", edge.URL+e2etest.Sessions+"/nobody/digest?at=core-1", nil, 404, nil)
}

// The core knows how an edge is, and lists it when it is gone, also after a restart.
//
//test:system runs nodes as processes
func TestEdgeTellsTheCoreHowItIs(t *testing.T) {
	t.Parallel()
	f := e2etest.NewFleet(t, 1, 1)
	edge, core := f.Edges[0], f.Cores[0]
	e2etest.Call(t, "POST", edge.URL()+e2etest.Sessions, map[string]any{"id": "s1"}, 201, nil)
	type listed struct {
		Node, Version string
		Attached      bool
		Sessions      int
		Free          uint64    `json:"bytes_free"`
		Heard         time.Time `json:"heard_at"`
	}
	var is struct{ Edges []listed }
	await := func(want func(listed) bool) listed {
		t.Helper()
		for deadline := time.Now().Add(e2etest.Timeout); ; <-time.After(50 * time.Millisecond) {
			e2etest.Call(t, "GET", core.URL()+"/v1/cluster", nil, 200, &is)
			if len(is.Edges) == 1 && want(is.Edges[0]) {
				return is.Edges[0]
			}
			if time.Now().After(deadline) {
				t.Fatalf("the core lists %+v", is.Edges)
			}
		}
	}
	var own struct{ Version string }
	if e2etest.Call(t, "GET", edge.URL()+"/v1/status", nil, 200, &own); own.Version == "" {
		t.Fatal("the edge shows no version")
	}
	await(func(e listed) bool {
		return e.Node == "edge-1" && e.Version == own.Version && e.Sessions == 1 && e.Free > 0 && e.Attached && time.Since(e.Heard) < time.Minute
	})
	edge.Kill()
	if err := core.Terminate(); err != nil {
		t.Fatal(err)
	}
	ended := time.Now()
	core.Start()
	if e := await(func(listed) bool { return true }); e.Attached || !e.Heard.Before(ended) || e.Sessions != 1 {
		t.Errorf("after a restart the core lists %+v, want it heard before %v", e, ended)
	}
}
