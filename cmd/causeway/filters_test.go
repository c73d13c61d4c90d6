package main

import (
	"flag"
	"slices"
	"strings"
	"testing"
)

// Every command refuses an empty value and a second value of each flag. The test has its own list of exceptions.
func TestNoFlagValueIsIgnored(t *testing.T) {
	t.Parallel()
	repeatable := []string{"session create label", "import label", "session search role", "restore increment", "unerase increment",
		"feed signing-secret", "feed header", "feed secret-header"}
	tried := 0
	for _, c := range commandTree(rootCommand()) {
		name := strings.TrimPrefix(c.path, "causeway ")
		if c.run == nil || name == "edge" || name == "core" || name == "dev" {
			continue
		}
		refuses := func(want string, args ...string) {
			t.Helper()
			tried++
			if code, out, errs := cli(t, "", append(strings.Fields(name), args...)...); code != exitUsage || out != "" || !strings.Contains(errs, want) {
				t.Errorf("%s %q: exit %d, %q, %q; want a usage error with %q", c.path, args, code, out, errs, want)
			}
		}
		syntax := c.syntax(t.Context())
		if syntax.most != 0 {
			refuses("the first argument is empty", make([]string, max(syntax.least, 1))...)
		}
		syntax.flags.VisitAll(func(f *flag.Flag) {
			dashed := "--" + f.Name
			if !slices.Contains(repeatable, name+" "+f.Name) {
				refuses(dashed+" is given more than once", dashed+"=true", "argument", "-"+f.Name+"=false")
			}
			if !slices.Contains([]string{"actor", "root", "token-file", "tool-call-id"}, f.Name) {
				refuses(dashed+" is empty", dashed+"=")
			}
		})
	}
	if tried < 500 {
		t.Errorf("%d command lines tried, want 500 or more", tried)
	}
}

func TestFlagsThatMayComeTwice(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"edge", "core", "dev"} {
		c, _ := rootCommand().find([]string{name})
		if err := parseFlags(c.syntax(t.Context()).flags, []string{"--data", "", "--data", "last"}); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if code, _, errs := cli(t, "", "dev", "--cores", "1", "--cores", "2"); code != exitUsage || !strings.Contains(errs, "1, 3 or 5") {
		t.Errorf("dev --cores 1 --cores 2: exit %d, %s; want the last value to be judged", code, errs)
	}
	_, node := fakeNode(t)
	ok(t, "session", "create", "s", "--label", "a=1", "--label", "b=2", "--json", "--json", "--actor", "", "--node", node)
	ok(t, "session", "append", "s", "user", "", "--node", node)
	ok(t, "session", "append", "--node", node, "s", "user", "--", "--node")
	if out := ok(t, "session", "get", "s", "--node", node); !containsAll(out, []string{"a=1", "b=2", "--node"}) {
		t.Errorf("session get = %s, want both labels and the text --node", out)
	}
}
