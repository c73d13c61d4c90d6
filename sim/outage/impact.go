package outage

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/causeway-sync/causeway/internal/sync/sweep"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/plan"
)

// Impact is what the faults of a run have cost.
type Impact struct {
	Sites      []Site     // the edges, in the order of the plan
	Recoveries []Recovery // ascending by From
	// Stretched names the key of the scenario that slows the nodes' timers down, if any. Traffic and catch-up times
	// are then no predictions.
	Stretched string

	length   time.Duration // of the plan as it ran
	cutShort []Recovery    // of the edges that a fault has cut off for good while they were catching up
}

// Site is what one edge went through.
type Site struct {
	Name           string
	Offline        time.Duration // in all
	Backlog        int           // the most ops in its outbox
	Sent, Received uint64        // bytes in the whole run
	CatchUp        *CatchUp      // the longest; nil if it took part in none
}

// CatchUp is the time from the end of a fault until the data has arrived.
type CatchUp struct {
	Took       time.Duration
	Unfinished bool // another fault or the end of the run came first, so Took is a lower bound
}

// Recovery is the catch-up of all nodes after the faults that end at one moment.
type Recovery struct {
	CatchUp
	From    time.Duration
	Slowest string // a node

	afterCalls bool // From is the end of the plan's length, at which no fault ends
}

// occasion says what the nodes caught up after.
func (r Recovery) occasion() string {
	if r.afterCalls {
		return fmt.Sprintf("after the calls ended at %v", r.From)
	}
	return fmt.Sprintf("after the fault that ended at %v", r.From)
}

func (c CatchUp) String() string {
	text := c.Took.Round(100 * time.Millisecond).String()
	if c.Unfinished {
		return "over " + text
	}
	return text
}

// stretchedBy returns [Impact.Stretched]. Sweeps play no part when a plain edge reconnects. They do drive guests,
// neighbours, regions, and the recovery from damaged storage.
func stretchedBy(p *plan.Plan) string {
	if p.Timing.Heartbeat > plan.MinHeartbeat {
		return "timing.heartbeat"
	}
	plain := []plan.FaultKind{plan.Partition, plan.Degrade, plan.Clog, plan.Flap, plan.Crash, plan.Stop, plan.Pause}
	needsSweeps := len(p.Regions()) > 1 ||
		slices.ContainsFunc(p.Nodes, func(n plan.NodePlan) bool { return n.Guests > 0 || n.Site != "" }) ||
		slices.ContainsFunc(p.Faults, func(f plan.Fault) bool { return !slices.Contains(plain, f.Kind) })
	if needsSweeps && p.Timing.Sweep > sweep.SweepEvery {
		return "timing.sweep"
	}
	return ""
}

// Missed is [plan.Expect.Missed], with Within counted from the end of each fault. If no fault has ended, or x is nil,
// Within counts from the end of the plan's length.
func Missed(x *Impact, e plan.Expect, h *check.History, facts map[string]int, at time.Duration) []check.Violation {
	if x == nil || e.Within == 0 {
		return e.Missed(h, facts, at)
	}
	within := e.Within
	var late []check.Violation
	for _, r := range x.Recoveries {
		if r.Took > within {
			late = append(late, check.Violation{Check: plan.Expectation, Node: r.Slowest, At: r.From + r.Took,
				Text: fmt.Sprintf("catching up took %v %s, want at most %v", r.CatchUp, r.occasion(), within)})
		}
	}
	for _, r := range x.cutShort {
		if r.Took <= within { // else it is reported above
			late = append(late, check.Violation{Check: plan.Expectation, Node: r.Slowest, At: r.From + r.Took,
				Text: fmt.Sprintf("within: %v cannot be confirmed, because a fault that never ends cut the site off while it was catching up %s",
					within, r.occasion())})
		}
	}
	if x.Stretched != "" && (len(late) > 0 || len(x.Recoveries) == 0 && h.Settled > h.Healed+within) {
		late = []check.Violation{{Check: plan.Expectation, At: at,
			Text: fmt.Sprintf("within: %v cannot be confirmed, because %s slows the nodes down; remove one of the two", within, x.Stretched)}}
	}
	if h.Settled != 0 && len(x.Recoveries)+len(late) > 0 {
		e.Within = 0
	}
	return append(late, e.Missed(h, facts, at)...)
}

// none stands for a figure that was not measured, or is no prediction.
const none = "-"

// After says how long the nodes took to catch up after a fault of p. It has no figure for an accelerated live run.
func After(x *Impact, p *plan.Plan, f *plan.Fault) string {
	if x == nil || x.Stretched != "" || x.length != p.Length {
		return none
	}
	end, ends := endOf(p, f)
	i := slices.IndexFunc(x.Recoveries, func(r Recovery) bool { return r.From == end })
	if !ends || i < 0 {
		return none
	}
	return x.Recoveries[i].String()
}

// Summary names the slowest catch-up, or says why there is no such figure. It is empty if no fault has ended.
func (x *Impact) Summary() string {
	switch {
	case x.Stretched != "":
		return "traffic and catch-up times are not predicted, because " + x.Stretched + " slows the nodes down"
	case len(x.Recoveries) == 0:
		return ""
	}
	r := slices.MaxFunc(x.Recoveries, func(a, b Recovery) int { return cmp.Compare(a.Took, b.Took) })
	return fmt.Sprintf("the slowest catch-up took %v (%s, %s)", r.CatchUp, r.Slowest, r.occasion())
}

// Table returns the names of the columns, and a row for each site. The sites that were offline longest come first.
func (x *Impact) Table() (head []string, rows [][]string) {
	sites := slices.Clone(x.Sites)
	slices.SortStableFunc(sites, func(a, b Site) int { return cmp.Compare(b.Offline.Round(time.Minute), a.Offline.Round(time.Minute)) })
	for _, s := range sites {
		sent, received, catchUp := none, none, none
		if x.Stretched == "" {
			sent, received = humanize.Bytes(s.Sent), humanize.Bytes(s.Received)
			if s.CatchUp != nil {
				catchUp = s.CatchUp.String()
			}
		}
		rows = append(rows, []string{s.Name, s.Offline.Round(time.Second).String(), strconv.Itoa(s.Backlog), sent, received, catchUp})
	}
	return []string{"site", "offline", "largest backlog", "sent", "received", "catch-up"}, rows
}

// MarshalJSON lists the sites, without the figures that are no predictions.
func (x *Impact) MarshalJSON() ([]byte, error) {
	list := []map[string]any{}
	for _, s := range x.Sites {
		site := map[string]any{"name": s.Name, "offline_s": s.Offline.Seconds(), "largest_backlog": s.Backlog}
		if x.Stretched == "" {
			site["sent_bytes"], site["received_bytes"] = s.Sent, s.Received
			if s.CatchUp != nil {
				site["catch_up_s"], site["caught_up"] = s.CatchUp.Took.Seconds(), !s.CatchUp.Unfinished
			}
		}
		list = append(list, site)
	}
	return json.Marshal(list)
}
