package main

import "flag"

// gapFlags say whether a command may succeed with an incomplete result.
type gapFlags struct{ partial, strict bool }

// bind adds --partial with the given usage text, and --strict.
func (g *gapFlags) bind(fs *flag.FlagSet, usage string) {
	fs.BoolVar(&g.partial, "partial", false, usage)
	fs.BoolVar(&g.strict, "strict", false, "fail for an incomplete result even with --partial")
}

func (g *gapFlags) accepted() bool { return g.partial && !g.strict }
