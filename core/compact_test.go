package core

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/testing/streamtest"
)

// noAlarms is a log that fails the test when a node takes its streams for damaged.
type noAlarms struct {
	slog.Handler
	t *testing.T
}

func (h noAlarms) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

func (h noAlarms) Handle(_ context.Context, r slog.Record) error {
	for _, alarm := range []string{"messages are gone", "stream damaged", "stream was made again", "consumer left out"} {
		if strings.HasPrefix(r.Message, alarm) {
			h.t.Errorf("false alarm: %s", r.Message)
		}
	}
	return nil
}

// TestCompactStreams compacts while an edge writes at level core: with all nodes, with one away, and after its return.
func TestCompactStreams(t *testing.T) {
	t.Parallel()
	log := noAlarms{slog.DiscardHandler, t}
	tr := startTrio(t, func(int) slog.Handler { return log })
	written := tr.keepWriting()
	text := strings.Repeat("forget me ", 1000) // frames and Raft logs compress it
	find := func(c *Core) []string { return streamtest.Find(t, filepath.Join(c.cfg.Data, "streams"), nil, text) }
	say := func(session string, cores ...*Core) {
		if _, err := tr.edge.Session("default", session).Open(t.Context(), client.Opening{}); err != nil {
			t.Fatal(err)
		}
		err := tr.edge.Do(t.Context(), client.Call{Method: http.MethodPost, Path: client.Path("default", session, "/messages"),
			Body: fmt.Appendf(nil, `{"role":"user","content":%q}`, text), Durability: "core"}, new(struct{}))
		if _, stored := errors.AsType[*client.NotDurableError](err); err != nil && !stored {
			t.Fatal(err)
		}
		for _, c := range cores {
			await(t, c.cfg.Node+" has the text in its streams", func() bool { return len(find(c)) > 0 })
		}
	}
	compact := func(cores ...*Core) {
		var all sync.WaitGroup
		for _, c := range cores {
			all.Go(func() {
				if err := (role{c}).CompactStreams(t.Context()); err != nil {
					t.Errorf("%s: %v", c.cfg.Node, err)
				}
			})
		}
		all.Wait()
		for _, c := range cores {
			if found, problems := find(c), c.bus.CheckStreams(); len(found)+len(problems) > 0 {
				t.Errorf("%s has the text in %v, and the problems %v", c.cfg.Node, found, problems)
			}
		}
		before := written.Load()
		await(t, "the edge writes on", func() bool { return written.Load() > before+1 })
	}
	say("first", tr.cores...)
	compact(tr.cores...)

	say("second", tr.cores...)
	away := (tr.attached() + 1) % 3
	others := []*Core{tr.cores[(away+1)%3], tr.cores[(away+2)%3]}
	tr.stops[away]()
	say("missed", others...)
	compact(others...)

	tr.start(away, log)
	tr.awaitReady()
	back, err := client.New("http://" + tr.cores[away].Addr())
	if err != nil {
		t.Fatal(err)
	}
	await(t, "the node that was away is refilled", func() bool {
		m, err := back.Session("default", "missed").Tail(t.Context(), 9)
		return err == nil && len(m) == 1
	})
	compact(tr.cores[away])
}
