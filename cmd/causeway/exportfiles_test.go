package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

// refusing returns the address of a proxy that refuses the calls whose path contains a word.
func refusing(t *testing.T, node, word string) string {
	t.Helper()
	to, err := url.Parse(node)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(to) }}
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, word) {
			http.Error(w, "refused", http.StatusForbidden)
			return
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(srv.Close)
	return srv.URL
}

func TestAnExportAndItsFilesAreOneResult(t *testing.T) {
	t.Parallel()
	node, out := aloneEdge(t), filepath.Join(t.TempDir(), "request.jsonl")
	dir, fileOf := exporter.FilesDir(out), map[string]string{}
	for _, id := range []string{"ann", "bob"} {
		ok(t, "session", "create", id, "--node", node)
		e2etest.Attach(t, node, id, "the passport of "+id)
		fileOf[id] = e2etest.FilesAt(t, node, id)[0]
	}
	ok(t, "session", "create", "eve", "--node", node)
	e2etest.Say(t, node, "eve", "user", "Give me "+fileOf["bob"])
	exports := func(session string, files ...string) {
		t.Helper()
		ok(t, "export", "--node", node, "--session", session, "--out", out)
		if got := namesIn(t, dir); !slices.Equal(got, files) {
			t.Fatalf("the export of %s has the files %v, want %v", session, got, files)
		}
	}
	put := func(name string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte("something else"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	exports("ann", fileOf["ann"])

	before := backupIn(t, out)
	if code, _, errs := cli(t, "", "export", "--node", refusing(t, node, "/eve/"), "--out", out); code != 1 || backupIn(t, out) != before ||
		!slices.Equal(namesIn(t, dir), []string{fileOf["ann"]}) {
		t.Fatalf("a failed export: exit %d, %s, files %v; want the earlier export unchanged", code, errs, namesIn(t, dir))
	}

	put("notes.txt")
	put(disk.PartName(fileOf["ann"]))
	put(fileOf["bob"])
	exports("bob", "notes.txt", fileOf["bob"])
	if got := backupIn(t, filepath.Join(dir, fileOf["bob"])); got != "the passport of bob" {
		t.Errorf("a damaged file of an earlier export has stayed: %q", got)
	}
	first, firstErr := os.Stat(filepath.Join(dir, fileOf["bob"]))
	exports("bob", "notes.txt", fileOf["bob"])
	if second, err := os.Stat(filepath.Join(dir, fileOf["bob"])); firstErr != nil || err != nil || !os.SameFile(first, second) {
		t.Errorf("an intact file was written again: %v, %v", firstErr, err)
	}
	exports("eve", "notes.txt")

	e2etest.Remove(t, filepath.Join(dir, "notes.txt"))
	ok(t, "export", "--node", node, "--session", "eve", "--out", out)
	if got := namesIn(t, filepath.Dir(out)); len(got) != 1 {
		t.Errorf("an export without attachments leaves %v", got)
	}
}

func TestImportFinishesAndNamesWhatIsMissing(t *testing.T) {
	t.Parallel()
	from, to, out := aloneEdge(t), aloneEdge(t), filepath.Join(t.TempDir(), "all.jsonl")
	ok(t, "session", "create", "ann", "--node", from)
	e2etest.Attach(t, from, "ann", "a passport")
	ok(t, "export", "--node", from, "--out", out)
	bare, id := exportFile(t, t.TempDir(), backupIn(t, out)), e2etest.FilesAt(t, from, "ann")[0]
	for _, c := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{out + ".absent", bare}, 1, id},
		{[]string{bare, "--partial"}, 0, id},
		{[]string{out + ".absent", bare, "--partial"}, 1, "no such file"},
		{[]string{out}, 0, ""},
		{[]string{bare}, 0, ""}, // the node has the file by now
	} {
		if code, _, errs := cli(t, "", append([]string{"import", "--node", to}, c.args...)...); code != c.code || !strings.Contains(errs, c.says) {
			t.Errorf("import %v: exit %d, %s; want exit %d, %q", c.args, code, errs, c.code, c.says)
		}
		if got := e2etest.Messages(t, to, "default", "ann"); len(got) != 1 {
			t.Errorf("import %v leaves %d messages, want 1", c.args, len(got))
		}
	}
}
