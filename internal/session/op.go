package session

import (
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/vclock"
)

// Op is one immutable change to one session, made by one origin.
//
// Invariant: Deps never covers Dot; Made is later than that of every op that Deps
// covers in this session. An op that writes values which are shown by rank (see
// [conflict.Beats]) ranks above all of these.
type Op struct {
	Dot      vclock.Dot      // within the space: the feed's origin and number
	Space    string          // see ValidName
	Session  string          // see ValidName
	Deps     vclock.Vector   // the session's vector at the author before this op; with a Base or a Checkpoint only a part of it, see [Widen]
	Base     vclock.Seq      // an earlier op of this origin and session, whose Deps this one has too; 0: none
	Stamp    clocksync.Stamp // the op's rank
	Clock    clocksync.Stamp // the author's time, if Stamp differs from it or that time is in doubt; see [Op.Made]
	Actor    string          // who asked for it; may be empty
	Subject  string          // of the token that let the client write as Actor; empty if that is the same name
	Key      string          // idempotency key; empty if the client gave none
	KeyIndex uint32          // this op is the KeyIndex-th written under Key, from 0
	Request  Digest          // of the request that came with Key; zero without a key
	Imported bool            // Stamp and Actor are those of a file, see [Import]
	Body     Body
	Lasting  bool // it sets a Redis key without a deadline; see keydeadline.go
	Fate     Fate // what was left of Body when the op was stored or sent
	Salt     Salt // zero in an op that lacks content, and in the ops of releases before 0.8.0

	// AuthorDecides says that the op has tool calls, and that the edge which wrote it decides who runs them. Otherwise the core does.
	AuthorDecides bool

	// Vouches says that the op has labels, and that its token may use the memories of everybody in the space. See memory.go.
	Vouches bool

	// Checkpoint, unless it is zero, names a checkpoint that the author had seen all of. Deps then leaves out origins that have not
	// written since, and that the op does not need; see build/narrow.go.
	Checkpoint CheckpointID
}

// Salt is random bytes that leave an op together with its content. The op's hash, its feed's chain and an [OwnID] outlast a
// removal. They cover the salt, so checking one guess of the removed content against them takes 2^80 tries.
type Salt [10]byte

// Digest is the first half of a SHA-256 sum.
type Digest [16]byte

// Body is the closed set of changes: [Open], [Transition], [Put], [Edit],
// [Redact], [Remove], [Set], [Adjust], [TextEdit], [Claim], [Complete], [Expire], [Deadline],
// [Erase], [Erased], [Checkpoint], [Relabel], [LabelErasure], [Saw] and [Unknown].
//
//sumtype:decl
type Body interface {
	// append appends the body, with the number of its kind, to the bytes of an op.
	append(b []byte) []byte
	// describe fills in the fields of a change that depend on the body.
	describe(op *Op, c *Change)
	// renamed is the body with the new names of the messages and ops that it refers to.
	renamed(r Renaming) Body
}

// Order is how a session's messages are shown in one line.
type Order uint8

// The two orders. Numbers are on the wire and never change meaning.
const (
	Turns Order = 0 // depth first over the tree of parents, branches by stamp
	Chat  Order = 1 // by stamp
)

// State is where a session is in its life; see package conflict for how
// concurrent moves merge.
type State = conflict.State

// The states in the order in which concurrent moves win: the higher one is
// shown. Numbers are on the wire and never change meaning.
const (
	Initialized = conflict.Initialized
	Active      = conflict.Active
	Paused      = conflict.Paused
	Ended       = conflict.Ended
)

// String names the order as the API does.
func (o Order) String() string {
	if o == Chat {
		return "chat"
	}
	return "turns"
}

// Open begins a session.
type Open struct {
	Order   Order
	TTL     time.Duration // idle time after which the session expires; 0 never
	Labels  map[string]string
	Context []Leaf
	Knew    KnownErasures
	After   Reopening
}

// Reopening says what an [Open] follows in its session.
type Reopening uint8

// The kinds of opening. Numbers are on the wire and never change meaning.
const (
	AfterNothing Reopening = 0
	AfterClear   Reopening = 1 // it changes nothing, and tells followers to read the session anew
	AfterExpiry  Reopening = 2 // it replaces the openings that its author had seen
)

// Transition moves a session to a state. Epoch is the lifecycle epoch in which
// the move was made; a reopening counts it up and moves to Active.
type Transition struct {
	To    State
	Epoch uint64
}

