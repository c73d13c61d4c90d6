package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// errEarlierCore is for a core node that does not know an act. It takes the question for one after the list of nodes.
var errEarlierCore = errors.New("nothing was changed, because this core node runs an earlier version. Upgrade the node, and repeat the command")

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
	if told.Known.Of == 0 {
		return errEarlierCore
	}
	_, err = fmt.Fprintf(std.out, "%s gives up %s when it has sent what it has, %d of %d core nodes know. Until then causeway cluster nodes shows \"leaving\"\n",
		rest[0], rest[1], told.Known.By, told.Known.Of)
	return err
}
