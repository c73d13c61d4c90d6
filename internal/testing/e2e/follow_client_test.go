package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
	"github.com/causeway-sync/causeway/vclock"
)

// moved is a program with package client that is thrown from edge to edge: its
// connections to them are cut again and again, and sometimes it reaches neither.
type moved struct {
	t         testing.TB
	ways      []*linkproxy.Proxy
	at        time.Time // of the last move
	running   []*e2etest.Running
	stop      context.CancelFunc // ends writing
	writers   sync.WaitGroup
	readers   sync.WaitGroup
	followers []*follower
	appended  int // directly
	queued    int // through an outbox
}

func startMoved(t testing.TB, c *e2etest.Cluster) *moved {
	t.Helper()
	ctx, stop := context.WithCancel(e2etest.WithNetwork(context.Background()))
	m := &moved{t: t, stop: stop}
	var urls []string
	for _, s := range c.Sites {
		way := linkproxy.New("127.0.0.1:0", strings.TrimPrefix(s.URL, "http://"), 1)
		if err := way.Listen(ctx); err != nil {
			t.Fatal(err)
		}
		m.ways, m.running = append(m.ways, way), append(m.running, e2etest.Start(way.Run))
		urls = append(urls, "http://"+way.Addr())
	}
	nodes, err := client.New(urls...)
	if err != nil {
		t.Fatal(err)
	}
	s := nodes.Session("default", "s")
	one, all := newFollower("s"), newFollower("")
	m.followers = []*follower{one, all}
	m.readers.Go(func() { m.follow(one, s.Follow(e2etest.Context(t), "")) })
	m.readers.Go(func() { m.follow(all, nodes.Follow(e2etest.Context(t), "default", "")) })
	m.writers.Go(func() { m.append(ctx, s) })
	m.writers.Go(func() { m.queue(ctx, nodes, s) })
	return m
}

// lastWord is the message after which nothing is written.
const lastWord = `"that was all"`

// follow takes changes up to the last word.
func (m *moved) follow(f *follower, changes iter.Seq2[session.Change, error]) {
	for c, err := range changes {
		if err == nil {
			err = f.takeShown(&c)
		}
		if err != nil {
			m.t.Errorf("client that follows %q: %v", f.session, err)
			return
		}
		if c.Message != nil && string(c.Message.Content) == lastWord {
			return
		}
	}
}

// takeShown is take of what package client gives.
func (f *follower) takeShown(c *session.Change) error {
	dot, err := vclock.ParseDot(c.Dot)
	if err != nil {
		return err
	}
	seen := e2etest.Change{Type: c.Type, Session: c.Session, Version: c.Version, Op: e2etest.Dot{Dot: dot}, Early: c.Early}
	if c.Message != nil {
		seen.Message = &e2etest.Message{ID: c.Message.ID, Version: c.Message.Version}
	}
	return f.take(&seen)
}

// append writes at the pace of a person, as long as it takes.
func (m *moved) append(ctx context.Context, s *client.Session) {
	for ctx.Err() == nil {
		d := client.Draft{Role: "user", Text: fmt.Sprint("appended ", m.appended)}
		if _, err := s.Append(context.WithoutCancel(ctx), d); err != nil {
			m.t.Errorf("append %d: %v", m.appended, err)
			return
		}
		m.appended++
		<-time.After(20 * time.Millisecond)
	}
}

// queue writes into an outbox, which is opened again now and then as by another
// program, and returns when all was sent.
func (m *moved) queue(ctx context.Context, nodes *client.Client, s *client.Session) {
	dir := m.t.TempDir()
	var mu sync.Mutex // guards sent
	sent := map[string]bool{}
	open := func() (box *client.Outbox, end func()) {
		box, err := client.OpenOutbox(nodes, dir)
		if err != nil {
			m.t.Errorf("outbox: %v", err)
		}
		sending, stop := context.WithCancel(context.WithoutCancel(ctx))
		ended := e2etest.Start(func(context.Context) error {
			return box.Run(sending, func(s client.Sent) {
				mu.Lock()
				defer mu.Unlock()
				if sent[s.Message] = true; s.Err != nil {
					m.t.Errorf("outbox: %+v", s)
				}
			})
		})
		return box, func() { stop(); ended.End(m.t) }
	}
	box, end := open()
	pace := time.NewTicker(20 * time.Millisecond)
	defer pace.Stop()
	for left := 1; ctx.Err() == nil || left > 0; {
		<-pace.C
		if ctx.Err() == nil {
			if _, err := box.Append(s, client.Draft{Role: "user", Text: fmt.Sprint("queued ", m.queued)}); err != nil {
				m.t.Errorf("outbox: %v", err)
			}
			if m.queued++; m.queued%50 == 0 {
				end()
				box, end = open()
			}
		}
		mu.Lock()
		left = m.queued - len(sent)
		mu.Unlock()
	}
	end()
}

// move lets the program reach one of the edges, or none, each half second.
func (m *moved) move(rng *rand.Rand) {
	if time.Since(m.at) < time.Second/2 {
		return
	}
	m.at = time.Now()
	to := rng.IntN(len(m.ways) + 1)
	for i, way := range m.ways {
		way.Set(linkproxy.State{Up: i == to})
	}
}

// finish lets the program write what it was about to write, and read to the end.
func (m *moved) finish(c *e2etest.Cluster) {
	for _, way := range m.ways {
		way.Set(linkproxy.State{Up: true})
	}
	m.stop()
	m.writers.Wait()
	c.Converge("default", c.URLs()...)
	last := map[string]any{"role": "user", "content": json.RawMessage(lastWord)}
	e2etest.Call(m.t, "POST", c.CoreURL+e2etest.Sessions+"/s/messages", last, 201, nil)
	m.readers.Wait()
	for _, r := range m.running {
		r.End(m.t)
	}
	m.check(c.CoreURL)
}

// check looks for each message that the program wrote, once.
func (m *moved) check(node string) {
	m.t.Helper()
	count := map[string]int{}
	for _, msg := range e2etest.Messages(m.t, node, "default", "s") {
		count[string(msg.Content)]++
	}
	for kind, n := range map[string]int{"appended": m.appended, "queued": m.queued} {
		for i := range n {
			if got := count[fmt.Sprintf("%q", fmt.Sprint(kind, " ", i))]; got != 1 {
				m.t.Errorf("message %d that was %s is there %d times", i, kind, got)
			}
		}
	}
	nodes, err := client.New(node)
	if err != nil {
		m.t.Fatal(err)
	}
	turns, err := nodes.Session("default", "s").Turns(e2etest.Context(m.t), 100)
	if n := len(turns); err != nil || n == 0 || string(turns[n-1].Content) != lastWord {
		m.t.Errorf("%d messages for a model, %v; want the last one among them", n, err)
	}
	m.t.Logf("a moved client appended %d and queued %d messages", m.appended, m.queued)
}
