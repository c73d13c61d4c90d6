package loop

import (
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/service/refusal"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

func TestGapsJudge(t *testing.T) {
	t.Parallel()
	const away = "session_away"
	for err, want := range map[error][4]string{ // without a gap, behind, filling, an old copy
		session.ErrNoSession:     {"session_not_found", away, away, away},
		session.ErrNoMessage:     {"message_not_found", away, away, away},
		session.ErrBaseUnknown:   {"base_unknown", "base_unknown", "base_unknown", away},
		refusal.ErrNoFile:        {"file_not_found", "file_away", "file_away", "file_not_found"},
		session.ErrSessionErased: {"session_erased", "session_erased", "session_erased", "session_erased"},
	} {
		for i, g := range []Gaps{{}, {Behind: true}, {Filling: true}, {Seen: time.UnixMilli(1)}} {
			if got, _ := refusal.Code(g.Judge(err)); got != want[i] || g.Judge(nil) != nil {
				t.Errorf("%+v makes %s of %q and %v of no error, want %s and none", g, got, err, g.Judge(nil), want[i])
			}
		}
	}
}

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
		if e.cut(); !e.u.Availability.MayLack(space, "x") || e.u.Availability.MayLack("other", "x") {
			t.Errorf("%s: cut off, it may lack %v here and %v in another space, want true and false",
				name, e.u.Availability.MayLack(space, "x"), e.u.Availability.MayLack("other", "x"))
		}
		e.u.Tick()
		if e.start(); !e.u.Availability.MayLack(space, "x") {
			t.Errorf("%s: after a restart it lacks nothing", name)
		}
		e.attach(2)
		e.deliver(2)
		e.cut()
		e.u.Tick()
		before := e.u.Availability.MayLack(space, "x")
		if e.start(); before || e.u.Availability.MayLack(space, "x") {
			t.Errorf("%s: with everything it may lack %v, and %v after a restart", name, before, e.u.Availability.MayLack(space, "x"))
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
	attached := e.u.Availability.MayLack(space, "x")
	if e.cut(); !attached || e.u.Availability.MayLack(space, "x") {
		t.Errorf("it may lack %v while attached and %v when cut off, want true and false", attached, e.u.Availability.MayLack(space, "x"))
	}
}

// A question that ends without the core's word on the session does not make it one that does not exist.
func TestAnswerThatCannotBeTaken(t *testing.T) {
	t.Parallel()
	e := newNewcomer(t)
	e.visit("s")
	e.u.state = stateRewriting
	if e.answer(nil); e.set.Of(space, "s") != nil || !e.u.Availability.MayLack(space, "s") {
		t.Errorf("shown %v, may be lacking %v; want false and true", e.set.Of(space, "s") != nil, e.u.Availability.MayLack(space, "s"))
	}
}
