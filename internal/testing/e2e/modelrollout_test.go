package e2e

import (
	"bytes"
	"context"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// One edge gets models while an answer runs, while its server is away, and across a reload and a restart without the core.
func TestRolledOutModelLasts(t *testing.T) { e2etest.Virtual(t, testRolledOutModelLasts) }

func testRolledOutModelLasts(t *testing.T) {
	c, server, cfg := e2etest.NewCluster(t, 0), e2etest.NewModelServer(t), e2etest.EdgeConfig()
	cfg.Data, cfg.API, cfg.Core = filepath.Join(c.Dir, "shop"), porttest.Address(t), []string{"nats://" + c.NATS}
	server.Follow(&cfg)
	unwilling := c.AddSiteWith("unwilling", func(cfg *edge.Config) {
		server.Follow(cfg)
		cfg.Settings, cfg.ModelSettings = "default", ""
	})
	var e *edge.Edge
	run := func(cfg edge.Config) (stop func()) {
		t.Helper()
		var err error
		if e, err = edge.Open(e2etest.Context(t), cfg, "test", e2etest.LogOf(t)); err != nil {
			t.Fatal(err)
		}
		return nodetest.Run(t, func(ctx context.Context) error { return e.Run(e2etest.WithNetwork(ctx)) })
	}
	models := c.CoreURL + e2etest.ModelRollout
	start := func(model string) (version string) {
		t.Helper()
		var r service.Rollout
		e2etest.Call(t, "PUT", models, map[string]any{"content": "models: {assistant: [{model: " + model + "}]}", "bad": 100,
			"steps": []map[string]any{{"share": 100, "hold": "1ms"}}}, 200, &r)
		return r.Versions[0].ID
	}
	awaitEdge := func(what string, holds func(service.RolloutEdge) bool) {
		t.Helper()
		e2etest.AwaitRollout(t, models, what, func(r service.Rollout) bool { return len(r.Edges) == 1 && holds(r.Edges[0]) })
	}
	awaitModel := func(model string) {
		t.Helper()
		e2etest.Await(t, model+" to answer", func() bool { return e2etest.Chat(t, e.URL(), "Hello") == model })
	}
	wantModel := func(when, model string) {
		t.Helper()
		if got := e2etest.Chat(t, e.URL(), "Hello"); got != model {
			t.Fatalf("%s: %s answers, want %s", when, got, model)
		}
	}
	stop := run(cfg)

	begun, held, slow := make(chan struct{}), make(chan struct{}), make(chan string, 1)
	release := sync.OnceFunc(func() { close(held) })
	defer release()
	server.Before.Store(new(func(body []byte) {
		if bytes.Contains(body, []byte("Take your time")) {
			close(begun)
			<-held
		}
	}))
	go func() { slow <- e2etest.Chat(t, e.URL(), "Take your time") }()
	select {
	case <-begun:
	case <-slow:
		t.Fatal("the slow question has not reached the server")
	}
	medium := start("medium")
	awaitModel("medium")
	release()
	if got := <-slow; got != "small" {
		t.Errorf("the running answer came from %q, want small", got)
	}

	server.Away.Store(true)
	large := start("large")
	awaitEdge("the edge to wait for its server", func(e service.RolloutEdge) bool {
		return e.Version == medium && e.Refused == "" && strings.HasPrefix(e.Why, large+" waits: ")
	})
	server.Away.Store(false)
	awaitModel("large")
	e2etest.Call(t, "PATCH", models, map[string]any{"back": "customers complain"}, 200, nil)
	awaitModel("medium")

	wrong := start("lrage")
	awaitEdge("the edge to refuse a wrong name", func(e service.RolloutEdge) bool { return e.Version == medium && e.Refused == wrong })
	wantModel("after a refusal", "medium")

	moved := e2etest.NewModelServer(t)
	moved.Follow(&cfg)
	if err := e.Reload(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}
	wantModel("after a reload", "medium")
	if !moved.WasAsked("medium") {
		t.Error("the reload has not changed the URL")
	}

	stop()
	cutOff := cfg
	cutOff.Core = []string{"nats://" + porttest.Address(t)}
	stop = run(cutOff)
	wantModel("after a restart without the core", "medium")
	stop()
	defer run(cfg)()

	e2etest.Call(t, "DELETE", c.CoreURL+e2etest.Sessions+"/rollout:settings.models", nil, 200, nil)
	awaitModel("small")
	large = start("large")
	awaitEdge("the edge to follow a rollout that was started anew", func(e service.RolloutEdge) bool { return e.Version == large && e.OK })
	wantModel("in the new rollout", "large")

	c.Converge("default", c.CoreURL, unwilling.URL)
	if got := e2etest.Chat(t, unwilling.URL, "Hello"); got != "small" {
		t.Errorf("%s answers at an edge without model_settings, want small", got)
	}
}
