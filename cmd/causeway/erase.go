package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/causeway-sync/causeway/client"
)

func runErase(ctx context.Context, args []string, std streams) error {
	var w writeFlags
	var label string
	fs := newFlags("erase", "[flags] SESSION | --label KEY=VALUE", std)
	w.bind(fs)
	fs.Func("label", "key=value: erase all sessions with this label, also those that arrive later", func(s string) error {
		if label != "" {
			return errors.New("want one label")
		}
		label = s
		return labels{}.set(s)
	})
	all := fs.Bool("all-spaces", false, "with --label: in every space of the node that the token may read")
	rest, err := parseArgs(fs, args, 0, 1)
	switch {
	case err != nil:
		return err
	case (label == "") == (len(rest) == 0):
		return usagef("erase: want either a session or --label")
	case *all && (label == "" || given(fs, "space")):
		return usagef("erase: --all-spaces goes with --label, and without --space")
	case label == "":
		return w.eraseSession(ctx, std.out, rest[0])
	case *all:
		return w.eraseEverywhere(ctx, std.out, label)
	}
	return w.eraseLabel(ctx, std.out, w.space, label)
}

func (w *writeFlags) eraseSession(ctx context.Context, out io.Writer, name string) error {
	call := client.Call{Method: http.MethodDelete, Path: client.Path(w.space, name, "")}
	return w.call(ctx, out, call, func(written) string { return "erased " + name })
}

func (w *writeFlags) eraseLabel(ctx context.Context, out io.Writer, space, label string) error {
	body, err := encodeJSON(map[string]string{"label": label})
	if err != nil {
		return err
	}
	call := client.Call{Method: http.MethodPost, Path: client.Path(space, "", "/erasures"), Body: body}
	return w.call(ctx, out, call, func(d written) string {
		return fmt.Sprintf("%s: request %s, sessions erased: %d", space, d.ID, d.Sessions)
	})
}

// eraseEverywhere goes on after a space that refuses, and returns the errors of all.
func (w *writeFlags) eraseEverywhere(ctx context.Context, out io.Writer, label string) error {
	c, err := w.client()
	if err != nil {
		return err
	}
	var page struct{ Spaces []string }
	if err := c.Do(ctx, client.Call{Method: http.MethodGet, Path: "/v1/spaces"}, &page); err != nil {
		return err
	}
	if len(page.Spaces) == 0 {
		return errors.New("the node has no space that the token may read")
	}
	for _, space := range page.Spaces {
		if failed := w.eraseLabel(ctx, out, space, label); failed != nil {
			err = errors.Join(err, fmt.Errorf("space %s: %w", space, failed))
		}
	}
	return err
}
