package e2etest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// SharedSession is the session in which all writers write.
const SharedSession = "shared"

const (
	writersPerRun  = 16
	requestTimeout = 10 * time.Second // of one try; the writer then tries again
	// maxThinking is the longest pause of a writer between two messages.
	maxThinking = 100 * time.Millisecond
	// slowPauses is the number of such pauses after a burst has ended: about a second in all.
	slowPauses = 20
)

// Tally counts what was acknowledged, and wakes who waits for more.
type Tally struct {
	mu      sync.Mutex // guards what follows
	counts  map[string]int
	last    map[string]time.Time
	gaps    map[string]time.Duration // the longest without one, since they were taken
	changed chan struct{}            // closed and replaced when a count grows
}

func newTally() *Tally {
	return &Tally{counts: map[string]int{}, last: map[string]time.Time{}, gaps: map[string]time.Duration{},
		changed: make(chan struct{})}
}

func (c *Tally) add(names ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	for _, n := range names {
		if last, ok := c.last[n]; ok {
			c.gaps[n] = max(c.gaps[n], now.Sub(last))
		}
		c.last[n] = now
		c.counts[n]++
	}
	close(c.changed)
	c.changed = make(chan struct{})
}

// Await waits until the named count has grown by n.
func (c *Tally) Await(t testing.TB, name string, n int) {
	t.Helper()
	timeout := time.NewTimer(Timeout)
	defer timeout.Stop()
	from := -1
	for {
		c.mu.Lock()
		now, changed := c.counts[name], c.changed
		c.mu.Unlock()
		if from < 0 {
			from = now
		}
		if now >= from+n {
			return
		}
		select {
		case <-changed:
		case <-timeout.C:
			t.Fatalf("%d of %d further acknowledgements of kind %q within %v", now-from, n, name, Timeout)
		}
	}
}

// Total gives a count.
func (c *Tally) Total(name string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts[name]
}

// saidMessage is a message that a node acknowledged.
type saidMessage struct{ session, id, content string }

// writer posts one message after the other, each until it is acknowledged.
type writer struct {
	name   string
	node   *Process
	level  string // of durability that it asks for
	rng    *rand.Rand
	client *http.Client
	tally  *Tally
	burst  *atomic.Int64
	said   []saidMessage // read when the writer has ended
	err    error         // what no retry can mend
}

// Chaos is a set of writers at work.
type Chaos struct {
	t       testing.TB
	writers []*writer
	Tally   *Tally
	stop    context.CancelFunc
	running sync.WaitGroup
	burst   atomic.Int64 // messages that may still be written at full pace
}

// StartChaos sets sixteen writers to work at the given nodes, in turns; every
// fourth of them asks for the quorum of the core. The shared session must be
// open at all of the nodes.
func StartChaos(t testing.TB, seed uint64, nodes ...*Process) *Chaos {
	ctx, stop := context.WithCancel(context.Background())
	c := &Chaos{t: t, Tally: newTally(), stop: stop}
	c.Burst(math.MaxInt64)
	for i := range writersPerRun {
		w := &writer{
			name: fmt.Sprintf("w%d", i), node: nodes[i%len(nodes)], level: "local", tally: c.Tally, burst: &c.burst,
			rng:    rand.New(rand.NewPCG(seed, uint64(i))),
			client: &http.Client{Timeout: requestTimeout, Transport: &http.Transport{MaxIdleConnsPerHost: 1}},
		}
		if i/len(nodes)%4 == 0 {
			w.level = "core"
		}
		c.writers = append(c.writers, w)
		c.running.Go(func() { w.run(ctx) })
	}
	t.Cleanup(c.abandon)
	return c
}

// Burst lets the writers send so many more messages at full pace. Then each writer sends about one message a second,
// so that a slow election or restart builds up no backlog that slows the recovery further.
func (c *Chaos) Burst(messages int64) { c.burst.Store(messages) }

// abandon stops the writers of a test that failed.
func (c *Chaos) abandon() {
	c.stop()
	for _, w := range c.writers {
		w.client.CloseIdleConnections()
	}
}

// Finish lets each writer bring its present message to an end. All nodes must
// run, or the writers would try for ever.
func (c *Chaos) Finish() {
	c.t.Helper()
	c.stop()
	ended := make(chan struct{})
	go func() { c.running.Wait(); close(ended) }()
	select {
	case <-ended:
	case <-time.After(Timeout):
		c.t.Fatalf("writers did not finish within %v", Timeout)
	}
	for _, w := range c.writers {
		if w.err != nil {
			c.t.Errorf("writer %s: %v", w.name, w.err)
		}
	}
}

func (w *writer) run(ctx context.Context) {
	if w.err = w.open(); w.err != nil {
		return
	}
	for n := 0; ctx.Err() == nil && w.err == nil; n++ {
		session := w.name
		if n%2 == 1 {
			session = SharedSession
		}
		w.err = w.say(session, fmt.Sprintf("%s/%06d", w.name, n))
		w.burst.Add(-1)
		for range slowPauses {
			<-time.After(time.Duration(w.rng.Int64N(int64(maxThinking))))
			if w.burst.Load() > 0 || ctx.Err() != nil {
				break
			}
		}
	}
}

