package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
)

const (
	freshEvery = 250 * time.Millisecond // between messages from one real shop to another
	otherEvery = time.Second            // between messages of each other real shop
	writeLimit = 5 * time.Minute        // with all its tries; see [stage.noteSlowWrites]
	writeTries = 3
)

// realShop is a shop that is a process. It writes to one session.
type realShop struct {
	*node
	session *client.Session
	// off is held while the shop is switched off, and during each of its regular writes.
	off sync.Mutex
	// earlier and earlierQuick are what [node.writes] has returned before the shop was switched off.
	earlier, earlierQuick int64

	written sync.Mutex // guards texts
	texts   []string   // acknowledged, in order
}

// write appends a message. An edge must take it whatever happens to the core, so any refusal is an error. A broken
// connection is tried again: this process can wait so long for the processor that the edge hangs up before the headers come.
func (r *realShop) write(ctx context.Context, text string) error {
	ctx, cancel := context.WithTimeout(ctx, writeLimit)
	defer cancel()
	draft := client.Draft{ID: fmt.Sprintf("m%016x", rand.Uint64()), Role: "user", Text: text}
	_, err := r.session.Append(ctx, draft)
	for try := 1; try < writeTries && errors.Is(err, client.ErrUnreachable); try++ {
		_, err = r.session.Append(ctx, draft)
	}
	if err != nil {
		return fmt.Errorf("write at %s: %w", r.name(), err)
	}
	r.written.Lock()
	defer r.written.Unlock()
	r.texts = append(r.texts, text)
	return nil
}

// writeIfOn is write, unless the shop is switched off.
func (r *realShop) writeIfOn(ctx context.Context, text string) error {
	if !r.off.TryLock() {
		return nil
	}
	defer r.off.Unlock()
	return r.write(ctx, text)
}

// whileOff stops a real shop, calls do, and starts the shop again. The other shops go on writing.
func (s *stage) whileOff(ctx context.Context, shop *realShop, do func() error) error {
	shop.off.Lock()
	all, quick, err := shop.writes(ctx)
	if err != nil {
		return err
	}
	shop.earlier += all
	shop.earlierQuick += quick
	if err := errors.Join(s.wires.sample(ctx), shop.stop()); err != nil {
		return err
	}
	if err := do(); err != nil {
		return err
	}
	if err := s.start(ctx, shop.node); err != nil {
		return err
	}
	shop.off.Unlock() // after an error the shop stays off, and the stage ends
	return nil
}

func (r *realShop) talk() light.Talk {
	r.written.Lock()
	defer r.written.Unlock()
	return light.Talk{Session: r.session.ID, Texts: slices.Clone(r.texts)}
}

// startWriters has all shops write until the stage ends. The second real shop follows the session of the first.
func (s *stage) startWriters(ctx context.Context) error {
	sender := s.reals[0]
	api, err := client.New(s.reals[1].URL())
	if err != nil {
		return err
	}
	followed := api.Session(sharedSpace, sender.session.ID)
	var since string
	err = s.await(ctx, "the real shops share a session", func(ctx context.Context) error {
		_, err := s.reals[1].get(ctx, "/v1/spaces/"+sharedSpace+"/sessions/"+followed.ID)
		if err != nil {
			return err
		}
		doc, err := followed.Document(ctx)
		since = doc.Version
		return err
	})
	if err != nil {
		return err
	}
	ended, end := context.WithCancel(context.WithoutCancel(ctx))
	s.endFollowing = end
	s.background(func(ctx context.Context) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(ended, cancel)()
		if err := s.fresh.follow(ctx, followed, since); ended.Err() == nil {
			return err
		}
		return nil
	})
	s.keepWriting(freshEvery, func(ctx context.Context) error { return sender.write(ctx, s.fresh.next()) })
	for _, shop := range s.reals[1:] {
		s.keepWriting(otherEvery, func(ctx context.Context) error { return shop.writeIfOn(ctx, light.Text()) })
	}
	s.keepWriting(time.Second/time.Duration(s.rate), func(context.Context) error { return s.lights[rand.N(len(s.lights))].Write() })
	return nil
}

func (s *stage) keepWriting(every time.Duration, write func(context.Context) error) {
	s.background(func(ctx context.Context) error {
		tick := time.NewTicker(every)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-tick.C:
			}
			s.writing.RLock()
			var err error
			if !s.written {
				err = write(ctx)
			}
			s.writing.RUnlock()
			if err != nil {
				return err
			}
		}
	})
}

// endWrites ends the writes of all shops for good, and the follower too. Then the shops may be switched off.
func (s *stage) endWrites() {
	s.writing.Lock()
	defer s.writing.Unlock()
	s.written = true
	s.endFollowing()
}

// paused calls do while no shop writes.
func (s *stage) paused(do func() error) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	return do()
}

// freshMessages times messages from the call that writes them at one shop until a follower at another shop has them.
type freshMessages struct {
	mu       sync.Mutex // guards what follows
	underway map[string]time.Time
	took     []time.Duration
}

// next returns the text of a message that is sent now.
func (f *freshMessages) next() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.underway == nil {
		f.underway = make(map[string]time.Time)
	}
	text := light.Text()
	f.underway[text] = time.Now()
	return text
}

func (f *freshMessages) follow(ctx context.Context, session *client.Session, since string) error {
	for change, err := range session.Follow(ctx, since) {
		if err != nil {
			return fmt.Errorf("follow %s: %w", session.ID, err)
		}
		if change.Message == nil {
			continue
		}
		var text string
		if err := json.Unmarshal(change.Message.Content, &text); err != nil {
			return fmt.Errorf("follow %s: %w", session.ID, err)
		}
		f.arrived(text)
	}
	return ctx.Err()
}

func (f *freshMessages) arrived(text string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if sent, timed := f.underway[text]; timed {
		f.took = append(f.took, time.Since(sent))
		delete(f.underway, text)
	}
}

// allArrived returns an error while a message is on its way.
func (f *freshMessages) allArrived(context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.underway) > 0 {
		return fmt.Errorf("%d are on their way", len(f.underway))
	}
	return nil
}

// slowest returns the longest time since the last call of [freshMessages.take].
func (f *freshMessages) slowest() (longest time.Duration) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, took := range f.took {
		longest = max(longest, took)
	}
	return longest
}

// take returns the times since the last call, in ascending order.
func (f *freshMessages) take() []time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	took := f.took
	f.took = nil
	slices.Sort(took)
	return took
}
