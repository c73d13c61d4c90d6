//go:build !race

package bus

import (
	"syscall"
	"testing"
)

// F9: the disk of a node of a cluster was full, and is not any more.
//
// The race detector is off here: while JetStream starts, the server
// (jetStream.setupMetaGroup, nats-server 2.15.2) sets a field that its handlers of other nodes' requests read without a lock.
//
//test:norace nats-server has that data race
func TestReviveInCluster(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(streamCopy) error{
		"full disk":       func(c streamCopy) error { return c.raftLog.FailWrites(syscall.ENOSPC) }, // stops all of JetStream
		"failed stream":   func(c streamCopy) error { return c.messages.FailWrites(syscall.EIO) },
		"failed Raft log": func(c streamCopy) error { return c.raftLog.FailWrites(syscall.EIO) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reviveLeader(t, fail)
		})
	}
}

func reviveLeader(t *testing.T, fail func(streamCopy) error) {
	configs, buses, _ := clusterOfThree(t)
	followers := make([]*follower, 3)
	for i, b := range buses {
		followers[i] = follow(t, b, Position{})
	}
	keep(t, buses[0], 1, 50)
	b := buses[leaderOf(t, buses[0], configs)]
	if err := fail(firstStream(t, b)); err != nil {
		t.Fatal(err)
	}
	keep(t, b, 51, 100)
	await(t, "the failed copy has all messages", func() bool {
		streams := b.Streams()
		return len(streams) > 0 && streams[0].Last == 100
	})
	for _, f := range followers {
		got, _ := f.wait(t, 100)
		wantRun(t, got, 1, 100)
	}

	if err := b.srv.DisableJetStream(); err != nil { // as the server does when it is removed from the cluster
		t.Fatal(err)
	}
	b.noteGivenUp()
	if err := b.revive(); err != nil || b.srv.JetStreamEnabled() {
		t.Errorf("revive of a removed node = %v, streams on: %t", err, b.srv.JetStreamEnabled())
	}
}
