package modelserver

import (
	"cmp"
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/format/responses"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// This file keeps the calls to a server within its capacity. The slots of llama.cpp may share one context, and the server
// ends all running calls when that is full. Calls wait here only after a server has done that once.

var (
	errContextFull = failure{reason: "its shared context is full", busy: true}
	errWentDown    = failure{reason: "it went down while the turn waited", busy: true} // the failed call has marked it
)

// queue has the calls to one model at one URL. They start in the order of their arrival.
type queue struct {
	mu        sync.Mutex    // guards the queue and its places
	places    []*queuedCall // running and waiting, the oldest first
	room      int           // tokens that the running calls may have together
	roomUntil time.Time     // after that there is no limit, because the server may have got a larger context
	overflows int           // how often the calls have filled the context together
}

// queuedCall is one call in a queue.
type queuedCall struct {
	queue     *queue
	tokens    int           // of the request and its answer, estimated; 0 for a probe, which never waits
	alone     bool          // the server has ended the call once, so it shares the context with no other turn
	running   bool          // the call has been told to start
	start     chan struct{} // gets a value each time that the call may start
	overflows int           // of the queue, when the call started
}

// queueOf returns the queue of a server. Several names of models may lead to the same server.
func (p *Pool) queueOf(s *server) *queue {
	q, _ := p.queues.LoadOrStore([2]string{s.URL, s.Model}, &queue{})
	return q.(*queue)
}

// callWhenRoom is [Pool.call] within the server's capacity. A call that the server ends for a full context is repeated
// alone, and resets c.began. The error is [errContextFull] if that does not help, or if [Request.Anew] forbids it.
func (p *Pool) callWhenRoom(ctx context.Context, r *Request, c *candidate, body []byte, emit func(Event) error) (a responses.Answer, err error) {
	tokens := modelapi.Tokens(len(body)) + answerTokens
	if c.probing {
		tokens = 0
	}
	c.place = p.queueOf(c.server).join(tokens)
	defer c.place.leave()
	for repeats := 0; ; repeats++ {
		if err := p.awaitRoom(ctx, c); err != nil {
			return a, err
		}
		if repeats > 1 { // the call has failed alone, so the server has other clients, which also ask again
			if err := lifecycle.Sleep(ctx, busyRetry/2+rand.N(busyRetry)); err != nil {
				return a, err
			}
		}
		a, err = p.call(ctx, r, c, body, emit)
		if !errors.Is(err, errContextFull) || c.probing {
			return a, err
		}
		c.place.noteOverflow(c.Tokens)
		if c.began && (r.Anew == nil || !r.Anew(c.AnswerAnew)) {
			return a, err
		}
		c.began = false
		if repeats == maxRepeatsAlone {
			return a, err
		}
		c.place.waitToRunAlone()
	}
}

// awaitRoom returns nil when the call may start. The wait does not count as silence of the server. The wait ends early
// if another server is the better choice.
func (p *Pool) awaitRoom(ctx context.Context, c *candidate) error {
	wentDown := func() bool { return len(c.next) > 0 && p.isDown(c.server) }
	for {
		select {
		case <-c.place.start:
			if wentDown() { // the call ahead may have ended for a dead link
				return errWentDown
			}
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(p.pingPatience / 4):
		}
		if p.anyUp(c.earlier) {
			return errEarlierIsBack
		}
		if wentDown() {
			return errWentDown
		}
	}
}

// join adds a call. The caller must call [queuedCall.leave].
func (q *queue) join(tokens int) *queuedCall {
	q.mu.Lock()
	defer q.mu.Unlock()
	pl := &queuedCall{queue: q, tokens: tokens, start: make(chan struct{}, 1)}
	q.places = append(q.places, pl)
	if tokens == 0 {
		pl.run()
	}
	q.startCalls()
	return pl
}

// startCalls starts the oldest waiting calls that fit. A call always fits an idle server. It needs q.mu.
func (q *queue) startCalls() {
	tokens, alone := q.load()
	for _, pl := range q.places {
		if pl.running {
			continue
		}
		if tokens > 0 && (alone || pl.alone || tokens+pl.tokens > q.limit()) {
			return
		}
		tokens, alone = tokens+pl.tokens, pl.alone
		pl.run()
	}
}

// load returns the tokens of the running calls, and whether one of those must be alone. It needs q.mu.
func (q *queue) load() (tokens int, alone bool) {
	for _, pl := range q.places {
		if pl.running {
			tokens, alone = tokens+pl.tokens, alone || pl.alone
		}
	}
	return tokens, alone
}

// limit returns how many tokens may run together. It needs q.mu.
func (q *queue) limit() int {
	if time.Now().Before(q.roomUntil) {
		return q.room
	}
	return math.MaxInt
}

// run tells the call to start. It needs the queue's lock.
func (pl *queuedCall) run() {
	pl.running, pl.overflows = true, pl.queue.overflows
	pl.start <- struct{}{}
}

// noteOverflow lowers the queue's limit to half of the tokens that have filled the context. The limit is also at most
// the server's input limit, which is known to fit. Of the calls that the server has ended together, only the first
// counts.
func (pl *queuedCall) noteOverflow(inputLimit int) {
	q := pl.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	tokens, _ := q.load()
	if pl.overflows != q.overflows || tokens == pl.tokens {
		return
	}
	q.overflows++
	q.room = min(q.limit(), tokens/2, cmp.Or(inputLimit, math.MaxInt))
	q.roomUntil = time.Now().Add(rememberRoom)
}

// waitToRunAlone makes a running call wait again, ahead of those that came later.
func (pl *queuedCall) waitToRunAlone() {
	pl.queue.mu.Lock()
	defer pl.queue.mu.Unlock()
	pl.running, pl.alone = false, true
	pl.queue.startCalls()
}

func (pl *queuedCall) leave() {
	q := pl.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	q.places = slices.DeleteFunc(q.places, func(other *queuedCall) bool { return other == pl })
	q.startCalls()
}

// mayWaitAtServer reports whether a call may be in the server's own queue, behind an older call, with no other server to go to.
func (x *exchange) mayWaitAtServer() bool {
	if x.place == nil || len(x.next) > 0 || x.settled.Load() {
		return false
	}
	q := x.place.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.places) > 0 && q.places[0] != x.place
}
