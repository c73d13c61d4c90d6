package modelserver

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// contextFull is what llama.cpp build 9222 sends: with the status 500 before the first token, and as an event after it.
const contextFull = `{"error":{"code":500,"message":"Context size has been exceeded.","type":"server_error"}}`

// slotServer acts like llama.cpp in virtual time. A call reads its prompt for a step, and writes its answer in another.
type slotServer struct {
	size, answer int // tokens of the shared context, and of each answer
	step         time.Duration
	slots        chan struct{}

	mu              sync.Mutex
	running         map[*http.Request]int // tokens
	foreign         int                   // tokens of other clients
	most, overflows int                   // most counts calls at once
}

func newSlotServer(slots, size, answer int) *slotServer {
	return &slotServer{size: size, answer: answer, step: time.Minute, slots: make(chan struct{}, slots), running: map[*http.Request]int{}}
}

// work adds tokens to a call, takes a step, and reports whether the call still runs.
func (s *slotServer) work(r *http.Request, tokens int) bool {
	s.mu.Lock()
	s.running[r] += tokens
	s.most = max(s.most, len(s.running))
	used := s.foreign
	for _, n := range s.running {
		used += n
	}
	if used > s.size {
		s.overflows++
		clear(s.running)
	}
	s.mu.Unlock()
	select {
	case <-time.After(s.step):
	case <-r.Context().Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.running[r] > 0 && r.Context().Err() == nil
}

func (s *slotServer) RoundTrip(r *http.Request) (*http.Response, error) {
	reply := func(status int, body io.Reader) (*http.Response, error) {
		return &http.Response{StatusCode: status, Body: io.NopCloser(body)}, r.Context().Err()
	}
	switch {
	case r.Method == http.MethodGet:
		return reply(200, strings.NewReader(`["small"]`))
	case r.URL.Host == "cloud.test":
		return reply(200, strings.NewReader(firstWord+lastChunk))
	}
	select {
	case s.slots <- struct{}{}:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	release := func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.running, r)
		<-s.slots
	}
	if !s.work(r, modelapi.Tokens(int(r.ContentLength))) {
		release()
		return reply(500, strings.NewReader(contextFull))
	}
	return reply(200, io.MultiReader(strings.NewReader(firstWord), readerFunc(func(b []byte) (int, error) {
		defer release()
		if !s.work(r, s.answer) {
			return copy(b, "data: "+contextFull+"\n\n"), io.EOF
		}
		return copy(b, lastChunk), io.EOF
	})))
}

const lastChunk = `data: {"choices":[{"delta":{},"finish_reason":"stop"}]}` + "\n\ndata: [DONE]\n\n"

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

var (
	slotSite  = Server{URL: "https://site.test/v1", API: Chat, Model: "small", Spaces: []string{"*"}, Tokens: 6000, AnswerAnew: true}
	slotCloud = Server{URL: "https://cloud.test/v1", API: Chat, Model: "large", Spaces: []string{"*"}}
)

func (s *slotServer) open(t *testing.T, servers ...Server) *Pool {
	p := open(t, Options{FirstProbe: 1000 * time.Hour}, servers...)
	p.client.Transport = s
	return p
}

// storedChat returns a request whose history has so many tokens, and the limit with which that history was last read.
func storedChat(t *testing.T, name string, tokens int) (Request, *int) {
	r, limit := request(t, `{}`), new(int)
	r.Session, r.Shorten, r.Added = name, true, &Added{CutsInput: func() bool { return false }}
	r.Anew = func(visible bool) bool { return visible }
	r.History = func(_ modelapi.API, most int) ([]json.RawMessage, error) {
		*limit = most
		return []json.RawMessage{fmt.Appendf(nil, `{"role":"user","content":"%s"}`, strings.Repeat("abc", min(tokens, most)))}, nil
	}
	return r, limit
}

// askAtOnce has customers ask within a second, and wants an answer from the whole history for each.
func askAtOnce(t *testing.T, p *Pool, customers, tokens int, model string) (wait func()) {
	var all sync.WaitGroup
	for i := range customers {
		all.Go(func() {
			<-time.After(time.Duration(i) * time.Millisecond)
			r, limit := storedChat(t, fmt.Sprint(i), tokens)
			got, err := p.Respond(t.Context(), r, discard)
			if err != nil || got.Model != model || model == "small" && *limit != slotSite.Tokens {
				t.Errorf("customer %d: %q answered from %d tokens, %v", i, got.Model, *limit, err)
			}
		})
	}
	return all.Wait
}

