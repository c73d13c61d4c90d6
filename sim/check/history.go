package check

import "time"

// History is everything that a run shows to its clients.
type History struct {
	Calls  []Call  // ascending by Begin
	Finals []Final // one for each healthy node, ascending by node
	// Excused are values that may be gone or hidden, because faults destroyed every
	// copy of them or of a write that they follow.
	Excused map[string]bool
	// ExcusedCalls are the calls, by ID, whose effect may be gone for the same
	// reason. A request that was retried is excused when one of its calls is.
	ExcusedCalls map[int]bool
	// MustStay are the values of messages of which an acknowledged copy is left. They must be there in the end, even if
	// another try of their request is excused.
	MustStay []string
	// Renumbered are the values of writes that no version names for certain: after a memory snapshot, another op has the same
	// number, or the write was stored again under a new one.
	Renumbered map[string]bool
	// CoreDestroyed is the last moment from which on faults destroyed data on a majority of the core nodes; zero: never.
	// A write that began later and was acknowledged at level core must survive, even if it is excused.
	CoreDestroyed time.Duration
	// GivenUp are the ops whose records were damaged, and which their authors gave up. A node may list a stand-in
	// without content in the place of such an op.
	GivenUp []GivenUp
	// Lost has the stamps of the writes that were given up, or of which faults have left no copy. A later write to the same
	// session may have borrowed its stamp from one of them.
	Lost []LostStamp
	// KeyLost are the calls, by ID, of which an op was given up. A retry may find no key, and make its ops again.
	KeyLost []int
	// Resets are the moments at which what a node shows may fall back: its storage
	// was wiped, an older copy of it was put back, commits were lost, or it made
	// its ops again under another origin after a fork. Ascending by At.
	Resets []Reset
	// Anchors are the moments from which on a node's stamps may be earlier than
	// before, because its clock had been wrong and was put right.
	Anchors []Reset
	// Troubles say when disks made nodes refuse requests.
	Troubles []Trouble
	// Samples are the sizes of what must stay bounded.
	Samples []Sample
	// Names are ids of messages that were written without one, as far as lists of
	// changes may not show them: the session may be erased by then.
	Names []Name
	// Again is how many ops each feed begins with that were made again after a fork and
	// kept their stamps, by space + "/" + origin, where a clock was put back meanwhile.
	Again map[string]uint64
	// Retention is how long after its end a session may be forgotten, which looks as
	// if somebody had erased it; zero: never.
	Retention time.Duration
	// Grace is, without Retention, how long after its expiry a session may be forgotten; zero: the run was too short for that.
	Grace time.Duration
	// WholeMillis says that the logical parts of stamps are not known.
	WholeMillis bool
	// Healed is when the last fault ended; Settled when all nodes agreed, zero if
	// they never did; Bound is how long that may take.
	Healed, Settled, Bound time.Duration
	// Ended is when the run was over; zero: when the last thing in it happened.
	Ended time.Duration

	// CameFreed has, by node, the calls whose ops came to it after retention had freed their values.
	CameFreed map[string][]int
}

// Name says under which id the message with a value stands.
type Name struct{ Value, ID string }

// Reset says that a node's storage fell back at a moment.
type Reset struct {
	Node string
	At   time.Duration
}

// Trouble says that a node's disk may have it refuse requests with a code:
// disk_reserve or record_damaged.
type Trouble struct {
	Node, Code string
	From, To   time.Duration // To is zero if it lasted until the end
}

// Action is what a call asks for.
type Action uint8

// The actions.
const (
	Open    Action = iota
	Append         // Values: one a message; ID is the message's id if the client chose one
	Edit           // of message Target: Values[0]
	Redact         // of message Target
	Patch          // Values: ID is the JSON pointer of a leaf; an empty Value removes it
	Add            // to counter Target: By
	Insert         // into set Target: Values[0]
	Remove         // from set Target: Values[0], which was inserted before
	Move           // to state To, or "reopened"
	Erase          //
	Read           // one session
	ReadAll        // all changes of a space; only Ops is set in what was seen
	Text           // edit of text Target; Values are what was inserted, never within another value
)

// String names the action in lower case.
func (a Action) String() string {
	return [...]string{"open", "append", "edit", "redact", "patch", "add", "insert", "remove",
		"move", "erase", "read", "read_all", "text"}[a]
}

// Outcome is how a call ended.
type Outcome uint8

// The outcomes. An answer that leaves the effect open, such as 500 or 503, may
// be given as NoAnswer, or as Refused with its code.
const (
	NoAnswer Outcome = iota // it may have had its effect, then or later, or not
	OK
	Refused // with a code, and without effect
)

// String names the outcome in lower case.
func (o Outcome) String() string { return [...]string{"no_answer", "ok", "refused"}[o] }

// Value is a value that a client wrote. Value is unique in the history; ID says
// where it goes.
type Value struct{ ID, Value string }

