package link

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// linkPatience bounds every wait of these tests for something that must happen.
const linkPatience = time.Minute

func startNATS(t *testing.T) *server.Server {
	t.Helper()
	return startNATSAs(t, "core-1")
}

func startNATSAs(t *testing.T, name string) *server.Server {
	t.Helper()
	s, err := server.NewServer(&server.Options{
		ServerName: name, Host: "127.0.0.1", Port: porttest.Base(t), NoLog: true, NoSigs: true,
		JetStream: true, StoreDir: t.TempDir(), MaxPayload: 1 << 20,
	})
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })
	if !s.ReadyForConnections(linkPatience) {
		t.Fatal("nats server is not ready")
	}
	nc, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := nc.JetStream()
	if err != nil {
		t.Fatal(err)
	}
	_, err = js.AddStream(&nats.StreamConfig{Name: "CW_OPS_0", Subjects: []string{"cw.op.0.>"},
		MaxMsgSize: 64 << 10, MaxBytes: 256 << 10, Discard: nats.DiscardNew})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// testLink is a link at work and what it said.
type testLink struct {
	*Link
	up   chan string
	down chan error
}

func runLink(t *testing.T, change func(*Config)) testLink {
	t.Helper()
	tl := newTestLink(t, change)
	tl.run(t)
	return tl
}

func newTestLink(t *testing.T, change func(*Config)) testLink {
	t.Helper()
	tl := testLink{up: make(chan string, 64), down: make(chan error, 64)}
	cfg := DefaultConfig()
	cfg.Node = "edge.1"
	cfg.RetryMin, cfg.RetryMax = 20*time.Millisecond, 50*time.Millisecond
	cfg.OnUp = func(s string) { tl.up <- s }
	cfg.OnDown = func(err error) { tl.down <- err }
	change(&cfg)
	l, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	tl.Link = l
	return tl
}

func (l testLink) run(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- l.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Errorf("Run = %v, want nil", err)
		}
	})
}

func await[T any](t *testing.T, c <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-c:
		return v
	case <-time.After(linkPatience):
		t.Fatalf("%s did not happen", what)
		panic("unreachable")
	}
}

func soon(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), linkPatience)
	t.Cleanup(cancel)
	return ctx
}

