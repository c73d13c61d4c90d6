package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// mall is a core node and edges, each with a space of its own, in processes of
// their own behind links that can be cut.
type mall struct {
	t     testing.TB
	core  *e2etest.Process
	edges []*e2etest.Process
	links []*linkproxy.Proxy
}

func newMall(t testing.TB, edges int, guestIdle string) *mall {
	t.Helper()
	dir := t.TempDir()
	nats := porttest.Address(t)
	m := &mall{t: t, core: e2etest.NewProcess(t, e2etest.NodeConfig{
		Role: "core", Node: "core-1", Data: filepath.Join(dir, "core-1"), API: porttest.Address(t), NATS: nats})}
	m.core.Start()
	for i := range edges {
		link := linkproxy.New("127.0.0.1:0", nats, uint64(i))
		if err := link.Listen(context.Background()); err != nil {
			t.Fatal(err)
		}
		run := e2etest.Start(link.Run)
		t.Cleanup(func() { run.End(t) })
		name := fmt.Sprintf("edge-%d", i+1)
		p := e2etest.NewProcess(t, e2etest.NodeConfig{
			Role: "edge", Node: name, Data: filepath.Join(dir, name), API: porttest.Address(t),
			Core: []string{"nats://" + link.Addr()}, Spaces: []string{fmt.Sprintf("shop-%d", i+1)}, GuestIdle: guestIdle})
		p.Start()
		m.edges, m.links = append(m.edges, p), append(m.links, link)
	}
	return m
}

// flap cuts links again and again until ctx ends, and leaves them whole.
func (m *mall) flap(ctx context.Context, seed uint64) {
	rng := rand.New(rand.NewPCG(seed, 1))
	pause := func(most time.Duration) {
		select {
		case <-time.After(time.Duration(rng.Int64N(int64(most)))):
		case <-ctx.Done():
		}
	}
	for ctx.Err() == nil {
		link := m.links[rng.IntN(len(m.links))]
		link.Set(linkproxy.State{})
		pause(200 * time.Millisecond)
		link.Set(linkproxy.State{Up: true})
		pause(time.Second)
	}
}

// person talks in one session, wherever he is.
type person struct {
	t       testing.TB
	path    string // of the session
	version string // the last that an answer had
	said    int
	took    []time.Duration // from each arrival to the first answer there
}

// ask makes a request until the node takes it, and decodes the answer. behind says that
// the node has not all that he has seen.
func (p *person) ask(method, u string, body, into any) (behind bool) {
	p.t.Helper()
	b, err := json.Marshal(body)
	if err != nil {
		p.t.Fatal(err)
	}
	key := fmt.Sprintf("%s %d", method, p.said)
	for deadline := time.Now().Add(e2etest.Timeout); ; {
		req, err := http.NewRequest(method, u, bytes.NewReader(b))
		if err != nil {
			p.t.Fatal(err)
		}
		if method != "GET" {
			req.Header.Set("Idempotency-Key", key)
		}
		if p.version != "" {
			req.Header.Set("Causeway-Version", p.version)
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			p.t.Fatal(err)
		}
		text, err := io.ReadAll(res.Body)
		res.Body.Close()
		switch {
		case err != nil:
			p.t.Fatal(err)
		case res.StatusCode == http.StatusServiceUnavailable && time.Now().Before(deadline):
			continue // the space is on its way: the node waited already
		case res.StatusCode/100 != 2:
			p.t.Fatalf("%s %s: %s %s", method, u, res.Status, text)
		}
		if v := res.Header.Get("Causeway-Version"); v != "" {
			p.version = v
		}
		if err := json.Unmarshal(text, into); err != nil {
			p.t.Fatalf("%s %s: %v in %s", method, u, err, text)
		}
		return res.Header.Get("Causeway-Behind") != ""
	}
}

// arrive waits until a node has all that he has seen.
func (p *person) arrive(node string) {
	p.t.Helper()
	for deadline := time.Now().Add(e2etest.Timeout); p.ask("GET", node+p.path, nil, &struct{}{}); {
		if time.Now().After(deadline) {
			p.t.Fatalf("%s does not have %s after %v", node, p.version, e2etest.Timeout)
		}
	}
}

func (p *person) say(node string) {
	p.t.Helper()
	p.said++
	p.ask("POST", node+p.path+"/messages", map[string]any{"role": "user", "content": strconv.Itoa(p.said)},
		&e2etest.Message{})
}