func (w *writer) open() error {
	_, err := w.post(Sessions, map[string]any{"id": w.name}, "open-"+w.name)
	return err
}

func (w *writer) say(session, text string) error {
	body, err := w.post(Sessions+"/"+session+"/messages", map[string]any{"role": "user", "content": text}, text)
	if err != nil {
		return err
	}
	var m Message
	if err := json.Unmarshal(body, &m); err != nil {
		return fmt.Errorf("answer to %s: %w", text, err)
	}
	w.said = append(w.said, saidMessage{session, m.ID, string(m.Content)})
	w.tally.add("all", w.node.Config.Role, w.node.Config.Node, "durability "+m.Durability, "asked for "+w.level)
	return nil
}

// post sends a request until it is acknowledged. Only an answer that says that
// the request itself is wrong is an error.
func (w *writer) post(path string, body any, key string) ([]byte, error) {
	text, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	for {
		status, answer, err := w.try(path, text, key)
		switch {
		case err == nil && (status == http.StatusCreated || status == http.StatusAccepted):
			return answer, nil
		case err == nil && status < 500 && status != http.StatusTooManyRequests:
			return nil, fmt.Errorf("POST %s with key %s: %d %s", path, key, status, answer)
		}
		w.tally.add("retry")
		<-time.After(time.Millisecond + time.Duration(w.rng.Int64N(int64(50*time.Millisecond)))) // the jitter of a client
	}
}

func (w *writer) try(path string, body []byte, key string) (int, []byte, error) {
	req, err := http.NewRequest("POST", w.node.URL()+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Idempotency-Key", key)
	req.Header.Set("Causeway-Durability", w.level)
	res, err := w.client.Do(req)
	if err != nil {
		return 0, nil, err
	}
	defer res.Body.Close()
	answer, err := io.ReadAll(res.Body)
	return res.StatusCode, answer, err
}

// said gives what was acknowledged, by session.
func (c *Chaos) said() map[string][]saidMessage {
	all := map[string][]saidMessage{}
	for _, w := range c.writers {
		for _, m := range w.said {
			all[m.session] = append(all[m.session], m)
		}
	}
	return all
}

// Check compares what each node shows with what was acknowledged: every
// message once and with its content, nothing else, each writer's in its order.
func (c *Chaos) Check(urls ...string) {
	c.t.Helper()
	for session, said := range c.said() {
		for _, u := range urls {
			checkSession(c.t, u, session, said)
		}
	}
}

func checkSession(t testing.TB, node, session string, said []saidMessage) {
	t.Helper()
	want := make(map[string]string, len(said))
	for _, m := range said {
		if want[m.id] != "" {
			t.Errorf("session %s: two acknowledged messages have the id %s", session, m.id)
		}
		want[m.id] = m.content
	}
	last := map[string]string{} // by writer
	seen := map[string]bool{}
	for _, m := range Messages(t, node, "default", session) {
		text := string(m.Content)
		switch {
		case seen[m.ID]:
			t.Errorf("%s, session %s: message %s %s is there twice", node, session, m.ID, text)
		case want[m.ID] == "":
			t.Errorf("%s, session %s: nobody was told of message %s %s", node, session, m.ID, text)
		case want[m.ID] != text:
			t.Errorf("%s, session %s: message %s is %s, was acknowledged as %s", node, session, m.ID, text, want[m.ID])
		}
		seen[m.ID] = true
		author, _, _ := strings.Cut(text, "/")
		if text <= last[author] {
			t.Errorf("%s, session %s: %s comes after %s", node, session, text, last[author])
		}
		last[author] = text
	}
	var lost []string
	for id, text := range want {
		if !seen[id] {
			lost = append(lost, id+" "+text)
		}
	}
	slices.Sort(lost)
	if len(lost) > 0 {
		t.Errorf("%s, session %s: %d of %d acknowledged messages are lost: %.1000v",
			node, session, len(lost), len(want), lost)
	}
}

// KillCounts are how often nodes are killed; CAUSEWAY_KILLS gives the number
// for edges, and six tenths of it for core nodes.
func KillCounts(t testing.TB, edges int) (edgeKills, coreKills int) {
	t.Helper()
	if text := os.Getenv("CAUSEWAY_KILLS"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			t.Fatalf("CAUSEWAY_KILLS: got %q, want a number from 1 on", text)
		}
		edges = n
	}
	return edges, edges * 6 / 10
}

// TakeGaps gives the longest time without an acknowledgement, by kind, since it was
// called last.
func (c *Tally) TakeGaps() map[string]time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	gaps := c.gaps
	c.gaps = map[string]time.Duration{}
	return gaps
}
