package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/ahead"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/drive"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Times and bounds of sessions that are fetched ahead of their spaces.
const (
	aheadTimeout = 10 * time.Second      // for one answer of the core node, also over a thin link
	aheadWait    = time.Second           // that a request waits for more of a session of which the store has something
	aheadPause   = 30 * time.Second      // without questions after no answer came: an earlier version has none
	aheadNever   = 5 * time.Minute       // without questions for a session that cannot be had so
	aheadEvery   = time.Second           // between questions for what is new in a session
	aheadGap     = 50 * time.Millisecond // the same while somebody asks for it
	aheadFirst   = 2 * time.Second       // so long after its start an edge may be about to hear what the core has
	aheadAfter   = 10 * time.Second      // so long after its space was here, a session is the store's again in any case
	aheadAtOnce  = 4                     // sessions that are fetched at a time
	maxLater     = 4096                  // sessions of which it is remembered that the core is not to be asked
)

// errNoAnswer says that the core node did not tell of a session.
var errNoAnswer = errors.New("no answer of the core")

// errGone says that the core has nothing to show of a session any more.
var errGone = errors.New("the session was erased")

// fetch gets a session from the core ahead of its space, if it can be had in time, and reports
// whether it is here. It goes on to come when the time is up.
func (f *fetched) fetch(ctx context.Context, space, id string, wait time.Duration) bool {
	if done := f.begin(topic{space, id}); done != nil {
		timer := time.NewTimer(wait)
		defer timer.Stop()
		select {
		case <-done:
		case <-timer.C:
		case <-ctx.Done():
		}
	}
	return f.has(space, id)
}

// begin asks for a session, once for all who want it at a time. done is closed at the end; it is
// nil if there is nothing to be waited for.
func (f *fetched) begin(key topic) (done <-chan struct{}) {
	has := f.has(key.space, key.session)
	f.mu.Lock()
	defer f.mu.Unlock()
	if has {
		f.wanted[key] = true
		f.hurry()
		return nil
	}
	if asked := f.asking[key]; asked != nil {
		return asked
	}
	if now := time.Now(); f.ctx.Err() != nil || f.core == "" || now.Before(f.pause) || now.Before(f.later[key]) {
		return nil
	}
	asked, ctx, core := make(chan struct{}), f.ctx, f.core
	f.asking[key] = asked
	f.tasks.Go(func() { f.get(ctx, core, key, asked) })
	return asked
}

func (f *fetched) get(ctx context.Context, core string, key topic, done chan struct{}) {
	defer close(done)
	var err error
	select {
	case f.slots <- struct{}{}:
		err = f.bring(ctx, core, key)
		<-f.slots
	case <-ctx.Done():
		err = ctx.Err()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.asking, key)
	if len(f.later) == maxLater {
		clear(f.later)
	}
	f.later[key] = time.Now().Add(aheadEvery)
	if err == nil {
		return
	}
	f.node.cfg.Log.Debug("session not had ahead of its space", slog.String("space", key.space),
		slog.String("session", key.session), slog.Any("error", err))
	if !errors.Is(err, errNoAnswer) {
		f.later[key] = time.Now().Add(aheadNever)
	} else if f.core == core {
		f.pause = time.Now().Add(aheadPause)
	}
}

// bring puts a session into the set if the core has more of it than the store.
func (f *fetched) bring(ctx context.Context, core string, key topic) error {
	var held vclock.Vector
	err := f.node.View(func(r session.Reader) (err error) {
		held, err = session.Vector(r, key.space, key.session)
		return err
	})
	if err != nil {
		return err
	}
	told, err := f.ask(ctx, core, key, held)
	if err != nil || len(told.Ops) == 0 {
		return err
	}
	one, err := f.stored(ahead.New(key.space, key.session))
	for err == nil {
		if one, err = one.Take(told.Ops); err != nil || !told.More {
			break
		}
		if held, err = one.Vector(); err == nil {
			told, err = f.ask(ctx, core, key, held)
		}
	}
	if err == nil {
		one, err = f.waiting(one)
	}
	if err != nil {
		return err
	}
	f.writing.Lock()
	defer f.writing.Unlock()
	if one, err = f.stored(one); err != nil { // what was written meanwhile
		return err
	}
	if _, room := f.set.Load().With(one); !room {
		return fmt.Errorf("no room for session %s: %w", key.session, ahead.ErrNotAhead)
	}
	f.replace(one)
	f.mu.Lock()
	f.asked[key] = time.Now()
	f.mu.Unlock()
	return nil
}

