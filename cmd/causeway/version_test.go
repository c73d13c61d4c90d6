package main

import (
	"runtime/debug"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
)

func TestVersionIsTheNumberAndTheCommit(t *testing.T) {
	t.Parallel()
	commit := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"}
	modified := debug.BuildSetting{Key: "vcs.modified", Value: "true"}
	for _, c := range []struct {
		name, module string
		settings     []debug.BuildSetting
		suffix       string
	}{
		{"without git", "(devel)", nil, ""},
		{"a tag is ignored", "v1.9.9", []debug.BuildSetting{commit}, "+0123456789ab"},
		{"changed files", "v1.9.9+dirty", []debug.BuildSetting{commit, modified}, "+0123456789ab.modified"},
		{"go install", "v0.0.0-20300131120000-0123456789ab", nil, "+0123456789ab"},
	} {
		got := versionOfBuild(&debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: c.settings}).String()
		if want := process.Version() + c.suffix; got != want {
			t.Errorf("%s: version %q, want %q", c.name, got, want)
		}
	}
}
