package generate

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// Shape is the size of the cluster and of the run that [Draw] makes. Draw takes Cores, Edges and Length from the seed if
// they are zero.
type Shape struct {
	Cores, Edges int
	Length       time.Duration // of the phase with faults, at most; some kinds of plans add to it
	Regions      int           // at most; less than 2: one
	Backlog      bool          // an edge gets a backlog that reaches the real limits of sync; not with regions
}

// Large returns the largest size that a seed can draw.
func Large() Shape { return Shape{Cores: 3, Edges: 5, Length: 2 * time.Minute} }

// Flags returns the flags of causeway sim explore that ask for the shape, each with a space before it.
func (s Shape) Flags() string {
	var flags strings.Builder
	if s.Cores > 0 {
		fmt.Fprint(&flags, " --cores ", s.Cores)
	}
	if s.Edges > 0 {
		fmt.Fprint(&flags, " --edges ", s.Edges)
	}
	if s.Regions > 1 {
		fmt.Fprint(&flags, " --regions ", s.Regions)
	}
	if s.Length > 0 {
		fmt.Fprint(&flags, " --length ", s.Length)
	}
	if s.Backlog {
		flags.WriteString(" --backlog")
	}
	return flags.String()
}

// complete fills in the sizes that the caller has left open.
func (s Shape) complete(seed uint64) Shape {
	size := drawSize(seed)
	switch {
	case s.Regions > 1: // an edge fails over after 30 s, and returns after a minute
		size = Shape{Cores: 3, Edges: 5, Length: 3 * time.Minute}
	case s.Backlog: // the backlog is the expensive part, and needs a minute
		size = Shape{Cores: 3, Edges: 3, Length: time.Minute}
	}
	s.Cores = cmp.Or(s.Cores, size.Cores)
	s.Edges = cmp.Or(s.Edges, size.Edges)
	s.Length = cmp.Or(s.Length, size.Length)
	return s
}

// drawSize makes nine plans in ten small. Most faults show with two edges within 20 s, at a fraction of the cost. The other
// plans are for what needs more nodes or long timeouts.
func drawSize(seed uint64) Shape {
	switch n := plan.Rand(seed, "plan", "size").IntN(20); {
	case n < 5:
		return Shape{Cores: 1, Edges: 2, Length: 20 * time.Second}
	case n < 7:
		return Shape{Cores: 1, Edges: 3, Length: 30 * time.Second}
	case n < 15:
		return Shape{Cores: 3, Edges: 2, Length: 20 * time.Second}
	case n < 18:
		return Shape{Cores: 3, Edges: 3, Length: 30 * time.Second}
	case n < 19:
		return Shape{Cores: 3, Edges: 3, Length: time.Minute}
	}
	return Large()
}
