package filekeeper_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/node/filekeeper"
	"github.com/causeway-sync/causeway/protocol"
)

// duringBackup runs a function when the first bytes of a backup are written.
type duringBackup struct {
	written bytes.Buffer
	do      func()
}

func (w *duringBackup) Write(b []byte) (int, error) {
	if w.written.Len() == 0 {
		w.do()
	}
	return w.written.Write(b)
}

func (f *fileNode) must(method, path, body string) {
	f.t.Helper()
	if w := f.call(method, "/v1/spaces/default/sessions"+path, body, "Content-Type", "application/json"); w.Code >= 300 {
		f.t.Fatalf("%s %s: %d %s", method, path, w.Code, w.Body)
	}
}

// oldPhoto stores a file that is older than an unused upload may be.
func (f *fileNode) oldPhoto() protocol.File {
	f.t.Helper()
	f.call("POST", filesPath, "photo")
	paths, err := filepath.Glob(filepath.Join(f.dir, "files", "*", idOf("photo")))
	if err != nil || len(paths) != 1 || os.Chtimes(paths[0], time.Time{}, time.Now().Add(-2*filekeeper.Grace)) != nil {
		f.t.Fatal(paths, err)
	}
	return protocol.File{Space: "default", Session: "s", ID: idOf("photo")}
}

func TestBackupHasTheFilesOfItsMoment(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		method, path, body string
		waits              bool
	}{
		"replaced": {"PATCH", "/s/messages/m", `{"content":"none"}`, true},
		"redacted": {"DELETE", "/s/messages/m", "", false},
		"erased":   {"DELETE", "/s", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := openFiles(t)
			f.retell("m", naming("photo"))
			photo := f.oldPhoto()
			for range 4 { // more than the backup's buffer
				f.must("POST", "/s/messages", `{"role":"user","content":"`+strings.Repeat("x", 90_000)+`"}`)
			}
			w := &duringBackup{do: func() {
				f.must(c.method, c.path, c.body)
				f.Files().EndStay("default", "s")
				f.Files().Look(t.Context(), "default", "s")
				if f.Files().Holds(photo) != c.waits {
					t.Errorf("the file is on the disk during the backup: %v, want %v", !c.waits, c.waits)
				}
			}}
			if err := f.Backup(t.Context(), w, false); err != nil {
				t.Fatal(err)
			}
			if _, end, err := backup.Restore(&w.written, t.TempDir(), false); err != nil || end.Files != 1 || len(end.LeftOut) > 0 {
				t.Errorf("restored %+v, %v; want the file", end, err)
			}
			f.Files().Look(t.Context(), "default", "s")
			if f.Files().Holds(photo) {
				t.Error("the file stays after the backup")
			}
		})
	}
}

func TestTextKeepsItsFile(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	f.must("POST", "/s/texts/report/edits", `{"edits":[{"pos":0,"ins":"![](files/`+idOf("photo")+`)"}]}`)
	if n := f.Files().ToCome().Count; n != 1 {
		t.Errorf("%d files are to come, want the linked one", n)
	}
	photo := f.oldPhoto()
	f.Files().Look(t.Context(), "default", "s")
	if !f.Files().Holds(photo) {
		t.Error("the linked file was deleted")
	}
	f.must("POST", "/s/texts/report/edits", `{"edits":[{"pos":0,"del":20}]}`)
	f.Files().Look(t.Context(), "default", "s")
	if f.Files().Holds(photo) {
		t.Error("the file stays without its link")
	}
}
