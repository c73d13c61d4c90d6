package scenario_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// returning has shops write 1,000 messages each while they are cut off. That is 200 frames.
func returning(core, more string, shops ...string) string {
	var b strings.Builder
	fmt.Fprintf(&b, "length: 1m\nframe_ops: 5\nnodes: {cores: [%s], edges: [%s]}\n", core, strings.Join(shops, ", "))
	fmt.Fprintf(&b, "links: {default: {delay: 300ms, jitter: 0s}}\n%s\ncalls:\n", more)
	for _, shop := range shops {
		fmt.Fprintf(&b, "  - {at: 10s, node: %s, open: %[1]s}\n", shop)
		b.WriteString(strings.Repeat(fmt.Sprintf("  - {at: 20s, node: %s, append: %[1]s, batch: 50}\n", shop), 20))
	}
	return b.String()
}

const edgesCut = "faults:\n  - {at: 15s, for: 15s, partition: edges}\n"

// A backlog goes up in batches if the core announces them, and else at one frame a round trip.
func TestBatchesShortenTheCatchUp(t *testing.T) {
	t.Parallel()
	const frameByFrame = 200 * 600 * time.Millisecond
	r := measure(t, returning("core-1", edgesCut+"expect: {facts: [batch_stored], without: [batch_refused, resending]}", "shop"))
	wantProblem(t, r, "")
	if took := r.Impact.Sites[0].CatchUp.Took; took > frameByFrame/4 {
		t.Errorf("with batches the shop catches up in %v, want at most %v", took, frameByFrame/4)
	}
	r = measure(t, returning("{name: core-1, no_batches: true}", edgesCut+"expect: {without: [batch_stored, batch_refused]}", "shop"))
	wantProblem(t, r, "")
	if took := r.Impact.Sites[0].CatchUp.Took; took < frameByFrame {
		t.Errorf("without batches the shop catches up in %v, want at least %v", took, frameByFrame)
	}
}

// An upload goes on whatever befalls its batches.
func TestBatchesUnderFaults(t *testing.T) {
	t.Parallel()
	const thin = "  - {at: 15s, for: 45s, degrade: {nodes: edges, bandwidth: 400kbit}}\n"
	for name, text := range map[string]string{
		"cut half way": returning("core-1", edgesCut+thin+"  - {at: 40s, for: 20s, flap: {nodes: shop, up: 5s, down: 5s}}\n"+
			"expect: {facts: [batch_stored, publish_unsettled]}", "shop"),
		"frames are lost": returning("core-1", edgesCut+"  - {at: 30s, degrade: {nodes: shop, loss: 10%}}\n"+
			"messages: true\nexpect: {facts: [batch_stored, batch_abandoned, batch_refused]}", "shop"),
		"no room": returning("core-1", edgesCut+thin+"open_batches: 1\nexpect: {facts: [batch_stored, batch_without_room]}", "shop", "branch"),
		"receipts come first": returning("core-1", edgesCut+"  - {at: 30s, degrade: {nodes: shop, direction: from, reorder: 30%}}\n"+
			"messages: true\nexpect: {facts: [batch_stored, batch_overtaken]}", "shop"),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wantProblem(t, measure(t, text), "")
		})
	}
}
