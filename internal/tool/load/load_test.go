package load

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// keeper is a server that keeps messages, but for each tenth, as it is told.
type keeper struct {
	tenth func(kept []string, text string) []string

	mu   sync.Mutex
	kept map[string][]string // by path
	slow time.Duration
}

func (k *keeper) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	time.Sleep(k.slow)
	k.mu.Lock()
	defer k.mu.Unlock()
	answer := any(struct{}{})
	switch {
	case r.Method == http.MethodGet:
		var page struct {
			Messages []map[string]string `json:"messages"`
		}
		for _, text := range k.kept[r.URL.Path] {
			page.Messages = append(page.Messages, map[string]string{"content": text})
		}
		answer = page
	case strings.HasSuffix(r.URL.Path, "/messages"):
		var m struct{ Content string }
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if kept := k.kept[r.URL.Path]; strings.HasPrefix(m.Content, "10 ") && k.tenth != nil {
			k.kept[r.URL.Path] = k.tenth(kept, m.Content)
		} else {
			k.kept[r.URL.Path] = append(kept, m.Content)
		}
	}
	text, err := json.Marshal(answer)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Length", fmt.Sprint(len(text)))
	_, _ = w.Write(text) // the client tells
}

// pipes is a listener whose connections are in memory, so that the time of testing/synctest passes while they wait.
type pipes chan net.Conn

func (p pipes) Accept() (net.Conn, error) {
	conn, open := <-p
	if !open {
		return nil, net.ErrClosed
	}
	return conn, nil
}

func (p pipes) Close() error {
	close(p)
	return nil
}

func (p pipes) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }

func (p pipes) dial() net.Conn {
	client, server := net.Pipe()
	p <- server
	return client
}

// serve returns a node at which the keeper answers until the test ends.
func serve(t *testing.T, k *keeper) []Node {
	k.kept = make(map[string][]string)
	p := make(pipes)
	s := &http.Server{Handler: k}
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(p) }()
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
		if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
			t.Errorf("the keeper ended with %v", err)
		}
	})
	return []Node{{Over: HTTP, Host: "keeper", dial: p.dial}}
}

func run(t *testing.T, k *keeper, cfg Config) *Report {
	t.Helper()
	cfg.Nodes = serve(t, k)
	cfg.Space, cfg.Appends, cfg.Progress = "default", true, func(string) {}
	r, err := Run(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestTwiceIsNoticed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		k := &keeper{tenth: func(kept []string, text string) []string { return append(kept, text, text) }}
		r := run(t, k, Config{Clients: 3, Rates: []float64{300}, Span: time.Second})
		if r.Twice != 3 || r.Lost != 0 || r.Messages < 30 {
			t.Errorf("%d messages, %d lost, %d twice; want 1 twice of each of 3 clients", r.Messages, r.Lost, r.Twice)
		}
	})
}

func TestLostIsNoticed(t *testing.T) {
	t.Parallel()
	talk := &talk{session: "s", said: 4, unsure: map[int]bool{3: true}}
	lost, twice, err := talk.settled(t.Context(), time.Now(), func(times []int) error {
		times[1] = 1 // 2 is gone; nobody knows of 3
		times[4] = 1
		return nil
	})
	if lost != 1 || twice != 0 || err != nil {
		t.Errorf("%d lost, %d twice, %v; want 1 lost", lost, twice, err)
	}
}

// A server that takes its time keeps people waiting who have not even spoken yet: that counts.
func TestWaitingCounts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := run(t, &keeper{slow: 20 * time.Millisecond}, Config{Clients: 1, Rates: []float64{200}, Span: time.Second})
		if s := r.Steps[0]; s.Turn.P50 < 300 || s.Done > 60 {
			t.Errorf("%.0f turns/s of 200 with p50 %.0f ms; want at most 50, and about 500 ms of waiting", s.Done, s.Turn.P50)
		}
	})
}

