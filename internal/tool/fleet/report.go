package main

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"time"
)

// result is what was measured during a step.
type result struct {
	name      string
	disturbed time.Time     // when the step's fault began
	took      time.Duration // with its preparation and its checks
	ready     time.Duration // of the slowest core node, from its start; zero if none was started
	inSync    time.Duration // from disturbed; zero if that was not reached
	cores     usage         // the time of all three, and the peak of the largest
	office    usage
	own       usage
	traffic   traffic
	notes     []string
}

// measure runs a step. It keeps the figures of one that fails too.
func (s *stage) measure(ctx context.Context, step step) error {
	s.say("== %s", step.name)
	began := time.Now()
	r := &result{name: step.name, disturbed: began}
	s.results = append(s.results, r)
	err := step.run(ctx)
	if err == nil {
		err = s.wires.sample(ctx)
	}
	r.took = time.Since(began)
	r.traffic, r.office, r.own = s.wires.take(), s.office.meter.take(), s.own.take()
	for _, n := range s.cores {
		used := n.meter.take()
		r.cores.processor += used.processor
		r.cores.peak = max(r.cores.peak, used.peak)
	}
	if fresh := s.fresh.take(); len(fresh) > 0 {
		s.note("%d fresh messages arrived at another shop: median %d ms, slowest %d ms",
			len(fresh), fresh[len(fresh)/2].Milliseconds(), fresh[len(fresh)-1].Milliseconds())
	}
	if err != nil {
		s.note("FAILED: the step did not end")
	}
	return err
}

const legend = `ready: from the start of a core node until /readyz says so; the slowest of the step.
in sync: from the step's fault until all shops are attached, and the core and head office have caught up.
CPU of the core: all three nodes. RSS: the peak of the largest. light: this process, with the light shops.
up, down: TCP payload from and to all edges, head office included. between: among the core nodes.
`

// report returns the figures of all steps so far, as text.
func (s *stage) report() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%d shops with %d feeds each, %d writes a second at light shops, %d processors, %s in all\n\n",
		s.shops, s.feeds, s.rate, runtime.NumCPU(), seconds(time.Since(s.began)))
	const row = "%-15s %8s %8s %8s | %8s %8s %8s | %7s %7s %7s | %8s %8s %8s\n"
	fmt.Fprintf(&b, "%-42s | %-26s | %-23s | %s\n", "", "CPU", "RSS, MB", "traffic, MB")
	fmt.Fprintf(&b, row, "step", "took", "ready", "in sync", "core", "office", "light", "core", "office", "light", "up", "down", "between")
	for _, r := range s.results {
		fmt.Fprintf(&b, row, r.name, seconds(r.took), seconds(r.ready), seconds(r.inSync),
			seconds(r.cores.processor), seconds(r.office.processor), seconds(r.own.processor),
			megabytes(r.cores.peak), megabytes(r.office.peak), megabytes(r.own.peak),
			megabytes(r.traffic.up), megabytes(r.traffic.down), megabytes(r.traffic.between))
	}
	b.WriteString("\n" + legend)
	for _, r := range s.results {
		if len(r.notes) > 0 {
			fmt.Fprintf(&b, "\n%s\n  %s\n", r.name, strings.Join(r.notes, "\n  "))
		}
	}
	return b.String()
}

// seconds formats a time. Zero stands for one that was not measured.
func seconds(d time.Duration) string {
	if d == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

func megabytes(bytes int64) string { return fmt.Sprintf("%.1f", float64(bytes)/1e6) }