// roam has somebody talk at five edges, of which one carries the space, while links
// flap: the history is one line, in order.
func roam(t *testing.T, turns int, seed uint64) {
	m := newMall(t, 5, "")
	p := &person{t: t, path: "/v1/spaces/shop-1/sessions/trip"}
	p.ask("POST", m.edges[0].URL()+"/v1/spaces/shop-1/sessions", map[string]any{"id": "trip"}, &struct{}{})
	ctx, stop := context.WithCancel(context.Background())
	flapped := make(chan struct{})
	go func() {
		defer close(flapped)
		m.flap(ctx, seed)
	}()
	rng := rand.New(rand.NewPCG(seed, 2))
	for at := 0; p.said < turns; {
		begun := time.Now()
		at = (at + 1 + rng.IntN(4)) % 5
		p.arrive(m.edges[at].URL())
		p.say(m.edges[at].URL())
		p.took = append(p.took, time.Since(begun))
		for range rng.IntN(6) {
			p.say(m.edges[at].URL())
		}
	}
	stop()
	<-flapped
	for _, node := range []string{m.core.URL(), m.edges[0].URL(), m.edges[4].URL()} {
		p.arrive(node)
		list := e2etest.Messages(t, node, "shop-1", "trip")
		if len(list) != p.said {
			t.Errorf("%s has %d messages, want %d", node, len(list), p.said)
		}
		last := ""
		for i, got := range list {
			if want := strconv.Quote(strconv.Itoa(i + 1)); string(got.Content) != want || got.Parent != last {
				t.Fatalf("%s: message %d is %s behind %q, want %s behind %q", node, i, got.Content, got.Parent, want, last)
			}
			last = got.ID
		}
	}
	slices.Sort(p.took)
	t.Logf("%d turns, %d hand-overs: p50 %v, p99 %v", p.said, len(p.took), p.took[len(p.took)/2].Round(time.Millisecond),
		p.took[len(p.took)*99/100].Round(time.Millisecond))
}

// TestRoam is a short walk; make endurance has a long one.
//
//test:system runs nodes as processes
func TestRoam(t *testing.T) {
	t.Parallel()
	roam(t, 20, 1)
}

// TestLargeSpaceElsewhere: a person comes to an edge behind a thin link, where the space of his
// conversation takes minutes to arrive. The conversation goes on at once.
//
//test:system runs nodes as processes
func TestLargeSpaceElsewhere(t *testing.T) {
	t.Parallel()
	const batches, size = 100, 256
	m := newMall(t, 1, "1m")
	there, here := m.core.URL()+"/v1/spaces/large/sessions", m.edges[0].URL()+"/v1/spaces/large/sessions"
	rng := rand.New(rand.NewPCG(1, 1))
	for i := range batches {
		id := fmt.Sprintf("old-%d", i)
		var batch []map[string]any
		for range size {
			batch = append(batch, map[string]any{"role": "user", "content": fmt.Sprintf("%x%x%x%x%x", rng.Uint64(), rng.Uint64(), rng.Uint64(), rng.Uint64(), rng.Uint64())})
		}
		e2etest.Call(t, "POST", there, map[string]any{"id": id}, 201, nil)
		e2etest.Call(t, "POST", there+"/"+id+"/messages", map[string]any{"messages": batch}, 201, nil)
	}
	p := &person{t: t, path: "/v1/spaces/large/sessions/trip"}
	p.ask("POST", there, map[string]any{"id": "trip"}, &struct{}{})
	p.say(m.core.URL())
	m.links[0].Set(linkproxy.State{Up: true, BytesPerSecond: 100_000})
	p.arrive(m.edges[0].URL())
	p.say(m.edges[0].URL())
	if got := e2etest.Messages(t, m.edges[0].URL(), "large", "trip"); len(got) != p.said || got[1].Parent != got[0].ID {
		t.Errorf("the edge shows %+v, want %d messages in line", got, p.said)
	}
	var space struct{ Ops int }
	for _, s := range e2etest.StatusOf(t, m.edges[0].URL()).Spaces {
		if s.Space == "large" {
			space.Ops = int(s.Ops)
		}
	}
	if space.Ops > batches*size/2 {
		t.Errorf("%d ops of the space are here, want that most are still on their way", space.Ops)
	}
	e2etest.Await(t, "the core to have what was said at the edge",
		func() bool { return len(e2etest.Messages(t, m.core.URL(), "large", "trip")) == p.said })
	m.links[0].Set(linkproxy.State{Up: true})
	e2etest.Await(t, "the rest of the space", func() bool { return len(e2etest.Messages(t, m.edges[0].URL(), "large", "old-99")) > 0 })
	e2etest.Call(t, "GET", here+"/trip", nil, 200, nil)
	if got := e2etest.Messages(t, m.edges[0].URL(), "large", "trip"); len(got) != p.said {
		t.Errorf("in the end the edge shows %+v, want %d messages", got, p.said)
	}
}

