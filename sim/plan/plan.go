// Package plan describes a simulated run: its nodes, links, calls and faults, and the expected outcome.
// Package sim exports the types of this package, so their fields and methods are public.
package plan

import (
	"time"

	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/limits"
	"github.com/causeway-sync/causeway/sim/netem"
)

// Plan is everything that happens in a run apart from chance: who takes part,
// what clients ask and when, and which faults come and go. A run is a function
// of a plan and a seed.
type Plan struct {
	Name  string // of the scenario; empty for a drawn one
	Shows string // a sentence for people

	Nodes    []NodePlan
	Place    []Placement   // ascending by At
	Required int           // core stores that release an outbox; zero: a majority
	Length   time.Duration // of the safety phase, with faults
	Settle   time.Duration // from the healing on: all healed nodes must agree within it
	Timing   Timing
	Net      Quality    // of every link between nodes when nothing is wrong with it
	Links    []LinkPlan // those that differ from Net from the beginning and for ever; of several the last holds
	// Messages has the faults of links befall whole messages, as if nothing below
	// mended them. Otherwise nodes talk over TCP: loss and damage cost time, and
	// a silent connection is given up.
	Messages bool
	// Identities has real nodes get certificates before they start; simulated ones always have
	// identities.
	Identities bool
	// Window bounds the deliveries that a core node sends ahead of credit; zero:
	// the product's window, which small loads never fill.
	Window int
	// Budget bounds the ops of a whole upload and of a delivery; zero: the
	// product's bounds, which small loads never reach.
	Budget int
	// FrameOps bounds the ops of a frame that goes up, so that small backlogs go up in batches; zero: the product's bound.
	FrameOps int
	// OpenBatches is how many unfinished batches a stream holds; zero: as many as JetStream.
	OpenBatches int
	// CommitOps is how many ops of other nodes fit into one transaction of a store; zero:
	// as many as the product puts into one.
	CommitOps int
	// SmallLimits shrinks limits of the sync machines so far that a small load reaches them.
	SmallLimits bool
	// SpreadLeaders has any core node lead a stream among those with equal copies; else the
	// first of them leads.
	SpreadLeaders bool
	// Config has configuration keys of the nodes. Each node takes those of its role; a key that is zero has its default.
	Config syncconfig.Keys
	// History is how long edges keep the contents of idle sessions; zero: for ever.
	History time.Duration
	// PackFrames has core nodes pack the frames of edges.
	PackFrames bool
	// Wide is the number of origins from which the core writes checkpoints for short versions; zero: it writes none.
	Wide int
	// WholeSpaces has edges fetch no session ahead of its space, as those of the first release.
	WholeSpaces bool
	// AheadOps is how many ops an edge must lack to fetch them; zero: the product's number, which small loads never reach.
	AheadOps int
	// Retention is how long after their end sessions are forgotten; zero: only expired ones are, once nothing needs them.
	Retention time.Duration
	// EraseWithin is how long expired sessions and replaced values stay at least without Retention; zero: an hour.
	EraseWithin time.Duration
	// ToolCalls is how many tool calls are claimed, each by several executors.
	ToolCalls int
	// Labels is how many writes go to sessions with labels. Some of them erase all sessions with a label.
	Labels int
	// Corrections is how many sessions get a wrong label and then the right one, at the first edge that a partition cuts off alone.
	// A core node erases the wrong label meanwhile.
	Corrections int
	// Clears is how often people write to one session, which they clear now and then as earlier releases did; see the package
	// oldclear. It does not go with faults that destroy what a node holds.
	Clears int
	// Mixed is how many writes of all kinds go to one session.
	Mixed    int
	Files    int       // that people store at edges
	Rollouts int       // versions that people roll out
	Time     TimePlan  // who tells the nodes what time it is
	Calls    []Call    // ascending by At
	Workload *Workload // more calls, drawn from the seed; nil for none
	Faults   []Fault   // ascending by At
	Expect   Expect
}

