package clock

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	maxEdgeClocks = 16384            // nodes whose clocks are remembered
	edgeClockAge  = 10 * time.Minute // after which a report is forgotten
)

// edgeClock is what a node told of its clock.
type edgeClock struct {
	protocol.ClockAsk
	at time.Time
}

// noteEdgeClock remembers how a node's clock is, and raises an alarm for it.
func (c *Clock) noteEdgeClock(ask protocol.ClockAsk, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.edges[ask.Node]; !ok && len(c.edges) >= maxEdgeClocks {
		return
	}
	c.edges[ask.Node] = edgeClock{ask, at}
}

// edgeClockStatus lists the clocks of the nodes that asked lately, and puts the
// alarm for them in force or out of it.
func (c *Clock) edgeClockStatus() []service.EdgeClock {
	now := c.Wall()
	c.mu.Lock()
	maps.DeleteFunc(c.edges, func(_ string, e edgeClock) bool { return now.Sub(e.at).Abs() > edgeClockAge })
	var list []service.EdgeClock
	for name, e := range c.edges {
		st := service.EdgeClock{Node: name, State: e.State.String(), Alarm: e.Alarm.String(),
			DriftPPM: e.Drift.PPM(), At: e.at.UTC()}
		if e.Known {
			st.OffsetMS, st.BoundMS = new(millis(e.Off)), new(millis(e.Bound))
		}
		list = append(list, st)
	}
	c.mu.Unlock()
	slices.SortFunc(list, func(a, b service.EdgeClock) int { return cmp.Compare(a.Node, b.Node) })
	var wrong []string
	for _, st := range list {
		if st.Alarm != "" {
			wrong = append(wrong, fmt.Sprintf("%s (%s)", st.Node, st.Alarm))
		}
	}
	if len(wrong) == 0 {
		c.opts.Modes.Clear("edge_clocks")
	} else {
		c.opts.Modes.Set("edge_clocks", fmt.Sprintf("%d nodes have a clock alarm: %s; their writes are taken all the same",
			len(wrong), strings.Join(wrong[:min(len(wrong), 5)], ", ")))
	}
	return list
}

// Status is the clock for people, and the clock's degraded modes.
func (c *Clock) Status() service.ClockStatus {
	r := c.source.Report()
	c.noteAlarm(&r)
	st := service.ClockStatus{
		Trust: r.Trust.String(), Now: r.Time.Time(), State: r.State.String(), Alarm: r.Alarm.String(),
		LimitMS: millis(time.Duration(c.opts.Limit)), DriftMeasured: r.Measured, LeapMixed: r.Mixed,
		HoldoverPPM: r.Growth.PPM(), Sources: []service.ClockSource{}, History: []service.ClockPast{},
		Edges: c.edgeClockStatus(),
	}
	if r.Measured {
		st.DriftPPM = r.Drift.PPM()
	}
	if r.Known {
		st.OffsetMS, st.BoundMS = new(millis(r.Offset)), new(millis(r.Bound))
	}
	if r.LastStep.Known {
		st.LastStep = &service.ClockStep{At: r.LastStep.At.Time(), ByMS: millis(r.LastStep.By)}
	}
	for _, s := range r.Sources {
		st.Sources = append(st.Sources, sourceStatus(s))
	}
	for _, p := range r.History {
		past := service.ClockPast{At: p.At.Time(), State: p.State.String()}
		if p.Known {
			past.OffsetMS, past.BoundMS = new(millis(p.Offset)), new(millis(p.Bound))
		}
		st.History = append(st.History, past)
	}
	return st
}

func sourceStatus(s clocksync.SourceReport) service.ClockSource {
	out := service.ClockSource{Name: s.Name, Verdict: s.Verdict.String(), Smeared: s.Smeared, Answers: s.Answers,
		Lost: s.Lost, LastError: s.Why, Stratum: int(s.Stratum)}
	if s.Answers > 0 {
		out.LowMS, out.HighMS, out.DelayMS = new(millis(s.Lo)), new(millis(s.Hi)), new(millis(s.Delay))
		out.AgeSeconds = new(s.Age.Round(100 * time.Millisecond).Seconds())
	}
	switch s.Leap {
	case clocksync.LeapInsert:
		out.Leap = "insert"
	case clocksync.LeapDelete:
		out.Leap = "delete"
	}
	return out
}

// millis is d in milliseconds, to the microsecond.
func millis(d time.Duration) float64 { return math.Round(float64(d)/1e3) / 1e3 }
