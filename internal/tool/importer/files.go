package importer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/tool/exporter"
)

// attachments are the files that ChatGPT's export has beside conversations.json. The directory is
// read when the first attachment is needed.
type attachments struct {
	paths func() (map[string]string, error) // by the name that the export uses
}

// attachmentName matches the beginning of such a file's name.
var attachmentName = regexp.MustCompile(`^file[-_][A-Za-z0-9]+`)

func attachmentsIn(dir string) *attachments {
	return &attachments{sync.OnceValues(func() (map[string]string, error) {
		paths := map[string]string{}
		return paths, listAttachments(dir, true, paths)
	})}
}

// listAttachments adds the attachments of a directory to paths. Generated pictures are one level down.
func listAttachments(dir string, top bool, paths map[string]string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("look for attachments: %w", err)
	}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if name := attachmentName.FindString(e.Name()); name != "" && e.Type().IsRegular() {
			paths[name] = path
		} else if top && e.IsDir() && (e.Name() == "dalle-generations" || strings.HasPrefix(e.Name(), "user-")) {
			if err := listAttachments(path, false, paths); err != nil {
				return err
			}
		}
	}
	return nil
}

// finder returns a function that finds attachments, and notes their paths in found by file id.
func (a *attachments) finder(found map[string]string) chatfile.FindFile {
	return func(name string) (string, error) {
		paths, err := a.paths()
		if err != nil || paths[name] == "" {
			return "", err
		}
		id, err := exporter.FileIDOf(paths[name])
		if err != nil {
			return "", err
		}
		found[id] = paths[name]
		return id, nil
	}
}

// putAttachments stores the files that an export has inline, and those at paths.
func putAttachments(ctx context.Context, s *client.Session, embedded map[string][]byte, paths map[string]string) error {
	for _, id := range slices.Sorted(maps.Keys(embedded)) {
		if _, err := s.PutFile(ctx, bytes.NewReader(embedded[id])); err != nil {
			return fmt.Errorf("file %s: %w", id, err)
		}
	}
	for _, path := range slices.Sorted(maps.Values(paths)) {
		content, err := os.Open(path)
		if err != nil {
			return err
		}
		_, err = s.PutFile(ctx, content)
		if err = errors.Join(err, content.Close()); err != nil {
			return fmt.Errorf("file %s: %w", path, err)
		}
	}
	return nil
}

// filesToUpload returns the files that a conversation names and the node lacks. A repeated upload would outlast the removal
// of its message.
func (im *Importer) filesToUpload(ctx context.Context, c *chatfile.Conversation) ([]string, error) {
	ids, _, err := exporter.FilesIn(*c)
	if len(ids) == 0 || err != nil {
		return nil, err
	}
	var stored struct{ Files []client.File }
	call := client.Call{Method: http.MethodGet, Path: client.Path(im.opts.Space, c.ID, "/files")}
	if err := im.opts.Client.Do(ctx, call, &stored); err != nil {
		return nil, fmt.Errorf("list files: %w", err)
	}
	has := map[string]bool{}
	for _, f := range stored.Files {
		has[f.ID] = true
	}
	return slices.DeleteFunc(ids, func(id string) bool { return has[id] }), nil
}

// gapError says that a conversation was stored without something that its file should have had. [Options.AcceptGaps] accepts that.
type gapError struct{ error }

func isGap(err error) bool {
	_, ok := errors.AsType[gapError](err)
	return ok
}

// checkGaps returns a [gapError] if a stored conversation lacks files, or text that could not be read. absent are the files
// that neither the node nor the directory had. A file that only a text names is no gap.
func (im *Importer) checkGaps(c *chatfile.Conversation, absent []string, dir string) error {
	lacks := slices.Clone(c.Lacks)
	if len(absent) > 0 {
		_, parts, err := exporter.FilesIn(*c)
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

// uploadAttachments stores the files that a conversation names. They are embedded in it, are listed in paths, or lie in dir.
// It returns the ids of the files that are in none of these places.
func (im *Importer) uploadAttachments(ctx context.Context, c *chatfile.Conversation, paths map[string]string, dir string) (absent []string, _ error) {
	ids, err := im.filesToUpload(ctx, c)
	if err != nil {
		return nil, err
	}
	named, s := session.Among(ids), im.opts.Client.Session(im.opts.Space, c.ID)
	maps.DeleteFunc(c.Embedded, func(id string, _ []byte) bool { return !named(id) })
	maps.DeleteFunc(paths, func(id, _ string) bool { return !named(id) })
	if err := putAttachments(ctx, s, c.Embedded, paths); err != nil {
		return nil, err
	}
	return putFiles(ctx, s, dir, slices.DeleteFunc(slices.Clone(ids), func(id string) bool {
		_, embedded := c.Embedded[id]
		return embedded || paths[id] != ""
	}))
}

// UploadFiles stores the files that a conversation names and the node lacks. It takes them from dir, where each file has its
// id as its name, and skips those that are not there.
func (im *Importer) UploadFiles(ctx context.Context, c *chatfile.Conversation, dir string) error {
	ids, err := im.filesToUpload(ctx, c)
	if err != nil {
		return err
	}
	_, err = putFiles(ctx, im.opts.Client.Session(im.opts.Space, c.ID), dir, ids)
	return err
}
