package e2etest

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

const nodeVariable = "CAUSEWAY_E2E_NODE"

// BeNode is the entry of the environment with which a test binary acts as `causeway core` or `causeway edge`. Such a
// node needs no build, and the race detector watches it too.
const BeNode = nodeVariable + "=1"

// Main runs the tests of a package, or with [BeNode] a node. Each package whose tests start processes calls it from TestMain.
func Main(m *testing.M) {
	if os.Getenv(nodeVariable) == "" {
		nodetest.Main(m)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := fmt.Errorf("a test binary has no command %q", os.Args[1])
	switch os.Args[1] {
	case "core":
		cfg := core.DefaultConfig()
		err = runNode(ctx, &cfg, &cfg.Log, core.Open)
	case "edge":
		cfg := edge.DefaultConfig()
		err = runNode(ctx, &cfg, &cfg.Log, edge.Open)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "causeway:", err)
		os.Exit(1)
	}
	os.Exit(0)
}

type openNode interface {
	URL() string
	Run(context.Context) error
}

// runNode reads the flags into cfg, of which logLevel is a field, and runs the node.
func runNode[C any, N openNode](ctx context.Context, cfg *C, logLevel *string, open func(context.Context, C, string, *slog.Logger) (N, error)) error {
	fs := flag.NewFlagSet(os.Args[1], flag.ContinueOnError)
	fs.Usage = func() {}
	flags := config.Bind(fs, cfg)
	if err := fs.Parse(os.Args[2:]); err != nil {
		return err
	}
	if err := flags.Apply(cfg); err != nil {
		return err
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(*logLevel)); err != nil {
		return err
	}
	n, err := open(ctx, *cfg, "test", slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level})))
	if err != nil {
		return err
	}
	fmt.Println(os.Args[1], "answers at", n.URL())
	return n.Run(ctx)
}
