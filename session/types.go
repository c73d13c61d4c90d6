package session

import (
	engine "github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/build"
	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/views"
)

type (
	// Action is the closed set of requests: [OpenSession], [Move], [Append], [EditMessage], [RedactMessage], [PatchContext], [AdjustContext],
	// [EditText], [ClaimTool], [CompleteTool], [ExpireSession], [SetExpiry], [EraseSession], [ClearLate], [ClearSession], [CarryLate],
	// [Import], [Checkpoint], [PatchLabels], [EraseLabel], [EraseDue].
	Action = engine.Action
	// Adjust changes counters and sets of the context.
	Adjust = engine.Adjust
	// AdjustContext changes counters and sets, all or none.
	AdjustContext = engine.AdjustContext
	// Adjustment is one change to a counter or an observed-remove set.
	Adjustment = engine.Adjustment
	// Allowance bounds the memory of one page of messages or sessions.
	Allowance = engine.Allowance
	// Append adds messages, all or none. Within the batch, a message without a parent follows the previous one.
	Append = engine.Append
	// Applied tells what [Apply] did.
	Applied = merge.Applied
	// Body is the closed set of changes: [Open], [Transition], [Put], [Edit], [Redact], [Set], [Adjust], [TextEdit], [Claim], [Complete],
	// [Expire], [Deadline], [Erase], [Erased], [Checkpoint], [Relabel], [LabelErasure] and [Unknown].
	Body = engine.Body
	// Bounds limit one page of changes.
	Bounds = engine.Bounds
	// Call is a tool call that a message opened.
	Call = engine.Call
	// CarryLate moves one batch of this node's late writes from a cleared session into the newest session of its name.
	CarryLate = engine.CarryLate
	// ChangeKind is what an [Adjust] does at a path.
	ChangeKind = engine.ChangeKind
	// Checkpoint gives a vector a name that all nodes know, so that a [Version] needs to list only what goes beyond it.
	Checkpoint = engine.Checkpoint
	// CheckpointID is the hash of a checkpoint's content.
	CheckpointID = engine.CheckpointID
	// Checkpoints finds the checkpoints of a space for versions.
	Checkpoints = engine.Checkpoints
	// Claim announces that an executor is about to run a tool call. It is written before the side effect.
	Claim = engine.Claim
	// ClaimTool claims the tool call with the id Call or, if Tool is set, any call of that tool with these arguments.
	ClaimTool = engine.ClaimTool
	// ClearLate deletes the late ops of a forgotten session that are here.
	ClearLate = engine.ClearLate
	// ClearSession removes all that this node has of the session, and opens the next session of its name with the same order, idle time and labels.
	ClearSession = engine.ClearSession
	// Command is what a client asks of a session at its node.
	Command = engine.Command
	// Complete records the outcome of a claim.
	Complete = engine.Complete
	// CompleteTool stores the outcome of a claim.
	CompleteTool = engine.CompleteTool
	// ContextSizes lets [Author] keep contexts within [MaxContextBytes] without reading a whole context for each write.
	ContextSizes = contexts.ContextSizes
	// CopiedChange is the remaining effect of an op other than a message.
	CopiedChange = engine.CopiedChange
	// CopiedEdit is an edit of a message.
	CopiedEdit = engine.CopiedEdit
	// CopiedMessage is an exported message, with the data that an import needs to reproduce it.
	CopiedMessage = engine.CopiedMessage
	// CopiedOpening has the settings with which a session was opened, without the context.
	CopiedOpening = engine.CopiedOpening
	// CopiedSession is an exported session without its messages.
	CopiedSession = engine.CopiedSession
	// Copy is an exported session, or a part of one, which another cluster can [Import]. It has the visible state and the hidden values
	// that still matter for merging, but not the history.
	Copy = engine.Copy
	// CorruptError names a damaged record.
	CorruptError = engine.CorruptError
	// Deadline sets a fixed time of expiry, counted from when the op was made. Of concurrent deadlines the latest wins.
	Deadline = engine.Deadline
	// Digest is the first half of a SHA-256 sum.
	Digest = engine.Digest
	// Digested is a session with the digest of its state.
	Digested = views.Digested
	// Draft is a message that a client wants to append.
	Draft = engine.Draft
	// Due is a session whose entry in the expiry index is due for a check.
	Due = engine.Due
	// DueErasure names a space in which [EraseDue] has work.
	DueErasure = erase.DueErasure
	// Edit replaces a message's content, and its metadata when that is not empty.
	Edit = engine.Edit
	// EditMessage replaces content (and metadata when not nil).
	EditMessage = engine.EditMessage
	// EditText edits a named text. The first edit creates the text.
	EditText = engine.EditText
	// Entry is one key and its value.
	Entry = engine.Entry
	// Env is what [Author] needs from the replica that it writes for.
	Env = build.Env
	// Erase removes a session for good; no op, whenever it was written, brings it back.
	Erase = engine.Erase
	// EraseDue erases one batch of the sessions that requests to erase by label cover; see [DueErasures].
	EraseDue = engine.EraseDue
	// EraseLabel erases all sessions of the space that have a label, including those that arrive later from nodes that did not know of the
	// request.
	EraseLabel = engine.EraseLabel
	// EraseSession erases the session, even if it has expired. In a forgotten session it deletes the late ops.
	EraseSession = engine.EraseSession
	// Erased replaces the body of an op whose session was erased; the op's original hash is kept beside it.
	Erased = engine.Erased
	// ErasureID names a request in other ops.
	ErasureID = engine.ErasureID
	// Expire ends an idle session as one unit.
	Expire = engine.Expire
	// ExpireSession marks the session expired if nothing was written meanwhile.
	ExpireSession = engine.ExpireSession
	// Fold replaces a range of ops in a feed whose sessions were forgotten. It keeps only the range and the chains at its ends.
	Fold = engine.Fold
	// Import writes the items of a [Copy] that the session lacks, with their original dates and authors, in any state of the session.
	Import = engine.Import
	// Imported counts what an [Import] wrote.
	Imported = engine.Imported
	// ImportedMessage is a message to import.
	ImportedMessage = engine.ImportedMessage
	// ImportedOpening is the deciding opening of an imported session.
	ImportedOpening = engine.ImportedOpening
	// KnownErasures says which requests to erase by label the author of an op knew of.
	KnownErasures = engine.KnownErasures
	// LabelErasure is the request to erase all sessions with a label.
	LabelErasure = engine.LabelErasure
	// LateDot names an op that came late.
	LateDot = engine.LateDot
	// Leaf is one leaf of a flattened merge patch: a value at a JSON pointer (RFC 6901), or its removal.
	Leaf = engine.Leaf
	// LimitError is an [ErrTooBig] or [ErrInvalid] that names the field and the limit.
	LimitError = engine.LimitError
	// ListQuery filters a list of sessions.
	ListQuery = listing.ListQuery
	// Live reads the messages of a session that are not redacted, without their contents.
	Live = views.Live
	// LiveMark says how far a session was read.
	LiveMark = views.LiveMark
	// LiveMessage is what [Live] tells of a message.
	LiveMessage = views.LiveMessage
	// MessageRecord has the data of a message's op that [Message] does not show.
	MessageRecord = engine.MessageRecord
	// ModelPage is the end of a conversation, prepared as the prompt for a model.
	ModelPage = engine.ModelPage
	// Move asks for a transition; To is "active", "paused", "ended" or "reopened".
	Move = engine.Move
	// MoveError is an [ErrIllegalMove] with the legal moves.
	MoveError = engine.MoveError
	// Op is one immutable change to one session, made by one origin.
	Op = engine.Op
	// Open begins a session.
	Open = engine.Open
	// OpenSession opens the session; ErrSessionExists if there is one.
	OpenSession = engine.OpenSession
	// Order is how a session's messages are shown in one line.
	Order = engine.Order
	// Over is a session that has ended or expired.
	Over = engine.Over
	// ParsedPatch is a [PatchContext] after parsing, which does not need the session.
	ParsedPatch = engine.ParsedPatch
	// PatchContext applies a JSON merge patch (RFC 7396); Patch is a JSON object.
	PatchContext = engine.PatchContext
	// PatchLabels sets and removes labels.
	PatchLabels = engine.PatchLabels
	// Protection restricts a [Command] whose client may not remove anything.
	Protection = engine.Protection
	// Put adds a message.
	Put = engine.Put
	// Query selects a page of a session's messages.
	Query = engine.Query
	// Reader is the reading half of a store transaction: a consistent view that includes the transaction's own writes.
	Reader = engine.Reader
	// Recalled is what other records reveal about an op whose own record is damaged.
	Recalled = engine.Recalled
	// Recent is the front of one space's list by activity, in memory.
	Recent = listing.Recent
	// Record is the stored form of one op. It is at [OpKey], or in a pack if the op is hollow (emptied); [Records] finds both.
	Record = engine.Record
	// Redact removes a message's content permanently.
	Redact = engine.Redact
	// RedactMessage removes the content of a message.
	RedactMessage = engine.RedactMessage
	// Relabel sets and removes labels.
	Relabel = engine.Relabel
	// Renaming maps messages and ops that were written again under another dot to their new names. It leaves other names unchanged.
	Renaming = engine.Renaming
	// Repeats finds, for one page of changes, the ops that a follower was given before in another form.
	Repeats = views.Repeats
	// Said is the author and time of an exported item.
	Said = engine.Said
	// Seal distinguishes versions that name the same dots but have different content. That happens when a copied or restored store forks a
	// feed, or when an op is permanently lost.
	Seal = engine.Seal
	// Set writes leaves of the context.
	Set = engine.Set
	// SetExpiry sets a fixed time of expiry, which later writes do not move. It replaces the idle time that the session was opened with.
	SetExpiry = engine.SetExpiry
	// State is where a session is in its life; see package conflict for how concurrent moves merge.
	State = engine.State
	// TextEdit edits a named text.
	TextEdit = engine.TextEdit
	// Texts keeps texts that were opened lately, so that the next reader or editor need not read its history.
	Texts = texts.Cache
	// ToolError refuses a claim or an outcome, and has the state of the call that conflicts with it.
	ToolError = views.ToolError
	// Transition moves a session to a state.
	Transition = engine.Transition
	// Tx is a store transaction: all of its writes become durable together or not at all.
	Tx = engine.Tx
	// Unknown is a body of a later release: stored and forwarded, not applied.
	Unknown = engine.Unknown
	// Version is a version as clients hold it.
	Version = engine.Version
	// Written tells what [Author] did.
	Written = engine.Written
	// WrittenLeaf is a place in the context to which an op has written.
	WrittenLeaf = contexts.WrittenLeaf
)
