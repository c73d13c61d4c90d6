package live

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

func TestPackFramesReachesCoreNodes(t *testing.T) {
	t.Parallel()
	for _, pack := range []bool{false, true} {
		for _, core := range []bool{false, true} {
			r := &run{plan: &plan.Plan{PackFrames: pack}}
			m, err := r.newMember(t.Context(), plan.NodePlan{Name: "n", Core: core}, "n", addresses{})
			if err != nil {
				t.Fatal(err)
			}
			if slices.Contains(m.command, "--pack-frames") != (pack && core) {
				t.Errorf("with pack_frames %v the command is %q", pack, m.command)
			}
		}
	}
}

// A key that a live run does not apply is refused, or named in the notes.
func TestNoKeyIsDroppedSilently(t *testing.T) {
	t.Parallel()
	plan := func() *plan.Plan {
		return &plan.Plan{Nodes: []plan.NodePlan{{Name: "core-1", Core: true, NoBatches: true}}, History: time.Minute, Window: 1, Budget: 1, CommitOps: 1,
			SpreadLeaders: true, AheadOps: 1, WholeSpaces: true, Wide: 1, Files: 1, Clears: 1, Rollouts: 1, ToolCalls: 1, Corrections: 1,
			Labels: 1, FrameOps: 1, OpenBatches: 1, Workload: &plan.Workload{Large: 1}}
	}
	_, err := fit(plan(), Options{})
	if _, unfit := errors.AsType[*UnfitError](err); !unfit || !strings.Contains(err.Error(), "history") {
		t.Errorf("fit = %v, want history refused", err)
	}
	f, err := fit(plan(), Options{SkipUnsupported: true})
	if err != nil {
		t.Fatal(err)
	}
	for key := range strings.FieldsSeq("history window budget commit_ops spread_leaders ahead_ops whole_spaces wide files clears rollouts tool_calls labels corrections large frame_ops open_batches no_batches") {
		if !strings.Contains(strings.Join(f.notes, "\n"), "not made live: "+key) {
			t.Errorf("the notes %q do not name %s", f.notes, key)
		}
	}
}
