package e2e

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/format/large"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// long returns a text that is too large for an op.
func long(word string) string { return strings.Repeat(word+" ", 400_000/(len(word)+1)) }

func open(t *testing.T, node, id string) (url string) {
	t.Helper()
	e2etest.Call(t, "POST", node+e2etest.Sessions, object{"id": id}, 201, nil)
	return node + e2etest.Sessions + "/" + id
}

// shows fails unless a read gives each of the values, and no reference. It asks again while a file is on its way.
func shows(t *testing.T, url string, values ...any) {
	t.Helper()
	var page json.RawMessage
	e2etest.Await(t, url, func() bool {
		status, code := e2etest.Do(t, "GET", url, nil, &page)
		if status != 200 && status != 0 && code != "file_away" {
			t.Fatalf("GET %s: %d %s", url, status, code)
		}
		return status == 200 && !large.HasPlaceholder(page)
	})
	for i, value := range values {
		if want, _ := json.Marshal(value); !strings.Contains(string(page), string(want)) {
			t.Errorf("%s lacks value %d; it has %d bytes: %.300s", url, i, len(page), page)
		}
	}
	if large.Marked(page) {
		t.Errorf("%s shows a reference: %.300s", url, page)
	}
}

//test:norace moves many megabytes
func TestEveryReadGivesLargeValuesBack(t *testing.T) {
	e2etest.Virtual(t, testEveryReadGivesLargeValuesBack)
}

func testEveryReadGivesLargeValuesBack(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	here, there := c.Sites[0].URL, c.Sites[1].URL
	opened, said, edited, argument, result, outcome, note :=
		long("opened"), long("said"), long("edited"), long("argument"), long("result"), long("outcome"), long("note")
	numbers := slices.Repeat([]int{1234567}, 50_000)
	e2etest.Call(t, "POST", here+e2etest.Sessions, object{"id": "s", "context": object{"first": opened}}, 201, nil)
	s := here + e2etest.Sessions + "/s"
	if m := e2etest.Say(t, here, "s", "user", said); string(m.Content) != `"`+said+`"` {
		t.Errorf("the answer to the write has %.100s", m.Content)
	}
	e2etest.Call(t, "PATCH", s+"/messages/"+e2etest.Say(t, here, "s", "user", "short").ID, object{"content": edited}, 200, nil)
	call := func(id string) object {
		return object{"id": id, "type": "function", "function": object{"name": "fetch", "arguments": `{"a":"` + argument + `"}`}}
	}
	e2etest.Call(t, "POST", s+"/messages", object{"messages": []object{
		{"role": "assistant", "tool_calls": []object{call("c1"), call("c2")}},
		{"id": "r1", "role": "tool", "tool_call_id": "c1", "content": result, "metadata": object{"points": numbers}},
	}}, 201, nil)
	var claimed struct{ Claim struct{ ID string } }
	e2etest.Call(t, "POST", s+"/tools/c2/claim", object{"by": "worker"}, 201, &claimed)
	for range 2 { // the same outcome again is no other one
		e2etest.Call(t, "POST", s+"/tools/c2/complete", object{"claim": claimed.Claim.ID, "result": outcome}, 200, nil)
	}
	e2etest.Call(t, "PATCH", s+"/context", object{"a": object{"note": note, "n": 1}}, 200, nil)
	c.Converge("default", c.URLs()...)

	arguments := `{"a":"` + argument + `"}`
	for _, node := range []string{there, here, c.CoreURL} {
		s := node + e2etest.Sessions + "/s"
		shows(t, s, opened, note)
		shows(t, node+e2etest.Sessions, opened, note)
		shows(t, s+"/messages", said, edited, arguments, result, numbers)
		shows(t, s+"/messages/r1", result, numbers)
		shows(t, s+"/messages?view=model&for=anthropic", said, edited, argument, result, outcome)
		shows(t, s+"/tools/c2", outcome)
		shows(t, s+"/copy", opened, said, edited, result, outcome, note)
		shows(t, s+"/changes", opened, said, edited, arguments, result, outcome, note)
		shows(t, node+"/v1/spaces/default/changes", opened, said, edited, arguments, result, outcome, note)
	}
}

