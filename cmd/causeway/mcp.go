package main

import (
	"context"
	"io"

	"github.com/causeway-sync/causeway/internal/api/mcpserver"
)

// runMCP serves an agent that started the command as its server of tools.
func runMCP(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("mcp")
	node.bind(fs)
	c, _, err := node.parse(fs, args, 0, 0)
	if err != nil {
		return err
	}
	return mcpserver.Serve(ctx, mcpserver.Outside{Client: c}, io.NopCloser(std.in), nopCloser{std.out})
}

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }
