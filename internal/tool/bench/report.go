package main

import (
	"fmt"
	"strings"
	"time"
)

// report is what the comparison has measured.
type report struct {
	sections []section
	notes    []string // sentences below the table
	curves   []curve

	bySessions []sessionsCurve
}

// section has the results of one load.
type section struct {
	title   string
	results []result
}

// result is a row of the table. A figure that is zero is left out.
type result struct {
	name string
	writes
	slowest, fastest float64       // rates of rounds
	cost             usage         // of one step
	client           time.Duration // processor time of the Python program for one step
	peak             resident
	beside           []string // rows of the same section that the rate is compared with
}

func (r *report) find(title, name string) (result, bool) {
	for _, s := range r.sections {
		for _, res := range s.results {
			if s.title == title && res.name == name {
				return res, true
			}
		}
	}
	return result{}, false
}

// markdown gives the table and its notes.
func (r *report) markdown() string {
	var b strings.Builder
	b.WriteString("| | per second | rounds | p50 | p99 | processor | memory: anonymous; total | rate compared |\n")
	b.WriteString("|---|--:|--:|--:|--:|--:|--:|---|\n")
	for _, s := range r.sections {
		fmt.Fprintf(&b, "| **%s** | | | | | | | |\n", s.title)
		for _, res := range s.results {
			fmt.Fprintf(&b, "| %s | %s |\n", strings.Join(res.cells(), " | "), r.compared(s.title, res))
		}
	}
	for _, note := range r.notes {
		b.WriteString("\n" + note)
	}
	return b.String() + "\n"
}

func (r result) cells() []string {
	var rounds, memory string
	if r.fastest > r.slowest {
		rounds = fmt.Sprintf("−%.0f +%.0f %%", 100*(1-r.slowest/r.rate), 100*(r.fastest/r.rate-1))
	}
	if r.peak.total > 0 {
		memory = decimalMB(r.peak.anonymous) + "; " + decimalMB(r.peak.total)
	}
	micros := func(d time.Duration) string { return grouped(d.Seconds()*1e6) + " µs" }
	processor := micros(r.cost.server)
	if r.cost.core > 0 {
		processor += "; core " + micros(r.cost.core)
	}
	if r.client > 0 {
		processor = "Python " + micros(r.client)
	}
	return []string{r.name, grouped(r.rate), rounds, roundMillis(r.p50), roundMillis(r.p99), processor, memory}
}

// compared says in words and figures how a rate stands to others. A difference within a tenth is noise.
func (r *report) compared(title string, res result) string {
	var all []string
	for _, name := range res.beside {
		other, ok := r.find(title, name)
		if !ok {
			panic("section " + title + " has no row " + name)
		}
		word := "level with"
		if res.rate < 0.9*other.rate {
			word = "slower than"
		} else if res.rate > 1.1*other.rate {
			word = "faster than"
		}
		all = append(all, fmt.Sprintf("%s %s: %s", word, name, ratio(res.rate, other.rate)))
	}
	return strings.Join(all, "<br>")
}

// grouped gives a positive number without a fraction, with commas between thousands.
func grouped(v float64) string {
	s := fmt.Sprintf("%.0f", v)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

func roundMillis(d time.Duration) string {
	if d < 10*time.Millisecond {
		return fmt.Sprintf("%.1f ms", d.Seconds()*1000)
	}
	return grouped(d.Seconds()*1000) + " ms"
}

func decimalMB(bytes int64) string { return grouped(float64(bytes)/1e6) + " MB" }
