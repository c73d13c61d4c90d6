package sim

import (
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/sim/internal/clients"
	"github.com/causeway-sync/causeway/sim/internal/generate"
	"github.com/causeway-sync/causeway/sim/internal/ledger"
	"github.com/causeway-sync/causeway/sim/internal/plan"
	"github.com/causeway-sync/causeway/sim/internal/trace"
)

// The public names of what is implemented below sim/internal.

// A plan and its parts. Package [plan] documents their fields and methods.
type (
	Plan       = plan.Plan
	NodePlan   = plan.NodePlan
	Placement  = plan.Placement
	TimePlan   = plan.TimePlan
	TimeServer = plan.TimeServer
	Conduct    = plan.Conduct
	Timing     = plan.Timing
	LinkPlan   = plan.LinkPlan
	Quality    = plan.Quality
	Chance     = plan.Chance
	Burst      = plan.Burst
	Fault      = plan.Fault
	FaultKind  = plan.FaultKind
	Direction  = plan.Direction
	Call       = plan.Call
	CallKind   = plan.CallKind
	Retry      = plan.Retry
	Workload   = plan.Workload
	Expect     = plan.Expect
	Count      = plan.Count
)

// How a time server behaves.
const (
	Honest  = plan.Honest
	Lying   = plan.Lying
	Mute    = plan.Mute
	Denying = plan.Denying
	Slowing = plan.Slowing
)

// The kinds of fault. See [plan.FaultKind].
const (
	NoFault     = plan.NoFault
	Partition   = plan.Partition
	Degrade     = plan.Degrade
	Clog        = plan.Clog
	Flap        = plan.Flap
	Crash       = plan.Crash
	Stop        = plan.Stop
	Pause       = plan.Pause
	Wipe        = plan.Wipe
	WipeStreams = plan.WipeStreams
	Restore     = plan.Restore
	Clone       = plan.Clone
	BitFlip     = plan.BitFlip
	LoseSynced  = plan.LoseSynced
	DiskFull    = plan.DiskFull
	DiskReserve = plan.DiskReserve
	SlowDisk    = plan.SlowDisk
	FsyncError  = plan.FsyncError
	ClockStep   = plan.ClockStep
	ClockDrift  = plan.ClockDrift
	StreamLoss  = plan.StreamLoss
	StreamAway  = plan.StreamAway
	Leave       = plan.Leave
	MoveLink    = plan.MoveLink
	Upgrade     = plan.Upgrade
	Revoke      = plan.Revoke
	Trespass    = plan.Trespass
	Retire      = plan.Retire
)

// The directions of a link.
const (
	Both = plan.Both
	To   = plan.To
	From = plan.From
)

// The kinds of call.
const (
	CallOpen    = plan.CallOpen
	CallAppend  = plan.CallAppend
	CallEdit    = plan.CallEdit
	CallRedact  = plan.CallRedact
	CallPatch   = plan.CallPatch
	CallAdd     = plan.CallAdd
	CallInsert  = plan.CallInsert
	CallRemove  = plan.CallRemove
	CallMove    = plan.CallMove
	CallErase   = plan.CallErase
	CallRead    = plan.CallRead
	CallChanges = plan.CallChanges
	CallText    = plan.CallText
)

// Bounds of the values in a plan.
const (
	MaxWindow    = plan.MaxWindow
	MinHeartbeat = plan.MinHeartbeat
	NoLimit      = plan.NoLimit
)

// The events of a run's trace.
type (
	Event     = trace.Event
	EventKind = trace.EventKind
)

// The kinds of event. See [trace.EventKind].
const (
	EvCall     = trace.EvCall
	EvAnswer   = trace.EvAnswer
	EvCommit   = trace.EvCommit
	EvSend     = trace.EvSend
	EvArrive   = trace.EvArrive
	EvDrop     = trace.EvDrop
	EvPublish  = trace.EvPublish
	EvStored   = trace.EvStored
	EvConsume  = trace.EvConsume
	EvFact     = trace.EvFact
	EvFault    = trace.EvFault
	EvHeal     = trace.EvHeal
	EvCrash    = trace.EvCrash
	EvStart    = trace.EvStart
	EvReleased = trace.EvReleased
	EvProblem  = trace.EvProblem
	EvCheck    = trace.EvCheck
)

// The simulated clients, and one request of theirs.
type (
	Clients = clients.Clients
	Want    = clients.Want
)

// Shape is the size of the clusters that [Draw] makes.
type Shape = generate.Shape

// Excuse is a reason for which a loss is allowed, or a read is not judged.
type Excuse = ledger.Excuse

// Draw makes a random plan from a seed. Each seed has its own mix of faults.
func Draw(seed uint64, shape Shape) *Plan { return generate.Draw(seed, shape) }

// Excuses returns all reasons for which a loss is allowed, or a read is not judged.
func Excuses() []Excuse { return ledger.Excuses() }

// Countable returns the outcomes of writes that a [Count] can count.
func Countable() []string { return plan.Countable() }

// Facts returns the names of all facts that a run can report.
func Facts() []string { return trace.Facts() }

// NewClients returns clients that have seen nothing yet.
func NewClients() *Clients { return clients.New(new(uint64)) }

// LeafPath returns the path of a value in a session's context.
func LeafPath(target int) string { return clients.LeafPath(target) }

// PatchOf returns the merge patch that sets the value at a path from [LeafPath].
func PatchOf(path, value string) []byte { return clients.PatchOf(path, value) }

// TextName returns the name of a shared text.
func TextName(target int) string { return clients.TextName(target) }

// Typed returns a client's n-th edit of the text seen, with the word that it inserts and the words that it deletes.
func Typed(seen, value string, n int) (edits []text.Edit, word string, drops []string) {
	return clients.Typed(seen, value, n)
}
