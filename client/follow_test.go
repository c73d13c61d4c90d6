package client

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// tears cuts each stream of events after some bytes, in the middle of anything.
type tears struct {
	http.Handler
	after int
	torn  atomic.Int32
}

type tearing struct {
	http.ResponseWriter
	left int
}

func (w *tearing) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *tearing) Write(p []byte) (int, error) {
	if len(p) > w.left {
		_, _ = w.ResponseWriter.Write(p[:w.left])
		_ = http.NewResponseController(w.ResponseWriter).Flush()
		panic(http.ErrAbortHandler)
	}
	w.left -= len(p)
	return w.ResponseWriter.Write(p)
}

func (s *tears) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if strings.HasSuffix(r.URL.Path, "/events") {
		r.Header.Del("Accept-Encoding") // or the bytes would be packed
		w = &tearing{w, s.after + 131*int(s.torn.Add(1)%7)}
	}
	s.Handler.ServeHTTP(w, r)
}

// numbers appends the messages from to to-1.
func numbers(t testing.TB, s *Session, from, to int) {
	t.Helper()
	for i := from; i < to; i++ {
		if _, err := s.Append(t.Context(), Draft{Role: "user", Content: fmt.Appendf(nil, "%d", i)}); err != nil {
			t.Error(err)
			return
		}
	}
}

// expect follows until it has the messages from to to-1, each once and in order.
func expect(t testing.TB, changes func(func(session.Change, error) bool), from, to int) (last string) {
	t.Helper()
	for c, err := range changes {
		if err != nil {
			t.Fatalf("waiting for message %d: %v", from, err)
		}
		last = c.Version
		if c.Type != "message" {
			continue
		}
		if got := string(c.Message.Content); got != fmt.Sprint(from) {
			t.Fatalf("got message %s, want %d", got, from)
		}
		from++
		if from == to {
			return last
		}
	}
	t.Fatal("the changes ended without an error")
	return ""
}

// Streams break all the time, in the middle of events: every change comes once.
func TestFollowOverBrokenStreams(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	one, two := &tears{Handler: fake(svc), after: 100}, &tears{Handler: fake(svc), after: 50}
	c, _ := dial(t, one, two)
	s := opened(t, c)
	numbers(t, s, 0, 50)
	written := make(chan struct{})
	go func() { defer close(written); numbers(t, s, 50, 100) }()
	half := expect(t, s.Follow(t.Context(), ""), 0, 60)
	expect(t, s.Follow(t.Context(), half), 60, 100)
	expect(t, c.Follow(t.Context(), "default", ""), 0, 100)
	<-written
	if one.torn.Load() < 5 || two.torn.Load() < 5 {
		t.Errorf("streams were torn %d and %d times, want many", one.torn.Load(), two.torn.Load())
	}
}

// Where a proxy collects events, changes are asked for.
func TestFollowByAsking(t *testing.T) {
	t.Parallel()
	node := fake(&httpapitest.Service{})
	c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/events") {
			<-r.Context().Done()
			return
		}
		node.ServeHTTP(w, r)
	}))
	s := opened(t, c)
	numbers(t, s, 0, 3)
	written := make(chan struct{})
	changes := func(yield func(session.Change, error) bool) {
		f := follower{client: c, path: Path("default", "s", ""), yield: yield, patience: 50 * time.Millisecond}
		if err := f.run(t.Context()); !errors.Is(err, errEnough) {
			t.Error(err)
		}
	}
	go func() { defer close(written); numbers(t, s, 3, 10) }()
	expect(t, changes, 0, 10)
	<-written
}

// A session that is not there yet is waited for, an erased one ends the changes.
func TestFollowFromBeginningToEnd(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	c, _ := dial(t, fake(svc))
	s := c.Session("default", "s")
	asked := make(chan struct{}, 9)
	early, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked <- struct{}{}
		fake(svc).ServeHTTP(w, r)
	}))
	written := make(chan struct{})
	go func() {
		defer close(written)
		<-asked
		opened(t, c)
		numbers(t, s, 0, 2)
	}()
	last := expect(t, early.Session("default", "s").Follow(t.Context(), ""), 0, 2)
	<-written
	erase := Call{Method: http.MethodDelete, Path: Path("default", "s", "")}
	if err := c.Do(t.Context(), erase, nil); err != nil {
		t.Fatal(err)
	}
	for change, err := range s.Follow(t.Context(), last) {
		if err == nil {
			t.Errorf("of an erased session: %+v", change)
		} else if !IsCode(err, "session_erased") {
			t.Errorf("end of an erased session: %v", err)
		}
	}
}

// A guest network that wants a login, and a node with a fault, are waited out.
func TestFollowWaitsFaultsOut(t *testing.T) {
	t.Parallel()
	node := fake(&httpapitest.Service{})
	var asked atomic.Int32
	c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, "/events") && asked.Add(1) < 20 {
			[]http.Handler{guestNetwork, http.NotFoundHandler(), away502}[asked.Load()%3].ServeHTTP(w, r)
			return
		}
		node.ServeHTTP(w, r)
	}))
	s := opened(t, c)
	numbers(t, s, 0, 3)
	expect(t, s.Follow(t.Context(), ""), 0, 3)
}

