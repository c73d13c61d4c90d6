package main

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// npmClient writes the package of the JavaScript client, with the files that `npm pack` would take.
func (r *release) npmClient() error {
	dir := filepath.Join(r.from, "client/js")
	text, err := os.ReadFile(filepath.Join(dir, "package.json"))
	if err != nil {
		return err
	}
	var manifest struct {
		Name, Version string
		Files         []string
	}
	if err := json.Unmarshal(text, &manifest); err != nil {
		return fmt.Errorf("package.json: %w", err)
	}
	if err := r.checkVersion(manifest.Name, manifest.Version); err != nil {
		return err
	}
	names := []string{"package.json", "README.md"}
	for _, pattern := range manifest.Files {
		found, err := fs.Glob(os.DirFS(dir), pattern)
		if len(found) == 0 {
			return errors.Join(fmt.Errorf("package.json: no file matches %q", pattern), err)
		}
		names = append(names, found...)
	}
	members, err := readMembers(dir, "package", names...)
	if err != nil {
		return err
	}
	return r.npmPackage(manifest.Name, members...)
}

// npmBinaries writes one package for each target. The command is the binary itself, so the package needs no install
// script and no wrapper. The client is a separate package, because applications install it on all platforms.
func (r *release) npmBinaries() error {
	for _, t := range r.targets {
		name := "@causeway-sync/cli-" + t.npm
		system, cpu, _ := strings.Cut(t.npm, "-")
		manifest, err := json.MarshalIndent(map[string]any{
			"name": name, "version": r.version, "license": "Apache-2.0", "description": "The causeway command for " + t.npm,
			"os": []string{system}, "cpu": []string{cpu}, "bin": map[string]string{"causeway": "causeway"},
		}, "", "  ")
		if err != nil {
			return err
		}
		binary, err := r.binary(t, "package/causeway")
		if err != nil {
			return err
		}
		if err := r.npmPackage(name, member{"package/package.json", 0o644, manifest}, binary); err != nil {
			return err
		}
	}
	return nil
}

// npmPackage adds the licence to the members, and writes them under the file name that `npm pack` would choose.
func (r *release) npmPackage(name string, members ...member) error {
	license, err := readMembers(r.from, "package", "LICENSE")
	if err != nil {
		return err
	}
	file := strings.NewReplacer("@", "", "/", "-").Replace(name) + "-" + r.version + ".tgz"
	return r.create(file, func(w io.Writer) error {
		z := gzip.NewWriter(w)
		return errors.Join(r.tar(z, append(members, license...)), z.Close())
	})
}