func runProxy(t *testing.T, target string) *linkproxy.Proxy {
	t.Helper()
	p := linkproxy.New("127.0.0.1:0", target, 1)
	if err := p.Listen(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return p
}

func TestLinkPublishesFrames(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	l := runLink(t, func(c *Config) { c.InProcess = s })
	if got := await(t, l.up, "link up"); got != "core-1" {
		t.Errorf("OnUp(%q), want core-1", got)
	}
	const subject = "cw.op.0.s.edge-1"
	seq, _, data, err := l.SubjectHead(soon(t), "CW_OPS_0", subject)
	if err != nil || seq != 0 || data != nil {
		t.Fatalf("SubjectHead of nothing = %d, %q, %v, want 0", seq, data, err)
	}
	seq, dup, err := l.PublishFrames(soon(t), subject, [][]byte{[]byte("one")}, "id-1", 0)
	if err != nil || seq != 1 || dup {
		t.Fatalf("PublishFrames = %d, %v, %v, want 1", seq, dup, err)
	}
	if _, _, err := l.PublishFrames(soon(t), subject, [][]byte{[]byte("two")}, "id-2", 0); !errors.Is(err, ErrWrongSequence) {
		t.Errorf("PublishFrames behind a wrong number = %v, want %v", err, ErrWrongSequence)
	}
	seq, dup, err = l.PublishFrames(soon(t), subject, [][]byte{[]byte("one")}, "id-1", 1)
	if err != nil || seq != 1 || !dup {
		t.Errorf("PublishFrames again = %d, %v, %v, want duplicate of 1", seq, dup, err)
	}
	seq, header, data, err := l.SubjectHead(soon(t), "CW_OPS_0", subject)
	if err != nil || seq != 1 || string(data) != "one" || header[nats.MsgIdHdr][0] != "id-1" {
		t.Errorf("SubjectHead = %d, %v, %q, %v, want 1 with id-1", seq, header, data, err)
	}
	if _, err := l.RTT(soon(t)); err != nil {
		t.Errorf("RTT = %v", err)
	}
}

func TestLinkClassifiesRefusals(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	l := runLink(t, func(c *Config) { c.InProcess = s })
	await(t, l.up, "link up")
	frame := func(subject string, size int) error {
		_, _, err := l.PublishFrames(soon(t), subject, [][]byte{make([]byte, size)}, fmt.Sprintf("%s-%d", subject, size), 0)
		return err
	}
	if err := frame("cw.op.0.s.big", 100<<10); !errors.Is(err, ErrRefused) {
		t.Errorf("frame over the stream's size: %v, want %v", err, ErrRefused)
	}
	if err := frame("cw.op.0.s.huge", 2<<20); !errors.Is(err, ErrRefused) {
		t.Errorf("frame over the payload limit: %v, want %v", err, ErrRefused)
	}
	if err := frame("cw.op.7.s.x", 1); !errors.Is(err, ErrUnknownOutcome) {
		t.Errorf("frame to no stream: %v, want %v", err, ErrUnknownOutcome)
	}
	var err error
	for i := 0; err == nil && i < 10; i++ {
		err = frame(fmt.Sprintf("cw.op.0.s.fill%d", i), 60<<10)
	}
	if !errors.Is(err, ErrRefused) {
		t.Errorf("frame to a full stream: %v, want %v", err, ErrRefused)
	}
	if _, err := l.Request(soon(t), "cw.nobody", nil); !errors.Is(err, ErrNoResponder) {
		t.Errorf("Request to nobody = %v, want %v", err, ErrNoResponder)
	}
	if _, err := l.Request(context.Background(), "cw.nobody", nil); err == nil || errors.Is(err, ErrNoResponder) {
		t.Errorf("Request without a deadline = %v, want it refused", err)
	}
}

// F41: the link is lost between a publication and its answer.
func TestLinkLossHasUnknownOutcomeAtOnce(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	p := runProxy(t, s.Addr().String())
	l := runLink(t, func(c *Config) { c.Servers = []string{"nats://" + p.Addr()} })
	await(t, l.up, "link up")
	p.Set(linkproxy.State{Up: true, Blackhole: linkproxy.FromTarget})
	result := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
		defer cancel()
		_, _, err := l.PublishFrames(ctx, "cw.op.0.s.edge-1", [][]byte{[]byte("x")}, "id-1", 0)
		result <- err
	}()
	// The core has stored the frame; its answer is swallowed.
	waitStored(t, s)
	p.Set(linkproxy.State{Up: false})
	if err := await(t, result, "the end of the publication"); !errors.Is(err, ErrUnknownOutcome) {
		t.Errorf("PublishFrames over a lost link = %v, want %v", err, ErrUnknownOutcome)
	}
	await(t, l.down, "link down")
	if _, _, err := l.PublishFrames(soon(t), "cw.op.0.s.edge-1", [][]byte{nil}, "id-2", 1); !errors.Is(err, ErrDown) {
		t.Errorf("PublishFrames while down = %v, want %v", err, ErrDown)
	}
	if err := l.Publish("cw.x", nil); !errors.Is(err, ErrDown) {
		t.Errorf("Publish while down = %v, want %v", err, ErrDown)
	}
	p.Set(linkproxy.State{Up: true})
	await(t, l.up, "link up again")
	seq, _, data, err := l.SubjectHead(soon(t), "CW_OPS_0", "cw.op.0.s.edge-1")
	if err != nil || seq != 1 || string(data) != "x" {
		t.Errorf("SubjectHead = %d, %q, %v, want what was stored before the loss", seq, data, err)
	}
	if st := l.Stats(); st.Reconnects != 1 {
		t.Errorf("Stats = %+v, want one reconnect", st)
	}
}

func waitStored(t *testing.T, s *server.Server) {
	t.Helper()
	nc, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := nc.JetStream()
	if err != nil {
		t.Fatal(err)
	}
	sub, err := js.SubscribeSync("cw.op.0.>", nats.OrderedConsumer())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := sub.NextMsg(linkPatience); err != nil {
		t.Fatalf("frame was not stored: %v", err)
	}
}

