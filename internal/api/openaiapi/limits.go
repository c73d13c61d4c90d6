package openaiapi

import (
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/session"
)

// Limits of the endpoint.
const (
	MaxRuns      = 1024             // responses in progress for one customer's token
	MaxRunTime   = 10 * time.Minute // of one response
	MaxRunBytes  = 32 << 20         // of the events of one response
	KeepEvents   = 5 * time.Minute  // after the end of a response, unless newer ones need the room
	MaxItems     = 4096             // in the input of one request, and in the output of one response
	MaxValues    = 100_000          // in the JSON of one request
	MaxPageItems = 100
	MaxAliases   = session.MaxAliases

	MediaBytes        = 4 << 20 // of the pictures and files of earlier turns in a fitted history, in base64
	LastTwoMediaBytes = 8 << 20 // likewise, for the two newest of them

	LeastCharge       = 5000   // tokens that one request counts at least against a customer's quota
	MaxCustomerOutput = 32_768 // tokens to which a customer can raise the output limit

	ChainTTL  = service.ChainTTL // idle time of a session that has responses but no conversation
	RetryTime = 15 * time.Minute // from the beginning of a turn, while a retry without a key gets that turn
	Patience  = 5 * time.Second  // for an id that another node may have made

	DrainTime    = 25 * time.Second // for running answers, when the node stops
	drainPoll    = 20 * time.Millisecond
	lingerTime   = time.Second            // after the last of those answers
	restartTime  = 5 * time.Second        // that clients are told to allow from the end of the drain until the node is back
	questionTime = time.Minute            // from an adapter's write of a question until the request to the model
	prepareTime  = 500 * time.Millisecond // for which a turn may count among the writes in progress

	defaultPageItems = 20
	keptShare        = 16              // finished runs together keep at most the memory budget divided by this
	mediaShare       = 16              // the same for earlier pictures and files, which may so take half of a history
	runBytes         = 160 << 10       // what a run reserves beside its request: stacks, a connection, and a margin for the growth of answers
	callBytes        = 32 << 10        // what a request takes while it waits for a model
	keptRunBytes     = 16 << 10        // likewise, when it has finished
	recheckTime      = 5 * time.Second // after a change of its session, until a finished run looks for removed content
	eventBytes       = 32              // what an event takes beside its text
	inputCopies      = 3               // input is in memory as drafts, as history and as the request to the server
	storeTime        = time.Minute
	scanPage         = 256  // messages that are read at once
	messageBytes     = 512  // what a message that was read takes beside its texts
	latestMessages   = 32   // in which the last turns of a session are looked for
	recentChains     = 16   // of one user, that a resent history is compared with
	recentQuestions  = 64   // sessions in which the question of a new chain is looked for
	resentSpread     = 4    // stored messages that are read for each resent item: closing messages and other turns lie between them
	repeatedBytes    = 256  // shorter instructions and tools are stored with each turn
	placeTries       = 8    // to store a turn while others write to its session
	leastPartBytes   = 1024 // of a transcript that is summarised in parts
	knownAnswers     = 8192 // that are remembered
	distinctCallID   = 16   // bytes of a call's id that is not just a count
	distinctText     = 40   // bytes of an answer that is more than a stock phrase
)
