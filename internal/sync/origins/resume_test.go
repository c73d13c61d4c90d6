package origins_test

import (
	"errors"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/sync/origins"
	"github.com/causeway-sync/causeway/internal/testing/syncfixture"
)

func TestResumeWatch(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		happen func(g *syncfixture.GuestMachine)
		want   int // new origins
	}{
		"the shortest resume":       {func(g *syncfixture.GuestMachine) { g.HardwareTime += origins.ResumeGap }, 1},
		"a poll sees it first":      {func(g *syncfixture.GuestMachine) { g.HardwareTime += time.Hour; g.Watch.Poll(g) }, 1},
		"a long time passes":        {func(g *syncfixture.GuestMachine) { g.Run(time.Hour) }, 0},
		"the kernel sets the clock": {func(g *syncfixture.GuestMachine) { g.HardwareTime += time.Second / 2 }, 0},
		"the clock stands still":    {func(g *syncfixture.GuestMachine) { g.SinceBoot += time.Hour }, 0},
		"readings are interrupted":  {func(g *syncfixture.GuestMachine) { g.ReadTime = time.Minute }, 0},
		"a resume after an interrupted reading": {func(g *syncfixture.GuestMachine) {
			g.ReadTime = time.Second
			g.Watch.Poll(g)
			g.ReadTime, g.HardwareTime = 0, g.HardwareTime+time.Hour
		}, 1},
		"a resume while the clock fails": {func(g *syncfixture.GuestMachine) {
			g.Broken, g.HardwareTime = true, g.HardwareTime+time.Hour
			g.Watch.Poll(g)
			g.Broken = false
		}, 1},
		"drift": {func(g *syncfixture.GuestMachine) {
			for range 1000 {
				g.Run(origins.ResumePoll)
				g.HardwareTime += origins.ResumePoll / 100
				g.Watch.Poll(g)
			}
		}, 0},
	} {
		for phase := time.Duration(0); phase < time.Second; phase += 111 * time.Millisecond {
			g := syncfixture.NewGuestMachine(t, phase)
			g.Run(time.Second / 3)
			c.happen(g)
			if first, second := g.Commit(nil), g.Commit(nil); g.Epochs != c.want || first != second {
				t.Errorf("%s, phase %v: %d new origins, want %d; the changes are %v and %v", name, phase, g.Epochs, c.want, first, second)
			}
		}
	}
}

func TestResumeOutlastsAFailedWrite(t *testing.T) {
	t.Parallel()
	g := syncfixture.NewGuestMachine(t, 0)
	old := g.Rep.Origin()
	g.HardwareTime += time.Hour
	g.Commit(errors.New("refused"))
	if change := g.Commit(nil); change.From != old || change.To == old || change.To != g.Rep.Origin() {
		t.Errorf("the change is %v and the replica writes as %s, want a change from %s", change, g.Rep.Origin(), old)
	}
}

func TestSlowHardwareClockCostsLittle(t *testing.T) {
	t.Parallel()
	g := syncfixture.NewGuestMachine(t, 0)
	g.ReadTime = time.Millisecond
	for g.SinceBoot < 10*time.Second {
		g.Run(100 * time.Microsecond)
		g.Watch.Poll(g)
	}
	if g.Reads < 95 || g.Reads > 105 {
		t.Errorf("%d readings of 1 ms in 10 s, want about 100", g.Reads)
	}
}