// NodePlan is one node.
type NodePlan struct {
	Name   string
	Core   bool
	Region string   // of a core node, or the one that has invited an edge; empty: main, or for an edge the first
	Spaces []string // carried by an edge; "*" for all. "default" is always carried
	// Guests is how long an edge carries other spaces after somebody used them there
	// last; zero: it does not.
	Guests time.Duration
	Join   time.Duration // starts then; zero: from the beginning
	Labels map[string]string
	// Attach names the core node that an edge connects to first; empty: by name.
	Attach string
	Drift  float64       // of its clock, in parts per million
	Offset time.Duration // of its clock at the start
	NTP    bool          // an edge asks the time servers too, not only the core; core nodes always do
	// Compress has the node pack its frames with zstd.
	Compress bool
	// NoBatches has a core node announce no batches of frames.
	NoBatches bool
	// Site names where an edge stands. The edges of one site sync directly while the
	// core cannot be reached.
	Site string
}

// TimePlan lists the sources of time. Without servers, no clock is synchronised.
type TimePlan struct {
	Servers []TimeServer
	Poll    time.Duration // between questions to a server; zero: 16 s. Of the core it is asked as often, at least each 16 s
	Limit   time.Duration // how far a clock may be off before the alarm; zero: the product's
}

// TimeServer is an NTP server of the world. Faults of the network befall it by
// its name, as far as they cut somebody off from everybody.
type TimeServer struct {
	Name          string
	Delay, Jitter time.Duration // one way; uniform, Delay ± Jitter, each way for itself
	Loss          float64       // of an exchange, until the healing
	Conduct       Conduct       // while it is bad; honest before and after
	Lie           time.Duration // how wrong a liar is
	From, For     time.Duration // when it is bad; For zero: until the healing
}

// Conduct is how a bad time server behaves.
type Conduct uint8

// The conducts.
const (
	Honest  Conduct = iota
	Lying           // its time is wrong by Lie
	Mute            // it does not answer
	Denying         // it answers that it does not want to be asked again
	Slowing         // it answers that it wants to be asked less often
)

// Timing scales what costs events in long runs. Zero fields have the product's values.
type Timing struct {
	Heartbeat time.Duration // between heartbeats of an attachment; everything that is measured against it grows alike
	Fsync     time.Duration // of one group commit
	Sweep     time.Duration // between looks for idle sessions
}

// Stretch lengthens a duration of a few hours at most by as much as t lengthens the heartbeat. The heartbeat counts
// to the millisecond.
func Stretch(t Timing, d time.Duration) time.Duration {
	if t.Heartbeat <= MinHeartbeat {
		return d
	}
	whole, rest := t.Heartbeat/MinHeartbeat, t.Heartbeat%MinHeartbeat
	return d*whole + d*(rest/time.Millisecond)/(MinHeartbeat/time.Millisecond)
}

// LinkPlan is the quality of the links between Nodes and Peers, instead of Net.
type LinkPlan struct {
	Nodes     []string
	Peers     []string // the other side; empty: everybody else
	Direction Direction
	Quality   Quality
}

// Quality is how a link treats messages. Chances are from 0 to 1. Correlations
// say how much of a decision is taken over from the one before.
type Quality struct {
	Delay, Jitter time.Duration // one way; uniform, Delay ± Jitter
	Loss          Chance
	Burst         Burst // more loss, in bad times
	Duplicate     Chance
	Copies        int    // that arrive of a message that is duplicated; less than two: two
	Reorder       Chance // sent ahead of those before it, without delay
	ReorderGap    int    // with a gap: only each so-manieth message is a candidate
	Corrupt       Chance // one bit is flipped
	DelayCorr     float64
	Bandwidth     int // bytes per second; zero: no limit
	Buffer        int // bytes that wait for bandwidth before messages are dropped; zero: no limit
}

// Chance is a probability with netem's correlation; Burst is loss in bad times.
type (
	Chance = netem.Chance
	Burst  = netem.Burst
)

// FaultKind is what goes wrong.
type FaultKind uint8

