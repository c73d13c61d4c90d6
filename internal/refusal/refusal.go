// Package refusal gives each error for which a node refuses a request the code by
// which clients know it. The HTTP API and the simulator have their codes from here.
//
// The package is pure. Status and title of a code are package httpapi's.
package refusal

import (
	"errors"

	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/erase"
	"github.com/causeway-sync/causeway/internal/session/texts"
	"github.com/causeway-sync/causeway/protocol/live"
	"github.com/causeway-sync/causeway/protocol/replica"
	"github.com/causeway-sync/causeway/vclock"
)

// Refusals of a node beyond the errors of package session. Wrap them with the
// operation.
var (
	// ErrUnavailable says that something which passes keeps the node from answering.
	ErrUnavailable = errors.New("unavailable")
	// ErrStopping is the cause with which a node that stops ends the contexts of requests.
	ErrStopping = errors.New("the node is stopping")
	// ErrReadOnly says that the node takes no writes at present.
	ErrReadOnly = errors.New("read only")
	// ErrDiskReserve says that the disk is too full for new writes.
	ErrDiskReserve = errors.New("disk reserve reached")
	// ErrOverloaded says that too many requests wait already.
	ErrOverloaded = errors.New("overloaded")
	// ErrRate says that a quota is used up.
	ErrRate = errors.New("rate limited")
	// ErrMemoryReserve says that too little memory is left for new writes.
	ErrMemoryReserve = errors.New("memory reserve reached")
	// ErrMemoryShare says that a client holds as much of the node's memory as one client may.
	ErrMemoryShare = errors.New("the client's share of memory is used up")
	// ErrNoArbiter says that the node that decides a claim cannot be asked.
	ErrNoArbiter = errors.New("nobody can decide now")
	// ErrNoSpace says that the node does not carry the space.
	ErrNoSpace = errors.New("no such space here")
	// ErrSpaceNotAllowed says that the node's certificate does not let it use the space so.
	ErrSpaceNotAllowed = errors.New("space is not within the node's certificate")
	// ErrNoNode says that a core node is not known.
	ErrNoNode = errors.New("no such core node")
	// ErrFullBackupNeeded says that the node cannot make an increment of an earlier backup.
	ErrFullBackupNeeded = errors.New("a full backup is needed")
	// ErrUnsafeRemoval says that the cluster cannot do without a core node now.
	ErrUnsafeRemoval = errors.New("core node is needed")
	// ErrSpaceAway says that a space has to be fetched, and that this cannot be done now.
	ErrSpaceAway = errors.New("the space is not here yet, and the core is away")
	// ErrSessionAway says that a node which is behind has no such thing, which may exist all
	// the same; see [Absent].
	ErrSessionAway = errors.New("not at this node, but it may exist at another one")
	// ErrNoFile says that a session has no such file.
	ErrNoFile = errors.New("no such file")
	// ErrNoUpload says that an upload is over, or never was.
	ErrNoUpload = errors.New("no such upload")
	// ErrFileAway says that a file is not here yet.
	ErrFileAway = errors.New("the file has not come yet")
	// ErrFileTooBig says that a file is over the limit.
	ErrFileTooBig = errors.New("file is too large")
	// ErrTooManyFiles says that a session has as many files, or open uploads, as it may.
	ErrTooManyFiles = errors.New("too many files")
	// ErrFileDamaged says that a file is not what was stored, and no other node has it.
	ErrFileDamaged = errors.New("file is damaged")
	// ErrOtherHash says that a content is not what it was said to be.
	ErrOtherHash = errors.New("content has another hash")
	// ErrUploadMoved says that an upload does not go on there.
	ErrUploadMoved = errors.New("the upload goes on elsewhere")
	// ErrUploadSize says that a size or a part does not fit the size of an upload.
	ErrUploadSize = errors.New("the size does not fit the upload")
	// ErrIncomplete says that a core node has yet to get data from the other core nodes.
	ErrIncomplete = errors.New("the node is incomplete")
	// ErrNoKind says that a node holds no such kind of data.
	ErrNoKind = errors.New("the node holds no such kind of data")
	// ErrNoErasure says that a node knows of no erasure with an id.
	ErrNoErasure = errors.New("no such erasure")
	// ErrBadCursor says that a page token was not made by this API.
	ErrBadCursor = errors.New("bad page token")
)

