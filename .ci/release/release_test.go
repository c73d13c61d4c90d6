package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const checkout = "../.."

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, dir, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, name))
	check(t, err)
	return content
}

func writeFile(t *testing.T, dir, name, content string) {
	t.Helper()
	file := filepath.Join(dir, name)
	check(t, os.MkdirAll(filepath.Dir(file), 0o700))
	check(t, os.WriteFile(file, []byte(content), 0o700))
}

// newRelease returns a release of this checkout for all targets. Each binary is a text file with its own name.
func newRelease(t *testing.T) *release {
	t.Helper()
	version, err := readVersion(checkout)
	check(t, err)
	r := &release{from: checkout, dir: t.TempDir(), site: t.TempDir(), version: version, revision: "0123abc", targets: targets,
		at: time.Date(2020, 1, 31, 12, 0, 0, 0, time.UTC), builds: []*buildinfo.BuildInfo{{GoVersion: "go1.26.0"}}}
	for _, target := range targets {
		writeFile(t, r.dir, target.name, target.name)
	}
	writeFile(t, r.site, "start/quickstart.html", "Quickstart")
	return r
}

// readWheel returns the files of a wheel by name, after it has checked their dates and their lines in RECORD.
func readWheel(t *testing.T, r *release, stem, platforms string) map[string]member {
	t.Helper()
	content := readFile(t, r.dir, stem+"-py3-none-"+platforms+".whl")
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	check(t, err)
	record, err := fs.ReadFile(archive, stem+".dist-info/RECORD")
	check(t, err)
	files := make(map[string]member)
	for _, f := range archive.File {
		content, err := fs.ReadFile(archive, f.Name)
		check(t, err)
		sum := sha256.Sum256(content)
		line := fmt.Sprintf("%s,sha256=%s,%d\n", f.Name, base64.RawURLEncoding.EncodeToString(sum[:]), len(content))
		if path.Base(f.Name) == "RECORD" {
			line = f.Name + ",,\n"
		}
		if !bytes.Contains(record, []byte(line)) || !f.Modified.Equal(r.at) {
			t.Errorf("%s has the date %v; want %v, and the line %q in RECORD", f.Name, f.Modified, r.at, line)
		}
		files[f.Name] = member{f.Name, f.Mode(), content}
	}
	return files
}

func TestWheels(t *testing.T) {
	t.Parallel()
	r := newRelease(t)
	check(t, r.wheels())
	stem := "causeway_sync-" + r.version
	for platforms, binary := range map[string]string{
		"manylinux_2_17_x86_64.musllinux_1_1_x86_64":   "causeway-linux-amd64",
		"manylinux_2_17_aarch64.musllinux_1_1_aarch64": "causeway-linux-arm64",
		"manylinux_2_17_armv7l.musllinux_1_1_armv7l":   "causeway-linux-armv7",
		"macosx_13_0_arm64":                            "causeway-darwin-arm64",
		"any":                                          "",
	} {
		files := readWheel(t, r, stem, platforms)
		if got := files[stem+".data/scripts/causeway"]; string(got.content) != binary || binary != "" && got.mode != 0o755 {
			t.Errorf("%s has the binary %q with mode %v, want %q", platforms, got.content, got.mode, binary)
		}
		for _, want := range []struct{ file, text string }{
			{"causeway_sync/py.typed", ""},
			{"causeway_sync/_threads/__init__.py", ""},
			{stem + ".dist-info/licenses/LICENSE", "Apache"},
			{stem + ".dist-info/METADATA", "\nVersion: " + r.version + "\n"},
			{stem + ".dist-info/METADATA", "\nRequires-Dist: httpx2"},
			{stem + ".dist-info/METADATA", "; extra == 'langgraph'\n"},
			{stem + ".dist-info/WHEEL", strings.ReplaceAll("."+platforms, ".", "\nTag: py3-none-")},
		} {
			if got, found := files[want.file]; !found || !bytes.Contains(got.content, []byte(want.text)) {
				t.Errorf("%s has no file %s with %q", platforms, want.file, want.text)
			}
		}
	}
}

func TestExtraKeepsItsCondition(t *testing.T) {
	t.Parallel()
	project := pythonProject{Extras: map[string][]string{"fast": {"uvloop>=1; os_name == 'posix'"}}}
	const want = "Requires-Dist: uvloop>=1; (os_name == 'posix') and extra == 'fast'\n"
	if got := string(project.metadata(nil)); !strings.Contains(got, want) {
		t.Errorf("the metadata lacks %q:\n%s", want, got)
	}
}

type npmManifest struct {
	Version string
	OS, CPU []string
	Bin     map[string]string
	Exports map[string]map[string]string
}

