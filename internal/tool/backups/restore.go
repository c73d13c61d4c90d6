package backups

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/backup"
)

// RestoreOptions say where [Chain.Restore] restores a chain, and for which node.
type RestoreOptions struct {
	Dir     string // the data directory to make
	NewNode bool   // restore for a new node of the same role, not for the node that was backed up
	// KeysFile, unless it is empty, has the saved keys of the node to restore for. That may be another node of the same role
	// and cluster. Dir gets the keys only if the backup is whole.
	KeysFile string
	// AsOwner, unless it is nil, calls write as the user who is to own the new files. Restore opens the backups before that,
	// because often only root may read them.
	AsOwner func(write func() error) error
}

// KeysError says that a backup and the saved keys do not belong together.
type KeysError struct {
	Backup, Keys string // whose each of them is
}

func (e *KeysError) Error() string {
	return fmt.Sprintf("the backup is of %s, and the keys are of %s", e.Backup, e.Keys)
}

// Restore makes a data directory of the chain. An error can be a [*KeysError].
func (c *Chain) Restore(ctx context.Context, o RestoreOptions) (summary *Summary, _ error) {
	names, err := c.orderFiles()
	if err != nil {
		return nil, err
	}
	if o.KeysFile != "" {
		return c.restoreWithKeys(ctx, names, o)
	}
	err = c.writeAsOwner(names, o, func() (err error) {
		summary, err = c.restoreFiles(ctx, names, o, nil)
		return err
	})
	return summary, err
}

// restoreWithKeys restores the chain for the node whose keys are in o.KeysFile.
func (c *Chain) restoreWithKeys(ctx context.Context, names []string, o RestoreOptions) (summary *Summary, _ error) {
	head, err := c.Head()
	if err == nil {
		err = head.CheckKey(c.opts.StoreKey)
	}
	if err != nil {
		return nil, err
	}
	archive, file, err := openPacked(o.KeysFile)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }() // it was only read
	err = c.writeAsOwner(names, o, func() (err error) {
		keys, err := credentials.UnpackKeys(o.Dir, archive)
		if err != nil {
			return fmt.Errorf("%s: %w", o.KeysFile, err)
		}
		defer func() { err = errors.Join(err, keys.Close()) }()
		if root := trust.RootID(keys.Root); head.Root != "" && head.Root != root { // earlier versions do not name the root
			return &KeysError{Backup: "the cluster with root " + head.Root, Keys: "the one with root " + root}
		}
		if head.Role != keys.Who.Role {
			return &KeysError{Backup: head.Role + " " + head.Node, Keys: keys.Who.Role + " " + keys.Who.Name}
		}
		o.NewNode = o.NewNode || head.Node != keys.Who.Name
		summary, err = c.restoreFiles(ctx, names, o, keys)
		return err
	})
	return summary, err
}

// writeAsOwner calls write through [RestoreOptions.AsOwner].
func (c *Chain) writeAsOwner(names []string, o RestoreOptions, write func() error) error {
	if o.AsOwner == nil {
		return write()
	}
	closeAll, err := c.source.openAhead(names)
	if err != nil {
		return err
	}
	defer closeAll()
	return o.AsOwner(write)
}

// restoreFiles fills the data directory. It installs keys, unless they are nil, before the store appears: until then an
// interrupted restore can be repeated.
func (c *Chain) restoreFiles(ctx context.Context, names []string, o RestoreOptions, keys *credentials.SavedKeys) (*Summary, error) {
	r := backup.NewRestorer(c.opts.StoreKey, o.Dir, o.NewNode)
	summary, err := c.readFiles(ctx, names, func(from io.Reader, one *summaryTarget) (err error) {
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
	return summary, errors.Join(err, r.Close())
}