func TestCrowdIsAnsweredWithinTheServersCapacity(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		slots, size, prompt, answer int
		atOnce                      int // calls, after the first crowd
	}{
		"the prompts fill the context":        {4, 8192, 5000, 200, 1},
		"the answers fill the context":        {4, 8192, 1900, 900, 2},
		"a server with room":                  {8, 65536, 5000, 200, 8},
		"one slot, and a wait beyond silence": {1, 8192, 5000, 200, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newSlotServer(c.slots, c.size, c.answer)
				p := s.open(t, slotSite)
				askAtOnce(t, p, 8, c.prompt, "small")()
				s.most, s.overflows = 0, 0
				askAtOnce(t, p, 8, c.prompt, "small")()
				if s.most != c.atOnce || s.overflows != 0 {
					t.Errorf("the second crowd had %d calls at once and %d overflows, want %d and 0", s.most, s.overflows, c.atOnce)
				}
				s.most = 0
				askAtOnce(t, p, 4, 50, "small")()
				if st := p.Status()[0]; s.most != min(c.slots, 4) || st.Failures != 0 {
					t.Errorf("%d short chats ran at once; %+v", s.most, st)
				}
				<-time.After(rememberRoom)
				s.most, s.size = 0, 65536
				askAtOnce(t, p, 8, c.prompt, "small")()
				if s.most != c.slots {
					t.Errorf("with a larger context %d calls ran at once, want %d", s.most, c.slots)
				}
			})
		})
	}
}

func TestFullContextBreaksOnlyAStreamThatCannotBeginAnew(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newSlotServer(4, 8192, 900).open(t, slotSite)
		wait := askAtOnce(t, p, 1, 3500, "small")
		r, _ := storedChat(t, "tool call", 3500)
		r.Anew = func(bool) bool { return false }
		_, err := p.Respond(t.Context(), r, discard)
		if !errors.Is(err, ErrBroken) || p.Status()[0].DownSince != nil {
			t.Errorf("got %v, %+v", err, p.Status())
		}
		wait()
	})
}

func TestOtherClientsOfAServerShortenNoLaterTurn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSlotServer(4, 8192, 200)
		p := s.open(t, slotSite)
		r, limit := storedChat(t, "0", 5000)
		s.foreign = 5000
		wantAnswer(t, p, r, "small", false)
		if *limit >= 5000 || s.overflows != 1+maxRepeatsAlone {
			t.Errorf("answered from %d tokens after %d overflows", *limit, s.overflows)
		}
		s.foreign = 8192
		_, err := p.Respond(t.Context(), r, discard)
		if !errors.As(err, new(*UnavailableError)) || p.Status()[0].DownSince != nil {
			t.Errorf("without any room: %v, %+v", err, p.Status())
		}
		s.foreign = 0
		askAtOnce(t, p, 1, 5000, "small")()
	})
}

func TestWaitingTurnLeavesTheQueue(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		servers []Server
		before  error // the state of the first server
		after   error
	}{
		"for an earlier server that is back":      {[]Server{slotCloud, slotSite}, errHangs, nil},
		"for the next server if its own has gone": {[]Server{slotSite, slotCloud}, nil, errHangs},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newSlotServer(4, 8192, 200).open(t, c.servers...)
				q := p.queueOf(&server{Server: slotSite})
				q.room, q.roomUntil = 1, time.Now().Add(rememberRoom)
				q.join(1) // a call that never ends
				p.checked(p.all()[0], c.before)
				wait := askAtOnce(t, p, 2, 50, "large")
				ctx, cancel := context.WithTimeout(t.Context(), 2*DefaultSilence)
				defer cancel()
				_, err := p.Respond(ctx, request(t, `{}`), discard)
				if !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("a client that gives up: %v", err)
				}
				p.checked(p.all()[0], c.after)
				wait()
				if len(q.places) != 1 {
					t.Errorf("%d places are taken, want 1", len(q.places))
				}
			})
		})
	}
}

func TestLineBehindAHangingCallEndsWithItsSilence(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSlotServer(1, 8192, 200)
		s.step = time.Hour
		p, began := s.open(t, slotSite), time.Now()
		var all sync.WaitGroup
		for range 3 {
			all.Go(func() {
				_, err := p.Respond(t.Context(), request(t, `{}`), discard)
				if waited := time.Since(began); err == nil || waited > DefaultSilence+time.Minute {
					t.Errorf("got %v after %v", err, waited)
				}
			})
		}
		all.Wait()
	})
}

func TestTurnsInTheServersOwnLineReturnToTheCloud(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newSlotServer(1, 8192, 200)
		s.step = 100 * time.Millisecond
		p := s.open(t, slotCloud, slotSite)
		p.checked(p.all()[0], errDeadLink)
		var all sync.WaitGroup
		for range 200 {
			all.Go(func() {
				if _, err := p.Respond(t.Context(), request(t, `{}`), discard); err != nil {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		p.checked(p.all()[0], nil)
		began := time.Now()
		all.Wait()
		if waited := time.Since(began); waited > 10*time.Second {
			t.Errorf("the last turn ended %v after the cloud was back", waited)
		}
	})
}

func TestWaitingTurnDoesNotCallAServerThatHasJustGoneDown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newSlotServer(4, 8192, 200).open(t, slotSite, slotCloud)
		q := p.queueOf(&server{Server: slotSite})
		q.room, q.roomUntil = 1, time.Now().Add(rememberRoom)
		ahead := q.join(1)
		wait := askAtOnce(t, p, 1, 50, "large")
		synctest.Wait()
		p.checked(p.all()[0], errDeadLink)
		began := time.Now()
		ahead.leave()
		wait()
		if waited := time.Since(began); waited > 0 {
			t.Errorf("the turn has waited %v for a server that is down", waited)
		}
	})
}
