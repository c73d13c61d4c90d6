package main

import (
	"context"
	"fmt"
	"net/http"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
)

func sessionRelease(ctx context.Context, args []string, std streams) error {
	var n nodeFlags
	fs := newFlags("session release")
	n.bindSpace(fs)
	c, rest, err := n.parse(fs, args, 1, 1)
	if err != nil {
		return err
	}
	var done service.Released
	if err := c.Do(ctx, client.Call{Method: http.MethodPost, Path: client.Path(n.space, rest[0], "/release")}, &done); err != nil {
		return err
	}
	text := "no op waits at this node"
	if done.Ops > 0 {
		text = "released " + plural(done.Ops, "waiting op")
	}
	_, err = fmt.Fprintf(std.out, "%s: %s\n", plain(rest[0]), text)
	if err == nil && done.OnlyHere != "" {
		return fmt.Errorf("run the command at the other nodes too, which could not be told: %s", done.OnlyHere)
	}
	return err
}
