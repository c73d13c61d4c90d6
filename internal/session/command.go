package session

import (
	"time"

	"github.com/causeway-sync/causeway/conflict/text"
	"github.com/causeway-sync/causeway/vclock"
)

// Command is what a client asks of a session at its node. [author.Run] checks it
// against the session as the node sees it and turns it into ops.
type Command struct {
	Space, Session string
	Actor          string
	Subject        string // of the client's token, if it has one
	Key            string // idempotency key, may be empty
	KeyToo         string // another way to write Key: the command may be known under either
	Request        Digest // of the request, when Key is set
	Uncompared     bool   // Request is not compared with the digest that is stored under Key; see removedrequest.go
	IfMatch        *vclock.Vector
	IfMatchToo     *[]vclock.Vector // further versions that match; a pointer, so that commands stay comparable
	Do             Action
	// Said sets the date and author of an imported text edit or a carried label change, in any state of the session; see [Import].
	Said *Said
	// Protect restricts what the command may remove or hide; nil: nothing is protected.
	Protect *Protection
	// Parsed saves the parsing of a [PatchContext]. It may be nil, and is ignored if it was made from another patch.
	Parsed *ParsedPatch
	// Rewrite is set for the two commands that replace a history.
	Rewrite *Rewrite
	// ByName lets the command go to the session that continues this one, if this one was cleared since the name was looked up.
	ByName bool
	// Retold says that the messages may have been said before, so they may have cleared ids, and name files that the node lacks.
	Retold bool
	// Lasting is [Op].Lasting.
	Lasting bool
	// Vouches is [Op].Vouches for those of the command's ops that name a person.
	Vouches bool
	// Waited is zero unless the client has stated it.
	Waited Waited
	// Saw is what the client had seen at other nodes, or nil. The command's messages are listed behind it; see [Saw].
	Saw *vclock.Vector
	// SawEarlier lists the command's messages behind all messages with earlier stamps.
	SawEarlier bool
}

// Waited says how long a write has waited at its client.
type Waited struct {
	Age   time.Duration // since the write was made
	Tried time.Duration // since its first attempt; at most Age
	// Version is the last version of the session that the client knew when it made the write; empty: none.
	Version string
}

// SubjectBeside returns the subject to store in an op: that of the command, or "" if it equals the actor.
func SubjectBeside(cmd *Command, actor string) string {
	if cmd.Subject == actor {
		return ""
	}
	return cmd.Subject
}

// Action is the closed set of requests: [OpenSession], [Move], [Append],
// [EditMessage], [RedactMessage], [PatchContext], [AdjustContext],
// [EditText], [ClaimTool], [CompleteTool], [RecordApproval], [ExpireSession], [SetExpiry], [EraseSession],
// [ClearLate], [ClearSession], [CarryLate], [Import], [Checkpoint], [PatchLabels], [EraseLabel], [EraseDue].
//
//sumtype:decl
type Action interface{ isAction() }

// OpenSession opens the session; ErrSessionExists if there is one.
type OpenSession struct {
	Order   Order
	TTL     time.Duration
	Labels  map[string]string
	Context []byte // a JSON object, or nil
	// Renew uses the name again if its session has expired or is erased.
	Renew bool
}

// Move asks for a transition; To is "active", "paused", "ended" or "reopened".
type Move struct{ To string }

// Draft is a message that a client wants to append. Parent nil means: the last
// message of the session's order, as this node sees it.
type Draft struct {
	ID, Role, Name, ToolCallID   string
	Parent                       *string
	Content, ToolCalls, Metadata []byte
	// More is a JSON object with extra members, which reads return beside the standard ones.
	More []byte
	// Prompt is [Put].Prompt. A node sets it.
	Prompt uint64
}

func PutOfDraft(d *Draft, parent string) Put {
	return Put{
		ID: d.ID, Parent: parent, Role: d.Role, Name: d.Name, ToolCallID: d.ToolCallID,
		Content: d.Content, ToolCalls: d.ToolCalls, Metadata: d.Metadata, More: d.More, Prompt: d.Prompt,
	}
}

// Append adds messages, all or none. Within the batch, a message without a parent follows the previous one.
type Append struct{ Messages []Draft }

// EditMessage replaces content (and metadata when not nil).
type EditMessage struct {
	ID                string
	Content, Metadata []byte
	// Pin, in place of both, pins or unpins the message and keeps the rest of it.
	Pin *bool
	// Outranked says that the message has a later edit. Content then only goes into the changes. Only package copies sets it.
	Outranked bool
}

// RedactMessage removes the content of a message.
type RedactMessage struct{ ID string }

// PatchContext applies a JSON merge patch (RFC 7396); Patch is a JSON object.
type PatchContext struct{ Patch []byte }

// AdjustContext changes counters and sets, all or none.
type AdjustContext struct{ Changes []Adjustment }

// ExpireSession marks the session expired if nothing was written meanwhile.
type ExpireSession struct{}

// EraseSession erases the session, even if it has expired. In a forgotten session it deletes the late ops.
type EraseSession struct {
	Forget  bool   // no client asked for it: the session had been over for a long time
	Cleared bool   // see [Erase]
	Earlier bool   // without Forget: erase all earlier sessions of the name too
	Request uint64 // see [Erase]
}

// ClearLate deletes the late ops of a forgotten session that are here. Ops that
// come later are kept again. In a session that was not forgotten there is
// nothing to do.
type ClearLate struct{}

func (ClearLate) isAction()     {}
func (OpenSession) isAction()   {}
func (Move) isAction()          {}
func (Append) isAction()        {}
func (EditMessage) isAction()   {}
func (RedactMessage) isAction() {}
func (PatchContext) isAction()  {}
func (AdjustContext) isAction() {}
func (ExpireSession) isAction() {}
func (EraseSession) isAction()  {}

// Written tells what [author.Run] did.
type Written struct {
	Ops      []Op          // what was emitted now, or under the same key before; see [Widen]
	Replayed bool          // the key was known and the request the same: nothing was written
	Version  vclock.Vector // the session's vector after the (first) write
	Seal     Seal          // for EditText: of Version
	Others   []text.Edit   // for EditText: the others' edits since its base, transformed to follow its own
	Imported *Imported     // for Import
	Beside   []string      // further sessions that the command has changed, because they have memories of its messages
}

// IdempotencyKeys are the forms of the command's idempotency key.
func IdempotencyKeys(cmd *Command) []string {
	if cmd.KeyToo == "" {
		return []string{cmd.Key}
	}
	return []string{cmd.Key, cmd.KeyToo}
}

// ClearSession removes the messages, context, texts and tool calls that this node has, and resets the state. Concurrent writes
// stay.
type ClearSession struct{}

// CarryLate moves one batch of this node's late writes from a cleared session into the newest session of its name. From an
// erased session it moves the turns of other askers; see [OtherTurns].
type CarryLate struct {
	AllNodes bool // it also moves the turns that other nodes wrote
}

func (ClearSession) isAction() {}
func (CarryLate) isAction()    {}

// Protection restricts a [Command] whose client may not remove anything. [author.Run] returns [ErrProtected] if the command
//   - edits or redacts a system message,
//   - redacts a message that has an approval, unless Roles allows the assistant,
//   - replaces a branch that holds a system message or a message of a role outside Roles, or
//   - is about another session than the present one of its name.
//
// A protected import obeys the state of the session like any other write.
type Protection struct {
	Roles []string // of the messages that a new branch may hide; nil: all but system messages
}
