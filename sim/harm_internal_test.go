package sim

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/sim/plan"
)

// twoSessions returns a world in which edge-1 has opened the session "old", and five seconds later the session "new".
func twoSessions(t *testing.T, faults ...plan.Fault) (*world, *node) {
	t.Helper()
	w := testWorld(t, 1, 1, func(p *plan.Plan) { p.Faults = faults })
	w.beginAll()
	for _, id := range []string{"old", "new"} {
		w.pass(5 * time.Second)
		w.intend(plan.Call{Client: "c", Node: "edge-1", Space: "default", Session: id, Kind: plan.CallOpen})
	}
	w.pass(5 * time.Second)
	return w, w.byLane["edge-1"]
}

// A flipped bit explains damage in its own session, and in no other one.
func TestRotCoversOnlyItsSession(t *testing.T) {
	t.Parallel()
	w, n := twoSessions(t)
	w.rot(n, session.LogKey("default", "new", 1))
	n.mustBeRotten(session.MissingError(session.LogKey("default", "new", 2)))
	w.noProblems(t)

	n.mustBeRotten(session.MissingError(session.LogKey("default", "old", 2)))
	if len(w.problems) != 1 {
		t.Errorf("damage in another session gives the problems %v, want one", w.problems)
	}
}

// A restored disk has harmed only the sessions whose ops it lacks. An exception is counted once for each case.
func TestRestoreCoversOnlyWhatItTook(t *testing.T) {
	t.Parallel()
	restore := plan.Fault{Kind: plan.Restore, At: 12 * time.Second, For: time.Second, Ago: 4 * time.Second, Nodes: []string{"edge-1"}}
	w, n := twoSessions(t, restore)
	for range 2 {
		if !n.exceptHarmed("a law", topic{"default", "new"}) {
			t.Error("the session that the restore took has no exception")
		}
	}
	if n.exceptHarmed("a law", topic{"default", "old"}) || w.cores[0].exceptHarmed("a law", topic{"default", "new"}) {
		t.Error("the exception covers a session that the copy has, or another node")
	}
	if got := w.exceptions.counts(); len(got) != 1 || got[sessionHarmed.Name] != 1 {
		t.Errorf("the counts are %v, want %s once", got, sessionHarmed.Name)
	}
}
