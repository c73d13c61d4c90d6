package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"path/filepath"
	"strings"

	"github.com/causeway-sync/causeway/internal/tool/httpraw"
)

// manyKeys are written to by SET, each a session.
const manyKeys = 1000

// protocolLine measures writes of redis-benchmark at an edge, beside Redis and beside the same
// writes over HTTP: what they store is equal.
func protocolLine(ctx context.Context, b *bench) error {
	ref, err := b.redis(ctx)
	defer ref.stop()
	if err != nil {
		return err
	}
	for _, c := range []struct {
		command string
		request func(*httpraw.Client, int) []byte
	}{
		{"SET", func(c *httpraw.Client, _ int) []byte {
			return c.Request("PATCH", fmt.Sprintf("%s/a%d/context", sessionsPath, rand.N(manyKeys)),
				fmt.Appendf(nil, `{"redis":{"key":{"string":%q}}}`, words(payloadBytes)))
		}},
		{"RPUSH", func(c *httpraw.Client, _ int) []byte {
			return c.Request("POST", sessionsPath+"/a0/messages",
				fmt.Appendf(nil, `{"role":"value","content":%q,"metadata":{"redis":{"shape":"text"}}}`, words(payloadBytes)))
		}},
	} {
		if err := b.command(ctx, ref, c.command, c.request); err != nil {
			return fmt.Errorf("%s: %w", c.command, err)
		}
	}
	return nil
}

func (b *bench) command(ctx context.Context, ref *redis, command string, request func(*httpraw.Client, int) []byte) error {
	at, err := freeAddress()
	if err != nil {
		return err
	}
	edge, err := b.edge(ctx, filepath.Join(b.dir, strings.ToLower(command)), "", "--redis.listen", at)
	if err != nil {
		return err
	}
	defer edge.stop()
	if err := open(edge.host(), "a", manyKeys); err != nil {
		return err
	}
	_, port, err := net.SplitHostPort(at)
	if err != nil {
		return err
	}
	var plain, piped, http, redisPlain, redisPiped series
	for range b.rounds {
		for _, s := range []struct {
			into  *series
			port  string
			rate  float64 // about, so that a measurement takes as long as others
			flags []string
		}{
			{&plain, port, 3000, nil}, {&piped, port, 5000, []string{"-P", "16"}},
			{&redisPlain, ref.port, 30000, nil}, {&redisPiped, ref.port, 150000, []string{"-P", "16"}},
		} {
			if err := s.into.take(benchmark(ctx, s.port, command, manyKeys, int(b.span.Seconds()*s.rate), s.flags...)); err != nil {
				return err
			}
		}
		if err := http.take(load(edge.host(), clients, b.span, request)); err != nil {
			return err
		}
	}
	h := http.median()
	for _, s := range []struct {
		how         string
		ours, redis writes
	}{{"", plain.median(), redisPlain.median()}, {", 16 at a time", piped.median(), redisPiped.median()}} {
		b.add(row{command + " of redis-benchmark, 64 clients" + s.how, ">= HTTP", s.ours.String(),
			fmt.Sprintf("HTTP %s; Redis AOF always %s", h, s.redis), ratio(s.ours.rate, h.rate), judge(s.ours.rate >= h.rate)})
	}
	return nil
}
