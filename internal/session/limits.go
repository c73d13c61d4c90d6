package session

// Limits. The API checks them before a write, and the decoder checks the ops of other nodes.
const (
	MaxOpBytes        = 256 << 10       // encoded op
	MaxMessageBytes   = 256<<10 - 4<<10 // content, tool_calls, metadata, names and ids of one message together
	MaxBatchMessages  = 256             // messages in one Import; every release takes as many in one Append
	MaxBatchBytes     = 1 << 20         // of these messages together
	MaxAppendMessages = 10_000          // messages in one Append
	MaxAppendBytes    = 32 << 20        // of their ops together
	MaxCalls          = 256             // tool calls of one message that are tracked
	MaxToolBytes      = 256             // name of a tool, or of a call that is claimed
	MaxNameBytes      = 128             // spaces, sessions, message ids
	MaxKeyBytes       = 256             // idempotency key
	MaxActorBytes     = 256
	MaxRoleBytes      = 64
	MaxLabels         = 64
	MaxLabelBytes     = 1024 // key and value together
	MaxPathBytes      = 1024 // JSON pointer of a context leaf
	MaxLeaves         = 1024 // leaves or adjustments in one write
	MaxJSONDepth      = 64
	MaxSetElements    = 4096 // of one set
	MaxAdditions      = 4096 // live additions of one counter
)

// Bounds of a whole context. They hold for what this node writes, never for ops of other nodes.
const (
	MaxContextBytes   = 8 << 20 // paths and values together
	ContextValueBytes = 64      // what each value counts beside its path and its bytes
)

// Bounds of a removal.
const (
	MaxCleared = 50_000 // messages, values and tool calls that one commit can remove at every node
	MaxOrdered = 1024   // messages for which an order always has room; more drafts are not compared with the stored messages
)
