package e2etest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/network"
	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/testing/memnet"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

// virtualVariable names the one test that this process runs in virtual time.
const virtualVariable = "CAUSEWAY_E2E_VIRTUAL"

// hangAfter is the real time after which a test in virtual time fails, and prints the stacks of its goroutines.
const hangAfter = 10 * time.Minute

// dialTime is the virtual time that a test needs to connect, and so for each of its requests. Without it, a write would
// get the same stamp as the write before it at another node, and a loop that polls without a pause would never end.
const dialTime = time.Millisecond

// memory is the network of a process that runs a test in virtual time. It is nil in any other process.
var memory *memnet.Network

// Virtual runs a test in virtual time, in parallel with other tests. The test's clusters have the real NATS server,
// stores and APIs, on a network in memory. Time passes only while all goroutines wait, so waiting for a timer is quick,
// and a busy machine lets no timeout run out. The test must not call t.Parallel or t.Run.
//
// The test gets a process of its own, because the NATS client keeps one pool of timers for a whole process, and a
// timer belongs to the clock that made it.
//
// No kernel knows the account behind a connection in memory, so the nodes have the setting insecure, and the NATS server
// takes an edge without a certificate for a part of its own node. Tests of who is admitted need real sockets.
// The nodes do not ask chronyd, which knows only the real time.
//
// HAZARD: files have real dates, which lie minutes before the virtual time.
//
// HAZARD: the clock stands still while a goroutine waits for a socket, a process or a mutex. If that goroutine can go on
// only after a timer, the test hangs. Use [Dial], [DialWebSocket], [Serve] and [Context] in place of sockets.
func Virtual(t *testing.T, test func(t *testing.T)) {
	t.Helper()
	t.Parallel()
	if os.Getenv(virtualVariable) != t.Name() {
		runInOwnProcess(t)
		return
	}
	memory = new(memnet.Network)
	http.DefaultTransport.(*http.Transport).DialContext = func(ctx context.Context, _, addr string) (net.Conn, error) {
		return memory.Dial(ctx, addr) // nodes copy this transport for their calls to model servers
	}
	nodetest.Transport.(*http.Transport).DialContext = func(_ context.Context, _, addr string) (net.Conn, error) {
		return Dial(addr)
	}
	nodetest.WaiveSlot(t)
	// Virtual time begins in the year 2000, and nodes distrust such a clock. The test begins a little after now, so that
	// the real dates of its files always lie in its past, however slowly the machine runs it.
	begin := time.Now().Add(hangAfter)
	if skipped := runInBubble(t, begin, test); skipped {
		t.SkipNow() // package synctest would report the test as passed
	}
}

// runInBubble runs a test from a virtual time on, and reports whether the test has skipped itself.
func runInBubble(t *testing.T, begin time.Time, test func(t *testing.T)) (skipped bool) {
	defer ignoreLeftGoroutines()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { skipped = t.Skipped() })
		time.Sleep(time.Until(begin))
		test(t)
	})
	return skipped
}

// ignoreLeftGoroutines ends the panic by which package synctest reports goroutines that outlive a test.
//
// The NATS server leaves some behind if it stops while it creates a stream, and the test's process ends anyway. The
// test's verdict stands, and a deadlock during the test has another message.
func ignoreLeftGoroutines() {
	reason := recover()
	if reason != nil && !strings.Contains(fmt.Sprint(reason), "main bubble goroutine has exited") {
		panic(reason)
	}
}

// RunVirtual runs a subtest by [Virtual].
func RunVirtual(t *testing.T, name string, test func(t *testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Virtual(t, test) })
}

// runInOwnProcess starts the test binary again, for only this test, and reports its result.
func runInOwnProcess(t *testing.T) {
	t.Helper()
	only := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run="+only)
	cmd.Args = append(cmd.Args, fmt.Sprint("-test.timeout=", hangAfter))
	cmd.Env = append(os.Environ(), virtualVariable+"="+t.Name())
	out, err := cmd.CombinedOutput()
	// The lines of the verdict are left out, because `go test -json` would take them for this process's own.
	t.Log(verdictLine.ReplaceAllString(string(out), ""))
	switch {
	case err != nil:
		t.Fatalf("the test in virtual time: %v", err)
	case strings.Contains(string(out), "--- SKIP: "+t.Name()+" "):
		t.Skip("the test in virtual time has skipped itself")
	case !strings.Contains(string(out), "--- PASS: "+t.Name()+" "):
		t.Fatal("the test in virtual time has not run")
	}
}

var verdictLine = regexp.MustCompile(`(?m)^ *(=== [A-Z]+ .*|--- [A-Z]+: .*|PASS|FAIL)\n`)

// WithNetwork returns a context under which nodes and proxies use the test's network: sockets, or that of [Virtual].
// In virtual time the context also replaces the machine's clocks.
func WithNetwork(ctx context.Context) context.Context {
	if memory == nil {
		return ctx
	}
	return clock.WithReader(network.With(ctx, memory), readVirtualClocks)
}

// readVirtualClocks reads the clocks of a machine that has run since virtual time began.
func readVirtualClocks() clocksync.Reading {
	now := time.Now()
	uptime := now.Sub(time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC))
	return clocksync.Reading{Wall: clocksync.NanosOf(now), Elapsed: uptime, Running: uptime}
}

// EdgeConfig returns the default settings of an edge, with what [Virtual] needs if the test runs in virtual time.
func EdgeConfig() edge.Config {
	cfg := edge.DefaultConfig()
	if memory != nil {
		cfg.Insecure = true
		cfg.Clock.Chrony = "off"
	}
	return cfg
}

// coreConfig is [EdgeConfig] for a core node.
func coreConfig() core.Config {
	cfg := core.DefaultConfig()
	if memory != nil {
		cfg.Insecure = true
		cfg.Clock.Chrony = "off"
	}
	return cfg
}

// Context returns the test's context with the test's network. Calls of the Go client need it.
func Context(t testing.TB) context.Context { return WithNetwork(t.Context()) }

// Dial opens a TCP connection on the test's network.
func Dial(addr string) (net.Conn, error) {
	if memory == nil {
		return net.Dial("tcp", addr)
	}
	time.Sleep(dialTime)
	return memory.Dial(context.Background(), addr)
}

// DialWebSocket is [wsraw.Dial] on the test's network.
func DialWebSocket(url, path string, o wsraw.Options) (*wsraw.Client, error) {
	host := strings.TrimPrefix(url, "http://")
	conn, err := Dial(host)
	if err != nil {
		return nil, err
	}
	client, err := wsraw.New(conn, host, path, o)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return client, nil
}

// Serve runs an HTTP server on the test's network until the test ends, and returns its URL.
func Serve(t testing.TB, handler http.Handler) string {
	t.Helper()
	listener, err := network.Listen(Context(t), "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler}}
	server.Start()
	t.Cleanup(server.Close)
	return server.URL
}