// TestGuestOffline: a space that an edge never had cannot be had while the core is
// away, and that is what it says. One that somebody used there is there, with the
// time of the copy, and takes writes, which go up later; then it is released.
//
//test:system runs nodes as processes
func TestGuestOffline(t *testing.T) {
	t.Parallel()
	m := newMall(t, 2, "1s")
	home, away := m.edges[0].URL(), m.edges[1].URL()
	trip := "/v1/spaces/shop-1/sessions/trip"
	e2etest.Call(t, "POST", home+"/v1/spaces/shop-1/sessions", map[string]any{"id": "trip"}, 201, nil,
		"Causeway-Durability", "core")
	e2etest.Call(t, "GET", away+trip, nil, 200, nil)
	e2etest.Call(t, "GET", away+trip+"x", nil, 404, nil)
	m.links[1].Set(linkproxy.State{})
	e2etest.Await(t, "the edge to notice the cut",
		func() bool { return e2etest.StatusOf(t, away).Link.State != "attached" })

	var problem struct{ Code string }
	head := e2etest.Call(t, "GET", away+"/v1/spaces/shop-9/sessions/trip", nil, 503, &problem)
	if problem.Code != "space_away" || head.Get("Retry-After") == "" {
		t.Errorf("a space that was never here: %s, Retry-After %q, want space_away and a time", problem.Code, head.Get("Retry-After"))
	}
	e2etest.Call(t, "GET", away+trip+"x", nil, 503, &problem)
	if problem.Code != "session_away" {
		t.Errorf("a session that the copy does not have: %s, want session_away", problem.Code)
	}
	head = e2etest.Call(t, "POST", away+trip+"/messages", map[string]any{"role": "user", "content": "offline"}, 201, nil)
	if seen, err := time.Parse(time.RFC3339, head.Get("Causeway-Seen")); err != nil || time.Since(seen) > e2etest.Timeout {
		t.Errorf("Causeway-Seen is %q, want the time of the copy", head.Get("Causeway-Seen"))
	}
	m.links[1].Set(linkproxy.State{Up: true})
	e2etest.Await(t, "what was written offline to be at home",
		func() bool { return len(e2etest.Messages(t, home, "shop-1", "trip")) == 1 })
	e2etest.Await(t, "the space to be released", func() bool {
		res, err := http.Get(away + "/v1/spaces/shop-1/digest")
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		return res.StatusCode == http.StatusNotFound
	})

	e2etest.Call(t, "POST", away+trip+"/prefetch", nil, 202, nil)
	e2etest.Await(t, "the session to be there before anybody comes", func() bool {
		res, err := http.Post(away+trip+"/prefetch", "", nil)
		if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		return res.StatusCode == http.StatusOK
	})
}

// TestFollowAtAnotherEdge: who follows keeps the space there, for longer than a guest
// stays that nobody uses, whichever way he follows.
//
//test:system runs nodes as processes
func TestFollowAtAnotherEdge(t *testing.T) {
	t.Parallel()
	m := newMall(t, 2, "1s")
	home, away := m.edges[0].URL(), m.edges[1].URL()
	for _, r := range rungs()[1:] {
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			sessions := home + "/v1/spaces/" + r.name + "/sessions" // a guest at both
			e2etest.Call(t, "POST", sessions, map[string]any{"id": "trip"}, 201, nil)
			f := newFollower("trip")
			f.space = r.name
			if err := r.stay(f, away, stay{changes: 1, patience: e2etest.Timeout}); err != nil {
				t.Fatalf("first change: %v", err)
			}
			done := make(chan error, 1)
			go func() { done <- r.stay(f, away, stay{changes: 1, patience: e2etest.Timeout}) }()
			<-time.After(2500 * time.Millisecond) // a guest that nobody uses is gone by then
			e2etest.Call(t, "POST", sessions+"/trip/messages", map[string]any{"role": "user", "content": "hello"}, 201, nil)
			if err := <-done; err != nil {
				t.Errorf("a later change: %v", err)
			}
		})
	}
}
