package modelserver

import "time"

const (
	// MaxAnswerBytes bounds the stream of one answer, as the server sends it.
	MaxAnswerBytes = 32 << 20
	// DefaultSilence is how long a server may send no event, unless its configuration says otherwise.
	DefaultSilence = 30 * time.Second

	maxEventBytes   = 4 << 20
	maxRefusalBytes = 16 << 10
	maxHeaderBytes  = 64 << 10
	idleConnections = 64                    // kept for each host
	drainTimeout    = 50 * time.Millisecond // for the end of the body after the last event
	firstProbe      = time.Second           // after a failure; the pause then doubles
	maxProbePause   = 15 * time.Second
)
