package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/sync/syncconfig"
)

// TestDocumentedConfiguration keeps the table of docs/reference/configuration.md equal to
// the keys of the code. UPDATE=1 writes it.
func TestDocumentedConfiguration(t *testing.T) {
	t.Parallel()
	type key struct{ edge, core, means string }
	keys := map[string]*key{}
	read := func(fs *flag.FlagSet, role func(*key) *string) {
		fs.VisitAll(func(f *flag.Flag) {
			name := strings.ReplaceAll(f.Name, "-", "_")
			means, standard, _ := strings.Cut(strings.TrimSuffix(f.Usage, ")"), " (default ")
			if standard == "" {
				means = f.Usage
			} else {
				standard = "`" + standard + "`"
			}
			k := keys[name]
			if k == nil {
				k = &key{edge: "–", core: "–", means: means}
				keys[name] = k
			} else if k.means != means {
				k.means += "; core: " + means
			}
			*role(k) = standard
		})
	}
	e, c := edge.DefaultConfig(), core.DefaultConfig()
	e.Node, c.Node = "HOST", "HOST-core" // those of this machine
	flags := flag.NewFlagSet("edge", flag.ContinueOnError)
	config.Bind(flags, &e)
	read(flags, func(k *key) *string { return &k.edge })
	flags = flag.NewFlagSet("core", flag.ContinueOnError)
	config.Bind(flags, &c)
	read(flags, func(k *key) *string { return &k.core })
	var names []string
	for name := range keys {
		names = append(names, name)
	}
	slices.Sort(names)
	var b strings.Builder
	b.WriteString("| key | edge | core | meaning |\n|---|---|---|---|\n")
	for _, name := range names {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", name, keys[name].edge, keys[name].core, keys[name].means)
	}
	fmt.Fprintf(&b, "\nA scenario file can set these keys with [`config`](SCENARIOS.md#configuration-keys): `%s`.\n",
		strings.Join(config.Keys[syncconfig.Keys](), "`, `"))
	const path = "../../docs/reference/configuration.md"
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, ok1 := bytes.Cut(text, []byte("<!-- keys -->\n"))
	_, after, ok2 := bytes.Cut(rest, []byte("<!-- end of keys -->\n"))
	if !ok1 || !ok2 {
		t.Fatalf("%s has no place for the table", path)
	}
	want := slices.Concat(before, []byte("<!-- keys -->\n"), []byte(b.String()), []byte("<!-- end of keys -->\n"), after)
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	} else if !bytes.Equal(text, want) {
		t.Errorf("%s differs from the code; run UPDATE=1 go test ./cmd/causeway -run %s and read the change", path, t.Name())
	}
}
