package main

import (
	"context"
	"log/slog"
	"net/url"
	"strings"

	"github.com/causeway-sync/causeway/internal/feed"
	"github.com/causeway-sync/causeway/internal/session"
)

// runFeed passes the changes of one space, or of all, on until it is stopped, or until the receiver or the node refuses for good.
func runFeed(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	options := feed.Options{Log: slog.New(slog.NewTextHandler(std.err, nil))}
	fs := newFlags("feed")
	node.bindSpace(fs)
	name := fs.String("name", feed.DefaultName, "`NAME` name of the feed; each name has its own position")
	all := fs.Bool("all-spaces", false, "send the changes of all spaces that a core node serves, including new ones; needs --name")
	skip := fs.Bool("skip-checkpoints", false, "leave LangGraph's checkpoints out of the changes")
	console := fs.String("waiting", "", "`URL` of the console; send only that a session waits for a person, or no longer does, with a link there; needs --name")
	fs.StringVar(&options.CA, "tls-ca", "", "`FILE` CA certificates to verify the receiver with (default: the system's)")
	fs.StringVar(&options.Cert, "tls-cert", "", "`FILE` client certificate to present to the receiver")
	fs.StringVar(&options.Key, "tls-key", "", "`SECRET` private key for --tls-cert")
	// These values are checked by feed.Open, because an error of package flag would show a value that may be a secret.
	repeated := func(list *[]string, name, usage string) {
		fs.Func(name, usage+"; may be repeated", func(v string) error {
			*list = append(*list, v)
			return nil
		})
	}
	repeated(&options.SigningSecrets, "signing-secret", "`SECRET` key (whsec_...) that signs requests in the Standard Webhooks format")
	repeated(&options.Headers, "header", "`'NAME: VALUE'` header to send with each request")
	repeated(&options.SecretHeaders, "secret-header", "`'NAME: SECRET'` header with a secret value, such as 'Authorization: file:PATH'")
	c, rest, err := node.parse(fs, args, 1, 1)
	if err != nil {
		return err
	}
	if *all && (given(fs, "space") || !given(fs, "name")) {
		return usagef("feed: --all-spaces goes with --name, and without --space")
	}
	if *all && (!session.ValidName(*name) || len(*name) > feed.MaxSharedName || strings.Contains(*name, "~")) {
		return usagef("feed: with --all-spaces, --name has at most %d letters, digits and characters of ._:-", feed.MaxSharedName)
	}
	if given(fs, "waiting") {
		address, err := url.Parse(*console)
		if err != nil || address.Scheme != "http" && address.Scheme != "https" || address.Host == "" || strings.Contains(*console, "#") {
			return usagef("feed: --waiting is %q, want the address at which staff open the console, such as https://core.example/console", *console)
		}
		if !given(fs, "name") {
			return usagef("feed: --waiting goes with a --name that no other feed has")
		}
	}
	c.Tries = 1 // the feed tries again itself, and logs why
	sink, err := feed.Open(ctx, rest[0], options)
	if err != nil {
		return usageError{err}
	}
	if *all {
		f := feed.AllSpaces{API: c, Name: *name, Sink: sink, Log: options.Log, SkipCheckpoints: *skip, Console: *console}
		err = f.Run(ctx)
	} else {
		f := feed.Feed{API: c, Space: node.space, Name: *name, Sink: sink, Log: options.Log, SkipCheckpoints: *skip, Console: *console, Address: rest[0], Named: given(fs, "name")}
		err = f.Run(ctx)
	}
	if ctx.Err() != nil { // somebody ended it
		return nil
	}
	return err
}
