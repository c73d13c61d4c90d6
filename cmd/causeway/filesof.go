package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/modelapi"
)

// filesBeside is the directory with the files that conversations in a file name, each under its id.
func filesBeside(name string) string { return name + ".files" }

func filesIn(v any) ([]string, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	return modelapi.FilesIn(text), nil
}

// saveFiles writes the files of a conversation into a directory, those that are not there yet. Only
// the owner may read them.
func saveFiles(ctx context.Context, s *client.Session, dir string, ids []string) error {
	if len(ids) == 0 {
		return nil
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := os.Chmod(dir, 0o700); err != nil { // an earlier version may have made it
		return err
	}
	for _, id := range ids {
		path := filepath.Join(dir, id)
		if _, err := os.Stat(path); err == nil {
			if err := os.Chmod(path, 0o600); err != nil {
				return err
			}
			continue
		}
		content, err := s.OpenFile(ctx, id)
		if err != nil {
			return fmt.Errorf("session %s: file %s: %w", s.ID, id, err)
		}
		err = writeFileFor(path, 0o600, func(w io.Writer) error {
			_, err := io.Copy(w, content)
			return err
		})
		if err = errors.Join(err, content.Close()); err != nil {
			return fmt.Errorf("session %s: file %s: %w", s.ID, id, err)
		}
	}
	return nil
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
