package sim

import (
	"errors"
	"slices"

	"github.com/causeway-sync/causeway/internal/refusal"
	"github.com/causeway-sync/causeway/internal/store/memstore"
)

// codes are those of the refusals that clients may see.
var codes = []string{
	"base_too_old", "base_unknown", "batch_too_large", "counter_overflow", "disk_reserve", "edit_outside_text",
	"history_away", "idempotency_key_reused", "illegal_transition", "internal", "invalid_body", "message_exists", "message_not_found",
	"message_redacted", "message_too_large", "read_only", "record_damaged", "session_away", "session_ended",
	"session_erased", "session_exists", "session_expired", "session_not_found", "space_away", "text_full",
	"text_not_found", "too_large", "unavailable", "unknown_parent", "version_moved", "wrong_kind",
}

// Codes gives the codes of all refusals that a client may see, which are codes of the API.
// After "read_only" and "internal" the write may be there.
func Codes() []string { return slices.Clone(codes) }

// codeOf gives the code of a refusal. Refusals of the store have the code that a real node gives them.
func codeOf(err error) string {
	switch {
	case errors.Is(err, memstore.ErrFull):
		err = refusal.ErrDiskReserve
	case errors.Is(err, memstore.ErrFailed):
		err = refusal.ErrReadOnly
	}
	code, _ := refusal.Code(err)
	return code
}

// mustBeCoded is an oracle: every refusal has a code (I17), and one that clients may see.
func (w *world) mustBeCoded(n *node, code string, err error) {
	w.judged["every refusal has a code (I17)"]++
	if code == refusal.Internal || !slices.Contains(codes, code) {
		w.problem("every refusal has a code (I17)", n.lane, "%s: %v", code, err)
	}
}
