package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

// startOutbox runs o until the test ends.
func startOutbox(t *testing.T, o *Outbox, done func(Sent)) {
	var running sync.WaitGroup
	running.Go(func() {
		if err := o.Run(t.Context(), done); !errors.Is(err, context.Canceled) {
			t.Errorf("Run = %v", err)
		}
	})
	t.Cleanup(running.Wait)
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for begun := time.Now(); !holds(); time.Sleep(time.Millisecond) {
		if time.Since(begun) > time.Minute {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

func enqueue(t *testing.T, o *Outbox, s *Session, texts ...string) {
	t.Helper()
	for _, text := range texts {
		must(t, errorOf(o.Append(s, Draft{Role: "user", Text: text})))
	}
}

func expectDelivered(t *testing.T, o *Outbox, s *Session, want ...string) {
	t.Helper()
	eventually(t, "an empty outbox", func() bool { return o.Len() == 0 })
	var got []string
	for m, err := range s.Messages(t.Context()) {
		must(t, err)
		got = append(got, TextOf(m.Content))
	}
	if !slices.Equal(got, want) {
		t.Errorf("the session has %q, want %q", got, want)
	}
}

func expectRefused(t *testing.T, o *Outbox, want int) []Refusal {
	t.Helper()
	list, err := o.Refused()
	if err != nil || len(list) != want {
		t.Fatalf("%d refused messages, %v; want %d", len(list), err, want)
	}
	return list
}

func TestTroubleHoldsUpOnlyItsSessions(t *testing.T) {
	t.Parallel()
	for _, fault := range []string{"401 token_expired", "408 too_slow", "403", "404", "403 node_revoked", "503 history_away", "409 new_code", "lost"} {
		t.Run(fault, func(t *testing.T) {
			node := newFaulty(fake(&httpapitest.Service{}), fault)
			node.only = "/stuck"
			c, _ := dial(t, node)
			o := openOutbox(t, c, "")
			const stuck = maxSending + maxRetrying
			for i := range stuck {
				enqueue(t, o, c.Session("default", fmt.Sprint("stuck", i)), "1", "2")
			}
			startOutbox(t, o, nil)
			eventually(t, "the reasons", func() bool { return len(o.Blocked()) == stuck })
			enqueue(t, o, c.Session("default", "other"), "hello")
			eventually(t, "the other session", func() bool { return o.Len() == 2*stuck })
			node.fault.Store("")
			expectDelivered(t, o, c.Session("default", "stuck0"), "1", "2")
			eventually(t, "no reasons", func() bool { return len(o.Blocked()) == 0 })
		})
	}
}

func TestOutboxOutlastsFailingCallbacks(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	var asked atomic.Int32
	c.Token = func(context.Context) (string, error) {
		switch asked.Add(1) {
		case 1:
			panic("no token")
		case 2:
			return "", &Problem{Status: http.StatusForbidden, Code: "scope_missing"}
		}
		return "token", nil
	}
	o, s := openOutbox(t, c, ""), c.Session("default", "s")
	enqueue(t, o, s, "1", "2")
	startOutbox(t, o, func(Sent) { panic("a bug") })
	expectDelivered(t, o, s, "1", "2")
}

func TestWorkersShareADirectory(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	dir, s := t.TempDir(), c.Session("default", "s")
	released := `{"number":9,"space":"default","session":"s","draft":{"id":"m","role":"user","content":"old"}}`
	must(t, os.WriteFile(filepath.Join(dir, "9.json"), []byte(checksum([]byte(released))+released), 0o600))
	must(t, os.Mkdir(filepath.Join(dir, "lost+found"), 0o700))
	workers := []*Outbox{openOutbox(t, c, dir), openOutbox(t, c, dir), openOutbox(t, c, dir)}
	var told atomic.Int32
	for _, o := range workers[:2] { // the third never sends
		startOutbox(t, o, func(Sent) { told.Add(1) })
	}
	want := []string{"old"}
	for i := range 30 {
		want = append(want, strconv.Itoa(i))
		enqueue(t, workers[i%3], s, strconv.Itoa(i))
	}
	expectDelivered(t, workers[2], s, want...)
	if int(told.Load()) != len(want) {
		t.Errorf("%d deliveries of %d messages", told.Load(), len(want))
	}
}

func TestOutboxSendsWhatItTook(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	o, s, content := openOutbox(t, c, ""), opened(t, c), []byte(`"Ann"`)
	must(t, errorOf(o.Append(s, Draft{Role: "user", Content: content})))
	copy(content, `"Bob"`)
	if _, err := o.Append(s, Draft{ID: "a\nb", Role: "user"}); err == nil {
		t.Error("the outbox took an id that cannot be sent")
	}
	startOutbox(t, o, nil)
	expectDelivered(t, o, s, "Ann")
}

func TestClearingKeepsItsPlace(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	o, s := openOutbox(t, c, ""), opened(t, c)
	enqueue(t, o, s, "before")
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := s.Replace(ctx, nil); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Replace before the outbox runs: %v, want it to wait", err)
	}
	must(t, o.Clear(s))
	enqueue(t, o, s, "after")
	startOutbox(t, o, nil)
	expectDelivered(t, o, s, "after")
	enqueue(t, o, s, "1", "2", "3")
	must(t, c.Do(t.Context(), Call{Method: http.MethodPost, Path: s.path("/clear")}, nil))
	expectDelivered(t, o, s)
}

func TestRefusedCopiesAreBounded(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, newFaulty(nil, "413"))
	o, s := openOutbox(t, c, ""), c.Session("default", "s")
	for i := range maxRefused + 1 {
		must(t, errorOf(o.Append(s, Draft{Role: "user", Text: strconv.Itoa(i), More: []byte(`{"a":1}`)})))
	}
	runOutbox(t, o, maxRefused+1)
	oldest := expectRefused(t, o, maxRefused)[0]
	if TextOf(oldest.Draft.Content) != "1" || string(oldest.Draft.More) != `{"a":1}` || !IsCode(oldest.Err, notCauseway) {
		t.Errorf("the oldest copy is %+v", oldest)
	}
	must(t, o.Discard(oldest))
	expectRefused(t, o, maxRefused-1)
	must(t, o.boundRefused(&letter{Draft: make([]byte, maxRefusedBytes)}))
	expectRefused(t, o, 0)
}

func TestNoCopyOfAnErasedSession(t *testing.T) {
	t.Parallel()
	node := newFaulty(nil, "")
	c, _ := dial(t, node)
	dir, s := t.TempDir(), c.Session("default", "s")
	o := openOutbox(t, c, dir)
	for _, erase := range []func(){
		func() { must(t, c.Do(t.Context(), Call{Method: http.MethodDelete, Path: s.path("")}, nil)) },
		func() { must(t, errorOf(c.EraseLabel(t.Context(), "default", "user=ann"))) },
		func() {
			node.fault.Store("410 session_erased")
			enqueue(t, o, s, "late")
			runOutbox(t, o, 1)
		},
	} {
		node.fault.Store("409 session_ended")
		must(t, errorOf(o.AppendWithLabels(s, Draft{Role: "user", Text: "private"}, map[string]string{"user": "ann"})))
		runOutbox(t, o, 1)
		node.fault.Store("ok")
		must(t, c.Do(t.Context(), Call{Method: http.MethodDelete, Path: s.path("?dry_run=true")}, nil))
		must(t, errorOf(c.EraseLabel(t.Context(), "default", "user=bob")))
		expectRefused(t, openOutbox(t, c, dir), 1)
		erase()
		expectRefused(t, o, 0)
	}
}

func TestMissingLabelsAreAdded(t *testing.T) {
	t.Parallel()
	type labels = map[string]string
	node := newFaulty(fake(&httpapitest.Service{}), "")
	node.only = "/labels"
	c, _ := dial(t, node)
	o, s := openOutbox(t, c, ""), c.Session("default", "s")
	ended, end := context.WithCancel(t.Context())
	end()
	if _, err := s.Open(ended, Opening{Labels: labels{"user": "ann"}}); err == nil {
		t.Fatal("Open succeeded after its context had ended")
	}
	enqueue(t, o, s, "1")
	must(t, errorOf(o.AppendWithLabels(s, Draft{Role: "user", Text: "2"}, labels{"user": "bob", "shop": "1"})))
	runOutbox(t, o, 2)
	must(t, errorOf(s.Open(t.Context(), Opening{Labels: labels{"shop": "2", "desk": "3"}})))
	node.fault.Store("403 scope_missing")
	d, err := s.Open(t.Context(), Opening{Labels: labels{"not": "allowed"}})
	if want := (labels{"user": "ann", "shop": "1", "desk": "3"}); err != nil || !maps.Equal(d.Labels, want) {
		t.Errorf("labels %v, %v; want %v", d.Labels, err, want)
	}
}

// If the call that adds labels is refused, the labels stay as they are, and nothing fails.
func TestRemovedLabelStaysRemoved(t *testing.T) {
	t.Parallel()
	type labels = map[string]string
	for fault, want := range map[string]labels{
		"": {"user": "ann", "shop": "1"}, "413 too_large": {"user": "ann"},
	} {
		node := newFaulty(fake(&httpapitest.Service{}), "")
		node.only = "/labels"
		c, _ := dial(t, node)
		o, s := openOutbox(t, c, ""), c.Session("default", "s")
		must(t, errorOf(s.Open(t.Context(), Opening{Labels: labels{"guest": "yes"}})))
		must(t, errorOf(s.Label(t.Context(), labels{"user": "ann"}, "guest")))
		node.fault.Store(fault)
		must(t, errorOf(s.Open(t.Context(), Opening{Labels: labels{"guest": "yes", "shop": "1"}})))
		enqueue(t, o, s, "1")
		must(t, runOutbox(t, o, 1)[0].Err)
		if d, err := s.Document(t.Context()); err != nil || !maps.Equal(d.Labels, want) {
			t.Errorf("%q: labels %v, %v; want %v", fault, d.Labels, err, want)
		}
	}
}

// The session exists, and gets her label only from the outbox.
func TestErasureCoversAQueuedLabel(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	o, s, ann := openOutbox(t, c, ""), opened(t, c), map[string]string{"user": "ann"}
	must(t, errorOf(o.AppendWithLabels(s, Draft{Role: "user", Text: "before"}, ann)))
	o.opened = o.opened.Add(-time.Hour) // so the letter is an hour old
	must(t, errorOf(c.EraseLabel(t.Context(), "default", "user=ann")))
	if sent := runOutbox(t, o, 1); !IsCode(sent[0].Err, "session_erased") {
		t.Errorf("her queued message gets %v", sent[0].Err)
	}
	expectDelivered(t, o, s)
}

func TestAnotherProgramsErasureDropsCopies(t *testing.T) {
	t.Parallel()
	svc := &httpapitest.Service{}
	node := newFaulty(fake(svc), "413")
	c, _ := dial(t, node)
	other, _ := dial(t, fake(svc))
	o := openOutbox(t, c, "")
	for _, name := range []string{"kept", "reopened", "unopened"} {
		must(t, errorOf(o.AppendWithLabels(c.Session("default", name), Draft{Role: "user", Text: name}, map[string]string{"user": name})))
	}
	runOutbox(t, o, 3)
	o.opened = o.opened.Add(-time.Hour) // so the letters are an hour old
	kept, reopened := other.Session("default", "kept"), other.Session("default", "reopened")
	must(t, errorOf(kept.Open(t.Context(), Opening{})))
	must(t, errorOf(reopened.Open(t.Context(), Opening{})))
	must(t, other.Do(t.Context(), Call{Method: http.MethodDelete, Path: reopened.path("")}, nil))
	must(t, errorOf(reopened.Open(t.Context(), Opening{})))
	must(t, errorOf(other.EraseLabel(t.Context(), "default", "user=unopened")))
	node.fault.Store("")
	letters, err := o.refusedLetters()
	must(t, err)
	for _, l := range letters {
		if l.Session != "kept" {
			continue
		}
		if err := o.askAbout(t.Context(), l); !IsCode(err, "version_moved") {
			t.Errorf("the question about a copy that no erasure covers gets %v", err)
		}
	}
	startOutbox(t, o, nil)
	eventually(t, "two copies to go", func() bool { list, _ := o.Refused(); return len(list) <= 1 })
	if left := expectRefused(t, o, 1)[0]; left.Session != "kept" {
		t.Errorf("the copy for %s is left", left.Session)
	}
	if d, err := kept.Document(t.Context()); err != nil || len(d.Labels) > 0 {
		t.Errorf("the question has written the labels %v, %v", d.Labels, err)
	}
}
