package regions

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/regionlink"
)

// exchange is a node of "eu" that tells of its edges, and a node that follows them as if they were in "us".
type exchange struct {
	t                *testing.T
	teller, follower *Service
	edges, own       []service.EdgeStatus // of the teller and of the follower
	now              time.Time
	asker            string // the region as which the follower asks
	listings, sent   int
}

var errLost = errors.New("the answer is lost")

func liveEdge(name string) service.EdgeStatus {
	return service.EdgeStatus{Node: name, Site: "Main Street", Core: "core-1", State: service.EdgeConnected, Condition: "well",
		Rollouts: []service.RolloutUse{{Space: "patients"}, {Space: "shop"}}}
}

func newExchange(t *testing.T, edges int) *exchange {
	x := &exchange{t: t, teller: newService(t), now: time.Now(), asker: "eu"}
	for i := range edges {
		x.edges = append(x.edges, liveEdge(fmt.Sprintf("till-%04d", i)))
	}
	x.teller.cfg.Edges = func() []service.EdgeStatus {
		x.listings++
		return slices.Clone(x.edges)
	}
	x.follower = New(x.teller.cfg)
	x.follower.cfg.Edges = func() []service.EdgeStatus { return slices.Clone(x.own) }
	x.follower.peers["us"] = &peer{}
	x.setAway(false)
	return x
}

func (x *exchange) setAway(away bool) {
	x.follower.view.Store(&view{standings: regionlink.Standings{{Region: "eu"}, {Region: "us", Away: away}}})
}

// poll lets time pass, and polls. The page with the number lost, from 1, does not arrive. It returns how many records were sent.
func (x *exchange) poll(after time.Duration, lost int) int {
	x.t.Helper()
	x.now, x.listings, x.sent = x.now.Add(after), 0, 0
	page := 0
	err := x.follower.peers["us"].edges.poll(func(ask string) (told edgesTold, _ error) {
		data, err := json.Marshal(x.teller.answerEdgesPage(x.asker, ask, x.now))
		must(x.t, errors.Join(err, json.Unmarshal(data, &told)))
		page++
		x.sent += len(told.Edges)
		if page == lost {
			return edgesTold{}, errLost
		}
		return told, nil
	})
	if (err != nil) != (lost > 0) || x.listings > 1 {
		x.t.Fatalf("a poll of %d pages listed the edges %d times, and ended with %v", page, x.listings, err)
	}
	return x.sent
}

// wantCopy fails unless the follower has the teller's edges.
func (x *exchange) wantCopy(when string) {
	x.t.Helper()
	same := func(got, want service.EdgeStatus) bool {
		return got.Node == want.Node && got.Region == "us" && got.State == want.State && got.Backlog == want.Backlog &&
			slices.Equal(got.Rollouts, want.Rollouts[1:])
	}
	if got := x.follower.Edges(); !slices.EqualFunc(got, x.edges, same) {
		x.t.Fatalf("%s: the copy of %d edges differs from the %d edges", when, len(got), len(x.edges))
	}
}

func (x *exchange) refuse(edge int) {
	x.edges[edge].Rollouts = []service.RolloutUse{{Space: "patients"}, {Space: "shop", Refused: "v2"}}
}

func TestOnlyChangesOfEdgesAreSent(t *testing.T) {
	t.Parallel()
	x := newExchange(t, pageItems)
	speak := func() {
		for i := range x.edges {
			x.edges[i].Heard, x.edges[i].Contact = x.now, x.now
		}
	}
	for _, step := range []struct {
		what   string
		change func()
		after  time.Duration
		want   int
	}{
		{"the first poll", func() {}, 0, pageItems},
		{"idle edges speak", speak, countsEvery, 0},
		{"a refusal", func() { x.refuse(7) }, relistEvery, 1},
		{"an edge leaves", func() { x.edges[8].State, x.edges[8].Core = service.EdgeAway, "" }, relistEvery, 1},
		{"an edge is revoked", func() { x.edges = x.edges[1:] }, relistEvery, 1},
		{"it joins again", func() { x.edges = slices.Insert(x.edges, 0, liveEdge("till-0000")) }, relistEvery, 1},
		{"a count changes", func() { x.edges[9].Sessions++ }, relistEvery, 0},
		{"a minute later", func() {}, countsEvery, 1},
		{"the teller restarts", func() { x.teller, x.edges = New(x.teller.cfg), x.edges[:5] }, 0, 5},
		{"the follower restarts", func() { x.follower.peers["us"] = &peer{} }, 0, 5},
		{"the placement changes", func() { x.teller.edges.placed = nil }, 0, 5},
	} {
		step.change()
		if sent := x.poll(step.after, 0); sent != step.want {
			t.Errorf("%s: %d records, want %d", step.what, sent, step.want)
		}
		x.wantCopy(step.what)
	}
	if kept := len(x.teller.edges.changes); kept != len(x.edges) {
		t.Errorf("the log has %d changes of %d edges", kept, len(x.edges))
	}
}

