package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/lifecycle"
)

// refusedPause is how long a client that goes as fast as it can waits after a refusal or a failure.
const refusedPause = 20 * time.Millisecond

// turnsEach is how many turns a conversation has.
const turnsEach = 10

// worker is a client: it has one conversation after the other.
type worker struct {
	cfg     *Config
	at      int // index of its node
	name    string
	over    talker // nil: not connected
	ear     *ear   // follows the conversation; nil: nobody does
	turns   int    // of the present conversation
	opened  int    // conversations, also those of which no answer told
	present *talk
	talks   []*talk

	mu sync.Mutex // guards what follows
	results
}

// results are what a client saw during a measurement.
type results struct {
	took, heard []time.Duration
	recent      []time.Duration // since the last look
	refused     int
	missed      int // turns whose time came and that were not begun
	failed      int
	fault       error // the first
}

// talk is a conversation. Its messages are numbered from 1.
type talk struct {
	session string
	said    int
	unsure  map[int]bool // were refused, or not answered
	ear     *ear         // follows it; nil: nobody does
}

// run has the client make a turn every gap, without one as soon as the last is over. What counts is
// how long after its time a turn is over, so that nobody waits unseen: a client that is late
// makes up for it.
func (w *worker) run(ctx context.Context, due time.Time, gap time.Duration, from, until time.Time) {
	for ; ctx.Err() == nil; due = due.Add(gap) {
		now := time.Now()
		if gap == 0 {
			due = now
		}
		if !now.Before(until) || !due.Before(until) {
			break
		}
		if wait := due.Sub(now); wait > 0 {
			if lifecycle.Sleep(ctx, wait) != nil {
				return
			}
		}
		err := w.turn()
		if err != nil && gap == 0 { // who is refused does not ask again at once
			select {
			case <-time.After(refusedPause):
			case <-ctx.Done():
			}
		}
		if due.Before(from) && time.Now().Before(until) { // a turn of the warm-up counts if it outlasts the measurement
			continue
		}
		w.note(time.Since(due), err)
	}
	if gap > 0 {
		for ; due.Before(until) && ctx.Err() == nil; due = due.Add(gap) { // they waited until the end
			w.mu.Lock()
			w.took = append(w.took, time.Since(due))
			w.missed++
			w.mu.Unlock()
		}
	}
}

// reset drops the results of the last measurement. The follower can still be adding to them.
func (w *worker) reset() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.results = results{}
}

func (w *worker) note(took time.Duration, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var no *refusal
	switch {
	case err == nil:
		w.took, w.recent = append(w.took, took), append(w.recent, took)
		return
	case errors.As(err, &no):
		w.refused++
	default:
		w.failed++
	}
	w.fault = cmp.Or(w.fault, err)
}

// turn makes one: somebody asks, the agent uses a tool and answers.
func (w *worker) turn() (err error) {
	if w.over == nil {
		if w.over, err = dial(&w.cfg.Nodes[w.at], w.cfg.Space); err != nil {
			return err
		}
	}
	defer func() {
		var no *refusal
		if err != nil && !errors.As(err, &no) { // what else comes over the connection is unknown
			w.over.close()
			w.over = nil
		}
	}()
	if w.present == nil || w.turns == turnsEach && !w.cfg.Appends {
		if err := w.begin(); err != nil {
			return err
		}
	}
	w.turns++
	if err := w.say("user", ""); err != nil || w.cfg.Appends {
		return err
	}
	call := fmt.Sprintf("call-%d", w.present.said)
	if err := w.say("assistant", `,"tool_calls":[{"id":"`+call+`","type":"function","function":{"name":"look_up","arguments":"{}"}}]`); err != nil {
		return err
	}
	if err := w.over.use(w.present.session, call); err != nil {
		return err
	}
	return w.say("assistant", "")
}

// begin opens the next conversation.
func (w *worker) begin() error {
	w.opened++
	session := fmt.Sprintf("%s-%d", w.name, w.opened)
	if err := w.over.open(session); err != nil {
		return err
	}
	w.present, w.turns = &talk{session: session, unsure: make(map[int]bool)}, 0
	w.talks = append(w.talks, w.present)
	if w.cfg.Appends {
		return nil
	}
	if w.ear == nil || w.ear.over() {
		w.ear.close()
		w.ear = listen(&w.cfg.Nodes[(w.at+1)%len(w.cfg.Nodes)], w.cfg.Space, w.hears)
	}
	w.present.ear = w.ear
	w.ear.follow(session)
	return nil
}

func (w *worker) hears(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.heard = append(w.heard, took)
}

func (w *worker) say(role, more string) error {
	w.present.said++
	n := w.present.said
	if w.ear != nil {
		w.ear.expect(w.present.session, n)
	}
	err := w.over.say(w.present.session, role, n, more)
	if err != nil {
		w.present.unsure[n] = true
	}
	return err
}

func (w *worker) hangUp() {
	if w.over != nil {
		w.over.close()
	}
	w.ear.close()
}
