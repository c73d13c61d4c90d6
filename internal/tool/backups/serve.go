package backups

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"net/http"
	"path/filepath"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/network"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/store/inventory"
)

// Serve restores the chain into a directory, and returns a client that reads it. The node does not run, so it neither
// expires nor erases anything. The node's address has a secret path, which keeps the other users of the machine out.
// The caller calls stop, and then deletes the directory.
func (c *Chain) Serve(ctx context.Context, dir string) (api *client.Client, stop func() error, _ error) {
	summary, err := c.Restore(ctx, RestoreOptions{Dir: dir})
	if err != nil {
		return nil, nil, err
	}
	opts, quiet := store.DefaultOptions(dir), slog.New(slog.DiscardHandler)
	if summary.Role == "core" {
		opts = store.CoreOptions(filepath.Join(dir, inventory.CoreStore))
	}
	opts.Keys = c.opts.StoreKey
	opts.Log = quiet
	opts.ReserveBytes = 0
	n, err := node.Open(node.Config{Name: summary.Node, Role: node.Standalone{}, Cluster: summary.Cluster, Spaces: []string{node.AllSpaces}, Data: dir,
		Store: opts, Clock: edge.DefaultConfig().Clock, Log: quiet})
	if err != nil {
		return nil, nil, err
	}
	listener, err := network.Listen(ctx, "127.0.0.1:0")
	if err != nil {
		return nil, nil, errors.Join(err, n.Close())
	}
	secret, server := "/"+rand.Text(), httpapi.NewServer(n, httpapi.Options{Files: n.Files()}).HTTP
	server.Handler = http.StripPrefix(secret, server.Handler)
	served := make(chan error, 1)
	go func() { served <- server.Serve(listener) }()
	stop = func() error {
		err := server.Shutdown(context.WithoutCancel(ctx))
		if ended := <-served; !errors.Is(ended, http.ErrServerClosed) {
			err = errors.Join(err, ended)
		}
		return errors.Join(err, n.Close())
	}
	if api, err = client.New("http://" + listener.Addr().String() + secret); err != nil {
		return nil, nil, errors.Join(err, stop())
	}
	api.Tries = 1
	return api, stop, nil
}
