package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

// What -write changes, from the root of the module.
const (
	tablePage         = "docs/reference/benchmarks.md"
	chartFile         = "docs/images/latency.svg"
	sessionsChartFile = "docs/images/sessions.svg"

	blockBegin = "<!-- written by make bench -->\n"
	blockEnd   = "<!-- end of what make bench writes -->\n"
)

// headlinePages quote the table.
func headlinePages() []string { return []string{"README.md", "docs/start/comparison.md"} }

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
	const rate, p50 = rateColumn, p50Column
	var err error
	cell := func(title, name, column string) string {
		_, turn, _ := strings.Cut(table, "### "+title+"\n\n")
		turn, _, _ = strings.Cut(turn, "\n\n")
		rows := strings.Split(turn, "\n")
		i := slices.Index(strings.Split(rows[0], " | "), column)
		for _, row := range rows {
			if cells := strings.Split(row, " | "); cells[0] == "| "+name && 0 < i && i < len(cells) {
				return cells[i]
			}
		}
		err = fmt.Errorf("the table has no turn of %q", name)
		return ""
	}
	text := fmt.Sprintf("An agent's turn is one read of %d messages and two durable writes, in two round trips. With %s active conversations, TLS,\n"+
		"a token for each user, idempotency keys, encryption and a core node on the same machine, one edge serves %s turns a second to %d clients.\n"+
		"Without TLS or a replica, Redis serves %s on that machine and PostgreSQL %s. For one client alone, a turn of three round trips\n"+
		"takes %s at that edge. At a lightly loaded PostgreSQL %d ms away it takes %s.\n",
		pageMessages, grouped(manySessions), cell(shortTitle, productionEdge, rate), clients, cell(shortTitle, localRedis, rate),
		cell(shortTitle, localPostgres, rate), cell(aloneTitle, productionEdge, p50), farTrip.Milliseconds(), cell(turnTitle, farName(localPostgres), p50))
	return text, err
}

// writePages puts the table, its headline and the charts into the manual.
func (r *report) writePages(table string) error {
	summary, err1 := headline(table)
	svg, err2 := chart(r.curves)
	bySessions, err3 := sessionsChart(r.bySessions)
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	err := errors.Join(replaceBlock(tablePage, table), os.WriteFile(chartFile, svg, 0o644), os.WriteFile(sessionsChartFile, bySessions, 0o644))
	for _, page := range headlinePages() {
		err = errors.Join(err, replaceBlock(page, summary))
	}
	return err
}