// readNpmPackage returns the files of a package by name, after it has checked their dates and the version.
func readNpmPackage(t *testing.T, r *release, name string) (map[string]member, npmManifest) {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(readFile(t, r.dir, "causeway-sync-"+name+"-"+r.version+".tgz")))
	check(t, err)
	files, archive := make(map[string]member), tar.NewReader(z)
	for header, err := archive.Next(); err != io.EOF; header, err = archive.Next() {
		check(t, err)
		content, err := io.ReadAll(archive)
		check(t, err)
		if !header.ModTime.Equal(r.at) {
			t.Errorf("%s has the date %v, want %v", header.Name, header.ModTime, r.at)
		}
		files[header.Name] = member{header.Name, header.FileInfo().Mode(), content}
	}
	var manifest npmManifest
	check(t, json.Unmarshal(files["package/package.json"].content, &manifest))
	if manifest.Version != r.version {
		t.Errorf("%s has version %q, want %q", name, manifest.Version, r.version)
	}
	return files, manifest
}

func TestNpmBinaries(t *testing.T) {
	t.Parallel()
	r := newRelease(t)
	check(t, r.npmBinaries())
	for platform, binary := range map[string]string{
		"linux-x64": "causeway-linux-amd64", "linux-arm64": "causeway-linux-arm64",
		"linux-arm": "causeway-linux-armv7", "darwin-arm64": "causeway-darwin-arm64",
	} {
		files, manifest := readNpmPackage(t, r, "cli-"+platform)
		if got := files["package/"+manifest.Bin["causeway"]]; string(got.content) != binary || got.mode != 0o755 {
			t.Errorf("%s has the binary %q with mode %v, want %q", platform, got.content, got.mode, binary)
		}
		if got := strings.Join(append(manifest.OS, manifest.CPU...), "-"); got != platform {
			t.Errorf("the package for %s installs on %s", platform, got)
		}
	}
}

func TestNpmClientHasItsExports(t *testing.T) {
	t.Parallel()
	r := newRelease(t)
	check(t, r.npmClient())
	files, manifest := readNpmPackage(t, r, "client")
	wanted := []string{"LICENSE", "causeway.js", "threads/thread.js"}
	for _, export := range manifest.Exports {
		wanted = append(wanted, export["types"], export["default"])
	}
	for _, name := range wanted {
		if len(files[path.Join("package", name)].content) == 0 {
			t.Errorf("the package lacks %s", name)
		}
	}
}

func TestReleaseHasTheManual(t *testing.T) {
	t.Parallel()
	r := newRelease(t)
	check(t, r.writeAll())
	name := "causeway-" + r.version + "-manual"
	content := readFile(t, r.dir, name+".zip")
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	check(t, err)
	if page, err := fs.ReadFile(archive, name+"/start/quickstart.html"); string(page) != "Quickstart" {
		t.Errorf("the archive has the page %q, %v", page, err)
	}
	check(t, os.RemoveAll(r.site))
	if err := r.manual(); err == nil || !strings.Contains(err.Error(), "make docs") {
		t.Errorf("without a site: %v, want an error that names make docs", err)
	}
}

func TestReleaseIsReproducibleAndNumbered(t *testing.T) {
	t.Parallel()
	one, two := newRelease(t), newRelease(t)
	check(t, one.writeAll())
	check(t, two.writeAll())
	sums := string(readFile(t, one.dir, "SHA256SUMS"))
	if again := string(readFile(t, two.dir, "SHA256SUMS")); again != sums {
		t.Errorf("two builds differ:\n%s\n%s", sums, again)
	}
	if got, want := strings.Count(sums, one.version), strings.Count(sums, "\n")-len(targets); got != want {
		t.Errorf("%d file names have the version, want all but those of the binaries:\n%s", got, sums)
	}
}

func TestFaultySourceIsRefused(t *testing.T) {
	t.Parallel()
	const python, js = "client/python/pyproject.toml", "client/js/package.json"
	for _, c := range []struct {
		file, content, want string
		step                func(*release) error
	}{
		{versionFile, "v1.2", "three numbers", func(r *release) error { return run(r.from, r.dir) }},
		{python, `project.version = "1.2.2"`, "1.2.2, not 1.2.3", (*release).wheels},
		{python, `project.keywords = ["chat"]`, "project.keywords", (*release).wheels},
		{js, `{"version": "1.2.2"}`, "1.2.2, not 1.2.3", (*release).npmClient},
		{js, `{"version": "1.2.3", "files": ["gone.js"]}`, "gone.js", (*release).npmClient},
	} {
		r := &release{from: t.TempDir(), dir: t.TempDir(), version: "1.2.3"}
		writeFile(t, r.from, c.file, c.content)
		if err := c.step(r); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s with %s: %v, want an error with %q", c.file, c.content, err, c.want)
		}
	}
}
