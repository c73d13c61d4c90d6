package process

import (
	"context"
	"net"
)

// This file tries out an address on which a server is about to listen.

// CheckPortFree returns the error that listening on a TCP address would give. The check leaves the address free, also in a
// program that starts child processes.
func CheckPortFree(ctx context.Context, addr string) error {
	defer holdForks()()
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	return l.Close()
}

// AwaitForks waits for the child processes that are just being started. Call it between closing a port and opening it
// again: until a child runs its program, it has a copy of each listener of this process.
func AwaitForks() { holdForks()() }
