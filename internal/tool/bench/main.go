package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// bench is one run of the program.
type bench struct {
	table
	dir    string        // for all data; removed at the end
	binary string        // causeway, stripped
	data   string        // directory of recorded conversations
	rounds int           // of each measurement; the median counts
	span   time.Duration // of one measurement of throughput
	only   []string      // names of the parts, or of the lines, to measure
	sizing bool          // they are lines
	python string        // the interpreter that has the OpenAI Agents SDK
	write  bool          // the comparison goes into the manual
}

// line measures figures for sizing that belong together. Pages cite lines by name, so names are not used again.
type line struct {
	name string
	run  func(context.Context, *bench) error
}

func lines() []line {
	return []line{
		{"5", catchUpLine},
		{"6", footprintLine},
		{"8", importLine},
		{"9", textLine},
		{"10", pushLine},
		{"12", fanOutLine},
		{"13", returnLine},
		{"14", identityLine},
		{"16", fileLine},
		{"17", sharedLine},
		{"18", fleetLine},
		{"19", growthLine},
		{"20", singleFrameLine},
		{"22", scaleLine},
		{"23", refillLine},
		{"24", idleLine},
		{"25", stallLine},
		{"26", enlargeLine},
		{"27", storageLine},
		{"28", originsLine},
		{"29", decadeLine},
		{"30", crowdLine},
		{"31", headerLine},
		{"32", startLine},
		{"33", regionLinkLine},
		{"34", regionCutLine},
		{"35", failoverLine},
		{"36", moveLine},
		{"37", splitLine},
		{"38", trustLine},
		{"39", encryptionLine},
		{"overload", overloadLine},
	}
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) (err error) {
	if len(args) == 2 && args[0] == bareRole {
		return serveBare(ctx, args[1])
	}
	isolated := len(args) > 0 && args[0] == isolatedRole
	if isolated {
		if err := raiseLoopback(); err != nil {
			return err
		}
		args = args[1:]
	}
	b, err := parseFlags(args)
	if err != nil {
		return err
	}
	if b.dir, err = os.MkdirTemp("", "causeway-bench-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(b.dir)) }()
	if err := b.build(ctx); err != nil {
		return err
	}
	switch {
	case b.sizing:
		return b.runLines(ctx)
	case isolated:
		return b.runParts(ctx)
	default:
		return isolate(ctx, append(args, "-binary", b.binary))
	}
}

func parseFlags(args []string) (*bench, error) {
	var partNames, lineNames []string
	for _, p := range parts() {
		partNames = append(partNames, p.name)
	}
	for _, l := range lines() {
		lineNames = append(lineNames, l.name)
	}
	b, whole := &bench{}, strings.Join(partNames, ",")
	fs := flag.NewFlagSet("bench", flag.ContinueOnError)
	only := fs.String("only", whole, "parts of the comparison, or lines for sizing, with commas; sizing: all lines")
	quick := fs.Bool("quick", false, "one short round, in place of -rounds and -span")
	fs.IntVar(&b.rounds, "rounds", 3, "times that each figure is measured; the median counts")
	fs.DurationVar(&b.span, "span", 1500*time.Millisecond, "length of one measurement of throughput")
	fs.BoolVar(&b.write, "write", false, "put the table, its summary and the chart into the manual")
	fs.StringVar(&b.binary, "binary", "", "the causeway to measure; built from this source when empty")
	fs.StringVar(&b.python, "python", "integrations/python/.venv/bin/python", "a Python with the OpenAI Agents SDK")
	fs.StringVar(&b.data, "data", conversations(), "directory of recorded conversations")
	if err := fs.Parse(args); err != nil {
		return nil, err
	}
	if *quick {
		b.rounds, b.span = 1, 450*time.Millisecond
	}
	if b.only = strings.Split(*only, ","); *only == "sizing" {
		b.only = lineNames
	}
	allIn := func(names []string) bool {
		return !slices.ContainsFunc(b.only, func(name string) bool { return !slices.Contains(names, name) })
	}
	switch b.sizing = allIn(lineNames); {
	case fs.NArg() > 0:
		return nil, fmt.Errorf("%q is no flag", fs.Arg(0))
	case b.rounds < 1 || b.span <= 0:
		return nil, errors.New("-rounds and -span must be above zero")
	case !b.sizing && !allIn(partNames):
		return nil, fmt.Errorf("-only takes either parts (%s) or lines (%s), not %q", whole, strings.Join(lineNames, ","), *only)
	case b.write && *only != whole:
		return nil, errors.New("-write needs the whole comparison: leave out -only")
	}
	return b, nil
}

func (b *bench) runLines(ctx context.Context) (err error) {
	for _, l := range lines() {
		if !slices.Contains(b.only, l.name) {
			continue
		}
		began := time.Now()
		if lineErr := l.run(ctx, b); lineErr != nil {
			err = errors.Join(err, fmt.Errorf("line %s: %w", l.name, lineErr))
		}
		progress("line %s took %.1f s", l.name, time.Since(began).Seconds())
	}
	return errors.Join(err, b.print(os.Stdout))
}

// conversations is where recorded conversations lie, as far as we know.
func conversations() string {
	for _, dir := range []string{os.Getenv("CAUSEWAY_DATA"), "../shared/data"} {
		if dir == "" {
			continue
		}
		for _, d := range []string{dir, filepath.Join(dir, "conversations")} {
			if files, err := filepath.Glob(filepath.Join(d, "*.jsonl*")); err == nil && len(files) > 0 {
				return d
			}
		}
	}
	return ""
}

func progress(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }
