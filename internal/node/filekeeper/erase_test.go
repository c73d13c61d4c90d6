package filekeeper_test

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// bring sends a part as another node does, and returns the answer.
func (f *fileNode) bring(part protocol.FilePart) (held protocol.FileHeld) {
	data, err := protocol.AppendMessage(nil, part)
	if err != nil {
		f.t.Fatal(err)
	}
	f.Files().Answer(data, "reply", func(_ string, data []byte) error {
		m, err := protocol.DecodeMessage(data)
		held, _ = m.(protocol.FileHeld)
		return err
	})
	return held
}

// meanwhile is an empty reader that calls a function.
type meanwhile func()

func (m meanwhile) Read([]byte) (int, error) { m(); return 0, io.EOF }

// Nothing is left of what came before, during or after an erasure.
func TestErase(t *testing.T) {
	t.Parallel()
	f := openFiles(t)
	k := f.Files()
	part := protocol.FilePart{Space: "default", Session: "s", ID: idOf("ab"), Size: 2, Data: []byte("a")}
	whole := f.call("POST", filesPath, "whole")
	begun := f.call("POST", filesPath, "begun", "Tus-Resumable", "1.0.0", "Upload-Length", "10", "Upload-Metadata", "name YW5u",
		"Content-Type", "application/offset+octet-stream")
	if held := f.bring(part); whole.Code != 201 || begun.Code != 201 || held.Held != 1 {
		t.Fatalf("file: %d, upload: %d, part: %+v", whole.Code, begun.Code, held)
	}
	if err := k.Erase("default", "s"); err != nil || len(k.Missing("default", "s", []string{idOf("whole")})) > 0 {
		t.Fatalf("a session that is not erased lost its file: %v", err)
	}
	erase := meanwhile(func() {
		f.call("DELETE", "/v1/spaces/default/sessions/s", "")
		if err := k.Erase("default", "s"); err != nil || k.Disk().Has("default", "s") {
			t.Errorf("files are left: %v", err)
		}
	})
	slow := io.MultiReader(strings.NewReader("under"), erase, strings.NewReader("way"))
	if _, err := k.PutFile(t.Context(), "default", "s", slow, ""); !errors.Is(err, session.ErrSessionErased) {
		t.Errorf("the file under way: %v", err)
	}
	if held := f.bring(part); held.Cores == 0 {
		t.Errorf("the sender would try again: %+v", held)
	}
	if k.Disk().Has("default", "s") {
		t.Error("something came back")
	}
}
