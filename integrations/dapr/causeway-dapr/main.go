// Command causeway-dapr is a pluggable state store of Dapr: daprd finds it by its socket, and what an application saves
// is kept by a causeway node. See docs/integrate/README.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	components "github.com/dapr/dapr/pkg/proto/components/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/reflection"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	socket := flag.String("socket", socketOf(os.Getenv("DAPR_COMPONENTS_SOCKETS_FOLDER")), "where daprd finds the component; the name is that of its type: state.causeway")
	flag.Parse()
	if err := run(ctx, *socket); err != nil {
		fmt.Fprintln(os.Stderr, "causeway-dapr:", err)
		os.Exit(1)
	}
}

func socketOf(folder string) string {
	if folder == "" {
		folder = "/tmp/dapr-components-sockets"
	}
	return filepath.Join(folder, "causeway.sock")
}

// run serves daprd until ctx ends.
func run(ctx context.Context, socket string) error {
	if err := os.MkdirAll(filepath.Dir(socket), 0o755); err != nil {
		return err
	}
	if err := os.Remove(socket); err != nil && !errors.Is(err, os.ErrNotExist) { // of a run that was killed
		return err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", socket)
	if err != nil {
		return err
	}
	s, g := newServer(), grpc.NewServer()
	components.RegisterStateStoreServer(g, s)
	components.RegisterTransactionalStateStoreServer(g, s)
	components.RegisterTransactionalStoreMultiMaxSizeServer(g, s)
	reflection.Register(g)
	context.AfterFunc(ctx, g.GracefulStop)
	return g.Serve(listener)
}
