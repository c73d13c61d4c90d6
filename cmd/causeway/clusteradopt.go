package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/causeway-sync/causeway/client"
)

func clusterAdopt(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("cluster adopt")
	node.bindOperator(fs)
	api, ids, err := node.parse(fs, args, 1, 1)
	if err != nil {
		return err
	}
	if err := api.Do(ctx, client.Call{Method: http.MethodPut, Path: "/v1/cluster/ids/" + url.PathEscape(ids[0])}, nil); err != nil {
		return err
	}
	_, err = fmt.Fprintf(std.out, "adopted %s. The edges with that id attach within a minute\n", ids[0])
	return err
}