// codes has the code of each error; the first that matches counts.
var codes = []struct {
	err  error
	code string
}{
	{ErrNoSpace, "space_not_found"},
	{region.ErrElsewhere, "space_elsewhere"},
	{ErrSpaceNotAllowed, "space_not_allowed"},
	{ErrNoNode, "node_not_found"},
	{trust.ErrUnknownNode, "node_not_found"},
	{trust.ErrRevoked, "node_revoked"},
	{trust.ErrInvalid, "invalid_body"},
	{ErrUnsafeRemoval, "node_needed"},
	{ErrFullBackupNeeded, "full_backup_needed"},
	{ErrSpaceAway, "space_away"},
	{ErrSessionAway, "session_away"},
	{session.ErrHistoryAway, "history_away"},
	{session.ErrNoCheckpoint, "version_away"},
	{ErrIncomplete, "not_ready"},
	{ErrNoKind, "not_found"},
	{ErrNoErasure, "not_found"},
	{ErrBadCursor, "bad_query"},
	{ErrNoFile, "file_not_found"},
	{ErrNoUpload, "upload_not_found"},
	{ErrFileAway, "file_away"},
	{ErrFileTooBig, "file_too_large"},
	{ErrTooManyFiles, "too_many_files"},
	{ErrFileDamaged, "file_damaged"},
	{ErrOtherHash, "hash_mismatch"},
	{ErrUploadMoved, "upload_moved"},
	{ErrUploadSize, "upload_size"},
	{ErrDiskReserve, "disk_reserve"},
	{ErrReadOnly, "read_only"},
	{ErrOverloaded, "overloaded"},
	{ErrUnavailable, "unavailable"},
	{ErrStopping, "unavailable"},
	{replica.ErrOvertakes, "unavailable"},
	{session.ErrCorrupt, "record_damaged"},
	{session.ErrNoSession, "session_not_found"},
	{session.ErrSessionExists, "session_exists"},
	{session.ErrSessionErased, "session_erased"},
	{session.ErrSessionExpired, "session_expired"},
	{session.ErrSessionEnded, "session_ended"},
	{session.ErrIllegalMove, "illegal_transition"},
	{session.ErrNoMessage, "message_not_found"},
	{session.ErrMessageExists, "message_exists"},
	{session.ErrMessageRedacted, "message_redacted"},
	{ErrNoArbiter, "no_arbiter"},
	{ErrMemoryReserve, "memory_reserve"},
	{ErrMemoryShare, "memory_share"},
	{ErrRate, "rate_limited"},
	{session.ErrNoCall, "tool_call_unknown"},
	{session.ErrToolClaimed, "tool_claimed"},
	{session.ErrNoApproval, "approval_not_found"},
	{session.ErrDecided, "already_decided"},
	{session.ErrOtherProposal, "approval_differs"},
	{session.ErrApprovalWaits, "approval_waits"},
	{session.ErrCallRefused, "approval_refused"},
	{session.ErrApprovalEnded, "approval_ended"},
	{session.ErrToolDone, "tool_done"},
	{session.ErrNoClaim, "tool_claim_unknown"},
	{session.ErrCallAnswered, "tool_call_answered"},
	{session.ErrUnknownParent, "unknown_parent"},
	{session.ErrVersionMoved, "version_moved"},
	{session.ErrKeyReused, "idempotency_key_reused"},
	{session.ErrWrongKind, "wrong_kind"},
	{session.ErrOverflow, "counter_overflow"},
	{session.ErrNoText, "text_not_found"},
	{session.ErrTextOutside, "edit_outside_text"},
	{session.ErrTextFull, "text_full"},
	{texts.ErrTextBehind, "unavailable"},
	{session.ErrNoUndo, "nothing_to_undo"},
	{session.ErrBaseUnknown, "base_unknown"},
	{session.ErrBaseTooOld, "base_too_old"},
	{live.ErrStreamEnded, "stream_ended"},
	{live.ErrStreamPlace, "stream_moved"},
	{live.ErrTooMany, "too_many_signals"},
	{live.ErrTooLong, "message_too_large"},
	{erase.ErrTooManySessions, "too_many_sessions"},
	{region.ErrOutage, "would_cause_outage"},
	{session.ErrBatchTooBig, "batch_too_large"},
	{session.ErrTooBig, "too_large"},
	{session.ErrInvalid, "invalid_body"},
	{token.ErrNeeded, "token_needed"},
	{token.ErrExpired, "token_expired"},
	{token.ErrRevoked, "token_revoked"},
	{token.ErrInvalid, "token_invalid"},
	{token.ErrRole, "role_not_allowed"},
	{token.ErrActor, "actor_not_allowed"},
	{token.ErrMore, "scope_missing"},
	{session.ErrProtected, "scope_missing"},
	{vclock.ErrTooWide, "bad_version"},
	{vclock.ErrMalformed, "bad_version"},
}

// Internal is the code of errors that have none.
const Internal = "internal"

// Code gives the code of an error, and what in err it belongs to. It is [Internal], and
// nil, for what is no refusal.
func Code(err error) (code string, cause error) {
	for _, c := range codes {
		if errors.Is(err, c.err) {
			return c.code, c.err
		}
	}
	return Internal, nil
}

// Absent reports whether a code refuses a request for the want of something that may
// exist at another node.
func Absent(code string) bool {
	switch code {
	case "session_not_found", "message_not_found", "text_not_found", "unknown_parent", "tool_call_unknown",
		"tool_claim_unknown", "base_unknown":
		return true
	}
	return false
}
