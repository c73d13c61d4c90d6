package repair

import (
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// Host does the IO of a [Repairer]. Update, Remake, Fetch, FetchContents and Await block, and only a job calls them.
// If the host meets a damaged record in a read or a commit, it passes the record to [Repairer.ReportDamage].
type Host interface {
	// Spawn starts a job, and returns when the job has ended or blocks. A real node simply calls the job. The simulator
	// runs it as a coroutine, and calls the [Repairer] again while the job blocks.
	Spawn(job func())
	// Await calls start, and blocks the calling job until another job has called done. That may happen within start.
	Await(start func(done func()))

	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error) error
	// Remake commits [Remake].
	Remake(key []byte) (space string, err error)
	// Fetch asks for an op, and returns the first answer. source is a subject, or [OtherRegions].
	Fetch(source string, ask protocol.OpAsk) (answer []byte, err error)
	// FetchContents asks the core node that the edge is attached to; see [uplink.Uplink.AttachedTo].
	FetchContents(ask protocol.ContentsAsk) (answer []byte, err error)
	// Wall returns the time in milliseconds since 1970.
	Wall() uint64

	// Touch wakes the readers of feeds, which may have stopped at a damaged record.
	Touch(heads []protocol.FeedHead)
	// Rebuilt reports that the state of a session may have changed.
	Rebuilt(space, session string)
	// Unanswered reports that no node gave an op; see [uplink.Uplink.Unanswered].
	Unanswered(ask protocol.OpAsk)
	// Repaired reports the outcome of a try. left is one of the records that are still damaged, or nil.
	Repaired(key []byte, err error, left *session.CorruptError)
}

// SeekHost does the IO of a [Seeker]. All methods but Recovered are those of [Host].
type SeekHost interface {
	View(read func(session.Reader) error) error
	Update(do func(session.Tx) error) error
	Fetch(source string, ask protocol.OpAsk) (answer []byte, err error)
	Rebuilt(space, session string)
	// Recovered reports that a node gave a lost op. err is not nil if the op could not be stored.
	Recovered(op protocol.FeedSeq, err error)
}

// OtherRegions is the source that stands for the other regions which hold the space of an op. Only core nodes can ask
// them: at an edge, and in a cluster of one region, [Host.Fetch] fails at once.
const OtherRegions = "other regions"
