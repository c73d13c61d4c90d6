package repair

import "time"

// Limits and intervals.
const (
	FetchTimeout  = 5 * time.Second  // one request for an op
	FetchTries    = 4                // in a row, as long as answers come that do not fit ([ErrBadAnswer])
	DigestTimeout = 20 * time.Second // one request for a digest
	RepairEvery   = 30 * time.Second // between tries to repair what could not be repaired
)
