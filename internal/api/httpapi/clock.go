package httpapi

import (
	"fmt"
	"strings"

	"github.com/causeway-sync/causeway/internal/service"
)

func writeClockMetrics(b *strings.Builder, c *service.ClockStatus) {
	head(b, "causeway_clock_state", "gauge", "State of the clock; 1 for the one in force.")
	for _, s := range []string{"synced", "holdover", "unsynced", "stepped"} {
		fmt.Fprintf(b, "causeway_clock_state{state=%q} %d\n", s, oneIf(s == c.State))
	}
	gauge(b, "causeway_clock_alarm", "Whether the clock alarm is raised.", oneIf(c.Alarm != ""))
	seconds := func(name, help string, ms *float64) {
		if ms != nil {
			head(b, name, "gauge", help)
			fmt.Fprintf(b, "%s %g\n", name, *ms/1e3)
		}
	}
	seconds("causeway_clock_offset_seconds", "Corrected time minus the system clock.", c.OffsetMS)
	seconds("causeway_clock_bound_seconds", "How far the corrected time may be off.", c.BoundMS)
	head(b, "causeway_clock_drift_ppm", "gauge", "By how much the machine's clock is fast.")
	fmt.Fprintf(b, "causeway_clock_drift_ppm %g\n", c.DriftPPM)
	head(b, "causeway_clock_source", "gauge", "Time sources and the verdict on them; 1 for the one in force.")
	for _, s := range c.Sources {
		fmt.Fprintf(b, "causeway_clock_source{source=%q,verdict=%q} 1\n", s.Name, s.Verdict)
	}
	head(b, "causeway_edge_clock_offset_seconds", "gauge",
		"True time minus the system clock of nodes that asked this one.")
	for _, e := range c.Edges {
		if e.OffsetMS != nil {
			fmt.Fprintf(b, "causeway_edge_clock_offset_seconds{node=%q} %g\n", e.Node, *e.OffsetMS/1e3)
		}
	}
}

func oneIf(v bool) int {
	if v {
		return 1
	}
	return 0
}
