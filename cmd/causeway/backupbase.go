package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/backup"
)

// baseBackup is the backup that --since names. Its head has been read.
type baseBackup struct {
	name   string
	source *backupSource
	file   io.Closer
	index  *backup.Index
}

func openBase(name string, stdin io.Reader) (*baseBackup, error) {
	b := &baseBackup{name: name, source: &backupSource{stdin: stdin}}
	from, file, err := b.source.open(name)
	if err != nil {
		return nil, b.failed(err)
	}
	b.file = file
	b.index, err = backup.OpenIndex(from)
	if err == nil && !b.index.Head.Wide() { // nothing more is needed of it
		err = b.source.drain(name)
	}
	if err != nil {
		b.close()
		return nil, b.failed(err)
	}
	return b, nil
}

// openIncrement asks a node for what the backup lacks.
func (b *baseBackup) openIncrement(ctx context.Context, api *client.Client, partial bool) (io.ReadCloser, error) {
	if !b.index.Head.Wide() {
		head, err := json.Marshal(b.index.Head)
		if err != nil {
			return nil, err
		}
		return api.UnconfirmedBackup(ctx, head, partial)
	}
	request, err := b.index.Stream()
	if err != nil {
		return nil, err
	}
	stream, err := api.StreamedIncrement(ctx, request, partial)
	if errors.Is(err, backup.ErrDamaged) { // the client takes that for a failure of the connection
		return nil, b.failed(backup.ErrDamaged)
	}
	return stream, err
}

// drain is [backupSource.drain] for a wide backup, once the increment is stored. A node would not wait for it.
func (b *baseBackup) drain() error {
	if !b.index.Head.Wide() {
		return nil
	}
	if err := b.source.drain(b.name); err != nil {
		return b.failed(err)
	}
	return nil
}

func (b *baseBackup) failed(err error) error { return fmt.Errorf("backup --since %s: %w", b.name, err) }

func (b *baseBackup) close() {
	_ = b.file.Close() // it was only read
}
