package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/cluster/bus"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/disk"
	"github.com/causeway-sync/causeway/internal/store/inventory"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// clusterKeys saves what a node needs beside a backup.
func clusterKeys(_ context.Context, args []string, std streams) error {
	fs := newFlags("cluster keys")
	data := bindData(fs, peers.Core, peers.Edge)
	files, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	own, err := credentials.Load(*data)
	if err != nil {
		return fmt.Errorf("%s: %w", *data, err)
	}
	root := ", with the root key"
	switch _, err := credentials.RootKey(*data); {
	case own.Who.Role != peers.Core:
		root = ""
	case errors.Is(err, credentials.ErrNoRootKey):
		root = ", without the root key, which is not at this node"
	case err != nil:
		return err
	}
	if _, err := os.Lstat(files[0]); err == nil { // it may be the only copy of another node's keys
		return fmt.Errorf("%s: %w", files[0], os.ErrExist)
	}
	if err := disk.WriteOutput(files[0], 0o600, func(w io.Writer) error { return credentials.SaveKeys(*data, w) }); err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "saved the keys of %s%s. Whoever has the file can act as that node: keep it in a safe place\n", own.Who.Name, root)
	return err
}

// clusterRecover prepares a stopped core node for a new core. The node's streams belong to a core that cannot get a quorum
// again, so they are moved aside. Its store has what they held.
func clusterRecover(_ context.Context, args []string, std streams) error {
	fs := newFlags("cluster recover")
	data := bindData(fs, peers.Core)
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	return asOwner(*data, func() error { return recoverCore(*data, std) })
}

func recoverCore(data string, std streams) (err error) {
	if _, err := os.Stat(filepath.Join(data, inventory.CoreStore, "db")); err != nil {
		return fmt.Errorf("%s has no store of a core node: %w", data, err)
	}
	unlock, err := store.Lock(filepath.Join(data, inventory.CoreStore))
	if err != nil {
		return fmt.Errorf("stop the core node first: %w", err)
	}
	defer func() { err = errors.Join(err, unlock()) }()
	own, err := credentials.Load(data)
	if err == nil {
		err = own.MakeFirst(data)
	}
	if err != nil && !errors.Is(err, credentials.ErrNone) {
		return err
	}
	aside, err := moveStreamsAside(data)
	if err != nil {
		return err
	}
	fmt.Fprintln(std.out, "the node begins a new core at its next start: alone with --nodes 1, or together with other core nodes that are new or recovered")
	if aside != "" {
		_, err = fmt.Fprintf(std.out, "Its old streams are in %s. Delete that directory when the new core is ready\n", aside)
	}
	return err
}

// moveStreamsAside returns where the streams are afterwards; empty if the node has none.
func moveStreamsAside(data string) (string, error) {
	streams := filepath.Join(data, "streams")                                              // it stays, because it may be a disk of its own
	if err := disk.RemoveIfThere(filepath.Join(streams, bus.KnownNodesFile)); err != nil { // they are of the old core
		return "", err
	}
	old := filepath.Join(streams, "jetstream")
	if _, err := os.Lstat(old); errors.Is(err, os.ErrNotExist) {
		return "", nil
	}
	aside, err := os.MkdirTemp(streams, "old-")
	if err != nil {
		return "", err
	}
	return aside, os.Rename(old, filepath.Join(aside, "jetstream"))
}
