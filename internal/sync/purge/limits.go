package purge

// Limits and intervals.
const (
	PurgeBatch = 250 // records of an erased session removed in one commit: 5 ms of work
)
