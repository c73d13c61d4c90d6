package main

import (
	"flag"
	"maps"
	"slices"
	"strings"
)

// lastValueWins names the commands whose flags are configuration. A later flag overrides an earlier one, such as that of a
// service file, and an empty value turns a setting off.
var lastValueWins = []string{"edge", "core", "dev"}

// flagsThatMayBeEmpty select nothing, and their empty value means "none". Any other empty value is probably an unset variable.
var flagsThatMayBeEmpty = []string{"actor", "root", "token-file", "tool-call-id"}

// mayBeRepeated is what the usage text of a flag says if the flag collects its values.
const mayBeRepeated = "may be repeated"

// collectFlagValues returns all values that args give to each flag. It sets no flag.
func collectFlagValues(fs *flag.FlagSet, args []string) (map[string][]string, error) {
	values, collector := map[string][]string{}, newFlags(fs.Name())
	fs.VisitAll(func(f *flag.Flag) {
		collect := func(value string) error {
			values[f.Name] = append(values[f.Name], value)
			return nil
		}
		if isSwitch(f) {
			collector.BoolFunc(f.Name, "", collect)
		} else {
			collector.Func(f.Name, "", collect)
		}
	})
	_, err := setFlags(collector, args)
	return values, err
}

// checkFlagValues refuses what a command would otherwise ignore: an empty value, and a second value of a flag that takes one.
// The errors show no value, because a value may be a secret.
func checkFlagValues(fs *flag.FlagSet, values map[string][]string) error {
	if slices.Contains(lastValueWins, fs.Name()) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		f, all := fs.Lookup(name), values[name]
		if isSwitch(f) { // a switch that is given twice loses nothing, unless the values differ
			all = slices.Compact(all)
		}
		if len(all) > 1 && !strings.Contains(f.Usage, mayBeRepeated) {
			return usagef("%s: --%s is given more than once, but takes one value", fs.Name(), name)
		}
		if slices.Contains(all, "") && !slices.Contains(flagsThatMayBeEmpty, name) {
			return usagef("%s: --%s is empty; give it a value, or leave it out", fs.Name(), name)
		}
	}
	return nil
}

// isSwitch reports whether a flag needs no value.
func isSwitch(f *flag.Flag) bool {
	value, ok := f.Value.(interface{ IsBoolFlag() bool })
	return ok && value.IsBoolFlag()
}
