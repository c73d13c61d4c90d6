package repair

import "time"

// Limits and intervals.
const (
	FetchTimeout  = 5 * time.Second  // one request for an op
	FetchTries    = 4                // in a row, as long as answers come that do not fit ([ErrBadAnswer])
	DigestTimeout = 20 * time.Second // one request for a digest
	RepairEvery   = 30 * time.Second // between tries to repair what could not be repaired
)

const (
	// A digest of several sessions ends with the one that reaches one of these.
	DigestMessages = 50_000    // read for it
	DigestBytes    = 256 << 10 // of its list of sessions
)
