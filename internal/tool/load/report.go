package load

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"
)

// Report is what came out.
type Report struct {
	Nodes   []string `json:"nodes"`
	Clients int      `json:"clients"`
	Appends bool     `json:"appends,omitempty"` // a turn was one message
	Steps   []Step   `json:"steps"`             // by rate
	// Bend is the rate at the knee of the curve, above which waiting grows fast; zero: it did not grow.
	Bend     float64 `json:"bend,omitempty"`
	Messages int     `json:"messages"` // that were acknowledged
	Lost     int     `json:"lost"`
	Twice    int     `json:"twice"`
}

// Step is one rate.
type Step struct {
	Asked   float64 `json:"asked"` // turns a second; zero: as many as go
	Done    float64 `json:"done"`  // turns a second
	Turn    Times   `json:"turn"`  // from when it was due
	Heard   *Times  `json:"heard,omitempty"`
	Refused int     `json:"refused,omitempty"`
	Failed  int     `json:"failed,omitempty"`
	Fault   string  `json:"fault,omitempty"` // the first refusal or failure

	fault error
}

// Times says how long something took, in milliseconds.
type Times struct {
	P50 float64 `json:"p50"`
	P90 float64 `json:"p90"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
}

func timesOf(took []time.Duration) Times {
	slices.Sort(took)
	at := func(share float64) float64 {
		if len(took) == 0 {
			return 0
		}
		return float64(took[min(int(share*float64(len(took))), len(took)-1)].Microseconds()) / 1000
	}
	return Times{at(0.5), at(0.9), at(0.99), at(1)}
}

// sum takes together what all clients saw in so long a time.
func (s *Step) sum(workers []*worker, span time.Duration) {
	var took, heard []time.Duration
	missed := 0
	for _, w := range workers {
		w.mu.Lock()
		took, heard = append(took, w.took...), append(heard, w.heard...)
		missed += w.missed
		s.Refused += w.refused
		s.Failed += w.failed
		s.fault = cmp.Or(s.fault, w.fault)
		w.mu.Unlock()
	}
	s.Done = float64(len(took)-missed) / span.Seconds()
	s.Turn = timesOf(took)
	if len(heard) > 0 {
		s.Heard = new(timesOf(heard))
	}
	if s.fault != nil {
		s.Fault = s.fault.Error()
	}
}

// live tells how it goes.
func live(workers []*worker, rate float64) string {
	var recent []time.Duration
	refused := 0
	for _, w := range workers {
		w.mu.Lock()
		recent, w.recent = append(recent, w.recent...), nil
		refused += w.refused + w.failed
		w.mu.Unlock()
	}
	t := timesOf(recent)
	return fmt.Sprintf("%s: %d turns in this second, p50 %.1f ms, p99 %.1f ms, %d refused or failed", asked(rate), len(recent), t.P50, t.P99, refused)
}

func asked(rate float64) string {
	if rate == 0 {
		return "as many as go"
	}
	return fmt.Sprintf("%.0f/s", rate)
}

// Print writes the report for people.
func (r *Report) Print(w io.Writer) error {
	out := bufio.NewWriter(w) // keeps the first error for Flush
	fmt.Fprintf(out, "%s at %v. A turn is %s.\n\n", plural(r.Clients, "client"), r.Nodes, r.turn())
	fmt.Fprintf(out, "%-14s %9s   %8s %8s %8s %8s   %s\n", "turns asked", "done", "p50 ms", "p90", "p99", "max", "heard by a follower, p50 and p99")
	for _, s := range r.Steps {
		heard := "-"
		if s.Heard != nil {
			heard = fmt.Sprintf("%.1f ms, %.1f ms", s.Heard.P50, s.Heard.P99)
		}
		fmt.Fprintf(out, "%-14s %7.0f/s   %8.1f %8.1f %8.1f %8.1f   %s\n", asked(s.Asked), s.Done, s.Turn.P50, s.Turn.P90, s.Turn.P99, s.Turn.Max, heard)
		if s.Fault != "" {
			fmt.Fprintf(out, "               %d refused, %d failed: %.200s\n", s.Refused, s.Failed, s.Fault)
		}
	}
	if r.Bend > 0 {
		fmt.Fprintf(out, "\nWaiting grows above %.0f turns/s.\n", r.Bend)
	}
	fmt.Fprintf(out, "\n%s\n", r.verdict())
	return out.Flush()
}

func (r *Report) turn() string {
	if r.Appends {
		return "one message"
	}
	return "a question, a tool call and an answer"
}

func (r *Report) verdict() string {
	if r.Lost+r.Twice == 0 {
		return fmt.Sprintf("%s acknowledged: each is there once.", plural(r.Messages, "message"))
	}
	return fmt.Sprintf("%s acknowledged: %d are lost, %d are there twice.", plural(r.Messages, "message"), r.Lost, r.Twice)
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
