package sim_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/sim"
	"github.com/causeway-sync/causeway/sim/check"
	"github.com/causeway-sync/causeway/sim/generate"
)

// expectedFailure marks a seed that meets a row of docs/reference/known-issues.md.
const expectedFailure = "known-issue"

// listedSeed is a seed of a list in testdata.
type listedSeed struct {
	seed  uint64
	shape generate.Shape
	issue string   // the name of the known issue that it meets; empty if it must pass
	laws  []string // that the issue breaks, sorted
}

// seedLine is SEED[-LAST] CORES EDGES [REGIONS], and for an expected failure its mark, "NAME:" and the laws with "; " between them.
var seedLine = regexp.MustCompile(`^(\d+)(?:-(\d+))? (\d) (\d{1,3})(?: (\d))?(?: ` + expectedFailure + ` ([a-z0-9-]+): (.+))?$`)

// parseSeeds reads a list of seeds. A line of its own takes a seed out of a range.
func parseSeeds(text string) ([]listedSeed, error) {
	var single, ranged []listedSeed
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		line = strings.Join(strings.Fields(line), " ")
		if line == "" {
			continue
		}
		m := seedLine.FindStringSubmatch(line)
		if m == nil || m[2] != "" && m[6] != "" {
			return nil, fmt.Errorf("%q: want SEED[-LAST] CORES EDGES [REGIONS], and for a single seed perhaps %s NAME: LAW; LAW", line, expectedFailure)
		}
		var numbers [5]uint64
		for i := range numbers {
			var err error
			if numbers[i], err = strconv.ParseUint("0"+m[i+1], 10, 63); err != nil {
				return nil, fmt.Errorf("%q: %w", line, err)
			}
		}
		s := listedSeed{seed: numbers[0], shape: generate.Shape{Cores: int(numbers[2]), Edges: int(numbers[3]), Regions: int(numbers[4])}, issue: m[6]}
		if s.issue != "" {
			s.laws = slices.Sorted(strings.SplitSeq(m[7], "; "))
		}
		switch {
		case m[2] == "" && slices.ContainsFunc(single, s.same):
			return nil, fmt.Errorf("%q: the seed is listed twice", line)
		case m[2] == "":
			single = append(single, s)
		case numbers[1] < s.seed:
			return nil, fmt.Errorf("%q: the range ends before it begins", line)
		default:
			for ; s.seed <= numbers[1]; s.seed++ {
				ranged = append(ranged, s)
			}
		}
	}
	ranged = slices.DeleteFunc(ranged, func(s listedSeed) bool { return slices.ContainsFunc(single, s.same) })
	if len(single)+len(ranged) == 0 {
		return nil, errors.New("there is no seed")
	}
	return append(single, ranged...), nil
}

func (s listedSeed) same(other listedSeed) bool {
	return s.seed == other.seed && s.shape == other.shape
}

func readSeeds(t *testing.T, file string) []listedSeed {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", file))
	if err != nil {
		t.Fatal(err)
	}
	list, err := parseSeeds(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return list
}

// judge returns an error unless a run has broken exactly the laws that the list expects.
func (s listedSeed) judge(problems []check.Violation) error {
	var broken, firsts []string
	for _, p := range problems {
		if !slices.Contains(broken, p.Check) {
			broken = append(broken, p.Check)
			firsts = append(firsts, fmt.Sprintf("%v: %s: %s %s: %s", p.At, p.Check, p.Node, p.Session, p.Text))
		}
	}
	slices.Sort(broken)
	switch {
	case slices.Equal(broken, s.laws):
		return nil
	case len(broken) == 0:
		return fmt.Errorf("it passes, and should meet %s. If that is mended, remove the mark and the row; if not, find a seed that meets it", s.issue)
	case s.issue != "":
		return fmt.Errorf("it should meet %s and break %q, and fails differently:\n%s", s.issue, s.laws, strings.Join(firsts, "\n"))
	}
	return errors.New(strings.Join(firsts, "\n"))
}

func (s listedSeed) run(t *testing.T) *sim.Result {
	t.Helper()
	r, err := sim.Run(generate.Draw(s.seed, s.shape), s.seed, sim.Options{})
	if err != nil {
		t.Fatalf("seed %d: %v", s.seed, err)
	}
	if err := s.judge(r.Problems); err != nil {
		t.Errorf("seed %d: %v\ncauseway sim explore --first-seed %d --seeds 1 --cores %d --edges %d --regions %d", s.seed, err,
			s.seed, s.shape.Cores, s.shape.Edges, max(s.shape.Regions, 1))
	}
	return r
}

func TestExpectedFailures(t *testing.T) {
	t.Parallel()
	list, err := parseSeeds("7-9 3 5\n8 3 5 " + expectedFailure + " some-row: law b; law a # why\n8 3 5 2\n")
	if err != nil || len(list) != 4 {
		t.Fatalf("got %+v, %v, want 8 with and without regions, 7 and 9", list, err)
	}
	expected, plain := list[0], list[2]
	for name, c := range map[string]struct {
		seed   listedSeed
		broken []string
		ok     bool
	}{
		"a plain seed passes":          {plain, nil, true},
		"a plain seed fails":           {plain, []string{"law a"}, false},
		"it fails as expected":         {expected, []string{"law a", "law b", "law a"}, true},
		"it starts to pass":            {expected, nil, false},
		"it breaks fewer laws":         {expected, []string{"law a"}, false},
		"it breaks another law beside": {expected, []string{"law a", "law b", "law c"}, false},
	} {
		var problems []check.Violation
		for _, law := range c.broken {
			problems = append(problems, check.Violation{Check: law})
		}
		if err := c.seed.judge(problems); (err == nil) != c.ok {
			t.Errorf("%s: got %v, want it accepted: %v", name, err, c.ok)
		}
	}
}

func TestBadListsOfSeeds(t *testing.T) {
	t.Parallel()
	mark := " " + expectedFailure
	for _, text := range []string{"# nothing", "7 3", "9-7 3 5", "7 3 5\n7 3 5", "7 3 5" + mark + " no-law", "7-9 3 5" + mark + " a-range: law"} {
		if list, err := parseSeeds(text); err == nil {
			t.Errorf("parseSeeds(%q) = %+v, want an error", text, list)
		}
	}
	readSeeds(t, "gate.txt")
}
