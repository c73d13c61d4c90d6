package bus

import (
	"os"
	"testing"
)

// The streams of a single node must not become its copies of the streams of three.
func TestGrownCoreBeginsWithEmptyStreams(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	single, stop := runBus(t, testConfig(dir))
	mustPublish(t, single, "cw.op.0.s.o", "from before")
	if err := stop(); err != nil {
		t.Fatal(err)
	}
	configs, buses, stops := clusterIn(t, dir, t.TempDir(), t.TempDir())
	holds := func(b *Bus, last uint64) bool {
		s := b.Streams()
		return len(s) > 0 && s[0].Partition == 0 && s[0].Last == last
	}
	await(t, "an empty stream at the first node", func() bool { return holds(buses[0], 0) })
	keep(t, buses[1], 1, 3)
	await(t, "the new messages at the first node", func() bool { return holds(buses[0], 3) })

	if err := stops[0](); err != nil {
		t.Fatal(err)
	}
	if err := newBus(configs[0]).dropSingleStreams(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(raftDir(dir)); err != nil {
		t.Errorf("the streams of one node of three were deleted: %v", err)
	}
}
