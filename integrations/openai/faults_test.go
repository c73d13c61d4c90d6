package openai

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

const (
	turnsOfATalk = 10
	talksAtOnce  = 5
	turnsPerKill = 20
)

type item struct {
	ID, Role string
	CallID   string `json:"call_id"`
	Content  []struct{ Text string }
}

type response struct {
	ID, Status string
	Output     []item
}

// faultyModel breaks off some of its answers, and falls silent in others.
type faultyModel struct {
	seed          uint64
	calls, faults atomic.Int64
}

func (m *faultyModel) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if n := m.calls.Add(1); n%11 == 0 {
		w = &breakingWriter{ResponseWriter: w, left: rand.New(rand.NewPCG(m.seed, uint64(n))).IntN(12), before: func() {
			if m.faults.Add(1)%4 == 0 {
				<-r.Context().Done()
			}
		}}
	}
	(&scripted.Model{Delay: time.Millisecond}).ServeHTTP(w, r)
}

// breakingWriter breaks the connection after some writes.
type breakingWriter struct {
	http.ResponseWriter
	left   int
	before func()
}

func (w *breakingWriter) Flush() { w.ResponseWriter.(http.Flusher).Flush() }

func (w *breakingWriter) Write(b []byte) (int, error) {
	w.left--
	if w.left < 0 {
		w.before()
		panic(http.ErrAbortHandler)
	}
	return w.ResponseWriter.Write(b)
}

// talk is a conversation, with the response that its client got for each question.
type talk struct {
	ID      string
	answers map[string]response
	retries int
	rng     *rand.Rand
}

// attempt streams one response. It gives up after a time, or after a number of events if that is above zero.
func (k *talk) attempt(ctx context.Context, node, question string, limit time.Duration, events int) (response, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	body := fmt.Sprintf(`{"model": "faulty", "stream": true, "conversation": %q, "input": %q}`, k.ID, question)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, node+base+"/responses", strings.NewReader(body))
	if err != nil {
		return response{}, err
	}
	req.Header = http.Header{"Content-Type": {"application/json"}, "Idempotency-Key": {k.ID + question}}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return response{}, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		text, err := io.ReadAll(res.Body)
		return response{}, errors.Join(err, fmt.Errorf("%s: %s", res.Status, text))
	}
	lines := bufio.NewScanner(res.Body)
	for lines.Scan() {
		data, ok := bytes.CutPrefix(lines.Bytes(), []byte("data: "))
		if !ok {
			continue
		}
		var event struct {
			Type     string
			Response response
		}
		if err := json.Unmarshal(data, &event); err != nil || event.Type == "response.completed" || event.Type == "response.failed" {
			return event.Response, err
		}
		events--
		if events == 0 {
			break
		}
	}
	return response{}, errors.Join(io.ErrUnexpectedEOF, lines.Err())
}

// turn asks until a response has ended. Half of all first attempts time out early or drop their stream.
func (k *talk) turn(ctx context.Context, node, question string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, e2etest.Timeout)
	defer cancel()
	limit, events := e2etest.Timeout, 0
	switch k.rng.IntN(4) {
	case 0:
		limit = time.Duration(k.rng.Int64N(int64(40 * time.Millisecond)))
	case 1:
		events = 1 + k.rng.IntN(25)
	}
	for pause := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-pause {
		if k.answers[question], err = k.attempt(ctx, node, question, limit, events); err == nil {
			break
		}
		limit, events = e2etest.Timeout, 0
		k.retries++
	}
	return err
}

