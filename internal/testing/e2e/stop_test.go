package e2e

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// stopPair is two edges without a core, so that a version of one never comes to the other.
type stopPair struct {
	t            *testing.T
	stops, stays *e2etest.Process
	sessions     int
}

func newStopPair(t *testing.T) *stopPair {
	edge := func(name string) *e2etest.Process {
		p := e2etest.NewProcess(t, e2etest.NodeConfig{Role: "edge", Node: name, Data: t.TempDir(), API: porttest.Address(t)})
		p.Start()
		return p
	}
	return &stopPair{t: t, stops: edge("stops"), stays: edge("stays")}
}

// open opens a new session at both edges, and returns a version that the edge which stops lacks.
func (p *stopPair) open() (id, version string) {
	p.sessions++
	id = fmt.Sprintf("s-%d", p.sessions)
	e2etest.Call(p.t, "POST", p.stops.URL()+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	h := e2etest.Call(p.t, "POST", p.stays.URL()+e2etest.Sessions, map[string]any{"id": id}, 201, nil)
	return id, h.Get("Causeway-Version")
}

// stopDuring sends a write that waits for the version, and SIGTERM. Nothing shows from outside
// that a request waits, so the signal can be early (no answer) or late (the wait is over). Then
// the result is nil, and the test tries again.
func (p *stopPair) stopDuring(path string, header http.Header, body []byte, version string) (*http.Response, []byte) {
	var stopping sync.WaitGroup
	defer stopping.Wait()
	sent := make(chan struct{})
	isSent := sync.OnceFunc(func() { close(sent) })
	defer isSent()
	own := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	stopping.Go(func() {
		<-sent
		resp, err := own.Get(p.stops.URL() + "/healthz") // behind the write in the queue of connections
		if err == nil {
			err = resp.Body.Close()
		}
		if stop := p.stops.Terminate(); err != nil || stop != nil {
			p.t.Errorf("health: %v; stop: %v", err, stop)
		}
	})
	ctx := httptrace.WithClientTrace(p.t.Context(), &httptrace.ClientTrace{WroteRequest: func(httptrace.WroteRequestInfo) { isSent() }})
	r, err := http.NewRequestWithContext(ctx, "POST", p.stops.URL()+path, bytes.NewReader(body))
	if err != nil {
		p.t.Error(err)
		return nil, nil
	}
	r.Header = header.Clone()
	r.Header.Set("Causeway-Version", version)
	resp, err := own.Do(r)
	if err != nil {
		p.t.Logf("the signal came before the write: %v", err)
		return nil, nil
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		p.t.Errorf("answer %d is broken off: %v", resp.StatusCode, err)
	}
	if resp.StatusCode == 201 && resp.Header.Get("Causeway-Behind") == "true" {
		p.t.Log("the signal came after the wait")
		return nil, nil
	}
	return resp, text
}

// refused checks the answer of the edge that stopped, and that the edge has stored nothing.
func (p *stopPair) refused(id string, resp *http.Response, text []byte) {
	p.t.Helper()
	if resp.StatusCode != 503 || resp.Header.Get("Retry-After") == "" || !bytes.Contains(text, []byte(`"code":"unavailable"`)) {
		p.t.Errorf("answer %d %q with Retry-After %q, want 503 unavailable and a time", resp.StatusCode, text, resp.Header.Get("Retry-After"))
	}
	if stored := e2etest.Messages(p.t, p.stops.URL(), "default", id); len(stored) != 0 {
		p.t.Errorf("the edge that refused has %v", e2etest.Texts(stored))
	}
}

// TestStoppingNodeRefusesWaitingWrite: a write that waits for its Causeway-Version when SIGTERM
// comes gets 503, and is not stored.
//
//test:system runs nodes as processes
func TestStoppingNodeRefusesWaitingWrite(t *testing.T) {
	t.Parallel()
	p := newStopPair(t)
	e2etest.Await(t, "a signal while the write waits", func() bool {
		id, version := p.open()
		resp, text := p.stopDuring(e2etest.Sessions+"/"+id+"/messages", http.Header{"Idempotency-Key": {"k"}},
			[]byte(`{"role":"user","content":"pay 100"}`), version)
		p.stops.Start()
		if resp != nil {
			p.refused(id, resp, text)
		}
		return resp != nil
	})
}

// TestStoppingNodeAcknowledgesStoredWrite: a write that is committed and waits for the core is told
// that it is stored here, and no more than that.
func TestStoppingNodeAcknowledgesStoredWrite(t *testing.T) {
	e2etest.Virtual(t, testStoppingNodeAcknowledgesStoredWrite)
}

func testStoppingNodeAcknowledgesStoredWrite(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	s := c.Sites[0]
	s.Run.End(t)
	s.Config.CoreTimeout = config.Duration(time.Minute)
	c.StartSite(s)
	e2etest.Call(t, "POST", s.URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	s.Cut(false)
	var (
		writing sync.WaitGroup
		status  int
		got     leveled
	)
	writing.Go(func() {
		status, _ = e2etest.Try(t, s.URL+e2etest.Sessions+"/s/messages", map[string]any{"role": "user", "content": "pay 100"},
			&got, "Causeway-Durability", "core")
	})
	stored := func() bool { return len(e2etest.Messages(t, s.URL, "default", "s")) == 1 }
	e2etest.Await(t, "the commit", stored)
	s.Run.End(t)
	writing.Wait()
	if status != 202 || got.Durability != "local" || !got.Degraded {
		t.Errorf("answer %d %+v, want 202, local and degraded", status, got)
	}
	if c.StartSite(s); !stored() {
		t.Error("the write is gone after the restart")
	}
}

// TestClientsLeaveAStoppingNode: each library makes the write at the next node, under the same key.
//
//test:system runs nodes as processes
func TestClientsLeaveAStoppingNode(t *testing.T) {
	t.Parallel()
	python := filepath.Join(need.Repository(t), "client/python/.venv/bin/python")
	for name, command := range map[string][]string{
		"go":           nil,
		"javascript":   {"node", "testdata/append.mjs"},
		"python":       {python, "testdata/append.py", "sync"},
		"python async": {python, "testdata/append.py", "async"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			write := func(id string, nodes ...string) error {
				c, err := client.New(nodes...)
				if err == nil {
					_, err = c.Session("default", id).Append(t.Context(), client.Draft{Role: "user", Text: "pay 100"})
				}
				return err
			}
			if command != nil {
				write = program(t, command)
			}
			p := newStopPair(t)
			e2etest.Await(t, "a signal while the write waits", func() bool { return p.leftBy(write) })
		})
	}
}

// program returns a function that has a program append a message.
func program(t *testing.T, command []string) func(id string, nodes ...string) error {
	if command[0] == "node" {
		need.Tool(t, "node")
	} else {
		need.Made(t, "client/python/.venv")
	}
	sources, err := filepath.Glob("../../../client/python/src/causeway_sync/*.py")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range append(sources, "../../../client/js/causeway.js", command[1]) {
		if _, err := os.Stat(file); err != nil { // also tells go test that the result depends on the file
			t.Fatal(err)
		}
	}
	return func(id string, nodes ...string) error {
		cmd := exec.CommandContext(t.Context(), command[0], slices.Concat(command[1:], []string{id}, nodes)...)
		cmd.Env = append(os.Environ(), "PYTHONPATH=../../../client/python/src")
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("%w\n%s", err, out)
		}
		return nil
	}
}

