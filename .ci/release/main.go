// Command release makes packages for Debian, RPM, pip and npm, a container image, a list of contents and checksums
// from the binaries in a directory. It also packs the manual, which `make docs` must have built in the source.
//
// Equal binaries and an equal source give equal bytes: the version comes from the
// source, and all dates are that of the commit which the Go linker recorded.
//
//	go run . -from ../.. DIRECTORY
package main

import (
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// target is a binary, and what others call its architecture.
type target struct {
	name          string // of the binary
	debian, rpm   string // no packages if empty
	arch, variant string // of the image
	wheel         string // platform tags, separated by dots. A static binary runs with glibc and with musl.
	npm           string // process.platform and process.arch of Node
}

var targets = []target{
	{name: "causeway-linux-amd64", debian: "amd64", rpm: "x86_64", arch: "amd64",
		wheel: "manylinux_2_17_x86_64.musllinux_1_1_x86_64", npm: "linux-x64"},
	{name: "causeway-linux-arm64", debian: "arm64", rpm: "aarch64", arch: "arm64", variant: "v8",
		wheel: "manylinux_2_17_aarch64.musllinux_1_1_aarch64", npm: "linux-arm64"},
	{name: "causeway-linux-armv7", debian: "armhf", rpm: "armv7hl", arch: "arm", variant: "v7",
		wheel: "manylinux_2_17_armv7l.musllinux_1_1_armv7l", npm: "linux-arm"},
	{name: "causeway-darwin-arm64", wheel: "macosx_13_0_arm64", npm: "darwin-arm64"},
}

// release is what is made.
type release struct {
	from, dir string // the source; the binaries, and what is made of them
	site      string // the manual, as MkDocs has built it
	version   string // such as 1.2.3
	revision  string
	at        time.Time
	targets   []target // whose binaries are there
	builds    []*buildinfo.BuildInfo
}

func main() {
	from := flag.String("from", "../..", "directory of the source")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: release [-from SOURCE] DIRECTORY")
		os.Exit(2)
	}
	if err := run(*from, flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func run(from, dir string) error {
	version, err := readVersion(from)
	if err != nil {
		return err
	}
	r := &release{from: from, dir: dir, site: filepath.Join(from, "bin/docs"), version: version}
	for _, t := range targets {
		err := r.read(t)
		if errors.Is(err, os.ErrNotExist) {
			continue // make release PLATFORMS=… wants fewer
		}
		if err != nil {
			return err
		}
		r.targets = append(r.targets, t)
	}
	if len(r.targets) == 0 {
		return fmt.Errorf("no binary is in %s", dir)
	}
	return r.writeAll()
}

// writeAll writes all files of the release beside the binaries.
func (r *release) writeAll() error {
	for _, make := range []func() error{r.wheels, r.npmClient, r.npmBinaries, r.packages, r.image, r.manual, r.contents, r.sums} {
		if err := make(); err != nil {
			return err
		}
	}
	return nil
}

// read takes the commit and its date from a binary; all must have the same.
func (r *release) read(t target) error {
	b, err := buildinfo.ReadFile(filepath.Join(r.dir, t.name))
	if err != nil {
		return err
	}
	set := make(map[string]string)
	for _, s := range b.Settings {
		set[s.Key] = s.Value
	}
	at, err := time.Parse(time.RFC3339, set["vcs.time"])
	if err != nil {
		return fmt.Errorf("%s does not say of which commit it is (go build -buildvcs=true): %w", t.name, err)
	}
	revision := set["vcs.revision"]
	if r.revision != "" && revision != r.revision {
		return fmt.Errorf("%s is of commit %s, others are of %s", t.name, revision, r.revision)
	}
	r.revision, r.at = revision, at
	r.builds = append(r.builds, b)
	return nil
}

const versionFile = "internal/run/process/VERSION"

// readVersion returns the release number of the source. Only three numbers are spelled alike in all package formats.
func readVersion(from string) (string, error) {
	text, err := os.ReadFile(filepath.Join(from, versionFile))
	if err != nil {
		return "", err
	}
	version := strings.TrimSpace(string(text))
	if !regexp.MustCompile(`^\d+\.\d+\.\d+$`).MatchString(version) {
		return "", fmt.Errorf("%s has %q, want three numbers such as 1.2.3", versionFile, version)
	}
	return version, nil
}

// checkVersion fails if a client's copy of the release number is out of date.
func (r *release) checkVersion(client, version string) error {
	if version != r.version {
		return fmt.Errorf("%s has version %s, not %s: run UPDATE=1 go test ./integrations/install",
			client, version, r.version)
	}
	return nil
}

// create writes a file of the release.
func (r *release) create(name string, write func(io.Writer) error) error {
	f, err := os.Create(filepath.Join(r.dir, name))
	if err != nil {
		return err
	}
	if err := errors.Join(write(f), f.Close()); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// sums writes the checksums of all files that are there, as sha256sum -c reads them.
func (r *release) sums() error {
	made, err := os.ReadDir(r.dir)
	if err != nil {
		return err
	}
	return r.create("SHA256SUMS", func(w io.Writer) error {
		for _, e := range made {
			if e.IsDir() || e.Name() == "SHA256SUMS" {
				continue
			}
			b, err := os.ReadFile(filepath.Join(r.dir, e.Name()))
			if err != nil {
				return err
			}
			if _, err := fmt.Fprintf(w, "%x  %s\n", sha256.Sum256(b), e.Name()); err != nil {
				return err
			}
		}
		return nil
	})
}
