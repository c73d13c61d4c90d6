package liveness

import "time"

// Limits and intervals.
const (
	MoveEvery = 10 * time.Second // between moves to another core node: frames get up meanwhile
	MoveAfter = 3                // refused or unanswered attaches in a row: another core node may be ready
)
