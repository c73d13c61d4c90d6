package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/chatfile"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/protocol"
)

// filesBeside is the directory with the files that conversations in a file name, each under its id.
func filesBeside(name string) string { return name + ".files" }

// filesIn returns the ids of the files that a conversation names anywhere, and those among them that are parts of messages.
// The others may be text that only looks like an id.
func filesIn(v any) (ids, parts []string, _ error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, nil, err
	}
	for _, id := range session.FileNamesIn.FindAll(text, -1) {
		ids = append(ids, string(id))
	}
	slices.Sort(ids)
	return slices.Compact(ids), modelapi.FilesIn(text), nil
}

// addFiles saves the attachments that the line of a conversation names, and notes in the conversation which files are missing.
func (ex *exporter) addFiles(ctx context.Context, c *chatfile.Conversation, line any) error {
	ids, parts, err := filesIn(line)
	if err != nil {
		return err
	}
	if ex.files == "" {
		ex.left, ids = ex.left+len(parts), nil
	}
	for _, id := range ids {
		_, part := slices.BinarySearch(parts, id)
		if !part && slices.Contains(c.Lacks, id) { // of a large value
			continue
		}
		switch err := ex.saveFile(ctx, c.ID, id, part); {
		case isMissingFile(err) && part:
			c.Lacks = append(c.Lacks, id)
		case err != nil && !isMissingFile(err):
			return fmt.Errorf("session %s: file %s: %w", c.ID, id, err)
		}
	}
	slices.Sort(c.Lacks)
	c.Lacks = slices.Compact(c.Lacks)
	for _, id := range c.Lacks {
		ex.missing = append(ex.missing, protocol.File{Session: c.ID, ID: id})
	}
	return nil
}

func isMissingFile(err error) bool {
	return client.IsCode(err, "file_away", "file_not_found", "file_damaged")
}

// saveFile writes a file of a session beside the output, unless it is there already. Only the owner may read it.
func (ex *exporter) saveFile(ctx context.Context, session, id string, mayWait bool) error {
	if err := os.MkdirAll(ex.files, 0o700); err != nil {
		return err
	}
	if err := os.Chmod(ex.files, 0o700); err != nil { // an earlier version may have made it
		return err
	}
	path := filepath.Join(ex.files, id)
	if _, err := os.Stat(path); err == nil {
		return os.Chmod(path, 0o600)
	}
	begun := time.Now()
	content, err := ex.once.Session(ex.space, session).OpenFile(ctx, id)
	if err != nil && (!isMissingFile(err) || mayWait && ex.worthWaiting(begun)) {
		content, err = ex.client.Session(ex.space, session).OpenFile(ctx, id)
	}
	if err != nil {
		return err
	}
	err = writeFile(path, 0o600, func(w io.Writer) error {
		_, err := io.Copy(w, content)
		return err
	})
	return errors.Join(err, content.Close())
}

// filesToUpload returns the files that a conversation names and the node lacks. A repeated upload would outlast the removal
// of its message.
func (im *importer) filesToUpload(ctx context.Context, c *chatfile.Conversation) ([]string, error) {
	ids, _, err := filesIn(*c)
	if len(ids) == 0 || err != nil {
		return nil, err
	}
	var stored struct{ Files []client.File }
	if err := im.client.Do(ctx, client.Call{Method: http.MethodGet, Path: client.Path(im.space, c.ID, "/files")}, &stored); err != nil {
		return nil, fmt.Errorf("list files: %w", err)
	}
	has := map[string]bool{}
	for _, f := range stored.Files {
		has[f.ID] = true
	}
	return slices.DeleteFunc(ids, func(id string) bool { return has[id] }), nil
}

// putFiles stores the files of a conversation. One that is not in the directory was not exported.
func putFiles(ctx context.Context, s *client.Session, dir string, ids []string) error {
	for _, id := range ids {
		content, err := os.Open(filepath.Join(dir, id))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		f, err := s.PutFile(ctx, content)
		if err = errors.Join(err, content.Close()); err != nil {
			return fmt.Errorf("file %s: %w", id, err)
		}
		if f.ID != id {
			return fmt.Errorf("file %s in %s is damaged: it has the hash of %s", id, dir, f.ID)
		}
	}
	return nil
}