// F24: bytes go out and nothing comes back; only the pings tell.
func TestLinkNoticesSilence(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	p := runProxy(t, s.Addr().String())
	l := runLink(t, func(c *Config) {
		c.Servers = []string{"nats://" + p.Addr()}
		c.PingInterval, c.MaxPingsOut = 20*time.Millisecond, 2
		c.DialTimeout = 100 * time.Millisecond
	})
	await(t, l.up, "link up")
	p.Set(linkproxy.State{Up: true, Hold: linkproxy.FromTarget})
	if err := await(t, l.down, "link down"); !errors.Is(err, nats.ErrStaleConnection) {
		t.Errorf("OnDown(%v), want %v", err, nats.ErrStaleConnection)
	}
	p.Set(linkproxy.State{Up: true})
	await(t, l.up, "link up again")
}

// TestLinkKeepsToItsBandwidth: what goes each way takes at least as long as it must,
// also longer than one write may.
func TestLinkKeepsToItsBandwidth(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	const bandwidth, size = 256 << 10, 128 << 10
	l := runLink(t, func(c *Config) {
		c.Servers, c.Bandwidth, c.WriteTimeout = []string{s.ClientURL()}, bandwidth, 300*time.Millisecond
	})
	await(t, l.up, "link up")
	other, err := nats.Connect(s.ClientURL())
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	data := make([]byte, size)
	for subject, answer := range map[string][]byte{"up": nil, "down": data} {
		if _, err := other.Subscribe(subject, func(m *nats.Msg) { _ = m.Respond(answer) }); err != nil { // a lost answer fails below
			t.Fatal(err)
		}
		if err := other.Flush(); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if _, err := l.Request(soon(t), subject, data[:size-len(answer)]); err != nil {
			t.Fatal(err)
		}
		// What the limit lets through at once is a part of it.
		if took, least := time.Since(began), time.Second*size/bandwidth/2; took < least {
			t.Errorf("%d bytes %s took %v at %d a second, want %v at least", size, subject, took, bandwidth, least)
		}
	}
}

func TestLinkSubscribesBeforeAndAfterRunAndAcrossReconnects(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	p := runProxy(t, s.Addr().String())
	p.Set(linkproxy.State{Up: false}) // the core is not reachable at first
	l := newTestLink(t, func(c *Config) { c.Servers = []string{"nats://" + p.Addr()} })
	got := make(chan string, 16)
	handle := func(subject, _ string, data []byte) { got <- subject + " " + string(data) }
	if _, err := l.Subscribe("cw.early", handle); err != nil {
		t.Fatal(err)
	}
	l.run(t)
	p.Set(linkproxy.State{Up: true})
	await(t, l.up, "link up")
	cancelLate, err := l.Subscribe("cw.late", handle)
	if err != nil {
		t.Fatal(err)
	}
	other := runLink(t, func(c *Config) { c.Node, c.InProcess = "core-1", s })
	await(t, other.up, "other link up")
	say := func(subject string) {
		t.Helper()
		if _, err := l.RTT(soon(t)); err != nil { // the server knows our subscriptions now
			t.Fatal(err)
		}
		if err := other.Publish(subject, []byte("hi")); err != nil {
			t.Fatal(err)
		}
		if m := await(t, got, "message on "+subject); m != subject+" hi" {
			t.Errorf("got %q on %s", m, subject)
		}
	}
	say("cw.early")
	say("cw.late")
	p.Set(linkproxy.State{Up: false})
	await(t, l.down, "link down")
	p.Set(linkproxy.State{Up: true})
	await(t, l.up, "link up again")
	say("cw.early")
	cancelLate()
	if _, err := l.RTT(soon(t)); err != nil {
		t.Fatal(err)
	}
	if err := other.Publish("cw.late", []byte("unheard")); err != nil {
		t.Fatal(err)
	}
	say("cw.early") // nothing came in between
}

