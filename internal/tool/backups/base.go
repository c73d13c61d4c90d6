package backups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/backup"
)

// BaseError says that the earlier backup, which an increment is to follow, could not be read.
type BaseError struct {
	Name string
	Err  error
}

func (e *BaseError) Error() string {
	return fmt.Sprintf("read the earlier backup %s: %v", e.Name, e.Err)
}
func (e *BaseError) Unwrap() error { return e.Err }

// baseBackup is the backup that an increment follows. Its head has been read.
type baseBackup struct {
	name   string
	source *backupSource
	file   io.Closer
	index  *backup.Index
}

func openBase(name string, openInput func() (io.Reader, error)) (*baseBackup, error) {
	b := &baseBackup{name: name, source: &backupSource{openInput: openInput}}
	from, file, err := b.source.open(name)
	if err != nil {
		return nil, b.wrapError(err)
	}
	b.file = file
	b.index, err = backup.OpenIndex(from)
	if err == nil && !b.index.Head.Wide() { // the head has all that the node needs
		err = b.source.drain(name)
	}
	if err != nil {
		b.close()
		return nil, b.wrapError(err)
	}
	return b, nil
}

// requestIncrement asks a node for what the backup lacks.
func (b *baseBackup) requestIncrement(ctx context.Context, api *client.Client, partial bool) (io.ReadCloser, error) {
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
	if errors.Is(err, backup.ErrDamaged) { // the client reports a damaged request body as a failed connection
		return nil, b.wrapError(backup.ErrDamaged)
	}
	return stream, err
}

// drain is [backupSource.drain] for a wide backup, once the increment is stored. A node would not wait for the draining.
func (b *baseBackup) drain() error {
	if !b.index.Head.Wide() {
		return nil
	}
	if err := b.source.drain(b.name); err != nil {
		return b.wrapError(err)
	}
	return nil
}

func (b *baseBackup) wrapError(err error) error { return &BaseError{Name: b.name, Err: err} }

func (b *baseBackup) close() {
	_ = b.file.Close() // it was only read
}
