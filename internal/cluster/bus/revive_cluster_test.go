//go:build !race

package bus

import (
	"syscall"
	"testing"
	"time"
)

// F9: the disk of a node of a cluster was full, and is not any more.
//
// The race detector is off here, and make test runs this test by itself: while JetStream starts, the server
// (jetStream.setupMetaGroup, nats-server 2.15.2) sets a field that its handlers of other nodes' requests read without a lock.
func TestReviveInCluster(t *testing.T) {
	t.Parallel()
	configs, buses, _ := clusterOfThree(t)
	followers := make([]*follower, 3)
	for i, b := range buses {
		followers[i] = follow(t, b, Position{})
	}
	keep(t, buses[0], 1, 50)
	lead := leaderOf(t, buses[0], configs)
	buses[lead].lg.Errorf("JetStream stream critical write error: %v", syscall.ENOSPC)
	for deadline := time.Now().Add(patience); buses[lead].lg.gaveUp.Load(); <-time.After(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("the streams were not started anew")
		}
	}
	keep(t, buses[lead], 51, 100)
	for _, f := range followers {
		got, _ := f.wait(t, 100)
		wantRun(t, got, 1, 100)
	}
}
