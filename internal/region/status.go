package region

import (
	"errors"
	"fmt"
	"strings"
)

// Status is what a core node shows of one region.
type Status struct {
	Name      string  `json:"region"`
	Own       bool    `json:"own" doc:"it is the region of this node"`
	Nodes     int     `json:"nodes" doc:"its core nodes"`
	Spaces    int     `json:"spaces" doc:"that it stores"`
	Leaving   int     `json:"leaving" doc:"spaces that have moved, and that it has yet to delete"`
	Placement int     `json:"placement" doc:"number of the newest placement that it is known to have"`
	Away      bool    `json:"away" doc:"no node of it has answered as ready for 5 s"`
	Silent    float64 `json:"silent_seconds" doc:"since it was last heard, or since this node started"`
	Behind    Lag     `json:"behind" doc:"what it lacks of the ops in this node's region"`
	Ahead     Lag     `json:"ahead" doc:"what this node's region lacks of its ops: the loss if it never comes back"`
}

// Lag is what one region lacks of another one.
type Lag struct {
	Ops     uint64  `json:"ops"`
	Seconds float64 `json:"seconds" doc:"age of the oldest of these ops"`
	Current bool    `json:"current" doc:"false: ops is the last count, and seconds includes all the time since"`
	Unknown bool    `json:"unknown,omitempty" doc:"nothing was counted since a node started; the lag may be older than seconds"`
}

// ElsewhereError says that a space is served by other regions.
type ElsewhereError struct {
	Space, Here string
	Regions     []Address
}

// Address says where clients reach a region.
type Address struct {
	Region string   `json:"region"`
	URLs   []string `json:"urls" doc:"of the API of its core nodes"`
}

// ErrElsewhere is what an [ElsewhereError] wraps.
var ErrElsewhere = errors.New("the space is placed in other regions")

func (e *ElsewhereError) Unwrap() error { return ErrElsewhere }

func (e *ElsewhereError) Error() string {
	where := make([]string, len(e.Regions))
	for i, a := range e.Regions {
		where[i] = strings.Join(append([]string{a.Region}, a.URLs...), " ")
	}
	return fmt.Sprintf("space %q is not served in region %s; go to %s", e.Space, e.Here, strings.Join(where, ", or "))
}

// Describe says for people where a rule places its spaces.
func (m *Map) Describe(r *Rule) string {
	text := "in " + strings.Join(r.Regions, ",")
	if r.Pinned {
		text = "pinned to " + strings.Join(r.Regions, ",")
	}
	if !m.Has(r.Regions[0]) {
		text += ", which was removed"
	}
	if len(r.Joining) > 0 {
		text += ", and being copied to " + strings.Join(r.Joining, ",") + " until cluster place is run to its end"
	}
	if len(r.Contested) > 0 {
		text += "; a concurrent pin keeps the copies of " + strings.Join(r.Contested, ",") + " there until cluster place is run with --unpin"
	}
	return text
}
