package audit

import "time"

// Limits of the audit log.
const (
	MaxFieldBytes = 256     // of a text in a line; a longer text is cut and ends with "…"
	MaxScopeBytes = 8 << 10 // of the scope of a new token, and of the spaces of a node
	MaxListItems  = 64      // of a list in a line

	// MaxFileBytes is the size at which a file is rotated.
	MaxFileBytes = 64 << 20

	// RefusalWindow is the time in which at most MaxRefusals refusals get a line, and at most MaxClientRefusals of one
	// address. One line counts the others.
	RefusalWindow     = 10 * time.Second
	MaxRefusals       = 500
	MaxClientRefusals = 100

	// CarriedWindow is the time in which at most MaxCarriedFeeds feeds that one edge sends for other nodes get lines, two
	// each at most. One more line counts the frames of further feeds.
	CarriedWindow   = 10 * time.Minute
	MaxCarriedFeeds = 50

	// ReadAgain is the time after which the same reader of a session gets another line.
	ReadAgain = 10 * time.Minute

	readersKnown = 10_000      // readers that are remembered for ReadAgain
	rotateAgain  = time.Minute // between two attempts at a rotation that fails
)