func TestAFollowerAtAnotherEdgeGetsTheValue(t *testing.T) {
	e2etest.Virtual(t, testAFollowerAtAnotherEdgeGetsTheValue)
}

func testAFollowerAtAnotherEdgeGetsTheValue(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	open(t, c.Sites[0].URL, "s")
	c.Converge("default", c.URLs()...)
	res, err := (&http.Client{Timeout: e2etest.Timeout}).Get(c.Sites[1].URL + e2etest.Sessions + "/s/events")
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	e2etest.Say(t, c.Sites[0].URL, "s", "user", long("live"))
	for lines := bufio.NewReader(res.Body); ; {
		line, err := lines.ReadString('\n')
		if strings.Contains(line, `"type":"arrived"`) { // a slow machine: the change came with a placeholder
			shows(t, c.Sites[1].URL+e2etest.Sessions+"/s/changes", long("live"))
			return
		}
		if err != nil || large.Marked([]byte(line)) {
			t.Fatalf("event %.200s, %v", line, err)
		}
		if strings.Contains(line, long("live")) {
			return
		}
	}
}

//test:norace moves many megabytes
func TestPagesOfLargeValuesEndEarlyAndLoseNothing(t *testing.T) {
	e2etest.Virtual(t, testPagesOfLargeValuesEndEarlyAndLoseNothing)
}

func testPagesOfLargeValuesEndEarlyAndLoseNothing(t *testing.T) {
	node := e2etest.NewCluster(t, 0).CoreURL
	s := open(t, node, "s")
	const count = 8
	for i := range count {
		e2etest.Say(t, node, "s", "user", strings.Repeat(fmt.Sprint(i), 3<<20))
	}
	var messages struct {
		Messages []struct{ ID string }
		Next     string
	}
	e2etest.Call(t, "GET", s+"/messages", nil, 200, &messages)
	if len(messages.Messages) == count || messages.Next == "" {
		t.Errorf("a page has %d messages of 3 MiB", len(messages.Messages))
	}
	got, pages := "", 0
	for since := ""; len(got) < count && pages <= count; pages++ {
		var page struct {
			Changes []struct{ Message *struct{ Content string } }
			Next    string
		}
		e2etest.Call(t, "GET", node+"/v1/spaces/default/changes?since="+since, nil, 200, &page)
		for _, c := range page.Changes {
			if c.Message != nil {
				got += c.Message.Content[:1]
			}
		}
		since = page.Next
	}
	if got != "01234567" || pages < 4 {
		t.Errorf("%d pages of changes have the messages %s", pages, got)
	}
}

func TestDataThatLooksLikeAReferenceStaysData(t *testing.T) {
	e2etest.Virtual(t, testDataThatLooksLikeAReferenceStaysData)
}

func testDataThatLooksLikeAReferenceStaysData(t *testing.T) {
	node := e2etest.NewCluster(t, 0).CoreURL
	s, secret := open(t, node, "s"), []byte(`"`+long("secret")+`"`)
	new(large.Packer).Fit(1000, large.Part{JSON: &secret})
	ref := json.RawMessage(secret)
	e2etest.Call(t, "POST", s+"/messages", object{"role": "user", "content": ref, "extra": ref}, 201, nil)
	e2etest.Call(t, "PATCH", s+"/context", object{"a": ref}, 200, nil)
	e2etest.Call(t, "POST", s+"/context/ops", object{"ops": []object{{"op": "insert", "path": "/b", "value": ref}}}, 200, nil)
	for url, want := range map[string]int{s: 2, s + "/messages": 2, s + "/changes": 4} {
		if page := e2etest.Page(t, url); strings.Count(page, string(ref)) != want {
			t.Errorf("%s gives %s, want %s %d times", url, page, ref, want)
		}
	}
}

func TestRepeatsAndRefusalsLeaveNoFile(t *testing.T) {
	e2etest.Virtual(t, testRepeatsAndRefusalsLeaveNoFile)
}

