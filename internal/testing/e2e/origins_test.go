package e2e

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/causeway-sync/causeway/clocksync"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/storetest"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

func originOf(t *testing.T, node string) string {
	t.Helper()
	var st struct{ Origin string }
	e2etest.Call(t, "GET", node+"/v1/status", nil, http.StatusOK, &st)
	return st.Origin
}

// A start that writes nothing costs nothing: no other node stores its origin, and no feed or stream grows.
func TestStartWithoutWrites(t *testing.T) { e2etest.Virtual(t, testStartWithoutWrites) }

func testStartWithoutWrites(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	till, other := c.Sites[0], c.Sites[1]
	e2etest.Call(t, "POST", till.URL+e2etest.Sessions, map[string]any{"id": "s"}, http.StatusCreated, nil)
	e2etest.Say(t, till.URL, "s", "user", "hello", "Causeway-Durability", "core")
	c.Converge("default", c.URLs()...)
	settled := func() string {
		var st e2etest.Status
		e2etest.Await(t, "both edges attach, and the outbox is empty", func() bool {
			st = e2etest.StatusOf(t, c.CoreURL)
			return len(st.Core.Attached) == 2 && e2etest.StatusOf(t, till.URL).Spaces[0].Backlog == 0
		})
		c.Converge("default", c.URLs()...)
		var messages uint64
		for _, s := range st.Core.Streams {
			messages += s.Last
		}
		return fmt.Sprint(messages, " messages in the streams, and the spaces ", st.Spaces)
	}
	before, wrote := settled(), originOf(t, till.URL)
	var ofEdge, ofCore []string
	for range 2 {
		till.Run.End(t)
		c.Core.End(t)
		c.StartCore()
		c.StartSite(till)
		if after := settled(); after != before {
			t.Errorf("after a start the core has %s, before it had %s", after, before)
		}
		ofEdge, ofCore = append(ofEdge, originOf(t, till.URL)), append(ofCore, originOf(t, c.CoreURL))
	}
	till.Run.End(t)
	other.Run.End(t)
	c.Core.End(t)
	for dir, idle := range map[string][]string{c.CoreConfig.Data: ofEdge, till.Dir: ofCore, other.Dir: append(ofEdge, ofCore...)} {
		if len(storetest.FilesWith(t, dir, wrote)) == 0 {
			t.Fatalf("the search does not find the origin that wrote in %s", dir)
		}
		for _, origin := range idle {
			if found := storetest.FilesWith(t, dir, origin); len(found) > 0 {
				t.Errorf("%s has written nothing, and is in %v", origin, found)
			}
		}
	}
}

// testDialer connects a NATS client over the test's network.
type testDialer struct{}

func (testDialer) Dial(_, addr string) (net.Conn, error) { return e2etest.Dial(addr) }

