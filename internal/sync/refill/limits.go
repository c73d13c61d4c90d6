package refill

import "time"

// Limits and intervals.
const (
	RefillEvery    = 5 * time.Minute  // between visits without doubt, with jitter
	RefillPatience = 10 * time.Second // without progress, until a visit fails
	RefillSpread   = time.Second      // before the visits for one doubt, which may be raised by each stream
	RefillGap      = 10 * time.Second // between visits of one peer, however many the doubts
	RefillAgain    = time.Minute      // until a peer that was visited in doubt is visited again, with jitter
	RefillRetry    = time.Second      // before a peer that did not answer is asked again; doubles
	RefillRetryMax = time.Minute      // longest such pause
	RefillRetries  = 2                // further attaches in one visit, at most, if a peer does not answer
	RefillWait     = 10 * time.Second // until edges may attach, and are asked for ops, although no peer has answered
	RefillWaitMax  = 40 * time.Second // the same while a peer is starting, or its visits break off
)