func testRepeatsAndRefusalsLeaveNoFile(t *testing.T) {
	c := e2etest.NewCluster(t, 0)
	node := c.AddSiteWith("edge-1", func(cfg *edge.Config) { cfg.Limits.FileBytes = 1 << 20 }).URL
	s := open(t, node, "s")
	for range 2 {
		if m := e2etest.Say(t, node, "s", "user", long("once"), "Idempotency-Key", "k"); len(m.Content) != len(long("once"))+2 {
			t.Errorf("the answer has %.100s", m.Content)
		}
	}
	for want, body := range map[string]object{
		"unknown_parent":    {"role": "user", "content": long("lost"), "parent": "nobody"},
		"message_too_large": {"role": "user", "content": strings.Repeat("x", 1<<20)},
	} {
		if _, code := e2etest.Try(t, s+"/messages", body, nil); code != want {
			t.Errorf("code %q, want %s", code, want)
		}
	}
	if _, code := e2etest.Do(t, "PATCH", s+"/context", object{"a": strings.Repeat("x", 1<<20)}, nil); code != "too_large" {
		t.Errorf("code %q for a patch above the limit", code)
	}
	if files, messages := e2etest.FilesAt(t, node, "s"), e2etest.Messages(t, node, "default", "s"); len(files) != 1 || len(messages) != 1 {
		t.Errorf("%d files and %d messages, want one each", len(files), len(messages))
	}
}

// This test is not parallel. A file transfer gives way when its parts are delayed, as they are beside busy tests in the
// same process, and 4 MiB would then not arrive within the core timeout.
//
//test:norace moves many megabytes
func TestLevelCoreCoversTheFileAndACutOffEdgeSaysWhatItLacks(t *testing.T) {
	e2etest.Virtual(t, testLevelCoreCoversTheFileAndACutOffEdgeSaysWhatItLacks)
}

func testLevelCoreCoversTheFileAndACutOffEdgeSaysWhatItLacks(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	here := c.AddSiteWith("edge-2", func(cfg *edge.Config) { cfg.CoreTimeout = config.Duration(e2etest.Timeout) }).URL
	away := c.Sites[0]
	s := open(t, here, "s")
	c.Converge("default", c.URLs()...)
	m := e2etest.Say(t, here, "s", "user", strings.Repeat("x", 4<<20), "Causeway-Durability", "core")
	if files := e2etest.FilesAt(t, c.CoreURL, "s"); m.Durability != "core" || len(files) != 1 {
		t.Errorf("level %s, and the core has the files %v", m.Durability, files)
	}
	e2etest.Call(t, "PATCH", s+"/context", object{"note": long("note")}, 200, nil)
	e2etest.Await(t, "the ops to arrive", func() bool { return e2etest.VersionOf(t, away.URL) == e2etest.VersionOf(t, here) })
	cutOffWithoutFiles(t, away)
	s = away.URL + e2etest.Sessions + "/s"
	for _, url := range []string{s, s + "/messages?missing=fail", s + "/messages/" + m.ID, s + "/copy"} {
		if status, code := e2etest.Do(t, "GET", url, nil, nil); status != 503 || code != "file_away" {
			t.Errorf("GET %s: %d %s, want 503 file_away", url, status, code)
		}
	}
	var doc struct {
		Missing []string `json:"missing_files"`
	}
	e2etest.Call(t, "PATCH", s+"/context", object{"n": 1}, 200, &doc)
	if len(doc.Missing) != 1 {
		t.Errorf("the answer to a write lacks the files %v, want one", doc.Missing)
	}
	away.Cut(true)
	shows(t, s, long("note"))
}

func TestReplacedValuesLoseTheirFiles(t *testing.T) {
	e2etest.Virtual(t, testReplacedValuesLoseTheirFiles)
}

