package rollout

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

const name = "default/rollout:prompt"

func none(string) bool { return false }

func plan(steps ...int) Plan {
	p := Plan{Bad: 2, Heard: 80}
	for _, share := range steps {
		p.Steps = append(p.Steps, Step{share, "10m"})
	}
	return p
}

func TestPlan(t *testing.T) {
	t.Parallel()
	if err := DefaultPlan().Check(); err != nil {
		t.Error(err)
	}
	for want, change := range map[string]func(*Plan){
		"steps":          func(p *Plan) { p.Steps = nil },
		"more than 10":   func(p *Plan) { p.Steps[1].Share = 10 },
		"at most 100":    func(p *Plan) { p.Steps[2].Share = 101 },
		"the last step":  func(p *Plan) { p.Steps = p.Steps[:2] },
		"holds for":      func(p *Plan) { p.Steps[0].Hold = "soon" },
		`holds for "0s"`: func(p *Plan) { p.Steps[0].Hold = "0s" },
		"at most 720h":   func(p *Plan) { p.Steps[0].Hold = "721h" },
		"bad":            func(p *Plan) { p.Bad = 101 },
		"heard":          func(p *Plan) { p.Heard = -1 },
	} {
		p := DefaultPlan()
		change(&p)
		if err := p.Check(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", p, err, want)
		}
	}
}

// fleet is a rollout with its edges. What the core decides goes through the context, as in a session; edges that are
// cut off see an old one.
type fleet struct {
	t        *testing.T
	now      time.Time
	context  map[string]map[string]json.RawMessage
	messages []session.Message
	edges    []*site
	most     map[string]uint64   // the largest threshold of each version
	also     map[string][]uint64 // all places that were listed for each version
	read     []Version           // of the context and the messages; nil after a change
}

// site is an edge with an application.
type site struct {
	name  string
	place uint64
	cut   bool
	gone  bool // see [Edge]
	own   Own
	likes func(version string) bool
	sees  []Version
}

func newFleet(t *testing.T, edges int) *fleet {
	t.Helper()
	f := &fleet{t: t, now: time.Unix(1e9, 0), context: map[string]map[string]json.RawMessage{}, most: map[string]uint64{},
		also: map[string][]uint64{}}
	for i := range edges {
		node := fmt.Sprintf("edge-%d", i)
		f.edges = append(f.edges, &site{name: node, place: Place(name, node), likes: func(string) bool { return true }})
	}
	return f
}

func (f *fleet) start(id string, p Plan) {
	b, err := json.Marshal(p)
	if err != nil {
		f.t.Fatal(err)
	}
	f.messages = append(f.messages, session.Message{ID: id, Metadata: b})
	f.read = nil
}

func (f *fleet) versions() []Version {
	f.t.Helper()
	if f.read != nil {
		return f.read
	}
	b, err := json.Marshal(f.context)
	if err != nil {
		f.t.Fatal(err)
	}
	f.read = Read(b, f.messages)
	return f.read
}

// pass lets time pass: edges use what they see, applications speak, the core decides.
func (f *fleet) pass(d time.Duration) {
	f.t.Helper()
	f.now = f.now.Add(d)
	told := make([]Edge, 0, len(f.edges))
	list := f.versions()
	for _, e := range f.edges {
		if !e.cut {
			e.sees = list
		}
		v := Using(name, e.name, e.sees, e.own.Has)
		e.own.Give(v)
		if v != nil && v.ID == e.sees[len(e.sees)-1].ID && e.place >= f.most[v.ID] && !slices.Contains(f.also[v.ID], e.place) {
			f.t.Fatalf("%s uses %s, which is for others", e.name, v.ID)
		}
		if v != nil && (!e.own.Good || !e.likes(v.ID)) {
			e.own.Judge(v.ID, e.likes(v.ID), "worse")
		}
		report := Edge{Node: e.name, Here: !e.cut, Gone: e.gone, Version: e.own.Version, Good: e.own.Good, Why: e.own.Why}
		if n := len(e.own.Refused); n > 0 && !e.cut {
			report.Refused = e.own.Refused[n-1]
		}
		told = append(told, report)
	}
	c := Next(name, list, told, f.now)
	if c == nil {
		return
	}
	if c.Back == "" && c.Below < f.most[c.ID] {
		f.t.Fatalf("the share of %s shrinks to %d", c.ID, c.Below)
	}
	for _, place := range f.also[c.ID] {
		if c.Back == "" && place >= c.Below && !slices.Contains(c.Also, place) {
			f.t.Fatalf("the edge at %d leaves the share of %s", place, c.ID)
		}
	}
	f.most[c.ID], f.also[c.ID], f.read = max(f.most[c.ID], c.Below), append(f.also[c.ID], c.Also...), nil
	var patch map[string]map[string]json.RawMessage
	if err := json.Unmarshal(c.Patch(), &patch); err != nil {
		f.t.Fatal(err)
	}
	for id, leaves := range patch {
		if f.context[id] == nil {
			f.context[id] = map[string]json.RawMessage{}
		}
		maps.Copy(f.context[id], leaves)
	}
}