// Call is one request of a client. A retry is a call of its own with the Key
// and the Values of the first.
type Call struct {
	ID         int // position in the history
	Client     string
	Node       string        // a clone of a node has a name of its own
	Begin, End time.Duration // End is when the answer came; meaningless without one
	Space      string
	Session    string
	Do         Action
	Key        string // idempotency key; empty for none
	IfMatch    string // version; empty for none
	Last       string // version of the session that the client was given last, and sent along; empty for none
	After      string // for Append: version of all that the client had seen, if it sent that along
	Values     []Value
	Target     string        // message, counter, set or text that the action is about; for Append: the parent, if it is named
	By         int64         // for Add: a power of two, each at most once for a counter
	To         string        // for Move
	TTL        time.Duration // for Open: the idle time asked for; zero: it never expires
	Order      string        // for Open: "turns" or "chat"; empty for the default
	Drops      []string      // for Text: values that the edit took away, each as a whole
	WantCore   bool          // level "core" was asked for
	// Carried says that no client has asked: the node has copied a late write from an earlier session of the name.
	Carried bool

	Outcome  Outcome
	Code     string   // of a refusal, as the API has it
	Away     bool     // the client was told that it may exist elsewhere, in place of the absence in Code or Seen
	Reused   bool     // the node covers Last, but a copy of one of its authors may have used numbers twice
	Core     bool     // acknowledged at level "core"; else "local"
	Queued   bool     // level "local" because of a backlog that moved, in frames which the plan made smaller than the product's
	Version  string   // that the answer named
	Replayed bool     // the answer said that the key was known, so nothing was written
	Clears   bool     // an Open that found the session expired, and removed its content
	Again    bool     // it was written as a new request, because such an Open had removed the earlier use of its key
	IDs      []string // of the messages in the answer to an append, in the order of Values; may be nil
	Seen     *Seen    // for Read and ReadAll that were answered

	// Try is the simulator's number for the transaction that made the call's ops, even without an answer, and Tried is when that
	// transaction ran. Try is 0 if the call made no op, and in a live run.
	Try   int
	Tried time.Duration
}

// Seen is what one read showed of a session, all at one moment: who needs
// several requests for it repeats them until the version stays the same.
type Seen struct {
	Gone      string // "erased", "expired" or "unknown"; then nothing else is set
	State     string
	Version   string
	Messages  []Message // in the session's order
	Leaves    []Leaf    // ascending by path; one also where only a removal is shown beside Others
	Counters  map[string]int64
	Sets      map[string][]string // elements, sorted
	Texts     map[string]string
	Conflicts []string // paths and ids under "conflicts", sorted
	Ops       []Op     // for ReadAll, in the order of the changes
	// Removed are the ops that the node has applied and must not show, because the author of a clearing had seen them.
	Removed []Op
}

// Message is a message as a reader sees it.
type Message struct {
	ID       string
	Value    string   // the present content
	Others   []string // all other values in conflicts about the message
	Parent   string   // as its author gave it
	Origin   string
	At       int64 // milliseconds
	Redacted bool
	// Withheld says of a redacted message that the node has not applied the redaction yet. The node has only got the message,
	// or an edit of it, without the text. The API shows no edited_at then.
	Withheld bool
	Try      int // the [Call.Try] that made the attempt which is shown; 0 in a live run
}

// Leaf is a leaf of the context with all its concurrent values.
type Leaf struct {
	Path    string
	Shown   string
	Deleted bool     // the shown variant is a removal
	Others  []string // values listed under conflicts
}

// Op is one op in the changes of a space.
type Op struct {
	Origin  string
	Seq     uint64
	Session string
	Key     string // idempotency key; empty for all if the changes do not show it
	Wall    uint64 // of its stamp, in milliseconds
	Logical uint16
	Trust   uint8 // class of the clock that made the stamp; zero also if the changes do not show it
	// Kind is the name of the [Action], or "expire", "erased" (the session is gone
	// and with it what the op said), or "unknown". The names of the HTTP API will
	// do as well: "message", "transition", "context", "adjust".
	Kind   string
	Values []string // that it wrote, as far as the kind has any: append, edit, patch, insert, text
	ID     string   // of the message, for append
	// Ops says that so many ops were forgotten with their sessions, this one last; kind is
	// "forgotten", and nothing else of them is told. Else it is 0.
	Ops uint64
	// Ahead says that the node wrote it while it showed the session ahead of its space: it had seen ops that stand
	// behind it in the list.
	Ahead bool
	// KeyUse tells apart the uses of a key that clearings have released. It is empty for the first use.
	KeyUse string
	// Carried says that the op comes of a call with [Call.Carried]. It has the stamp of the write that it copies.
	Carried bool
}

// GivenUp names an op that its author gave up.
type GivenUp struct {
	Space, Origin string
	Seq           uint64
}

// LostStamp is the stamp of a write that is gone.
type LostStamp struct {
	Space, Session string
	Wall           uint64 // in milliseconds
	Logical        uint16
}

// Final is what a healthy node shows when the run is over.
type Final struct {
	Node     string
	Sessions map[string]Seen   // by space + "/" + session
	Spaces   []string          // that the node carries, sorted; "*" is all
	Digests  map[string]string // by space
	// Ops are all changes since the beginning, by space, in the order in which the
	// node lists them: what it wrote itself stands behind what it held by then.
	// Unordered has the spaces in which this order is not to be believed, because damaged
	// records were repaired.
	Ops       map[string][]Op
	Unordered map[string]bool
	Backlog   map[string]int // by space: own ops that the core is not known to hold
	Waiting   map[string]int // by space: ops that wait for others
}

// Sample is the size of one thing at one moment.
type Sample struct {
	At    time.Duration
	Node  string
	What  string // e.g. "inputs", "in flight", "vector width"
	Value int
	Max   int // the bound
}

// Violation is a promise that the history breaks.
type Violation struct {
	Check   string // name of the checker
	Node    string // may be empty
	Session string // space + "/" + session; may be empty
	At      time.Duration
	Calls   []int // that show it
	Text    string
}
