package front

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/testing/need"
)

// TestListenLater runs itself in a network namespace of its own, where it may take
// addresses away and give them back.
//
//test:system needs a network namespace
func TestListenLater(t *testing.T) {
	if os.Getenv("CAUSEWAY_OWN_NET") == "1" {
		listenLater(t)
		return
	}
	t.Parallel()
	if runtime.GOOS != "linux" || exec.Command("unshare", "--map-root-user", "--net", "ip", "link").Run() != nil {
		need.Missing(t, "user namespaces and the program ip", "allow namespaces, and install iproute2")
	}
	c := exec.Command("unshare", "--map-root-user", "--net", os.Args[0], "-test.run=^TestListenLater$", "-test.v")
	c.Env = append(os.Environ(), "CAUSEWAY_OWN_NET=1")
	if out, err := c.CombinedOutput(); err != nil || !strings.Contains(string(out), "PASS: TestListenLater") {
		t.Errorf("%v\n%s", err, out)
	}
}

func listenLater(t *testing.T) {
	ip := func(args ...string) {
		t.Helper()
		if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
			t.Fatalf("ip %v: %v: %s", args, err, out)
		}
	}
	ip("link", "set", "lo", "up")
	const addr = "10.77.0.2:7101"
	log := slog.New(slog.DiscardHandler)
	l, err := ListenLater(t.Context(), "api", addr, log)
	if err != nil || l.Addr().String() != addr {
		t.Fatalf("ListenLater = %v, %v, want a listener that waits", l, err)
	}
	answered := make(chan error, 2)
	go func() {
		c, err := l.Accept()
		if err == nil {
			err = c.Close()
		}
		answered <- err
	}()
	bus := make(chan error, 1)
	go func() { bus <- AwaitAddress(t.Context(), "nats", "10.77.0.2:7201", log) }()
	ip("addr", "add", "10.77.0.2/32", "dev", "lo")
	if err := <-bus; err != nil {
		t.Errorf("AwaitAddress = %v", err)
	}
	for began := time.Now(); ; <-time.After(10 * time.Millisecond) {
		c, err := net.Dial("tcp", addr)
		if err == nil {
			err = errors.Join(c.Close(), <-answered)
		}
		if err == nil {
			break
		}
		if time.Since(began) > time.Minute {
			t.Fatalf("the listener is not there after a minute: %v", err)
		}
	}
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	other, err := ListenLater(t.Context(), "api", "10.77.0.9:7101", log)
	if err != nil {
		t.Fatal(err)
	}
	go func() { _, err := other.Accept(); answered <- err }()
	if err := other.Close(); err != nil || !errors.Is(<-answered, net.ErrClosed) {
		t.Errorf("a listener that waits does not end: %v", err)
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(fmt.Errorf("stopped"))
	if err := AwaitAddress(ctx, "nats", "10.77.0.9:7201", log); err == nil || err.Error() != "stopped" {
		t.Errorf("AwaitAddress after its end = %v", err)
	}
}

// TestWaitingIsTold: the log names what is waited for, and repeats it rarely.
func TestWaitingIsTold(t *testing.T) {
	t.Parallel()
	began := time.Date(2026, 12, 20, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		err  error
		want string
	}{
		{&net.DNSError{Err: "no such host", Name: "tile-3", IsNotFound: true}, "no such name is known"},
		{&net.DNSError{Err: "server misbehaving", Name: "tile-3", IsTemporary: true}, "cannot be looked up"},
		{syscall.EADDRNOTAVAIL, "is it mistyped?"},
	} {
		var lines strings.Builder
		l := &laterListener{what: "api", addr: "tile-3:7101", began: began, log: slog.New(slog.NewTextHandler(&lines, nil))}
		for s := range 24 * 60 * 60 {
			l.tell(&ListenError{What: "api", Addr: l.addr, Err: c.err}, began.Add(time.Duration(s)*time.Second))
		}
		if n := strings.Count(lines.String(), c.want); n < 8 || n > 14 {
			t.Errorf("%v: %d lines in a day with %q:\n%s", c.err, n, c.want, lines.String())
		}
		if !strings.Contains(lines.String(), "address=tile-3:7101 waited=1m0s") {
			t.Errorf("%v: no line after a minute says what is waited for:\n%s", c.err, lines.String())
		}
	}
}
