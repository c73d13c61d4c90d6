package scenario

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/plan"
	"github.com/causeway-sync/causeway/sim/trace"
)

// TestDocumented loads every example of sim/scenario/README.md, and looks there for
// every key that files may have.
func TestDocumented(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := 0
	for block := range strings.SplitSeq(string(text), "\n```yaml\n") {
		example, _, ok := strings.Cut(block, "\n```")
		if !ok || strings.HasPrefix(block, "# Scenario files") {
			continue
		}
		examples++
		if !strings.Contains("\n"+example, "\nlength:") {
			example = "length: 1d\n" + example // a part of a file
		}
		if _, err := Load("example.yaml", []byte(example+"\n"), 1, nil); err != nil {
			t.Errorf("%v in\n%s", err, example)
		}
	}
	if examples < 10 {
		t.Errorf("%d examples found, want at least 10", examples)
	}
	const facts = "facts.md"
	written, err := os.ReadFile(facts)
	if err != nil {
		t.Fatal(err)
	}
	listed := splice(t, string(written), codesAndFacts(t))
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(facts, []byte(listed), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if listed != string(written) {
		t.Error("the codes and facts of " + facts + " are not those of the code: run UPDATE=1 go test ./sim/scenario -run TestDocumented")
	}
	text = append(text, listed...)
	var keys []string
	for _, r := range rules[plan.Partition:] {
		keys = append(keys, r.word)
	}
	keys = slices.Concat(keys, topKeys, nodeKeys, qualityKeys, callKeys, callWords, bodyKeys, classes, moves, expectKeys, countKeys,
		plan.Countable(), sim.Codes(), trace.Facts())
	for _, key := range keys {
		if !strings.Contains(string(text), "`"+key+"`") && !strings.Contains(string(text), key+":") {
			t.Errorf("neither sim/scenario/README.md nor %s names %s", facts, key)
		}
	}
}

// splice puts a table between the two comments that name its place.
func splice(t *testing.T, text, table string) string {
	t.Helper()
	const begin, end = "<!-- codes and facts -->\n", "<!-- end of codes and facts -->\n"
	before, rest, ok1 := strings.Cut(text, begin)
	_, after, ok2 := strings.Cut(rest, end)
	if !ok1 || !ok2 {
		t.Fatal("there is no place for codes and facts")
	}
	return before + begin + table + end + after
}

// facts are what expectations may name, in groups, and what was noticed then.
var facts = [...]struct{ names, noticed string }{
	{"unreachable no_responders",
		"a client asked a node that was down; nobody served the stream"},
	{"attach_granted attach_denied attach_failed attachment_lost node_attached node_gone core_cut_off",
		"attachments of nodes to a core node; that core node reaches no majority"},
	{"publish_unsettled resending ignored gap_found upheld store_replaced",
		"outcome of a frame unknown; sent again; a message of no use; a missing frame; most core stores agree " +
			"with the node where a fork seemed to be; a core store began anew"},
	{"part_answered", "a list of heads had a further part"},
	{"forked equivocation fork_refused fenced regressed clone_suspected",
		"one number with two contents, and what follows; storage fell back; two nodes of one name"},
	{"origin_renewed origin_not_renewed ops_reissued ops_not_reissued gave_way not_given_way",
		"what was done about it"},
	{"resume_noticed resume_hidden",
		"after a memory snapshot the hardware clock made an edge take a new origin; or the plan breaks the assumption that it can"},
	{"origin_resumed origin_not_resumed origin_not_suspended op_in_between",
		"never noticed, because each start and each resume takes a new origin; accepted so that older scenario files load"},
	{"breaker_opened", "a node stopped waiting for a core that does not answer"},
	{"claim_granted claim_refused claim_local claim_without_core",
		"the core gave a tool call to an executor; another one had it; the node decided alone; it was not allowed to"},
	{"claim_undecided claim_after_its_slot",
		"a core node could not decide a claim; it granted one after the slot had expired, not knowing the first claim"},
	{"claim_by_decider decider_reminded consent_failed claim_decider_forgotten",
		"a cut-off edge decided a call that was its own; the core asked such an edge for its consent; the edge could not answer; a second grant was excused by a lost disk, a revocation or a hand-over"},
	{"space_owned space_withdrawn space_handed_over",
		"an edge got the executors' space; it gave the space up after a withdrawal; an operator changed who decides there"},
	{"batch_stored batch_refused batch_without_room batch_abandoned batch_overtaken",
		"a stream stored a batch of frames; refused one; had too many open ones; dropped one that lacked a frame; a receipt came before the stream's answer"},
	{"frames_packed", "a core node put several frames into one message"},
	{"version_expanded deps_shortened", "a node read a short version; wrote a message with short dependencies"},
	{"attach_shortened checkpoint_lacking", "a core node read an attach that names a checkpoint; it lacked that one"},
	{"feed_covered ended_feed_grew covered_feed_forked",
		"the baseline of a space covers a feed at a node; such a feed grew after its writer had stopped; a fork was seen in one"},
	{"index_unreadable", "the index of the feeds that differ from a baseline was not judged"},
	{"history_fetched", "an edge got contents that it had left at the core"},
	{"history_gap", "an edge had stretches of old messages only as stubs"},
	{"history_sparse", "a core node left old messages out of a delivery"},
	{"told_away", "a client was told that something is not here and may exist at another node"},
	{"visit_ended visit_ends_later", "an edge has deleted the copy of a visit; could not do so yet"},
	{"guest_taken guest_served_offline guest_turned_away",
		"an edge carries a space for a visitor; served an older copy; had none"},
	{"session_ahead written_ahead session_dropped",
		"an edge shows a session ahead of its space; takes a write meanwhile; drops one before its store has it"},
	{"message_lost message_copied message_dropped message_refused message_forbidden messages_missing stream_replaced",
		"by a link; damaged; senseless; not allowed; missing in a stream; another stream than before"},
	{"frame_refused frame_dropped subject_head_unreadable",
		"frames that do not fit or cannot be read"},
	{"commit_divided commits_missing storage_moved storage_unusable core_grew file_stored",
		"at stores"},
	{"record_damaged record_repaired record_beyond_repair op_lost op_not_given_up op_orphaned",
		"damage; changes that nobody has, or whose cause went for good"},
	{"op_recovered hash_lost", "a change that was given up has turned up; the hash of a damaged change is lost too"},
	{"value_stored value_at_core value_read_offline",
		"a node took a large value from a client; the write got level `core`; a cut-off edge that was in sync showed one"},
	{"label_hidden", "an erasure by label hid a session, because a change of its label had not arrived"},
	{"label_erased node_retired", "an erasure by label was acknowledged; a retired edge had sent everything, and left"},
	{"version_started version_used version_back", "versions that are rolled out"},
	{"session_cleared mixed_removal session_forgotten write_came_late write_carried name_used_again session_reused value_freed freeing_put_off",
		"lives of sessions"},
	{"node_revoked node_cut node_turned_away node_invited_again neighbour_gave unknown_op_kept",
		"nodes"},
	{"stamp_ahead stamp_behind clock_behind stamps_put_back",
		"more than a second off the true time, or behind the node's clock; put right"},
	{"clock_synced clock_holdover clock_unsynced clock_stepped clock_set time_set machine_suspended clock_alarm clock_alarm_over",
		"clocks"},
	{"time_falseticker time_contested time_false time_refused",
		"a source outvoted; no majority; wrong by more than it admits; senseless"},
	{"repeat_told told_again_behind",
		"a follower got a retried write as a repeat; got it again, at a node that lacked the op which it had got first"},
	{"early_written_ahead early_cause_overdue early_after_repair",
		"a follower of a space got a change marked `early`: the node's own; after a minute; after damage or a fork"},
	{"op_crossed op_crossed_twice fork_overruled region_step_failed write_at_remote",
		"an op came from another region; it was there already; a region gave way in a fork; something is tried again; a write reached level `remote`"},
	{"failed_over region_changed region_removed",
		"an edge left a region that failed; it returned, or followed a space; the administrator removed a region"},
	{"placements_merged removal_learned", "a node merged two concurrent placements; a core node learned that its region was removed"},
	{"space_elsewhere space_deleted space_not_deleted",
		"a client asked in the wrong region; a core node deleted a space that has moved, or will try again"},
	{"readiness_judged readiness_judged_beside_writes", "a core node had to be ready, a minute after the last fault; clients were writing then"},
	{"attach_judged held_op_moved", "both sides of an attach held ops of one feed; an op moved that both held, which is a violation"},
	{"delivered_for_lack_of_checkpoint moved_while_placed_elsewhere attach_within_commit attach_unreadable",
		"such ops were allowed to move, or a part of an attach was not judged"},
	{"read_of_remains", "a node showed a session of which it holds changes that an erasure has emptied"},
	{"read_in_fork excuse_unreadable books_unreadable",
		"what checkers are not shown"},
}

// codesAndFacts lists the codes that clients may see, and the facts with what each means.
func codesAndFacts(t *testing.T) string {
	t.Helper()
	quoted := func(names []string) string { return "`" + strings.Join(names, "`, `") + "`" }
	var b strings.Builder
	fmt.Fprintf(&b, "Codes (`sim/check/codes.go` has the names of older files): %s.\n\n| facts | noticed |\n|---|---|\n", quoted(sim.Codes()))
	var told []string
	for _, f := range facts {
		names := strings.Fields(f.names)
		told = append(told, names...)
		fmt.Fprintf(&b, "| %s | %s |\n", quoted(names), f.noticed)
	}
	slices.Sort(told)
	if !slices.Equal(told, trace.Facts()) {
		t.Errorf("the table has the facts %q, want %q", told, trace.Facts())
	}
	return b.String()
}
