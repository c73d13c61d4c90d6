package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"iter"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/session/views"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// A till on a thin link writes two large values, and the link fails before their files have gone up.
func TestAMissingValueStopsNoReadOfManyThings(t *testing.T) {
	e2etest.Virtual(t, testAMissingValueStopsNoReadOfManyThings)
}

func testAMissingValueStopsNoReadOfManyThings(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	till, space := c.Sites[0], c.CoreURL+"/v1/spaces/default"
	open(t, till.URL, "ann")
	open(t, till.URL, "bob")
	c.Converge("default", c.URLs()...)
	till.Proxy.Set(linkproxy.State{Up: true, BytesPerSecond: 16_000})
	page, note := noise(1<<20), noise(1<<20)
	e2etest.Call(t, "POST", till.URL+"/v1/spaces/default/batch", object{"writes": []object{
		{"session": "ann", "type": "append", "body": object{"id": "page", "role": "user", "content": page}},
		{"session": "ann", "type": "patch", "body": object{"note": note}},
	}}, 200, nil)
	e2etest.Await(t, "the ops to arrive", func() bool { return e2etest.VersionOf(t, till.URL) == e2etest.VersionOf(t, c.CoreURL) })
	till.Cut(false)
	e2etest.Say(t, c.CoreURL, "bob", "user", "my parcel")

	next := followChanges(t, c.CoreURL)
	var marked []string
	for change := next(); change.Session != "bob" || change.Type != "message"; change = next() {
		if change.Incomplete() {
			marked = append(marked, change.Dot)
		}
	}
	if len(marked) != 2 {
		t.Fatalf("the changes %v are marked, want two", marked)
	}
	ann := space + "/sessions/ann"
	reads := map[string]string{
		space + "/sessions": note, space + "/changes": page, ann + "/changes": note, ann + "?missing=mark": note,
		ann + "/messages": page, ann + "/messages?tail=true&limit=5&missing=mark": page, ann + "/copy?missing=mark": page,
		ann + "/messages?view=model": page, ann + "/messages?view=model&for=gemini": page,
	}
	for url := range reads {
		if got := e2etest.Page(t, url); !large.HasPlaceholder([]byte(got)) || !strings.Contains(got, `"missing_files":["sha256-`) {
			t.Errorf("%s has no mark: %.500s", url, got)
		}
	}
	var found struct {
		Sessions   []session.Document
		Incomplete []string
	}
	e2etest.Call(t, "GET", space+"/sessions?words=parcel", nil, 200, &found)
	if len(found.Sessions) != 1 || !slices.Equal(found.Incomplete, []string{"ann"}) {
		t.Errorf("the search gives %+v", found)
	}
	tag := e2etest.Call(t, "GET", ann+"?missing=mark", nil, 200, nil).Get("ETag")

	till.Cut(true)
	for len(marked) > 0 {
		change := next()
		at := slices.Index(marked, change.Dot)
		if change.Type != views.ChangeArrived || at < 0 || change.Version == "" {
			t.Fatalf("got %+v, want the arrival of one of %v", change, marked)
		}
		marked = slices.Delete(marked, at, at+1)
	}
	for url, value := range reads {
		if got := e2etest.Page(t, url); !strings.Contains(got, value) || strings.Contains(got, "missing_files") {
			t.Errorf("%s after the arrival: %.300s", url, got)
		}
	}
	e2etest.Call(t, "GET", ann, nil, 200, nil, "If-None-Match", tag)
	e2etest.Call(t, "PATCH", ann+"/context", object{"n": 1}, 200, nil, "If-Match", tag)
}

// cutOffWithoutFiles cuts an edge's link, and takes away the files that the edge has fetched.
func cutOffWithoutFiles(t *testing.T, site *e2etest.Site) {
	t.Helper()
	e2etest.Await(t, "the edge to be in sync", func() bool { return strings.Contains(e2etest.Page(t, site.URL+"/v1/status"), `"in_sync":true`) })
	site.Cut(false)
	e2etest.Await(t, "the link to be down", func() bool { return e2etest.StatusOf(t, site.URL).InMode("link_down") })
	e2etest.HideFiles(t, site.Dir)
}

