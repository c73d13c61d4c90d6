package push

import (
	"log/slog"
	"runtime"
	"time"

	"github.com/causeway-sync/causeway/internal/run/telemetry"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/vclock"
)

// Source is where changes come from: a node. See service.Service.
type Source interface {
	Page(space, id string, since vclock.Vector, news bool) (changes []session.Change, more bool, err error)
	Held(space, id string) (vclock.Vector, error)
	Covers(space, id string, since vclock.Vector) (bool, error)
	Shorten(space, id string, versions []vclock.Vector) []session.Version
	Follow(space, id string, moved func()) (stop func())
	Lacks(space, id string, files []string) (bool, error)
	HasMessage(space, id, message string) (bool, error)
	Wire() (node string, w service.Wire)
}

// Options shape a hub. Zero values stand for defaults.
type Options struct {
	Times    live.Times
	MaxConns int
	Log      *slog.Logger
	Traces   *telemetry.Tracer // may be nil
}

// Limits of the connections of a node.
const (
	// MaxSubscriptions is what one connection may follow.
	MaxSubscriptions = 1000
	// MaxMessageBytes is the largest message of a client: a whole message of a
	// session or a text edit with names around it. Batches beyond go over HTTP.
	MaxMessageBytes = 320 << 10
	// WriteBytes is about what is written to a client at a time.
	WriteBytes = 64 << 10
	// deflateFrom is the size from which on messages are compressed.
	deflateFrom = 512
	// keptBuffer is the largest buffer that is used again.
	keptBuffer = 2 * WriteBytes
	// MaxNotes and MaxNoteBytes bound the signals that wait for one client; the
	// first one may be bigger.
	MaxNotes     = 1024
	MaxNoteBytes = 512 << 10
	// flushEvery is the least time between two tellings to other nodes: what is
	// said meanwhile goes together.
	flushEvery = 25 * time.Millisecond
	// wireRate and wireBurst bound what is told to other nodes, in bytes a second
	// and at once.
	wireRate  = 128 << 10
	wireBurst = 64 << 10
	// maxBacklog is how much may wait for the link before signals wait too: ops go first.
	maxBacklog = 16 << 10
)

// maxLoads bounds the pages that are read from the store side by side for clients
// that are behind: half of the processors, so that these do not slow down those who
// hear of what is written now.
func maxLoads() int { return max(1, runtime.GOMAXPROCS(0)/2) }
