package session

import (
	"iter"

	"github.com/causeway-sync/causeway/internal/session/author"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/merge"
	"github.com/causeway-sync/causeway/internal/session/retention"
	"github.com/causeway-sync/causeway/vclock"
)

// Ready reports whether all ops that op depends on are applied.
func Ready(r Reader, op Op) (bool, error) { return merge.Ready(r, op) }

// Apply merges op into the session's records.
func Apply(tx Tx, op Op) (Applied, error) { return merge.Apply(tx, op) }

// HasUnknown reports whether the session has ops whose kind was unknown when they arrived.
func HasUnknown(r Reader, space, session string) (bool, error) {
	return merge.HasUnknown(r, space, session)
}

// Author carries out a client's command: it checks it against the session as this replica sees it, makes the ops and hands them to
// env.Emit one by one, each after the one before is applied.
func Author(tx Tx, env Env, cmd Command) (Written, error) { return author.Run(tx, env, cmd) }

// LateCleared lists up to limit sessions that were cleared and to which writes of a node came late, each with one of these writes.
func LateCleared(r Reader, node string, limit int) ([]LateDot, error) {
	return author.LateCleared(r, node, limit)
}

// LabelErasures yields the applied ops of a space whose body is a [LabelErasure], the last to arrive first.
func LabelErasures(r Reader, space string) iter.Seq2[Op, error] {
	return erase.LabelErasures(r, space)
}

// LabelErasureAt reads the op of a [LabelErasure].
func LabelErasureAt(r Reader, space string, dot vclock.Dot) (Op, bool, error) {
	return erase.LabelErasureAt(r, space, dot)
}

// DueErasures lists the spaces in which [EraseDue] has work, by name.
func DueErasures(r Reader) (list []DueErasure, err error) { return erase.DueErasures(r) }

// SkipArrived drops one batch of the work of [EraseDue.Arrived], for a node that leaves this work to others.
func SkipArrived(tx Tx, space string) (more bool, err error) { return erase.SkipArrived(tx, space) }

// DueWrites covers the writes of labels for which [EraseDue] would now erase sessions.
func DueWrites(r Reader, space string) (all vclock.Vector, _ error) {
	return erase.DueWrites(r, space)
}

// Outline encodes an op of the store without its content.
func Outline(r Reader, op Op) ([]byte, error) { return retention.Outline(r, op) }

// IdleSince reports whether a session was last written to before a time, in milliseconds since 1970.
func IdleSince(r Reader, space, session string, before uint64) (bool, error) {
	return retention.IdleSince(r, space, session, before)
}

// Outlinable returns the version of a session that has work for [LeaveOut] and was neither written to nor fetched since a time.
func Outlinable(r Reader, space, session string, before uint64) (vclock.Vector, error) {
	return retention.Outlinable(r, space, session, before)
}

// LeaveOut replaces up to limit ops of a session by their outlines, and reports whether there are more.
func LeaveOut(tx Tx, space, session string, version vclock.Vector, before uint64, limit int) (more bool, err error) {
	return retention.LeaveOut(tx, space, session, version, before, limit)
}

// OutlinesNear lists an op that is only an outline, and then the outlines within reach slots of it, nearest first.
func OutlinesNear(r Reader, space string, dot vclock.Dot, reach uint64) ([]vclock.Dot, error) {
	return retention.OutlinesNear(r, space, dot, reach)
}

// FillIn puts an encoded op of a space in place of its outline; now is the time in milliseconds since 1970.
func FillIn(tx Tx, space string, encoded []byte, now uint64) error {
	return retention.FillIn(tx, space, encoded, now)
}

// Purge deletes about limit records of an erased session, and reports whether there are more. Feeds cannot skip numbers, so op records
// stay as hollow ops, without key, actor and content.
func Purge(tx Tx, space, session string, limit int) (more bool, err error) {
	return merge.Purge(tx, space, session, limit)
}

// Emptied hides a session because another node has emptied one of its ops. That means that an erasure is on its way.
func Emptied(tx Tx, space, session string) error { return merge.Emptied(tx, space, session) }

// KeptOf returns the record to store for an op: a hollow one if the session is erased. A session with a damaged head is purged after its rebuild.
func KeptOf(r Reader, space string, op *Op, rec Record) (Record, error) {
	return merge.KeptOf(r, space, op, rec)
}

// Rebuild computes a session's records from its ops in one transaction, after damage or when a new release knows more kinds of ops.
func Rebuild(tx Tx, space, session string) error { return merge.Rebuild(tx, space, session) }

// RebuildFrom is [Rebuild] with the dots of the ops to consider, in any order: all those of the space will do.
func RebuildFrom(tx Tx, space, session string, feed iter.Seq2[vclock.Dot, error]) error {
	return merge.RebuildFrom(tx, space, session, feed)
}

// Retried returns ops of a session for which [MergeRetried] is due: each op under an idempotency key that another op had before, unless
// it is of a kind whose repeats need no merging.
func Retried(r Reader, space, session string) ([]vclock.Dot, error) {
	return merge.Retried(r, space, session)
}

// MergeRetried merges an applied op and those that repeat it as one write.
func MergeRetried(tx Tx, space string, dot vclock.Dot) error {
	return merge.MergeRetried(tx, space, dot)
}
