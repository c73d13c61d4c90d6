package main

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/plan"
)

const maxSites = 40 // printed for one run

// printSites prints what the faults have cost each site.
func printSites(w io.Writer, r *sim.Result) error {
	if r.Impact == nil {
		return nil
	}
	head, rows := r.Impact.Table()
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, strings.ToUpper(strings.Join(head, "\t")))
	for _, row := range rows[:min(len(rows), maxSites)] {
		fmt.Fprintln(table, strings.Join(row, "\t"))
	}
	if len(rows) > maxSites {
		fmt.Fprintf(table, "… and %d more sites, which --json lists\n", len(rows)-maxSites)
	}
	if summary := r.Impact.Summary(); summary != "" {
		fmt.Fprintln(table, summary)
	}
	fmt.Fprintln(table)
	return table.Flush()
}

// Real times of a simulation.
const (
	simFirstProgress = 3 * time.Second
	simProgressEvery = 10 * time.Second
	simLongRun       = 2 * time.Minute // gets advice
)

// simProgress tells how far a long run is.
type simProgress struct {
	out     io.Writer
	plan    *plan.Plan
	length  time.Duration // to be simulated
	next    time.Duration // real time of the next line
	advised bool
}

// show is called often, with the simulated and the real time since the run began.
func (p *simProgress) show(simulated, spent time.Duration) {
	if spent < max(p.next, simFirstProgress) || simulated == 0 {
		return
	}
	p.next = spent + simProgressEvery
	if simulated >= p.length {
		fmt.Fprintln(p.out, "the faults are over; waiting for all nodes to agree")
		return
	}
	done := float64(simulated) / float64(p.length)
	left := time.Duration(min(float64(spent)*(1-done)/done, float64(1000*time.Hour)))
	fmt.Fprintf(p.out, "simulated %v of %v (%.0f%%), about %v left\n", simulated.Round(time.Second), p.length, 100*done, left.Round(time.Second))
	if left < simLongRun || p.advised {
		return
	}
	p.advised = true
	fmt.Fprintln(p.out, "to shorten the run:")
	if p.plan.Timing.Sweep == 0 {
		fmt.Fprintln(p.out, "  set timing: {sweep: 1m}, so that idle nodes do less housekeeping")
	}
	fmt.Fprintln(p.out, "  use fewer edges, fewer calls, a space for each edge, or a shorter length")
	if p.plan.Timing.Heartbeat <= plan.MinHeartbeat {
		fmt.Fprintln(p.out, "  for weeks, set timing: {heartbeat: 15m, sweep: 1h}, which checks the guarantees but predicts no times")
	}
}
