package repair

import "time"

// Limits and intervals.
const (
	FetchTimeout  = 5 * time.Second  // of one request for an op
	FetchTries    = 4                // requests to all nodes in a row, while each brings an [ErrBadAnswer]
	DigestTimeout = 20 * time.Second // of one request for a digest
	RepairEvery   = 30 * time.Second // between two calls of [Repairer.RetryAll]
)

// A digest of several sessions ends with the session that reaches one of these limits.
const (
	DigestMessages = 50_000    // messages that were read for the digest
	DigestBytes    = 256 << 10 // of the digest's list of sessions
)
