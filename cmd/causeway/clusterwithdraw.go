package main

import (
	"context"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

func clusterWithdraw(ctx context.Context, args []string, std streams) error {
	fs := newFlags("cluster withdraw")
	data := bindData(fs, peers.Core)
	rest, err := parseArgs(fs, args, 2, 2)
	if err != nil {
		return err
	}
	told, err := administer(ctx, *data, trust.Withdrawal(rest[0], rest[1]))
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "%s gives up %s when it has sent what it has, %d of %d core nodes know. Until then causeway cluster nodes shows \"leaving\"\n",
		rest[0], rest[1], told.Known.By, told.Known.Of)
	return err
}
