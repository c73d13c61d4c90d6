package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/backup"
	"github.com/causeway-sync/causeway/internal/store/keyring"
)

// incrementFlags are the values of --increment: names of files, or patterns.
type incrementFlags []string

func (f *incrementFlags) bind(fs *flag.FlagSet) {
	fs.Func("increment", "`FILE` incremental backup, or a quoted pattern such as 'safe/*.inc'; may be repeated, in any order",
		func(pattern string) error { *f = append(*f, pattern); return nil })
}

// backupChain names the files of a full backup and of its increments, in order.
type backupChain struct {
	source       *backupSource
	names        []string
	withVersions bool // the summary needs the version of each space
}

// chainOf orders the increments of a full backup by their heads. It fails unless they form one chain without a gap.
func (f incrementFlags) chainOf(source *backupSource, full string, ring *keyring.Ring) (backupChain, error) {
	chain := backupChain{source: source, names: []string{full}}
	if len(f) == 0 { // the file is read only once then, so it may be a pipe
		return chain, nil
	}
	first, err := source.head(full, ring)
	if err != nil {
		return chain, err
	}
	heads := make(map[string]backup.Head)
	for _, pattern := range f {
		names := []string{pattern}
		if _, missing := os.Stat(pattern); missing != nil {
			if names, err = filepath.Glob(pattern); len(names) == 0 {
				return chain, errors.Join(missing, err)
			}
		}
		for _, name := range names {
			h, err := source.head(name, ring)
			if err != nil {
				return chain, fmt.Errorf("%s: %w", name, err)
			}
			heads[filepath.Clean(name)] = backup.Head{ID: h.ID, At: h.At, Since: h.Since} // the rest may be large
		}
	}
	increments, err := backup.Order(first, heads)
	chain.names = append(chain.names, increments...)
	return chain, err
}

// check reads all files to their ends, and writes nothing. It also takes a single increment.
func (c backupChain) check(ctx context.Context, ring *keyring.Ring) (*looking, error) {
	return c.read(ctx, ring, func(from io.Reader, one *looking) (err error) {
		one.End, err = backup.ReadWith(ring, from, one)
		return err
	})
}

// restore makes a data directory of the chain. It installs keys, unless they are nil, before the store appears: until then an
// interrupted restore can be repeated.
func (c backupChain) restore(ctx context.Context, dir string, ring *keyring.Ring, newNode bool, keys *credentials.SavedKeys) (*looking, error) {
	r := backup.NewRestorer(ring, dir, newNode)
	look, err := c.read(ctx, ring, func(from io.Reader, one *looking) (err error) {
		r.Watch(one.Space)
		one.Head, one.End, err = r.Add(from)
		return err
	})
	if err == nil && keys != nil {
		err = keys.Install()
	}
	if err == nil {
		err = r.Finish()
	}
	return look, errors.Join(err, r.Close())
}

// read has take describe each file, and sums them up: the node is that of the full backup, and the state that of the last file.
func (c backupChain) read(ctx context.Context, ring *keyring.Ring, take func(io.Reader, *looking) error) (*looking, error) {
	look := &looking{withKey: ring != nil, Increments: len(c.names) - 1}
	for i, name := range c.names {
		from, file, err := c.source.open(name)
		if err != nil {
			return nil, err
		}
		one := newLooking(c.withVersions && i == len(c.names)-1)
		err = take(untilDone{ctx, from}, one)
		if err = errors.Join(err, file.Close()); err != nil {
			if i > 0 { // the caller names the full backup
				err = fmt.Errorf("%s: %w", name, err)
			}
			return nil, err
		}
		if i > 0 {
			one.Node, one.Since = look.Node, nil
		}
		look.Head, look.versions = one.Head, one.versions
		look.End.Add(one.End)
	}
	return look, c.source.drain(c.names[0])
}

// untilDone is a reader that fails when its context has ended, so that an interrupted restore removes what it has written.
type untilDone struct {
	ctx  context.Context
	from io.Reader
}

func (r untilDone) Read(b []byte) (int, error) {
	if err := context.Cause(r.ctx); err != nil {
		return 0, err
	}
	return r.from.Read(b)
}
