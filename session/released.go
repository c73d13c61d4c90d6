package session

import (
	"crypto/sha256"
	"iter"
	"time"

	engine "github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

type Allowance = engine.Allowance

type Applied = engine.Applied

// Ready reports whether all ops that op depends on are applied. An erasure on
// request is always ready, and so is every op after it. For any other erasure it
// is enough that the ops are held: some of them may depend on ops that were
// forgotten elsewhere, and would wait for ever. Nor does any op wait for one of
// another session, see elsewhere. An op that belongs in one of the [Holes] is not ready.
func Ready(r Reader, op Op) (bool, error) { return engine.Ready(r, op) }

// Apply takes op into the session's records. It is the same for ops written
// here and elsewhere and refuses nothing: what op says counts as far as the
// merge rules let it. The resulting state, as views and digests show it, is a
// function of the set of applied ops alone.
//
// The caller applies an op once its deps are applied (see [Ready]; otherwise
// ErrNotReady and nothing is changed), and afterwards, in the same
// transaction, stores the op record with the returned Slot by [PutRecord]. An
// op that was applied before changes nothing.
func Apply(tx Tx, op Op) (Applied, error) { return engine.Apply(tx, op) }

// HasUnknown reports whether ops of kinds that were unknown when they came lie
// in the session. A version that knows them applies them by [Rebuild].
func HasUnknown(r Reader, space, session string) (bool, error) {
	return engine.HasUnknown(r, space, session)
}

// Author carries out a client's command: it checks it against the session as
// this replica sees it, makes the ops and hands them to env.Emit one by one,
// each after the one before is applied. A refused command has written nothing:
// all checks come before the first Emit.
//
// The checks in their order: form and size (ErrInvalid, ErrTooBig); erased
// (ErrSessionErased, except for the retry of the erasure); an idempotency key that is known (the first answer
// again, or ErrKeyReused); existence (ErrNoSession, ErrSessionExists,
// ErrSessionExpired); IfMatch (ErrVersionMoved); lifecycle (ErrSessionEnded,
// ErrIllegalMove); then what the action itself needs.
func Author(tx Tx, env Env, cmd Command) (Written, error) { return engine.Author(tx, env, cmd) }

type Call = engine.Call

// CallName names the call of a message that gave it no id of its own: message
// id, colon, place among the calls of the message. It can be used as
// tool_call_id.
func CallName(message string, index uint32) string { return engine.CallName(message, index) }

// ParseCallName is the inverse of [CallName]; ok is false for what that does
// not give.
func ParseCallName(name string) (message string, index uint32, ok bool) {
	return engine.ParseCallName(name)
}

type Bounds = engine.Bounds

// Changes lists up to limit ops of the session (0 or less: all) that since does
// not cover, in the order of arrival here: each op comes after all that it
// depends on. next is the cursor to go on from: since with what is listed. It
// is valid at every node and loses nothing there. Each change's Version is the
// cursor behind that change. since may be the vector of the session or of the
// whole space. Of several ops that were made for one request, the first that a
// follower meets is told; the others have the type [ChangeRepeat].
func Changes(r Reader, space, session string, since vclock.Vector, limit int) ([]Change, vclock.Vector, error) {
	return engine.Changes(r, space, session, since, limit)
}

// ChangesWithin is [Changes] with a bound on bytes too; more says that the
// bounds ended the list.
func ChangesWithin(r Reader, space, session string, since vclock.Vector, b Bounds) (
	list []Change, next vclock.Vector, more bool, err error,
) {
	return engine.ChangesWithin(r, space, session, since, b)
}

// Uncovered yields the ops of a session that since does not cover, in the order
// of arrival here, also when the session has expired. Nothing is known of single
// ops of one that was erased: it gives [ErrSessionErased].
func Uncovered(r Reader, space, session string, since vclock.Vector) iter.Seq2[vclock.Dot, error] {
	return engine.Uncovered(r, space, session, since)
}

// MessagesOf gives the [Change.Message] of each op that has one.
func MessagesOf(ops []Op) (messages []Message) { return engine.MessagesOf(ops) }

// ChangeOf describes an op as its author wrote it. Version is the session's
// version that the op made at its author.
func ChangeOf(op *Op) Change { return engine.ChangeOf(op) }

// ChangeIn is [ChangeOf] without what was redacted since, or erased with the
// session: what may be shown of an op now.
func ChangeIn(r Reader, op *Op) (Change, error) { return engine.ChangeIn(r, op) }

// ChangesIn is [ChangeIn] for many ops of one read. It reads the head record of each
// session only once: that grows with the conversation.
func ChangesIn(r Reader) func(op *Op) (Change, error) { return engine.ChangesIn(r) }

const CheckpointSession = engine.CheckpointSession

var ErrNoCheckpoint = engine.ErrNoCheckpoint

type Checkpoint = engine.Checkpoint

type CheckpointID = engine.CheckpointID

// CheckpointOf gives [Checkpoint.Of] for a session, or for the space if id is empty. The sessions of one name share it.
func CheckpointOf(id string) uint64 { return engine.CheckpointOf(id) }

type Checkpoints = engine.Checkpoints

// CheckpointsOf reads nothing yet.
func CheckpointsOf(r Reader, space string) *Checkpoints { return engine.CheckpointsOf(r, space) }

type ClearSession = engine.ClearSession

type CarryLate = engine.CarryLate

// LateCleared lists up to limit sessions that were cleared and to which writes of a node
// came late, each with one of these writes. It leaves out sessions whose next one is not
// here yet, or was erased: their late writes stay where they are.
func LateCleared(r Reader, node string, limit int) ([]LateDot, error) {
	return engine.LateCleared(r, node, limit)
}

const LastKind = engine.LastKind

// DecodeOp reads one encoded op, all of b. It returns an error that wraps
// ErrMalformed, and no op, for anything else than an op within the limits; a
// body of an unknown kind gives [Unknown]. The op's byte slices point into b.
func DecodeOp(b []byte) (Op, error) { return engine.DecodeOp(b) }

type Command = engine.Command

type Action = engine.Action

type OpenSession = engine.OpenSession

type Move = engine.Move

type Draft = engine.Draft

type Append = engine.Append

type EditMessage = engine.EditMessage

type RedactMessage = engine.RedactMessage

type PatchContext = engine.PatchContext

type AdjustContext = engine.AdjustContext

type ExpireSession = engine.ExpireSession

type EraseSession = engine.EraseSession

type ClearLate = engine.ClearLate

type Env = engine.Env

type Written = engine.Written

type WrittenLeaf = engine.WrittenLeaf

// LeavesSince lists what the ops after a version have written to the context, so that a reader who knows that version
// need not read the whole context again. The session must have had that version at this node.
// ok is false if there are more ops than most, or if one of them may have changed
// anything but those leaves and the deadline. Errors are as for [View].
func LeavesSince(r Reader, space, session string, since vclock.Vector, most int) (written []WrittenLeaf, ok bool, err error) {
	return engine.LeavesSince(r, space, session, since, most)
}

type ContextSizes = engine.ContextSizes

type Copy = engine.Copy

type Said = engine.Said

type CopiedSession = engine.CopiedSession

type CopiedOpening = engine.CopiedOpening

type CopiedMessage = engine.CopiedMessage

type MessageRecord = engine.MessageRecord

type CopiedChange = engine.CopiedChange

type CopiedEdit = engine.CopiedEdit

// KeyedID gives the id of a message that was appended under an idempotency key as the
// index-th of its call. A node may store the session under another name: then the id is
// another one, too.
func KeyedID(session, key string, index uint32) string { return engine.KeyedID(session, key, index) }

// CopyOf gives the part of a session behind the message named after, or its first part:
// at most limit messages.
func CopyOf(r Reader, space, session, after string, limit int) (Copy, error) {
	return engine.CopyOf(r, space, session, after, limit)
}

// NumberChanges gives each of the changes of a space its version: since with all changes up to that one.
func NumberChanges(r Reader, space string, changes []Change, since vclock.Vector) error {
	return engine.NumberChanges(r, space, changes, since)
}

type SetExpiry = engine.SetExpiry

// ExpiryOf returns when a session expires, or nil for never, without reading its context. idle
// reports that the time comes from the session's idle time, so that each write moves it.
func ExpiryOf(r Reader, space, session string) (at *time.Time, idle bool, err error) {
	return engine.ExpiryOf(r, space, session)
}

// Widen gives an op with a Base the Deps of that base too. Those of a base that was forgotten are left out. The op is
// not what its author encoded then.
func Widen(r Reader, op *Op) error { return engine.Widen(r, op) }

// StateDigest hashes the state of a session: what it shows, its conflicts, and
// its version, independent of the order in which ops arrived. Two replicas
// have equal digests if and only if they hold equal state. An erased session
// has a digest as well; an unknown one gives ErrNoSession. It reads the whole
// session.
func StateDigest(r Reader, space, session string) ([sha256.Size]byte, error) {
	return engine.StateDigest(r, space, session)
}

type Digested = engine.Digested

// Digests yields the sessions of a space with their digests, erased and expired
// ones too, by name: those behind the one named after, up to the one named
// through; both may be empty. Where a session cannot be read, it yields its name
// and the error; the reader may go on.
func Digests(r Reader, space, after, through string) iter.Seq2[Digested, error] {
	return engine.Digests(r, space, after, through)
}

// SpaceDigest combines the digests of all sessions of a space, erased ones
// too, and counts them. It reads everything in the space.
func SpaceDigest(r Reader, space string) (sum [sha256.Size]byte, sessions int, err error) {
	return engine.SpaceDigest(r, space)
}

// SessionNames lists the sessions of a space of which anything is known,
// erased and expired ones too, by name: up to limit (0 or less: all) behind
// the one named after.
func SessionNames(r Reader, space, after string, limit int) ([]string, error) {
	return engine.SessionNames(r, space, after, limit)
}

// View gives the session as clients see it, or ErrNoSession,
// ErrSessionErased, ErrSessionExpired.
func View(r Reader, space, session string) (Document, error) { return engine.View(r, space, session) }

// Overview is [View] without the conflicts. Finding those takes a read for each message that was ever edited or redacted.
func Overview(r Reader, space, session string) (Document, error) {
	return engine.Overview(r, space, session)
}

// ViewWithin is [View] with a bound on its work: if more than most records would
// be read, the document is nil.
func ViewWithin(r Reader, space, session string, most int) (*Document, error) {
	return engine.ViewWithin(r, space, session, most)
}

// ErasedAt reports whether a session is erased, and if so the time of its last op, in milliseconds since 1970. forgotten
// says that nobody asked for the erasure; see [Erase.Forget].
func ErasedAt(r Reader, space, session string) (at uint64, erased, forgotten bool, err error) {
	return engine.ErasedAt(r, space, session)
}

const ErasureSession = engine.ErasureSession

type EraseLabel = engine.EraseLabel

type LabelErasure = engine.LabelErasure

type ErasureID = engine.ErasureID

// LabelErasures yields the applied ops of a space whose body is a [LabelErasure], the last to arrive first.
func LabelErasures(r Reader, space string) iter.Seq2[Op, error] {
	return engine.LabelErasures(r, space)
}

// LabelErasureAt reads the op of a [LabelErasure]. It reports false if the dot names no such op that is applied here.
func LabelErasureAt(r Reader, space string, dot vclock.Dot) (Op, bool, error) {
	return engine.LabelErasureAt(r, space, dot)
}

type EraseDue = engine.EraseDue

type DueErasure = engine.DueErasure

// DueErasures lists the spaces in which [EraseDue] has work, by name.
func DueErasures(r Reader) (list []DueErasure, err error) { return engine.DueErasures(r) }

// SkipArrived drops one batch of the work of [EraseDue.Arrived], for a node that leaves this work to others.
func SkipArrived(tx Tx, space string) (more bool, err error) { return engine.SkipArrived(tx, space) }

type KnownErasures = engine.KnownErasures

// Unerased reports whether a request for a label covers a session that is here and not erased yet.
func Unerased(r Reader, space string, label Digest) (bool, error) {
	return engine.Unerased(r, space, label)
}

// DueWrites covers the writes of labels for which [EraseDue] would now erase sessions.
func DueWrites(r Reader, space string) (all vclock.Vector, _ error) {
	return engine.DueWrites(r, space)
}

var ErrNoSession = engine.ErrNoSession
var ErrSessionExists = engine.ErrSessionExists
var ErrSessionErased = engine.ErrSessionErased
var ErrSessionExpired = engine.ErrSessionExpired
var ErrSessionEnded = engine.ErrSessionEnded
var ErrIllegalMove = engine.ErrIllegalMove
var ErrNoMessage = engine.ErrNoMessage
var ErrMessageExists = engine.ErrMessageExists
var ErrMessageRedacted = engine.ErrMessageRedacted
var ErrNoCall = engine.ErrNoCall
var ErrCallAnswered = engine.ErrCallAnswered
var ErrToolClaimed = engine.ErrToolClaimed
var ErrToolDone = engine.ErrToolDone
var ErrNoClaim = engine.ErrNoClaim
var ErrUnknownParent = engine.ErrUnknownParent
var ErrVersionMoved = engine.ErrVersionMoved
var ErrKeyReused = engine.ErrKeyReused
var ErrWrongKind = engine.ErrWrongKind
var ErrOverflow = engine.ErrOverflow
var ErrProtected = engine.ErrProtected
var ErrTooBig = engine.ErrTooBig
var ErrInvalid = engine.ErrInvalid

var ErrBatchTooBig = engine.ErrBatchTooBig

var ErrMalformed = engine.ErrMalformed
var ErrNotReady = engine.ErrNotReady
var ErrCorrupt = engine.ErrCorrupt

type CorruptError = engine.CorruptError

type MoveError = engine.MoveError

type LimitError = engine.LimitError

const SyntheticInterrupted = engine.SyntheticInterrupted
const SyntheticInProgress = engine.SyntheticInProgress
const SyntheticRecorded = engine.SyntheticRecorded
const SyntheticOrphan = engine.SyntheticOrphan
const SyntheticPart = engine.SyntheticPart

type Placing = engine.Placing

// FilesNamed gives the files that the messages, the context, the conflicts and the results of tools in a session name as
// they stand, and those of [Op.KeptFiles]. gone says that the session was erased or forgotten: then only the large values of late writes are named.
func FilesNamed(r Reader, space, session string) (named map[string]bool, gone bool, err error) {
	return engine.FilesNamed(r, space, session)
}

type Fold = engine.Fold

// FoldsPrefix begins the keys of all folds of a space.
func FoldsPrefix(space string) []byte { return engine.FoldsPrefix(space) }

// ParseFold reads a stored fold; key is that of its record.
func ParseFold(key, value []byte) (Fold, error) { return engine.ParseFold(key, value) }

// FoldAt gives the fold that an op is in, false if there is none.
func FoldAt(r Reader, space string, dot vclock.Dot) (Fold, bool, error) {
	return engine.FoldAt(r, space, dot)
}

// PutFold stores a fold in place of a stretch of ops, whose records are gone or are
// deleted after it. It joins the fold with those beside it. If the fold does not say
// which chain is before it, the op there does, unless that is damaged.
func PutFold(tx Tx, space string, origin vclock.Origin, f Fold) error {
	return engine.PutFold(tx, space, origin, f)
}

// FoldOp replaces the record of an op whose session was forgotten by a fold: all that
// the feed still says of the op is that it existed.
func FoldOp(tx Tx, space string, dot vclock.Dot, rec Record) error {
	return engine.FoldOp(tx, space, dot, rec)
}

// DropFolds deletes the folds of a feed behind a number. None may begin before it
// and end behind it.
func DropFolds(tx Tx, space string, origin vclock.Origin, after vclock.Seq) error {
	return engine.DropFolds(tx, space, origin, after)
}

// LastFolded is the highest number of a feed that is in a fold, 0 if there is none.
func LastFolded(r Reader, space string, origin vclock.Origin) (vclock.Seq, error) {
	return engine.LastFolded(r, space, origin)
}

// ParseFoldKey tells of which feed a fold is, and where it begins.
func ParseFoldKey(key []byte) (space string, first vclock.Dot, err error) {
	return engine.ParseFoldKey(key)
}

// RemakeFold makes a damaged fold anew. The fold reaches to the next op that is there; its
// chain must then be fetched from another node. If there is no such op it reaches to the
// end of the feed, which has the number end and the chain. If the end is not known (0) and
// nothing is behind the fold, the fold is deleted.
func RemakeFold(tx Tx, key []byte, end vclock.Seq, chain [32]byte) error {
	return engine.RemakeFold(tx, key, end, chain)
}

// HasMessage reports whether the session has a message of that id here. A
// session that is not here yet has none; one that was erased or has expired is
// refused.
func HasMessage(r Reader, space, session, id string) (bool, error) {
	return engine.HasMessage(r, space, session, id)
}

type Import = engine.Import

type ImportedOpening = engine.ImportedOpening

type ImportedMessage = engine.ImportedMessage

type Imported = engine.Imported

type Due = engine.Due

// ExpiredBefore lists up to limit sessions whose time to look has come at now,
// in milliseconds since 1970, earliest first. The sweeper writes
// [ExpireSession] for those that are idle, with IfMatch set to Version, so that
// a write in between is noticed, and calls [Postpone] for the others.
func ExpiredBefore(r Reader, now uint64, limit int) ([]Due, error) {
	return engine.ExpiredBefore(r, now, limit)
}

// ExpiredAfter is [ExpiredBefore] for the sessions behind one that it gave.
func ExpiredAfter(r Reader, after Due, now uint64, limit int) ([]Due, error) {
	return engine.ExpiredAfter(r, after, now, limit)
}

// LastTrusted reports whether the time of the last write to a session is from a clock that
// was vouched for. The op that arrived last need not be that write: any op that it had
// not seen may be later.
func LastTrusted(r Reader, space, session string) (bool, error) {
	return engine.LastTrusted(r, space, session)
}

// Postpone moves the index entry of a session that is not idle to the time when
// it can be, or deletes it if it never can.
func Postpone(tx Tx, due Due) error { return engine.Postpone(tx, due) }

// OpKey is where the op record of (origin, seq) in the space lies.
func OpKey(space string, origin vclock.Origin, seq vclock.Seq) []byte {
	return engine.OpKey(space, origin, seq)
}

// OpPrefix begins the keys of all op records of one feed, in the order of seq.
func OpPrefix(space string, origin vclock.Origin) []byte { return engine.OpPrefix(space, origin) }

// OpsPrefix begins the keys of all op records of a space.
func OpsPrefix(space string) []byte { return engine.OpsPrefix(space) }

// ParseOpKey reads the dot back from an op record's key.
func ParseOpKey(space string, key []byte) (vclock.Dot, error) { return engine.ParseOpKey(space, key) }

// WaitKey is where the note lies that the session holds an op, which
// waits for its dependencies. Erasures lie before all others, since they need less: see
// [Ready].
func WaitKey(op *Op) []byte { return engine.WaitKey(op) }

// WaitErasures begins the keys of the erasures that wait in a session.
func WaitErasures(space, session string) []byte { return engine.WaitErasures(space, session) }

// ParseWaitKey reads the dot back from the key of a note below [WaitPrefix].
func ParseWaitKey(space, session string, key []byte) (vclock.Dot, error) {
	return engine.ParseWaitKey(space, session, key)
}

// WaitPrefix begins the keys of all waiting ops of a session.
func WaitPrefix(space, session string) []byte { return engine.WaitPrefix(space, session) }

// WaitsPrefix begins the keys of all waiting ops of a space.
func WaitsPrefix(space string) []byte { return engine.WaitsPrefix(space) }

// Prefix begins the keys of everything that belongs to one session, apart from
// its op records and its entries in the indexes of the space.
func Prefix(space, session string) []byte { return engine.Prefix(space, session) }

// ValuesPrefix returns the beginning that the key of a value in a context shares with all values of that context. For other
// keys it returns "". Each patch of the context scans this prefix.
func ValuesPrefix(key string) string { return engine.ValuesPrefix(key) }

// LabelHash stands for a label, "key=value", in the index and in a [LabelErasure].
func LabelHash(label string) Digest { return engine.LabelHash(label) }

// NoteLabels lists a session by its labels, for a store that was written by a version which did not; see
// [LabelsNoted]. It tells how many there are.
func NoteLabels(tx Tx, space, session string) (labels int, err error) {
	return engine.NoteLabels(tx, space, session)
}

// LabelsNoted notes that all sessions of the store are listed by their labels.
func LabelsNoted(tx Tx) error { return engine.LabelsNoted(tx) }

// ForgetLabels takes that back: an earlier version has written.
func ForgetLabels(tx Tx) error { return engine.ForgetLabels(tx) }

// ClearLabels deletes up to limit records of the list, and tells how many.
func ClearLabels(tx Tx, limit int) (int, error) { return engine.ClearLabels(tx, limit) }

// HasLabels reports whether all sessions of the store are listed by their labels.
func HasLabels(r Reader) (bool, error) { return engine.HasLabels(r) }

const ChangeArrived = engine.ChangeArrived

// FilesReferred gives the files that hold large values of the last ops of a session. Those of them that [FilesNamed] does
// not give hold only values that were replaced or redacted.
func FilesReferred(r Reader, space, session string) (map[string]bool, error) {
	return engine.FilesReferred(r, space, session)
}

// Forgotten reports whether the session was erased only because it had been over for
// a long time.
func Forgotten(r Reader, space, session string) (bool, error) {
	return engine.Forgotten(r, space, session)
}

// Late lists the ops that came to a session after it had been forgotten, by author,
// beginning behind after (the zero dot: with the first). Nobody asked for them to be
// deleted: they are kept until somebody erases the session, or uses [ClearLate]. next is
// where to go on, zero at the end. An op whose record is damaged has the type "damaged".
func Late(r Reader, space, session string, after vclock.Dot, b Bounds) (list []Change, next vclock.Dot, err error) {
	return engine.Late(r, space, session, after, b)
}

// Whole gives a record as other nodes get it. An emptied op gets its content back if that
// is kept here because the op came late.
func Whole(r Reader, space string, rec Record) (Record, error) { return engine.Whole(r, space, rec) }

// LateDots names up to limit ops that came late to any session, with their
// spaces and sessions.
func LateDots(r Reader, limit int) ([]LateDot, error) { return engine.LateDots(r, limit) }

type LateDot = engine.LateDot

const MaxOpBytes = engine.MaxOpBytes
const MaxMessageBytes = engine.MaxMessageBytes
const MaxBatchMessages = engine.MaxBatchMessages
const MaxBatchBytes = engine.MaxBatchBytes
const MaxAppendMessages = engine.MaxAppendMessages
const MaxAppendBytes = engine.MaxAppendBytes
const MaxCalls = engine.MaxCalls
const MaxToolBytes = engine.MaxToolBytes
const MaxNameBytes = engine.MaxNameBytes
const MaxKeyBytes = engine.MaxKeyBytes
const MaxActorBytes = engine.MaxActorBytes
const MaxRoleBytes = engine.MaxRoleBytes
const MaxLabels = engine.MaxLabels
const MaxLabelBytes = engine.MaxLabelBytes
const MaxPathBytes = engine.MaxPathBytes
const MaxLeaves = engine.MaxLeaves
const MaxJSONDepth = engine.MaxJSONDepth
const MaxSetElements = engine.MaxSetElements
const MaxAdditions = engine.MaxAdditions

const MaxContextBytes = engine.MaxContextBytes
const ContextValueBytes = engine.ContextValueBytes

// LastActive is when something was last written in a space, as far as it is here, in
// milliseconds since 1970 and up to 16 s early; zero if it shows no session.
func LastActive(r Reader, space string) (uint64, error) { return engine.LastActive(r, space) }

type ListQuery = engine.ListQuery

// List gives the sessions of a space that are neither erased nor expired, and the token
// for the next page, empty at the end: those of the newest activity first, or by name. A
// session that is written to between two pages moves to the front. Such sessions follow
// at the end, by name, and may be listed twice.
func List(r Reader, space string, q ListQuery) (docs []Document, next string, err error) {
	return engine.List(r, space, q)
}

type Live = engine.Live

type LiveMessage = engine.LiveMessage

type LiveMark = engine.LiveMark

// ReadLive opens a session that clients may see.
func ReadLive(r Reader, space, session string) (*Live, error) {
	return engine.ReadLive(r, space, session)
}

// AppendMessageJSON appends what [Message.MarshalJSON] gives to b.
func AppendMessageJSON(b []byte, m *Message) (_ []byte, err error) {
	return engine.AppendMessageJSON(b, m)
}

type Query = engine.Query

// Messages gives a page in the order of the session. next is empty at the end
// that the page walks to; else it is the id to go on from: as After when the
// page went forwards, as Before when Before or Tail was set. The cost is that
// of the page and of the session's branches, not of its history.
func Messages(r Reader, space, session string, q Query) (page []Message, next string, err error) {
	return engine.Messages(r, space, session, q)
}

// MessageByID gives one message as it is shown.
func MessageByID(r Reader, space, session, id string) (Message, error) {
	return engine.MessageByID(r, space, session, id)
}

// Vector gives the session's vector: the ops that are applied to it here. An
// unknown session has the empty vector, an erased one still has its own.
func Vector(r Reader, space, session string) (vclock.Vector, error) {
	return engine.Vector(r, space, session)
}

// ShownVector is [Vector], but empty for a session that clients do not see.
func ShownVector(r Reader, space, session string) (vclock.Vector, error) {
	return engine.ShownVector(r, space, session)
}

// Misranked returns the conflicts of a session in which a value lost although its author had seen
// a write that outranks the winner. Only ops of an earlier version rank that low. If there is no
// such conflict, one order of the writes explains all winners.
//
// It reads all ops of the session if a value lost whose clock was not synced.
func Misranked(r Reader, space, session string) ([]Conflict, error) {
	return engine.Misranked(r, space, session)
}

type ModelPage = engine.ModelPage

type OpenCall = engine.OpenCall

// ModelView gives the last turns before q.Before, or of the session, with all
// instructions of the system. A turn begins with what is neither the model's nor a
// tool's; with q.Tokens one that is too long is cut inside, behind its beginning.
func ModelView(r Reader, space, session string, q Query) (ModelPage, error) {
	return engine.ModelView(r, space, session, q)
}

// ReservedMember reports whether a member of a message has a meaning here, so
// that it cannot be one of [Draft].More.
func ReservedMember(name string) bool { return engine.ReservedMember(name) }

// CheckSessionName says why clients cannot call a session s, nil if they can: valid
// UTF-8 without control characters, neither "." nor "..", and short enough to be stored.
func CheckSessionName(s string) error { return engine.CheckSessionName(s) }

// SessionOf gives the session that a generation of a name is stored as. It is
// longer than [MaxNameBytes] if the name is too long for it.
func SessionOf(name string, generation uint64) string { return engine.SessionOf(name, generation) }

// NameOf gives the name and the generation of a stored session.
func NameOf(session string) (name string, generation uint64) { return engine.NameOf(session) }

// NoteNames notes the latest generation of each name of a space, for a store that was
// written by a version which did not.
func NoteNames(tx Tx, space string) error { return engine.NoteNames(tx, space) }

// RemakeNewest makes the damaged record at key anew: the latest generation of a name.
func RemakeNewest(tx Tx, key []byte) error { return engine.RemakeNewest(tx, key) }

// Locate gives the session that a client means by a name: the latest that was opened
// under it. A name as it is stored means that very session.
func Locate(r Reader, space, name string) (string, error) { return engine.Locate(r, space, name) }

// ExactName is a name that stands for this very session, also when its name was used
// again.
func ExactName(session string) string { return engine.ExactName(session) }

// IsExact reports whether a client's name is one of [ExactName].
func IsExact(name string) bool { return engine.IsExact(name) }

// ShownName is what clients are told that a session is called: its name, or
// [ExactName] if that name has a later session.
func ShownName(r Reader, space, session string) (string, error) {
	return engine.ShownName(r, space, session)
}

type Op = engine.Op

type Digest = engine.Digest

type Body = engine.Body

type Order = engine.Order

const Turns = engine.Turns
const Chat = engine.Chat

type State = engine.State

const Initialized = engine.Initialized
const Active = engine.Active
const Paused = engine.Paused
const Ended = engine.Ended

type Open = engine.Open

type Transition = engine.Transition

type Put = engine.Put

type Edit = engine.Edit

type Redact = engine.Redact

type Leaf = engine.Leaf

type Set = engine.Set

type ChangeKind = engine.ChangeKind

const CounterAdd = engine.CounterAdd
const SetInsert = engine.SetInsert
const SetRemove = engine.SetRemove

type Adjustment = engine.Adjustment

type Adjust = engine.Adjust

type Expire = engine.Expire

type Deadline = engine.Deadline

type Erase = engine.Erase

type Unknown = engine.Unknown

type Erased = engine.Erased

var ErrHistoryAway = engine.ErrHistoryAway

const MinOutlined = engine.MinOutlined

// Outline encodes an op of the store without its content. It returns nil for an op that stays whole: one that is no
// message, a short one, one of the system, which a model is always shown, or one that was put twice, which the
// session's conflicts may show.
func Outline(r Reader, op Op) ([]byte, error) { return engine.Outline(r, op) }

// IdleSince reports whether a session was last written to before a time, in milliseconds since 1970.
func IdleSince(r Reader, space, session string, before uint64) (bool, error) {
	return engine.IdleSince(r, space, session, before)
}

// Outlinable gives the version of a session if [LeaveOut] has something to look at in it, and it was neither written
// to nor fetched since a time. Else the version is empty.
func Outlinable(r Reader, space, session string, before uint64) (vclock.Vector, error) {
	return engine.Outlinable(r, space, session, before)
}

// LeaveOut replaces up to limit ops of a session by their outlines, and reports whether there are more. The core must
// have all that version covers. It does nothing unless [Outlinable] still gives that version.
func LeaveOut(tx Tx, space, session string, version vclock.Vector, before uint64, limit int) (more bool, err error) {
	return engine.LeaveOut(tx, space, session, version, before, limit)
}

// OutlinesNear lists an op of which there is only the outline, and then those near it in its session, nearest first.
// It looks at up to reach ops before it and behind it. The list is empty if the op is whole.
func OutlinesNear(r Reader, space string, dot vclock.Dot, reach uint64) ([]vclock.Dot, error) {
	return engine.OutlinesNear(r, space, dot, reach)
}

// FillIn puts an encoded op of a space in place of its outline; now is the time in milliseconds since 1970. It ignores
// bytes whose hash is not that of an outline here.
func FillIn(tx Tx, space string, encoded []byte, now uint64) error {
	return engine.FillIn(tx, space, encoded, now)
}

type Over = engine.Over

// ListOver lists up to limit sessions that are over and were noticed at from to
// by, the earliest first. Those that were not noticed yet are at 0.
func ListOver(r Reader, from, by uint64, limit int) ([]Over, error) {
	return engine.ListOver(r, from, by, limit)
}

// NoticeOver notes that a session was found to be over, at a moment behind 0. A
// session that is not where it was found is left alone.
func NoticeOver(tx Tx, o Over, at uint64) error { return engine.NoticeOver(tx, o, at) }

// LatestNotice is the last moment at which any session was noticed to be over, 0
// if there is none.
func LatestNotice(r Reader) (uint64, error) { return engine.LatestNotice(r) }

type Owner = engine.Owner

// OwnID is the id that a node gives to the message of an op of its own: the op's dot and
// a check of when and what it says. Two copies of one node's storage give the same
// number to different messages, and each of them has its own id all the same. It is
// empty, as the dot alone is the id, if the dot leaves no room for it.
func OwnID(op *Op) string { return engine.OwnID(op) }

// KeyAgain is the idempotency key of an op that has none and is made again: whoever
// makes the same op again does so under the same key, and it counts once. An op that
// was emptied gets none.
func KeyAgain(op *Op) (string, error) { return engine.KeyAgain(op) }

// DropRecord takes the record of an op away.
func DropRecord(tx Tx, space string, dot vclock.Dot) error { return engine.DropRecord(tx, space, dot) }

// Records yields the op records of a feed in the order of their numbers, from one
// on, up to one that is damaged, which is an error, or gone, which is the end. Of a
// fold it yields one record.
func Records(r Reader, space string, origin vclock.Origin, from vclock.Seq) iter.Seq2[Record, error] {
	return engine.Records(r, space, origin, from)
}

// PacksPrefix begins the keys of all packs of a space.
func PacksPrefix(space string) []byte { return engine.PacksPrefix(space) }

// ParsePackKey tells of which feed a pack is.
func ParsePackKey(key []byte) (space string, origin vclock.Origin, err error) {
	return engine.ParsePackKey(key)
}

// LastPacked is the highest number of a feed that is in a pack, 0 if there is none.
func LastPacked(r Reader, space string, origin vclock.Origin) (vclock.Seq, error) {
	return engine.LastPacked(r, space, origin)
}

// Arrivals visits the ops of a pack as it is stored. One whose arrival is not known
// has an error; of a damaged pack nobody knows how many there were.
func Arrivals(key, value []byte, visit func(arrival uint64, err error)) {
	engine.Arrivals(key, value, visit)
}

// LostOps names the ops of a pack that are to be fetched, by number.
func LostOps(r Reader, key []byte) ([]error, error) { return engine.LostOps(r, key) }

// LosePack replaces a damaged pack: its ops are marked as lost, and fetched when
// somebody reads them. head is the number of the last op of the feed; if that is not
// known (0), it is the last one of which something is stored.
func LosePack(tx Tx, key []byte, head vclock.Seq) error { return engine.LosePack(tx, key, head) }

type ParsedPatch = engine.ParsedPatch

// ParsePatch parses a merge patch, or returns the error with which [Author] would refuse it. The result shares the bytes.
func ParsePatch(patch []byte) (*ParsedPatch, error) { return engine.ParsePatch(patch) }

// MessageID is the id of the message that op puts: the explicit one; with an
// idempotency key a hash of session, key and index, so that the same retry at
// two nodes is one message; else the op's dot. Without a Put it is empty. Where a
// client gives neither id nor key, its node makes an explicit one; see [OwnID].
func MessageID(op *Op) string { return engine.MessageID(op) }

type Protection = engine.Protection

// Purge deletes what is left of an erased session, at most about limit records
// in one transaction, and reports whether there is more. Op records stay, but
// hollow: who wrote when and after what remains, because feeds have no gaps;
// key, actor and content go. Where the session was forgotten, they are folded.
// The erasure itself is kept, so that it reaches every replica. Of a session
// that is not erased it deletes nothing.
func Purge(tx Tx, space, session string, limit int) (more bool, err error) {
	return engine.Purge(tx, space, session, limit)
}

// Emptied notes that another node has emptied an op of a session: it was erased, and the
// erasure is on its way. Nothing of it is shown from now on.
func Emptied(tx Tx, space, session string) error { return engine.Emptied(tx, space, session) }

// KeptOf gives the record of an op as its session keeps it: without what the op
// said if the session is erased. A session whose head is damaged is built again,
// and purged then.
func KeptOf(r Reader, space string, op *Op, rec Record) (Record, error) {
	return engine.KeptOf(r, space, op, rec)
}

// Rebuild makes the session's records anew from its op records, in one
// transaction: after damage, or when a later version knows ops that an earlier
// one did not. It finds the ops through the session's log, which must be
// whole; see [RebuildFrom] if it is not, or if what an op depends on was forgotten. An erased session that is purged has
// nothing to rebuild; one that is purged in part has lost a part of its log.
func Rebuild(tx Tx, space, session string) error { return engine.Rebuild(tx, space, session) }

// RebuildFrom is [Rebuild] with the dots of the ops to consider, in any order:
// all those of the space will do. Ops of other sessions and ops whose
// dependencies are missing are left alone. If the session turns out to be
// erased, Purge is due again.
func RebuildFrom(tx Tx, space, session string, feed iter.Seq2[vclock.Dot, error]) error {
	return engine.RebuildFrom(tx, space, session, feed)
}

type Recalled = engine.Recalled

// Recall looks for an applied op in the records of the sessions of a space, and
// at last in their logs. It reads much: for repair, not for views.
func Recall(r Reader, space string, dot vclock.Dot) (Recalled, error) {
	return engine.Recall(r, space, dot)
}

type Recent = engine.Recent

// SpaceOfHead gives the space if key is that of the head record of a session, else nil.
func SpaceOfHead(key []byte) []byte { return engine.SpaceOfHead(key) }

// ReadRecent reads the front of the list from a store.
func ReadRecent(r Reader, space string) (t Recent, err error) { return engine.ReadRecent(r, space) }

type Record = engine.Record

// PutRecord stores rec for the op of dot. To replace a hollow op by a whole one,
// call [DropRecord] first. An applied op that names files is also put into the index of such ops.
func PutRecord(tx Tx, space string, dot vclock.Dot, rec Record) error {
	return engine.PutRecord(tx, space, dot, rec)
}

// PutAlone is [PutRecord] for an op of a session that is here without the other sessions of its space. An emptied
// op has no pack then: it gets a record of its own, as earlier versions wrote them.
func PutAlone(tx Tx, space, session string, dot vclock.Dot, rec Record) error {
	return engine.PutAlone(tx, space, session, dot, rec)
}

// RecordAt reads the record of dot, false if there is none. Hash is set in
// hollow records and outlines only.
func RecordAt(r Reader, space string, dot vclock.Dot) (Record, bool, error) {
	return engine.RecordAt(r, space, dot)
}

// ParseRecord reads a stored op record. The record
// shares memory with b.
func ParseRecord(key, b []byte) (Record, error) { return engine.ParseRecord(key, b) }

type PatchLabels = engine.PatchLabels

type Relabel = engine.Relabel

type Renaming = engine.Renaming

const ChangeRepeat = engine.ChangeRepeat

type Repeats = engine.Repeats

// NewRepeats returns a [Repeats] for one space. waiting lists the ops of a session that are stored and not applied,
// for a follower that may have been given such ops; else it is nil.
func NewRepeats(r Reader, waiting func(session string) ([]vclock.Dot, error)) *Repeats {
	return engine.NewRepeats(r, waiting)
}

// Retried returns ops of a session for which [MergeRetried] is due: each op under an idempotency key that another
// op had before, unless it is of a kind whose repeats need no merging.
func Retried(r Reader, space, session string) ([]vclock.Dot, error) {
	return engine.Retried(r, space, session)
}

// MergeRetried merges an applied op and those that repeat it as one write. It changes nothing if that was done before.
// When it was called for all ops that [Retried] returns, the session is as [Rebuild] would make it.
func MergeRetried(tx Tx, space string, dot vclock.Dot) error {
	return engine.MergeRetried(tx, space, dot)
}

const ChangeReplaced = engine.ChangeReplaced

// SlotOf finds the slot of an applied op in its session's log; 0 if the log
// does not hold it. It reads the log from its end: for repair, not for views.
func SlotOf(r Reader, space, session string, dot vclock.Dot) (uint64, error) {
	return engine.SlotOf(r, space, session, dot)
}

// StandsInAt reports whether there is a note that a stand-in was applied at a dot.
func StandsInAt(r Reader, space string, dot vclock.Dot) (bool, error) {
	return engine.StandsInAt(r, space, dot)
}

// NextStandIn gives the first note of a stand-in behind the one of a space and a dot. An empty space gives the first
// note of all. The space that it returns is empty if there is no such note.
func NextStandIn(r Reader, space string, after vclock.Dot) (string, vclock.Dot, error) {
	return engine.NextStandIn(r, space, after)
}

// DropStandIn deletes the note of a stand-in.
func DropStandIn(tx Tx, space string, dot vclock.Dot) error {
	return engine.DropStandIn(tx, space, dot)
}

const MaxTextEdits = engine.MaxTextEdits
const MaxTextInsert = engine.MaxTextInsert
const MaxTextDelete = engine.MaxTextDelete
const MaxTexts = engine.MaxTexts
const MaxTextCallEdits = engine.MaxTextCallEdits
const MaxTextEvents = engine.MaxTextEvents
const MaxTextBehind = engine.MaxTextBehind

type TextEdit = engine.TextEdit

type EditText = engine.EditText

var ErrNoText = engine.ErrNoText
var ErrTextOutside = engine.ErrTextOutside
var ErrTextFull = engine.ErrTextFull
var ErrBaseUnknown = engine.ErrBaseUnknown
var ErrBaseTooOld = engine.ErrBaseTooOld
var ErrNoUndo = engine.ErrNoUndo

var ErrTextBehind = engine.ErrTextBehind

type Texts = engine.Texts

type Seal = engine.Seal

// SealOf gives the seal of a version of a session. It costs a read for each
// origin. A version that names ops that are not held is a damaged record.
func SealOf(r Reader, space string, at vclock.Vector) (Seal, error) {
	return engine.SealOf(r, space, at)
}

// SealedVersion writes a version with its seal, if there is one.
func SealedVersion(at vclock.Vector, s Seal) string { return engine.SealedVersion(at, s) }

// ParseSealed reads what SealedVersion wrote. Errors are as for [vclock.Parse].
func ParseSealed(token string) (vclock.Vector, Seal, error) { return engine.ParseSealed(token) }

type Text = engine.Text

type TextChange = engine.TextChange

// ReadText gives a text, or ErrNoText. It costs the ops since the text was saved
// or since texts had it; texts may be nil.
func ReadText(r Reader, texts *Texts, space, session, name string) (Text, error) {
	return engine.ReadText(r, texts, space, session, name)
}

type Claim = engine.Claim

type Complete = engine.Complete

// ArgumentsKey is the key under which a tool with certain arguments is claimed,
// whoever calls it: arguments are equal if they are equal as JSON, up to the
// order of members. It returns ErrInvalid for what is no JSON.
func ArgumentsKey(tool string, arguments []byte) (string, error) {
	return engine.ArgumentsKey(tool, arguments)
}

type ClaimTool = engine.ClaimTool

type CompleteTool = engine.CompleteTool

type ToolError = engine.ToolError

const ToolOpen = engine.ToolOpen
const ToolClaimed = engine.ToolClaimed
const ToolDone = engine.ToolDone

type Tool = engine.Tool

type ToolClaim = engine.ToolClaim

const DecidedCore = engine.DecidedCore
const DecidedLocal = engine.DecidedLocal

// ToolOf shows what the ledger says of a tool call, as a claim would name it,
// or of a key. A call that nobody made is ErrNoCall.
func ToolOf(r Reader, space, session string, do ClaimTool) (Tool, error) {
	return engine.ToolOf(r, space, session, do)
}

// ToolAt shows what the ledger says of a key. A session that is not shown has
// claimed nothing.
func ToolAt(r Reader, space, session, key string) (Tool, error) {
	return engine.ToolAt(r, space, session, key)
}

// ToolOfOp shows the tool call that an op claims or completes.
func ToolOfOp(r Reader, op *Op) (Tool, error) { return engine.ToolOfOp(r, op) }

// KnownKey reports whether a command's idempotency key has been used in its
// session: then it is answered, or refused, without anything being written.
func KnownKey(r Reader, cmd Command) (bool, error) { return engine.KnownKey(r, cmd) }

type Reader = engine.Reader

type Tx = engine.Tx

type Entry = engine.Entry

// ValidName reports whether s can name a space, a session or a message:
// [A-Za-z0-9][A-Za-z0-9._~:-]{0,127}.
func ValidName(s string) bool { return engine.ValidName(s) }

// ReservedID reports whether s looks like a message id that nodes make
// themselves: the id of a keyed message, or the dot of an op.
func ReservedID(s string) bool { return engine.ReservedID(s) }

type Version = engine.Version

const WideVersion = engine.WideVersion

// ParseVersion reads a token of either form. Errors are as for [vclock.Parse].
func ParseVersion(token string) (v Version, err error) { return engine.ParseVersion(token) }

type Document = engine.Document

type Conflict = engine.Conflict

type Variant = engine.Variant

type Message = engine.Message

type Change = engine.Change

type ToolChange = engine.ToolChange