// ask asks a core node for what it has of a session beyond held. A session whose name was used
// again comes with its space.
func (f *fetched) ask(ctx context.Context, core string, key topic, held vclock.Vector) (protocol.SessionOps, error) {
	told, err := f.node.askSession(ctx, core, protocol.SessionAsk{Space: key.space, Session: key.session, Held: held})
	if err != nil {
		return told, fmt.Errorf("%w: %w", errNoAnswer, err)
	}
	if !told.Whole {
		return told, errGone
	}
	lost, err := f.lost(told)
	if err == nil && (lost || told.Session != key.session) {
		err = ahead.ErrNotAhead
	}
	return told, err
}

// lost reports whether ops were written under the origin of this node that its store does not have:
// it is a copy, or was put back. It takes a new origin soon, and writes nothing upon them before.
func (f *fetched) lost(told protocol.SessionOps) (bool, error) {
	own := protocol.Feed{Space: told.Space, Origin: f.node.Origin()}
	var head protocol.Head
	err := f.node.View(func(r session.Reader) (err error) {
		head, err = replica.HeadOf(r, own)
		return err
	})
	for _, e := range told.Ops {
		op, bad := session.DecodeOp(e.Bytes)
		if err = errors.Join(err, bad); err != nil || op.Dot.Origin == own.Origin && op.Dot.Seq > head.Seq {
			return err == nil, err
		}
	}
	return false, err
}

// askSession asks a core node for ops of a session.
func (n *Node) askSession(ctx context.Context, core string, ask protocol.SessionAsk) (told protocol.SessionOps, err error) {
	n.mu.Lock()
	request := n.request
	n.mu.Unlock()
	data, err := protocol.AppendMessage(nil, ask)
	if err != nil || request == nil {
		return told, errors.Join(err, protocol.ErrUnexpected)
	}
	ctx, cancel := context.WithTimeout(ctx, aheadTimeout)
	defer cancel()
	answer, err := request(ctx, protocol.SessionSubject(core), data)
	if err != nil {
		return told, fmt.Errorf("ask %s for a session: %w", core, err)
	}
	m, err := protocol.DecodeMessage(answer)
	told, ok := m.(protocol.SessionOps)
	if err != nil || !ok || told.Space != ask.Space {
		n.MessageDropped()
		return told, fmt.Errorf("answer of %s: %w", core, errors.Join(err, protocol.ErrUnexpected))
	}
	return told, nil
}

// AnswerSession gives another node a session ahead of its space; data is an encoded SessionAsk.
func (n *Node) AnswerSession(data []byte, reply string, publish func(subject string, data []byte) error) {
	m, err := protocol.DecodeMessage(data)
	ask, ok := m.(protocol.SessionAsk)
	if err != nil || !ok || reply == "" {
		n.MessageDropped()
		n.cfg.Log.Warn("question for a session dropped", slog.Any("error", err))
		return
	}
	var told protocol.SessionOps
	err = n.read(context.Background(), func(r session.Reader) error {
		told, err = drive.SessionOps(r, ask)
		return err
	})
	var answer []byte
	if err == nil {
		answer, err = protocol.AppendMessage(nil, told)
	}
	if err == nil {
		err = publish(reply, answer)
	}
	if err != nil {
		n.cfg.Log.Warn("session not told", slog.String("space", ask.Space), slog.Any("error", err))
	}
}

