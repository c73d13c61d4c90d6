package e2e

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/url"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/feed"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// changeTypes returns the types of the changes at an address behind a version, and the version behind them.
func changeTypes(t *testing.T, at, since string) (types, next string) {
	t.Helper()
	var page struct {
		Changes []e2etest.Change
		Next    string
	}
	e2etest.Call(t, "GET", at+"/changes?since="+url.QueryEscape(since), nil, 200, &page)
	var list []string
	for _, c := range page.Changes {
		if c.Type != "checkpoint" {
			list = append(list, c.Type)
		}
	}
	return strings.Join(list, " "), page.Next
}

// collected is a sink of a change feed.
type collected chan feed.Change

func (c collected) Send(_ context.Context, changes []feed.Change) error {
	for _, change := range changes {
		c <- change
	}
	return nil
}

func (collected) Close() {}

// Three requests go to one edge and, as retries, to a second edge that is cut off. Two of them are overridden at
// the first edge. Readers, followers and a change feed see each request once.
func TestRetryAtASecondNodeHasOneEffect(t *testing.T) {
	e2etest.Virtual(t, testRetryAtASecondNodeHasOneEffect)
}

func testRetryAtASecondNodeHasOneEffect(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	first, second := c.Sites[0].URL+e2etest.Sessions+"/s", c.Sites[1].URL+e2etest.Sessions+"/s"
	e2etest.Call(t, "POST", c.Sites[0].URL+e2etest.Sessions, map[string]any{"id": "s"}, 201, nil)
	c.Converge("default", c.URLs()...)
	c.Sites[1].Cut(false)
	cart := func(op string) any {
		return map[string]any{"ops": []any{map[string]any{"op": op, "path": "/cart", "value": "tv"}}}
	}
	for _, at := range []string{first, second} {
		e2etest.Call(t, "POST", at+"/messages", map[string]any{"role": "user", "content": "pay 100"}, 201, nil, "Idempotency-Key", "m")
		e2etest.Call(t, "POST", at+"/context/ops", cart("insert"), 200, nil, "Idempotency-Key", "i")
		e2etest.Call(t, "PATCH", at+"/context", map[string]any{"address": "old"}, 200, nil, "Idempotency-Key", "p")
	}
	e2etest.Call(t, "POST", first+"/context/ops", cart("remove"), 200, nil, "Idempotency-Key", "r")
	e2etest.Call(t, "PATCH", first+"/context", map[string]any{"address": "new"}, 200, nil, "Idempotency-Key", "q")
	_, since := changeTypes(t, first, "")
	c.Sites[1].Cut(true)
	c.Converge("default", c.URLs()...)

	for _, node := range c.URLs() {
		at := node + e2etest.Sessions + "/s"
		var doc struct{ Context, Conflicts json.RawMessage }
		e2etest.Call(t, "GET", at, nil, 200, &doc)
		if string(doc.Context) != `{"address":"new"}` || string(doc.Conflicts) != `[]` {
			t.Errorf("%s shows the context %s with the conflicts %s", node, doc.Context, doc.Conflicts)
		}
		if more, _ := changeTypes(t, at, since); more != "repeat repeat repeat" {
			t.Errorf("a follower that goes on at %s gets %q", node, more)
		}
		for _, followed := range []string{at, node + "/v1/spaces/default"} {
			all, _ := changeTypes(t, followed, "")
			if got := strings.ReplaceAll(all, " repeat", ""); got != "open message adjust context adjust context" {
				t.Errorf("a new follower of %s gets %q", followed, all)
			}
		}
	}

	e2etest.Say(t, c.Sites[1].URL, "s", "user", "the end")
	api, err := client.New(c.Sites[1].URL)
	if err != nil {
		t.Fatal(err)
	}
	sink := make(collected, 100)
	f := feed.Feed{API: api, Space: "default", Name: "crm", Sink: sink, Log: slog.New(slog.DiscardHandler)}
	ctx, stop := context.WithCancel(e2etest.Context(t))
	ended := make(chan error)
	go func() { ended <- f.Run(ctx) }()
	defer func() { stop(); <-ended }()
	fed := 0
	for change := range sink {
		if strings.Contains(string(change.JSON), "the end") {
			break
		}
		if change.Session == "s" {
			fed++
		}
	}
	if fed != 6 {
		t.Errorf("the feed passed on %d changes, want 6", fed)
	}
}