// The kinds of fault. Those with a duration end by themselves after For, or at
// the healing when For is zero.
const (
	NoFault     FaultKind = iota
	Partition             // Nodes cannot talk to Peers; Direction
	Degrade               // links between Nodes and Peers have Quality; Direction
	Clog                  // messages between Nodes and Peers wait until the end; Direction
	Flap                  // as Partition, but the link works for Up and is cut for Down, in turns, first up
	Crash                 // kill -9, half of them in the middle of the next commit; restarts after For
	Stop                  // SIGTERM; restarts after For
	Pause                 // frozen, with its clocks as Suspend says, for For
	Wipe                  // the storage is gone; the node restarts empty after For
	WipeStreams           // a core node loses its copy of the streams and restarts after For
	Restore               // killed; restarts after For with the storage as it was Ago before
	Clone                 // a copy of the storage starts as a second node of the same name beside it, for For
	BitFlip               // one bit in a record of Class
	LoseSynced            // killed; the disk has lost the last Count commits that it had said were durable
	DiskFull              // no write fits, for For
	DiskReserve           // below the reserve: intake is refused, for For
	SlowDisk              // each fsync takes Delay, for For
	FsyncError            // the next fsync fails; the node stops and restarts after For
	ClockStep             // the wall clock jumps by Delay (may be negative)
	ClockDrift            // the wall clock drifts by PPM from now on
	StreamLoss            // core nodes' copies of the streams, or the leaders', silently lose their last Count messages
	StreamAway            // all streams are deleted and made again, empty
	Leave                 // the node goes for good; what only it had is lost with it
	MoveLink              // an edge's link is moved to core node Peers[0]
	Upgrade               // the node writes an op of a kind that no node knows
	Revoke                // an edge is out of the cluster, by the word of core node Peers[0] or any; invited again after For
	Trespass              // an edge asks for what it may not have
	Retire                // an edge takes no more calls, and leaves for good when it says that it has sent everything
)

// Momentary reports whether a kind of fault has no duration.
func Momentary(k FaultKind) bool {
	switch k {
	case BitFlip, ClockStep, ClockDrift, StreamLoss, StreamAway, Leave, MoveLink, Upgrade, Trespass, Retire, NoFault:
		return true
	default:
		return false
	}
}

// OfNetwork reports whether a kind of fault affects links, and not nodes.
func OfNetwork(k FaultKind) bool { return k == Partition || k == Degrade || k == Clog || k == Flap }

// Fault is one thing that goes wrong.
type Fault struct {
	Kind      FaultKind
	At, For   time.Duration
	Nodes     []string // whom it befalls
	Peers     []string // the other side; empty: everybody else
	Direction Direction
	Quality   Quality       // Degrade
	Up, Down  time.Duration // Flap
	Delay     time.Duration // SlowDisk, ClockStep
	Ago       time.Duration // Restore, Clone: age of the copy
	PPM       float64       // ClockDrift
	Count     int           // LoseSynced, StreamLoss
	Class     string        // BitFlip: "op", "run", "unsent", "hashes", "session", "feed", "stream", "any"
	Suspend   bool          // Pause: the monotonic clock stops too
	Silent    bool          // Restore, Clone: the storage cannot tell that it is a copy, as with a snapshot of the disk
	Memory    bool          // Restore, Clone: the copy includes the running process, which goes on without a start; implies Silent
	NoRTC     bool          // with Memory: the machine has no hardware clock, so the process cannot notice the resume
	Cut       bool          // StreamLoss: the copy is cut off instead of having holes
	Permanent bool          // not healed at the end: these nodes are not in the chosen set
	Line      int           // in the scenario file; zero: drawn
}

// Direction is seen from Nodes.
type Direction uint8

// The directions.
const (
	Both Direction = iota
	To             // what Nodes send to Peers
	From           // what Peers send to Nodes
)

// CallKind is what a client asks for.
type CallKind uint8

// The kinds of call.
const (
	CallOpen CallKind = iota
	CallAppend
	CallEdit
	CallRedact
	CallPatch
	CallAdd
	CallInsert
	CallRemove
	CallMove
	CallErase
	CallRead
	CallChanges
	CallText
)