// use counts the edges by the version that they use.
func (f *fleet) use() map[string]int {
	count := map[string]int{}
	for _, e := range f.edges {
		if v := Using(name, e.name, e.sees, e.own.Has); v != nil {
			count[v.ID]++
		}
	}
	return count
}

// spread has all edges use a first version.
func (f *fleet) spread(id string) {
	f.t.Helper()
	f.start(id, plan(100))
	for range 3 {
		f.pass(10 * time.Minute)
	}
	if got := f.use(); got[id] != len(f.edges) {
		f.t.Fatalf("%v use %s, want %d", got, id, len(f.edges))
	}
}

func TestSpreads(t *testing.T) {
	t.Parallel()
	f := newFleet(t, 10)
	f.spread("old")
	f.start("new", plan(10, 50, 100))
	want := []int{1, 1, 5, 5, 10}
	var got []int
	f.pass(time.Minute)
	for range want {
		f.pass(5*time.Minute + time.Second)
		got = append(got, f.use()["new"])
	}
	f.pass(10 * time.Minute)
	if list := f.versions(); !slices.Equal(got, want) || !list[1].Complete() {
		t.Errorf("%v edges use it, want %v; then %+v", got, want, list[1])
	}
}

// An edge whose application says no goes back although the link is down, and all do when the core hears of it.
func TestGoesBack(t *testing.T) {
	t.Parallel()
	f := newFleet(t, 10)
	f.spread("old")
	var first *site
	for _, e := range f.edges {
		e.likes = func(id string) bool { return id != "bad" }
		if first == nil || Place(name, e.name) < Place(name, first.name) {
			first = e
		}
	}
	f.start("bad", plan(10, 100))
	f.pass(time.Second)
	first.sees, first.cut = f.versions(), true
	f.pass(time.Second)
	f.pass(time.Second)
	if got := f.use(); got["old"] != 10 || !first.own.Has("bad") {
		t.Errorf("%v, want all to use the old version, and %s to have refused the other one: %+v", got, first.name, first.own)
	}
	first.cut = false
	f.pass(time.Second)
	f.pass(time.Hour)
	list := f.versions()
	if v := list[1]; !strings.Contains(v.Back, first.name+": worse") || f.use()["old"] != 10 {
		t.Errorf("%+v, %v, want it taken back", v, f.use())
	}
}

// Silence is no success: without a word of applications nothing goes on, unless the plan says that they say none.
func TestSilence(t *testing.T) {
	t.Parallel()
	list := []Version{{ID: "v", Plan: plan(50, 100), Begun: 1, Below: everybody / 2, At: time.Unix(0, 0)}}
	edges := []Edge{{Node: "a", Here: true, Version: "v"}, {Node: "b", Here: true, Version: "v"}, {Node: "c", Here: true, Version: "v"}}
	if c := Next(name, list, edges, time.Unix(1e6, 0)); c != nil {
		t.Errorf("%+v, want nothing to go on", c)
	}
	list[0].Plan.Silent = true
	if c := Next(name, list, edges, time.Unix(1e6, 0)); c == nil || c.Begun != 2 || c.Below != everybody {
		t.Errorf("%+v, want the next step", c)
	}
	list[0].Paused = true
	if c := Next(name, list, edges, time.Unix(1e6, 0)); c != nil {
		t.Errorf("%+v, want a paused version to stay", c)
	}
	o := Own{}
	o.Give(&Version{ID: "v"})
	list[0].Plan.Silent, o.Waited = false, 10*time.Minute
	if !o.Overdue(&list[0]) {
		t.Error("want a version refused of which nothing is said")
	}
	o.Judge("v", true, "")
	if o.Overdue(&list[0]) {
		t.Error("want a good version kept")
	}
}

// An edge that comes back after several rollouts uses what the others use.
func TestAwayForLong(t *testing.T) {
	t.Parallel()
	f := newFleet(t, 5)
	f.spread("v1")
	f.edges[0].cut = true
	f.spreadWithout(f.edges[0], "v2")
	f.start("v3", plan(100))
	f.context["v3"] = map[string]json.RawMessage{"back": json.RawMessage(`"no"`)}
	f.edges[0].cut = false
	f.pass(time.Minute)
	if got := f.use(); got["v2"] != 5 {
		t.Errorf("%v, want all to use v2", got)
	}
}

