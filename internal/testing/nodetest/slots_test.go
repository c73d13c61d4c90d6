package nodetest

import "testing"

func TestSlotsLimitClustersAcrossProcesses(t *testing.T) {
	dir := t.TempDir()
	ours, theirs := &slots{dir: dir, count: 1}, &slots{dir: dir, count: 1}
	free := func() bool {
		lock, err := theirs.take()
		if err != nil {
			t.Error(err)
		}
		return lock != nil && lock.Close() == nil
	}
	t.Run("cluster", func(t *testing.T) {
		ours.await(t)
		ours.await(t)
		t.Run("subtest", func(t *testing.T) { ours.await(t) })
		if free() {
			t.Error("a second cluster got the only slot")
		}
	})
	if !free() {
		t.Error("a test that has ended keeps its slot")
	}
}
