package generate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// displaces reports whether a fault can take an edit out of a text and leave the text's version as it is. A client's next edit
// on that version may then split a word, so plans with such faults have no typists.
func displaces(f *plan.Fault) bool { return f.Kind == plan.BitFlip }

// texts draws people who edit texts beside everything else, in one seed of four.
func (d *generator) texts() {
	l := d.plan.Workload
	if l == nil || !d.oneIn(4) || d.displaced() {
		return
	}
	space := "default"
	if len(l.Spaces) > 0 {
		space = l.Spaces[0]
	}
	sites := plan.ClientNodes(&d.plan, l, space)
	if len(sites) == 0 {
		return
	}
	typists, every := 2+d.rng.IntN(3), d.between(200*time.Millisecond, 5*time.Second)
	for i := range typists {
		site := sites[i%len(sites)]
		for at := plan.RandomPause(every, d.rng); at < d.plan.Length; at += plan.RandomPause(every, d.rng) {
			if d.oneIn(20) {
				site = sites[d.rng.IntN(len(sites))]
			}
			c := plan.Call{At: at, Client: fmt.Sprintf("typist%d", i), Node: site, Space: space, Session: "s0", Kind: plan.CallText,
				Target: d.rng.IntN(plan.TextCount), Keyed: true}
			if d.oneIn(3) {
				c.Retries = plan.RandomRetries(sites, d.rng)
			}
			d.plan.Calls = append(d.plan.Calls, c)
		}
	}
	slices.SortStableFunc(d.plan.Calls, func(a, b plan.Call) int { return cmp.Compare(a.At, b.At) })
}

func (d *generator) displaced() bool {
	return slices.ContainsFunc(d.plan.Faults, func(f plan.Fault) bool { return displaces(&f) })
}

// dropTypists removes the text edits if the focus has added a fault that displaces them.
func (d *generator) dropTypists() {
	if d.displaced() {
		d.plan.Calls = slices.DeleteFunc(d.plan.Calls, func(c plan.Call) bool { return c.Kind == plan.CallText })
	}
}

// slowTypists drops text edits so that the remaining ones are at least the given time apart.
func (d *generator) slowTypists(least time.Duration) {
	next := time.Duration(0)
	d.plan.Calls = slices.DeleteFunc(d.plan.Calls, func(c plan.Call) bool {
		if c.Kind != plan.CallText {
			return false
		}
		early := c.At < next
		if !early {
			next = c.At + least
		}
		return early
	})
}
