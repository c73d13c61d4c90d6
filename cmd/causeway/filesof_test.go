package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

// aloneEdge runs an edge without a core, and gives its address.
func aloneEdge(t *testing.T) string {
	t.Helper()
	cfg := edge.DefaultConfig()
	cfg.Data, cfg.API, cfg.Core, cfg.Clock.Chrony = filepath.Join(t.TempDir(), "edge"), "127.0.0.1:0", nil, "off"
	e, err := edge.Open(t.Context(), cfg, "test", nodetest.Log(t, cfg.Node))
	if err != nil {
		t.Fatal(err)
	}
	nodetest.Run(t, e.Run)
	return e.URL()
}

// A photo goes with its conversation into a file, and into another cluster.
func TestExportWithFiles(t *testing.T) {
	t.Parallel()
	from, to := aloneEdge(t), aloneEdge(t)
	c, err := client.New(from)
	if err != nil {
		t.Fatal(err)
	}
	s := c.Session("default", "parcel")
	if _, err := s.Open(t.Context(), client.Opening{}); err != nil {
		t.Fatal(err)
	}
	photo := bytes.Repeat([]byte("photo "), 1_000_000) // more than one part
	f, err := s.PutFile(t.Context(), bytes.NewReader(photo))
	if err != nil || f.Size != int64(len(photo)) {
		t.Fatalf("PutFile = %+v, %v", f, err)
	}
	content, err := json.Marshal([]json.RawMessage{f.Part("parcel.jpg")})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Append(t.Context(), client.Draft{Role: "user", Content: content}); err != nil {
		t.Fatal(err)
	}
	report, err := s.PutFile(t.Context(), strings.NewReader("named only in a text"))
	if err == nil {
		_, err = s.Append(t.Context(), client.Draft{Role: "assistant", Text: "see " + report.ID + ", not sha256-" + strings.Repeat("0", 64)})
	}
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "chats.jsonl")
	for _, args := range [][]string{{"export", "--node", from, "--out", file}, {"import", "--node", to, file}, {"import", "--node", to, file}} {
		var out, said strings.Builder
		if code := run(t.Context(), args, strings.NewReader(""), &out, &said); code != 0 {
			t.Fatalf("%v: exit code %d: %s%s", args, code, out.String(), said.String())
		}
	}
	for name, want := range map[string]os.FileMode{file: 0o600, exporter.FilesDir(file): 0o700, filepath.Join(exporter.FilesDir(file), f.ID): 0o600} {
		info, err := os.Stat(name)
		if err != nil {
			t.Fatal(err)
		}
		if runtime.GOOS != "windows" && info.Mode().Perm() != want {
			t.Errorf("%s has mode %v, want %v", name, info.Mode().Perm(), want)
		}
	}
	if got := e2etest.FilesAt(t, to, "parcel"); len(got) != 2 || !slices.Contains(got, report.ID) {
		t.Errorf("imported the files %v", got)
	}
	other, err := client.New(to)
	if err != nil {
		t.Fatal(err)
	}
	r, err := other.Session("default", "parcel").OpenFile(t.Context(), f.ID)
	if err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(r)
	if err = errors.Join(err, r.Close()); err != nil || !bytes.Equal(got, photo) {
		t.Errorf("got %d bytes, %v", len(got), err)
	}
}
