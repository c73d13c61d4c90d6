package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// Each agent serves the prefix driver-*. For each question it replaces the person's memories by that question, and answers with
// the name of the space and the number of memories that it has found.
const (
	prefixPython = `import sys, causeway_sync
client = causeway_sync.Client(sys.argv[1])
def handler(turn):
    found = client.memories("ann", turn.session.space)
    for memory in found:
        client.forget(memory["id"], "ann", turn.session.space)
    turn.session.remember(turn.question["id"])
    return f"{turn.session.space} had {len(found)}"
client.serve(handler, space="driver-*", grace=0.1)`
	prefixJS = `import { Client } from "../../../client/js/causeway.js";
import { serve } from "../../../client/js/serve.js";
const client = new Client({ nodes: process.argv[1] });
await serve(client, async ({ session, question }) => {
  const whose = { user: "ann", space: session.space }, found = await client.memories(whose);
  for (const { id } of found) await client.forget(id, whose);
  await session.remember(question.id);
  return session.space + " had " + found.length;
}, { space: "driver-*", grace: 100 });`
)

func servePrefixInGo(ctx context.Context, node string) error {
	c, err := client.New(node)
	if err != nil {
		return err
	}
	return c.Serve(ctx, "driver-*", client.ServeOptions{Grace: 100 * time.Millisecond}, func(ctx context.Context, turn *client.Turn) error {
		found, err := c.Memories(ctx, turn.Session.Space, "ann")
		for i := 0; i < len(found) && err == nil; i++ {
			err = c.Forget(ctx, turn.Session.Space, "ann", found[i].ID)
		}
		if err == nil {
			_, err = turn.Session.Remember(ctx, turn.Question.ID)
		}
		if err == nil {
			_, err = fmt.Fprintf(turn, "%s had %d", turn.Session.Space, len(found))
		}
		return err
	})
}

//test:system runs Node and Python
func TestOneAgentServesAPrefixAndRenewsNoVisit(t *testing.T) {
	t.Parallel()
	program := func(t *testing.T, words ...string) func(context.Context, string) error {
		return func(ctx context.Context, node string) error {
			cmd := exec.CommandContext(ctx, words[0], append(words[1:], node)...)
			cmd.Env, cmd.Stderr = append(os.Environ(), "PYTHONPATH=../../../client/python/src"), t.Output()
			return cmd.Run()
		}
	}
	t.Run("go", func(t *testing.T) { servesPrefix(t, servePrefixInGo) })
	t.Run("javascript", func(t *testing.T) {
		servesPrefix(t, program(t, need.Tool(t, "node"), "--input-type=module", "-e", prefixJS))
	})
	t.Run("python", func(t *testing.T) {
		servesPrefix(t, program(t, filepath.Join(need.Made(t, "client/python/.venv"), "bin/python"), "-c", prefixPython))
	})
}

func servesPrefix(t *testing.T, agent func(context.Context, string) error) {
	t.Parallel()
	c := e2etest.NewCluster(t, 0)
	van := addVan(t, c, "van-1", func(cfg *edge.Config) { cfg.GuestIdle = config.Duration(5 * time.Second) })
	tellAs(t, van.URL, annsChat, "ann", "asked before the agent runs")
	tellAs(t, van.URL, "/v1/spaces/van-1/sessions/log", "ann", "beyond the prefix")
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- agent(ctx, van.URL) }()
	defer func() {
		if len(ended) > 0 {
			t.Errorf("the agent has ended: %v", <-ended)
			stop()
			return
		}
		stop()
		<-ended
	}()

	awaitText(t, van.URL+annsChat+"/messages", "driver-7 had 0")
	const bobs = "/v1/spaces/driver-8/sessions/shift"
	tellAs(t, van.URL, bobs, "ann", "asked in a new space")
	awaitText(t, van.URL+bobs+"/messages", "driver-8 had 0")

	// The agent goes on answering what she asks elsewhere, but that does not keep her space at the van.
	e2etest.Await(t, "the visit to end", func() bool {
		tellAs(t, c.CoreURL, annsChat, "ann", "asked elsewhere")
		<-time.After(time.Second)
		return !storesSpace(t, van, "driver-7")
	})
	tellAs(t, van.URL, annsSpace+"/sessions/next", "ann", "asked in a later visit")
	awaitText(t, van.URL+annsSpace+"/sessions/next/messages", "driver-7 had ")
	if own := e2etest.Page(t, van.URL+"/v1/spaces/van-1/sessions/log/messages"); strings.Contains(own, " had ") {
		t.Errorf("the agent has answered beyond its prefix: %s", own)
	}
}
