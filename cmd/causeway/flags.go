package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/causeway-sync/causeway/internal/run/config"
)

// newFlags begins the flags of a subcommand; form is what stands behind its
// name, like "[flags] FILE…". Help is a result: it goes where results go.
func newFlags(name, form string, std streams) *flag.FlagSet {
	fs := flag.NewFlagSet(name, flag.ContinueOnError)
	fs.SetOutput(std.out)
	fs.Usage = func() {
		fmt.Fprintf(fs.Output(), "Usage: causeway %s %s\n\n", name, form)
		fs.PrintDefaults()
	}
	return fs
}

// parseFlags parses arguments that are flags only.
func parseFlags(fs *flag.FlagSet, args []string) error {
	rest, err := parseArgs(fs, args, 0, 0)
	if err == nil && len(rest) > 0 {
		return usagef("%s: unexpected %q", fs.Name(), rest[0])
	}
	return err
}

// parseArgs parses flags and, anywhere between them, from least to most other
// arguments, which it gives back. most -1 means any number. After "--"
// everything is an argument.
func parseArgs(fs *flag.FlagSet, args []string, least, most int) ([]string, error) {
	var rest []string
	for len(args) > 0 {
		if err := parseSome(fs, args); err != nil {
			return nil, err
		}
		left := fs.Args()
		if taken := len(args) - len(left); taken > 0 && args[taken-1] == "--" {
			rest = append(rest, left...)
			break
		}
		if len(left) == 0 {
			break
		}
		rest, args = append(rest, left[0]), left[1:]
	}
	if len(rest) < least {
		return nil, usagef("%s: an argument is missing; see causeway %s --help", fs.Name(), fs.Name())
	}
	if most >= 0 && len(rest) > most {
		return nil, usagef("%s: unexpected %q; see causeway %s --help", fs.Name(), rest[most], fs.Name())
	}
	return rest, nil
}

// parseSome parses flags up to the next argument. It shows the usage only when asked for it:
// an error would be lost above it.
func parseSome(fs *flag.FlagSet, args []string) error {
	out, usage := fs.Output(), fs.Usage
	fs.SetOutput(io.Discard)
	fs.Usage = func() {}
	err := fs.Parse(args)
	fs.SetOutput(out)
	fs.Usage = usage
	switch {
	case err == nil:
		return nil
	case errors.Is(err, flag.ErrHelp):
		usage()
		return err
	}
	text := err.Error()
	if _, name, unknown := strings.Cut(text, "not defined: -"); unknown {
		var names []string
		fs.VisitAll(func(f *flag.Flag) { names = append(names, f.Name) })
		if meant := misspelt(name, names); meant != "" {
			text += "; did you mean --" + meant + "?"
		}
	}
	return usagef("%s: %s; see causeway %s --help", fs.Name(), text, fs.Name())
}

// misspelt gives the one of names that was probably meant by a word that is none of them,
// or nothing: most of it has to be the same, or it is a beginning.
func misspelt(word string, names []string) (meant string) {
	least := min(len(word)/2, 3) + 1
	for _, name := range names {
		d := config.Distance(word, name)
		if strings.HasPrefix(name, word) {
			d = min(d, 1)
		}
		if d < least {
			meant, least = name, d
		}
	}
	return meant
}
