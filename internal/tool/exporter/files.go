package exporter

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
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

// FilesDir returns the directory for the attachments of an export file. Each attachment has its file id as its name.
func FilesDir(name string) string { return name + ".files" }

// FilesIn returns the ids of the files that a conversation names anywhere, and those among them that are parts of messages.
// The others may be text that only looks like an id.
func FilesIn(v any) (ids, parts []string, _ error) {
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

// saveFiles saves the attachments that the line of a conversation names, and notes in the conversation which files are missing.
func (ex *exporter) saveFiles(ctx context.Context, space string, c *chatfile.Conversation, line any) error {
	ids, parts, err := FilesIn(line)
	if err != nil {
		return err
	}
	if ex.filesDir == "" {
		ex.result.SkippedFiles += len(parts)
		ids = nil
	}
	for _, id := range ids {
		_, isPart := slices.BinarySearch(parts, id)
		if !isPart && slices.Contains(c.Lacks, id) { // the file of a large value
			continue
		}
		switch err := ex.saveFile(ctx, space, c.ID, id, isPart); {
		case isMissingFile(err) && isPart:
			c.Lacks = append(c.Lacks, id)
		case err != nil && !isMissingFile(err):
			return fmt.Errorf("session %s: file %s: %w", c.ID, id, err)
		}
	}
	slices.Sort(c.Lacks)
	c.Lacks = slices.Compact(c.Lacks)
	for _, id := range c.Lacks {
		ex.result.MissingFiles = append(ex.result.MissingFiles, protocol.File{Session: c.ID, ID: id})
	}
	return nil
}

func isMissingFile(err error) bool {
	return client.IsCode(err, "file_away", "file_not_found", "file_damaged")
}

// writeWithFiles writes the export to a file, and its attachments into the directory beside it. Afterwards the directory has
// only the files of the output that is there: of the new one, or after an error those that it had before.
func (ex *exporter) writeWithFiles(ctx context.Context, name string) error {
	ex.filesDir = FilesDir(name)
	if err := disk.WriteOutput(name, 0o600, func(w io.Writer) error { return ex.write(ctx, w) }); err != nil {
		return errors.Join(err, removeFiles(ex.filesDir, func(id string) bool {
			wasThere, saved := ex.saved[id]
			return saved && !wasThere
		}))
	}
	return removeFiles(ex.filesDir, func(id string) bool {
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
func (ex *exporter) saveFile(ctx context.Context, space, sessionID, id string, mayWait bool) error {
	if _, saved := ex.saved[id]; saved {
		return nil
	}
	begun := time.Now()
	content, err := ex.opts.Once.Session(space, sessionID).OpenFile(ctx, id)
	if err != nil && (!isMissingFile(err) || mayWait && ex.worthWaiting(begun)) {
		content, err = ex.opts.Client.Session(space, sessionID).OpenFile(ctx, id)
	}
	if err != nil {
		return err
	}
	return errors.Join(ex.storeFile(id, content), content.Close())
}

func (ex *exporter) storeFile(id string, content io.Reader) error {
	if err := os.MkdirAll(ex.filesDir, 0o700); err != nil {
		return err
	}
	if err := os.Chmod(ex.filesDir, 0o700); err != nil { // an earlier version may have made it
		return err
	}
	if ex.saved == nil {
		ex.saved = map[string]bool{}
	}
	path := filepath.Join(ex.filesDir, id)
	earlier, err := FileIDOf(path)
	ex.saved[id] = !errors.Is(err, fs.ErrNotExist)
	if earlier == id {
		return os.Chmod(path, 0o600)
	}
	return disk.WriteOutput(path, 0o600, func(w io.Writer) error {
		_, err := io.Copy(w, content)
		return err
	})
}

// FileIDOf returns the id that a node would give to the content of a file.
func FileIDOf(path string) (string, error) {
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
