// Package manual_test tests the site that `make docs` builds.
package manual_test

import (
	"errors"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// build runs MkDocs on the manual of a source tree, and returns the site's folder and the output.
func build(t *testing.T, source string) (site, output string, err error) {
	t.Helper()
	mkdocs := filepath.Join(need.Made(t, ".ci/docs/.venv"), "bin/mkdocs")
	site = filepath.Join(t.TempDir(), "the manual")
	out, err := exec.CommandContext(t.Context(), mkdocs, "build", "-f", filepath.Join(source, ".ci/docs/mkdocs.yml"), "-d", site).CombinedOutput()
	return site, string(out), err
}

// remoteResources lists what a page has loaded, or refers to for loading, from a network.
const remoteResources = `[...performance.getEntriesByType("resource"), ...document.querySelectorAll("[src], link[href]")]
	.map((e) => e.src || e.href || e.name).filter((address) => /^https?:/.test(address)).join(" ")`

func TestSearchWorksOffline(t *testing.T) {
	t.Parallel()
	need.Full(t)
	site, output, err := build(t, need.Repository(t))
	if err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	index := url.URL{Scheme: "file", Path: filepath.Join(site, "index.html")}
	page := browsertest.Open(t, index.String(), 1400, 900, "--host-resolver-rules=MAP * ~NOTFOUND")
	check := func(name string) {
		if remote := page.Eval(remoteResources); remote != "" {
			t.Errorf("%s needs a network for %s", name, remote)
		}
		page.KeepPicture("manual-" + name)
	}
	check("contents")

	const result = `document.querySelector(".md-search-result a[href*='reference/limits.html'][href$='#the-read-cache']")`
	page.Eval(`document.getElementById("__search").click(), ""`) // opens the search, which builds the index
	page.Until(`document.querySelector(".md-search-result__meta").textContent.includes("Type to start")`)
	page.Eval(`document.querySelector(".md-search__input").focus(), ""`)
	page.Type("read_cache")
	// The theme searches when a key is released, and Type presses no keys.
	page.Eval(`document.activeElement.dispatchEvent(new KeyboardEvent("keyup"))`)
	page.Until(result)
	check("search")

	page.Go(page.Eval(result + ".href"))
	page.Until(`document.querySelector("h2:target")?.textContent.startsWith("The read cache")`)
	check("result")
}

func TestBrokenLinksFailTheBuild(t *testing.T) {
	t.Parallel()
	need.Full(t)
	files := map[string]string{ // by their paths from the folder docs
		"README.md":         "# Contents\n\n## Start\n\n- [Page](start/page.md)\n",
		"start/page.md":     "# Page\n\n[a](absent.md) [b](../README.md#no-heading) [c](../../absent.yaml) [d](../../present.yaml)\n",
		"start/unlisted.md": "# Unlisted\n",
		"../present.yaml":   "key: value\n",
	}
	for _, name := range []string{".ci/docs/mkdocs.yml", ".ci/docs/hooks.py", ".ci/docs/theme/manual.css"} {
		text, err := os.ReadFile(filepath.Join(need.Repository(t), name))
		if err != nil {
			t.Fatal(err)
		}
		files["../"+name] = string(text)
	}
	source := t.TempDir()
	for name, text := range files {
		path := filepath.Join(source, "docs", name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	_, output, err := build(t, source)
	for _, want := range []string{"absent.md", "#no-heading", "absent.yaml", "unlisted.md", "4 warnings"} {
		if err == nil || !strings.Contains(output, want) {
			t.Errorf("the build ended with %v, want a failure that names %q:\n%s", err, want, output)
		}
	}
}
