package config

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

type sharedKeys struct {
	Pause Duration `yaml:"long_pause"`
	Cache Bytes    `yaml:"cache" role:"edge"`
	Packs bool     `yaml:"packs" role:"core"`
}

type edgeKeys struct {
	Name   string     `yaml:"name"`
	Shared sharedKeys `yaml:",inline" role:"edge"`
}

// Inline keys stand beside the others in a file and among the flags. Those of another role are unknown.
func TestInlineKeys(t *testing.T) {
	t.Parallel()
	if got, want := Keys[edgeKeys](), []string{"name", "long_pause", "cache"}; !slices.Equal(got, want) {
		t.Errorf("keys %q, want %q", got, want)
	}
	var got edgeKeys
	if err := Parse("f", []byte("name: a\ncache: 2MB\nlong_pause: 1s\n"), &got); err != nil {
		t.Fatal(err)
	}
	fs := flag.NewFlagSet("edge", flag.ContinueOnError)
	flags := Bind(fs, &got)
	if err := fs.Parse([]string{"--long-pause=2s"}); err != nil {
		t.Fatal(err)
	}
	if err := flags.Apply(&got); err != nil {
		t.Fatal(err)
	}
	if want := (edgeKeys{"a", sharedKeys{Pause: Duration(2 * time.Second), Cache: 2e6}}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if fs.Lookup("packs") != nil {
		t.Error("an edge has the flag of a core node")
	}
	if err := Parse("f", []byte("packs: true\n"), &got); err == nil || !strings.Contains(err.Error(), "f:1: packs: got an unknown key") {
		t.Errorf("the key of a core node gives %v", err)
	}
}

func TestKeyDeclaredTwice(t *testing.T) {
	t.Parallel()
	type twice struct {
		Cache  Bytes      `yaml:"cache"`
		Shared sharedKeys `yaml:",inline"`
	}
	defer func() {
		if got := fmt.Sprint(recover()); !strings.Contains(got, "the key cache a second time") {
			t.Errorf("got the panic %q", got)
		}
	}()
	Keys[twice]()
}

func TestSetReadsWhatChangedWrites(t *testing.T) {
	t.Parallel()
	base := sharedKeys{Pause: Duration(time.Second), Cache: 1}
	want := sharedKeys{Pause: Duration(90 * time.Second), Cache: 1, Packs: true}
	entries := Changed(want, base)
	if !slices.Equal(entries, []Entry{{"long_pause", "1m30s"}, {"packs", "true"}}) {
		t.Errorf("changed: %v", entries)
	}
	got := base
	for _, e := range entries {
		if wrong := Set(&got, e); wrong != nil {
			t.Error(wrong)
		}
	}
	for e, text := range map[Entry]string{
		{"cache", "much"}: `cache: got "much", want a size like 64MB`,
		{"cach", "1"}:     "cach: got an unknown key, want one of the known keys; nearest is cache",
	} {
		if wrong := Set(&got, e); wrong == nil || wrong.Error() != text {
			t.Errorf("%v gives %v, want %s", e, wrong, text)
		}
	}
	if got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
