package main

import (
	"context"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/protocol/peers"
)

func rootShow(_ context.Context, args []string, std streams) error {
	fs := newFlags("cluster root show")
	data := bindData(fs, peers.Core, peers.Edge)
	if err := parseFlags(fs, args); err != nil {
		return err
	}
	text, err := credentials.RootText(*data)
	if err == nil {
		_, err = std.out.Write(text)
	}
	return err
}

func rootMove(_ context.Context, args []string, std streams) error {
	fs := newFlags("cluster root move")
	data := bindData(fs, peers.Core)
	files, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	if err := credentials.MoveRootKey(*data, files[0]); err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "the root key is in %s alone. Keep it in a safe place. "+
		"To add core nodes, change regions or place spaces, name it in the configuration: root_key\n",
		files[0])
	return err
}
