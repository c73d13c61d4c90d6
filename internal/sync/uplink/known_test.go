package uplink

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/replica"
)

// slowRewriter holds a rewrite back, as a node does whose commit runs beside the loop.
type slowRewriter struct {
	*syncfixture.Host
	pending origins.Rewrite
}

func (h *slowRewriter) Rewrite(r origins.Rewrite, _ func(origins.Reissued, error)) { h.pending = r }

// The loop goes on while a reissue commits, so that commit must not touch the machine, or read checkpoints for it.
func TestReissueLeavesTheMachineAlone(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	forked, covered := protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}, protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~b"}
	for _, f := range []protocol.Feed{forked, covered} {
		s.Rep.Renew(f.Origin)
		s.Open(syncfixture.Space, "s-"+string(f.Origin[len(f.Origin)-1:]))
	}
	s.MustUpdate(func(tx session.Tx) error { return replica.KeepReleased(tx, covered, 1) })
	s.Rep.Renew("core-1~a")
	var due []session.Command
	s.MustUpdate(func(tx session.Tx) (err error) {
		due, err = sweep.Checkpoints(tx, "core-1", sweep.Changed{Space: syncfixture.Space}, 2, s.WallTime)
		return err
	})
	s.Do(syncfixture.Space, session.CheckpointSession, due[0].Do)
	s.Rep.Renew("edge-1~c")
	startUplink(s, Config{}).Tick()

	u, host := startUplink(s, Config{}), &slowRewriter{Host: s}
	u.host = host
	u.reissue(origins.Reaction{Reissue: &protocol.FeedSeq{Feed: forked}})
	u.checkpoints = storedCheckpoints{around: func(doing string, _ func(session.Reader) (damage, err error)) {
		t.Errorf("the commit has the machine %s", doing)
	}}
	id := origins.Identity{Node: "edge-1", Cluster: "main", Epoch: func() (string, error) { return "epoch002", nil }}
	s.MustUpdate(func(tx session.Tx) error {
		done, err := host.pending.Do(tx, s.Rep, replica.Now{Wall: s.WallTime}, id)
		if len(done.Cut) != 1 || done.Cut[0].Feed != forked {
			t.Errorf("the reissue has cut %v, want only %v", done.Cut, forked)
		}
		return err
	})
}

func TestCopyKnown(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	s.Rep.Renew("edge-1~a")
	s.Open(syncfixture.Space, "s")
	ended := protocol.Feed{Space: syncfixture.Space, Origin: "edge-1~a"}
	s.MustUpdate(func(tx session.Tx) error { return replica.KeepReleased(tx, ended, 1) })
	s.Rep.Renew("edge-1~b")
	u := startUplink(s, Config{})
	if through := u.copyKnown(syncfixture.Space, u.Known)(ended); through != 1 {
		t.Errorf("the core is known to hold a released feed up to %d, want 1", through)
	}
}
