package session

import (
	"fmt"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/vclock"
)

// The activity index and the expiry index are updated lazily, so most writes do not touch them. A session moves in the activity index
// only when it enters a new bucket of time; [listing.Recent] has the order within the newest buckets. An entry of the expiry index
// stays until it is due and the session turns out to be still active.

// Reindex updates the session's entries in the activity index and the expiry index.
func Reindex(tx Tx, space, session string, m *Head) error {
	var bucket uint64
	if m.Visible() {
		bucket = BucketOf(m.Active())
	}
	if bucket != m.Bucket {
		if err := MoveKey(tx, m.Bucket, bucket, func(n uint64) []byte { return ActivityKey(space, n, session) }); err != nil {
			return fmt.Errorf("index activity of session %s: %w", session, err)
		}
		m.Bucket = bucket
	}
	look := m.ExpiryIndex
	switch due := m.ExpiresAt(); {
	case !m.Visible() || due == 0:
		look = 0
	case look == 0 || due < look:
		look = due
	}
	if look != m.ExpiryIndex {
		if err := MoveKey(tx, m.ExpiryIndex, look, func(n uint64) []byte { return ExpiryKey(n, space, session) }); err != nil {
			return fmt.Errorf("index expiry of session %s: %w", session, err)
		}
		m.ExpiryIndex = look
	}
	return nil
}

// Due is a session whose entry in the expiry index is due for a check.
type Due struct {
	At             uint64 // of the index entry, in milliseconds
	Space, Session string
	Idle           bool          // it has been idle for its TTL: ExpireSession is due; if not, Postpone
	Version        vclock.Vector // the session's vector as it was found
	TTL            time.Duration // the idle time, or the duration of the deadline
	Deadline       bool          // the session has a deadline that a synchronised clock set
	Expires        uint64        // when the session expires, in milliseconds
}

// ExpiredBefore lists up to limit sessions that are due for an expiry check at now, in milliseconds since 1970, earliest first. The
// sweeper writes [ExpireSession] for those that are idle, with IfMatch set to Version, so that a write in between is noticed, and
// calls [Postpone] for the others.
func ExpiredBefore(r Reader, now uint64, limit int) ([]Due, error) {
	return ExpiredAfter(r, Due{}, now, limit)
}

// ExpiredAfter continues [ExpiredBefore] after one of its results.
func ExpiredAfter(r Reader, after Due, now uint64, limit int) ([]Due, error) {
	var due []Due
	var from []byte
	if after.Session != "" {
		from = append(ExpiryKey(after.At, after.Space, after.Session), 0)
	}
	for e, err := range r.Scan([]byte(ExpiryPrefix), from, false) {
		if err != nil {
			return nil, fmt.Errorf("scan expiries: %w", err)
		}
		d, err := ParseTimedKey(ExpiryPrefix, e.Key)
		if err != nil {
			return nil, err
		}
		if d.At > now || len(due) >= limit {
			break
		}
		due = append(due, d)
	}
	for i := range due {
		m, err := HeadAt(r, due[i].Space, due[i].Session)
		if err != nil {
			return nil, err
		}
		if m != nil {
			due[i] = m.DueAt(due[i], now)
		}
	}
	return due, nil
}

// DueAt returns due, which names the session, with what the head says at the time now, in milliseconds since 1970.
func (m *Head) DueAt(due Due, now uint64) Due {
	due.Version, due.Expires = m.Vector, m.ExpiresAt()
	due.Idle = m.Visible() && due.Expires != 0 && due.Expires <= now
	if m.Opened() {
		due.TTL = m.Opens[0].TTL
	}
	if d, ok := m.deadline(); ok {
		due.TTL, due.Deadline = time.Duration(d.After)*time.Millisecond, d.Trusted
	}
	return due
}

// LastTrusted reports whether the time of the last write to a session is from a synchronised clock. The op that arrived last need not
// be that write: any op that it had not seen may be later. A deadline counts from its own op, so no later write vouches for it.
func LastTrusted(r Reader, space, session string) (bool, error) {
	m, err := HeadAt(r, space, session)
	if err != nil || m == nil || m.Slots == 0 {
		return false, err
	}
	if d, fixed := m.deadline(); fixed && !d.Never && !d.Trusted {
		return false, nil
	}
	e, err := LogEntryAt(r, space, session, m.Slots)
	if err != nil {
		return false, err
	}
	last, _, err := OutlineAt(r, space, e.Dot)
	if err != nil || last.Made().Trust != clocksync.Synced {
		return false, err
	}
	if last, err = WideAt(r, space, e.Dot); err != nil {
		return false, err
	}
	for origin, seq := range m.Vector.Beyond(last.Deps).All() {
		dot := vclock.Dot{Origin: origin, Seq: seq}
		if dot == last.Dot {
			continue
		}
		if op, _, err := OutlineAt(r, space, dot); err != nil || op.Made().Trust != clocksync.Synced {
			return false, err
		}
	}
	return true, nil
}

// Postpone moves the index entry of an active session to its earliest possible expiry, or deletes the entry if there is none.
func Postpone(tx Tx, due Due) error {
	if err := tx.Delete(ExpiryKey(due.At, due.Space, due.Session)); err != nil {
		return fmt.Errorf("postpone expiry of session %s: %w", due.Session, err)
	}
	m, err := HeadAt(tx, due.Space, due.Session)
	switch {
	case err != nil:
		return err
	case m == nil || m.Erased || m.ExpiryIndex != due.At:
		return nil
	}
	m.ExpiryIndex = 0
	if err := Reindex(tx, due.Space, due.Session, m); err != nil {
		return err
	}
	return PutHead(tx, due.Space, due.Session, m)
}
