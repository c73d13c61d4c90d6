package uplink

import (
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
	"github.com/causeway-sync/causeway/protocol"
)

func (e *newcomer) cut() { e.u.Availability.observe(protocol.LinkDown{}, nil, false) }

// An edge whose link breaks while it is being refilled denies nothing, also after a restart, until it has everything.
func TestCutOffWhileRefilled(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(e *newcomer){
		"it lacks much": func(e *newcomer) {
			e.deliver(1)
			e.start()
			e.u.cfg.AheadOps = 1
		},
		"its store is new": func(e *newcomer) {
			e.start()
			e.u.cfg.AheadOps = 3
		},
	} {
		e := newNewcomer(t)
		begin(e)
		e.attach(2)
		e.cut()
		if !e.u.Availability.MayLack(syncfixture.Space, "x") || e.u.Availability.MayLack("other", "x") {
			t.Errorf("%s: cut off, it may lack %v here and %v in another space, want true and false",
				name, e.u.Availability.MayLack(syncfixture.Space, "x"), e.u.Availability.MayLack("other", "x"))
		}
		e.u.Tick()
		e.start()
		if !e.u.Availability.MayLack(syncfixture.Space, "x") {
			t.Errorf("%s: after a restart it lacks nothing", name)
		}
		e.attach(2)
		e.deliver(2)
		e.cut()
		e.u.Tick()
		before := e.u.Availability.MayLack(syncfixture.Space, "x")
		e.start()
		if before || e.u.Availability.MayLack(syncfixture.Space, "x") {
			t.Errorf("%s: with everything it may lack %v, and %v after a restart", name, before, e.u.Availability.MayLack(syncfixture.Space, "x"))
		}
	}
}

// An edge that lacks little when its link breaks is like any that is cut off.
func TestCutOffWithLittleLacking(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.deliver(1)
	e.start()
	e.attach(2)
	attached := e.u.Availability.MayLack(syncfixture.Space, "x")
	e.cut()
	if !attached || e.u.Availability.MayLack(syncfixture.Space, "x") {
		t.Errorf("it may lack %v while attached and %v when cut off, want true and false", attached, e.u.Availability.MayLack(syncfixture.Space, "x"))
	}
}

// A question that ends without the core's word on the session does not make it one that does not exist.
func TestAnswerThatCannotBeTaken(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.visit("s")
	e.u.state = stateRewriting
	e.answer(nil)
	if e.set.Of(syncfixture.Space, "s") != nil || !e.u.Availability.MayLack(syncfixture.Space, "s") {
		t.Errorf("shown %v, may be lacking %v; want false and true", e.set.Of(syncfixture.Space, "s") != nil, e.u.Availability.MayLack(syncfixture.Space, "s"))
	}
}

func TestEdgeOfARefillingRegionLacksSessions(t *testing.T) {
	t.Parallel()
	a := Availability{host: stoppedClock{}, fetcher: &sessionFetcher{}, lack: lack{bare: true}}
	for _, fill := range []protocol.Fill{protocol.Filling, protocol.Filled} {
		a.lack.granted(1, protocol.AttachGranted{Core: "core-1", Fill: fill}, nil, nil)
		for _, a.lack.core = range []string{"core-1", ""} {
			if want := fill == protocol.Filling; a.BehindAnywhere() != want || a.MayLack("shop", "s") != want {
				t.Errorf("fill %d, attached to %q: behind %v, may lack %v", fill, a.lack.core, a.BehindAnywhere(), a.MayLack("shop", "s"))
			}
		}
	}
}

// A space without an answer is behind, also after a cut between two parts. One that has its answer is not.
func TestSpaceWithoutAnAnswerIsBehind(t *testing.T) {
	t.Parallel()
	a := Availability{host: stoppedClock{}, fetcher: &sessionFetcher{}, lack: lack{bare: true}, cfg: &Config{Machine: protocol.EdgeConfig{Everything: true}}}
	check := func(when, space string, want bool) {
		t.Helper()
		if a.Behind(space) != want || a.MayLack(space, "s") != want || a.lack.core != "" && a.CatchUp(space).Level == want {
			t.Errorf("%s, %s: behind %v, may lack %v, %+v; want behind: %v", when, space, a.Behind(space), a.MayLack(space, "s"), a.CatchUp(space), want)
		}
	}
	a.lack.granted(1, protocol.AttachGranted{Core: "core-1", Unanswered: protocol.Unanswered{From: "m"}}, nil, nil)
	for _, a.lack.core = range []string{"", "core-1"} {
		check("after the first part", "a", false)
		check("after the first part", "m", true)
		check("after the first part", "z", true)
	}
	if !a.StoreLacksOps() || !a.CatchUp("z").Busy {
		t.Error("the edge counts as in sync, or its gate would not wait for the next part")
	}
	a.lack.answered(nil, protocol.Unanswered{}, nil, nil)
	check("after the last part", "z", false)
	if a.StoreLacksOps() {
		t.Error("the edge is not in sync after the last part")
	}
}

// The first answer can take long on a thin link. A new edge does not deny sessions meanwhile. It does so, like any edge
// that is cut off, once the core has refused it, the link is down, or no answer comes at all.
func TestNewEdgeWaitsForTheFirstAnswer(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*syncfixture.Host, *Uplink){
		"answered": func(s *syncfixture.Host, u *Uplink) { grant(s, u, protocol.SpaceState{Space: syncfixture.Space}) },
		"refused": func(s *syncfixture.Host, u *Uplink) {
			u.Input(protocol.Received{Message: protocol.Refused{Request: s.Attach.Request, Code: protocol.CodeNotReady}})
		},
		"cut":    func(_ *syncfixture.Host, u *Uplink) { u.Input(protocol.LinkDown{}) },
		"silent": func(s *syncfixture.Host, _ *Uplink) { s.Time = s.Time.Later(firstAnswer) },
	} {
		s := syncfixture.NewHost(t, "edge-1")
		u := startUplink(s, Config{Ahead: noSessions{}})
		a := u.Availability
		u.Input(protocol.LinkUp{Core: "core-1"})
		s.Time = s.Time.Later(2 * firstAttach)
		if !a.Behind(syncfixture.Space) || !a.MayLack(syncfixture.Space, "s") {
			t.Errorf("%s: the edge counts as whole before any answer", name)
		}
		end(s, u)
		if a.Behind(syncfixture.Space) || a.MayLack(syncfixture.Space, "s") {
			t.Errorf("%s: the edge still counts as behind", name)
		}
	}
}

// A region that does not serve a space says nothing of it. The edge has to visit the space's own region to be level.
func TestSpaceOfAnotherRegionIsNotLevel(t *testing.T) {
	t.Parallel()
	s := syncfixture.NewHost(t, "edge-1")
	u := startUplink(s, Config{Ahead: noSessions{}})
	u.Input(protocol.LinkUp{Core: "core-1"})
	for _, served := range []bool{false, true} {
		u.Input(protocol.InRegion{Name: "eu", Admits: func(string) bool { return served }})
		grant(s, u)
		if level := u.Availability.CatchUp(syncfixture.Space).Level; level != served {
			t.Errorf("served: %v, level: %v", served, level)
		}
	}
}

// noSessions is for an edge that is asked for no session.
type noSessions struct{ AheadHost }

type stoppedClock struct{ availabilityHost }

func (stoppedClock) Now() protocol.Instant { return 1 }