// Run keeps the sessions up to date until the store has them too.
func (f *fetched) Run(ctx context.Context) error {
	defer func() {
		f.mu.Lock()
		f.stop()
		f.mu.Unlock()
		f.tasks.Wait()
	}()
	for {
		err := errors.Join(f.compare(), f.remember(ctx), f.settle())
		for _, one := range f.set.Load().All() {
			err = errors.Join(err, f.keepUp(ctx, one))
		}
		if err != nil && ctx.Err() == nil {
			f.node.cfg.Log.Debug("sessions ahead of their spaces", slog.Any("error", err))
		}
		if !pauseFor(ctx, aheadGap, nil) || !pauseFor(ctx, aheadEvery-aheadGap, f.due) {
			return ctx.Err()
		}
	}
}

// pauseFor waits, or until early gives something; false when ctx ends.
func pauseFor(ctx context.Context, d time.Duration, early <-chan struct{}) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
	case <-early:
	}
	return true
}

// hurry has the sessions looked at soon.
func (f *fetched) hurry() {
	if f.set.Load() == nil && f.part.Load() == f.lacking.Load() {
		return
	}
	select {
	case f.due <- struct{}{}:
	default:
	}
}

// settle finds out whether anything that this node wrote still waits in the store.
func (f *fetched) settle() error {
	if !f.owes.Load() || f.set.Load() != nil {
		return nil
	}
	owes := false
	err := f.node.View(func(r session.Reader) error {
		spaces, err := replica.Spaces(r)
		for _, space := range spaces {
			waits, bad := replica.Waiting(r, space, "", f.wrote)
			owes = owes || waits
			err = errors.Join(err, bad)
		}
		return err
	})
	if err == nil {
		f.owes.Store(owes)
	}
	return err
}

// keepUp has the store's records count again for a session, once they have as much. Until then it
// adds what is new.
func (f *fetched) keepUp(ctx context.Context, one *ahead.Session) error {
	if done, err := f.drop(one); done || err != nil {
		return err
	}
	key := topic{one.Space, one.ID}
	f.mu.Lock()
	core := f.core
	ask := core != "" && (f.wanted[key] || time.Since(f.asked[key]) >= aheadEvery)
	if ask {
		delete(f.wanted, key)
	}
	f.mu.Unlock()
	if ask {
		return f.renew(ctx, core, key)
	}
	return nil
}

// drop takes a session out of the set if the store has as much of it; else it adds what the store has more.
func (f *fetched) drop(one *ahead.Session) (bool, error) {
	f.writing.Lock()
	defer f.writing.Unlock()
	if one = f.set.Load().Of(one.Space, one.ID); one == nil {
		return true, nil
	}
	held, err := one.Vector()
	if err != nil {
		return false, err
	}
	var stored vclock.Vector
	var waits []protocol.Entry // what was written here is not shown without what it answers
	err = f.node.View(func(r session.Reader) (err error) {
		if stored, err = session.Vector(r, one.Space, one.ID); err == nil {
			waits, err = replica.WaitingOps(r, one.Space, one.ID)
		}
		return err
	})
	switch {
	case err != nil:
		return false, err
	case stored.Includes(held) || len(waits) == 0 && (f.overdue(one.Space) || !f.node.Carries(one.Space)):
		f.remove(one)
		return true, nil
	case held.Includes(stored):
		return false, nil
	}
	next, err := f.stored(one)
	if err == nil {
		f.replace(next)
	}
	return false, err
}

// renew gets what is new at the core. What was erased there is not shown any longer.
func (f *fetched) renew(ctx context.Context, core string, key topic) error {
	for more := true; more; {
		held, err := f.set.Load().Of(key.space, key.session).Vector()
		if err != nil {
			return err
		}
		told, err := f.ask(ctx, core, key, held)
		f.writing.Lock()
		one := f.set.Load().Of(key.space, key.session)
		if errors.Is(err, errGone) {
			f.remove(one)
		}
		if more = told.More; err == nil && len(told.Ops) > 0 {
			if one, err = one.Take(told.Ops); err == nil { // it may have been written to since
				f.replace(one)
			}
		}
		f.writing.Unlock()
		if err != nil {
			return fmt.Errorf("session %s ahead of its space: %w", key.session, err)
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.asked[key] = time.Now()
	return nil
}
