package e2e

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// listener is a client that hears what is said in a session.
type listener struct {
	*wsraw.Client
	t     testing.TB
	words map[string]string // by stream
	holds map[string]string // by kind and who
	final map[string]bool   // messages that came
}

func listen(t testing.TB, node, session string) *listener {
	t.Helper()
	c, err := e2etest.DialWebSocket(node, "/v1/stream", wsraw.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Conn.Close() })
	l := &listener{c, t, map[string]string{}, map[string]string{}, map[string]bool{}}
	l.say(`{"type":"subscribe","space":"default","session":%q,"wait":"1m"}`, session)
	return l
}

func (l *listener) say(format string, args ...any) {
	l.t.Helper()
	if err := l.Send(fmt.Sprintf(format, args...)); err != nil {
		l.t.Fatal(err)
	}
}

// until reads until something is so.
func (l *listener) until(what string, so func() bool) {
	l.t.Helper()
	for !so() {
		m, err := e2etest.NextText(l.Client, e2etest.Timeout)
		if err != nil {
			l.t.Fatalf("until %s: %v; have %.200v %v %v", what, err, l.words, l.holds, l.final)
		}
		switch m.Type {
		case "signal":
			l.signal(m.Signal)
		case "change":
			if m.Change.Message != nil {
				l.final[m.Change.Message.ID] = true
			}
		case "error":
			l.t.Fatalf("until %s: %s", what, m.Problem)
		}
	}
}

func (l *listener) signal(text []byte) {
	l.t.Helper()
	var s struct {
		Kind, From, Stream, Delta string
		At                        *int
		Data                      json.RawMessage
		Ended                     bool
	}
	if err := json.Unmarshal(text, &s); err != nil {
		l.t.Fatal(err)
	}
	who := s.Kind + " " + s.From
	switch {
	case s.Stream == "" && s.Ended:
		delete(l.holds, who)
	case s.Stream == "":
		l.holds[who] = string(s.Data)
	case s.Ended:
		delete(l.words, s.Stream)
	case *s.At == 0:
		l.words[s.Stream] = s.Delta
	case *s.At != utf8.RuneCountInString(l.words[s.Stream]):
		l.t.Fatalf("words at %d behind %d", *s.At, utf8.RuneCountInString(l.words[s.Stream]))
	default:
		l.words[s.Stream] += s.Delta
	}
}

// An agent at one edge streams an answer: it is heard as it is said at the
// other edge and at the core, by one who comes in the middle from its
// beginning, again after a cut of the link; its message ends it everywhere.
func TestSignals(t *testing.T) { e2etest.Virtual(t, testSignals) }

func testSignals(t *testing.T) {
	c, _ := e2etest.NewRedis(t, 2) // the Redis endpoint must not take the signals away
	one, two := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	bot := listen(t, one.URL, "s")
	here, there, core := listen(t, one.URL, "s"), listen(t, two.URL, "s"), listen(t, c.CoreURL, "s")
	said := ""
	speak := func(n int) {
		for range n {
			word := fmt.Sprintf("wörd%d ", len(said))
			said += word
			bot.say(`{"type":"signal","space":"default","session":"s","body":{"stream":"a","delta":%q}}`, word)
		}
	}
	heard := func(l *listener) func() bool { return func() bool { return l.words["a"] == said } }
	speak(200)
	for _, l := range []*listener{here, there, core} {
		l.until("all that was said is heard", heard(l))
	}
	middle := listen(t, two.URL, "s")
	middle.until("what was said so far is heard", heard(middle))

	there.say(`{"type":"signal","space":"default","session":"s","actor":"Ann","body":{"kind":"typing","data":true,"ttl":"1m"}}`)
	for _, l := range []*listener{here, core, middle} {
		l.until("Ann types", func() bool { return l.holds["typing Ann"] == "true" })
	}

	two.Cut(false)
	speak(50)
	here.until("what was said during the cut is heard", heard(here))
	two.Cut(true)
	speak(1)
	there.until("what was said during the cut is heard at the other edge", heard(there))

	bot.say(`{"type":"append","space":"default","session":"s","body":{"id":"a","role":"assistant","content":%q}}`, said)
	for _, l := range []*listener{here, there, core, middle} {
		l.until("the message is there", func() bool { return l.final["a"] })
	}
	late := listen(t, two.URL, "s")
	late.until("the message is there", func() bool { return late.final["a"] })
	late.until("Ann still types", func() bool { return late.holds["typing Ann"] == "true" })
	if len(late.words) > 0 {
		t.Errorf("after the message its stream is told: %.100v", late.words)
	}
}

// Ops overtake the signals that wait for a slow link, and signals leave half of that link free.
//
//test:norace sends many large signals
func TestSignalsDoNotDelayOps(t *testing.T) { e2etest.Virtual(t, testSignalsDoNotDelayOps) }

func testSignalsDoNotDelayOps(t *testing.T) {
	const (
		rate, burst = 128 << 10, 64 << 10 // a node's budget for signals, in bytes a second and at once
		others      = 64 << 10            // bytes for ops, reports and framing
		// The budget needs two minutes for these signals. Each session stays within its own limits.
		sessions, each, size = 64, 60, 4000
	)
	c := e2etest.NewCluster(t, 2)
	one, two := c.Sites[0], c.Sites[1]
	for i := range sessions {
		e2etest.Call(t, "POST", one.URL+e2etest.Sessions, map[string]any{"id": fmt.Sprint("s", i)}, 201, nil)
	}
	c.Converge("default", c.URLs()...)
	bot, there := listen(t, one.URL, "s0"), listen(t, two.URL, "s0")
	for i := 1; i < sessions; i++ {
		there.say(`{"type":"subscribe","space":"default","session":"s%d"}`, i)
	}
	one.Proxy.Set(linkproxy.State{Up: true, BytesPerSecond: 2 * rate})
	began, before := time.Now(), one.Proxy.Stats(linkproxy.ToTarget).Bytes
	carried := func() uint64 { return one.Proxy.Stats(linkproxy.ToTarget).Bytes - before }
	noise := strings.Repeat("x", size)
	for i := range sessions * each {
		bot.say(`{"type":"signal","space":"default","session":"s%d","body":{"kind":"noise","data":"%s"}}`, i%sessions, noise)
	}
	for i := range 20 {
		id := fmt.Sprint("m", i)
		bot.say(`{"type":"append","space":"default","session":"s0","body":{"id":%q,"role":"user","content":"x"}}`, id)
		bot.until("the edge has taken the signals and the message", func() bool { return bot.final[id] })
		there.until("the message is there", func() bool { return there.final[id] })
	}
	ahead := carried()
	if ahead > sessions*each*size/2 {
		t.Errorf("the messages arrived behind %d of the signals' %d bytes", ahead, sessions*each*size)
	}
	e2etest.Await(t, "the signals that were overtaken", func() bool { return carried() > ahead+2*rate })
	// A slow machine only raises this bound.
	if got, most := carried(), burst+others+uint64(rate*time.Since(began).Seconds()); got > most {
		t.Errorf("the link carried %d bytes, want at most %d", got, most)
	}
}
