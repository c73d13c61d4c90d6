package client

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
	"github.com/causeway-sync/causeway/internal/api/httpapi/parse"
)

func TestAgeOfLetters(t *testing.T) {
	t.Parallel()
	o := openOutbox(t, nil, "")
	o.opened = time.UnixMilli(earliestDate).Add(time.Hour)
	now := o.opened.Add(time.Minute)
	other := postmark{Date: now.UnixMilli() - 5000}
	for name, test := range map[string]struct {
		letter letter
		want   string
	}{
		"clock jumped ahead": {letter{Taken: postmark{earliestDate, o.id, 59 * time.Second}}, "1000; tried=1000"},
		"another worker":     {letter{Taken: other}, "5000; tried=5000"},
		"behind a clearing":  {letter{Taken: other, BehindClear: true}, "5000; tried=0"},
		"clock jumped back":  {letter{Taken: postmark{Date: now.UnixMilli() + 5000}}, ""},
		"clock was not set":  {letter{Taken: postmark{Date: 5000}}, ""},
		"earlier release":    {letter{}, ""},
	} {
		if got := o.ageOf(&test.letter, now).header(now); got != test.want {
			t.Errorf("%s: %q, want %q", name, got, test.want)
		}
	}
}

// The opening that an outbox makes is as old as its letter, and a letter behind a clearing is no retry.
func TestOutboxStatesAge(t *testing.T) {
	t.Parallel()
	node := fake(&httpapitest.Service{})
	c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		waited, err := parse.Waited(r)
		behind := r.Header.Get(parse.HeaderKey) == messageKey("behind")
		if err != nil || waited.Age < time.Hour || (waited.Tried < time.Hour) != behind {
			t.Errorf("%s has waited %+v, %v", r.URL, waited, err)
		}
		node.ServeHTTP(w, r)
	}))
	o, s := openOutbox(t, c, ""), c.Session("default", "new")
	if err := o.Clear(s); err != nil {
		t.Fatal(err)
	}
	if _, err := o.Append(s, Draft{ID: "behind", Role: "user", Text: "hello"}); err != nil {
		t.Fatal(err)
	}
	o.opened = o.opened.Add(-time.Hour)
	for _, sent := range runOutbox(t, o, 2) {
		if sent.Err != nil {
			t.Error(sent.Err)
		}
	}
}

// A write states its age in a header, which firewalls let through. If a node would ignore the age, the write fails.
func TestAgeIsNeverIgnored(t *testing.T) {
	t.Parallel()
	for _, readsAge := range []bool{true, false} {
		node := fake(&httpapitest.Service{})
		c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get(parse.HeaderAge) == "" || r.Header.Get("Content-Type") != "application/json" {
				t.Errorf("the write has the headers %v", r.Header)
			}
			if !readsAge && r.Header.Get("Accept") == agedAnswer {
				answerAs(w, "406 not_acceptable")
				return
			}
			node.ServeHTTP(w, r)
		}))
		made := time.Now().Add(-time.Second)
		err := c.Do(t.Context(), Call{Method: http.MethodPost, Path: Path("default", "", "/sessions"), Body: []byte("{}"), age: age{made: made, tried: made}}, nil)
		if readsAge && err != nil || !readsAge && !IsCode(err, "not_acceptable") {
			t.Errorf("the node reads ages: %v; the write gives %v", readsAge, err)
		}
	}
}

// A letter names the version that was known when it was made, unless an opening is unanswered.
func TestLetterNamesItsSession(t *testing.T) {
	t.Parallel()
	c, _ := dial(t, fake(&httpapitest.Service{}))
	o, s := openOutbox(t, c, ""), c.Session("default", "s")
	say := func() {
		if _, err := o.Append(s, Draft{Role: "user", Text: "hello"}); err != nil {
			t.Fatal(err)
		}
	}
	say()
	s.seen().note("node", http.Header{headerVersion: {"v1"}})
	say()
	offline, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Open(offline, Opening{}); err == nil {
		t.Fatal("the opening was answered")
	}
	say()
	s.seen().note("node", http.Header{headerVersion: {"v2"}})
	say()
	first, _, _ := o.queues.span(s.path(""))
	for i, want := range []string{"", "v1", "", "v2"} {
		l, err := readLetter(o.storage, "", first+uint64(i))
		if err != nil {
			t.Fatal(err)
		}
		header := o.ageOf(l, time.Now()).header(time.Now().Add(time.Second))
		if _, got, _ := strings.Cut(header, "; version="); got != want {
			t.Errorf("letter %d states %q, want the version %q", i, header, want)
		}
	}
}