// check fails unless a node has each question once, and exactly the completed answers, whole and in order. It returns their number.
func (k *talk) check(t *testing.T, node string) int {
	t.Helper()
	var page struct{ Data []item }
	e2etest.Call(t, "GET", node+base+"/conversations/"+k.ID+"/items?order=asc&limit=100", nil, 200, &page)
	var want []item
	turns := 0
	for i := range turnsOfATalk {
		question := fmt.Sprint("q", i)
		want = append(want, item{Role: "user", Content: []struct{ Text string }{{question}}})
		if r := k.answers[question]; r.Status == "completed" {
			want, turns = append(want, r.Output...), turns+1
			text := fmt.Sprint(r.Output)
			afterUnanswered := strings.Contains(text, "\n\n"+question+`".`) // the model gets both questions as one message
			if !strings.Contains(text, `"`+question+`".`) && !afterUnanswered {
				t.Errorf("the answer to %s is cut short: %s", question, text)
			}
		}
	}
	for i := range page.Data {
		if page.Data[i].Role == "user" {
			page.Data[i].ID = "" // a response does not name its question
		}
	}
	if fmt.Sprint(page.Data) != fmt.Sprint(want) {
		t.Errorf("%s at %s has\n%v, want\n%v", k.ID, node, page.Data, want)
	}
	if got := len(e2etest.Messages(t, node, "default", k.ID)); got != turnsOfATalk+2*turns {
		t.Errorf("%s at %s has %d messages, want all questions, and an answer and a closing message for %d turns", k.ID, node, got, turns)
	}
	return turns
}

// TestTurnsUnderFaults: under kill -9, timeouts and broken streams, a question is stored once, and an answer whole or not at all.
func TestTurnsUnderFaults(t *testing.T) {
	t.Parallel()
	turnsUnderFaults(t, 50)
}

func TestManyTurnsUnderFaults(t *testing.T) {
	t.Parallel()
	need.Integrations(t)
	if turnsUnderFaults(t, 500) == 500 {
		t.Error("no answer broke after its first output")
	}
}

func turnsUnderFaults(t *testing.T, turns int) (completed int) {
	seed := need.Seed(t)
	model, file := &faultyModel{seed: seed}, filepath.Join(t.TempDir(), "edge.yaml")
	text := fmt.Appendf(nil, `models:
  faulty:
    - {url: %[1]q, api: responses, model: first, spaces: ["*"], silence: 1s}
    - {url: %[1]q, api: chat, model: second, spaces: ["*"], silence: 1s}`, serve(t, model))
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	fleet := e2etest.NewFleet(t, 1, 1)
	edge := fleet.Edges[0]
	edge.Kill()
	edge.Config.Binary, edge.Config.Flags = binary(t), []string{"--config", file}
	edge.Start()
	e2etest.AwaitReady(t, edge.URL())
	talks := make([]talk, turns/turnsOfATalk)
	for i := range talks {
		talks[i].answers, talks[i].rng = map[string]response{}, rand.New(rand.NewPCG(seed, uint64(i)))
		e2etest.Call(t, "POST", edge.URL()+base+"/conversations", struct{}{}, 200, &talks[i])
	}
	var clients sync.WaitGroup
	t.Cleanup(clients.Wait)
	ended := make(chan error, turns)
	for first := range talksAtOnce {
		clients.Go(func() {
			for i := first; i < len(talks); i += talksAtOnce {
				for n := range turnsOfATalk {
					ended <- talks[i].turn(t.Context(), edge.URL(), fmt.Sprint("q", n))
				}
			}
		})
	}
	for n := range turns {
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
		if (n+1)%turnsPerKill == 0 {
			edge.Kill()
			edge.Start()
		}
	}
	fleet.Converge()
	retries := 0
	for _, k := range talks {
		k.check(t, fleet.Cores[0].URL())
		completed, retries = completed+k.check(t, edge.URL()), retries+k.retries
	}
	t.Logf("%d turns, %d completed; %d kills, %d retries, %d faults in %d calls of the model",
		turns, completed, turns/turnsPerKill, retries, model.faults.Load(), model.calls.Load())
	if completed < turns/2 || retries == 0 || model.faults.Load() == 0 {
		t.Error("too few completed turns or faults to show anything")
	}
	return completed
}
