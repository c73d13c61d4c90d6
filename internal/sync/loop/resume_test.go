package loop

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// guestMachine is a virtual machine with a store and a watch.
type guestMachine struct {
	*stub
	watch            ResumeWatch
	uptime, hardware time.Duration
	readTime         time.Duration
	broken           bool // the hardware clock
	reads, epochs    int
}

func newGuestMachine(t *testing.T, phase time.Duration) *guestMachine {
	g := &guestMachine{stub: newStub(t, "edge-1"), hardware: 1000*time.Hour + phase}
	g.watch.Poll(g)
	return g
}

func (g *guestMachine) run(d time.Duration) { g.uptime, g.hardware = g.uptime+d, g.hardware+d }

func (g *guestMachine) Uptime() time.Duration { return g.uptime }

func (g *guestMachine) Hardware() (int64, bool) {
	g.reads++
	g.run(g.readTime)
	return int64(g.hardware / time.Second), !g.broken
}

// commit runs the watch in a transaction that ends with the given error.
func (g *guestMachine) commit(outcome error) (change OriginChange) {
	id := Identity{Node: "edge-1", Cluster: "main", Epoch: func() (string, error) {
		g.epochs++
		return fmt.Sprintf("resume%02d", g.epochs), nil
	}}
	err := g.disk.Update(func(tx session.Tx) (err error) {
		change, err = g.watch.Renew(g, tx, g.rep, id)
		return errors.Join(err, outcome)
	})
	if !errors.Is(err, outcome) {
		g.t.Fatal(err)
	}
	return change
}

func TestResumeWatch(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		happen func(g *guestMachine)
		want   int // new origins
	}{
		"the shortest resume":       {func(g *guestMachine) { g.hardware += ResumeGap }, 1},
		"a poll sees it first":      {func(g *guestMachine) { g.hardware += time.Hour; g.watch.Poll(g) }, 1},
		"a long time passes":        {func(g *guestMachine) { g.run(time.Hour) }, 0},
		"the kernel sets the clock": {func(g *guestMachine) { g.hardware += time.Second / 2 }, 0},
		"the clock stands still":    {func(g *guestMachine) { g.uptime += time.Hour }, 0},
		"readings are interrupted":  {func(g *guestMachine) { g.readTime = time.Minute }, 0},
		"a resume after an interrupted reading": {func(g *guestMachine) {
			g.readTime = time.Second
			g.watch.Poll(g)
			g.readTime, g.hardware = 0, g.hardware+time.Hour
		}, 1},
		"a resume while the clock fails": {func(g *guestMachine) {
			g.broken, g.hardware = true, g.hardware+time.Hour
			g.watch.Poll(g)
			g.broken = false
		}, 1},
		"drift": {func(g *guestMachine) {
			for range 1000 {
				g.run(ResumePoll)
				g.hardware += ResumePoll / 100
				g.watch.Poll(g)
			}
		}, 0},
	} {
		for phase := time.Duration(0); phase < time.Second; phase += 111 * time.Millisecond {
			g := newGuestMachine(t, phase)
			g.run(time.Second / 3)
			c.happen(g)
			if first, second := g.commit(nil), g.commit(nil); g.epochs != c.want || first != second {
				t.Errorf("%s, phase %v: %d new origins, want %d; the changes are %v and %v", name, phase, g.epochs, c.want, first, second)
			}
		}
	}
}

func TestResumeOutlastsAFailedWrite(t *testing.T) {
	t.Parallel()
	g := newGuestMachine(t, 0)
	old := g.rep.Origin()
	g.hardware += time.Hour
	g.commit(errors.New("refused"))
	if change := g.commit(nil); change.From != old || change.To == old || change.To != g.rep.Origin() {
		t.Errorf("the change is %v and the replica writes as %s, want a change from %s", change, g.rep.Origin(), old)
	}
}

func TestSlowHardwareClockCostsLittle(t *testing.T) {
	t.Parallel()
	g := newGuestMachine(t, 0)
	g.readTime = time.Millisecond
	for g.uptime < 10*time.Second {
		g.run(100 * time.Microsecond)
		g.watch.Poll(g)
	}
	if g.reads < 95 || g.reads > 105 {
		t.Errorf("%d readings of 1 ms in 10 s, want about 100", g.reads)
	}
}

// The machine takes growth of any own feed but the present one for ops that the core has.
func TestMachineLearnsOfAnOriginBetweenItsFeeds(t *testing.T) {
	t.Parallel()
	g := newGuestMachine(t, 0)
	u := g.uplink(Config{})
	g.write(space, "before")
	g.hardware += time.Hour
	change := g.commit(nil)
	g.write(space, "after")
	u.Wake()
	var got []string
	for _, in := range g.inputs {
		switch in := in.(type) {
		case protocol.Persisted:
			got = append(got, string(in.Origin))
		case protocol.NewOrigin:
			got = append(got, "new origin")
		}
	}
	if want := []string{string(change.From), "new origin", string(change.To)}; !slices.Equal(got, want) {
		t.Errorf("the machine heard of %q, want %q", got, want)
	}
}
