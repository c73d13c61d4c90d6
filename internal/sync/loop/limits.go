package loop

import (
	"time"
)

// Inputs that may wait for a loop; whoever has more of them waits.
const (
	MaxUplinkInputs   = 1024
	MaxDeliveryInputs = 4096
)

// Bounds on what is done in one go, and times that both shells keep.
const (
	MaxEdgeIngestOps = 256     // ops that an edge takes into one commit: fits its transaction
	MaxCoreIngestOps = 1024    // the same at a core node
	SweepBatch       = 256     // due or erased sessions looked at in one pass of a sweep
	MaxIdleNotes     = 1 << 16 // sessions of which a node remembers when it saw them change; twice as many at most
	PurgeBatch       = 250     // records of an erased session removed in one commit: 5 ms of work
	// A digest of several sessions ends with the one that reaches one of these.
	DigestMessages = 50_000    // read for it
	DigestBytes    = 256 << 10 // of its list of sessions
	// MaxAnswerBytes bounds an answer that is kept for retries, so that keyed
	// writes to a big session do not store it again and again. A retry of a write
	// whose answer was larger is told the present state.
	MaxAnswerBytes = 16 << 10
	// MaxAnswerRecords is how many records of a session are read for the answer while
	// others wait to write. What is larger is shown after the commit: see [Answer.Show].
	MaxAnswerRecords = 128

	// CauseWait is how long the followers of a space are not given an op whose cause has not come; see [SpacePage].
	CauseWait = time.Minute
	// LostCauseWait is how long an op waits for a cause while the node is level with the core. Then the session shows the op
	// without that cause. The wait is long because an edit of a text can land at another place without its cause.
	LostCauseWait = time.Hour

	SweepEvery     = time.Second      // between sweeps
	CoreSweepGrace = time.Minute      // how much later than the opening node a core node writes an expiry
	KeepEvery      = time.Second      // between commits of outbox cursors
	KeepAgeEvery   = time.Minute      // between commits of how long the store was in use
	SendTimeout    = 15 * time.Second // one publication or question
	FetchTimeout   = 5 * time.Second  // one request for an op
	FetchTries     = 4                // in a row, as long as answers come that do not fit ([ErrBadAnswer])
	DigestTimeout  = 20 * time.Second // one request for a digest
	RepairEvery    = 30 * time.Second // between tries to repair what could not be repaired
	MoveEvery      = 10 * time.Second // between moves to another core node: frames get up meanwhile
	RewindPatience = 15 * time.Second // how long a stream may end before our position; see [Position.Against]

	// EndQuiet is the silence of a consumer after which the stream is asked whether
	// it has more. A second consumer that is silent at the same place reads from a
	// copy that lost the end: that is read from the leader.
	EndQuiet = 5 * time.Second

	MoveAfter     = 3        // refused or unanswered attaches in a row: another core node may be ready
	CompressAbove = 16 << 10 // bytes of ops in one delivery from which on it is compressed

	// Of [LostOps].
	GiveUpAfter = 3                // times that nobody had an op of our own that is damaged
	GiveUpPause = 20 * time.Second // between two that count

	// Of [Reports].
	ReportEvery  = 15 * time.Second    // least time between two
	ReportAnyway = 5 * time.Minute     // most, when nothing has changed
	ReportKept   = 90 * 24 * time.Hour // after which an edge that is not heard any more is not listed

	// Of [Refill]: visits of a core node to its peers.
	RefillEvery    = 5 * time.Minute  // between visits without doubt, with jitter
	RefillPatience = 10 * time.Second // without progress, until a visit ends
	RefillSpread   = time.Second      // before the visits for one doubt, which may be raised by each stream
	RefillGap      = 10 * time.Second // between visits of one peer, however many the doubts
	RefillAgain    = time.Minute      // until a peer that was visited in doubt is visited again, with jitter
	RefillRetry    = time.Second      // before a peer that did not answer is asked again; doubles
	RefillRetryMax = time.Minute      // longest such pause
	RefillWait     = 10 * time.Second // until edges may attach although no peer has answered since the start

	// Of [Guests].
	MaxGuests      = 256              // spaces that an edge carries for visiting clients
	GuestPatience  = 5 * time.Second  // how long requests wait for a space that was taken
	GuestLag       = time.Second      // that a core node may be behind its streams
	GuestStay      = 30 * time.Second // after its last use, until a guest makes room for another one
	GuestGap       = time.Second      // between changes of what is carried, unless the core answers before
	GuestEvery     = time.Second      // between such changes in the long run: each begins deliveries anew
	GuestBurst     = 10               // of them may come at once
	GuestSeenEvery = time.Minute      // between notes of when a guest was current
)
