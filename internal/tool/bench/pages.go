package main

import (
	"errors"
	"fmt"
	"os"
	"strings"
)

// What -write changes, from the root of the module.
const (
	tablePage = "docs/BENCHMARKS.md"
	chartFile = "docs/images/latency.svg"

	blockBegin = "<!-- written by make bench -->\n"
	blockEnd   = "<!-- end of what make bench writes -->\n"
)

// headlinePages quote the table.
func headlinePages() []string { return []string{"README.md", "docs/COMPARISON.md"} }

// cutPage reads a page and cuts it at its markers.
func cutPage(file string) (before, block, after string, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", "", "", err
	}
	before, rest, _ := strings.Cut(string(text), blockBegin)
	block, after, ok := strings.Cut(rest, blockEnd)
	if !ok {
		return "", "", "", fmt.Errorf("%s lacks the lines %q and %q", file, blockBegin, blockEnd)
	}
	return before, block, after, nil
}

func replaceBlock(file, block string) error {
	before, _, after, err := cutPage(file)
	if err != nil {
		return err
	}
	return os.WriteFile(file, []byte(before+blockBegin+block+blockEnd+after), 0o644)
}

// headline sums up the turn. It reads the table as a page has it, so that a test can hold the pages against each other.
func headline(table string) (string, error) {
	_, turn, _ := strings.Cut(table, "| **"+turnTitle+"** |")
	turn, _, _ = strings.Cut(turn, "| **")
	const rate, p50 = 0, 2 // columns after the name
	var err error
	cell := func(name string, column int) string {
		_, rest, _ := strings.Cut(turn, "\n| "+name+" | ")
		if cells := strings.Split(rest, " | "); column+1 < len(cells) {
			return cells[column]
		}
		err = fmt.Errorf("the table has no turn of %q", name)
		return ""
	}
	text := fmt.Sprintf("An agent's turn is one read of %d messages and two durable writes. One node serves %s turns a second to %d clients, or %s with\n"+
		"TLS, tokens, encryption and a core. On the same machine, Redis serves %s and PostgreSQL %s. Under that load a turn takes\n"+
		"%s at the node, and %s with Redis in a data centre %d ms away.\n",
		pageMessages, cell(plainEdge, rate), clients, cell(productionEdge, rate), cell(localRedis, rate), cell(localPostgres, rate),
		cell(plainEdge, p50), cell(farName(localRedis), p50), farTrip.Milliseconds())
	return text, err
}

// writePages puts the table, its headline and the chart into the manual.
func writePages(table string, curves []curve) error {
	summary, err1 := headline(table)
	svg, err2 := chart(curves)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	err := errors.Join(replaceBlock(tablePage, table), os.WriteFile(chartFile, svg, 0o644))
	for _, page := range headlinePages() {
		err = errors.Join(err, replaceBlock(page, summary))
	}
	return err
}
