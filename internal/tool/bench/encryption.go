package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/causeway-sync/causeway/internal/tool/bench/httpraw"
)

// measureEncryption measures an edge with store_key beside one without, in alternating rounds.
func measureEncryption(ctx context.Context, b *bench) error {
	key := filepath.Join(b.dir, "store.key")
	if err := os.WriteFile(key, []byte(rand.Text()+rand.Text()), 0o600); err != nil {
		return err
	}
	var edges [2]*process
	var memory [2]int64
	dirs, flags := [2]string{filepath.Join(b.dir, "plain"), filepath.Join(b.dir, "encrypted")}, [2][]string{nil, {"--store-key", key}}
	defer func() { stopAll(edges[:]) }()
	for i := range edges {
		var err error
		if edges[i], err = b.edge(ctx, dirs[i], "", flags[i]...); err != nil {
			return err
		}
		err = errors.Join(open(edges[i].host(), "a", b.size(manySessions)), callEach(edges[i].host(), 0, b.size(manySessions), func(n int) call {
			messages := 2
			if n < clients {
				messages = 60
			}
			return call{method: "POST", path: fmt.Sprintf("/a%d/messages", n), body: string(batchBody(messages, payloadBytes))}
		}))
		if err == nil {
			memory[i], err = edges[i].anon()
		}
		if err != nil {
			return err
		}
	}
	b.add(row{what: fmt.Sprintf("encrypted: memory after writing %d sessions", b.size(manySessions)), measured: fmt.Sprintf("%d MB", memory[1]>>20),
		reference: fmt.Sprintf("no key %d MB", memory[0]>>20), ratio: ratio(float64(memory[1]), float64(memory[0]))})
	for _, m := range []struct {
		what    string
		request func(*httpraw.Client, int) []byte
	}{{"read of 50 messages", lastFifty}, {"append", single}} {
		var with, without series
		for range b.rounds {
			if err := errors.Join(without.take(load(edges[0].host(), clients, b.span, m.request)),
				with.take(load(edges[1].host(), clients, b.span, m.request))); err != nil {
				return err
			}
		}
		w, r := with.median(), without.median()
		b.add(row{"  " + m.what, w.String(), "no key " + r.String(), ratio(w.rate, r.rate)})
	}
	return nil
}

func lastFifty(c *httpraw.Client, i int) []byte {
	return c.Request("GET", fmt.Sprintf("%s/a%d/messages?tail=true&limit=50", sessionsPath, i), nil)
}
