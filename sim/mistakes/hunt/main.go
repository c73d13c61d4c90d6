// Command hunt looks for the plans that catch each seeded mistake and writes
// down what it found: see package mistakes. It tries those first that are written
// down already. It exits with 1 if a mistake is not caught, or a harmless change is.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/sim/mistakes"
)

func main() {
	err := run(context.Background(), os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

type options struct {
	root, only, out, docs string
	seeds, harmless       uint64
	more                  int
	limit                 time.Duration
	afresh                bool
}

func run(ctx context.Context, args []string) error {
	var o options
	flags := flag.NewFlagSet("hunt", flag.ContinueOnError)
	flags.StringVar(&o.root, "root", ".", "directory of the module")
	flags.StringVar(&o.only, "only", "", "mistakes to hunt, separated by commas; NAME:N skips the first N seeds; empty: all")
	flags.StringVar(&o.out, "out", mistakes.CaughtFile, "file for what was found, below root")
	flags.StringVar(&o.docs, "docs", mistakes.TableFile, "file for the table for people, below root")
	flags.Uint64Var(&o.seeds, "seeds", mistakes.MaxSeeds, "seeds to try for each mistake")
	flags.Uint64Var(&o.harmless, "harmless", 100, "seeds to try for each harmless change")
	flags.IntVar(&o.more, "more", 2, "further plans to find that catch a mistake")
	flags.DurationVar(&o.limit, "limit", 30*time.Minute, "time for each mistake")
	flags.BoolVar(&o.afresh, "afresh", false, "do not try the plans that are written down")
	if err := flags.Parse(args); err != nil {
		return err
	}
	list, err := mistakes.All()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "mistakes")
	if err != nil {
		return err
	}
	err = hunt(ctx, &o, dir, list)
	return errors.Join(err, os.RemoveAll(dir))
}

// chosen returns the names of the mistakes to hunt, each with the number of seeds to skip.
func chosen(only string, list []mistakes.Mistake) (map[string]uint64, error) {
	skips := map[string]uint64{}
	if only == "" {
		for _, m := range list {
			if !m.Missed && m.Area != "excuse" { // those are caught by scenarios of their own
				skips[m.Name] = 0
			}
		}
		return skips, nil
	}
	for item := range strings.SplitSeq(only, ",") {
		name, number, _ := strings.Cut(item, ":")
		if !slices.ContainsFunc(list, func(m mistakes.Mistake) bool { return m.Name == name }) {
			return nil, fmt.Errorf("-only: there is no mistake %q", name)
		}
		skip, err := strconv.ParseUint(cmp.Or(number, "0"), 10, 32)
		if err != nil {
			return nil, fmt.Errorf("-only %s: %w", item, err)
		}
		skips[name] = skip
	}
	return skips, nil
}

func hunt(ctx context.Context, o *options, dir string, list []mistakes.Mistake) error {
	skips, err := chosen(o.only, list)
	if err != nil {
		return err
	}
	r, err := mistakes.Build(ctx, o.root, dir, list)
	if err != nil {
		return err
	}
	h := mistakes.Hunt{More: o.more, MoreWithin: 40}
	known := map[string]mistakes.Catch{}
	if !o.afresh || o.only != "" {
		before, err := mistakes.ReadCaught(o.root, o.out)
		if err != nil {
			return err
		}
		for _, c := range before {
			known[c.Mistake] = c
		}
	}
	var caught []mistakes.Catch
	var wrong []error
	for _, m := range list {
		skip, wanted := skips[m.Name]
		if !wanted {
			if c, ok := known[m.Name]; ok && !m.Missed {
				caught = append(caught, c)
			}
			continue
		}
		if o.afresh {
			delete(known, m.Name)
		}
		h.First, h.Last = skip+1, o.seeds
		if m.Harmless {
			h.Last = o.harmless
		}
		c, took, err := one(ctx, o, r, &h, m.Name, known[m.Name])
		if err != nil {
			wrong = append(wrong, err)
		}
		fmt.Printf("%-32s %5d %v %q %q ignored %d, %v\n", m.Name, c.Needed, c.Plans, c.Check, c.Text, c.Ignored, took)
		switch {
		case m.Harmless && c.Needed != 0:
			wrong = append(wrong, fmt.Errorf("%s is harmless, yet plan %s says %s: %s", m.Name, c.Plans[0], c.Check, c.Text))
		case !m.Harmless && c.Needed == 0:
			wrong = append(wrong, fmt.Errorf("%s was not caught within %d seeds", m.Name, o.seeds))
		case !m.Harmless && !m.Missed:
			caught = append(caught, c)
		}
	}
	wrong = append(wrong, mistakes.WriteCaught(o.root, o.out, caught), mistakes.WriteTable(o.root, o.docs, list, caught))
	unused, err := mistakes.UnusedPlans(o.root, caught)
	wrong = append(wrong, err)
	for _, file := range unused {
		wrong = append(wrong, os.Remove(file))
	}
	return errors.Join(wrong...)
}

func one(ctx context.Context, o *options, r *mistakes.Runner, h *mistakes.Hunt, name string, known mistakes.Catch,
) (mistakes.Catch, time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, o.limit)
	defer cancel()
	start := time.Now()
	c, err := h.Again(ctx, r, known)
	if err == nil && len(c.Plans) == 0 {
		c, err = h.For(ctx, r, name)
		if c.Needed != 0 {
			c.Needed += h.First - 1 // skipped seeds count
		}
		err = errors.Join(err, mistakes.KeepPlans(o.root, c))
	}
	return c, time.Since(start).Round(time.Millisecond), err
}
