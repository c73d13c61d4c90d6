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
	// Append adds messages, all or none; each but the first that names no parent follows the one before it.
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
	// CarryLate moves what this node wrote to a session that others had cleared into the newest session of its name, a part at a time.
	CarryLate = engine.CarryLate
	// Change is one op as clients see it in a list of changes, or a stretch of forgotten ones.
	Change = engine.Change
	// ChangeKind is what an [Adjust] does at a path.
	ChangeKind = engine.ChangeKind
	// Checkpoint gives a vector a name that all nodes know, so that a [Version] needs to list only what goes beyond it.
	Checkpoint = engine.Checkpoint
	// CheckpointID is the hash of what a checkpoint says.
	CheckpointID = engine.CheckpointID
	// Checkpoints finds the checkpoints of a space for versions.
	Checkpoints = engine.Checkpoints
	// Claim says that somebody is about to carry out a tool call: it is written before the side effect.
	Claim = engine.Claim
	// ClaimTool claims a tool call: the one of the id Call, or with Tool set any call of that tool with these arguments.
	ClaimTool = engine.ClaimTool
	// ClearLate deletes the late ops of a forgotten session that are here.
	ClearLate = engine.ClearLate
	// ClearSession takes away all that the session has here, and opens the next one of its name, with the same order, idle time and labels.
	ClearSession = engine.ClearSession
	// Command is what a client asks of a session at its node.
	Command = engine.Command
	// Complete says what came of a claim.
	Complete = engine.Complete
	// CompleteTool stores the outcome of a claim.
	CompleteTool = engine.CompleteTool
	// Conflict lists what concurrent writes left beside the value that is shown.
	Conflict = engine.Conflict
	// ContextSizes lets [Author] keep contexts within [MaxContextBytes] without reading a whole context for each write.
	ContextSizes = contexts.ContextSizes
	// CopiedChange is an op that is no message, as far as it still counts.
	CopiedChange = engine.CopiedChange
	// CopiedEdit is an edit of a message.
	CopiedEdit = engine.CopiedEdit
	// CopiedMessage is a message with what makes it the same elsewhere.
	CopiedMessage = engine.CopiedMessage
	// CopiedOpening is what the opening of a session says, without the context.
	CopiedOpening = engine.CopiedOpening
	// CopiedSession is the session without its messages.
	CopiedSession = engine.CopiedSession
	// Copy is a session, or a part of it, as it goes into a file and comes in again at another cluster by [Import]: what is shown, and of the
	// rest what still counts when concurrent changes are merged.
	Copy = engine.Copy
	// CorruptError names a damaged record.
	CorruptError = engine.CorruptError
	// Deadline says when the session expires, counted from when the op was made, whatever is written to it.
	Deadline = engine.Deadline
	// Digest is the first half of a SHA-256 sum.
	Digest = engine.Digest
	// Digested is a session with the digest of its state.
	Digested = views.Digested
	// Document is a session as clients see it.
	Document = engine.Document
	// Draft is a message that a client wants to append.
	Draft = engine.Draft
	// Due is a session at which the time to look for its expiry has come.
	Due = engine.Due
	// DueErasure names a space in which [EraseDue] has work.
	DueErasure = erase.DueErasure
	// Edit replaces a message's content, and its metadata when that is not empty.
	Edit = engine.Edit
	// EditMessage replaces content (and metadata when not nil).
	EditMessage = engine.EditMessage
	// EditText edits a named text, which begins to exist with the first edit.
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
	// EraseSession erases the session; it succeeds too when it is expired, and when it was forgotten: then the late ops are deleted.
	EraseSession = engine.EraseSession
	// Erased replaces the body of an op whose session was erased; the op's original hash is kept beside it.
	Erased = engine.Erased
	// ErasureID names a request in other ops.
	ErasureID = engine.ErasureID
	// Expire ends an idle session as one unit.
	Expire = engine.Expire
	// ExpireSession marks the session expired if nothing was written meanwhile.
	ExpireSession = engine.ExpireSession
	// Fold is what is left of a stretch of a feed whose ops were forgotten with their sessions: where it lies, and the chain behind it.
	Fold = engine.Fold
	// Import writes what a [Copy] says and the session lacks, with the dates and speakers of the copy, whatever the state of the session.
	Import = engine.Import
	// Imported counts what an [Import] wrote.
	Imported = engine.Imported
	// ImportedMessage is a message with its place.
	ImportedMessage = engine.ImportedMessage
	// ImportedOpening is the opening that stands.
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
	// Message is a message as clients see it.
	Message = engine.Message
	// MessageRecord is what a message's members do not tell.
	MessageRecord = engine.MessageRecord
	// ModelPage is the end of a conversation as a model is to be told it.
	ModelPage = engine.ModelPage
	// Move asks for a transition; To is "active", "paused", "ended" or "reopened".
	Move = engine.Move
	// MoveError is an [ErrIllegalMove] with the legal moves.
	MoveError = engine.MoveError
	// Op is one immutable change to one session, made by one origin.
	Op = engine.Op
	// Open begins a session.
	Open = engine.Open
	// OpenCall is a tool call that has no result and after which the conversation has not gone on: it is to be run now, or is running.
	OpenCall = engine.OpenCall
	// OpenSession opens the session; ErrSessionExists if there is one.
	OpenSession = engine.OpenSession
	// Order is how a session's messages are shown in one line.
	Order = engine.Order
	// Over is a session that is over.
	Over = engine.Over
	// Owner says where the person is: at the node where the latest message of role user was written, as far as this replica knows.
	Owner = engine.Owner
	// ParsedPatch is the work on a [PatchContext] that does not depend on the session.
	ParsedPatch = engine.ParsedPatch
	// PatchContext applies a JSON merge patch (RFC 7396); Patch is a JSON object.
	PatchContext = engine.PatchContext
	// PatchLabels sets and removes labels.
	PatchLabels = engine.PatchLabels
	// Placing says why a message stands behind the one before it on its page.
	Placing = engine.Placing
	// Protection restricts a [Command] whose client may not remove anything.
	Protection = engine.Protection
	// Put adds a message.
	Put = engine.Put
	// Query selects a page of a session's messages.
	Query = engine.Query
	// Reader is the reading half of a store transaction: a consistent view that includes the transaction's own writes.
	Reader = engine.Reader
	// Recalled is what the records of sessions still tell of an op whose own record is damaged.
	Recalled = engine.Recalled
	// Recent is the front of one space's list by activity, in memory.
	Recent = listing.Recent
	// Record is what is stored for one op: at [OpKey], or, if the op is hollow (emptied), in a pack with others; [Records] finds both.
	Record = engine.Record
	// Redact takes a message's content away for good.
	Redact = engine.Redact
	// RedactMessage takes the content of a message away.
	RedactMessage = engine.RedactMessage
	// Relabel sets and removes labels.
	Relabel = engine.Relabel
	// Renaming gives the new names of messages and ops that were made again under another dot, and of all others the names that they have.
	Renaming = engine.Renaming
	// Repeats finds, for one page of changes, the ops that a follower was given before in another form.
	Repeats = views.Repeats
	// Said is who said something, and when.
	Said = engine.Said
	// Seal tells apart versions that name the same ops where these have other content: at a node whose feed forked (a copied or restored
	// store that cannot tell), or after an op that was lost for good.
	Seal = engine.Seal
	// Set writes leaves of the context.
	Set = engine.Set
	// SetExpiry says when the session expires, whatever is written to it until then: at a time, or after In.
	SetExpiry = engine.SetExpiry
	// State is where a session is in its life; see package conflict for how concurrent moves merge.
	State = engine.State
	// Text is a text as clients see it.
	Text = engine.Text
	// TextChange is what an op did to a text: edits made one after the other on the text of the session's version before the op, at its
	// author.
	TextChange = engine.TextChange
	// TextEdit edits a named text.
	TextEdit = engine.TextEdit
	// Texts keeps texts that were opened lately, so that the next reader or editor need not read its history.
	Texts = texts.Cache
	// Tool is what the ledger says of a tool call.
	Tool = views.Tool
	// ToolChange is a claim of a tool call or its outcome, in a list of changes.
	ToolChange = engine.ToolChange
	// ToolClaim is one claim and its outcome.
	ToolClaim = views.ToolClaim
	// ToolError refuses a claim or an outcome and shows what stands against it.
	ToolError = views.ToolError
	// Transition moves a session to a state.
	Transition = engine.Transition
	// Tx is a store transaction: all of its writes become durable together or not at all.
	Tx = engine.Tx
	// Unknown is a body of a later version: stored and forwarded, not applied.
	Unknown = engine.Unknown
	// Variant is one of several concurrent values.
	Variant = engine.Variant
	// Version is a version as clients hold it.
	Version = engine.Version
	// Written tells what [Author] did.
	Written = engine.Written
	// WrittenLeaf is a place in the context to which an op has written.
	WrittenLeaf = contexts.WrittenLeaf
)