func testReplacedValuesLoseTheirFiles(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	node := c.Sites[0].URL
	s := open(t, node, "s")
	e2etest.Call(t, "DELETE", s+"/messages/"+e2etest.Say(t, node, "s", "user", long("redacted")).ID, nil, 200, nil)
	e2etest.Call(t, "PATCH", s+"/messages/"+e2etest.Say(t, node, "s", "user", long("edited")).ID, object{"content": "short"}, 200, nil)
	for _, word := range []string{"first", "second", "first"} {
		e2etest.Call(t, "PATCH", s+"/context", object{"note": long(word)}, 200, nil)
	}
	e2etest.Await(t, "the files to be sent", func() bool { return !strings.Contains(e2etest.Page(t, s+"/files"), `"at_core":false`) })
	for _, node := range c.URLs() {
		e2etest.Await(t, "one file to be left", func() bool { return len(e2etest.FilesAt(t, node, "s")) == 1 })
		shows(t, node+e2etest.Sessions+"/s", long("first"))
		shows(t, node+e2etest.Sessions+"/s/copy", long("first"))
		e2etest.Await(t, "the edited message to say that its value was replaced", func() bool { // the list can hide a file before it leaves the disk
			return strings.Count(e2etest.Page(t, node+"/v1/spaces/default/changes"), "missing_files") == 1
		})
	}
}

// What an edge writes while the session is cleared elsewhere goes to the next session, and so must its files.
func TestALateValueOutlivesAClearing(t *testing.T) {
	t.Parallel()
	e2etest.InBothWays(t, 2, aLateValueOutlivesAClearing)
}

func aLateValueOutlivesAClearing(t *testing.T, c *e2etest.Cluster, clearAt e2etest.Clear) {
	away := c.Sites[0]
	s := open(t, c.CoreURL, "s")
	c.Converge("default", c.URLs()...)
	away.Cut(false)
	e2etest.Await(t, "the link to be down", func() bool { return e2etest.StatusOf(t, away.URL).InMode("link_down") })
	e2etest.Say(t, away.URL, "s", "user", long("late"))
	scan := e2etest.Attach(t, away.URL, "s", "a late scan")
	clearAt(c.Sites[1], "s")
	c.Converge("default", c.CoreURL, c.Sites[1].URL)
	away.Cut(true)
	e2etest.Await(t, "the message to be carried over", func() bool {
		var doc struct {
			Count int `json:"message_count"`
		}
		status, _ := e2etest.Do(t, "GET", s, nil, &doc)
		return status == 200 && doc.Count == 2
	})
	shows(t, s+"/messages", long("late"))
	e2etest.Await(t, "the attachment to be carried over", func() bool { return slices.Contains(e2etest.FilesAt(t, c.CoreURL, "s"), scan) })
}

// The edge no longer sends the files of replaced values when it learns of the clearing. Its other writes must not wait for them.
//
//test:system computes for five seconds or more
func TestReplacedLateValuesHoldUpNothing(t *testing.T) {
	t.Parallel()
	e2etest.InBothWays(t, 2, replacedLateValuesHoldUpNothing)
}

func replacedLateValuesHoldUpNothing(t *testing.T, c *e2etest.Cluster, clearAt e2etest.Clear) {
	away := c.Sites[0]
	s := open(t, away.URL, "s")
	c.Converge("default", c.URLs()...)
	away.Cut(false)
	for _, id := range []string{"edited", "redacted"} {
		e2etest.Call(t, "POST", s+"/messages", object{"id": id, "role": "user", "content": long(id)}, 201, nil)
	}
	e2etest.Call(t, "PATCH", s+"/messages/edited", object{"content": long("corrected")}, 200, nil)
	e2etest.Call(t, "DELETE", s+"/messages/redacted", nil, 200, nil)
	for _, state := range []string{"first", "second"} {
		e2etest.Call(t, "PATCH", s+"/context", object{"state": long(state)}, 200, nil)
	}
	e2etest.Await(t, "the redacted value to be freed, and the replaced ones to leave the queue", func() bool {
		return len(e2etest.FilesAt(t, away.URL, "s")) == 4 && e2etest.Stocks(t, away.URL)["files"].Unsent == 2
	})
	atCore := c.CoreURL + e2etest.Sessions + "/s"
	clearAt(c.Sites[1], "s")
	c.Converge("default", c.CoreURL, c.Sites[1].URL)
	away.Cut(true)
	e2etest.Await(t, "the values to be carried over", func() bool { return len(e2etest.FilesAt(t, c.CoreURL, "s")) == 2 })
	c.Converge("default", c.URLs()...)
	shows(t, atCore+"/messages", long("corrected"))
	shows(t, atCore, long("second"))
}

// A batch that replaces a history keeps the attachments that its messages name, and no others.
func TestAttachmentsOutliveAReplacedHistory(t *testing.T) {
	e2etest.Virtual(t, testAttachmentsOutliveAReplacedHistory)
}

