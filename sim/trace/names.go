package trace

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/causeway-sync/causeway/protocol"
)

// TypeName names a message or a fact by its type, for example "deliver" or "attach_granted".
func TypeName(v any) string {
	name := fmt.Sprintf("%T", v)
	return SnakeCase(name[strings.LastIndexByte(name, '.')+1:])
}

// SnakeCase turns "AttachGranted" into "attach_granted".
func SnakeCase(name string) string {
	var b strings.Builder
	for i, r := range name {
		if unicode.IsUpper(r) && i > 0 {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return b.String()
}

// Facts gives the names of all facts that a run may notice: those of the
// machines, and those that the world sees.
func Facts() []string {
	names := []string{
		"batch_abandoned", "batch_overtaken", "batch_refused", "batch_stored", "batch_without_room",
		"clock_alarm", "clock_alarm_over", "clock_behind", "clock_holdover", "clock_set", "clock_stepped", "clock_synced",
		"books_unreadable", "clock_unsynced", "commit_divided", "commits_missing", "core_grew", "deps_shortened", "excuse_unreadable", "file_stored", "fork_refused",
		"early_after_repair", "early_cause_overdue", "early_written_ahead", "repeat_told", "told_again_behind",
		"frame_dropped", "frames_packed",
		"frame_refused", "gave_way", "guest_served_offline", "guest_taken", "guest_turned_away", "history_fetched",
		"history_gap", "history_sparse",
		"machine_suspended", "message_copied", "message_dropped", "message_forbidden", "message_lost", "message_refused",
		"messages_missing", "name_used_again", "neighbour_gave", "no_responders", "node_cut", "node_invited_again", "node_revoked", "node_turned_away", "not_given_way",
		"op_in_between", "op_lost", "op_recovered", "hash_lost", "op_not_given_up", "op_orphaned", "ops_not_reissued", "ops_reissued",
		"origin_not_renewed", "origin_not_resumed", "origin_not_suspended", "origin_renewed", "origin_resumed",
		"read_in_fork", "read_of_remains", "record_beyond_repair", "record_damaged", "record_repaired", "resume_hidden", "resume_noticed",
		"freeing_put_off", "mixed_removal", "session_reused", "write_carried",
		"session_ahead", "session_cleared", "session_dropped", "session_forgotten", "stamp_ahead", "stamp_behind", "stamps_put_back", "storage_moved", "storage_unusable",
		"stream_replaced",
		"subject_head_unreadable", "time_contested", "time_false", "time_falseticker", "time_refused", "time_set", "told_away", "unknown_op_kept", "unreachable", "visit_ended", "visit_ends_later", "version_back", "version_expanded",
		"attach_shortened", "checkpoint_lacking", "version_started", "version_used",
		"attach_judged", "attach_unreadable", "attach_within_commit", "delivered_for_lack_of_checkpoint", "held_op_moved", "moved_while_placed_elsewhere",
		"feed_covered", "ended_feed_grew", "covered_feed_forked", "index_unreadable",
		"readiness_judged", "readiness_judged_beside_writes",
		"failed_over", "fork_overruled", "op_crossed", "op_crossed_twice", "region_changed", "region_removed", "region_step_failed",
		"placements_merged", "removal_learned",
		"space_deleted", "space_elsewhere", "space_not_deleted", "write_at_remote",
		"value_freed", "write_came_late", "written_ahead",
		"label_erased", "label_hidden", "node_retired", "value_at_core", "value_read_offline", "value_stored",
		"breaker_opened", "claim_after_its_slot", "claim_granted", "claim_local", "claim_refused", "claim_undecided", "claim_without_core",
		"claim_by_decider", "claim_decider_forgotten", "consent_failed", "decider_reminded", "space_owned", "space_withdrawn", "space_handed_over",
	}
	for _, f := range [...]protocol.Fact{
		protocol.AttachGranted{}, protocol.AttachFailed{}, protocol.AttachmentLost{}, protocol.CoreCutOff{},
		protocol.Ignored{}, protocol.Resending{},
		protocol.PublishUnsettled{}, protocol.Forked{}, protocol.Upheld{}, protocol.Regressed{}, protocol.Fenced{}, protocol.StoreReplaced{},
		protocol.PartAnswered{}, protocol.NodeAttached{}, protocol.NodeGone{}, protocol.AttachDenied{},
		protocol.CloneSuspected{}, protocol.GapFound{}, protocol.Equivocation{},
	} {
		names = append(names, TypeName(f))
	}
	slices.Sort(names)
	return names
}