// Put adds a message. Content, ToolCalls and Metadata are JSON as the client
// wrote it; empty means the member was absent.
type Put struct {
	ID         string // explicit id; empty: derived, see MessageID
	Parent     string // message id of the last message the author saw; empty at the root
	Role       string
	Name       string
	ToolCallID string
	Content    []byte
	ToolCalls  []byte
	Metadata   []byte
	CallOf     string // role tool: id of the message whose call this closes; empty if none
	CallIndex  uint32 // which of its calls, from 0
	Epoch      uint64 // of the session's owner, as the author knew it; see [Owner]
	More       []byte // JSON object of further members, such as a model's API attached; empty: none
	Prompt     uint64 // hash of the prompt that the author was given; 0: not recorded. See [ModelPage].Prompt

	// An imported message depends on all earlier ones, so these say which replies to its parent were concurrent.
	Beside bool // it replaces no other reply
	Stays  bool // no imported reply replaces it
}

// Edit replaces a message's content, and its metadata when that is not empty.
type Edit struct {
	Message  string
	Content  []byte
	Metadata []byte
}

// Redact removes a message's content permanently.
type Redact struct{ Message string }

// Leaf is one leaf of a flattened merge patch: a value at a JSON pointer
// (RFC 6901), or its removal.
type Leaf struct {
	Path    string // "" is the whole context and never occurs
	Value   []byte // canonical JSON; nil when Deleted
	Deleted bool
}

// Set writes leaves of the context.
type Set struct{ Leaves []Leaf }

// ChangeKind is what an [Adjust] does at a path.
type ChangeKind uint8

// The kinds of adjustment. Numbers are on the wire and never change meaning.
const (
	CounterAdd ChangeKind = 0
	SetInsert  ChangeKind = 1
	SetRemove  ChangeKind = 2
)

// Adjustment is one change to a counter or an observed-remove set.
type Adjustment struct {
	Kind  ChangeKind
	Path  string
	By    int64  // CounterAdd
	Value []byte // SetInsert, SetRemove: canonical JSON
}

// Adjust changes counters and sets of the context.
type Adjust struct{ Changes []Adjustment }

// Expire ends an idle session as one unit. It takes effect only where its
// Deps cover every other op of the session.
type Expire struct{}

// Deadline sets a fixed time of expiry, counted from when the op was made. Of concurrent deadlines the latest wins.
type Deadline struct {
	After time.Duration // whole milliseconds
	Never bool
	// Unused is, with Never, the time after which the session expires if this op has seen all its other ops. Any later or
	// concurrent write cancels that expiry. Earlier releases see only Never.
	Unused time.Duration
	// Lifts says, with Never, that the op only takes earlier deadlines away, so that the idle time counts again.
	Lifts bool
	// OfKeys says that the deadline is that of the session's Redis keys; see keydeadline.go.
	OfKeys bool
}

// Erase removes a session for good; no op, whenever it was written, brings it back.
type Erase struct {
	// Forget says that no client asked for it: the session had been over for a
	// long time. Ops that Deps does not cover came late and are kept beside the
	// session; see [Late].
	Forget bool
	// Cleared says, with Forget, that a client cleared the session. The next session of the name continues it and gets its late ops; see [CarryLate].
	// Without Forget it says that the erasure has come over a clearing, and goes on over further ones; see erase/continued.go.
	Cleared bool
	// More says that the session has more origins than one op can list: the next op of the
	// feed is an erasure too, and lists others. Until the last one, nothing counts as late.
	More bool
	// Cause is the [LabelErasure] that this erasure carries out; zero if there is none.
	Cause vclock.Dot
	// Earlier says that the earlier sessions of the name are erased too.
	Earlier bool
	// Implied marks the erasure of such an earlier session. In its feed it precedes the one with Earlier.
	Implied bool
	// Request is, with Cleared, a hash of the client's idempotency key and request; zero without a key. The key itself is on the
	// opening of the next session, and is removed with that session.
	Request uint64
	// Askers has the [AskerTag] of the erased person if the session was hers only because nobody else was known to have asked
	// there. The turns of other askers are then kept; see [OtherTurns]. Spaces separate several tags.
	Askers string
}

// Unknown is a body of a later release: stored and forwarded, not applied.
type Unknown struct {
	Kind uint32
	Raw  []byte
}

// Erased replaces the body of an op whose session was erased; the op's original hash is
// kept beside it. With an actor the op stands in for one that was lost, and changes nothing
// of the session but its vector. Without an actor it hides the session until the erasure comes.
type Erased struct {
	// Replaced says, with an actor, that the op was not lost: later ops had replaced its values. See [retention.FreeReplaced].
	Replaced bool
}

// StateOf parses the name of a state.
func StateOf(name string) (State, bool) {
	for s := Initialized; s <= Ended; s++ {
		if s.String() == name {
			return s, true
		}
	}
	return 0, false
}
