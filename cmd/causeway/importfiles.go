package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/chatfile"
)

// attachments are the files that ChatGPT's export has beside conversations.json. The directory is
// read when the first one is asked for.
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
		id, err := fileIDOf(paths[name])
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
