package link

import (
	"bytes"
	"errors"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// TestTried: a failure is told at once, the same one rarely, another one at once, and all
// of them anew after a success.
func TestTried(t *testing.T) {
	t.Parallel()
	var lines bytes.Buffer
	log := slog.New(slog.NewTextHandler(&lines, nil))
	count := func() int { return strings.Count(lines.String(), "core node not reached") }
	refused := func(port int) error { // as the system words it: with a port of its own in it
		return &net.OpError{Op: "dial", Source: &net.TCPAddr{Port: port}, Err: errors.New("connection refused")}
	}
	var f tried
	now := time.Date(2026, 12, 20, 0, 0, 0, 0, time.UTC)
	for i := range 24 * 360 { // a day, each ten seconds
		f.failed(now.Add(time.Duration(i)*10*time.Second), "nats://core-1:7201", refused(i), log)
	}
	if n := count(); n < 8 || n > 14 {
		t.Errorf("%d lines about one failure in a day", n)
	}
	before := count()
	f.failed(now, "nats://core-2:7201", refused(1), log)
	f.failed(now, "nats://core-2:7201", &net.DNSError{Err: "no such host", Name: "core-2"}, log)
	if n := count() - before; n != 2 || !strings.Contains(f.latest(), "core-2:7201: its name is not known") {
		t.Errorf("%d lines about two other failures, the last is %q", n, f.latest())
	}
	f.reached()
	f.failed(now, "nats://core-2:7201", refused(1), log)
	if n := count() - before; n != 3 {
		t.Errorf("%d lines, want another one after a success", n)
	}
}

// lockedLog may be written and read at the same time.
type lockedLog struct {
	mu   sync.Mutex // guards text
	text strings.Builder
}

func (l *lockedLog) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lockedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// TestLinkTellsWhyNot: a link that reaches nobody says which address it tried.
func TestLinkTellsWhyNot(t *testing.T) {
	t.Parallel()
	p := runProxy(t, startNATS(t).Addr().String())
	p.Set(linkproxy.State{})
	gone := porttest.Address(t)
	var lines lockedLog
	l := runLink(t, func(c *Config) {
		c.Servers = []string{"nats://" + gone, "nats://" + p.Addr()}
		c.Log = slog.New(slog.NewTextHandler(&lines, nil))
	})
	for began := time.Now(); !strings.Contains(l.Failure(), gone+": connect: connection refused"); {
		if <-time.After(5 * time.Millisecond); time.Since(began) > linkPatience {
			t.Fatalf("the last failure is %q", l.Failure())
		}
	}
	if got := lines.String(); strings.Contains(got, "no servers") || !strings.Contains(got, gone) {
		t.Errorf("the log says\n%s", got)
	}
	p.Set(linkproxy.State{Up: true})
	await(t, l.up, "link up")
	if why := l.Failure(); why != "" {
		t.Errorf("after a success: %s", why)
	}
}