func (f *fleet) spreadWithout(away *site, id string) {
	f.t.Helper()
	f.start(id, plan(100))
	for range 3 {
		f.pass(10 * time.Minute)
	}
	if got := f.use(); got[id] != len(f.edges)-1 || Using(name, away.name, away.sees, none).ID == id {
		f.t.Fatalf("%v use %s", got, id)
	}
}

// Whatever applications say and links do, only edges of the share use the newest version (see pass), a version that
// more edges refuse than the plan allows goes back, and one that all like is complete in the end.
func TestDrawn(t *testing.T) {
	t.Parallel()
	seed := need.Seed(t)
	for i := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, i))
		f := newFleet(t, 1+rng.IntN(40))
		disliked := map[string]bool{}
		for _, e := range f.edges {
			e.likes = func(id string) bool { return !disliked[id+e.name] }
		}
		var last string
		for step := range 200 {
			if step%25 == 0 {
				last = fmt.Sprintf("v%d", step)
				f.start(last, plan([][]int{{100}, {10, 100}, {5, 30, 60, 100}}[rng.IntN(3)]...))
				for _, e := range f.edges {
					disliked[last+e.name] = step < 175 && rng.IntN(10) == 0
				}
			}
			e := f.edges[rng.IntN(len(f.edges))]
			e.cut = rng.IntN(3) == 0
			f.pass(time.Duration(rng.IntN(int(15 * time.Minute))))
		}
		for _, e := range f.edges {
			e.cut = false
		}
		for range 12 {
			f.pass(11 * time.Minute)
		}
		list := f.versions()
		if v := list[len(list)-1]; !v.Complete() || f.use()[last] != len(f.edges) {
			t.Fatalf("case %d: %+v, %v, want all %d edges to use %s", i, v, f.use(), len(f.edges), last)
		}
		for _, v := range list {
			for _, e := range f.edges {
				if got := Using(name, e.name, list, e.own.Has); got == nil || got.Back != "" || v.Back != "" && got.ID == v.ID {
					t.Fatalf("case %d: %s uses %+v", i, e.name, got)
				}
			}
		}
	}
}

// FuzzRead: whatever stands in a session, a rollout can be read and decided about.
func FuzzRead(f *testing.F) {
	f.Add([]byte(`{"v":{"step":[1,5,9],"back":"","paused":true}}`), []byte(`{"steps":[{"share":100,"hold":"1s"}],"bad":2}`))
	f.Add([]byte(`{"v":{"step":[99999,18446744073709551615,18446744073709551615]}}`), []byte(`{"steps":[{"share":1,"hold":"1s"},{"share":100,"hold":"1s"}]}`))
	f.Add([]byte(`[]`), []byte(`null`))
	f.Fuzz(func(t *testing.T, context, metadata []byte) {
		list := Read(context, []session.Message{{ID: "v", Metadata: metadata}})
		if c := Next(name, list, []Edge{{Node: "a", Here: true}}, time.Now()); c != nil && !json.Valid(c.Patch()) {
			t.Errorf("%s is no patch", c.Patch())
		}
		Using(name, "a", list, none)
	})
}

// One edge that stays away does not stop a rollout: after the time of the step another one is the first to try.
func TestFirstEdgeIsAway(t *testing.T) {
	t.Parallel()
	f := newFleet(t, 10)
	f.spread("old")
	first := slices.MinFunc(f.edges, func(a, b *site) int { return cmp.Compare(Place(name, a.name), Place(name, b.name)) })
	first.cut = true
	f.start("new", plan(10, 100))
	for range 8 {
		f.pass(6 * time.Minute)
	}
	if v := f.versions()[1]; !v.Complete() || f.use()["new"] != 9 {
		t.Errorf("%+v, %v, want all but one to use it", v, f.use())
	}
}

// An application that recovers takes its word back; a clock that was ahead delays nothing.
func TestSecondThoughts(t *testing.T) {
	t.Parallel()
	o := Own{}
	o.Give(&Version{ID: "v"})
	if !o.Judge("v", false, "starting") || !o.Has("v") || !o.Judge("v", true, "") || o.Has("v") || !o.Good {
		t.Errorf("%+v, want the last word to count", o)
	}
	list := []Version{{ID: "v", Plan: plan(50, 100), Begun: 1, Below: everybody, At: time.Unix(1e9, 0)}}
	if c := Next(name, list, nil, time.Unix(1e6, 0)); c == nil || c.Begun != 1 || !c.At.Equal(time.Unix(1e6, 0)) {
		t.Errorf("%+v, want the step to begin again", c)
	}
}
