package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// report is what a part of the comparison has measured.
type report struct {
	sections []section
	notes    []string // sentences below the table
}

// show adds a section, and prints it at once.
func (r *report) show(s section) {
	r.sections = append(r.sections, s)
	fmt.Printf("\n### %s\n\n%s\n", s.title, r.table(s))
}

// note adds a sentence, and prints it at once.
func (r *report) note(format string, args ...any) {
	r.notes = append(r.notes, fmt.Sprintf(format, args...))
	fmt.Println(r.notes[len(r.notes)-1])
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
	more             []cell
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

// cell is one figure of a row, with the heading of its column.
type cell struct{ column, text string }

// The columns that the headline quotes.
const (
	rateColumn = "per second"
	cpuColumn  = "CPU"
	p50Column  = "p50"
)

// markdown returns a table for each section, and the notes.
func (r *report) markdown() string {
	var b strings.Builder
	for _, s := range r.sections {
		fmt.Fprintf(&b, "### %s\n\n%s\n", s.title, r.table(s))
	}
	for _, note := range r.notes {
		fmt.Fprintln(&b, note)
	}
	return b.String()
}

// table returns the table of a section. It has only the columns for which some row has a figure.
func (r *report) table(s section) string {
	var columns []string
	rows := make([]map[string]string, len(s.results))
	for i, res := range s.results {
		rows[i] = map[string]string{}
		for _, c := range slices.Concat(res.cells(), res.more, r.compared(s.title, res)) {
			rows[i][c.column] = c.text
			if !slices.Contains(columns, c.column) {
				columns = append(columns, c.column)
			}
		}
	}
	columns = slices.DeleteFunc(columns, func(column string) bool {
		return !slices.ContainsFunc(rows, func(row map[string]string) bool { return row[column] != "" })
	})
	var b strings.Builder
	fmt.Fprintf(&b, "| system | %s |\n|---|%s\n", strings.Join(columns, " | "), strings.Repeat("--:|", len(columns)))
	for i, res := range s.results {
		fmt.Fprintf(&b, "| %s |", res.name)
		for _, column := range columns {
			fmt.Fprintf(&b, " %s |", rows[i][column])
		}
		b.WriteString("\n")
	}
	return b.String()
}

func (r result) cells() []cell {
	figure := func(value float64, unit string) string {
		if value > 0 {
			return strings.TrimSpace(grouped(value) + " " + unit)
		}
		return ""
	}
	processor := cell{cpuColumn, figure(r.cost.server.Seconds()*1e6, "µs")}
	if r.client > 0 {
		processor = cell{"Python's CPU", figure(r.client.Seconds()*1e6, "µs")}
	}
	return []cell{
		{rateColumn, figure(r.rate, "")},
		{"spread", figure(100*(r.fastest-r.slowest)/r.rate, "%")},
		{p50Column, roundMillis(r.p50)},
		{"p99", roundMillis(r.p99)},
		processor,
		{"core or replica", figure(r.cost.core.Seconds()*1e6, "µs")},
		{"memory", figure(float64(r.peak.anonymous)/1e6, "MB")},
		{"with files", figure(float64(r.peak.total)/1e6, "MB")},
	}
}

// compared returns the rate of a result divided by each rate that it is compared with.
func (r *report) compared(title string, res result) (cells []cell) {
	for _, name := range res.beside {
		other, ok := r.find(title, name)
		if !ok {
			panic("section " + title + " has no row " + name)
		}
		cells = append(cells, cell{"÷ " + name, ratio(res.rate, other.rate)})
	}
	return cells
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
	if d == 0 {
		return ""
	}
	if d < 10*time.Millisecond {
		return fmt.Sprintf("%.1f ms", d.Seconds()*1000)
	}
	return grouped(d.Seconds()*1000) + " ms"
}

func kilobytes(bytes int64) string {
	if bytes == 0 {
		return ""
	}
	return fmt.Sprintf("%.1f KB", float64(bytes)/1e3)
}

func decimalMB(bytes int64) string { return grouped(float64(bytes)/1e6) + " MB" }
