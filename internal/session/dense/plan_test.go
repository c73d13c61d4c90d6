package dense

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/causeway-sync/causeway/internal/format/textfile"
)

// nodeNames has a letter for each node that a plan may name.
const nodeNames = "abcd"

// step is one line of a plan.
type step struct {
	node int
	kind string // a key of [requests] or [events], or syncStep
	arg  int    // the other node if the step is a pull
}

// syncStep is the only step without a node: all nodes get all ops.
const syncStep = "sync"

func (s step) isPull() bool { return strings.HasPrefix(s.kind, "pull") }

func (s step) String() string {
	switch {
	case s.kind == syncStep:
		return s.kind
	case s.isPull():
		return fmt.Sprintf("%c %s %c", nodeNames[s.node], s.kind, nodeNames[s.arg])
	case s.arg != 0:
		return fmt.Sprintf("%c %s %d", nodeNames[s.node], s.kind, s.arg)
	}
	return fmt.Sprintf("%c %s", nodeNames[s.node], s.kind)
}

// plan is a history as plain data, so that it can be shrunk, printed and kept.
type plan []step

func (p plan) String() string {
	var b strings.Builder
	for _, s := range p {
		fmt.Fprintln(&b, s)
	}
	return b.String()
}

// has reports whether the plan has a step of one of the kinds.
func (p plan) has(kinds ...string) bool {
	return slices.ContainsFunc(p, func(s step) bool { return slices.Contains(kinds, s.kind) })
}

// kinds returns the kinds of step that the plan has, sorted, without plain messages and syncs.
func (p plan) kinds() (kinds []string) {
	for _, s := range p {
		if !s.isPull() && s.kind != "say" && s.kind != syncStep {
			kinds = append(kinds, s.kind)
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// nodes returns the number of nodes that the plan needs.
func (p plan) nodes() int {
	count := 2
	for _, s := range p {
		count = max(count, s.node+1)
		if s.isPull() {
			count = max(count, s.arg+1)
		}
	}
	return count
}

// parsePlan reads the text of a plan. A comment begins with #.
func parsePlan(text string) (p plan, _ error) {
	decoded, err := textfile.Decode([]byte(text))
	if err != nil {
		return nil, err
	}
	for i, line := range strings.Split(string(decoded), "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		s, ok := parseStep(words)
		if !ok {
			return nil, fmt.Errorf("line %d: %q is no step; requests_test.go and steps_test.go list the steps", i+1, strings.TrimSpace(line))
		}
		p = append(p, s)
	}
	return p, nil
}

func parseStep(words []string) (s step, ok bool) {
	if len(words) == 1 || len(words) > 3 {
		return step{kind: syncStep}, slices.Equal(words, []string{syncStep})
	}
	nodes := strings.Split(nodeNames, "")
	s = step{node: slices.Index(nodes, words[0]), kind: words[1]}
	var err error
	if s.isPull() {
		s.arg = slices.Index(nodes, words[len(words)-1])
	} else if len(words) == 3 {
		s.arg, err = strconv.Atoi(words[2])
	}
	isKnown := requests[s.kind] != nil || events[s.kind] != nil
	return s, isKnown && s.node >= 0 && s.arg >= 0 && err == nil
}

// shrink returns a plan that still fails, and from which no step can be left out or made simpler.
func shrink(p plan, fails func(plan) bool) plan {
	for shrunk := true; shrunk; {
		shrunk = false
		for i := range slices.Backward(p) {
			variants := p.simplerAt(i)
			if at := slices.IndexFunc(variants, fails); at >= 0 {
				p = variants[at]
				shrunk = true
			}
		}
	}
	return p
}

// simplerAt returns the plan without a step, and with simpler steps in its place.
func (p plan) simplerAt(i int) []plan {
	s := p[i]
	simpler := []plan{nil}
	if s.isPull() && s.kind != "pull" {
		simpler = append(simpler, plan{{s.node, "pull", s.arg}})
	}
	if requests[s.kind] != nil && s.kind != "say" && s.kind != "open" {
		simpler = append(simpler, plan{{s.node, "say", 0}})
	}
	if !s.isPull() && s.arg > 0 {
		simpler = append(simpler, plan{{s.node, s.kind, 0}})
	}
	for k, steps := range simpler {
		simpler[k] = slices.Concat(p[:i], steps, p[i+1:])
	}
	return simpler
}
