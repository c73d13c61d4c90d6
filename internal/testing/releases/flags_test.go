package releases

import (
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
)

// Each command of the last release still exists with each of its flags, and so does each configuration key.
func TestFlags(t *testing.T) {
	t.Parallel()
	now := commands(t, today(t))
	var released map[string][]string
	must(t, json.Unmarshal(readFile(t, Last.path(t, "flags.json")), &released))
	var gone []string
	for command, flags := range released {
		if _, ok := now[command]; !ok {
			gone = append(gone, fmt.Sprintf("causeway %s is gone", command))
			continue
		}
		for _, flag := range flags {
			if !slices.Contains(now[command], flag) {
				gone = append(gone, fmt.Sprintf("causeway %s: the flag --%s is gone", command, flag))
			}
			if command != "edge" && command != "core" || slices.Contains(flagsWithoutKey, flag) {
				continue
			}
			if err := readKey(command, strings.ReplaceAll(flag, "-", "_")); err != nil {
				gone = append(gone, fmt.Sprintf("causeway %s: a configuration key is gone: %v", command, err))
			}
		}
	}
	checkRemovals(t, gone)
}

// flagsWithoutKey lists the flags of nodes that never were keys of the configuration file.
var flagsWithoutKey = []string{"config", "check", "name"}

var (
	flagLine    = regexp.MustCompile(`(?m)^  --?([\w.-]+)`)
	commandLine = regexp.MustCompile(`(?m)^  ([a-z]+)  +\S`)
)

// commands returns the flags of a command and of all its subcommands, as --help lists them.
func commands(t *testing.T, binary string, command ...string) map[string][]string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), binary, slices.Concat(command, []string{"--help"})...).CombinedOutput()
	if err != nil {
		t.Fatalf("causeway %v --help: %v\n%s", command, err, out)
	}
	flags := []string{}
	for _, m := range flagLine.FindAllStringSubmatch(string(out), -1) {
		flags = append(flags, m[1])
	}
	all := map[string][]string{strings.Join(command, " "): flags}
	if usage, list, _ := strings.Cut(string(out), "\n"); strings.Contains(usage, " COMMAND [flags]") {
		for _, m := range commandLine.FindAllStringSubmatch(list, -1) {
			maps.Copy(all, commands(t, binary, slices.Concat(command, m[1:])...))
		}
	}
	return all
}

// readKey reads a configuration that has a key without a value.
func readKey(role, path string) error {
	keys := strings.Split(path, ".")
	text := strings.Join(keys, ": {") + ": " + strings.Repeat("}", len(keys)-1)
	if role == "edge" {
		cfg := edge.DefaultConfig()
		return config.Parse("edge.yaml", []byte(text), &cfg)
	}
	cfg := core.DefaultConfig()
	return config.Parse("core.yaml", []byte(text), &cfg)
}
