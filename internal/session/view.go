package session

import (
	"encoding/json"
	"time"

	"github.com/causeway-sync/causeway/conflict"
	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// Document is a session as clients see it.
type Document struct {
	ID           string            `json:"id"`
	Space        string            `json:"space"`
	State        string            `json:"state"`
	Order        string            `json:"order"`
	Version      string            `json:"version"` // vclock.Vector.String
	Context      json.RawMessage   `json:"context"`
	Conflicts    []Conflict        `json:"conflicts"` // never nil
	MessageCount int               `json:"message_count"`
	CreatedAt    time.Time         `json:"created_at"`
	UpdatedAt    time.Time         `json:"updated_at"`
	ExpiresAt    *time.Time        `json:"expires_at"`
	Labels       map[string]string `json:"labels"`          // never nil
	Texts        []string          `json:"texts,omitempty"` // names, sorted
	Owner        *Owner            `json:"owner,omitempty"` // nil until the first user message
	// MissingOps is set if the session shows writes without earlier writes that never arrived. It has the last missing op of each origin.
	MissingOps []string `json:"missing_ops,omitempty"`
	// MissingFiles hold large values of the context or the conflicts that this node lacks. A placeholder stands for each value.
	MissingFiles []string `json:"missing_files,omitempty"`
	// Away names the edges that have written to the session, and are cut off from the core. They may have more. An answer has them in
	// a header, because they change without the version.
	Away []string `json:"-"`
	// ClosingCount is how many of the messages are closing messages of the OpenAI endpoint. Only a read with readable=true sets it.
	ClosingCount int `json:"closing_count,omitempty"`
}

// Conflict lists what concurrent writes left beside the value that is shown.
type Conflict struct {
	Kind string `json:"kind"` // "context", "label", "state", "message", "open", "tool"
	Path string `json:"path"` // JSON pointer, or the key of a label, or the message id, or ""
	// Part says what the values of a message's conflict are: "metadata", "whole" for different messages under one id, or empty
	// for contents.
	Part   string    `json:"part,omitempty"`
	Shown  Variant   `json:"shown"`
	Others []Variant `json:"others"`
}

// Variant is one of several concurrent values.
type Variant struct {
	Value   json.RawMessage `json:"value,omitempty"`
	Deleted bool            `json:"deleted,omitempty"`
	At      time.Time       `json:"at"`
	Actor   string          `json:"actor,omitempty"`
	Origin  string          `json:"origin"`
	Reason  string          `json:"reason,omitempty"` // why it is not shown, e.g. "concurrent; earlier stamp"
	// With has the paths of further members that only this write gave to the object around the conflict. They stay, whichever
	// value is chosen. Of the conflicts in one object, the first lists them.
	With []string `json:"with,omitempty"`

	dot vclock.Dot // of a value that is shown by rank
}

// Message is a message as clients see it.
type Message struct {
	Dot        vclock.Dot      `json:"-"` // of the put that is shown
	ID         string          `json:"id"`
	Role       string          `json:"role"`
	Content    json.RawMessage `json:"content,omitempty"`
	Name       string          `json:"name,omitempty"`
	ToolCalls  json.RawMessage `json:"tool_calls,omitempty"`
	ToolCallID string          `json:"tool_call_id,omitempty"`
	Parent     string          `json:"parent,omitempty"`
	Metadata   json.RawMessage `json:"metadata,omitempty"`
	At         time.Time       `json:"at"`
	Actor      string          `json:"actor,omitempty"`
	Origin     string          `json:"origin"`
	Version    string          `json:"version"` // the op's Deps with its Dot
	Durability string          `json:"durability,omitempty"`
	// MissingFiles are the attachments, and the files of large values, that this node lacks; see [Message.Incomplete].
	MissingFiles []string   `json:"missing_files,omitempty"`
	EditedAt     *time.Time `json:"edited_at,omitempty"`
	Redacted     bool       `json:"redacted,omitempty"`
	Overtaken    bool       `json:"overtaken,omitempty"` // its author did not know that the person had moved on; see [Owner]
	Depth        int        `json:"depth,omitempty"`     // view=tree: number of branch points above
	Children     []string   `json:"children,omitempty"`  // view=tree: ids of the direct replies, in order
	Placing      *Placing   `json:"explain,omitempty"`   // explain=true: why it stands where it does
	// Synthetic marks a message that nobody wrote, shown so that each call has a result and each result a call; see
	// [views.SyntheticInterrupted] and the constants beside it.
	Synthetic string   `json:"synthetic,omitempty"`
	Open      bool     `json:"open,omitempty"`   // view=model: result of a call that is still to run, or is running
	Others    []string `json:"others,omitempty"` // with Repair: further results of the same call
	// More is a JSON object of further members, such as a model's API attached.
	// In JSON they stand beside the others.
	More json.RawMessage `json:"-"`
	// Prompt is that of the [Put].
	Prompt uint64 `json:"-"`
}

// Change is one op as clients see it in a list of changes, or a stretch of forgotten ones.
type Change struct {
	// Type is "open", "transition", "message", "edit", "redact", "context", "adjust", "text", "claim", "complete", "labels", "expiry",
	// "clear", "order", "expire", "erase", "erased", "repeat", "replaced" or "unknown". Spaces also have "forgotten", "checkpoint" and
	// "erasure", late writes "damaged", and streams "arrived".
	Type    string          `json:"type"`
	Session string          `json:"session"`
	Dot     string          `json:"op"`      // vclock.Dot.String
	Version string          `json:"version"` // cursor: everything up to and including this change
	At      time.Time       `json:"at,omitzero"`
	Actor   string          `json:"actor,omitempty"`
	Subject string          `json:"subject,omitempty"` // of the token, where it let the client write as Actor
	Origin  string          `json:"origin"`
	Key     string          `json:"key,omitempty"`
	Message *Message        `json:"message,omitempty"` // message, edit, redact
	State   string          `json:"state,omitempty"`   // transition
	Context json.RawMessage `json:"context,omitempty"` // open, context: merge patch; adjust: list of ops
	Text    *TextChange     `json:"text,omitempty"`
	Tool    *ToolChange     `json:"tool,omitempty"` // claim, complete
	// Removed has the ids of the messages that a change of the type "clear" takes away.
	Removed []string `json:"removed,omitempty"`
	// Through is set if a "clear" takes the whole session as its author had it. It has the number of the last op that is
	// taken, by origin. Messages, values, texts and tool calls of later ops stay, and so do the messages in Kept.
	Through map[string]uint64 `json:"through,omitempty"`
	Kept    []string          `json:"kept,omitempty"`
	// Cleared marks an "erase" that only announces the "clear" with the same Dot. The session goes on.
	Cleared bool `json:"cleared,omitempty"`
	// Order has the ids of the messages with which the session begins after a change of the type "order".
	Order []string `json:"order,omitempty"`
	// Labels is the merge patch of a change of the type "labels". An "open" has those of its labels that the session still has.
	Labels json.RawMessage `json:"labels,omitempty"`
	// ExpiresAt is the deadline of an expiry; absent for never.
	ExpiresAt *time.Time `json:"expires_at,omitempty"`
	// Traceparent is the change's place in a trace of OpenTelemetry (W3C Trace Context), where the node makes traces.
	Traceparent string `json:"traceparent,omitempty"`
	Ops         uint64 `json:"ops,omitempty"` // forgotten: the number of ops, of which Dot is the last; they have no other details
	// Repeats is, for the type "repeat", the op under which the follower got this write.
	Repeats string `json:"repeats,omitempty"`
	// Early says, in the changes of a space, that the follower has not got all that the author had seen in the session.
	Early bool `json:"early,omitempty"`
	// MissingFiles hold large values of the change that this node lacks. Null stands for a value that a later change has
	// replaced, and a placeholder for one that may still arrive; see [Change.Incomplete].
	MissingFiles []string `json:"missing_files,omitempty"`
}

// ToolChange is a claim of a tool call or its outcome, in a list of changes.
type ToolChange struct {
	Key     string          `json:"key,omitempty"`
	By      string          `json:"by,omitempty"`
	Call    string          `json:"call,omitempty"`
	Tool    string          `json:"tool,omitempty"`
	Over    string          `json:"over,omitempty"`
	Decided string          `json:"decided,omitempty"`
	Claim   string          `json:"claim,omitempty"` // of complete: what is completed
	Result  json.RawMessage `json:"result,omitempty"`
	Failed  bool            `json:"failed,omitempty"`
}

// Placing explains why a message follows the previous one on its page.
type Placing struct {
	After string `json:"after,omitempty"` // id of the message before it; empty at the first one
	// Why is "first"; "causality": its author had seen the message before it;
	// "stamp": they are concurrent and its stamp, or that of its branch, is
	// later; "tie": the stamps are equal and its origin is larger; "result": it
	// closes a tool call and stands with that.
	Why    string    `json:"why"`
	Detail string    `json:"detail"` // for people
	Op     string    `json:"op"`
	Stamp  time.Time `json:"stamp"`
	Count  uint16    `json:"count"` // within the stamp's millisecond
	Trust  string    `json:"trust"` // class of the clock that made the stamp
	// BoundMS is the largest error of the stamp. It is absent if the clock was not synchronised.
	BoundMS *int64 `json:"bound_ms,omitempty"`
	Path    string `json:"path,omitempty"` // of causality: what its author had seen
}

// Values of [Variant.Reason] for concurrent values of different kinds.
const (
	ReasonCounter = "concurrent; counter beside a value"
	ReasonSet     = "concurrent; set beside a value"
	ReasonBelow   = "concurrent; value against members"
)

// DescribeVariant copies the time and author of v into out.
func DescribeVariant(out *Variant, v conflict.Value) {
	out.At, out.Actor, out.Origin, out.dot = v.Stamp.Time(), v.Actor, string(v.Dot.Origin), v.Dot
}

// Text is a text as clients see it.
type Text struct {
	Name    string `json:"-"`
	Text    string `json:"text"`
	Version string `json:"version"` // of the session, with its seal; clients send it as the base of edits
	// Conflicts has the edits that are not in Text, oldest first.
	Conflicts []TextConflict `json:"conflicts,omitempty"`
}

// TextConflict is an edit that was not applied, because the text that its author had cannot be put together any more.
type TextConflict struct {
	Dot   string      `json:"dot"`   // of the change
	Edits []text.Edit `json:"edits"` // with positions in the author's text
	At    time.Time   `json:"at"`
	Actor string      `json:"actor,omitempty"`
}

// TextChange lists the edits of one op. They apply in sequence to the text that the author had before the op.
type TextChange struct {
	Name  string      `json:"name"`
	Edits []text.Edit `json:"edits"`
}

// VariantDot returns the op that wrote a value, or zero if the value is not shown by rank.
func VariantDot(v Variant) vclock.Dot { return v.dot }
