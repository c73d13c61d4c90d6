package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/node/clock"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/readcache"
	"github.com/causeway-sync/causeway/internal/sync/completeness"
	"github.com/causeway-sync/causeway/internal/sync/hidden"
	"github.com/causeway-sync/causeway/internal/sync/storeread"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/protocol"
)

// overdueSessions hides overdue sessions from clients. Reads and writes ask it, and the sweep calls expireRefused.
//
// A session is overdue when its time is over, and no op has expired it yet. The sweep writes that op later: at a core node
// after its grace, and at an edge only where [sweep.Chores] allows it. Clients must not see the session meanwhile.
//
// The rules are those of the sweep. So no session is overdue while later writes to its space may be on their way.
//
// A clock that is set back must not show a session again. So the node remembers each session that it has found overdue, and writes
// that expiry at its next sweep, without a grace. An edge that leaves the expiry to the core stores a note instead.
type overdueSessions struct {
	name   string // of the node
	reads  *storeReads
	clock  *clock.Clock
	idle   *idle
	chores sweep.Chores
	node   interface {
		wholeness(space string) completeness.Wholeness
		running() protocol.Instant
		sweepUpdate(context.Context, func(session.Tx) error) error
		writeOwn(context.Context, session.Command) error
	}
}

// overdueCheck reports whether a session of one space is overdue. m is its head, and may be nil.
type overdueCheck func(r session.Reader, id string, m *session.Head) (bool, error)

// checkFor returns the check for a space. It may wait for the uplink, so it is called before the store is read.
func (o *overdueSessions) checkFor(space string) overdueCheck {
	lacks := o.node.wholeness(space).Lacks()
	return func(r session.Reader, id string, m *session.Head) (bool, error) {
		if noted, err := o.hasNote(r, space, id, m); noted || lacks || err != nil {
			return noted, err
		}
		over, err := o.timeIsOver(r, space, id, m)
		if over {
			o.noteRefused(space, id, m)
		}
		return over, err
	}
}

// of is the check for a caller without the head.
func (check overdueCheck) of(r session.Reader, space, id string) (bool, error) {
	m, err := session.HeadAt(r, space, id)
	if err != nil {
		return false, err
	}
	return check(r, id, m)
}

// leaveOut returns the documents of the sessions that are not overdue. The documents must still have their stored ids.
func (check overdueCheck) leaveOut(r session.Reader, docs []session.Document) ([]session.Document, error) {
	left := docs[:0]
	for _, doc := range docs {
		if doc.ExpiresAt != nil {
			overdue, err := check.of(r, doc.Space, doc.ID)
			if err != nil {
				return nil, err
			}
			if overdue {
				continue
			}
		}
		left = append(left, doc)
	}
	return left, nil
}

// hasNote reports whether the edge has stored that a session is over. Like an expiry, the note also counts while the edge catches up.
func (o *overdueSessions) hasNote(r session.Reader, space, id string, m *session.Head) (bool, error) {
	if m == nil || m.ExpiresAt() == 0 || !m.Visible() || o.chores.MayExpire(space, m.Vector) {
		return false, nil
	}
	return hidden.Has(r, space, id, m.Vector)
}

func (o *overdueSessions) timeIsOver(r session.Reader, space, id string, m *session.Head) (bool, error) {
	if m == nil || m.ExpiresAt() == 0 {
		return false, nil
	}
	now := o.clock.Moment()
	due := m.DueAt(session.Due{Space: space, Session: id}, now.Millis())
	o.idle.mu.Lock()
	defer o.idle.mu.Unlock()
	if m.Visible() && o.idle.decide.Refused(due) {
		return true, nil
	}
	return o.idle.decide.Overdue(r, o.node.running(), now, due)
}

func (o *overdueSessions) noteRefused(space, id string, m *session.Head) {
	o.idle.mu.Lock()
	defer o.idle.mu.Unlock()
	o.idle.decide.Refuse(session.Due{Space: space, Session: id, Version: m.Vector})
}

// expireRefused writes the expiry of the sessions that were found overdue. Those that the node may not expire get
// a note of package hidden.
func (o *overdueSessions) expireRefused(ctx context.Context) (failed error) {
	o.idle.mu.Lock()
	refusals := o.idle.decide.Refusals()
	o.idle.mu.Unlock()
	for _, due := range refusals {
		if !o.chores.MayExpire(due.Space, due.Version) {
			failed = cmp.Or(failed, o.keepHidden(ctx, due))
			continue
		}
		failed = cmp.Or(failed, o.expireBefore(ctx, &session.Command{Space: due.Space, Session: due.Session}))
		m, err := storeread.Value(o.reads.View, func(r session.Reader) (*session.Head, error) { return session.HeadAt(r, due.Space, due.Session) })
		failed = cmp.Or(failed, err)
		if err == nil && (m == nil || !due.Version.Includes(m.Vector)) {
			o.idle.mu.Lock()
			o.idle.decide.Settle(due)
			o.idle.mu.Unlock()
		}
	}
	return failed
}

// keepHidden moves a refusal from memory to the store.
func (o *overdueSessions) keepHidden(ctx context.Context, due session.Due) error {
	noted, err := storeread.Value(o.reads.View, func(r session.Reader) (bool, error) { return hidden.Has(r, due.Space, due.Session, due.Version) })
	if err == nil && !noted {
		err = o.node.sweepUpdate(ctx, func(tx session.Tx) error { return hidden.Note(tx, due.Space, due.Session, due.Version) })
	}
	if err != nil {
		return fmt.Errorf("note that session %s is over: %w", due.Session, err)
	}
	o.idle.mu.Lock()
	defer o.idle.mu.Unlock()
	o.idle.decide.Settle(due)
	return nil
}

// find returns the head of a session if the session is overdue, and otherwise nil.
func (o *overdueSessions) find(space, id string) (m *session.Head, err error) {
	var noted, over bool
	set := o.reads.ahead.Load()
	err = o.reads.store.CachedView(func(r session.Reader, _ *readcache.View) (err error) { // each call of a turn comes here
		r = set.Over(r)
		if m, err = session.HeadAt(r, space, id); err == nil {
			noted, err = o.hasNote(r, space, id, m)
		}
		if err == nil && !noted {
			over, err = o.timeIsOver(r, space, id, m)
		}
		return err
	})
	if errors.Is(err, session.ErrCorrupt) { // the call itself meets the damage, and has it mended
		return nil, nil
	}
	if noted {
		return m, nil
	}
	if err != nil || !over || o.node.wholeness(space).Lacks() {
		return nil, err
	}
	o.noteRefused(space, id, m)
	return m, nil
}

// expireBefore writes the expiry of the session that a client's command is about, if that session is overdue. Otherwise
// the command would bring back a session that reads have refused.
func (o *overdueSessions) expireBefore(ctx context.Context, cmd *session.Command) error {
	if _, erases := cmd.Do.(session.EraseSession); erases {
		return nil
	}
	m, err := o.find(cmd.Space, cmd.Session)
	if m == nil {
		return err
	}
	expiry, _ := sweep.Expiry(session.Due{Space: cmd.Space, Session: cmd.Session, Idle: true, Version: m.Vector}, o.name)
	if err := o.node.writeOwn(ctx, expiry); err != nil && !sweep.Settled(err) {
		return fmt.Errorf("expire session %s: %w", cmd.Session, err)
	}
	return nil
}