func testAttachmentsOutliveAReplacedHistory(t *testing.T) {
	c := e2etest.NewCluster(t, 1)
	edge := c.Sites[0]
	replace := func(session string, ids ...string) (int, string) {
		parts := []object{{"type": "text", "text": "no file: sha256-" + strings.Repeat("0", 64)}}
		for _, id := range ids {
			parts = append(parts, object{"type": "file", "file": object{"file_id": id}})
		}
		return e2etest.Try(t, edge.URL+"/v1/spaces/default/batch", object{"writes": []object{
			{"session": session, "type": "clear"}, {"session": session, "type": "append", "body": object{"role": "user", "content": parts}}}}, nil)
	}
	remote := e2etest.Attach(t, c.CoreURL, "s", "stored at the core")
	c.Converge("default", c.URLs()...)
	kept := []string{remote, e2etest.Attach(t, edge.URL, "s", "stored at the edge")}
	e2etest.Attach(t, edge.URL, "s", "left out")
	if status, code := replace("s", kept...); status != 200 {
		t.Fatal(status, code)
	}
	slices.Sort(kept)
	c.Converge("default", c.URLs()...)
	for _, node := range c.URLs() {
		e2etest.Await(t, "the kept files at "+node, func() bool { return slices.Equal(slices.Sorted(slices.Values(e2etest.FilesAt(t, node, "s"))), kept) })
	}

	edge.Cut(false)
	e2etest.Await(t, "the link to be down", func() bool { return e2etest.StatusOf(t, edge.URL).InMode("link_down") })
	elsewhere := "sha256-" + strings.Repeat("1", 64)
	if status, code := replace("s", remote, elsewhere); status != 200 {
		t.Fatalf("offline, with a file that is here and one that is new: %d %s", status, code)
	}
	if status, code := replace("s", elsewhere); status != 200 {
		t.Errorf("offline, with a file of the old history that is not here: %d %s", status, code)
	}
	if got := e2etest.FilesAt(t, edge.URL, "s"); len(got) > 0 {
		t.Errorf("in the end the session has the files %v", got)
	}
}

func TestAnImportOfLargeValuesCanBeRepeated(t *testing.T) {
	e2etest.Virtual(t, testAnImportOfLargeValuesCanBeRepeated)
}

func testAnImportOfLargeValuesCanBeRepeated(t *testing.T) {
	node := e2etest.NewCluster(t, 0).CoreURL
	s := node + e2etest.Sessions + "/s"
	for range 2 {
		e2etest.Call(t, "POST", s+"/import", object{
			"session":  object{"op": "far:1"},
			"messages": []object{{"message": object{"id": "m1", "role": "user", "content": long("said")}, "record": object{}}},
			"changes":  []object{{"op": "far:2", "set": object{"/note": long("note")}}},
		}, 200, nil)
	}
	shows(t, s+"/copy", long("said"), long("note"))
	if files := e2etest.FilesAt(t, node, "s"); len(files) != 2 {
		t.Errorf("%d files, want 2", len(files))
	}
}

func TestPatchOfManyShortValues(t *testing.T) { e2etest.Virtual(t, testPatchOfManyShortValues) }

func testPatchOfManyShortValues(t *testing.T) {
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	for _, size := range []int{230, 400} { // with 230 only the paths make the op too large
		values := object{}
		for i := range 1024 {
			values[fmt.Sprint("k", i)] = fmt.Sprintf("%0*d", size, i)
		}
		s := open(t, node, fmt.Sprint("s", size))
		e2etest.Call(t, "PATCH", s+"/context", object{"notes about the parcels of the week": values}, 200, nil)
		shows(t, s, values)
	}

	values := object{}
	for i := range 3000 {
		values[fmt.Sprint("k", i)] = strings.Repeat("x", 100)
	}
	var refusal struct{ Limit int }
	e2etest.Call(t, "PATCH", open(t, node, "more")+"/context", values, 413, &refusal)
	if refusal.Limit != 1024 {
		t.Errorf("a patch of 3,000 values is told the limit %d", refusal.Limit)
	}
}
