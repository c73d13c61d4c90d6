package install

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"regexp"
	"testing"
)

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
	const path = "../../package.json"
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(path, want.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want.Bytes()) {
		t.Errorf("package.json differs from client/js/package.json (%v): run UPDATE=1 go test ./integrations/install", err)
	}
}
