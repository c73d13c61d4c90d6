package completeness

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/vclock"
)

// Gaps is what a node knows, for one request, about writes that its store lacks. It decides whether "not in this
// store" may be told as "does not exist". The zero value knows of no gap, as at an edge that is merely cut off.
//
// HAZARD: collect Behind and Filling before the store is read. A gap may close between the read and a later look.
type Gaps struct {
	// Behind says that the node does not cover the version that the client sent, or lacks its checkpoint. A version
	// does not name its session, so one of another session or of the space counts too.
	Behind bool
	// Filling says that the session may be among what the node still has to fetch; see [uplink.Availability.MayLack].
	Filling bool
	// Seen is when the copy of a guest's space was current last; zero if it is now, and for other spaces.
	Seen time.Time
}

// Judge returns what a client is told in place of err: an [*AwayError] if err denies something that may lie in a gap.
func (g Gaps) Judge(err error) error {
	if err == nil {
		return nil
	}
	code, _ := refusal.Code(err)
	absent := refusal.Absent(code)
	denies := absent && code != "base_unknown" || code == "file_not_found" // base_unknown speaks of this node only
	switch {
	case absent && !g.Seen.IsZero():
		return &AwayError{err, "the copy here is of " + g.Seen.Format(time.RFC3339) + ", and the core cannot be reached"}
	case denies && g.Behind:
		return &AwayError{err, "this node does not have all that the client's version names"}
	case denies && g.Filling:
		return &AwayError{err, "this node is still fetching what it lacks"}
	}
	if u, ok := errors.AsType[*unmetError](err); ok {
		return u.instead
	}
	return err
}

// AwayError says that something is not at this node and may exist at another one. It is [refusal.ErrFileAway] for a
// file and [refusal.ErrSessionAway] for all else.
type AwayError struct {
	absent error // what the store said; not wrapped, so that no caller takes it for the answer
	why    string
}

func (e *AwayError) Error() string {
	code, _ := refusal.Code(e.absent)
	what, ok := absentThings[code]
	if !ok {
		what = "session"
	}
	return "the " + what + " is not here, but " + e.why
}

// Unwrap returns the refusal that gives the error its code.
func (e *AwayError) Unwrap() error {
	if errors.Is(e.absent, refusal.ErrNoFile) {
		return refusal.ErrFileAway
	}
	return refusal.ErrSessionAway
}

// absentThings names what a refusal misses, where that is not the session.
var absentThings = map[string]string{
	"message_not_found": "message", "unknown_parent": "parent", "text_not_found": "text", "base_unknown": "base",
	"tool_call_unknown": "tool call", "tool_claim_unknown": "claim", "file_not_found": "file",
}

// unmetError is the absence of a session of which a write names a version; see [Unmet].
type unmetError struct{ absent, instead error }

func (e *unmetError) Error() string { return e.absent.Error() }
func (e *unmetError) Unwrap() error { return e.absent }

// Unmet marks the error of a write that found no session, if the write has a condition or a base for which lacks
// reports true. [Gaps.Judge] then refuses the write as a node does that has only a part of the session. That refusal
// is final: a client's queue would wait for ever behind a write whose version names lost ops.
func Unmet(cmd *session.Command, err error, lacks func(vclock.Vector) bool) error {
	if !errors.Is(err, session.ErrNoSession) {
		return err
	}
	const why = "this node has neither the session nor all that the version names"
	if cmd.IfMatch != nil && (lacks(*cmd.IfMatch) || cmd.IfMatchToo != nil && slices.ContainsFunc(*cmd.IfMatchToo, lacks)) {
		return &unmetError{err, fmt.Errorf("%s: %w", why, session.ErrVersionMoved)}
	}
	if edit, ok := cmd.Do.(session.EditText); ok && edit.Base != nil && lacks(*edit.Base) {
		return &unmetError{err, fmt.Errorf("%s: %w", why, session.ErrBaseUnknown)}
	}
	return err
}
