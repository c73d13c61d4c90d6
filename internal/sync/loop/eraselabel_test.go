package loop

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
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
		h.do(space, fmt.Sprint("s", i), session.OpenSession{Labels: map[string]string{"user": "ann"}})
	}
	h.do(space, session.ErasureSession, session.EraseLabel{Label: "user=ann"})
	(&Sweep{Host: h, Node: "edge-1"}).Do()
	if len(h.erased) != 1 || h.erased[0] != (session.EraseDue{}) {
		t.Errorf("the sweep wrote %+v", h.erased)
	}
	err := h.View(func(r session.Reader) error {
		if left, err := session.Unerased(r, space, session.LabelHash("user=ann")); left || err != nil {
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
	h.do(space, session.ErasureSession, session.EraseLabel{Label: "user=ann"})
	s := Sweep{Host: h, Node: "core-1", Erases: true, Backlogs: Backlogs{Patience: time.Hour, Wall: time.Now}}
	for _, step := range []struct {
		ran   time.Duration
		copy  Copy
		level bool
		want  int
	}{
		{0, Copy{}, true, 0},
		{time.Minute, Copy{}, false, 0},
		{time.Minute, Copy{Partners: Partners{Age: 2 * time.Minute}}, true, 0},
		{time.Minute, Copy{Partners: Partners{Unheard: true}}, true, 0},
		{2 * time.Hour, Copy{Unread: true}, true, 0},
		{3 * time.Hour, Copy{Partners: Partners{Short: true}}, true, 0},
		{4 * time.Hour, Copy{Partners: Partners{Unheard: true}}, true, 0},
		{5 * time.Hour, Copy{Partners: Partners{Unheard: true}}, true, 1},
		{6 * time.Hour, Copy{}, true, 1},
	} {
		h.ran, h.level, h.copy = step.ran, step.level, step.copy
		if s.Do(); len(h.erased) != step.want {
			t.Errorf("after %+v the sweep has written %+v", step, h.erased)
		}
	}
}

func TestSilentRegionEndsTheWaitOfAnEmptyOne(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		partners       Partners
		erases, avoids bool // avoids: an edge that looks for a region
	}{
		{Partners{Unfilled: true, Silent: time.Hour}, false, true},
		{Partners{Unfilled: true, Unheard: true, Silent: time.Second}, false, true},
		{Partners{Unfilled: true, Unheard: true, Short: true, Silent: time.Hour}, false, false},
		{Partners{Unfilled: true, Unheard: true, Silent: time.Hour}, true, false},
	} {
		w := Copy{Partners: c.partners}.Wholeness()
		if erases := w.HoldsUp(time.Hour) == ""; erases != c.erases || c.partners.Fill() != c.avoids || !w.Lacks() {
			t.Errorf("%+v: erases %t, avoided %t, lacks %t", c.partners, erases, c.partners.Fill(), w.Lacks())
		}
	}
}

func TestCoreWaitsForTheRestOfABacklog(t *testing.T) {
	t.Parallel()
	h, edge := &labelSweeper{sweeper: &sweeper{stub: newStub(t, "core-1"), level: true}}, newPeer(t, "edge-1")
	ann := session.OpenSession{Labels: map[string]string{"user": "ann"}}
	edge.must("kiosk", ann)
	edge.must("a", ann)
	edge.must("other", session.OpenSession{})
	edge.must("kiosk", session.PatchLabels{Set: map[string]string{"user": "bob"}})
	edge.must("b", ann)
	h.do(space, session.ErasureSession, session.EraseLabel{Label: "user=ann"})
	core := &peer{t: t, disk: h.disk, rep: h.rep, wall: h.wall}
	var reported uint64
	s := Sweep{Host: h, Node: "core-1", Erases: true, Backlogs: Backlogs{Patience: time.Hour,
		Wall: func() time.Time { return time.Unix(1<<33, 0) }, Since: func(string) uint64 { return reported }}}
	for _, step := range []struct {
		what     string
		after    time.Duration
		arrived  int
		reported uint64
		erased   string
	}{
		{"the upload begins", 0, 2, 0, ""},
		{"it goes on", time.Minute, 3, 0, ""},
		{"it stalls", time.Minute, 3, 1, ""},
		{"it ends", time.Minute, 5, 0, ""},
		{"the first round", time.Minute, 5, 0, "a"},
		{"another backlog", time.Minute, 5, 1, "a"},
		{"the longest wait", time.Hour, 5, 1, "ab"},
	} {
		core.ingest(edge.frame(edge.feed(), 1, step.arrived))
		h.ran, reported = h.ran+step.after, step.reported
		s.Do()
		for _, id := range []string{"kiosk", "a", "b"} {
			h.update(func(tx session.Tx) error {
				_, erased, _, err := session.ErasedAt(tx, space, id)
				if erased != strings.Contains(step.erased, id) {
					t.Errorf("%s: %s is erased: %v", step.what, id, erased)
				}
				return err
			})
		}
	}
}
