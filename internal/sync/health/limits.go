package health

import "time"

// Limits and intervals.
const (
	ReportEvery  = 15 * time.Second    // shortest time between two reports
	BehindAfter  = 10 * time.Second    // what an edge lacks for less than this is an ordinary delay
	ReportAnyway = 5 * time.Minute     // longest time, when nothing has changed
	ReportKept   = 90 * 24 * time.Hour // after which an edge that is not heard any more is not listed
)
