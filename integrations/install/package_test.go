package install

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"testing"

	"github.com/causeway-sync/causeway/internal/run/process"
)

// pip and npm read the version from a client's manifest, so each manifest has a copy of the release number. UPDATE=1
// writes the copies. The test is not parallel, so that it ends before TestRootPackage reads one of them.
func TestClientsHaveTheVersion(t *testing.T) {
	line := regexp.MustCompile(`(?m)^(version = |  "version": )"[^"]*"`)
	for _, path := range []string{"../../client/js/package.json", "../../client/python/pyproject.toml"} {
		text, err := os.ReadFile(path)
		if err != nil || !line.Match(text) {
			t.Fatalf("%s has no version (%v)", path, err)
		}
		checkGenerated(t, path, line.ReplaceAll(text, []byte(`${1}"`+process.Version()+`"`)))
	}
}

func TestChangelogBeginsWithTheVersion(t *testing.T) {
	t.Parallel()
	if got := quote(t, "CHANGELOG.md", `(?m)^## (.*)`); got != process.Version() {
		t.Errorf("the first section of CHANGELOG.md is %q, want %q", got, process.Version())
	}
}

// npm enforces the range of an optional peer for the whole package, also in a project that uses only the plain client.
func TestNoPeerStopsAnInstall(t *testing.T) {
	t.Parallel()
	var pkg struct {
		PeerDependencies     map[string]string
		PeerDependenciesMeta map[string]struct{ Optional bool }
	}
	text, err := os.ReadFile("../../client/js/package.json")
	if err := errors.Join(err, json.Unmarshal(text, &pkg)); err != nil {
		t.Fatal(err)
	}
	for name, versions := range pkg.PeerDependencies {
		if versions != "*" || !pkg.PeerDependenciesMeta[name].Optional {
			t.Errorf(`the peer %s has the range %q, want "*" and optional`, name, versions)
		}
	}
}

// npm installs a git URL from the package.json at the root of the repository. That file is made from the client's own.
// UPDATE=1 writes it again.
func TestRootPackage(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../client/js/package.json")
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`:\s*"\./`).ReplaceAll(text, []byte(`: "./client/js/`))
	var pkg map[string]any
	var own struct {
		Files   []string
		Exports json.RawMessage // the order of its conditions matters
	}
	if err := errors.Join(json.Unmarshal(text, &pkg), json.Unmarshal(text, &own)); err != nil {
		t.Fatal(err)
	}
	files := []string{"client/js/package.json"} // it says that the files beside it are ES modules
	for _, pattern := range own.Files {
		files = append(files, "client/js/"+pattern)
	}
	pkg["files"], pkg["exports"] = files, own.Exports
	pkg["private"] = true // client/js is what gets published
	pkg["//"] = "For installs from the git URL. Made from client/js/package.json by UPDATE=1 go test ./integrations/install"
	delete(pkg, "type") // it would hold for all scripts of the repository
	delete(pkg, "repository")

	var want bytes.Buffer
	enc := json.NewEncoder(&want)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(pkg); err != nil {
		t.Fatal(err)
	}
	checkGenerated(t, "../../package.json", want.Bytes())
}

// checkGenerated compares a file with what it should contain. With UPDATE=1 it writes the file first.
func checkGenerated(t *testing.T, path string, want []byte) {
	t.Helper()
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s is out of date (%v): run UPDATE=1 go test ./integrations/install", path, err)
	}
}
