package session

import (
	"encoding/json"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// Query selects a page of a session's messages. With none of After, Before and
// Tail the page begins at the first message.
type Query struct {
	Limit   int    // at most so many; 0 or less: all
	After   string // message id: the page begins behind it
	Before  string // message id: the page ends before it
	Tail    bool   // the page ends at the last message
	Tree    bool   // depth first, with Depth and Children
	Explain bool   // with Placing

	// Repair shows an interrupted call with a synthetic result, a result without
	// a call behind a synthetic call, and of several results of a call the first,
	// with the ids of the others. Groups of a call and its results are not cut:
	// a page may be longer than Limit.
	Repair bool
	// Model shows messages as chat completions want them: the last whole turns
	// before Before, or of the session. A turn begins with what is neither the
	// model's nor a tool's. A model accepts them only with Repair.
	Model  bool
	Last   int // Model: at most so many messages; one turn is shown even so
	Tokens int // Model: likewise by [Message.EstimateTokens]; that turn is cut
	// Step lets a page of Model that lacks earlier turns be up to so many tokens shorter. It then begins with the same turn
	// for a long time, so that a model's server can keep its prompt cache.
	Step int
	// SystemInPlace says that the model takes system messages in the middle of a conversation.
	SystemInPlace bool
	// Branch is a message that the model is to be shown, whatever replaced it. With
	// Model, After is the first message of the page: it sums up those before it.
	Branch string
	For    string // Model: the API whose form messages are to have; see [modelview.Page]
	// Files gives the files that messages name, to be put into messages of that form; nil: they
	// are only named.
	Files modelapi.Files
	// Allowance bounds the memory of the page; it may be nil.
	Allowance *Allowance
	// Unsaved, with Model, are messages that end the page although they are not stored. Each needs an id. A second result of a
	// call is shown with that call again; with Before it replaces the first result. Unsaved may be nil.
	Unsaved *Append
}

// EstimateTokens guesses, rather high, what a message costs a model: a token
// for three bytes of its text, what providers charge for a file, and four for its
// frame.
func (m *Message) EstimateTokens() int {
	text, files := modelapi.Weight(m.Content)
	text += len(m.Role) + len(m.Name) + len(m.ToolCallID) + modelapi.CallWeight(m.ToolCalls) + len(modelapi.Unescaped(m.More))
	return modelapi.Tokens(text) + files + 4
}

// ModelPage is the end of a conversation as a model is to be told it.
type ModelPage struct {
	// Messages are as chat completions want them, with further members of ours.
	Messages []Message
	// Wire are the messages, and System the instructions where they stand apart, as
	// the API of [Query].For takes them.
	Wire   []json.RawMessage
	System json.RawMessage
	Tokens int    // by [Message.EstimateTokens]
	Next   string // goes back in as Before; empty at the beginning
	Last   string // role of the last message that is none of the system; empty if there is none
	Open   []OpenCall
	Left   int // instructions that did not fit
	// MissingFiles hold large values of the page that the node lacks. A text that says so stands for each value.
	MissingFiles []string
	// Prompt is a hash of the page, or 0 if the API needs none. A node stores it with the answer, as [Put].Prompt. Signed
	// thinking of that answer then goes back only behind the same history.
	Prompt uint64
}

// OpenCall is a tool call that has no result and after which the conversation has
// not gone on: it is to be run now, or is running.
type OpenCall struct {
	ID        string          `json:"id"` // for the ledger and for tool_call_id
	Name      string          `json:"name"`
	Arguments json.RawMessage `json:"arguments"` // an object
	Message   string          `json:"message"`   // that made the call
	Status    string          `json:"status"`    // ToolOpen or ToolClaimed
	By        string          `json:"by,omitempty"`
}
