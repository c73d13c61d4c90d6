package modelserver

import "time"

const (
	// MaxAnswerBytes bounds the stream of one answer, as the server sends it.
	MaxAnswerBytes = 32 << 20
	// DefaultSilence is how long a server may give no output, unless its configuration says otherwise.
	DefaultSilence = 5 * time.Minute

	maxEventBytes    = 4 << 20
	maxRefusalBytes  = 16 << 10
	maxHeaderBytes   = 64 << 10
	idleConnections  = 64                    // kept for each host
	maxResends       = 4                     // of a request whose reused connection was closed
	drainTimeout     = 50 * time.Millisecond // for the end of the body after the last event
	firstProbe       = time.Second           // after a failure; the pause then doubles
	maxProbePause    = 15 * time.Second
	maxPingPause     = 4 * time.Second // for a server that cannot be reached, whose checks cost nothing
	busyRetry        = 2 * time.Second // for the client of a busy server that names no time
	failureProbeWait = 2 * time.Second // of a failed turn for the probe, before the next server is asked
	maxRetryPause    = time.Minute     // between probes, whatever Retry-After says

	hangLimit    = 30 * time.Second // two thirds of silence, and one third for a probe
	suspectAfter = 2                // calls in a row whose clients left before any output

	checkLinkAfter = 800 * time.Millisecond // in which nothing has come back from a server
	checkLinkEvery = 200 * time.Millisecond
	deadLinkAfter  = 2600 * time.Millisecond // with one more tick, a turn stays below 3 s
	longEventBytes = 8 << 10                 // more than any keep-alive has

	pingPatience   = 7 * time.Second
	pingRoundTrips = 4                // that a ping gets besides: for DNS, TCP, TLS and HTTP
	pingOwnEvery   = 30 * time.Second // for a server without a key
	pingPaidEvery  = 10 * time.Minute // for the others, which are often behind a metered link
	maxListBytes   = 64 << 10
	slowUpload     = 32 << 10 // bytes a second

	rememberRefusals   = 10 * time.Minute
	maxRefusals        = 256 // different settings for each server
	leastTokens        = 64  // of a history that is shortened after an overflow
	leastSuspectTokens = 512 // likewise, after a refusal that only may be an overflow
	bufferCopies       = 2   // of what was read and is not passed on yet

	rememberLessons = time.Hour // what a server has refused of one chat
	maxLessons      = 4096      // chats for each server

	rememberRoom    = time.Hour // how many tokens fit into a server's shared context
	answerTokens    = 1000      // that an answer is expected to take of that context
	maxRepeatsAlone = 3         // of a call that the server has ended for a full context
)
