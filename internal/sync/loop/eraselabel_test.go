package loop

import (
	"fmt"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/session"
)

// labelSweeper carries out the erasures of a sweep.
type labelSweeper struct {
	*sweeper
	erased []session.Action
}

func (s *labelSweeper) Forget(cmd session.Command, then func(error)) {
	s.erased = append(s.erased, cmd.Do)
	s.do(cmd.Space, cmd.Session, cmd.Do)
	then(nil)
}

// An edge finishes a request of its own that was interrupted, and leaves all else to the core.
func TestEdgeFinishesItsErasure(t *testing.T) {
	t.Parallel()
	h := &labelSweeper{sweeper: &sweeper{stub: newStub(t, "edge-1")}}
	for i := range 300 {
		h.do(shop, fmt.Sprint("s", i), session.OpenSession{Labels: map[string]string{"user": "ann"}})
	}
	h.do(shop, session.ErasureSession, session.EraseLabel{Label: "user=ann"})
	(&Sweep{Host: h, Node: "edge-1"}).Do()
	if len(h.erased) != 1 || h.erased[0] != (session.EraseDue{}) {
		t.Errorf("the sweep wrote %+v", h.erased)
	}
	err := h.View(func(r session.Reader) error {
		if left, err := session.Unerased(r, shop, session.LabelHash("user=ann")); left || err != nil {
			t.Errorf("Unerased = %v, %v", left, err)
		}
		due, err := session.DueErasures(r)
		if len(due) > 0 {
			t.Errorf("work is left in %v", due)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestCoreErasesOnlyWhenUpToDate(t *testing.T) {
	t.Parallel()
	h := &labelSweeper{sweeper: &sweeper{stub: newStub(t, "core-1")}}
	h.do(shop, session.ErasureSession, session.EraseLabel{Label: "user=ann"})
	s := Sweep{Host: h, Node: "core-1"}
	for _, step := range []struct {
		ran          time.Duration
		whole, level bool
		want         int
	}{{0, true, true, 0}, {time.Minute, false, true, 0}, {time.Minute, true, false, 0}, {time.Minute, true, true, 1}, {time.Hour, true, true, 1}} {
		h.ran, h.level, s.Whole = step.ran, step.level, func(string) bool { return step.whole }
		if s.Do(); len(h.erased) != step.want {
			t.Errorf("after %+v the sweep has written %+v", step, h.erased)
		}
	}
}
