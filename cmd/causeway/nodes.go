package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/auth/authn"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/node/admission"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
)

func runEdge(ctx context.Context, args []string, std streams) error {
	return runNode(ctx, "edge", "", args, std, edge.DefaultConfig, edge.Check,
		func(cfg *edge.Config, named bool, log *slog.Logger) (openNode[edge.Config], error) {
			e, err := openNamed(&cfg.Node, named, func() (*edge.Edge, error) { return edge.Open(ctx, *cfg, version(), log) })
			if err != nil {
				return nil, err
			}
			fmt.Fprintf(std.out, "edge %s %s at %s\n", cfg.Node, answers(e.Listening()), e.URL())
			return e, nil
		})
}

func runCore(ctx context.Context, args []string, std streams) error {
	return runNode(ctx, "core", "-core", args, std, core.DefaultConfig, core.Check,
		func(cfg *core.Config, named bool, log *slog.Logger) (openNode[core.Config], error) {
			c, err := openNamed(&cfg.Node, named, func() (*core.Core, error) { return core.Open(ctx, *cfg, version(), log) })
			if err != nil {
				return nil, err
			}
			fmt.Fprintf(std.out, "core node %s %s at %s, edges connect to %s\n",
				cfg.Node, answers(c.Listening()), c.URL(), c.NATS())
			return c, nil
		})
}

// openNode is an edge or a core node with a configuration of type T.
type openNode[T any] interface {
	Run(context.Context) error
	Reload(context.Context, T) error
	Log() *slog.Logger
}

// nodeKeys are keys that the configurations of both kinds of node have.
type nodeKeys struct {
	node, data, log, api *string
	limits               *admission.LimitsConfig
	tokens               *authn.Config
	accounts             *[]string
	insecure             *bool
}

// keysOf takes an *edge.Config or a *core.Config.
func keysOf(cfg any) nodeKeys {
	if c, ok := cfg.(*edge.Config); ok {
		return nodeKeys{&c.Node, &c.Data, &c.Log, &c.API, &c.Limits, &c.Tokens, &c.Accounts, &c.Insecure}
	}
	c := cfg.(*core.Config)
	return nodeKeys{&c.Node, &c.Data, &c.Log, &c.API, &c.Limits, &c.Tokens, &c.Accounts, &c.Insecure}
}

// runNode reads the configuration of a node, names the node after the machine and suffix if
// nothing else does, and runs it. With --check it calls check instead.
func runNode[T interface{ Validate() error }](
	ctx context.Context, role, suffix string, args []string, std streams,
	defaults func() T, check func(context.Context, T, *slog.Logger) error,
	open func(cfg *T, named bool, log *slog.Logger) (openNode[T], error),
) error {
	cfg := defaults()
	key := keysOf(&cfg)
	unnamed := *key.node
	data := nodeData(role)
	*key.node, *key.data = "", data
	checkOnly, err := loadNode(role, args, &cfg)
	if err != nil {
		return err
	}
	if inPackage(*key.data) {
		if _, err := actAsOwner(*key.data); err != nil { // until the process ends
			return err
		}
	}
	named := *key.node != ""
	if !named {
		*key.node = hostNode(thisHost(), suffix, unnamed)
	}
	if err := asJoined(cfg).Validate(); err != nil {
		return usageError{err}
	}
	if checkOnly {
		return checkNode(role, key, std, func(log *slog.Logger) (string, error) {
			if inPackage(*key.data) {
				warnOfSandbox(&cfg, log)
			}
			return openNamed(key.node, named, func() (string, error) { return *key.node, check(ctx, asJoined(cfg), log) })
		})
	}
	if err := joinAtStart(ctx, role, joiner{data: *key.data, name: *key.node, needs: needsOf(cfg)}, named, std.out); err != nil {
		return err
	}
	outlast()
	if ownsProcess(ctx) {
		process.RaiseMaxProcs()
		ctx = lifecycle.WithBeat(ctx)
		defer node.TuneCollector(ctx, key.limits)()
	}
	lines := newLogQueue(std.err)
	defer lines.Close()
	log, level, err := newLog(lines, *key.log)
	if err != nil {
		return err
	}
	if ownsProcess(ctx) {
		relaxTimers(ctx, log)
	}
	hangups := catchHangups()
	n, err := open(&cfg, named, log)
	if err != nil {
		return err
	}
	read := func() (T, error) {
		again := defaults()
		*keysOf(&again).node, *keysOf(&again).data = *key.node, data
		_, err := loadNode(role, args, &again)
		return again, err
	}
	go reloadOnHangup(ctx, hangups, n.Log(), cfg, read, func(again T) error {
		_, next, err := newLog(io.Discard, *keysOf(&again).log)
		if err == nil {
			err = n.Reload(ctx, again)
		}
		if err == nil {
			level.Set(next.Level())
		}
		return err
	})
	process.NotifyReady(log) // without waiting for a core or a quorum: the other nodes may start later
	return n.Run(ctx)
}

func answers(listening bool) string {
	if listening {
		return "answers"
	}
	return "is to answer"
}

// outlast has a node go on when a terminal, a tool that rotates logs or the reader of its
// log hangs up. A crash ends it by a signal: the exit code that Go would give, 2, means a
// wrong configuration, after which no supervisor starts it again.
func outlast() {
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE)
	debug.SetTraceback("crash")
}

// loadNode reads the file that --config names into cfg, then the other flags
// over it. It reports whether --check was given.
func loadNode[T any](role string, args []string, cfg *T) (checkOnly bool, err error) {
	fs := newFlags(role)
	file := fs.String("config", "", "`FILE` YAML configuration file; flags override it")
	fs.BoolVar(&checkOnly, "check", false, "check the configuration and the files that it names, then exit; the node may be running")
	flags := config.Bind(fs, cfg)
	name := fs.Lookup("node")
	fs.Var(name.Value, "name", name.Usage) // preferred, because in other commands --node is an address
	name.Usage = "`NAME` same as --name"
	if err := parseFlags(fs, args); err != nil {
		return false, err
	}
	if checkOnly && *file != "" {
		var flagged T
		if err := flags.Apply(&flagged); err != nil {
			return false, usageError{err}
		}
		if err := checkAsService(role, *file, *keysOf(&flagged).data, fs); err != nil {
			return false, fmt.Errorf("check as the service: %w", err)
		}
	}
	if *file != "" {
		if err := loadConfig(*file, cfg); err != nil {
			return false, usageError{err}
		}
	}
	if err := flags.Apply(cfg); err != nil {
		return false, usageError{err}
	}
	return checkOnly, nil
}

func newLog(w io.Writer, name string) (*slog.Logger, *slog.LevelVar, error) {
	level := new(slog.LevelVar)
	if err := level.UnmarshalText([]byte(name)); err != nil {
		return nil, nil, usageError{&config.FieldError{Path: "log", Got: fmt.Sprintf("%q", name), Rule: "debug, info, warn or error"}}
	}
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level})), level, nil
}

// relaxTimers lets the process wake less often. A node works without that, so a failure is only logged.
func relaxTimers(ctx context.Context, log *slog.Logger) {
	err := process.RelaxTimers()
	if err == nil {
		return
	}
	level := slog.LevelInfo
	if errors.Is(err, errors.ErrUnsupported) { // the build has cgo, which an operator cannot change
		level = slog.LevelDebug
	}
	log.LogAttrs(ctx, level, "timer slack not set: the node wakes more often", slog.Any("error", err))
}
