package e2e

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// The folders testdata/aff21b2 and testdata/0d759e8 have the data directories that a core node and two edges of each
// released version wrote, and what each of them showed of every session.
const secondRelease = "0d759e8"

// TestReleasedDataOpens: each node opens the directory that its released version wrote, shows
// everything that was shown, and goes on. Nobody else is there to fill what is missing.
func TestReleasedDataOpens(t *testing.T) {
	t.Parallel()
	for _, release := range []string{releasedCommit, secondRelease} {
		dir := t.TempDir()
		unpack(t, filepath.Join("testdata", release, "data.tar.gz"), dir)
		for _, name := range []string{"core-1", "edge-1", "edge-2"} {
			t.Run(release+"/"+name, func(t *testing.T) {
				t.Parallel()
				node := startStored(t, name, filepath.Join(dir, name))
				showsAsReleased(t, release, name, node)
				e2etest.Say(t, node, "s-01", "user", "after the upgrade")
				if all := e2etest.Texts(e2etest.Messages(t, node, "default", "s-01")); !slices.Contains(all, `"after the upgrade"`) {
					t.Errorf("s-01 has %q, want what was said after the upgrade", all)
				}
			})
		}
	}
}

// showsAsReleased compares all sessions of a node with what the release showed.
func showsAsReleased(t *testing.T, release, name, node string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", release, "shown.json"))
	if err != nil {
		t.Fatal(err)
	}
	var shown struct {
		Sessions map[string]json.RawMessage `json:"sessions"`
	}
	if err := json.Unmarshal(text, &shown); err != nil || len(shown.Sessions) == 0 {
		t.Fatalf("shown.json has %d sessions: %v", len(shown.Sessions), err)
	}
	for id, was := range shown.Sessions {
		if name != "core-1" { // an edge hears from the core what is there
			was = bytes.ReplaceAll(was, []byte(`"durability": "core",`), nil)
		}
		for _, fault := range lost(id, value(t, was), view(t, node, id)) {
			t.Error(fault)
		}
	}
}

// startStored runs a node on a directory, alone, until the test ends.
func startStored(t *testing.T, name, data string) (url string) {
	t.Helper()
	var node interface{ Addr() string }
	var run *e2etest.Running
	if name == "core-1" {
		cfg := core.DefaultConfig()
		cfg.Node, cfg.Data, cfg.API, cfg.NATS = name, data, "127.0.0.1:0", "127.0.0.1:0"
		n, err := core.Open(t.Context(), cfg, "test", e2etest.LogOf(t))
		if err != nil {
			t.Fatal(err)
		}
		node, run = n, e2etest.Start(n.Run)
	} else {
		cfg := edge.DefaultConfig()
		cfg.Node, cfg.Data, cfg.API = name, data, "127.0.0.1:0"
		cfg.Core, cfg.Spaces = nil, []string{"*"}
		n, err := edge.Open(t.Context(), cfg, "test", e2etest.LogOf(t))
		if err != nil {
			t.Fatal(err)
		}
		node, run = n, e2etest.Start(n.Run)
	}
	t.Cleanup(func() { run.End(t) })
	url = "http://" + node.Addr()
	e2etest.Await(t, name+" to be ready", func() bool {
		res, err := http.Get(url + "/readyz")
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
	return url
}

// unpack writes the files of an archive below dir.
func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	file, err := os.Open(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	plain, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	for in := tar.NewReader(plain); ; {
		h, err := in.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(dir, h.Name)
		if h.Typeflag == tar.TypeDir {
			err = os.MkdirAll(path, 0o700)
		} else {
			var content []byte
			if content, err = io.ReadAll(in); err == nil {
				err = os.WriteFile(path, content, 0o600)
			}
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

// view gives what clients see of a session, as shown.json has it.
func view(t *testing.T, node, id string) map[string]any {
	t.Helper()
	get := func(path string) map[string]any {
		var text json.RawMessage
		e2etest.Call(t, http.MethodGet, node+e2etest.Sessions+"/"+id+path, nil, http.StatusOK, &text)
		return value(t, text).(map[string]any)
	}
	doc := get("")
	doc["model"] = get("/messages?view=model")["messages"]
	var all []any
	for after := ""; ; {
		page := get("/messages?limit=200&after=" + url.QueryEscape(after))
		all = append(all, page["messages"].([]any)...)
		next, more := page["next"].(string)
		if !more {
			break
		}
		after = next
	}
	text := map[string]any{}
	if names, ok := doc["texts"].([]any); ok {
		for _, name := range names {
			text[name.(string)] = get("/texts/" + name.(string))["text"]
		}
	}
	doc["messages"], doc["text"] = all, text
	return doc
}

// value reads JSON without rounding its numbers.
func value(t *testing.T, text []byte) (v any) {
	t.Helper()
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	if err := dec.Decode(&v); err != nil {
		t.Fatal(err)
	}
	return v
}

// lost names what was shown and is gone or different. New members are welcome.
func lost(at string, was, is any) (faults []string) {
	switch was := was.(type) {
	case map[string]any:
		if is, ok := is.(map[string]any); ok {
			for name, v := range was {
				if next, ok := is[name]; ok {
					faults = append(faults, lost(at+"/"+name, v, next)...)
				} else {
					faults = append(faults, at+"/"+name+" is gone")
				}
			}
			return faults
		}
	case []any:
		if is, ok := is.([]any); ok && len(is) == len(was) {
			for i, v := range was {
				faults = append(faults, lost(fmt.Sprintf("%s/%d", at, i), v, is[i])...)
			}
			return faults
		}
	}
	if !reflect.DeepEqual(was, is) {
		faults = append(faults, fmt.Sprintf("%s: %v became %v", at, was, is))
	}
	return faults
}