// noise returns a text that hardly compresses.
func noise(size int) string {
	var text strings.Builder
	for text.Len() < size {
		text.WriteString(rand.Text())
	}
	return text.String()
}

// followChanges returns a function that gives the next change of the default space.
func followChanges(t *testing.T, node string) func() session.Change {
	t.Helper()
	c, err := client.New(node)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(e2etest.Context(t), 3*e2etest.Timeout)
	next, stop := iter.Pull2(c.Follow(ctx, "default", ""))
	t.Cleanup(func() { cancel(); stop() })
	return func() session.Change {
		change, err, _ := next()
		if err != nil {
			t.Fatal(err)
		}
		return change
	}
}

func TestNoClientTakesAMissingValueForTheValue(t *testing.T) {
	e2etest.Virtual(t, testNoClientTakesAMissingValueForTheValue)
}

func testNoClientTakesAMissingValueForTheValue(t *testing.T) {
	c, at := e2etest.NewRedis(t, 1)
	till := c.Sites[0]
	till.Cut(false)
	e2etest.Await(t, "the link to be down", func() bool { return e2etest.StatusOf(t, till.URL).InMode("link_down") })
	list := till.URL + e2etest.Sessions
	e2etest.Call(t, "POST", list, object{"id": "s", "labels": object{"kind": "store"}, "context": object{"a": long("a")}}, 201, nil)
	e2etest.Call(t, "POST", list+"/s/messages", object{"id": "m", "role": "user", "content": long("m")}, 201, nil)
	e2etest.Call(t, "PUT", list+"/s/tools/c/approval", object{"tool": "print", "arguments": object{"text": long("c")}}, 200, nil)
	redis(t, at[0], words("SET", "key", long("key")), words("RPUSH", "list", "short", long("list")))
	e2etest.Call(t, "PATCH", list+"/key/context", object{"n": 1}, 200, nil) // else the Redis endpoint has the value in memory
	e2etest.HideFiles(t, till.Dir)

	for _, read := range []string{
		"/s", "/s/messages/m", "/s/messages?missing=fail", "?missing=fail", "/s/approvals",
		// Released clients keep or save back what these requests give.
		"/s/messages?tail=true&limit=100", "/s/messages?view=tree&limit=1000", "/s/messages?limit=1000&brief=true",
		"/s/changes?since=&limit=500", "?label=kind%3Dstore&sort=name&limit=500", "/s/copy",
	} {
		if status, code := e2etest.Do(t, "GET", list+read, nil, nil); code != "file_away" {
			t.Errorf("GET %s: %d %s, want file_away", read, status, code)
		}
	}
	if got := e2etest.Page(t, list+"/s/approvals?missing=mark"); !large.HasPlaceholder([]byte(got)) {
		t.Errorf("the approvals have no placeholder: %.500s", got)
	}
	for _, read := range [][]string{{"GET", "key"}, {"LRANGE", "list", "0", "-1"}, {"EVAL", "return redis.call('GET', KEYS[1])", "1", "key"}} {
		if got := redis(t, at[0], read); !strings.Contains(got, "file_away") {
			t.Errorf("%s gives %.100q, want file_away", read[0], got)
		}
	}
	e2etest.Call(t, "PATCH", list+"/s/context", object{"a": large.Placeholder}, 422, nil)
	e2etest.Call(t, "PATCH", list+"/s/messages/m", object{"content": []object{{"text": large.Placeholder}}}, 422, nil)
	e2etest.Call(t, "POST", list+"/s/messages", object{"role": "user", "content": large.Placeholder}, 422, nil)
	e2etest.Say(t, till.URL, "s", "assistant", `You wrote "`+large.Placeholder)
}

func TestAPageFetchesTheValuesThatTheCoreHas(t *testing.T) {
	e2etest.Virtual(t, testAPageFetchesTheValuesThatTheCoreHas)
}