// leftBy has a client write while the first edge stops, and reports whether the signal came in
// time. A relay before that edge adds the version, so that the write of every library waits.
func (p *stopPair) leftBy(write func(id string, nodes ...string) error) bool {
	t := p.t
	id, version := p.open()
	var (
		once       sync.Once
		resp       *http.Response
		body, text []byte
		key        string
	)
	relay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		once.Do(func() {
			var err error
			if body, err = io.ReadAll(r.Body); err != nil {
				t.Error(err)
			}
			key = r.Header.Get("Idempotency-Key")
			resp, text = p.stopDuring(r.URL.Path, r.Header, body, version)
		})
		if resp == nil {
			panic(http.ErrAbortHandler)
		}
		maps.Copy(w.Header(), resp.Header)
		w.WriteHeader(resp.StatusCode)
		if _, err := w.Write(text); err != nil {
			t.Error(err)
		}
	}))
	err := write(id, relay.URL, p.stays.URL())
	relay.Close()
	if err != nil {
		t.Fatal(err)
	}
	p.stops.Start()
	if resp == nil {
		return false
	}
	p.refused(id, resp, text)
	again, err := http.NewRequestWithContext(t.Context(), "POST", p.stays.URL()+e2etest.Sessions+"/"+id+"/messages", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	again.Header.Set("Idempotency-Key", key)
	replay, err := http.DefaultClient.Do(again)
	if err != nil {
		t.Fatal(err)
	}
	defer replay.Body.Close()
	stored := e2etest.Texts(e2etest.Messages(t, p.stays.URL(), "default", id))
	if replay.Header.Get("Causeway-Replayed") != "true" || len(stored) != 1 || !strings.Contains(stored[0], "pay 100") {
		t.Errorf("the next edge has %v and answers %d %v to the key %q; want the message once, under that key",
			stored, replay.StatusCode, replay.Header, key)
	}
	return true
}
