package e2etest

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
)

// FinishErasure has all nodes compact until the core's report at a path says that the erasure is finished.
func (c *Cluster) FinishErasure(t testing.TB, path string) (report service.ErasureReport) {
	t.Helper()
	admins := map[string]*client.Client{"core-1": Admin(t, c.CoreURL, c.CoreConfig.Data)}
	for _, s := range c.Sites {
		admins[s.Name] = Admin(t, s.URL, s.Dir)
	}
	for late := time.Now().Add(2 * Timeout); time.Now().Before(late); <-time.After(300 * time.Millisecond) {
		Do(t, "GET", c.CoreURL+path, nil, &report)
		if report.Finished {
			return report
		}
		for _, n := range report.Nodes {
			if n.State != "pending" {
				continue
			}
			if err := admins[n.Node].Do(t.Context(), client.Call{Method: "POST", Path: "/v1/store/compact"}, nil); err != nil {
				t.Logf("compaction at %s: %v", n.Node, err)
			}
		}
	}
	t.Fatalf("the report does not finish: %+v", report)
	return report
}

// ReadFiles returns the content of each file below a node's data directory, by path. The node may be running.
func ReadFiles(t testing.TB, data string) map[string][]byte {
	t.Helper()
	contents := map[string][]byte{}
	err := filepath.WalkDir(data, func(path string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			contents[path], err = withoutZeros(path)
		}
		if errors.Is(err, fs.ErrNotExist) { // the node has just removed it
			return nil
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return contents
}

// withoutZeros reads a file, and leaves out its holes and its pages of zeros.
func withoutZeros(path string) (content []byte, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	page, zeros := make([]byte, 64<<10), make([]byte, 64<<10)
	for at := int64(0); ; at += int64(len(page)) {
		n := 0
		if at, err = file.Seek(at, unix.SEEK_DATA); err == nil {
			n, err = file.ReadAt(page, at)
		}
		if !bytes.Equal(page[:n], zeros[:n]) {
			content = append(content, page[:n]...)
		}
		if err == io.EOF || errors.Is(err, unix.ENXIO) {
			return content, nil
		} else if err != nil {
			return nil, err
		}
	}
}
