package main

import (
	"context"
	"log/slog"

	"github.com/causeway-sync/causeway/internal/tool/feed"
)

// runFeed passes the changes of a space on until it is stopped, or until the receiver or the node refuses for good.
func runFeed(ctx context.Context, args []string, std streams) error {
	var node nodeFlags
	options := feed.Options{Log: slog.New(slog.NewTextHandler(std.err, nil))}
	fs := newFlags("feed", "[flags] https://HOST/PATH | nats://HOST:PORT/SUBJECT | kafka://HOST:PORT/TOPIC", std)
	node.bindSpace(fs)
	name := fs.String("name", "default", "name of the feed; each name has its own position in the space")
	fs.StringVar(&options.CA, "tls-ca", "", "`file` with the authorities that sign the receiver's certificate (default: the system's)")
	fs.StringVar(&options.Cert, "tls-cert", "", "`file` with a client certificate to show to the receiver")
	fs.StringVar(&options.Key, "tls-key", "", "`reference` to the key of --tls-cert: file:PATH, credential:NAME or env:NAME")
	// These values are checked by feed.Open, because an error of package flag would show a value that may be a secret.
	repeated := func(list *[]string, name, usage string) {
		fs.Func(name, usage+"; may be repeated", func(v string) error {
			*list = append(*list, v)
			return nil
		})
	}
	repeated(&options.SigningSecrets, "signing-secret", "`reference` to a secret (whsec_…) that signs webhooks as Standard Webhooks says")
	repeated(&options.Headers, "header", "`'NAME: VALUE'` of a header for a webhook")
	repeated(&options.SecretHeaders, "secret-header", "`'NAME: REFERENCE'` of a header whose value is a secret, such as 'Authorization: file:PATH'")
	rest, err := parseArgs(fs, args, 1, 1)
	if err != nil {
		return err
	}
	c, err := node.client()
	if err != nil {
		return err
	}
	c.Tries = 1 // the feed tries again itself, and logs why
	sink, err := feed.Open(ctx, rest[0], options)
	if err != nil {
		return usageError{err}
	}
	f := feed.Feed{API: c, Space: node.space, Name: *name, Sink: sink, Log: options.Log}
	err = f.Run(ctx)
	if ctx.Err() != nil { // somebody ended it
		return nil
	}
	return err
}