// mornings sends the core what tills wrote after their starts number from to to: one message each, in the session s.
func mornings(t *testing.T, c *e2etest.Cluster, from, to int) {
	t.Helper()
	e2etest.AwaitReady(t, c.CoreURL)
	nc, err := nats.Connect("nats://"+c.NATS, nats.SetCustomDialer(testDialer{}))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc, jetstream.WithPublishAsyncMaxPending(to),
		jetstream.WithPublishAsyncErrHandler(func(_ jetstream.JetStream, m *nats.Msg, err error) { t.Errorf("publish to %s: %v", m.Subject, err) }))
	if err != nil {
		t.Fatal(err)
	}
	partitions, began := c.CoreConfig.Partitions, time.Now().Add(-time.Hour).UnixMilli()
	for i := from; i < to; i++ {
		op := session.Op{Dot: morningDot(i), Space: "default", Session: "s", Stamp: clocksync.Stamp{Wall: uint64(began + int64(i))}, Body: session.Open{}}
		if i > 0 {
			put := session.Put{ID: fmt.Sprint("m", i), Role: "user", Content: []byte(`"good morning"`)}
			if i > 1 {
				put.Parent = fmt.Sprint("m", i-1)
			}
			op.Deps, op.Body = vclock.Of(morningDot(i-1)), put
		}
		feed := protocol.Feed{Space: op.Space, Origin: op.Dot.Origin}
		data, err := op.Append(nil)
		if err == nil {
			data, err = protocol.AppendMessage(nil, protocol.Upload{Frame: protocol.NewFrame(feed, protocol.Head{}, [][]byte{data})})
		}
		if err == nil {
			_, err = js.PublishAsync(protocol.OpSubject(feed, partitions), data)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	<-js.PublishAsyncComplete()
	awaitMessage(t, c.CoreURL, fmt.Sprint("m", to-1))
}

// morningDot returns the dot of the only op of a morning's origin.
func morningDot(i int) vclock.Dot {
	return vclock.Dot{Origin: vclock.Origin(fmt.Sprintf("till-%d~%08x", i%10, uint32(i)*2654435761)), Seq: 1}
}

// awaitMessage waits until a node has a message of the session s. That costs the node less than a status with all origins.
func awaitMessage(t *testing.T, node, id string) {
	t.Helper()
	e2etest.Await(t, node+" has the message "+id, func() bool {
		status, _ := e2etest.Do(t, "GET", node+e2etest.Sessions+"/s/messages/"+id, nil, nil)
		return status == http.StatusOK
	})
}

// takesLongVersions sends a node the version of the session s that lists the origins of all mornings.
func takesLongVersions(t *testing.T, node string, mornings int) {
	t.Helper()
	s := node + e2etest.Sessions + "/s"
	dots := make([]vclock.Dot, mornings)
	for i := range dots {
		dots[i] = morningDot(i)
	}
	long := vclock.Of(dots...).String()
	for _, changes := range []string{s + "/changes", node + "/v1/spaces/default/changes"} {
		var page struct {
			Changes []struct{ Origin, Type, Session string }
		}
		e2etest.Call(t, "POST", changes, map[string]string{"since": long}, http.StatusOK, &page)
		if told := fmt.Sprint(page.Changes); told == "[]" || strings.Contains(told, "till-") {
			t.Errorf("%s lists %s, want only what came after the mornings", changes, told)
		}
	}
	e2etest.Call(t, "GET", s+"/changes?since="+long, nil, http.StatusOK, nil)
	e2etest.Call(t, "GET", s+"/messages?tail=true&limit=2&brief=true", nil, http.StatusOK, nil)
}

// A cluster goes on when its origins no longer fit into one message of an attach, an op or a header. It shortens its versions, and still
// takes the long ones that clients have stored.
//
//test:system computes for five seconds or more
func TestOriginsBeyondTheLimitsOfAVersion(t *testing.T) {
	e2etest.Virtual(t, testOriginsBeyondTheLimitsOfAVersion)
}

func testOriginsBeyondTheLimitsOfAVersion(t *testing.T) {
	const many = protocol.MaxFeedsPerAttach + 100
	c := e2etest.NewCluster(t, 0)
	mornings(t, c, 0, many)
	site := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.Spaces = []string{"default"} })
	holds := func(node string, ops uint64) {
		t.Helper()
		e2etest.Await(t, "all ops arrive", func() bool {
			spaces := e2etest.StatusOf(t, node).Spaces
			return len(spaces) > 0 && spaces[0].Ops >= ops && spaces[0].Backlog == 0 && spaces[0].Waiting == 0
		})
	}
	awaitMessage(t, site.URL, fmt.Sprint("m", many-1))
	site.Run.End(t)
	e2etest.Say(t, c.CoreURL, "s", "user", "while the edge is off")
	c.StartSite(site)
	holds(site.URL, many+1)
	hello, messages := map[string]any{"role": "user", "content": "hello"}, e2etest.Sessions+"/s/messages"
	h := e2etest.Call(t, "POST", site.URL+messages, hello, http.StatusCreated, nil)
	holds(site.URL, many+2)
	var page struct{ Messages []session.Message }
	e2etest.Call(t, "GET", c.CoreURL+messages+"?tail=true&limit=1", nil, http.StatusOK, &page, "Causeway-Version", h.Get("Causeway-Version"))
	if len(page.Messages) != 1 || string(page.Messages[0].Content) != `"hello"` {
		t.Errorf("a client that goes on at the core sees %+v", page.Messages)
	}
	takesLongVersions(t, c.CoreURL, many)

	e2etest.Await(t, "checkpoints to shorten the version of the space", func() bool { return len(e2etest.StatusOf(t, site.URL).Spaces[0].Version) < 1024 })
	e2etest.Say(t, site.URL, "s", "user", "and on")
	e2etest.Await(t, "the version of the session is short", func() bool { return len(sessionVersion(t, site.URL)) < 1024 })
	e2etest.Await(t, "both nodes hold the same", func() bool { // Converge would send the long version of a digest back
		var atCore, atEdge struct{ Version, Digest string }
		e2etest.Call(t, "GET", c.CoreURL+e2etest.Sessions+"/s/digest", nil, http.StatusOK, &atCore)
		e2etest.Call(t, "GET", site.URL+e2etest.Sessions+"/s/digest", nil, http.StatusOK, &atEdge)
		return atCore == atEdge && atCore.Digest != ""
	})
}