func TestFollowEndsWithItsContext(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	s := opened(t, c)
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	var end error
	for _, err := range s.Follow(ctx, "") {
		end = err
		cancel(io.ErrClosedPipe)
	}
	if !errors.Is(end, io.ErrClosedPipe) {
		t.Errorf("end = %v, want the cause", end)
	}
}

// What is written to an answer is heard before there is a message, also when the
// node's answers are lost.
func TestAnswer(t *testing.T) {
	t.Parallel()
	lossy := &loses{Handler: fake(&httpapitest.Service{}), path: "/signals"}
	lossy.left.Store(2)
	c, _ := dial(t, lossy)
	s := opened(t, c)
	call := Call{Method: http.MethodGet, Path: Path("default", "s", "/events")}
	resp, err := c.send(t.Context(), c.nodes[0], &call, unwatched)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	events := bufio.NewScanner(resp.Body)
	a := s.Answer(t.Context(), Draft{ID: "a-1", Role: "assistant"})
	heard := ""
	for _, w := range []string{"It is ", "on sh", "elf \xe2", "\x82\xac 3", "."} {
		if _, err := io.WriteString(a, w); err != nil {
			t.Fatal(err)
		}
	}
	for want := "It is on shelf € 3."; heard != want && events.Scan(); {
		var w words
		data, ok := strings.CutPrefix(events.Text(), "data: ")
		if !ok || json.Unmarshal([]byte(data), &w) != nil || w.Stream != "a-1" {
			continue
		}
		heard = string([]rune(heard)[:w.At]) + w.Delta
		if !strings.HasPrefix(want, heard) {
			t.Fatalf("heard %q, want the beginning of %q", heard, want)
		}
	}
	m, err := a.Done(t.Context())
	if err != nil || TextOf(m.Content) != heard || m.ID != "a-1" {
		t.Errorf("Done = %+v, %v; want %q", m, err, heard)
	}
}

func TestWhole(t *testing.T) {
	t.Parallel()
	for s, want := range map[string]string{
		"": "", "abc": "abc", "a€": "a€", "a\xe2\x82": "a", "a\xe2": "a", "€\xf0\x9f\x98": "€",
		"\x82\x82\x82\x82\x82": "\x82\x82\x82\x82\x82",
	} {
		if got := whole(s); got != want {
			t.Errorf("whole(%q) = %q, want %q", s, got, want)
		}
	}
}

// A version of a space with many nodes is longer than a proxy takes as an address.
func TestFollowWithLongVersion(t *testing.T) {
	t.Parallel()
	var since vclock.Vector
	for i := range 1000 {
		since = since.With(vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("store-%d~abcdefgh", i)), Seq: 5})
	}
	node := fake(&httpapitest.Service{})
	proxy := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(r.RequestURI) > 8000 {
			http.Error(w, "too long", http.StatusRequestURITooLong)
			return
		}
		node.ServeHTTP(w, r)
	})
	c, _ := dial(t, proxy)
	s := opened(t, c)
	numbers(t, s, 0, 3)
	expect(t, s.Follow(t.Context(), since.String()), 0, 3)
	expect(t, c.Follow(t.Context(), "default", since.String()), 0, 3)
	f := follower{client: c, path: Path("default", "s", ""), since: since.String(), polls: true, patience: silence}
	f.yield = func(session.Change, error) bool { return false }
	if err := f.run(t.Context()); !errors.Is(err, errEnough) {
		t.Errorf("asking for changes: %v", err)
	}
}

// Who is refused on the way to the node is told so, in place of trying for ever.
func TestFollowTellsRefusals(t *testing.T) {
	t.Parallel()
	for status, tries := range map[int]int{400: 1, 414: 1, 431: 1, 403: barredRounds, 404: barredRounds, 408: 20, 429: 20, 502: 20} {
		var asked atomic.Int32
		ctx, cancel := context.WithCancel(t.Context())
		c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if asked.Add(1) == 20 {
				cancel()
			}
			http.Error(w, "no", status)
		}))
		var end error
		for _, err := range c.Session("default", "s").Follow(ctx, "") {
			end = err
		}
		p, told := errors.AsType[*Problem](end)
		if int(asked.Load()) != tries || told != (tries < 20) || told && p.Status != status {
			t.Errorf("%d ended after %d tries with %v, want %d tries", status, asked.Load(), end, tries)
		}
		cancel()
	}
}

// The same where one of the nodes does not answer at all.
func TestFollowTellsRefusalsBesideSilence(t *testing.T) {
	t.Parallel()
	for _, status := range []int{431, 403} {
		c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", status) }))
		c.nodes = append(c.nodes, "http://"+porttest.Address(t))
		for _, err := range c.Session("default", "s").Follow(t.Context(), "") {
			if p, ok := errors.AsType[*Problem](err); !ok || p.Status != status {
				t.Errorf("%d: the changes ended with %v", status, err)
			}
		}
	}
}
