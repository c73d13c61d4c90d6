package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/service"
)

func storeCompact(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	fs := newFlags("store compact")
	node.bindOperator(fs)
	asJSON := fs.Bool("json", false, "print the summary as JSON")
	api, _, err := node.parse(fs, args, 0, 0)
	if err != nil {
		return err
	}
	api.Tries = 1 // the node itself tries again
	const path = "/v1/store/compact"
	done := service.Compacted{Running: true}
	for call := (client.Call{Method: http.MethodPost, Path: path}); done.Running; call.Path = path + "?compaction=" + url.QueryEscape(done.ID) {
		if err := api.Do(ctx, call, &done); err != nil {
			return err
		}
	}
	if *asJSON {
		err = printJSON(std.out, &done)
	} else {
		_, err = fmt.Fprintf(std.out, "compacted: removed the bytes of %s; store and files took %d MiB, and now take %d MiB\n",
			plural(done.Sessions, "erased session"), done.BytesBefore>>20, done.BytesAfter>>20)
	}
	if err == nil && done.Waiting > 0 {
		err = fmt.Errorf("not removed yet: %s. A node keeps the content until the core has the erasure; check the link, and compact again",
			plural(done.Waiting, "erased session"))
	}
	return err
}

// printCompaction adds the rows of the status that are about encryption and erased data.
func printCompaction(row func(name, format string, args ...any), c *service.CompactionStatus) {
	switch {
	case c.Converting:
		row("key", "%s, converting: some data is still unencrypted, or needs the previous key", c.Key)
	case c.Key != "":
		row("key", "%s encrypts all data", c.Key)
	}
	if c.Sessions > 0 {
		row("erased", "%s still on the disk, for at most %s", plural(c.Sessions, "session"), c.Within)
	}
}
