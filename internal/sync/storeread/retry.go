package storeread

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// MendWait is how long what a client asked for waits until a damaged record is repaired.
const MendWait = 2 * time.Second

// WaitFor is how long a client waits for a record. Contents come in large answers, which take time on a thin link.
func WaitFor(c *session.CorruptError) time.Duration {
	if IsAway(c) {
		return SessionTimeout
	}
	return MendWait
}

// maxMended bounds the damaged records that one request has repaired. Contents that it has fetched do not count.
const maxMended = 8

// Damage remembers the damaged records that one request has met. The zero value is ready for use.
type Damage struct {
	tried  map[string]bool
	mended int
}

// Next returns the record to repair before the request runs again, or nil if the request has to fail with err.
func (d *Damage) Next(err error) *session.CorruptError {
	c, damaged := errors.AsType[*session.CorruptError](err)
	if !damaged || d.tried[string(c.Key)] || d.mended == maxMended {
		return nil
	}
	if d.tried == nil {
		d.tried = map[string]bool{}
	}
	if d.tried[string(c.Key)] = true; !IsAway(c) {
		d.mended++
	}
	return c
}

// SessionTimeout is how long a core node may take to send a part of a session, also over a thin link.
const SessionTimeout = 10 * time.Second

// IsAway reports whether a record is sound, and has only the outline of its op.
func IsAway(c *session.CorruptError) bool { return errors.Is(c.Err, session.ErrHistoryAway) }
