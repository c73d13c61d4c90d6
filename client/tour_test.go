package client

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/api/httpapi/httpapitest"
)

// faulty is a node that gives the answer in fault, as for answerAs, unless that is empty.
type faulty struct {
	http.Handler
	only  string // a part of the paths that fail
	fault atomic.Value
	asked atomic.Int32
}

func newFaulty(node http.Handler, fault string) *faulty {
	f := &faulty{Handler: node}
	f.fault.Store(fault)
	return f
}

func (f *faulty) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	f.asked.Add(1)
	if fault := f.fault.Load().(string); fault != "" && strings.Contains(r.URL.Path, f.only) {
		answerAs(w, fault)
		return
	}
	f.Handler.ServeHTTP(w, r)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestReturnToTheFirstNode(t *testing.T) {
	t.Parallel()
	node := fake(&httpapitest.Service{})
	first := newFaulty(node, "502")
	c, _ := dial(t, first, node)
	s := opened(t, c)
	c.Tries = 1
	for _, step := range []struct {
		fault     string
		asked, at int32
	}{{"502", 1, 1}, {"", 3, 0}} {
		first.fault.Store(step.fault)
		first.asked.Store(0)
		c.leftAt.Store(new(time.Now().Add(-returnAfter)))
		for range 3 {
			must(t, errorOf(s.Document(t.Context())))
		}
		if first.asked.Load() != step.asked || c.at.Load() != step.at {
			t.Errorf("the first node was asked %d times, and node %d is used; want %+v", first.asked.Load(), c.at.Load(), step)
		}
	}
}

func TestNewSessionValueSendsTheVersionAndCanWorkOffline(t *testing.T) {
	t.Parallel()
	first, spare := newFaulty(fake(&httpapitest.Service{}), ""), fake(&httpapitest.Service{})
	var waits atomic.Int32
	c, _ := dial(t, first, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get(headerVersion) == "" {
			spare.ServeHTTP(w, r)
			return
		}
		waits.Add(1)
		w.Header().Set(headerBehind, "true")
		answerAs(w, "503 session_away")
	}))
	old := opened(t, c)
	first.fault.Store("502")
	if _, err := c.Session("default", "s").History(t.Context(), 0); !IsCode(err, "session_not_found") || waits.Load() != 1 {
		t.Errorf("a new value: %v after %d waits, want session_not_found after one", err, waits.Load())
	}
	c.Tries = 1
	if _, err := old.Document(t.Context()); !IsCode(err, "session_away") {
		t.Errorf("the value that has seen the session: %v, want session_away", err)
	}
	c.Tries = 0
	must(t, errorOf(opened(t, c).Append(t.Context(), Draft{Role: "user", Text: "offline"})))
}

// dialPipes is dial for a test with a fake clock.
func dialPipes(t *testing.T, first, second func(net.Conn, *http.Request)) *Client {
	c, err := New("http://127.0.0.1:1", "http://127.0.0.1:2")
	must(t, err)
	c.http.Transport = &http.Transport{DisableKeepAlives: true, DialContext: func(_ context.Context, _, address string) (net.Conn, error) {
		near, far := net.Pipe()
		node := second
		if strings.HasSuffix(address, ":1") {
			node = first
		}
		go func() {
			defer far.Close()
			if r, err := http.ReadRequest(bufio.NewReader(far)); err == nil {
				node(far, r)
				_, _ = io.Copy(io.Discard, far)
			}
		}()
		return near, nil
	}}
	return c
}

const answerHead = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"

func TestStalledAttemptLeavesTimeForTheNext(t *testing.T) {
	t.Parallel()
	healthy := func(conn net.Conn, _ *http.Request) { fmt.Fprintf(conn, answerHead+"{}", 2) }
	for stalls, first := range map[string]func(net.Conn, *http.Request){
		"token":   healthy,
		"headers": func(net.Conn, *http.Request) {},
		"body":    func(conn net.Conn, _ *http.Request) { fmt.Fprintf(conn, answerHead+"{", 2) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := dialPipes(t, first, healthy)
			var asked atomic.Bool
			c.Token = func(context.Context) (string, error) {
				if !asked.Swap(true) && stalls == "token" {
					<-t.Context().Done()
				}
				return "token", nil
			}
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
			defer cancel()
			if _, err := c.Session("default", "s").Document(ctx); err != nil {
				t.Errorf("a stall in the %s: %v", stalls, err)
			}
		})
	}
}

func TestSlowAttemptGoesOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := dialPipes(t, func(conn net.Conn, r *http.Request) {
			for errorOf(io.CopyN(io.Discard, r.Body, 8<<10)) == nil {
				time.Sleep(time.Second)
			}
			fmt.Fprintf(conn, answerHead+"{}", 2+100<<10)
			for range 100 {
				time.Sleep(time.Second)
				fmt.Fprint(conn, strings.Repeat(" ", 1<<10))
			}
		}, nil)
		c.Tries = 1
		must(t, errorOf(c.Session("default", "s").Append(t.Context(), Draft{Role: "user", Text: strings.Repeat("x", 1<<20)})))
	})
}

func TestFollowAndServeWaitUnlessTheTokenIsFixed(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "token")
	must(t, os.WriteFile(path, []byte("old"), 0o600))
	for want, token := range map[string]func(context.Context) (string, error){
		"scope_missing": TokenFile(path),
		"token_expired": func(context.Context) (string, error) { return "old", nil },
	} {
		var asked atomic.Int32
		c, _ := dial(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if asked.Add(1) < 10*fixedTokenPauses {
				answerAs(w, "401 token_expired")
			} else {
				answerAs(w, "403 scope_missing")
			}
		}))
		c.Token = token
		served := c.Serve(t.Context(), "default", ServeOptions{}, func(context.Context, *Turn) error { return nil })
		asked.Store(0)
		var followed error
		for _, err := range c.Follow(t.Context(), "default", "") {
			followed = err
		}
		if !IsCode(served, want) || !IsCode(followed, want) {
			t.Errorf("Serve = %v, Follow = %v; want %s", served, followed, want)
		}
	}
}

func TestUnauthorizedConcernsOneNode(t *testing.T) {
	t.Parallel()
	for _, a := range []attempt{
		{Name: "the first node restarts", Nodes: [][]string{{"502", "ok"}, {"401 token_invalid"}}, Calls: 2, Asked: []int{0, 1, 0, 0}},
		{Name: "all nodes", Nodes: [][]string{{"401 token_expired"}, {"401 token_invalid"}}, Asked: []int{0, 1}, Code: "token_expired"},
		{Name: "no session", Nodes: [][]string{{"404 session_not_found"}, {"401 token_invalid"}}, Asked: []int{0, 1}, Code: "session_not_found"},
	} {
		t.Run(a.Name, a.run)
	}
}
