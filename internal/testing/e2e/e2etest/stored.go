package e2etest

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/service"
)

// Admin returns a client of a node that may do everything. dir is the node's data directory.
func Admin(t testing.TB, node, dir string) *client.Client {
	t.Helper()
	api, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	api.Tries = 1
	if credentials.Exist(dir) {
		own, err := credentials.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		api.Token = func(context.Context) (string, error) { return own.Administer("test", time.Now()) }
	}
	return api
}

// Backup writes what open gives, such as [client.Client.Backup], into a file, and returns its name.
func Backup(t testing.TB, open func(context.Context) (io.ReadCloser, error)) string {
	t.Helper()
	stream, err := open(Context(t))
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(stream)
	name := filepath.Join(t.TempDir(), "backup")
	if err = errors.Join(err, stream.Close(), os.WriteFile(name, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	return name
}

// Stocks returns what a node holds, by kind.
func Stocks(t testing.TB, node string) map[string]service.Stock {
	t.Helper()
	stocks := make(map[string]service.Stock)
	for _, s := range StatusOf(t, node).Inventory {
		stocks[s.Kind] = s
	}
	return stocks
}

// Attach stores a file in a session of the space default, which it opens if need be, and a message that names the file.
func Attach(t testing.TB, node, session, content string) (id string) {
	t.Helper()
	if status, code := Try(t, node+Sessions, map[string]any{"id": session}, nil); status >= 300 && code != "session_exists" {
		t.Fatalf("open %s: %d %s", session, status, code)
	}
	file, err := Admin(t, node, t.TempDir()).Session("default", session).PutFile(Context(t), strings.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	part := map[string]any{"type": "file", "file": map[string]any{"file_id": file.ID, "filename": "scan.txt"}}
	Call(t, "POST", node+Sessions+"/"+session+"/messages", map[string]any{"role": "user", "content": []any{part}}, 201, nil)
	return file.ID
}

// FilesAt returns the ids of the files that a node has of a session. Nothing is fetched for that.
func FilesAt(t testing.TB, node, session string) (ids []string) {
	t.Helper()
	var page struct{ Files []service.File }
	Call(t, "GET", node+Sessions+"/"+session+"/files", nil, 200, &page)
	for _, f := range page.Files {
		ids = append(ids, f.ID)
	}
	return ids
}

// AwaitReady waits until a node's readiness probe succeeds.
func AwaitReady(t testing.TB, node string) {
	t.Helper()
	Await(t, node+" to be ready", func() bool {
		status, _ := Do(t, "GET", node+"/readyz", nil, nil)
		return status == 200
	})
}
