package main

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"
)

// pythonProject is the table [project] of pyproject.toml.
type pythonProject struct {
	Name, Version, Description, Readme, License string
	Dependencies, Classifiers                   []string
	URLs                                        map[string]string

	LicenseFiles   []string            `toml:"license-files"`
	RequiresPython string              `toml:"requires-python"`
	Extras         map[string][]string `toml:"optional-dependencies"`
}

// wheels writes one wheel with the Python client alone, and for each target one with the client and the binary. pip
// puts the binary into the environment's bin directory, so no Python process stands between a signal and the node.
//
// The wheels are not built by Python's tools, because their bytes would then depend on the machine's Python and zlib.
// The script check-install compares them with what those tools build.
func (r *release) wheels() error {
	dir := filepath.Join(r.from, "client/python")
	project, err := readPythonProject(dir)
	if err != nil {
		return err
	}
	if err := r.checkVersion(project.Name, project.Version); err != nil {
		return err
	}
	stem := strings.ReplaceAll(project.Name, "-", "_") + "-" + r.version
	client, err := project.members(dir, stem+".dist-info")
	if err != nil {
		return err
	}
	for _, t := range r.targets {
		binary, err := r.binary(t, stem+".data/scripts/causeway")
		if err != nil {
			return err
		}
		if err := r.wheel(stem, t.wheel, append([]member{binary}, client...)); err != nil {
			return err
		}
	}
	return r.wheel(stem, "any", client)
}

// readPythonProject fails for a key that would be missing from the wheels.
func readPythonProject(dir string) (*pythonProject, error) {
	var file struct{ Project pythonProject }
	decoded, err := toml.DecodeFile(filepath.Join(dir, "pyproject.toml"), &file)
	if err != nil {
		return nil, fmt.Errorf("pyproject.toml: %w", err)
	}
	for _, key := range decoded.Undecoded() {
		if key[0] == "project" {
			return nil, fmt.Errorf("pyproject.toml has the key %s: add it to wheels.go", key)
		}
	}
	return &file.Project, nil
}

// members returns the files that all wheels have. info is the folder for the metadata.
func (p *pythonProject) members(dir, info string) ([]member, error) {
	source, err := readTree(filepath.Join(dir, "src"))
	if err != nil {
		return nil, err
	}
	licenses, err := readMembers(dir, info+"/licenses", p.LicenseFiles...)
	if err != nil {
		return nil, err
	}
	readme, err := os.ReadFile(filepath.Join(dir, p.Readme))
	if err != nil {
		return nil, err
	}
	return append(append(source, licenses...), member{info + "/METADATA", 0o644, p.metadata(readme)}), nil
}

func (p *pythonProject) metadata(readme []byte) []byte {
	var text []byte
	add := func(field string, values ...string) {
		for _, value := range values {
			text = fmt.Appendf(text, "%s: %s\n", field, value)
		}
	}
	add("Metadata-Version", "2.4")
	add("Name", p.Name)
	add("Version", p.Version)
	add("Summary", p.Description)
	for _, label := range slices.Sorted(maps.Keys(p.URLs)) {
		add("Project-URL", label+", "+p.URLs[label])
	}
	add("License-Expression", p.License)
	add("License-File", p.LicenseFiles...)
	add("Classifier", p.Classifiers...)
	add("Requires-Python", p.RequiresPython)
	add("Requires-Dist", p.Dependencies...)
	for _, extra := range slices.Sorted(maps.Keys(p.Extras)) {
		add("Provides-Extra", extra)
		for _, dependency := range p.Extras[extra] {
			requirement, condition, conditional := strings.Cut(dependency, ";")
			if conditional {
				condition = "(" + strings.TrimSpace(condition) + ") and "
			}
			add("Requires-Dist", fmt.Sprintf("%s; %sextra == '%s'", requirement, condition, extra))
		}
	}
	add("Description-Content-Type", "text/markdown")
	return fmt.Appendf(text, "\n%s", readme)
}

// wheel adds the files WHEEL and RECORD to the members, and writes the archive. Dots separate the platform tags.
func (r *release) wheel(stem, platforms string, members []member) error {
	info := stem + ".dist-info/"
	about := []byte("Wheel-Version: 1.0\nGenerator: causeway-release\nRoot-Is-Purelib: true\n")
	for platform := range strings.SplitSeq(platforms, ".") {
		about = fmt.Appendf(about, "Tag: py3-none-%s\n", platform)
	}
	members = append(slices.Clip(members), member{info + "WHEEL", 0o644, about})
	var record []byte
	for _, m := range members {
		sum := sha256.Sum256(m.content)
		digest := base64.RawURLEncoding.EncodeToString(sum[:])
		record = fmt.Appendf(record, "%s,sha256=%s,%d\n", m.name, digest, len(m.content))
	}
	members = append(members, member{info + "RECORD", 0o644, fmt.Appendf(record, "%sRECORD,,\n", info)})
	return r.create(stem+"-py3-none-"+platforms+".whl", func(w io.Writer) error { return r.zip(w, members) })
}
