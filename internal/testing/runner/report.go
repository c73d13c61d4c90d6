package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	slowestShown = 20
	causeLines   = 25 // of each failed test, in the summary
)

// event is a line of `go test -json`.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

func (e event) name() string {
	return strings.TrimSpace(strings.TrimPrefix(e.Package, module) + " " + e.Test)
}

// report prints a line for each package and the output of failed tests, and collects the summary.
type report struct {
	mu      sync.Mutex
	out     io.Writer
	passed  int                 // top-level tests
	seconds map[string]float64  // by test or subtest
	skipped map[string][]string // the tests, by reason
	failed  []string
	causes  []string // of the failed tests

	processorTime time.Duration // of compiling, linking and running
}

func newReport(out io.Writer) *report {
	return &report{out: out, seconds: map[string]float64{}, skipped: map[string][]string{}}
}

// running has the output of a package's tests that have not ended, by name. The package's own output has the name "".
type running map[string][]string

// read takes the events of one pass.
func (r *report) read(pass string, events io.Reader) error {
	packages := map[string]running{}
	for lines := bufio.NewReader(events); ; {
		line, err := lines.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		var e event
		if json.Unmarshal(line, &e) != nil {
			e = event{Action: "build-output", Output: string(line)}
		}
		if packages[e.Package] == nil {
			packages[e.Package] = running{}
		}
		r.add(pass, e, packages[e.Package])
	}
}

func (r *report) add(pass string, e event, tests running) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			tests[e.Test] = append(tests[e.Test], e.Output)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.endPackage(pass, e, tests)
		} else {
			r.endTest(e, tests[e.Test])
			delete(tests, e.Test)
		}
	}
}

func (r *report) endTest(e event, output []string) {
	r.seconds[e.name()] = max(r.seconds[e.name()], e.Elapsed)
	switch {
	case e.Action == "skip":
		reason := skipReason(output)
		r.skipped[reason] = append(r.skipped[reason], e.name())
	case e.Action == "fail":
		r.failed = append(r.failed, e.name())
		r.causes = append(r.causes, "=== "+e.name()+"\n"+cause(output))
		fmt.Fprintf(r.out, "=== %s\n%s", e.name(), strings.Join(output, ""))
	case !strings.Contains(e.Test, "/"):
		r.passed++
	}
}

func (r *report) endPackage(pass string, e event, tests running) {
	switch e.Action {
	case "pass":
		took := fmt.Sprintf("%.1fs", e.Elapsed)
		if slices.ContainsFunc(tests[""], func(line string) bool { return strings.Contains(line, "\t(cached)") }) {
			took = "cached"
			r.forgetTimes(e.name())
		}
		fmt.Fprintf(r.out, "ok  \t%s\t%s\t(%s)\n", e.name(), took, pass)
	case "fail":
		// After a panic or a timeout, the cause is in the output of a test that never ended.
		for _, test := range slices.Backward(slices.Sorted(maps.Keys(tests))) {
			fmt.Fprint(r.out, strings.Join(tests[test], ""))
		}
		if !slices.ContainsFunc(r.failed, func(test string) bool { return strings.HasPrefix(test, e.name()+" ") }) {
			r.failed = append(r.failed, e.name())
		}
	}
}

// forgetTimes takes the tests of a package out of the list of the slowest tests.
func (r *report) forgetTimes(path string) {
	maps.DeleteFunc(r.seconds, func(test string, _ float64) bool { return strings.HasPrefix(test, path+" ") })
}

// cause returns the last lines that a failed test printed before the logs of its nodes.
func cause(output []string) string {
	logs := slices.IndexFunc(output, func(line string) bool { return strings.Contains(line, "the nodes' logs are kept in") })
	if logs >= 0 {
		output = output[:logs]
	}
	return strings.Join(output[max(0, len(output)-causeLines):], "")
}

var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: (.+)`)

// skipReason returns the last message that a skipped test logged.
func skipReason(output []string) string {
	for _, line := range slices.Backward(output) {
		if match := logLine.FindStringSubmatch(line); match != nil {
			return match[1]
		}
	}
	return "no reason given"
}

// omit records that a whole pass did not run.
func (r *report) omit(pass, reason string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.skipped[reason] = append(r.skipped[reason], pass+" (all tests)")
}

// addProcessorTime counts what a pass has used.
func (r *report) addProcessorTime(used time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.processorTime += used
}

// summarize prints the summary. All passes must have ended.
func (r *report) summarize(took time.Duration) {
	slowest := slices.SortedFunc(maps.Keys(r.seconds), func(a, b string) int { return cmp.Compare(r.seconds[b], r.seconds[a]) })
	fmt.Fprintln(r.out, "\nThe slowest tests:")
	for _, test := range slowest[:min(len(slowest), slowestShown)] {
		fmt.Fprintf(r.out, "%7.1fs  %s\n", r.seconds[test], test)
	}
	skipped := 0
	for _, reason := range slices.Sorted(maps.Keys(r.skipped)) {
		skipped += len(r.skipped[reason])
		r.printList("NOT RUN, "+reason, slices.Compact(slices.Sorted(slices.Values(r.skipped[reason]))))
	}
	for _, cause := range r.causes {
		fmt.Fprint(r.out, "\n", cause)
	}
	r.printList("FAILED", r.failed)
	fmt.Fprintf(r.out, "\nThe tests took %v, and %.0f processor seconds.\n", took.Round(time.Second), r.processorTime.Seconds())
	fmt.Fprintf(r.out, "%d passed, %d failed, %d skipped\n", r.passed, len(r.failed), skipped)
}

func (r *report) printList(title string, tests []string) {
	if len(tests) > 0 {
		fmt.Fprintf(r.out, "\n%s\n    %s\n", title, strings.Join(tests, "\n    "))
	}
}
