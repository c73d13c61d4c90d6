package mistakes

import (
	"context"
	"fmt"
)

// Hunt says how to look for the plans that catch a mistake.
type Hunt struct {
	First, Last uint64 // seeds to try, in this order
	More        int    // further plans to find after the first
	MoreWithin  uint64 // as many seeds behind the first one as this

	passes map[PlanName]bool // whether each plan passes without a mistake
}

// Catch is how a mistake is caught.
type Catch struct {
	Mistake string
	Needed  uint64     // seeds that had to be tried when the first plan was found; 0: none caught it
	Plans   []PlanName // that catch it
	Check   string     // that caught it first
	Text    string     // what it said
	Ignored int        // plans that failed, but fail without the mistake too
}

// Again makes a mistake in the kept plans that are written down to catch it. It returns c with those plans that still do,
// which may be none.
func (h *Hunt) Again(ctx context.Context, r *Runner, c Catch) (Catch, error) {
	var plans []PlanName
	for _, name := range c.Plans {
		found, err := r.RunKept(ctx, c.Mistake, name)
		if err != nil {
			return c, err
		}
		good, err := h.good(ctx, r, name, name.File(r.root), found.Seed)
		if err != nil {
			return c, err
		}
		if !good || !found.Caught() {
			continue
		}
		if len(plans) == 0 {
			c.Check, c.Text = found.Check, found.Text
		}
		plans = append(plans, name)
	}
	c.Plans = plans
	return c, nil
}

// For draws plans until one catches a mistake. A plan that also fails without the mistake counts for nothing.
// [KeepPlans] keeps what was found.
func (h *Hunt) For(ctx context.Context, r *Runner, mistake string) (Catch, error) {
	c := Catch{Mistake: mistake}
	for next, last := h.First, h.Last; next <= last && len(c.Plans) <= h.More; {
		list, err := r.RunSeeds(ctx, mistake, next, last)
		if err != nil {
			return c, err
		}
		found := list[len(list)-1]
		next = found.Seed + 1
		if !found.Caught() {
			break
		}
		name, file, err := writePlan(r.dir, PlanOf(mistake, found.Seed), found.Seed)
		if err != nil {
			return c, err
		}
		good, err := h.good(ctx, r, name, file, found.Seed)
		if err != nil {
			return c, err
		}
		if !good {
			c.Ignored++
			continue
		}
		if len(c.Plans) == 0 {
			c.Needed, c.Check, c.Text = found.Seed-h.First+1, found.Check, found.Text
			last = min(last, found.Seed+h.MoreWithin)
		}
		c.Plans = append(c.Plans, name)
	}
	return c, nil
}

// good reports whether the plan in a file passes without a mistake.
func (h *Hunt) good(ctx context.Context, r *Runner, name PlanName, file string, seed uint64) (bool, error) {
	if passes, known := h.passes[name]; known {
		return passes, nil
	}
	found, err := r.RunScenario(ctx, None, file, seed)
	if err != nil {
		return false, fmt.Errorf("without a mistake: %w", err)
	}
	if h.passes == nil {
		h.passes = map[PlanName]bool{}
	}
	h.passes[name] = !found.Caught()
	return !found.Caught(), nil
}
