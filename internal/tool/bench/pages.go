package main

import (
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
)

// What -write changes, from the root of the module.
const (
	tablePage = "docs/reference/benchmarks.md"
	chartFile = "docs/images/latency.svg"

	blockEnd = "<!-- end of what make bench writes -->\n"
)

// headlinePages returns the part of the headline that each page quotes. The README has only its tables.
func headlinePages(headline string) map[string]string {
	const tableEnd = "|\n\n"
	tables := headline[:strings.LastIndex(headline, tableEnd)+len(tableEnd)]
	return map[string]string{"README.md": tables, "docs/start/comparison.md": headline}
}

// blockBegin is the line before a block. The blocks of tablePage have names; a headline has none.
func blockBegin(name string) string {
	if name != "" {
		name = ": " + name
	}
	return "<!-- written by make bench" + name + " -->\n"
}

// cutPage reads a page and cuts it at the markers of a block.
func cutPage(file, name string) (before, block, after string, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", "", "", err
	}
	before, rest, _ := strings.Cut(string(text), blockBegin(name))
	block, after, ok := strings.Cut(rest, blockEnd)
	if !ok {
		return "", "", "", fmt.Errorf("%s lacks the lines %q and %q", file, blockBegin(name), blockEnd)
	}
	return before, block, after, nil
}

func replaceBlock(file, name, block string) error {
	before, _, after, err := cutPage(file, name)
	if err != nil {
		return err
	}
	return os.WriteFile(file, []byte(before+blockBegin(name)+block+blockEnd+after), 0o644)
}

// headline sums up sync, answers and turns. It reads the table as a page has it, so that a test can hold the pages against each other.
func headline(table string) (string, error) {
	const rate, p50 = rateColumn, p50Column
	var err error
	cellsOf := func(row string) []string { return strings.Split(strings.TrimSuffix(row, " |"), " | ") }
	cell := func(title, name, column string) string {
		_, turn, _ := strings.Cut(table, "### "+title+"\n\n")
		turn, _, _ = strings.Cut(turn, "\n\n")
		rows := strings.Split(turn, "\n")
		i := slices.Index(cellsOf(rows[0]), column)
		for _, row := range rows {
			if cells := cellsOf(row); cells[0] == "| "+name && 0 < i && i < len(cells) {
				return cells[i]
			}
		}
		err = fmt.Errorf("the table has no turn of %q", name)
		return ""
	}
	var text strings.Builder
	fmt.Fprintf(&text, "\n| sync, with messages of %d B | causeway | CouchDB | a NATS leaf node, which merges nothing |\n|---|--:|--:|--:|\n", payloadBytes)
	for _, row := range syncHeadline() {
		cells := []string{cell(row.title, oneCore, row.column), cell(row.title, couchPeer, row.column), cell(row.title, natsPeer, row.column)}
		fmt.Fprintf(&text, "| %s | %s |\n", row.what, strings.Join(markLowest(cells), " | "))
	}
	fmt.Fprintf(&text, "\n| streamed answers | an edge, which also stores them | LiteLLM's proxy | Go's %s |\n|---|--:|--:|--:|\n", reverseProxy)
	addRow := func(what, title, column string) {
		fmt.Fprint(&text, "| ", what)
		for _, name := range []string{storingEdge, liteLLM, reverseProxy} {
			fmt.Fprint(&text, " | ", readableTime(cell(title, name, column)))
		}
		text.WriteString(" |\n")
	}
	addRow(fmt.Sprintf("processor time for a token, %d answers at once", crowdAnswers), crowdTitle, cpuColumn)
	addRow("time to the first token, one client", shortChatTitle, firstColumn)
	addRow("processor time for a turn with 500 messages", longChatTitle, cpuColumn)
	fmt.Fprintf(&text, "\nAn agent's turn is one read of %d messages and two durable writes. With %s active conversations, TLS, a token for each user,\n"+
		"idempotency keys, encryption and a core node on the same machine, one edge serves %s turns a second to %d clients (rounds differ by %s).\n"+
		"PostgreSQL with TLS, idempotency keys and a replica serves %s on that machine. Without those, PostgreSQL serves %s and Redis %s.\n"+
		"Edge and core take %s times the processor time of PostgreSQL and its replica, or %s times with their search index.\n"+
		"For one client alone, a turn takes %s at an edge. At a PostgreSQL %d ms away it takes %s.\n",
		pageMessages, grouped(manySessions), cell(speedTitle, productionEdge, rate), clients, cell(speedTitle, productionEdge, "spread"),
		cell(speedTitle, equalPostgres, rate), cell(speedTitle, localPostgres, rate), cell(speedTitle, localRedis, rate),
		cell(costTitle, productionEdge, bothColumn), cell(costTitle, productionEdge+withRecords, bothColumn),
		cell(aloneTitle, productionEdge, p50), farTrip.Milliseconds(), cell(aloneTitle, farName(localPostgres), p50))
	return text.String(), err
}

// quote is a row of the headline, and the place of its figures in the results.
type quote struct{ what, title, column string }

func syncHeadline() []quote {
	return []quote{
		{"catching up with " + grouped(backlogMessages) + " messages, over a round trip of 80 ms", uploadTitle, tripColumn(shopTrip)},
		{"the same over 600 ms", uploadTitle, tripColumn(satelliteTrip)},
		{"processor time for a turn, at full speed", syncedTurnTitle, fullSpeedColumn},
		{"the same at 10 turns a second", syncedTurnTitle, pacedColumn},
		{"bytes a minute on an idle link", idleLinkTitle, idleColumn},
		{"disk for a message at the core; only causeway has a search index", diskTitle, coreDiskColumn},
	}
}

// markLowest puts the lowest of some figures with the same unit in bold type.
func markLowest(cells []string) []string {
	values := make([]float64, len(cells))
	for i, cell := range cells {
		number, _, _ := strings.Cut(strings.ReplaceAll(cell, ",", ""), " ")
		value, err := strconv.ParseFloat(number, 64)
		if err != nil {
			value = math.Inf(1) // the cell has no figure
		}
		values[i] = value
	}
	marked := slices.Clone(cells)
	for i, value := range values {
		if value == slices.Min(values) && !math.IsInf(value, 1) {
			marked[i] = "**" + cells[i] + "**"
		}
	}
	return marked
}

// readableTime turns a cell of 1,000 µs or more into milliseconds: "15,516 µs" becomes "15.5 ms". Other cells stay.
func readableTime(cell string) string {
	number, isMicros := strings.CutSuffix(cell, " µs")
	micros, err := strconv.ParseFloat(strings.ReplaceAll(number, ",", ""), 64)
	switch {
	case !isMicros || err != nil || micros < 1000:
		return cell
	case micros < 100_000:
		return fmt.Sprintf("%.1f ms", micros/1000)
	default:
		return grouped(micros/1000) + " ms"
	}
}

// writePages puts the tables of a part into the manual, and brings the headline up to date.
func writePages(part, tables string) error {
	if err := replaceBlock(tablePage, part, tables); err != nil {
		return err
	}
	text, err := os.ReadFile(tablePage)
	summary, failed := headline(string(text))
	if err := errors.Join(err, failed); err != nil {
		return err
	}
	for page, quoted := range headlinePages(summary) {
		err = errors.Join(err, replaceBlock(page, "", quoted))
	}
	return err
}
