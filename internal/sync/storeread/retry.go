package storeread

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/callback"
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

// Retry does what a client asked for. If a damaged record is in the way, mend has it
// repaired (see [repair.Repairer.Mend]), and it is done again: do may run several times.
func Retry(do func(then func(error)), mend func(c *session.CorruptError, then func()), then func(error)) {
	do(func(err error) {
		if err == nil {
			then(nil)
		} else {
			retryAfter(err, do, mend, then)
		}
	})
}

// retryAfter is [Retry] after the first try has failed with err.
func retryAfter(err error, do func(then func(error)), mend func(c *session.CorruptError, then func()), then func(error)) {
	tried, mended := make(map[string]bool), 0
	callback.Repeat(func(more func(bool)) {
		c, damaged := errors.AsType[*session.CorruptError](err)
		if !damaged || tried[string(c.Key)] || mended == maxMended {
			more(false)
			return
		}
		if tried[string(c.Key)] = true; !IsAway(c) {
			mended++
		}
		mend(c, func() {
			do(func(e error) {
				err = e
				more(true)
			})
		})
	}, func() { then(err) })
}

// SessionTimeout is how long a core node may take to send a part of a session, also over a thin link.
const SessionTimeout = 10 * time.Second

// IsAway reports whether a record is sound, and has only the outline of its op.
func IsAway(c *session.CorruptError) bool { return errors.Is(c.Err, session.ErrHistoryAway) }
