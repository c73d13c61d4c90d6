package e2e

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os/exec"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

func TestGoMarksUnanswered(t *testing.T) { e2etest.Virtual(t, testGoMarksUnanswered) }

func testGoMarksUnanswered(t *testing.T) {
	e2etest.MarksUnanswered(t, func(ctx context.Context, node string, maxAge time.Duration) error {
		c, err := client.New(node)
		if err != nil {
			return err
		}
		options := client.ServeOptions{MaxAge: maxAge, Log: slog.New(slog.NewTextHandler(t.Output(), nil))}
		return c.Serve(ctx, "default", options, func(_ context.Context, turn *client.Turn) error {
			if turn.Question.ID == "silent" {
				return nil
			}
			if turn.Document.Labels["mended"] == "" {
				return errors.New("the model is away")
			}
			_, err := fmt.Fprint(turn, "At last")
			return err
		})
	})
}

//test:system runs Node
func TestJSMarksUnanswered(t *testing.T) {
	t.Parallel()
	need.Tool(t, "node")
	const program = `import { Client } from "./causeway.js"; import { serve } from "./serve.js";
		await serve(new Client({ nodes: [process.argv[1]] }), ({ question, document }) => {
			if (question.id === "silent") return undefined;
			if (!document.labels.mended) throw new Error("the model is away");
			return "At last";
		}, { maxAge: Number(process.argv[2]), onError: (error) => console.error(error.message, error.cause?.message) });`
	e2etest.MarksUnanswered(t, func(ctx context.Context, node string, maxAge time.Duration) error {
		agent := exec.CommandContext(ctx, "node", "--input-type=module", "-e", program, node, fmt.Sprint(maxAge.Milliseconds()))
		agent.Dir, agent.Stderr = "../../../client/js", t.Output()
		return agent.Run()
	})
}

// TestClientInAllSpaces: a client has a default space and actor, and lists and erases in all spaces.
func TestClientInAllSpaces(t *testing.T) { e2etest.Virtual(t, testClientInAllSpaces) }

func testClientInAllSpaces(t *testing.T) {
	d, ctx := newDesk(t, e2etest.NewCluster(t, 0).CoreURL), e2etest.Context(t)
	c := d.client
	c.Space, c.Actor = "shop", "Bob"
	for _, space := range []string{"", "office"} {
		s := c.Session(space, "ann")
		d.must(s.Open(ctx, client.Opening{Labels: map[string]string{"user": "ann"}}))
		if taken, _ := client.TakenOver(d.must(s.TakeOver(ctx))); taken.By != "Bob" {
			t.Errorf("taken over by %q, want Bob", taken.By)
		}
	}
	d.must(c.Session("shop", "ann").SetWaiting(ctx, "approval", true))
	if page, err := c.WaitingSessions(ctx, 1); err != nil || page.Count != 2 || len(page.Waiting) != 1 || page.Waiting[0].ID != "ann" {
		t.Errorf("WaitingSessions = %+v, %v, want one of two sessions", page, err)
	}
	done, err := c.EraseLabelEverywhere(ctx, "user=ann")
	erased := map[string]int{}
	for _, in := range done.Spaces {
		erased[in.Space] = in.Sessions
	}
	if err != nil || erased["shop"] != 1 || erased["office"] != 1 {
		t.Errorf("EraseLabelEverywhere = %+v, %v, want one session in each space", done, err)
	}
}
