package sweep

import "time"

// Limits and intervals.
const (
	SweepBatch   = 256     // due or erased sessions looked at in one pass of a sweep
	MaxIdleNotes = 1 << 16 // sessions of which a node remembers when it saw them change; twice as many at most
	// CauseWait is how long the followers of a space are not given an op whose cause has not come; see [changelog.SpacePage].
	CauseWait = time.Minute
	// LostCauseWait is how long an op waits for a cause while the node is level with the core. Then the session shows the op
	// without that cause. The wait is long because an edit of a text is only listed as a conflict without its cause.
	LostCauseWait  = time.Hour
	SweepEvery     = time.Second // between sweeps
	CoreSweepGrace = time.Minute // how much later than the opening node a core node writes an expiry
	KeepAgeEvery   = time.Minute // between commits of how long the store was in use
)
