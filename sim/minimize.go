package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/sim/plan"
)

// This file reduces a failing plan to a small one that still fails.
//
// Source: Zeller and Hildebrandt, Simplifying and Isolating Failure-Inducing Input, IEEE TSE 2002 (delta debugging).
// Differs: chunks are only removed, never kept alone.

// minimizePlan removes faults, nodes, calls and time from a failing plan. It passes at most runs candidates to test, which
// reports whether the candidate still fails and whether the search is to stop. The last plan that failed is the smallest.
func minimizePlan(failed *plan.Plan, seed uint64, runs int, test func(*plan.Plan) (fails, stop bool)) {
	s := &shrinker{left: runs, test: test}
	p := *failed
	p.Calls, p.Workload = p.AllCalls(seed), nil
	if !s.try(&p) {
		return // the failure needs more than the workload's calls
	}
	for before := -1; s.left > 0 && before != s.best.Size(); {
		before = s.best.Size()
		s.shorten()
		s.removeFaults()
		s.removeNodes()
		s.removeCalls()
		s.simplify()
	}
}

type shrinker struct {
	best *plan.Plan
	left int // runs
	test func(*plan.Plan) (fails, stop bool)
}

// try tests a plan, and keeps it if it still fails.
func (s *shrinker) try(p *plan.Plan) bool {
	if s.left <= 0 || !keepsCore(p) {
		return false
	}
	s.left--
	fails, stop := s.test(p)
	if stop {
		s.left = 0
	}
	if fails {
		s.best = p
	}
	return fails
}

// keepsCore reports whether most core nodes of each region stay, or all leave and the region is removed. Otherwise nothing
// can be promised, and every failure would shrink to that.
func keepsCore(p *plan.Plan) bool {
	gone := map[string]bool{}
	for _, f := range p.Faults {
		for _, n := range f.Nodes {
			gone[n] = gone[n] || f.Kind == plan.Leave
		}
	}
	cores, left := map[string]int{}, map[string]int{}
	for _, n := range p.Nodes {
		if n.Core {
			cores[n.Region]++
			if gone[n.Name] {
				left[n.Region]++
			}
		}
	}
	return len(cores) > 0 && !slices.ContainsFunc(p.Nodes, func(n plan.NodePlan) bool {
		if n.Region != "" && slices.ContainsFunc(p.Place, func(q plan.Placement) bool { return q.Remove == n.Region }) {
			return left[n.Region] < cores[n.Region]
		}
		return n.Core && 2*left[n.Region] >= cores[n.Region]
	})
}

// shorten ends the safety phase earlier.
func (s *shrinker) shorten() {
	for _, part := range []time.Duration{8, 4, 2} {
		p := *s.best
		p.Length = p.Length * (part - 1) / part
		p.Calls = slices.DeleteFunc(slices.Clone(p.Calls), func(c plan.Call) bool { return c.At > p.Length })
		p.Faults = slices.DeleteFunc(slices.Clone(p.Faults), func(f plan.Fault) bool { return f.At > p.Length })
		if s.try(&p) {
			s.shorten()
			return
		}
	}
}

// removeChunks removes chunks from a list of the plan while the plan still fails. The chunks begin at half of the list, and
// end at one item. count returns the length of the list, and drop removes a chunk.
func (s *shrinker) removeChunks(count func() int, drop func(p *plan.Plan, from, to int)) {
	for size := max(count()/2, 1); ; size /= 2 {
		for from := 0; from < count(); {
			p := *s.best
			drop(&p, from, min(from+size, count()))
			if !s.try(&p) {
				from += size
			}
		}
		if size <= 1 || s.left <= 0 {
			return
		}
	}
}

func (s *shrinker) removeFaults() {
	s.removeChunks(func() int { return len(s.best.Faults) }, func(p *plan.Plan, from, to int) {
		p.Faults = slices.Delete(slices.Clone(p.Faults), from, to)
	})
}

func (s *shrinker) removeCalls() {
	s.removeChunks(func() int { return len(s.best.Calls) }, func(p *plan.Plan, from, to int) {
		p.Calls = slices.Delete(slices.Clone(p.Calls), from, to)
	})
}

// removeNodes removes nodes with everything that names them.
func (s *shrinker) removeNodes() {
	s.removeChunks(func() int { return len(s.best.Nodes) }, func(p *plan.Plan, from, to int) {
		gone := map[string]bool{}
		for _, n := range p.Nodes[from:to] {
			gone[n.Name] = true
		}
		p.Nodes = slices.Delete(slices.Clone(p.Nodes), from, to)
		p.Calls = slices.DeleteFunc(slices.Clone(p.Calls), func(c plan.Call) bool { return gone[c.Node] })
		for i := range p.Calls {
			p.Calls[i].Retries = slices.DeleteFunc(slices.Clone(p.Calls[i].Retries), func(r plan.Retry) bool { return gone[r.Node] })
		}
		var kept []plan.Fault
		for _, f := range p.Faults {
			named := len(f.Nodes)
			f.Nodes = remainingNames(f.Nodes, gone)
			peers := len(f.Peers)
			f.Peers = remainingNames(f.Peers, gone)
			if (named == 0 || len(f.Nodes) > 0) && (peers == 0 || len(f.Peers) > 0) {
				kept = append(kept, f)
			}
		}
		p.Faults = kept
		p.Links = slices.DeleteFunc(slices.Clone(p.Links), func(l plan.LinkPlan) bool {
			return slices.ContainsFunc(slices.Concat(l.Nodes, l.Peers), func(n string) bool { return gone[n] })
		})
		p.Expect.Counts = slices.DeleteFunc(slices.Clone(p.Expect.Counts), func(c plan.Count) bool {
			return slices.ContainsFunc(c.Nodes, func(n string) bool { return gone[n] })
		})
		if p.Workload != nil && slices.ContainsFunc(p.Workload.Nodes, func(n string) bool { return gone[n] }) {
			l := *p.Workload
			l.Nodes = remainingNames(l.Nodes, gone)
			p.Workload = &l
		}
	})
}

func remainingNames(names []string, gone map[string]bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(n string) bool { return gone[n] })
}

// simplify tries the plan with a plain network, without corrections and labels, and with plain calls.
func (s *shrinker) simplify() {
	plain := plan.Quality{Delay: cmp.Or(s.best.Net.Delay.Round(time.Millisecond), time.Millisecond)}
	if s.best.Net != plain {
		p := *s.best
		p.Net = plain
		s.try(&p)
	}
	if s.best.Corrections > 0 {
		p := *s.best
		p.Corrections = 0
		s.try(&p)
	}
	if s.best.Labels > 0 {
		p := *s.best
		p.Labels = 0
		s.try(&p)
	}
	for i := range s.best.Calls {
		if c := s.best.Calls[i]; len(c.Retries) > 0 || c.Batch > 1 || c.Core {
			p := *s.best
			p.Calls = slices.Clone(p.Calls)
			p.Calls[i].Retries, p.Calls[i].Batch, p.Calls[i].Core = nil, 0, false
			s.try(&p)
		}
	}
}
