package session

import (
	"encoding/json"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Query selects a page of a session's messages. With none of After, Before and
// Tail the page begins at the first message.
type Query struct {
	Limit   int    // the most messages; 0 or less: all
	After   string // message id: the page begins after it
	Before  string // message id: the page ends before it
	Tail    bool   // the page ends at the last message
	Tree    bool   // depth first, with Depth and Children
	Explain bool   // with Placing

	// Repair pairs each tool call with one result. An interrupted call gets a synthetic result, and a result without a call gets a
	// synthetic call. Of several results the first is shown, with the ids of the others. A call and its results stay together, so a page
	// may exceed Limit.
	Repair bool
	// Model selects the last whole turns before Before, or of the session, in the format of chat completions. A turn begins with a message
	// that is from neither the model nor a tool. A model accepts the page only with Repair.
	Model  bool
	Last   int // with Model: the most messages; the last turn is always shown
	Tokens int // with Model: the most tokens, by [Message.EstimateTokens]; the last turn is cut to fit
	// Step lets a page of Model that lacks earlier turns be up to so many tokens shorter. It then begins with the same turn
	// for a long time, so that a model's server can keep its prompt cache.
	Step int
	// SystemInPlace says that the model takes system messages in the middle of a conversation.
	SystemInPlace bool
	// Branch names a message to show the model even if another branch replaced it. With Model, After is the first message of the page, and
	// summarises the earlier ones.
	Branch string
	For    string // with Model: the API whose format to use; see [modelview.Page]
	// Files supplies the files to embed in messages of that format. If it is nil, messages only name their files.
	Files modelapi.Files
	// Now, with Model, is the time at which the deadlines of approvals are judged.
	Now time.Time
	// Allowance bounds the memory of the page; it may be nil.
	Allowance *Allowance
	// Unsaved, with Model, are messages that end the page although they are not stored. Each needs an id. A second result of a
	// call is shown with that call again; with Before it replaces the first result. Unsaved may be nil.
	Unsaved *Append
	// KeepInstructions, with Tokens, keeps the leading and the latest system messages even if they do not fit. Those of
	// turns that are left out stay as far as they fit into a quarter of Tokens.
	KeepInstructions bool
	// KeepQuestion, with Tokens, keeps the user's messages that begin the last turn whole, even if they do not fit. If some of
	// them are unsaved, only those are the question.
	KeepQuestion bool
	// Memories, with Model, is the text of a user's message that stands behind the leading system messages; see package memories.
	Memories string
	// Without, with Model, has the ids of users' messages that the page leaves out.
	Without []string
	// SkipAway, with Model, begins the page behind the messages that are only at the core, instead of fetching them.
	SkipAway bool
	// Media, with Model, bounds the pictures, sounds and files of the stored turns before the last one. It may be nil.
	Media *MediaBudget
	// Fingerprints, without Model, puts [large.Fingerprint] in place of the data of pictures and files.
	// Such messages can be compared, and their files are neither read nor fetched.
	Fingerprints bool
}

// MediaBudget says how many bytes of base64 a page may have. The newest files that fit stay, and a note stands for each older one.
type MediaBudget struct {
	Bytes   int
	LastTwo int      // the bound for the two newest files; at least Bytes
	Exempt  []string // ids of messages whose files stay, and do not count
}

// EstimateTokens returns a high estimate of a message's tokens: one for three bytes of text, the providers' price of each file, and
// four of overhead.
func (m *Message) EstimateTokens() int {
	text, files := modelapi.Weight(m.Content)
	text += len(m.Role) + len(m.Name) + len(m.ToolCallID) + modelapi.CallWeight(m.ToolCalls) + len(modelapi.Unescaped(m.More))
	return modelapi.Tokens(text) + files + 4
}

// ModelPage is the end of a conversation, prepared as the prompt for a model.
type ModelPage struct {
	// Messages are in the format of chat completions, with causeway's extra members.
	Messages []Message
	// Wire has the messages in the format of [Query].For. System has the instructions, if that API takes them separately.
	Wire   []json.RawMessage
	System json.RawMessage
	Tokens int    // by [Message.EstimateTokens]
	Next   string // the Before of the next page; empty at the beginning of the session
	Last   string // role of the last message other than a system message, or empty
	Open   []OpenCall
	Held   []OpenCall // calls without a result that an approval keeps from running
	Left   int        // instructions that did not fit
	// KeptIDs names the messages in Wire if earlier ones may be missing. Otherwise it is nil.
	KeptIDs []string
	// Needed are the tokens of the question's text, and of the messages that stay whatever [Query].Tokens is.
	Needed int
	// Shortened says that texts of the last turn were cut.
	Shortened bool
	// LacksMedia says that [Query].Media has left something out.
	LacksMedia bool
	// CutsInput says that texts of the last turn were shortened, or that messages of [Query].Unsaved were left out.
	CutsInput bool
	// MissingFiles hold large values of the page that the node lacks. A text that says so stands for each value.
	MissingFiles []string
	// Prompt is a hash of the page, or 0 if the API needs none. A node stores it with the answer, as [Put].Prompt. Signed thinking of that
	// answer then is sent back only after the same history.
	Prompt uint64
}

// OpenCall is a tool call without a result at the end of the conversation. It is running or should be run now.
type OpenCall struct {
	ID        string          `json:"id"` // for the ledger and for tool_call_id
	Name      string          `json:"name"`
	Arguments json.RawMessage `json:"arguments"` // an object
	Message   string          `json:"message"`   // that made the call
	Status    string          `json:"status"`    // open or claimed; of a held call: waiting, refused or ended
	By        string          `json:"by,omitempty"`
}

// Bounds limit one page of changes. Zero or less: no limit. The first change is
// given even if it is bigger than Bytes.
type Bounds struct {
	Count int
	Bytes int // of the ops
}
