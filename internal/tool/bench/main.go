package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// bench is one run of the program.
type bench struct {
	table
	dir    string        // for all data; removed at the end
	binary string        // causeway, stripped
	rounds int           // of each measurement
	span   time.Duration // of one measurement of throughput
	only   []string      // names of the parts, or of the benchmarks, to measure
	sizing bool          // they are benchmarks for sizing
	python string        // the interpreter that has the OpenAI Agents SDK
	write  bool          // the comparison goes into the manual
	quick  bool          // see size

	earlier string // another causeway that the part "lasting" measures too, or empty
	litellm string // the command of LiteLLM's proxy, or empty
	couchdb string // the command of CouchDB
	nats    string // the command of nats-server

	ports   ports.Set
	started atomic.Int64 // servers so far
}

// size returns the number of edges, sessions or messages to measure with: n, or a tenth of it in a quick run.
func (b *bench) size(n int) int {
	if b.quick {
		return n / 10
	}
	return n
}

// benchmark measures figures for sizing. docs/reference/benchmarks.md has the results of each.
type benchmark struct {
	name string
	run  func(context.Context, *bench) error
}

func benchmarks() []benchmark {
	return []benchmark{
		{"footprint", measureFootprint},
		{"storage", measureStorage},
		{"steady", measureSteady},
		{"encryption", measureEncryption},
		{"search", measureSearch},
		{"responses", measureResponses},
		{"latency", measureLatency},
		{"subscribers", measureSubscribers},
		{"catch-up", measureCatchUp},
		{"frames", measureFrames},
		{"fleet", measureFleet},
		{"shifts", measureShifts},
		{"memories", measureMemories},
		{"idle", measureIdle},
		{"light", measureLight},
		{"regions", measureRegions},
		{"trust", measureTrust},
		{"aged-erasure", measureAgedErasure},
		{"aged-backup", measureAgedBackup},
		{"aged-start", measureAgedStart},
		{"aged-status", measureAgedStatus},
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
	if len(args) == 3 && args[0] == bareRole {
		return serveBare(ctx, args[1], args[2])
	}
	if len(args) == 3 && args[0] == proxyRole {
		return serveProxy(ctx, args[1], args[2])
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
	defer func() { err = errors.Join(err, b.ports.Release(), os.RemoveAll(b.dir)) }()
	if b.binary == "" {
		if b.binary, err = launch.Binary(ctx, ".", b.dir); err != nil {
			return err
		}
	}
	switch {
	case b.sizing:
		return b.runSizing(ctx)
	case isolated:
		return b.runParts(ctx)
	default:
		return isolate(ctx, append(args, "-binary", b.binary))
	}
}

func parseFlags(args []string) (*bench, error) {
	var partNames, sizingNames []string
	for _, p := range parts() {
		partNames = append(partNames, p.name)
	}
	for _, m := range benchmarks() {
		sizingNames = append(sizingNames, m.name)
	}
	b, whole := &bench{}, strings.Join(partNames, ",")
	fs := flag.NewFlagSet("bench", flag.ContinueOnError)
	only := fs.String("only", whole, "parts of the comparison, or benchmarks for sizing, with commas; sizing: all of those; aged: those of the aged fleet")
	fs.BoolVar(&b.quick, "quick", false, "one short round, in place of -rounds and -span; for sync, lasting and sizing also a tenth of the size")
	fs.IntVar(&b.rounds, "rounds", 3, "times that each figure is measured; in the part lasting, cycles through all sessions")
	fs.DurationVar(&b.span, "span", 1500*time.Millisecond, "length of one measurement of throughput")
	fs.BoolVar(&b.write, "write", false, "put the results of the chosen parts into the manual")
	fs.StringVar(&b.binary, "binary", "", "the causeway to measure; if empty, CAUSEWAY_BINARY or a new build")
	fs.StringVar(&b.earlier, "earlier", "", "an earlier causeway, which the part lasting measures in the same run")
	fs.StringVar(&b.python, "python", "integrations/python/.venv/bin/python", "a Python with the OpenAI Agents SDK")
	fs.StringVar(&b.litellm, "litellm", "", "the litellm command of a virtual environment, for the part answers and the benchmark responses")
	fs.StringVar(&b.couchdb, "couchdb", "couchdb", "the command of CouchDB 3, for the part sync")
	fs.StringVar(&b.nats, "nats-server", "nats-server", "the command of nats-server 2.11 or later, for the part sync and the benchmark light")
	if err := fs.Parse(args); err != nil {
		return nil, err
	}
	if b.quick {
		b.rounds, b.span = 1, 450*time.Millisecond
	}
	switch *only {
	case "sizing":
		b.only = sizingNames
	case "aged":
		b.only = slices.DeleteFunc(slices.Clone(sizingNames), func(name string) bool { return !strings.HasPrefix(name, agedPrefix) })
	default:
		b.only = strings.Split(*only, ",")
	}
	allIn := func(names []string) bool {
		return !slices.ContainsFunc(b.only, func(name string) bool { return !slices.Contains(names, name) })
	}
	b.sizing = allIn(sizingNames)
	switch {
	case fs.NArg() > 0:
		return nil, fmt.Errorf("%q is no flag", fs.Arg(0))
	case b.rounds < 1 || b.span <= 0:
		return nil, errors.New("-rounds and -span must be above zero")
	case !b.sizing && !allIn(partNames):
		return nil, fmt.Errorf("-only takes either parts (%s) or benchmarks (%s), not %q", whole, strings.Join(sizingNames, ","), *only)
	case b.write && b.sizing && *only != "steady":
		return nil, errors.New("-write needs parts of the comparison, or -only steady")
	}
	return b, nil
}

func (b *bench) runSizing(ctx context.Context) (err error) {
	for _, m := range benchmarks() {
		if !slices.Contains(b.only, m.name) {
			continue
		}
		began := time.Now()
		if failed := m.run(ctx, b); failed != nil {
			err = errors.Join(err, fmt.Errorf("benchmark %s: %w", m.name, failed))
		}
		err, b.rows = errors.Join(err, b.print(os.Stdout)), nil
		progress("benchmark %s took %.1f s", m.name, time.Since(began).Seconds())
	}
	return err
}

func progress(format string, args ...any) {
	fmt.Fprintln(os.Stderr, time.Now().Format(time.TimeOnly), fmt.Sprintf(format, args...))
}