func TestLostPagesOfEdgesAreRepeated(t *testing.T) {
	t.Parallel()
	x := newExchange(t, pageItems+1)
	x.poll(0, 2)
	if edges, gaps := x.follower.Edges(), x.follower.edgeGaps(); len(edges) > 0 || len(gaps) != 1 {
		t.Errorf("half of the first list shows %d edges, and the gaps %v", len(edges), gaps)
	}
	x.poll(edgesEvery, 0)
	x.wantCopy("after the first list")
	x.refuse(0)
	x.poll(edgesEvery, 1)
	x.poll(edgesEvery, 0)
	x.wantCopy("after a lost refusal")

	x.teller = New(x.teller.cfg)
	x.poll(edgesEvery, 2)
	x.wantCopy("in the middle of another list")
	x.teller, x.edges = New(x.teller.cfg), x.edges[1:]
	x.poll(edgesEvery, 0)
	x.wantCopy("after a restart in the middle of a list")
	if gaps := x.follower.edgeGaps(); len(gaps) > 0 {
		t.Errorf("the gaps are %v", gaps)
	}
}

// A region of 0.7.0 answers without a cursor, and with only some of its edges.
func TestIncompleteListOfEdgesIsRefused(t *testing.T) {
	t.Parallel()
	for _, told := range []edgesTold{{}, {Cursor: "#1", Edges: []edgeRecord{{Node: "till"}}}} {
		var c edgeCopy
		err := c.poll(func(string) (edgesTold, error) { return told, nil })
		if err == nil || !c.completeAt.IsZero() {
			t.Errorf("the page %+v gives %v, and a list of %v", told, err, c.completeAt)
		}
	}
}

func TestAPinWithholdsTheReportsOfEdges(t *testing.T) {
	t.Parallel()
	x := newExchange(t, 1)
	x.edges[0].Degraded = []service.EdgeMode{{Name: "writes_held_back", Detail: "space patients"}}
	for _, ask := range []string{cursorMark, ""} {
		data, err := json.Marshal(x.teller.answerEdgesPage("us", ask, x.now))
		must(t, err)
		if text := string(data); strings.Contains(text, "patients") || strings.Contains(text, "Main Street") || !strings.Contains(text, "shop") {
			t.Errorf("the answer to %q: %s", ask, text)
		}
	}
	for asker, want := range map[string]bool{"us": true, "eu": false} {
		x.asker, x.follower.peers["us"] = asker, &peer{}
		x.poll(0, 0)
		if e := x.follower.Edges()[0]; e.Withheld != want || (len(e.Degraded) == 0) != want || e.State != service.EdgeConnected {
			t.Errorf("as region %s: %+v", asker, e)
		}
	}
}

func TestAnEdgeIsShownWhereItIs(t *testing.T) {
	t.Parallel()
	x := newExchange(t, 1)
	x.own = []service.EdgeStatus{{Node: "till-0000", State: service.EdgeAway, Contact: x.now.Add(-time.Hour),
		Rollouts: []service.RolloutUse{{Space: "patients"}, {Space: "shop", Version: "old"}}}}
	x.poll(0, 0)
	want := func(when, region, state string, gaps int) service.EdgeStatus {
		t.Helper()
		got := x.follower.Edges()
		if len(got) != 1 || got[0].Region != region || got[0].State != state || len(x.follower.edgeGaps()) != gaps {
			t.Fatalf("%s: %+v, with the gaps %v", when, got, x.follower.edgeGaps())
		}
		return got[0]
	}
	e := want("after a failover", "us", service.EdgeConnected, 0)
	if !slices.Equal(e.Rollouts, []service.RolloutUse{{Space: "shop"}, {Space: "patients"}}) {
		t.Errorf("after a failover to a region without one of its spaces, the edge uses %v", e.Rollouts)
	}
	x.setAway(true)
	if e := want("its region is silent", "us", service.EdgeUnknown, 1); e.Core != "" || !e.Stale || e.Heard.Before(x.now) {
		t.Errorf("its region is silent: %+v", e)
	}
	x.setAway(false)
	x.own[0].State, x.own[0].Contact = service.EdgeConnected, time.Now()
	want("it is back before the other region notices", "eu", service.EdgeConnected, 0)
}
