package client

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"sync"
	"time"
)

// Sessions that wait after an error have slots of their own, so they hold up no other session. However many they are,
// they make at most maxRetrying failing deliveries in each retrySpacing.
const (
	maxSending   = 16
	maxRetrying  = 4
	retrySpacing = 400 * time.Millisecond
	scanEvery    = time.Second // for the letters of other workers
)

// sender is one call of [Outbox.Run]. It has a goroutine for each session with letters.
type sender struct {
	*Outbox
	sending, retrying chan struct{} // semaphores; their holders end with the context

	telling sync.Mutex // guards done
	done    func(Sent)
}

func (s *sender) run(ctx context.Context) {
	active, ended := map[string]bool{}, make(chan string)
	start := func(paths ...string) {
		for _, path := range paths {
			if !active[path] {
				active[path] = true
				go func() {
					s.drain(ctx, path)
					ended <- path
				}()
			}
		}
	}
	var checking sync.WaitGroup
	defer checking.Wait()
	checking.Go(func() { s.watchRefused(ctx) })
	scan := time.NewTicker(scanEvery)
	defer scan.Stop()
	start(s.queues.sessions()...)
	for ctx.Err() == nil {
		select {
		case path := <-s.more:
			start(path)
		case path := <-ended:
			delete(active, path)
			if _, _, waits := s.queues.span(path); waits {
				start(path)
			}
		case <-scan.C:
			s.refresh()
			start(s.queues.sessions()...)
		case <-ctx.Done():
		}
	}
	for range active {
		<-ended
	}
}

// drain sends the letters of a session until none is left or ctx ends.
func (s *sender) drain(ctx context.Context, path string) {
	defer s.blocked.Delete(path)
	var courier courier
	for failures := 0; ctx.Err() == nil; {
		number, _, waits := s.queues.span(path)
		if !waits {
			return
		}
		_, wasBlocked := s.blocked.Load(path)
		slots := s.sending
		if wasBlocked {
			slots = s.retrying
		}
		slots <- struct{}{}
		sent, err := s.settle(ctx, &courier, number)
		if err != nil && !errors.Is(err, errClaimed) && ctx.Err() == nil {
			sent.Err = err
			s.blocked.Store(path, sent)
			if wasBlocked {
				_ = s.client.wait(ctx, retrySpacing) // the loop ends with ctx
			} else {
				slog.Warn("the outbox waits", slog.String("session", path), slog.Any("error", err))
			}
		}
		<-slots
		if err == nil {
			failures = 0
			s.blocked.Delete(path)
			continue
		}
		failures++
		_ = s.client.wait(ctx, max(backoff(failures), askedWait(err))) // the loop ends with ctx
	}
}

// settle delivers a letter, or moves it to the refused ones. After an error the letter still waits.
func (s *sender) settle(ctx context.Context, courier *courier, number uint64) (sent Sent, err error) {
	if ctx.Err() != nil {
		return sent, ctx.Err()
	}
	release, err := s.storage.claim(fileOf(number))
	if err != nil {
		return sent, err
	}
	defer func() { err = errors.Join(err, release()) }()
	l, err := readLetter(s.storage, "", number)
	if l == nil {
		return sent, err
	}
	s.handover.adopt(l.path())
	sent = Sent{l.Space, l.Session, l.id, courier.deliver(ctx, s.client, l, s.ageOf(l, time.Now()))}
	if sent.Err == nil {
		s.handover.publish(l.path())
	}
	// deliver has opened the session, so a node that still lacks the session is behind.
	if sent.Err != nil && (!blames(sent.Err) || IsCode(sent.Err, "session_not_found")) {
		return sent, sent.Err
	}
	s.telling.Lock()
	defer s.telling.Unlock()
	if ctx.Err() != nil {
		return sent, ctx.Err()
	}
	if refusal, refused := errors.AsType[*Problem](sent.Err); refused {
		if err := s.keepRefused(l, refusal); err != nil {
			return sent, err
		}
		slog.Warn("a message of the outbox was refused", slog.String("session", l.path()), slog.Any("error", refusal))
	}
	s.tell(sent)
	return sent, s.storage.remove(fileOf(number))
}

func (s *sender) tell(sent Sent) {
	if s.done == nil {
		return
	}
	err := catchPanic(func() error {
		s.done(sent)
		return nil
	})
	if err != nil {
		slog.Error("the callback of the outbox failed", slog.Any("error", err))
	}
}

// courier makes the calls for the letters of one session.
type courier struct {
	labels map[string]string // were applied last, so a backlog checks its labels once
}

// deliver writes before it opens, because opening would revive an erased session. The labels go before the message, so that
// no node has the message without its person.
func (c *courier) deliver(ctx context.Context, client *Client, l *letter, waited age) error {
	s := client.Session(l.Space, l.Session)
	s.Actor, s.Durability, s.queued = l.Actor, l.Durability, true
	call := s.call(http.MethodPost, "/messages")
	call.Actor, call.Durability, call.Body, call.Key = l.Actor, l.Durability, l.Draft, messageKey(l.id)
	call.age = waited
	if l.ClearKey != "" {
		call.Path, call.Key = s.path("/clear"), l.ClearKey
		call = call.withoutEcho()
	}
	write := func() error {
		if err := c.label(ctx, s, l.Labels, waited); err != nil {
			return err
		}
		return client.Do(ctx, call, nil)
	}
	if err := write(); !IsCode(err, "session_not_found") {
		return err
	}
	if err := c.open(ctx, s, l.Labels, waited); err != nil {
		return err
	}
	return write()
}

// label adds the labels that the session has never had. If a node refuses only the labels, the message is still sent.
func (c *courier) label(ctx context.Context, s *Session, labels map[string]string, waited age) error {
	if len(labels) == 0 || maps.Equal(labels, c.labels) {
		return nil
	}
	local := s.client.Session(s.Space, s.ID) // the message follows in the same feed, and waits for the level
	local.Actor, local.queued = s.Actor, true
	_, err := local.addLabels(ctx, labels, waited)
	if err != nil && (!blames(err) || IsCode(err, "session_not_found") || IsCode(err, "session_erased")) {
		return err
	}
	if IsCode(err, "session_expired") { // only a clearing or a retry can succeed, and the next letter tries again
		return nil
	}
	if err != nil {
		s.warnOfLabels(err)
	}
	c.labels = labels
	return nil
}

// open opens the session unless it exists. Unlike [Session.Open], it needs no right to read.
func (c *courier) open(ctx context.Context, s *Session, labels map[string]string, waited age) error {
	call, err := s.opening(Opening{Labels: labels})
	if err == nil {
		call.age = waited
		err = s.client.Do(ctx, call, nil)
	}
	if err == nil {
		c.labels = labels
	}
	if IsCode(err, "session_exists") {
		c.labels = nil
		return nil
	}
	return err
}