func TestTurnLongerThanTheMeasurement(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := run(t, &keeper{slow: 1300 * time.Millisecond}, Config{Clients: 1, Rates: []float64{0}, Span: time.Second})
		if s := r.Steps[0]; s.Turn.P50 < 1300 {
			t.Errorf("p50 %.0f ms, want the 1,300 ms of the only turn", s.Turn.P50)
		}
	})
}

func TestBend(t *testing.T) {
	t.Parallel()
	step := func(asked, done, p99 float64) Step { return Step{Asked: asked, Done: done, Turn: Times{P99: p99}} }
	for _, c := range []struct {
		steps []Step
		want  float64
	}{
		{[]Step{step(0, 900, 90), step(100, 100, 5), step(500, 499, 7)}, 0},
		{[]Step{step(0, 900, 90), step(100, 100, 5), step(500, 499, 7), step(900, 890, 30)}, 500},
		{[]Step{step(100, 100, 5), step(500, 400, 7)}, 100},
		{[]Step{step(100, 100, 5), step(300, 300, 60), step(500, 500, 7)}, 0},
		{[]Step{step(100, 100, 5), step(300, 200, 6), step(500, 500, 7), step(900, 500, 900)}, 100},
		{[]Step{step(100, 100, 5), step(300, 300, 6), step(500, 500, 200), step(700, 700, 400), step(900, 880, 5000)}, 300},
		{[]Step{step(100, 100, 5), step(300, 300, 6), step(500, 500, 7), step(900, 500, 7)}, 500}, // quick refusals
		{[]Step{step(149, 148, 9), step(371, 372, 60), step(743, 743, 24), step(1040, 1040, 55), step(1188, 1188, 217),
			step(1337, 1148, 377), step(1486, 1144, 559)}, 1040}, // measured; a pause of the machine in the second step
	} {
		if got := bend(c.steps); got != c.want {
			t.Errorf("bend(%v) = %v, want %v", c.steps, got, c.want)
		}
	}
}

func TestPage(t *testing.T) {
	t.Parallel()
	r := &Report{Nodes: []string{"http://<b>"}, Clients: 1, Messages: 1, Steps: []Step{{Asked: 5, Done: 5, Turn: Times{1, 2, 3, 4}}}}
	var b bytes.Buffer
	if err := r.Page(&b); err != nil || strings.Contains(b.String(), "<b>") || strings.Contains(b.String(), "NaN") {
		t.Errorf("Page = %v: %s", err, b.String())
	}
	for _, want := range []string{
		"1 client at http://&lt;b&gt;.", `<polyline class="curve" points="752.0,340.0">`,
		"<td>5/s</td><td>1.0 ms</td><td>2.0 ms</td><td>3.0 ms</td><td>4.0 ms</td><td>0</td><td>0</td></tr>",
	} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("the page lacks %s: %s", want, b.String())
		}
	}
}

// A follower whose connection ended does not know what it missed. One that still listens does.
func TestFollowerJudges(t *testing.T) {
	t.Parallel()
	w := &worker{cfg: &Config{}}
	follower := &ear{ended: make(chan struct{})}
	said := &talk{session: "s", said: 1, ear: follower}
	if lost, _, err := w.look(t.Context(), said, time.Now()); lost != 1 || err != nil {
		t.Errorf("%d lost, %v; want 1 that the follower did not hear", lost, err)
	}
	close(follower.ended)
	if lost, _, err := w.look(t.Context(), said, time.Now()); lost != 0 || err != nil {
		t.Errorf("%d lost, %v; want none after the connection ended", lost, err)
	}
}

// A follower goes on hearing between two steps. The race detector judges.
func TestFollowerHearsBetweenSteps(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		cfg := &Config{Nodes: serve(t, &keeper{}), Appends: true, Span: time.Second, Progress: func(string) {}}
		w := &worker{cfg: cfg}
		t.Cleanup(w.hangUp)
		var follower sync.WaitGroup
		follower.Go(func() { w.hears(time.Hour) })
		defer follower.Wait()
		if step, err := measure(t.Context(), cfg, []*worker{w}, 20); err != nil || step.Failed != 0 {
			t.Errorf("measure = %+v, %v", step, err)
		}
	})
}
