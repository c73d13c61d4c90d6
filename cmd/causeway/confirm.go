package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"github.com/causeway-sync/causeway/internal/auth/trust"
)

// careFlags are the flags of a command that destroys something.
type careFlags struct{ dryRun, yes bool }

func (c *careFlags) bind(fs *flag.FlagSet) {
	fs.BoolVar(&c.dryRun, "dry-run", false, "show what would be affected, and change nothing")
	fs.BoolVar(&c.yes, "yes", false, "do not ask for confirmation; scripts are never asked")
}

// errDeclined ends a command that a person has not confirmed.
var errDeclined = errors.New("nothing was changed")

// preview writes what a command would affect, and reports whether that is worth a question.
type preview func(io.Writer) (harms bool, err error)

// proceed shows the preview if it is wanted, and reports whether the command is to go on.
func (c *careFlags) proceed(ctx context.Context, std streams, show preview) (bool, error) {
	if c.dryRun {
		_, err := show(std.out)
		return false, err
	}
	if c.yes || !typed(std) {
		return true, nil
	}
	if harms, err := show(std.err); err != nil || !harms {
		return err == nil, err
	}
	fmt.Fprint(std.err, "Go on? [y/N] ")
	answer := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(std.in).ReadString('\n') // the end of the input is no yes
		answer <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case <-ctx.Done():
		return false, ctx.Err()
	case line := <-answer:
		if line != "y" && line != "yes" {
			return false, errDeclined
		}
		return true, nil
	}
}

// typed reports whether a person has typed the command at a terminal. A script that was started at a terminal passes that
// terminal on. But an interactive shell gives each command a process group of its own, and a script does not.
func typed(std streams) bool {
	in, reads := std.in.(*os.File)
	out, writes := std.err.(*os.File)
	if !reads || !writes || !term.IsTerminal(int(in.Fd())) || !term.IsTerminal(int(out.Fd())) {
		return false
	}
	foreground, err := unix.IoctlGetInt(int(in.Fd()), unix.TIOCGPGRP)
	if err != nil { // the terminal was not inherited: somebody has opened it for this command
		return true
	}
	return foreground == os.Getpid()
}

// administering returns the preview of an administrator's act.
func administering(ctx context.Context, data string, ask trust.AdminAsk) preview {
	return func(out io.Writer) (bool, error) {
		told, err := administer(ctx, data, trust.AdminAsk{Preview: &ask})
		if err != nil {
			return false, err
		}
		return printEffect(out, told.Effect), nil
	}
}

// printEffect reports whether anything is affected.
func printEffect(out io.Writer, e *trust.Effect) bool {
	for _, loss := range e.Losses {
		fmt.Fprintln(out, plain(loss))
	}
	fmt.Fprintf(out, "Affected: %s", plural(int(e.Sessions), "session"))
	if e.Spaces > 0 {
		fmt.Fprintf(out, " in %s; copies of spaces given up: %d", plural(e.Spaces, "space"), e.Copies)
	}
	fmt.Fprintf(out, "; %s%s", plural(len(e.Edges), "edge"), someOf(e.Edges, len(e.Edges)))
	if len(e.Cores) > 0 {
		fmt.Fprintf(out, "; %s%s", plural(len(e.Cores), "core node"), someOf(e.Cores, len(e.Cores)))
	}
	if e.Unsent > 0 {
		fmt.Fprintf(out, "; %s not passed on", plural(int(e.Unsent), "write"))
	}
	fmt.Fprintln(out)
	return len(e.Losses)+len(e.Edges) > 0
}

// someOf lists the first of so many names, in brackets.
func someOf(names []string, of int) string {
	const most = 10
	if len(names) == 0 {
		return ""
	}
	names = names[:min(len(names), most)]
	if len(names) < of {
		return " (" + plain(strings.Join(names, ", ")) + ", …)"
	}
	return " (" + plain(strings.Join(names, ", ")) + ")"
}