// TestLinkMovesOn has a link leave servers that answer, each for the next one, so
// that it comes to all, and stay with the only one that it knows.
func TestLinkMovesOn(t *testing.T) {
	t.Parallel()
	one, two, three := startNATSAs(t, "core-1"), startNATSAs(t, "core-2"), startNATSAs(t, "core-3")
	l := runLink(t, func(c *Config) { c.Servers = []string{one.ClientURL(), two.ClientURL(), three.ClientURL()} })
	for _, want := range []string{"core-1", "core-2", "core-3", "core-1"} {
		if at := await(t, l.up, "link up"); at != want {
			t.Errorf("link is at %s, want %s", at, want)
		}
		l.MoveOn()
		await(t, l.down, "leaving "+want)
	}
	alone := runLink(t, func(c *Config) { c.Servers = []string{one.ClientURL()} })
	await(t, alone.up, "link up")
	alone.MoveOn()
	if _, err := alone.RTT(soon(t)); err != nil {
		t.Errorf("the only link was left: %v", err)
	}
}

func TestLinkRunEndsWhileConnecting(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0") // accepts and says nothing
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	l := newTestLink(t, func(c *Config) {
		c.Servers = []string{"nats://" + silent.Addr().String()}
		c.DialTimeout = time.Hour
	})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- l.Run(ctx) }()
	c, err := silent.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	cancel()
	if err := await(t, done, "end of Run"); err != nil {
		t.Errorf("Run = %v, want nil", err)
	}
}

// TestLinkRetries: the servers in their order, the lost one last, each round
// after longer pauses, all of them drawn.
func TestLinkRetries(t *testing.T) {
	t.Parallel()
	cfg := DefaultConfig()
	cfg.Node = "edge-1"
	l, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	pool := func() (out []nats.Server) {
		for _, host := range []string{"a", "b", "c"} {
			out = append(out, nats.Server{URL: &url.URL{Scheme: "nats", Host: host}})
		}
		return out
	}
	l.last.Store(new("nats://a"))
	for try, want := range []string{"b", "c", "a", "b"} {
		if s, _ := l.next(pool(), nats.ServerInfo{}); s.URL.Host != want {
			t.Errorf("try %d goes to %s, want %s", try, s.URL.Host, want)
		}
	}
	for round, limit := range map[int]time.Duration{0: 251 * time.Millisecond, 1: 501 * time.Millisecond,
		2: 1001 * time.Millisecond, 8: 10001 * time.Millisecond, 1 << 30: 10001 * time.Millisecond} {
		var sum time.Duration
		for range 2000 {
			l.tries.Store(int64(3 * round))
			_, d := l.next(pool(), nats.ServerInfo{})
			if d <= 0 || d > limit {
				t.Fatalf("pause in round %d is %v, want up to %v", round, d, limit)
			}
			sum += d
		}
		if mean := sum / 2000; mean < limit/3 || mean > 2*limit/3 {
			t.Errorf("pause in round %d is %v on average, want about half of %v", round, mean, limit)
		}
	}
}

// TestLinkWaitsForServers: a link that was given nobody dials nobody, and takes
// what it is given later.
func TestLinkWaitsForServers(t *testing.T) {
	t.Parallel()
	one, two := startNATSAs(t, "core-1"), startNATSAs(t, "core-2")
	l := runLink(t, func(*Config) {})
	l.SetServers(nil)
	l.SetServers([]string{one.ClientURL()})
	if at := await(t, l.up, "link up"); at != "core-1" {
		t.Errorf("link is at %s, want core-1", at)
	}
	l.SetServers([]string{two.ClientURL()})
	one.Shutdown()
	await(t, l.down, "loss of core-1")
	if at := await(t, l.up, "link up again"); at != "core-2" {
		t.Errorf("link is at %s, want core-2, the only server now", at)
	}
}

func TestLinkConfigReportsAll(t *testing.T) {
	t.Parallel()
	err := Config{}.Validate()
	for _, want := range []string{"node", "dial timeout", "ping interval", "write timeout", "retry",
		"pings out"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate = %v, want it to mention %q", err, want)
		}
	}
}

// TestWatchedAllTheTime: without a Notice the link is asked for a sign of life all the time.
func TestWatchedAllTheTime(t *testing.T) {
	t.Parallel()
	if idle := DefaultConfig().idle(false); idle > 1 {
		t.Errorf("a link without a time goes %d intervals without a question", idle)
	}
}