// In a session of many origins, ops list only some of their dependencies. Another edge merges them all the same.
func TestOpsWithFewDependenciesMergeAtAnotherEdge(t *testing.T) {
	e2etest.Virtual(t, testOpsWithFewDependenciesMergeAtAnotherEdge)
}

func testOpsWithFewDependenciesMergeAtAnotherEdge(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	till, other := c.Sites[0], c.Sites[1].URL
	s := e2etest.Sessions + "/s"
	shown := func(node string) string {
		var doc struct{ Context, Conflicts json.RawMessage }
		var page struct {
			Messages []struct{ ID, Parent, Content string }
		}
		var notes struct{ Text string }
		e2etest.Do(t, "GET", node+s, nil, &doc)
		e2etest.Do(t, "GET", node+s+"/messages?tail=true&limit=200", nil, &page)
		e2etest.Do(t, "GET", node+s+"/texts/notes", nil, &notes)
		return fmt.Sprintf("%s %s %s %v", doc.Context, doc.Conflicts, notes.Text, page.Messages)
	}
	write := func(node, word string) {
		e2etest.Call(t, "PATCH", node+s+"/context", map[string]any{"word": word}, http.StatusOK, nil)
		e2etest.Call(t, "POST", node+s+"/texts/notes/edits", map[string]any{"edits": []map[string]any{{"pos": 0, "ins": word}}}, http.StatusOK, nil)
		e2etest.Say(t, node, "s", "user", word)
	}
	agree := func(begins string) {
		t.Helper()
		e2etest.Await(t, "both edges show "+begins, func() bool {
			is := shown(till.URL)
			return strings.HasPrefix(is, begins) && strings.Contains(is, "good morning") && is == shown(other)
		})
	}
	mornings(t, c, 0, 2)
	agree("")
	write(other, "old")
	agree(`{"word":"old"}`)
	mornings(t, c, 2, 100)
	e2etest.Await(t, "the edge has the mornings, and a checkpoint of them", func() bool {
		return strings.Contains(shown(till.URL), "m99") && strings.HasPrefix(sessionVersion(t, till.URL), "~")
	})
	write(till.URL, "new")
	agree(`{"word":"new"}`)
	if is := shown(other); !strings.Contains(is, " newold ") || strings.Contains(is, `"old"`) {
		t.Errorf("the other edge has a conflict, or another text: %s", is)
	}
}
