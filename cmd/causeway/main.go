// Command causeway keeps sessions of conversations at the edge and syncs them
// with a core cluster. This package is the only place that knows arguments,
// signals, the terminal and exit codes; commands.go lists the commands. The
// programs behind dev, backup, import and export are in internal/tool.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/internal/sync/origins"
)

// Exit codes.
const (
	exitOK     = 0
	exitFailed = 1
	exitUsage  = 2 // wrong arguments or configuration, or an unfit build
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	ctx, drained := front.WatchDrain(ctx)
	giveUp(ctx, drained, os.Exit)
	code := run(context.WithValue(ctx, processKey{}, true), os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

type processKey struct{}

// ownsProcess reports whether a command has the process to itself. Only then may it tune timers and the collector: a
// node takes the collector's memory limit for its own, and tests run many commands and nodes in one process.
func ownsProcess(ctx context.Context) bool { return ctx.Value(processKey{}) != nil }

// stopMax is how long a command may take to end after the first signal. A node with running answers gets [front.DrainTime] more.
const stopMax = 9500 * time.Millisecond

// giveUp ends the process as a second signal would, when it has not ended in time: a log that
// nobody reads, a full disk or a directory that is gone may hold it up. What a node has
// acknowledged is on its disk.
func giveUp(ctx context.Context, drained func() bool, exit func(code int)) {
	context.AfterFunc(ctx, func() {
		time.Sleep(stopMax)
		if drained() {
			time.Sleep(front.DrainTime)
		}
		exit(exitFailed)
	})
}

// streams are where a command reads and writes. Results go to out, everything
// else to err.
type streams struct {
	in       io.Reader
	out, err io.Writer
}

// usageError is a mistake in the arguments or the configuration: exit code 2.
type usageError struct{ err error }

func (e usageError) Error() string { return e.err.Error() }
func (e usageError) Unwrap() error { return e.err }

// usagef makes a usageError.
func usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }

// errShown says that the person has been told already.
var errShown = errors.New("the reason was shown")

// run carries out one command line and gives the exit code.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	if len(args) > 0 && slices.Contains([]string{"--version", "-version", "-v"}, args[0]) {
		args = append([]string{"version"}, args[1:]...)
	}
	err := dispatch(ctx, rootCommand(), args, streams{stdin, stdout, stderr})
	return exitCode(ctx, err, stderr)
}

func exitCode(ctx context.Context, err error, stderr io.Writer) int {
	if err == nil {
		return exitOK
	}
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		fmt.Fprintln(stderr, "causeway: stopped")
		return exitFailed
	}
	if !errors.Is(err, errShown) {
		for line := range strings.Lines(explainDenied(explainHTTPS(err)).Error()) {
			fmt.Fprintln(stderr, "causeway:", plain(strings.TrimSpace(line)))
		}
		if p, ok := errors.AsType[*client.Problem](err); ok && p.Docs != "" {
			fmt.Fprintln(stderr, "causeway: see", plain(p.Docs))
		}
	}
	if _, ok := errors.AsType[usageError](err); ok || errors.Is(err, disk.ErrUnfitBuild) {
		return exitUsage
	}
	if _, ok := errors.AsType[*config.FieldError](err); ok || errors.Is(err, origins.ErrWrongNode) || errors.Is(err, inventory.ErrOrdered) || errors.Is(err, store.ErrKey) ||
		errors.Is(err, store.ErrFormat) || errors.Is(err, credentials.ErrOtherCluster) {
		return exitUsage
	}
	return exitFailed
}
