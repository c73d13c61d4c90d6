package session

import (
	"crypto/sha256"
	"iter"

	"github.com/causeway-sync/causeway/internal/session/contexts"
	"github.com/causeway-sync/causeway/internal/session/listing"
	"github.com/causeway-sync/causeway/internal/session/modelview"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/internal/session/transfer"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/vclock"
)

// Changes lists up to limit ops of the session (0 or less: all) that since does not cover, in the order of arrival here: each op comes
// after all that it depends on.
func Changes(r Reader, space, session string, since vclock.Vector, limit int) ([]Change, vclock.Vector, error) {
	return views.Changes(r, space, session, since, limit)
}

// ChangesWithin is [Changes] with a bound on bytes too; more says that the bounds ended the list.
func ChangesWithin(r Reader, space, session string, since vclock.Vector, b Bounds) (
	list []Change, next vclock.Vector, more bool, err error,
) {
	return views.ChangesWithin(r, space, session, since, b)
}

// Uncovered yields the ops of a session that since does not cover, in the order of arrival here, also when the session has expired.
func Uncovered(r Reader, space, session string, since vclock.Vector) iter.Seq2[vclock.Dot, error] {
	return views.Uncovered(r, space, session, since)
}

// MessagesOf returns the [Change.Message] of each op that has one.
func MessagesOf(ops []Op) (messages []Message) { return views.MessagesOf(ops) }

// ChangeIn is [ChangeOf] without content that was redacted or erased since.
func ChangeIn(r Reader, op *Op) (Change, error) { return views.ChangeIn(r, op) }

// ChangesIn is [ChangeIn] for many ops of one read.
func ChangesIn(r Reader) func(op *Op) (Change, error) { return views.ChangesIn(r) }

// LeavesSince lists what the ops after a version have written to the context, so that a reader who knows that version need not read the
// whole context again.
func LeavesSince(r Reader, space, session string, since vclock.Vector, most int) (written []WrittenLeaf, ok bool, err error) {
	return contexts.LeavesSince(r, space, session, since, most)
}

// CopyOf exports up to limit messages of a session, starting after the named message. An empty after gives the first part.
func CopyOf(r Reader, space, session, after string, limit int) (Copy, error) {
	return transfer.CopyOf(r, space, session, after, limit)
}

// NumberChanges gives each of the changes of a space its version: since with all changes up to that one.
func NumberChanges(r Reader, space string, changes []Change, since vclock.Vector) error {
	return views.NumberChanges(r, space, changes, since)
}

// StateDigest hashes the state of a session: what it shows, its conflicts, and its version, independent of the order in which ops
// arrived.
func StateDigest(r Reader, space, session string) ([sha256.Size]byte, error) {
	return views.StateDigest(r, space, session)
}

// Digests yields the digests of a space's sessions by name, including erased and expired ones. The range excludes after and includes
// through; either may be empty.
func Digests(r Reader, space, after, through string) iter.Seq2[Digested, error] {
	return views.Digests(r, space, after, through)
}

// SpaceDigest combines the digests of all sessions of a space, erased ones too, and counts them.
func SpaceDigest(r Reader, space string) (sum [sha256.Size]byte, sessions int, err error) {
	return views.SpaceDigest(r, space)
}

// View returns the session as clients see it, or ErrNoSession, ErrSessionErased, ErrSessionExpired.
func View(r Reader, space, session string) (Document, error) { return views.View(r, space, session) }

// Overview is [View] without the conflicts.
func Overview(r Reader, space, session string) (Document, error) {
	return views.Overview(r, space, session)
}

// ViewWithin is [View] with a bound on its work: if more than most records would be read, the document is nil.
func ViewWithin(r Reader, space, session string, most int) (*Document, error) {
	return views.ViewWithin(r, space, session, most)
}

// FilesNamed returns the files that a session's current messages, context, conflicts and tool results refer to, and those of [Op.KeptFiles].
func FilesNamed(r Reader, space, session string) (named map[string]bool, gone bool, err error) {
	return views.FilesNamed(r, space, session)
}

// FilesReferred returns the files that hold large values of the last ops of a session.
func FilesReferred(r Reader, space, session string) (map[string]bool, error) {
	return views.FilesReferred(r, space, session)
}

// LastActive returns the time of the last write to a space at this node, in milliseconds since 1970 and up to 16 s early. It returns
// zero if no session is visible.
func LastActive(r Reader, space string) (uint64, error) { return listing.LastActive(r, space) }

// List returns the sessions of a space that are neither erased nor expired, and the token for the next page, empty at the end: those of the
// newest activity first, or by name.
func List(r Reader, space string, q ListQuery) (docs []Document, next string, err error) {
	return listing.List(r, space, q)
}

// ReadLive opens a session that clients may see.
func ReadLive(r Reader, space, session string) (*Live, error) {
	return views.ReadLive(r, space, session)
}

// Messages returns a page in the order of the session.
func Messages(r Reader, space, session string, q Query) (page []Message, next string, err error) {
	return modelview.Messages(r, space, session, q)
}

// MessageByID returns one message as it is shown.
func MessageByID(r Reader, space, session, id string) (Message, error) {
	return views.MessageByID(r, space, session, id)
}

// Misranked returns the conflicts of a session in which a value lost although its author had seen a write that outranks the winner.
func Misranked(r Reader, space, session string) ([]Conflict, error) {
	return views.Misranked(r, space, session)
}

// ModelView returns the last turns before q.Before, or of the session, with all system messages.
func ModelView(r Reader, space, session string, q Query) (ModelPage, error) {
	return modelview.Page(r, space, session, q)
}

// SpaceOfHead returns the space if key is that of the head record of a session, else nil.
func SpaceOfHead(key []byte) []byte { return listing.SpaceOfHead(key) }

// ReadRecent reads the front of the list from a store.
func ReadRecent(r Reader, space string) (t Recent, err error) { return listing.ReadRecent(r, space) }

// NewRepeats returns a [Repeats] for one space.
func NewRepeats(r Reader, waiting func(session string) ([]vclock.Dot, error)) *Repeats {
	return views.NewRepeats(r, waiting)
}

// ReadText returns a text, or ErrNoText.
func ReadText(r Reader, cache *Texts, space, session, name string) (Text, error) {
	return texts.ReadText(r, cache, space, session, name)
}

// ToolOf returns the state of the tool call, or of the key, that a claim names.
func ToolOf(r Reader, space, session string, do ClaimTool) (Tool, error) {
	return views.ToolOf(r, space, session, do)
}

// ToolAt returns the state of a key in the ledger.
func ToolAt(r Reader, space, session, key string) (Tool, error) {
	return views.ToolAt(r, space, session, key)
}

// ToolOfOp shows the tool call that an op claims or completes.
func ToolOfOp(r Reader, op *Op) (Tool, error) { return views.ToolOfOp(r, op) }

// KnownKey reports whether a command's idempotency key has been used in its session: then it is answered, or refused, without anything
// being written.
func KnownKey(r Reader, cmd Command) (bool, error) { return views.KnownKey(r, cmd) }

// MapMessages yields what convert makes of each message with one of the ids, until the first error.
func MapMessages[F comparable, T any](
	r Reader, space, session string, ids []string, form F, convert func(F, *Message) (T, int),
) iter.Seq2[*T, error] {
	return views.MapMessages(r, space, session, ids, form, convert)
}
