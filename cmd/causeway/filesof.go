package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store/disk"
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
func (ex *exporter) addFiles(ctx context.Context, space string, c *chatfile.Conversation, line any) error {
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
		switch err := ex.saveFile(ctx, space, c.ID, id, part); {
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

// writeWithFiles writes the export to a file, and its attachments into the directory beside it. Afterwards the directory has
// only the files of the output that is there: of the new one, or after an error those that it had before.
func (ex *exporter) writeWithFiles(ctx context.Context, name string) error {
	ex.files = filesBeside(name)
	if err := disk.WriteOutput(name, 0o600, func(w io.Writer) error { return ex.write(ctx, w) }); err != nil {
		return errors.Join(err, removeFiles(ex.files, func(id string) bool {
			wasThere, saved := ex.saved[id]
			return saved && !wasThere
		}))
	}
	return removeFiles(ex.files, func(id string) bool {
		_, saved := ex.saved[id]
		return !saved
	})
}

// removeFiles deletes the unwanted files from an export's directory, and the directory if that empties it. It leaves alone
// what is not named like an exported file, or like an unfinished one.
func removeFiles(dir string, unwanted func(name string) bool) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	left := len(entries)
	for _, e := range entries {
		id, _, _ := strings.Cut(e.Name(), disk.PartSuffix)
		if protocol.ValidFileID(id) && unwanted(e.Name()) {
			err = errors.Join(err, os.Remove(filepath.Join(dir, e.Name())))
			left--
		}
	}
	if err == nil && left < len(entries) {
		err = disk.SyncDir(dir)
	}
	if err != nil {
		return fmt.Errorf("%s may have files of another export: %w", dir, err)
	}
	if left == 0 {
		_ = syscall.Rmdir(dir) // a link or a mount point stays, and is empty
	}
	return nil
}

// saveFile writes a file of a session beside the output. Only the owner may read it. An intact copy from an earlier export is
// not downloaded again, but counts only if the session still has the file.
func (ex *exporter) saveFile(ctx context.Context, space, session, id string, mayWait bool) error {
	if _, saved := ex.saved[id]; saved {
		return nil
	}
	begun := time.Now()
	content, err := ex.once.Session(space, session).OpenFile(ctx, id)
	if err != nil && (!isMissingFile(err) || mayWait && ex.worthWaiting(begun)) {
		content, err = ex.client.Session(space, session).OpenFile(ctx, id)
	}
	if err != nil {
		return err
	}
	return errors.Join(ex.storeFile(id, content), content.Close())
}

func (ex *exporter) storeFile(id string, content io.Reader) error {
	if err := os.MkdirAll(ex.files, 0o700); err != nil {
		return err
	}
	if err := os.Chmod(ex.files, 0o700); err != nil { // an earlier version may have made it
		return err
	}
	if ex.saved == nil {
		ex.saved = map[string]bool{}
	}
	path := filepath.Join(ex.files, id)
	earlier, err := fileIDOf(path)
	ex.saved[id] = !errors.Is(err, fs.ErrNotExist)
	if earlier == id {
		return os.Chmod(path, 0o600)
	}
	return disk.WriteOutput(path, 0o600, func(w io.Writer) error {
		_, err := io.Copy(w, content)
		return err
	})
}

// fileIDOf returns the id that a node would give to the content of a file.
func fileIDOf(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	if err = errors.Join(err, f.Close()); err != nil {
		return "", err
	}
	return fmt.Sprintf("sha256-%x", sum.Sum(nil)), nil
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

// gapError says that a conversation was stored without something that its file should have had. --partial accepts that.
type gapError struct{ error }

func isGap(err error) bool {
	_, ok := errors.AsType[gapError](err)
	return ok
}

// checkGaps returns a [gapError] if a stored conversation lacks files, or text that could not be read. absent are the files
// that neither the node nor the directory had. One that only a text names is no gap.
func (im *importer) checkGaps(c *chatfile.Conversation, absent []string, dir string) error {
	lacks := slices.Clone(c.Lacks)
	if len(absent) > 0 {
		_, parts, err := filesIn(*c)
		if err != nil {
			return err
		}
		isAbsent := session.Among(absent)
		lacks = append(lacks, slices.DeleteFunc(parts, func(id string) bool { return !isAbsent(id) })...)
	}
	slices.Sort(lacks)
	lacks = slices.Compact(lacks)
	im.missingFiles.Add(int64(c.MissingFiles + len(lacks)))
	err := c.Incomplete()
	if len(lacks) > 0 {
		err = errors.Join(err, fmt.Errorf("imported without files that are not in %s: %s", dir, strings.Join(lacks, ", ")))
	}
	if err != nil {
		return gapError{err}
	}
	return nil
}

// putFiles stores the files of a conversation. It returns those that are not in the directory.
func putFiles(ctx context.Context, s *client.Session, dir string, ids []string) (absent []string, _ error) {
	for _, id := range ids {
		content, err := os.Open(filepath.Join(dir, id))
		if errors.Is(err, fs.ErrNotExist) {
			absent = append(absent, id)
			continue
		}
		if err != nil {
			return nil, err
		}
		f, err := s.PutFile(ctx, content)
		if err = errors.Join(err, content.Close()); err != nil {
			return nil, fmt.Errorf("file %s: %w", id, err)
		}
		if f.ID != id {
			return nil, fmt.Errorf("file %s in %s is damaged: it has the hash of %s", id, dir, f.ID)
		}
	}
	return absent, nil
}
