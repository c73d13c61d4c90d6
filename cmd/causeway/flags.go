package main

import (
	"errors"
	"flag"
	"io"
	"strings"

	"github.com/causeway-sync/causeway/internal/run/config"
)

// newFlags returns an empty flag set for the named command. It prints nothing: dispatch prints the help, and run the
// errors. See [describeFlag] for the form of usage texts.
func newFlags(name string) *flag.FlagSet {
	fs := flag.NewFlagSet(name, flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.Usage = func() {}
	return fs
}

func flagNames(fs *flag.FlagSet) (names []string) {
	visitListed(fs, func(f *flag.Flag) { names = append(names, f.Name) })
	return names
}

// visitListed visits the flags that the help lists: those with a usage text.
func visitListed(fs *flag.FlagSet, visit func(*flag.Flag)) {
	fs.VisitAll(func(f *flag.Flag) {
		if f.Usage != "" {
			visit(f)
		}
	})
}

// helpRequest is the error of [parseArgs] for --help. It ends the command, and tells the caller what the command takes.
type helpRequest struct {
	flags       *flag.FlagSet
	least, most int // arguments
}

func (helpRequest) Error() string { return "help requested" }

// parseFlags parses arguments that are flags only.
func parseFlags(fs *flag.FlagSet, args []string) error {
	_, err := parseArgs(fs, args, 0, 0)
	return err
}

// parseArgs parses flags and, anywhere between them, from least to most other
// arguments, which it gives back. most -1 means any number. After "--"
// everything is an argument. Every command gets the checks of [checkFlagValues] here.
func parseArgs(fs *flag.FlagSet, args []string, least, most int) ([]string, error) {
	values, err := collectFlagValues(fs, args)
	if errors.Is(err, flag.ErrHelp) {
		return nil, helpRequest{fs, least, most}
	} else if err != nil {
		return nil, flagError(fs, err)
	}
	if err := checkFlagValues(fs, values); err != nil {
		return nil, err
	}
	rest, err := setFlags(fs, args)
	if err != nil {
		return nil, flagError(fs, err)
	}
	if len(rest) < least {
		return nil, usagef("%s: an argument is missing; see causeway %s --help", fs.Name(), fs.Name())
	}
	if most >= 0 && len(rest) > most {
		return nil, usagef("%s: unexpected %q; see causeway %s --help", fs.Name(), rest[most], fs.Name())
	}
	if len(rest) > 0 && rest[0] == "" { // the first argument says what the command is about
		return nil, usagef("%s: the first argument is empty; see causeway %s --help", fs.Name(), fs.Name())
	}
	return rest, nil
}

// setFlags sets the flags in args, and returns the other arguments.
func setFlags(fs *flag.FlagSet, args []string) (rest []string, _ error) {
	for len(args) > 0 {
		if err := fs.Parse(args); err != nil {
			return nil, err
		}
		left := fs.Args()
		if taken := len(args) - len(left); len(left) == 0 || taken > 0 && args[taken-1] == "--" {
			return append(rest, left...), nil
		}
		rest, args = append(rest, left[0]), left[1:]
	}
	return rest, nil
}

// flagError turns an error of package flag into a usageError, and suggests a flag for a misspelt one.
func flagError(fs *flag.FlagSet, err error) error {
	text := err.Error()
	if _, name, unknown := strings.Cut(text, "not defined: -"); unknown {
		if meant := misspelt(name, flagNames(fs)); meant != "" {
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

func given(fs *flag.FlagSet, name string) (yes bool) {
	fs.Visit(func(f *flag.Flag) { yes = yes || f.Name == name })
	return yes
}
