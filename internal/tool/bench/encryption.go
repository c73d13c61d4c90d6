package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/tool/httpraw"
)

const encryptedSessions = 10_000

// encryptionLine measures an edge with store_key beside one without, in alternating rounds. Then it gives the second
// edge the key too, and measures appends during that edge's compaction.
func encryptionLine(ctx context.Context, b *bench) error {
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
		err = errors.Join(open(edges[i].host(), "a", encryptedSessions), callEach(edges[i].host(), 0, encryptedSessions, func(n int) call {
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
	b.add(row{what: "encrypted: memory after writing 10,000 sessions", measured: fmt.Sprintf("%d MB", memory[1]>>20),
		reference: fmt.Sprintf("no key %d MB", memory[0]>>20), ratio: ratio(float64(memory[1]), float64(memory[0]))})
	for _, m := range []struct {
		what    string
		least   float64
		request func(*httpraw.Client, int) []byte
	}{{"read of 50 messages", 0.75, lastFifty}, {"append", 0.9, single}} {
		var with, without series
		for range b.rounds {
			if err := errors.Join(without.take(load(edges[0].host(), clients, b.span, m.request)),
				with.take(load(edges[1].host(), clients, b.span, m.request))); err != nil {
				return err
			}
		}
		w, r := with.median(), without.median()
		b.add(row{"  " + m.what, fmt.Sprintf(">= %.2f", m.least), w.String(), "no key " + r.String(), ratio(w.rate, r.rate), judge(w.rate >= m.least*r.rate)})
	}
	edges[0].stop()
	var err error
	if edges[0], err = b.edge(ctx, dirs[0], "", flags[1]...); err != nil {
		return err
	}
	return b.compactionRows(ctx, edges[0])
}

func lastFifty(c *httpraw.Client, i int) []byte {
	return c.Request("GET", fmt.Sprintf("%s/a%d/messages?tail=true&limit=50", sessionsPath, i), nil)
}

// compactionRows measures an edge that is about to compact in the background.
func (b *bench) compactionRows(ctx context.Context, edge *process) error {
	runs := func(want bool) func() (bool, error) {
		return func() (bool, error) {
			var st service.Status
			err := fetch(edge.url+"/v1/status", &st)
			return err == nil && st.Store.Compaction.Running == want, err
		}
	}
	var during, after series
	err := errors.Join(until(ctx, time.Minute, runs(true)), during.take(load(edge.host(), clients, 2*b.span, single)))
	if still, other := runs(true)(); !still || err != nil {
		return cmp.Or(err, other, errors.New("the compaction ended before the measurement; give more rounds"))
	}
	if err := errors.Join(until(ctx, 10*time.Minute, runs(false)), after.take(load(edge.host(), clients, 2*b.span, single))); err != nil {
		return err
	}
	b.add(row{what: "append during a compaction", measured: during[0].String(), reference: "after it " + after[0].String(),
		ratio: ratio(during[0].rate, after[0].rate)})
	began := time.Now()
	var done service.Compacted
	out, err := exec.CommandContext(ctx, b.binary, "store", "compact", "--json", "--node", edge.url).Output()
	if err := cmp.Or(err, json.Unmarshal(out, &done)); err != nil {
		return err
	}
	b.add(row{what: "store compact", measured: fmt.Sprintf("%d MB in %.1f s", done.BytesAfter>>20, time.Since(began).Seconds())})
	return nil
}
