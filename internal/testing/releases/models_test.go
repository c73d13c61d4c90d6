package releases

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/rollout"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
)

// shop is an edge with its model server, at which a customer chats all the time.
type shop struct {
	url    string
	server *e2etest.ModelServer
	site   *e2etest.Site // nil: it runs as a process of its own
	turns  atomic.Int64
}

func (s *shop) chat(ctx context.Context, t *testing.T) error {
	return lifecycle.Every(ctx, 50*time.Millisecond, func() {
		e2etest.Chat(t, s.url, "Is my parcel here?")
		s.turns.Add(1)
	})
}

// awaitModel waits until the customers of some shops get a model, and each has had further turns with it.
func awaitModel(t *testing.T, model string, shops ...*shop) {
	t.Helper()
	for _, s := range shops {
		e2etest.Await(t, model+" to answer at "+s.url, func() bool { return e2etest.Chat(t, s.url, "Hello") == model })
		turns := s.turns.Load()
		e2etest.Await(t, "further turns at "+s.url, func() bool { return s.turns.Load() >= turns+2 })
	}
}

// startModel publishes a version with some keys of the assistant's server. It has a trial group of one edge in three.
func startModel(t *testing.T, node, keys, hold string, want int, into any) {
	t.Helper()
	e2etest.Call(t, http.MethodPut, node+e2etest.ModelRollout, object{"content": "models: {assistant: [{" + keys + "}]}", "heard": 60,
		"steps": []object{{"share": 30, "hold": hold}, {"share": 100, "hold": "1s"}}}, want, into)
}

func newestIs(state string) func(service.Rollout) bool {
	return func(r service.Rollout) bool { return r.Versions[0].State == state }
}

// Four shops have customers all the time. One is offline, and one follows only the rollout of settings.
func TestModelIsRolledOutBesideEdgeThatDoesNotFollow(t *testing.T) {
	t.Parallel()
	need.Full(t)
	binary, c := today(t), e2etest.NewCluster(t, 0)
	models := c.CoreURL + e2etest.ModelRollout
	var shops []*shop
	for i := range 3 {
		s := &shop{server: e2etest.NewModelServer(t)}
		s.site = c.AddSiteWith(fmt.Sprint("shop-", i), s.server.Follow)
		s.url = s.site.URL
		shops = append(shops, s)
	}
	place := func(s *shop) uint64 { return rollout.Place("default/"+rollout.Prefix+rollout.Models, s.site.Name) }
	slices.SortFunc(shops, func(a, b *shop) int { return cmp.Compare(place(a), place(b)) })
	trial, later, offline := shops[0], shops[1], shops[2]

	old, node := &shop{server: e2etest.NewModelServer(t)}, NewEdge(t, "shop-old", c.NATS)
	file := filepath.Join(t.TempDir(), "edge.yaml")
	writeFile(t, file, fmt.Appendf(nil, "settings: default\nmodels: {assistant: [{url: %q, api: chat, model: small, spaces: ['*']}]}", old.server.URL))
	node.Flags = append(node.Flags, "--config", file)
	old.url = node.Start(binary).URL

	for _, s := range append(shops, old) {
		e2etest.AwaitReady(t, s.url)
		defer nodetest.Run(t, func(ctx context.Context) error { return s.chat(ctx, t) })()
	}
	awaitModel(t, "small", trial, later, offline, old)

	var problem struct{ Detail string }
	for key, value := range map[string]string{"url": old.server.URL, "key": "env:HOME"} {
		startModel(t, c.CoreURL, fmt.Sprintf("model: large, %s: %q", key, value), "1s", http.StatusUnprocessableEntity, &problem)
		if want := "models.assistant[0]." + key + ": a rollout may not set this"; !strings.Contains(problem.Detail, want) {
			t.Errorf("a version with %s is refused with %q, want %q", key, problem.Detail, want)
		}
	}

	e2etest.Call(t, http.MethodPut, models, object{"content": "models: {assistant: [{model: medium}]}",
		"steps": []object{{"share": 100, "hold": "1h"}}}, http.StatusOK, nil)
	e2etest.AwaitRollout(t, models, "the core to know all edges", func(r service.Rollout) bool { return len(r.Edges) == 3 && r.Others == 1 })
	awaitModel(t, "medium", trial, later, offline)
	e2etest.Call(t, http.MethodPatch, models, object{"back": "customers complain"}, http.StatusOK, nil)
	awaitModel(t, "small", trial, later, offline)

	offline.site.Cut(false)
	startModel(t, c.CoreURL, "model: large", "1s", http.StatusOK, nil)
	r := e2etest.AwaitRollout(t, models, "the new model to be complete", newestIs("complete"))
	if !slices.Equal(r.Versions[0].Behind, []string{offline.site.Name}) || r.Others != 1 {
		t.Errorf("%v are behind and %d do not follow, want %s and one edge", r.Versions[0].Behind, r.Others, offline.site.Name)
	}
	awaitModel(t, "large", trial, later)
	awaitModel(t, "small", offline, old)

	startModel(t, c.CoreURL, "model: lrage", "1h", http.StatusOK, nil)
	r = e2etest.AwaitRollout(t, models, "the wrong name to be taken back", newestIs("back"))
	if want := trial.site.Name + ": models.assistant[0]: the server lacks the model lrage"; !strings.Contains(r.Versions[0].Why, want) {
		t.Errorf("it was taken back with %q, want %q", r.Versions[0].Why, want)
	}
	awaitModel(t, "large", trial, later)
	if later.server.WasAsked("lrage") {
		t.Error("the wrong name has left the trial group")
	}

	offline.site.Cut(true)
	awaitModel(t, "large", offline)
	e2etest.AwaitRollout(t, models, "the core to show the model at all edges", func(r service.Rollout) bool {
		return len(r.Edges) == 3 && !slices.ContainsFunc(r.Edges, func(e service.RolloutEdge) bool { return e.Version != r.Versions[1].ID || !e.OK })
	})

	settings := c.CoreURL + "/v1/spaces/default/rollouts/settings"
	e2etest.Call(t, http.MethodPut, settings, object{"content": "session_ttl: 1h", "steps": []object{{"share": 100, "hold": "1h"}}}, http.StatusOK, nil)
	e2etest.AwaitRollout(t, settings, "the edge that follows no models to apply its settings", func(r service.Rollout) bool {
		return len(r.Edges) == 1 && r.Edges[0].Node == "shop-old" && r.Edges[0].OK
	})
	awaitModel(t, "small", old)
}
