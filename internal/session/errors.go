package session

import (
	"errors"
	"fmt"
)

// Errors that refuse a request. Their texts are for people; the APIs map each error to a stable code.
var (
	ErrNoSession       = errors.New("session: no such session")
	ErrSessionExists   = errors.New("session: id exists already")
	ErrSessionErased   = errors.New("session: erased")
	ErrSessionExpired  = errors.New("session: expired")
	ErrSessionEnded    = errors.New("session: ended")
	ErrIllegalMove     = errors.New("session: illegal transition")
	ErrNoMessage       = errors.New("session: no such message")
	ErrMessageExists   = errors.New("session: message id exists already")
	ErrMessageRedacted = errors.New("session: message is redacted")
	ErrNoCall          = errors.New("session: no such tool call")
	ErrCallAnswered    = errors.New("session: tool call has its result already")
	ErrToolClaimed     = errors.New("session: tool call is in progress")
	ErrToolDone        = errors.New("session: tool call is done")
	ErrNoClaim         = errors.New("session: no such claim of a tool call")
	ErrNoApproval      = errors.New("session: no such approval")
	ErrDecided         = errors.New("session: approval is decided already")
	ErrOtherProposal   = errors.New("session: the approval is for another call")
	ErrApprovalWaits   = errors.New("session: the call waits for its approval")
	ErrCallRefused     = errors.New("session: a person has refused the call")
	ErrApprovalEnded   = errors.New("session: the approval of the call has ended")
	ErrUnknownParent   = errors.New("session: parent is not a message of this session")
	ErrVersionMoved    = errors.New("session: moved on from the given version")
	ErrKeyReused       = errors.New("session: idempotency key used with another request")
	ErrWrongKind       = errors.New("session: path holds something of another kind")
	ErrOverflow        = errors.New("session: counter overflow")
	ErrProtected       = errors.New("session: removing or hiding this needs the right to erase")
	ErrTooBig          = errors.New("session: too big")
	ErrInvalid         = errors.New("session: invalid")
)

// ErrBatchTooBig is the [ErrTooBig] of an [Append] with too many messages, or with too
// much in them together.
var ErrBatchTooBig = fmt.Errorf("%w: batch", ErrTooBig)

// Errors about ops and stored records.
var (
	// ErrMalformed is returned by decoders of op bytes.
	ErrMalformed = errors.New("session: malformed op")
	// ErrNotReady says that an op depends on ops which are not applied yet.
	ErrNotReady = errors.New("session: op depends on ops that are not applied")
	// ErrCorrupt says that a stored record is damaged; see [CorruptError].
	ErrCorrupt = errors.New("session: stored record is damaged")
)

// CorruptError names a damaged record. It wraps [ErrCorrupt].
type CorruptError struct {
	Key  []byte
	Err  error
	Hint string // what the operator can do
}

func (e *CorruptError) Error() string {
	if errors.Is(e.Err, ErrHistoryAway) {
		return e.Err.Error()
	}
	return fmt.Sprintf("record %q: %v: %v", e.Key, ErrCorrupt, e.Err)
}

// Unwrap returns ErrCorrupt and the cause.
func (e *CorruptError) Unwrap() []error { return []error{ErrCorrupt, e.Err} }

// MoveError is an [ErrIllegalMove] with the legal moves.
type MoveError struct {
	From, To string
	Legal    []string
}

func (e *MoveError) Error() string {
	return fmt.Sprintf("%v: from %s to %s, legal moves are %v", ErrIllegalMove, e.From, e.To, e.Legal)
}

// Unwrap returns ErrIllegalMove.
func (e *MoveError) Unwrap() error { return ErrIllegalMove }

// LimitError is an [ErrTooBig] or [ErrInvalid] that names the field and the limit.
type LimitError struct {
	Err  error
	What string // e.g. "messages[3].content"
	Got  int
	Max  int
}

func (e *LimitError) Error() string {
	return fmt.Sprintf("%v: %s is %d, at most %d", e.Err, e.What, e.Got, e.Max)
}

// Unwrap returns ErrTooBig or ErrInvalid.
func (e *LimitError) Unwrap() error { return e.Err }
