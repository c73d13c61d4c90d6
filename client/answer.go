package client

import (
	"context"
	"encoding/json"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/causeway-sync/causeway/session"
)

// Signal is something that is said to those who follow the session at this moment, and is not kept.
type Signal struct {
	Kind  string          `json:"kind"`            // of your choice, such as "typing"
	Data  json.RawMessage `json:"data,omitempty"`  // any JSON
	TTL   string          `json:"ttl,omitempty"`   // how long it holds, like "10s"
	Ended bool            `json:"ended,omitempty"` // it holds no longer
}

// Signal says something once: it may be lost.
func (s *Session) Signal(ctx context.Context, sig Signal) error { return s.say(ctx, sig) }

// say makes one try.
func (s *Session) say(ctx context.Context, sig any) error {
	call, err := s.post("/signals", sig)
	if err != nil {
		return err
	}
	inTime, cancel := context.WithTimeout(ctx, sayTimeout)
	defer cancel()
	node := s.client.at.Load()
	_, err = s.client.once(inTime, s.client.nodes[node], &call, answerPatience)
	if next := judge(err); (next == failover || next == newToken) && ctx.Err() == nil {
		s.client.leave(node)
	}
	return err
}

// Pace of an answer's words.
const (
	wordsPause = 100 * time.Millisecond // what is written meanwhile goes together
	deafPause  = time.Second            // after words that were not taken
	signalRate = 300                    // signals a second that the answers of one client share
	sayTimeout = 5 * time.Second
	maxWords   = 16 << 10 // bytes said at a time
)

// Answer is a message in the making. What is written to it reaches those who
// follow the session at once, at any node, and is not kept; [Answer.Done] makes
// it a message. Writing waits for no node: words that do not get through in
// time are said later, or only stand in the message.
type Answer struct {
	session *Session
	draft   Draft
	stop    context.CancelFunc
	talking sync.WaitGroup
	wake    chan struct{} // has a value when there are new words; closed by nobody

	mu   sync.Mutex // guards text
	text strings.Builder
}

// Answer begins a message. The draft has its ID, which must not be empty, its role
// and what else it is to have beside the text. Call [Answer.Done], or end ctx.
func (s *Session) Answer(ctx context.Context, d Draft) *Answer {
	ctx, stop := context.WithCancel(ctx)
	a := &Answer{session: s, draft: d, stop: stop, wake: make(chan struct{}, 1)}
	a.talking.Go(func() { a.talk(ctx) })
	return a
}

// Write adds words. It never fails.
func (a *Answer) Write(p []byte) (int, error) {
	a.mu.Lock()
	a.text.Write(p)
	a.mu.Unlock()
	select {
	case a.wake <- struct{}{}:
	default:
	}
	return len(p), nil
}

// Done appends the message with all that was written.
func (a *Answer) Done(ctx context.Context) (session.Message, error) {
	a.stop()
	a.talking.Wait()
	a.draft.Text = a.text.String()
	return a.session.Append(ctx, a.draft)
}

// words says a part of a stream.
type words struct {
	Stream string `json:"stream"`
	Delta  string `json:"delta"`
	At     int    `json:"at"` // code points before it; 0 begins anew
}

// talk says what is written until ctx ends.
func (a *Answer) talk(ctx context.Context) {
	client := a.session.client
	said, at := 0, 0 // bytes and code points that the node was told
	for {
		select {
		case <-a.wake:
		case <-ctx.Done():
			return
		}
		a.mu.Lock()
		fresh := a.text.String()[said:]
		a.mu.Unlock()
		next := whole(fresh[:min(len(fresh), maxWords)])
		if next == "" {
			continue
		}
		client.streaming.Add(1)
		wait := wordsPause
		switch err := a.session.say(ctx, words{a.draft.ID, next, at}); {
		case err == nil:
			said, at = said+len(next), at+utf8.RuneCountInString(next)
		case IsCode(err, "stream_moved"): // another node, or an answer was lost: from the beginning
			said, at = 0, 0
		default:
			wait = deafPause
		}
		share := time.Duration(client.streaming.Load()) * time.Second / signalRate
		err := client.wait(ctx, max(wait, share))
		client.streaming.Add(-1)
		if err != nil {
			return
		}
		if said < a.length() {
			a.Write(nil)
		}
	}
}

func (a *Answer) length() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.text.Len()
}

// whole leaves out the beginning of a character at the end.
func whole(s string) string {
	for i := 1; i <= min(utf8.UTFMax, len(s)); i++ {
		if c := s[len(s)-i]; utf8.RuneStart(c) {
			if !utf8.FullRuneInString(s[len(s)-i:]) {
				return s[:len(s)-i]
			}
			break
		}
	}
	return s
}
