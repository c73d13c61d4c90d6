package uplink

import (
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/health"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/refill"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Host is the sum of what an [Uplink] and its parts need. Each part takes only its own small interface. A method with a
// parameter then returns at once, and calls then later with the outcome.
type Host interface {
	Store
	Core
	Clock
	Observer
	Reporter
	refill.Host
}

// Clock tells the time and sets timers.
type Clock interface {
	// Now is for how long the process has been running.
	Now() protocol.Instant
	// Wall is the time in milliseconds since 1970.
	Wall() uint64
	// Wake has [Uplink.Wake] called at that time, or a little later; zero: not before
	// something happens. The last call counts.
	Wake(at protocol.Instant)
	// After calls then when so much time has passed.
	After(d time.Duration, then func())
}

// Observer watches the machine, for logs, metrics and checks.
type Observer interface {
	// BeforeStep is called before the machine gets an input, and Stepped after it, with the
	// error for which the machine refused the input.
	BeforeStep(in protocol.EdgeInput)
	Stepped(in protocol.EdgeInput, out *protocol.EdgeOutput, err error)
	// Noticed is called with each fact before it is acted on.
	Noticed(f protocol.Fact)
}

// Reporter tells the operator of failures.
type Reporter interface {
	// Fail says that the node cannot go on.
	Fail(doing string, err error)
	// Problem puts a degraded mode in force, and Solved takes it out of force.
	Problem(p health.Problem)
	Solved(name string)
}

// Store is the node's store. A damaged record that it meets is repaired, and what cannot
// be written is told to the operator.
type Store interface {
	origins.Rewriter
	keeper

	// View reads from a snapshot.
	View(read func(session.Reader) error) error
	// ViewAround is View for what can go on around a damaged record, which read names.
	ViewAround(read func(session.Reader) (damage, err error)) error
	// ChangedFeeds returns the feeds that have moved since the last call.
	ChangedFeeds() []protocol.FeedHead
	// Seed tells the heads of the feeds that have work at the start, and of those in spaces without a baseline.
	Seed(heads []protocol.FeedHead)
	// ForgetHeads lets all who watch feeds drop the heads that a checkpoint has.
	ForgetHeads(space string, checkpoint []protocol.OriginHead)
	// KeepThen is Keep for a caller that needs the outcome.
	KeepThen(what string, do func(session.Tx) error, then func(error))
	// Touch has feeds read again, though they did not move.
	Touch(feeds []protocol.Feed)
	// Origin is the origin under which the node writes.
	Origin() vclock.Origin

	// Ingest takes frames of other nodes. Refused ones are told by index.
	Ingest(frames []*protocol.Frame, then func(done []replica.Ingested, refused []error, err error))
	// Passing reports whether an error of the store may pass by itself, as when a disk is full.
	Passing(err error) bool
}

// Core is the way to the core. Answers come as inputs, if at all.
type Core interface {
	Publish(p protocol.Publish)
	Ask(a protocol.AskSubject)
	Send(m protocol.Send)
	// Released and Acked tell how far the core holds feeds.
	Released(r protocol.FeedSeq)
	Acked(a protocol.FeedSeq)
	// Unacked takes back what Acked has told of a feed behind a number.
	Unacked(a protocol.FeedSeq)
}

type keeper interface {
	// Keep commits records whose loss is harmless. what names them for the log.
	Keep(what string, do func(session.Tx) error)
	// KeepLater is Keep for records that can wait. They are committed before any later commit, and when the node stops.
	KeepLater(what string, do func(session.Tx) error)
}
