package link

import (
	"context"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// TestPilotTakesTheNearest: of two core nodes that answer the link takes the nearer
// one, though it is named last, and the other one when that has gone.
func TestPilotTakesTheNearest(t *testing.T) {
	t.Parallel()
	near, far := startNATSAs(t, "near"), startNATSAs(t, "far")
	slow := linkproxy.New("127.0.0.1:0", far.Addr().String(), 1)
	if err := slow.Listen(t.Context()); err != nil {
		t.Fatal(err)
	}
	slow.Set(linkproxy.State{Up: true, Latency: 2 * firstTrip})
	l := newTestLink(t, func(*Config) {})
	p := NewPilot(l.Link, nil, []string{"nats://" + slow.Addr(), near.ClientURL()}, func() string { return "" },
		slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 2)
	go func() { done <- slow.Run(ctx) }()
	go func() { done <- p.Run(ctx) }()
	defer func() { cancel(); <-done; <-done }()
	l.run(t)
	if at := await(t, l.up, "link up"); at != "near" {
		t.Errorf("link is at %s, want near; trips %v", at, p.Trips())
	}
	slow.Set(linkproxy.State{Up: true})
	near.Shutdown()
	if at := await(t, l.up, "link up again"); at != "far" {
		t.Errorf("link is at %s, want far", at)
	}
}

// TestPilotLeaves: a core node that is cut off is left for another one, but not while it is the only one that answers.
func TestPilotLeaves(t *testing.T) {
	t.Parallel()
	cutOff, other := startNATSAs(t, "cut-off"), runProxy(t, startNATSAs(t, "other").Addr().String())
	other.Set(linkproxy.State{})
	l := newTestLink(t, func(*Config) {})
	p := NewPilot(l.Link, nil, []string{cutOff.ClientURL(), "nats://" + other.Addr()}, func() string { return "cut-off" },
		slog.New(slog.DiscardHandler))
	p.look(t.Context(), longestTrip)
	l.run(t)
	if at := await(t, l.up, "link up"); at != "cut-off" {
		t.Fatalf("link is at %s, want cut-off", at)
	}
	if p.leave("cut-off") {
		t.Fatal("the only core node that answers is left")
	}
	other.Set(linkproxy.State{Up: true})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	p.Leave("cut-off")
	go func() { done <- p.Run(ctx) }()
	defer func() { cancel(); <-done }()
	if at := await(t, l.up, "link up again"); at != "other" {
		t.Errorf("link is at %s, want other", at)
	}
}

// TestPilotHurries: a core node that answers again is called at once, however long the
// link would have waited for its next try.
func TestPilotHurries(t *testing.T) {
	t.Parallel()
	proxy := runProxy(t, startNATS(t).Addr().String())
	proxy.Set(linkproxy.State{})
	l := newTestLink(t, func(c *Config) { c.RetryMin, c.RetryMax = time.Hour, time.Hour })
	p := NewPilot(l.Link, nil, []string{"nats://" + proxy.Addr(), "nats://" + porttest.Address(t)}, func() string { return "" },
		slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx) }()
	defer func() { cancel(); <-done }()
	l.run(t)
	for l.tries.Load() == 0 { // the first call has failed
		<-time.After(10 * time.Millisecond)
	}
	proxy.Set(linkproxy.State{Up: true})
	await(t, l.up, "link up")
}

// TestHurryReachesTheBestServer: the link has chosen a dead address for its next try, and another one answers.
func TestHurryReachesTheBestServer(t *testing.T) {
	t.Parallel()
	proxy := runProxy(t, startNATS(t).Addr().String())
	proxy.Set(linkproxy.State{})
	dead, best := "nats://"+porttest.Address(t), "nats://"+proxy.Addr()
	l := newTestLink(t, func(c *Config) { c.Servers, c.RetryMin, c.RetryMax = []string{dead, best}, time.Hour, time.Hour })
	l.run(t)
	attached := func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return l.nc != nil
	}
	for l.tries.Load() == 0 || !attached() {
		<-time.After(10 * time.Millisecond)
	}
	proxy.Set(linkproxy.State{Up: true})
	l.SetServers([]string{best, dead})
	l.Hurry()
	await(t, l.up, "link up")
}

// TestGreet: who is no NATS server has no name, and who says nothing is not
// waited for.
func TestGreet(t *testing.T) {
	t.Parallel()
	for what, say := range map[string]string{"silence": "", "HTTP": "HTTP/1.1 400 Bad Request\r\n", "no name": "INFO {}\r\n"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		go func() {
			if c, err := l.Accept(); err == nil {
				_, _ = c.Write([]byte(say)) // who hangs up first is no matter
			}
		}()
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		if node, trip, err := greet(ctx, "nats://"+l.Addr().String(), nil, nil); err == nil || trip != 0 {
			t.Errorf("greet of %s = %q, %v, want an error", what, node, trip)
		}
		cancel()
	}
	if node, trip, err := greet(t.Context(), startNATS(t).ClientURL(), nil, nil); err != nil || node != "core-1" || trip <= 0 {
		t.Errorf("greet = %q, %v, %v, want core-1", node, trip, err)
	}
}
