package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

// options are the flags.
type options struct {
	binary      string
	shops       int
	feeds       int
	rate        int
	readyWithin time.Duration
	patience    time.Duration
	keep        bool
}

// maxFeeds stays below the number of feeds at which a space gets a checkpoint, which a light edge cannot take.
// The steps add up to five feeds to a space.
const maxFeeds = 26

// minShops is enough for a trial at a tenth of the shops, and for one refusal that takes no version back.
const minShops = 12

func main() {
	var o options
	flag.StringVar(&o.binary, "binary", "bin/causeway", "the program under test")
	flag.IntVar(&o.shops, "shops", 2000, "number of shops")
	flag.IntVar(&o.feeds, "feeds", 20, "feeds of each shop: how often it has started")
	flag.IntVar(&o.rate, "rate", 30, "writes a second of all light shops together")
	flag.DurationVar(&o.readyWithin, "ready-within", time.Minute, "how soon a restarted core node must be ready")
	flag.DurationVar(&o.patience, "patience", 10*time.Minute, "how long to wait for any one condition")
	flag.BoolVar(&o.keep, "keep", false, "keep the data and the logs also after a success")
	flag.Parse()
	if err := o.check(); err != nil {
		fmt.Fprintln(os.Stderr, "fleet:", err)
		os.Exit(2)
	}
	if err := run(o); err != nil {
		fmt.Fprintf(os.Stderr, "\nFAILED\n%v\n", err)
		os.Exit(1)
	}
	fmt.Println("\nPASSED")
}

// check reports all that is wrong with the flags, or that this machine lacks.
func (o options) check() error {
	var errs []error
	if flag.NArg() > 0 {
		errs = append(errs, fmt.Errorf("got the arguments %q, want only flags", flag.Args()))
	}
	if o.shops < minShops {
		errs = append(errs, fmt.Errorf("-shops: got %d, want at least %d", o.shops, minShops))
	}
	if o.feeds < 1 || o.feeds > maxFeeds {
		errs = append(errs, fmt.Errorf("-feeds: got %d, want 1 to %d", o.feeds, maxFeeds))
	}
	if o.rate < 1 || o.rate > 10000 {
		errs = append(errs, fmt.Errorf("-rate: got %d, want 1 to 10000", o.rate))
	}
	for _, program := range []string{o.binary, "ss", "tar", browserProgram()} {
		_, err := exec.LookPath(program)
		errs = append(errs, err)
	}
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		return errors.Join(append(errs, err)...)
	}
	// A shop has one connection, and for a moment three more when its pilot measures.
	if want := uint64(max(o.shops, 0))*3 + 1000; files.Cur < want {
		errs = append(errs, fmt.Errorf("ulimit -n: got %d, want %d for %d shops", files.Cur, want, o.shops))
	}
	return errors.Join(errs...)
}

func run(o options) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	dir, err := os.MkdirTemp("", "causeway-fleet-")
	if err != nil {
		return err
	}
	s := &stage{options: o, dir: dir, began: time.Now()}
	s.say("%d shops with %d feeds each, in %s", o.shops, o.feeds, dir)
	err = s.run(ctx)
	report := s.report()
	fmt.Print("\n", report)
	err = errors.Join(append(s.failures, err)...)
	if err == nil && !o.keep {
		return os.RemoveAll(dir)
	}
	fmt.Println("\nThe logs and the data are in", dir)
	return errors.Join(err, os.WriteFile(filepath.Join(dir, "report.txt"), []byte(report), 0o600))
}
