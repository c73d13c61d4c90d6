package loop

import (
	"errors"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
)

// MendWait is how long what a client asked for waits until a damaged record is repaired.
const MendWait = 2 * time.Second

// WaitFor is how long a client waits for a record. Contents come in large answers, which take time on a thin link.
func WaitFor(c *session.CorruptError) time.Duration {
	if isAway(c) {
		return AheadTimeout
	}
	return MendWait
}

// maxMended bounds the damaged records that one request has repaired. Contents that it has fetched do not count.
const maxMended = 8

// Mended does what a client asked for. If a damaged record is in the way, mend has it
// repaired (see [Repairs.Mend]), and it is done again: do may run several times.
func Mended(do func(then func(error)), mend func(c *session.CorruptError, then func()), then func(error)) {
	do(func(err error) {
		if err == nil {
			then(nil)
		} else {
			mendAfter(err, do, mend, then)
		}
	})
}

// mendAfter is [Mended] after the first try has failed with err.
func mendAfter(err error, do func(then func(error)), mend func(c *session.CorruptError, then func()), then func(error)) {
	tried, mended := make(map[string]bool), 0
	repeat(func(more func(bool)) {
		c, damaged := errors.AsType[*session.CorruptError](err)
		if !damaged || tried[string(c.Key)] || mended == maxMended {
			more(false)
			return
		}
		if tried[string(c.Key)] = true; !isAway(c) {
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

// AheadTimeout is how long a core node may take to send a part of a session, also over a thin link.
const AheadTimeout = 10 * time.Second
