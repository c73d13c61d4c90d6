package streams

import "time"

// Limits and intervals.
const (
	MaxCoreIngestOps = 1024             // ops that a core node takes into one commit
	RewindPatience   = 15 * time.Second // how long a stream may end before our position; see [Position.Against]
	// EndQuiet is the silence of a consumer after which the stream is asked whether
	// it has more. A second consumer that is silent at the same place reads from a
	// copy that lost the end: that is read from the leader.
	EndQuiet = 5 * time.Second
)
