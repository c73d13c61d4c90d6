package backups

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// ChainOptions name the backups of a [Chain].
type ChainOptions struct {
	Full         string                    // the file of the full backup, or [Stream]
	Increments   []string                  // names of files, or patterns, in any order
	StoreKey     *keyring.Ring             // decrypts the backups, and encrypts a restored store; nil if there is no key
	WithVersions bool                      // fill in [Summary.Versions]
	OpenInput    func() (io.Reader, error) // returns the stream that Full may name
}

// Chain is a full backup and its increments. The full backup may be a stream, so the caller calls only one of [Chain.Check],
// [Chain.Restore] and [Chain.Serve]. Each of them fails unless the increments follow each other without a gap.
type Chain struct {
	opts   ChainOptions
	source backupSource
}

// NewChain returns a chain. It reads nothing yet.
func NewChain(o ChainOptions) *Chain {
	return &Chain{opts: o, source: backupSource{openInput: o.OpenInput}}
}

// Head reads the head of the full backup. It may be called before the other methods.
func (c *Chain) Head() (backup.Head, error) { return c.source.readHead(c.opts.Full, c.opts.StoreKey) }

// orderFiles returns the name of the full backup, and then the names of the increments in the order of their heads.
func (c *Chain) orderFiles() ([]string, error) {
	full := []string{c.opts.Full}
	if len(c.opts.Increments) == 0 { // the file is read only once then, so it may be a pipe
		return full, nil
	}
	first, err := c.Head()
	if err != nil {
		return nil, err
	}
	heads := make(map[string]backup.Head)
	for _, pattern := range c.opts.Increments {
		names := []string{pattern}
		if _, missing := os.Stat(pattern); missing != nil {
			names, err = filepath.Glob(pattern)
			if len(names) == 0 {
				return nil, errors.Join(missing, err)
			}
		}
		for _, name := range names {
			h, err := c.source.readHead(name, c.opts.StoreKey)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
			heads[filepath.Clean(name)] = backup.Head{ID: h.ID, At: h.At, Since: h.Since} // the rest may be large
		}
	}
	increments, err := backup.Order(first, heads)
	return append(full, increments...), err
}

// Check reads all files to their ends, and writes nothing. It also takes a single increment in place of the full backup.
func (c *Chain) Check(ctx context.Context) (*Summary, error) {
	names, err := c.orderFiles()
	if err != nil {
		return nil, err
	}
	return c.readFiles(ctx, names, func(from io.Reader, one *summaryTarget) (err error) {
		one.End, err = backup.ReadWith(c.opts.StoreKey, from, one)
		return err
	})
}

// readFiles calls readOne for each file, and adds up the summaries. The sum has the node of the full backup, and the state of
// the last file.
func (c *Chain) readFiles(ctx context.Context, names []string, readOne func(io.Reader, *summaryTarget) error) (*Summary, error) {
	sum := &Summary{Increments: len(names) - 1}
	for i, name := range names {
		from, file, err := c.source.open(name)
		if err != nil {
			return nil, err
		}
		one := newSummaryTarget(c.opts.WithVersions && i == len(names)-1)
		err = readOne(contextReader{ctx, from}, one)
		if err = errors.Join(err, file.Close()); err != nil {
			if i > 0 { // the caller names the full backup
				err = fmt.Errorf("%s: %w", name, err)
			}
			return nil, err
		}
		if i > 0 {
			one.Node = sum.Node
			one.Since = nil
		}
		sum.Head = one.Head
		sum.Versions = one.Versions
		sum.End.Add(one.End)
	}
	return sum, c.source.drain(names[0])
}

// contextReader is a reader that fails when its context has ended, so that an interrupted restore removes what it has written.
type contextReader struct {
	ctx  context.Context
	from io.Reader
}

func (r contextReader) Read(b []byte) (int, error) {
	if err := context.Cause(r.ctx); err != nil {
		return 0, err
	}
	return r.from.Read(b)
}
