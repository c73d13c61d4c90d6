package client

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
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

// Only a node that needs the age in Content-Type gets it there, and only if no firewall refuses that.
func TestAgeReachesEachKindOfNode(t *testing.T) {
	t.Parallel()
	const older, present = `{"node": "n"}`, `{"node": "n", "age_header": true}`
	for name, test := range map[string]struct {
		identity         string
		firewall, inType bool
		asked            int32
	}{
		"present node":          {identity: present, asked: 1},
		"older node":            {identity: older, inType: true, asked: 2},
		"older node, firewall":  {identity: older, firewall: true, asked: 2},
		"a proxy hides the way": {identity: "<h1>Welcome</h1>", asked: 2},
	} {
		var asked atomic.Int32
		node := fake(&httpapitest.Service{})
		c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			inType := strings.Contains(r.Header.Get("Content-Type"), "age=")
			if r.URL.Path != "/v1/identity" {
				if inType != test.inType || r.Header.Get(parse.HeaderAge) == "" {
					t.Errorf("%s: a write has the headers %v", name, r.Header)
				}
				node.ServeHTTP(w, r)
				return
			}
			asked.Add(1)
			if inType && test.firewall {
				w.WriteHeader(http.StatusForbidden)
			} else if _, err := io.WriteString(w, test.identity); err != nil {
				t.Error(err)
			}
		}))
		c.ageForms.Clear()
		for range 2 {
			made := time.Now().Add(-time.Second)
			must(t, c.Do(t.Context(), Call{Method: http.MethodPost, Path: Path("default", "", "/sessions"), Body: []byte("{}"), age: age{made, made}}, nil))
		}
		if got := asked.Load(); got != test.asked {
			t.Errorf("%s: two writes ask for the identity %d times, want %d", name, got, test.asked)
		}
	}
}