// Call is one thing that a client wants. Values are made by the run, unique in
// its history.
type Call struct {
	At      time.Duration
	Client  string
	Node    string // an edge or a core node
	Space   string
	Session string
	Kind    CallKind
	Target  int    // which message, path, counter, set or text, as far as there are so many
	Batch   int    // messages of an append; zero means one
	Bytes   int    // of padding in each message of an append, or in the value of a patch
	Words   int    // of made-up text in each message of an append
	Large   bool   // the first value of an append, an edit or a patch is too large for an op, and goes into a file
	Reply   bool   // an append names its parent: the message that is Target places before the last one
	After   bool   // an append sends the version of all that its client has seen in the session
	Core    bool   // level "core"
	Remote  bool   // level "remote"
	Keyed   bool   // with an idempotency key
	Reuse   bool   // with the key of another request that the node answered to this client: to be refused
	IfMatch bool   // with the version that the client saw last in the session
	To      string // CallMove
	Order   string // CallOpen: "turns" or "chat"
	TTL     time.Duration
	Retries []Retry // sent if the answers before are missing (or in any case, with Always)
}

// Retry is the same request again, under the same key.
type Retry struct {
	After  time.Duration // since the call
	Node   string        // empty: the same
	Always bool          // also when an answer came
}

// Workload draws calls.
type Workload struct {
	Clients  int
	Sessions int           // for each space
	Spaces   []string      // empty: default
	Every    time.Duration // mean pause of one client between calls
	Until    time.Duration // zero: the whole safety phase
	Turnover time.Duration // so often all sessions end, and new ones take their place; zero: never
	Roam     float64       // chance that a client goes to another node before a call
	Same     float64       // chance that a call goes to the session that everybody writes to
	Keyed    float64       // chance of an idempotency key
	Reuse    float64       // chance of the key of another request
	Late     float64       // chance that a keyed request is sent again minutes later
	Match    float64       // chance of a condition on the version seen last, of any write
	Core     float64       // chance of level "core"
	Remote   float64       // chance that such a call asks for "remote"
	Large    float64       // chance that an append, an edit or a patch writes a large value
	Reply    float64       // chance that an append names its parent
	After    float64       // chance that an append sends what its client has seen
	Batch    int           // largest batch
	// Words is the length of a message. If it is set, each client holds its own conversations at one node, and Sessions,
	// Turnover, Roam, Same and Mix have no effect.
	Words   int
	Mix     map[CallKind]int
	TTL     time.Duration // of the sessions; zero: none
	AtCores bool          // clients call core nodes too
	Nodes   []string      // where clients are; empty: all edges that carry the space
}

// MaxWindow bounds [Plan.Window].
const MaxWindow = protocol.CreditWindow

// MinHeartbeat is the least [Timing.Heartbeat]: the product's, which can only be stretched.
const MinHeartbeat = protocol.HeartbeatEvery

// Durations of the simulated world that plans are measured against.
const (
	DedupWindow    = 2 * time.Minute  // how long a stream remembers message ids, as in JetStream
	CorePoll       = 16 * time.Second // the default of [TimePlan.Poll], and the longest pause between time requests to the core
	GrowthTime     = time.Minute      // after the core has grown, until its new nodes surely have all data
	AgreementDelay = 6 * time.Second  // from the healing, or from the last calls, to the first check whether all nodes agree
)

// SmallLimits are the values of [Plan.SmallLimits].
var SmallLimits = map[limits.Name]int{
	limits.CreditBytes: 256, limits.Claims: 1, limits.FeedsPerAsk: 1, limits.IdleNotes: 2, limits.InFlight: 2,
	limits.Marks: 4, limits.ReadsInFlight: 1, limits.Receipts: 1, limits.Retired: 2, limits.Wants: 1,
	limits.FeedsPerAttach: 6, limits.FeedsPerStep: 14, limits.FetchTries: 1, limits.GuestBurst: 1, limits.Guests: 2, limits.OpsPerAsk: 2, limits.SessionOps: 2,
	limits.SpacesPerNode: 2,
}

// Size counts what a plan says: nodes, calls and faults.
func (p *Plan) Size() int { return len(p.Nodes) + len(p.Calls) + len(p.Faults) }

// String names the kind of fault as scenario files do.
func (k FaultKind) String() string {
	return [...]string{"none", "partition", "degrade", "clog", "flap", "crash", "stop", "pause", "wipe", "wipe_streams", "restore",
		"clone", "bit_flip", "lose_synced", "disk_full", "disk_reserve", "slow_disk", "fsync_error", "clock_step", "clock_drift",
		"stream_loss", "stream_away", "leave", "move_link", "upgrade", "revoke", "trespass", "retire"}[k]
}
