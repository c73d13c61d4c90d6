package main

import (
	"context"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// buildVersion describes the running binary.
type buildVersion struct {
	Version  string `json:"version"`
	Revision string `json:"revision,omitempty"`
	Modified bool   `json:"modified,omitempty"`
	Time     string `json:"time,omitempty"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// readVersion describes the running binary.
func readVersion() buildVersion {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return versionOfBuild(info)
}

// versionOfBuild combines the release number with the commit that the linker recorded. Git tags are ignored.
func versionOfBuild(info *debug.BuildInfo) buildVersion {
	v := buildVersion{Version: process.Version(), Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	// After `go install MODULE@latest`, only the module's pseudo-version names the commit.
	if m := regexp.MustCompile(`\d{14}-([0-9a-f]{12})$`).FindStringSubmatch(info.Main.Version); m != nil {
		v.Revision = m[1]
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			v.Revision = s.Value
		case "vcs.modified":
			v.Modified = s.Value == "true"
		case "vcs.time":
			v.Time = s.Value
		}
	}
	return v
}

// version is the version in one word, as nodes report it.
func version() string { return readVersion().String() }

// String returns the release number and, if it is known, the commit: "1.2.3+0123456789ab".
func (v buildVersion) String() string {
	if v.Revision == "" {
		return v.Version
	}
	s := v.Version + "+" + v.Revision[:min(12, len(v.Revision))]
	if v.Modified {
		s += ".modified"
	}
	return s
}

func runVersion(_ context.Context, args []string, std streams) error {
	fs := newFlags("version")
	asJSON := fs.Bool("json", false, "print the result as JSON")
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	if *asJSON {
		return printJSON(std.out, readVersion())
	}
	v := readVersion()
	_, err := fmt.Fprintf(std.out, "causeway %s %s %s\n", v, v.Go, v.Platform)
	return err
}