func testAPageFetchesTheValuesThatTheCoreHas(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	open(t, c.CoreURL, "s")
	e2etest.Say(t, c.CoreURL, "s", "user", long("evicted"))
	c.Converge("default", c.URLs()...)
	page := c.Sites[0].URL + e2etest.Sessions + "/s/messages"
	e2etest.Await(t, "a first read to have the value", func() bool { // a slow machine may need several tries
		shows(t, page, long("evicted"))
		e2etest.HideFiles(t, c.Sites[0].Dir)
		return strings.Contains(e2etest.Page(t, page), long("evicted"))
	})
}

// An API would refuse a placeholder in the place of a picture, and nobody may run a call without its arguments.
func TestTheModelViewHasMissingValuesAsText(t *testing.T) {
	e2etest.Virtual(t, testTheModelViewHasMissingValuesAsText)
}

func testTheModelViewHasMissingValuesAsText(t *testing.T) {
	c, data := e2etest.NewCluster(t, 0), strings.Repeat("QUJD", 100_000)
	picture := object{"type": "image", "source": object{"type": "base64", "media_type": "image/png", "data": data}}
	forms := []object{
		{"role": "user", "content": []object{{"type": "image_url", "image_url": object{"url": "data:image/png;base64," + data}}}},
		{"role": "user", "content": []object{{"type": "input_image", "image_url": "data:image/png;base64," + data}}},
		{"role": "user", "content": []object{picture}},
		{"role": "user", "parts": []object{{"inlineData": object{"mimeType": "image/png", "data": data}}}},
		{"role": "assistant", "content": []object{{"type": "tool_use", "id": "c1", "name": "save", "input": object{"text": data}}}},
		{"role": "user", "content": []object{{"type": "tool_result", "tool_use_id": "c1", "content": []object{picture}}}},
		{"role": "assistant", "tool_calls": []object{{"id": "c2", "function": object{"name": "save", "arguments": `{"a":"` + data + `"}`}}}},
	}
	s := open(t, c.CoreURL, "s")
	e2etest.Call(t, "POST", s+"/messages", object{"messages": forms}, 201, nil)
	e2etest.HideFiles(t, c.Dir)
	for _, api := range []string{"openai", "responses", "anthropic", "gemini"} {
		var page client.ModelPage
		e2etest.Call(t, "GET", s+"/messages?view=model&for="+api, nil, 200, &page)
		if text := string(page.Messages); strings.Count(text, large.Placeholder) != len(forms) || len(page.Open) > 0 ||
			strings.Contains(text, `data":"[`) || strings.Contains(text, `url":"[`) {
			t.Errorf("for %s: open calls %v, messages %s", api, page.Open, text)
		}
	}
}

func TestGoServesAroundMissingValues(t *testing.T) {
	e2etest.Virtual(t, testGoServesAroundMissingValues)
}

func testGoServesAroundMissingValues(t *testing.T) {
	e2etest.ServesAroundMissingValues(t, func(ctx context.Context, node string) error {
		c, err := client.New(node)
		if err != nil {
			return err
		}
		return c.Serve(ctx, "default", client.ServeOptions{}, func(_ context.Context, turn *client.Turn) error {
			_, err := fmt.Fprintf(turn, "about %.9s", turn.Question.Content[1:])
			return err
		})
	})
}

//test:system runs Node
func TestJavaScriptServesAroundMissingValues(t *testing.T) {
	t.Parallel()
	need.Tool(t, "node")
	const program = `import { Client } from "./causeway.js"; import { serve } from "./serve.js";
		await serve(new Client({ nodes: [process.argv[1]] }), (turn) => "about " + turn.question.content.slice(0, 9));`
	e2etest.ServesAroundMissingValues(t, func(ctx context.Context, node string) error {
		agent := exec.CommandContext(ctx, "node", "--input-type=module", "-e", program, node)
		agent.Dir, agent.Stderr = "../../../client/js", t.Output()
		return agent.Run()
	})
}
