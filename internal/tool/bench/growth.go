package main

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/tool/httpraw"
)

// growth is something of which a store gets more, and the calls whose times may depend on it.
type growth struct {
	of    string
	n     int
	add   func(i int) call // adds one
	calls []call
}

// countOne changes one value of a context.
const countOne = `{"ops":[{"op":"add","path":"/count","by":1}]}`

func newBranch(int) call {
	return call{"", "POST", "/a0/messages", `{"role":"user","content":"x","parent":""}`}
}

func growths() []growth {
	say := call{"append", "POST", "/a0/messages", string(messageBody(payloadBytes))}
	tail := call{"last 50", "GET", "/a0/messages?tail=true&limit=50", ""}
	const view = "/a0/messages?view=model&for=openai&"
	turn := func(int) call {
		return call{"", "POST", say.path, `{"messages":[{"role":"user","content":"Is it here?"},{"role":"assistant","content":"Yes."}]}`}
	}
	return []growth{
		{"turns", 3000, turn, []call{{"model view of 50", "GET", view + "last=50", ""}, tail, say}},
		{"turns", 50, turn, []call{{"model view of all", "GET", view + "tokens=1000000", ""}}},
		{"branches", 300, newBranch, []call{say, tail}},
		{"context values", 300, func(i int) call { return call{"", "PATCH", "/a0/context", fmt.Sprintf(`{"k%d":1}`, i)} },
			[]call{say, {"read them all", "GET", "/a0", ""}, {"change one", "POST", "/a0/context/ops", countOne},
				{"change one, brief", "POST", "/a0/context/ops?brief=true", countOne}, {"list the session", "GET", "?limit=1", ""}}},
		{"active sessions", 2000, func(i int) call { return call{"", "POST", "", fmt.Sprintf(`{"id":"s%d"}`, i)} },
			[]call{say, {"list 50 by activity", "GET", "?limit=50", ""}, {"list 50 by name", "GET", "?limit=50&sort=name", ""},
				{"find by label", "GET", "?label=a%3Db", ""}}},
	}
}

// growthLine times calls at an edge with n and with 10 n of something. A ratio of 1 is flat, 10 is linear.
func growthLine(ctx context.Context, b *bench) error {
	for i, g := range growths() {
		edge, err := b.edge(ctx, filepath.Join(b.dir, fmt.Sprint("growth-", i)), "")
		if err == nil {
			err = b.grow(edge.host(), g)
		}
		if edge.stop(); err != nil {
			return err
		}
	}
	return nil
}

func (b *bench) grow(host string, g growth) error {
	if err := open(host, "a", 1); err != nil {
		return err
	}
	return b.tenfold(g.of, g.n, func(from, to int) (figures []sample, err error) {
		if err := callEach(host, from, to, g.add); err != nil {
			return nil, err
		}
		for _, c := range g.calls {
			took, err := c.time(host, 7*b.rounds)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", c.what, err)
			}
			figures = append(figures, duration(c.what, took))
		}
		return figures, nil
	})
}

// time gives the median time of n calls, made one after the other.
func (c call) time(host string, n int) (time.Duration, error) {
	client, err := httpraw.Dial(host)
	if err != nil {
		return 0, err
	}
	defer client.Conn.Close()
	took := make([]time.Duration, n)
	for i := range took {
		began := time.Now()
		if err := c.do(client); err != nil {
			return 0, err
		}
		took[i] = time.Since(began)
	}
	return median(took), nil
}
