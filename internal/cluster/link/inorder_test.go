package link

import (
	"errors"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// TestAskLeavesNothingBehind: questions arrive in order, and no way to end one leaves a subscription or a call.
func TestAskLeavesNothingBehind(t *testing.T) {
	t.Parallel()
	s := startNATS(t)
	core, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		t.Fatal(err)
	}
	defer core.Close()
	const count = 20
	heard := make(chan *nats.Msg, count)
	if _, err := core.ChanSubscribe("cw.question", heard); err != nil {
		t.Fatal(err)
	}
	if err := core.Flush(); err != nil {
		t.Fatal(err)
	}
	p := runProxy(t, s.Addr().String())
	l := runLink(t, func(c *Config) { c.Servers = []string{"nats://" + p.Addr()} })
	await(t, l.up, "link up")

	ended := make(chan error, count)
	ask := func(subject, text string, wait time.Duration) {
		l.Ask(subject, []byte(text), wait, func(answer []byte, err error) {
			if err == nil && string(answer) != text {
				t.Errorf("the answer to %q is %q", text, answer)
			}
			ended <- err
		})
	}
	wantEnds := func(how string, questions int, want error) {
		t.Helper()
		for range questions {
			if err := await(t, ended, "the end of a question"); !errors.Is(err, want) {
				t.Errorf("%s: Ask = %v, want %v", how, err, want)
			}
		}
		l.mu.Lock()
		defer l.mu.Unlock()
		if subs := l.nc.NumSubscriptions(); subs != 0 || len(l.inflight) != 0 {
			t.Errorf("%s: %d subscriptions and %d calls are left, want none", how, subs, len(l.inflight))
		}
	}

	for i := range count {
		ask("cw.question", strconv.Itoa(i), time.Hour)
	}
	for i := range count {
		m := await(t, heard, "a question")
		if err := m.Respond(m.Data); err != nil || string(m.Data) != strconv.Itoa(i) {
			t.Fatalf("question %d is %q, and Respond = %v", i, m.Data, err)
		}
	}
	wantEnds("answered", count, nil)
	ask("cw.nobody", "x", time.Hour)
	wantEnds("nobody listens", 1, ErrNoResponder)
	ask("cw.question", string(make([]byte, 2<<20)), time.Hour)
	wantEnds("not sent", 1, nats.ErrMaxPayload)
	ask("cw.question", "x", time.Millisecond)
	wantEnds("not answered", 1, ErrUnknownOutcome)
	ask("cw.question", "x", time.Hour)
	p.Set(linkproxy.State{Up: false})
	wantEnds("link lost", 1, ErrUnknownOutcome)
}
