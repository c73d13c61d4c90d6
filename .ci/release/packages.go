package main

import (
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/goreleaser/nfpm/v2"
	_ "github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
	_ "github.com/goreleaser/nfpm/v2/rpm"
)

const maintainer = "causeway <maintainers@causeway.example>"

const description = `Conversations of people and agents, kept at the edge
 causeway keeps conversations at each site, also while the link to the data
 centre is down, and brings them together again without losing any.`

// packages makes one for Debian and one for RPM of each binary for Linux.
func (r *release) packages() (err error) {
	temp, err := os.MkdirTemp("", "causeway-release-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(temp)) }()
	if err := r.write(temp); err != nil {
		return err
	}
	for _, t := range r.targets {
		for format, arch := range map[string]string{"deb": t.debian, "rpm": t.rpm} {
			if arch == "" {
				continue
			}
			if err := r.packageOf(t, format, arch, temp); err != nil {
				return err
			}
		}
	}
	return nil
}

// write makes the files that are not in the source as packages have them.
func (r *release) write(temp string) error {
	unit, err := os.ReadFile(filepath.Join(r.from, "configs/causeway-edge.service"))
	if err != nil {
		return err
	}
	// A core node is the same with another word, and has more to write down at its end.
	core := strings.NewReplacer("an edge", "a core node", "causeway edge", "causeway core", "edge.yaml", "core.yaml",
		"causeway/edge", "causeway/core", "TimeoutStopSec=40", "TimeoutStopSec=55").Replace(string(unit))
	changes, err := os.ReadFile(filepath.Join(r.from, "CHANGELOG.md"))
	if err != nil {
		return err
	}
	manual, err := os.ReadFile(filepath.Join(r.from, ".ci/release/causeway.1"))
	if err != nil {
		return err
	}
	entry := fmt.Sprintf("causeway (%s-1) unstable; urgency=medium\n\n"+
		"  * Release; changelog.gz says what is new.\n\n -- %s  %s\n", r.version, maintainer,
		r.at.UTC().Format(time.RFC1123Z))
	return errors.Join(os.WriteFile(filepath.Join(temp, "causeway-core.service"), []byte(core), 0o644),
		pack(filepath.Join(temp, "changelog.gz"), changes),
		pack(filepath.Join(temp, "changelog.Debian.gz"), []byte(entry)),
		pack(filepath.Join(temp, "causeway.1.gz"), manual))
}

// pack writes a compressed file.
func pack(name string, text []byte) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	z, err := gzip.NewWriterLevel(f, gzip.BestCompression)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	_, err = z.Write(text)
	return errors.Join(err, z.Close(), f.Close())
}

func (r *release) packageOf(t target, format, arch, temp string) error {
	source := func(name string) string { return filepath.Join(r.from, name) }
	file := func(from, to, kind string, mode os.FileMode) *files.Content {
		return &files.Content{Source: from, Destination: to, Type: kind,
			FileInfo: &files.ContentFileInfo{Mode: mode, MTime: r.at}}
	}
	units := "/usr/lib/systemd/system/"
	info := &nfpm.Info{
		Name: "causeway", Arch: arch, Platform: "linux", Version: r.version, VersionSchema: "none", Release: "1",
		Section: "net", Priority: "optional", Maintainer: maintainer, License: "Apache-2.0",
		Description: description, Homepage: "https://github.com/causeway-sync/causeway", MTime: r.at, DisableGlobbing: true,
		Overridables: nfpm.Overridables{
			Contents: files.Contents{
				file(filepath.Join(r.dir, t.name), "/usr/bin/causeway", "", 0o755),
				file(source("configs/causeway-edge.service"), units+"causeway-edge.service", "", 0o644),
				file(filepath.Join(temp, "causeway-core.service"), units+"causeway-core.service", "", 0o644),
				file(source("configs/causeway-backup@.service"), units+"causeway-backup@.service", "", 0o644),
				file(source("configs/causeway-backup@.timer"), units+"causeway-backup@.timer", "", 0o644),
				file(source("configs/causeway-backup.sh"), "/usr/libexec/causeway/backup", "", 0o755),
				file(source(".ci/release/sysusers.conf"), "/usr/lib/sysusers.d/causeway.conf", "", 0o644),
				file("", "/etc/causeway", files.TypeDir, 0o755),
				file(filepath.Join(temp, "changelog.gz"), "/usr/share/doc/causeway/changelog.gz", "", 0o644),
				file(filepath.Join(temp, "causeway.1.gz"), "/usr/share/man/man1/causeway.1.gz", "", 0o644),
			},
			Scripts: nfpm.Scripts{PostInstall: source(".ci/release/scripts/installed.sh"),
				PreRemove: source(".ci/release/scripts/removing.sh"), PostRemove: source(".ci/release/scripts/removed.sh")},
			RPM: nfpm.RPM{BuildHost: "localhost", Summary: strings.SplitN(description, "\n", 2)[0]},
		},
	}
	// installed.sh creates the files in /etc, because dpkg asks about an edited file that the package changes.
	// RPM must still own them, or an upgrade from 0.5.0 would rename them.
	for _, name := range []string{"core.yaml", "edge.yaml"} {
		info.Contents = append(info.Contents,
			file(source(".ci/release/"+name), "/usr/share/causeway/"+name, "", 0o644),
			file(source("configs/"+name), "/usr/share/doc/causeway/examples/"+name, "", 0o644),
			file("", "/etc/causeway/"+name, files.TypeRPMGhost, 0o644))
	}
	if format == "deb" {
		info.Depends = []string{"systemd | systemd-standalone-sysusers | passwd"}
		info.Contents = append(info.Contents,
			file(filepath.Join(temp, "changelog.Debian.gz"), "/usr/share/doc/causeway/changelog.Debian.gz", "", 0o644),
			file(source(".ci/release/copyright"), "/usr/share/doc/causeway/copyright", "", 0o644),
			file(source(".ci/release/lintian"), "/usr/share/lintian/overrides/causeway", "", 0o644))
	} else {
		info.Contents = append(info.Contents, file(source("LICENSE"), "/usr/share/licenses/causeway/LICENSE", "", 0o644))
	}
	packager, err := nfpm.Get(format)
	if err != nil {
		return err
	}
	if err := nfpm.PrepareForPackager(info, format); err != nil {
		return err
	}
	return r.create(packager.ConventionalFileName(info), func(w io.Writer) error { return packager.Package(info, w) })
}
