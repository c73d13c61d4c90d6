package releases

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

const exceptionsFile = "testdata/exceptions.txt"

// The part of today's code that a run of released tests checks.
const (
	todaysNodes   = "nodes"
	todaysClients = "clients"
)

// exception names a released test that is known to fail.
type exception struct{ version, with, id string }

// exceptions reads exceptionsFile. Each heading must name a release and give a reason, and each test must belong to a suite.
func exceptions(t *testing.T) (all []exception) {
	t.Helper()
	heading := regexp.MustCompile(`^(break|private|request|answer|library) (\S+) (` + todaysNodes + `|` + todaysClients + `): \S`)
	var e exception
	for line := range strings.Lines(string(readFile(t, exceptionsFile))) {
		e.id = strings.TrimSpace(line)
		switch m := heading.FindStringSubmatch(line); {
		case e.id == "" || line[0] == '#':
		case m != nil && index(m[2]) >= 0:
			e = exception{version: m[2], with: m[3]}
		case line[0] == '\t' && e.version != "" && slices.ContainsFunc(suites, e.belongsTo):
			all = append(all, e)
		default:
			t.Fatalf("%s: %q is neither a heading nor a test of a suite", exceptionsFile, line)
		}
	}
	return all
}

func (e exception) belongsTo(s suite) bool {
	file, _, _ := strings.Cut(e.id, "::")
	return regexp.MustCompile(s.pattern).MatchString(file) && (s.cluster || e.with == todaysClients)
}

func exceptionsOf(t *testing.T, r Release, with string, s suite) []exception {
	t.Helper()
	return slices.DeleteFunc(exceptions(t), func(e exception) bool { return e.version != r.Version || e.with != with || !e.belongsTo(s) })
}

// judge returns a fault for each failure that is not listed, and for each listed failure that did not happen.
func judge(results []result, listed []exception) (faults []string) {
	failed := map[string]bool{}
	for _, r := range results {
		if r.failure == "" {
			continue
		}
		failed[r.id] = true
		if !slices.ContainsFunc(listed, func(e exception) bool { return e.id == r.id }) {
			faults = append(faults, r.id+" "+r.failure)
		}
	}
	for _, e := range listed {
		if !failed[e.id] {
			faults = append(faults, e.id+" did not fail: remove it from "+exceptionsFile)
		}
	}
	return faults
}

func TestJudge(t *testing.T) {
	t.Parallel()
	results := []result{{"good", ""}, {"new", "failed"}, {"known", "failed"}, {"mended", ""}}
	listed := []exception{{id: "known"}, {id: "mended"}, {id: "misspelt"}}
	var named []string
	for _, fault := range judge(results, listed) {
		named = append(named, strings.Fields(fault)[0])
	}
	if want := []string{"new", "mended", "misspelt"}; !slices.Equal(named, want) {
		t.Errorf("the faults name %v, want %v", named, want)
	}
}
