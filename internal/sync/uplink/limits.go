package uplink

import "time"

// Limits and intervals.
const (
	MaxUplinkInputs = 1024             // inputs that may wait; further senders block
	KeepEvery       = time.Second      // between calls of [Uplink.Tick]
	SendTimeout     = 15 * time.Second // one publication or question
	GiveUpAfter     = 3                // unanswered requests for a damaged op of this node, until it is given up
	GiveUpPause     = 20 * time.Second // between two requests that count
)
