package refill

import "time"

// Limits and intervals.
const (
	RefillEvery    = 5 * time.Minute  // between visits without doubt, with jitter
	RefillPatience = 10 * time.Second // without progress, until a visit ends
	RefillSpread   = time.Second      // before the visits for one doubt, which may be raised by each stream
	RefillGap      = 10 * time.Second // between visits of one peer, however many the doubts
	RefillAgain    = time.Minute      // until a peer that was visited in doubt is visited again, with jitter
	RefillRetry    = time.Second      // before a peer that did not answer is asked again; doubles
	RefillRetryMax = time.Minute      // longest such pause
	RefillWait     = 10 * time.Second // until edges may attach although no peer has answered since the start
)
