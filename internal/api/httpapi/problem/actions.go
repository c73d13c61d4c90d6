package problem

// Action says what a client library does after an error. The libraries' tables are generated from [Kinds] and [ByStatus].
type Action string

// The actions.
const (
	Retry     Action = "retry"      // the same node takes the call later
	Failover  Action = "failover"   // the node is away, so the client leaves it
	AskOthers Action = "ask_others" // the node may be behind, or has a fault of its own
	Token     Action = "token"      // another token or another node may help
	GiveUp    Action = "give_up"    // every node would answer the same
)

// Queued says what becomes of a write in an outbox if its call fails with an error.
type Queued string

// The outcomes of a queued write.
const (
	Waits   Queued = "waits"   // the write is not at fault, and is sent again later
	Refused Queued = "refused" // the node has refused that very write or its session
)

// ByStatus has the actions for unknown codes, and for answers that are not a node's. Any other status means [AskOthers].
var ByStatus = map[int]Action{401: Token, 408: Retry, 429: Retry, 502: Failover, 503: Failover, 504: Failover}
