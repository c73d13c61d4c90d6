package e2e

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"mime"
	"net/http"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// talk is a conversation of an agent that runs the loop of docs/develop/models.md.
type talk struct {
	t     *testing.T
	id    string
	model *standIn
	query string
	last  page // the last request
}

func newTalk(t *testing.T, node, id, api, query string) *talk {
	t.Helper()
	k := &talk{t: t, id: id, model: newStandIn(api), query: "?view=model&for=" + api + query}
	e2etest.Call(t, "POST", node+e2etest.Sessions, object{"id": id}, 201, nil)
	k.say(node, object{"role": "system", "content": "Be kind."})
	return k
}

func (k *talk) url(node string) string { return node + e2etest.Sessions + "/" + k.id }

// call reports a refusal without ending the test, since talks run in goroutines.
func (k *talk) call(method, url string, body, into any) {
	k.t.Helper()
	if status, code := e2etest.Do(k.t, method, url, body, into); status/100 != 2 {
		k.t.Errorf("%s %s: %d %s", method, url, status, code)
	}
}

func (k *talk) say(node string, messages ...object) {
	k.t.Helper()
	k.call("POST", k.url(node)+"/messages", object{"messages": messages}, nil)
}

func (k *talk) view(node string) (p page) {
	k.call("GET", k.url(node)+"/messages"+k.query, nil, &p)
	return p
}

// ask sends the conversation to the model, and returns the answer without storing it.
func (k *talk) ask(node string, calls bool) []object {
	k.t.Helper()
	k.last = k.view(node)
	answer, err := k.model.answer(&k.last, calls)
	if err != nil {
		k.t.Errorf("%s is refused: %v\n%.6000s", k.id, err, encoded(k.last))
		return []object{{"role": "assistant", "content": "Sorry."}}
	}
	return answer
}

func (k *talk) turn(node string, content any) {
	k.t.Helper()
	k.say(node, object{"role": "user", "content": content})
	k.say(node, k.ask(node, false)...)
}

func (k *talk) upload(node string, a *attachment) {
	res, err := http.Post(k.url(node)+"/files", "application/octet-stream", bytes.NewReader(a.content))
	if err != nil || res.Body.Close() != nil || res.StatusCode/100 != 2 {
		k.t.Errorf("upload %s: %v, %v", a.name, res, err)
	}
}

func named(a *attachment) object {
	return object{"type": "file", "file": object{"file_id": fmt.Sprintf("sha256-%x", sha256.Sum256(a.content)), "filename": a.name}}
}

// inline gives a file as a browser does, with the type that its name suggests.
func inline(a *attachment) object {
	kind := cmp.Or(mime.TypeByExtension(path.Ext(a.name)), "application/octet-stream")
	url := "data:" + kind + ";base64," + base64.StdEncoding.EncodeToString(a.content)
	if strings.HasPrefix(kind, "image/") {
		return object{"type": "image_url", "image_url": object{"url": url}}
	}
	return object{"type": "file", "file": object{"file_data": url, "filename": a.name}}
}

func (k *talk) result(node, call string) {
	if k.model.api == "interactions" {
		k.say(node, object{"type": "function_result", "call_id": call, "name": "find", "result": "shelf 3"})
	} else {
		k.say(node, object{"role": "tool", "tool_call_id": call, "content": "shelf 3"})
	}
}

// drawnTalk is a talk in which anything happens.
type drawnTalk struct {
	*talk
	rng  *rand.Rand
	late []func()

	merging bool // messages of the other site can arrive at any moment
}

// drawnTurn does something that changes the history, and then has the model answer.
func (k *drawnTalk) drawnTurn(node string) {
	question := object{"role": "user", "content": "Where is it? " + strings.Repeat("Please. ", k.rng.IntN(200))}
	a := &attachments()[k.rng.IntN(len(attachments()))]
	switch k.rng.IntN(16) {
	case 0, 1:
		k.upload(node, a)
		question["content"] = []object{named(a)}
	case 2:
		k.late = append(k.late, func() { k.upload(node, a) })
		draft := fmt.Sprint("draft-", k.rng.Uint64()) // only a compaction may name a file that has not come
		k.say(node, object{"id": draft, "role": "user", "content": "One moment."})
		k.call("POST", k.url(node)+"/compact", object{"replaces": []string{draft}, "messages": []object{{"role": "user", "content": []object{named(a)}}}}, nil)
	case 3, 4:
		question["content"] = []object{inline(a), {"type": "text", "text": "Look."}}
	case 5:
		question["content"] = slices.Repeat([]object{inline(&attachments()[k.rng.IntN(2)])}, 12)
	case 6, 7:
		k.change(node)
	case 8:
		k.say(node, object{"role": "system", "content": "The shop closes soon."})
	case 9:
		k.say(node, object{"role": "system", "content": "Be brief.", "clear_at": "next_user_message"})
	case 10, 11:
		for _, do := range k.late {
			do()
		}
		k.late = nil
	}
	k.say(node, question)
	calls := k.rng.IntN(3) == 0
	answer := k.ask(node, calls)
	if k.rng.IntN(10) == 0 {
		k.say(node, object{"role": "user", "content": "And this, while you think."})
	}
	k.say(node, answer...)
	if !calls {
		return
	}
	open := k.view(node).Open
	if len(open) != 2 && !(k.merging && len(open) == 0) { // a call is open until somebody says something else
		k.t.Errorf("%s has the open calls %v, want two", k.id, open)
	}
	for _, call := range open {
		if k.rng.IntN(6) == 0 {
			k.late = append(k.late, func() { k.result(node, call.ID) })
			k.say(node, object{"role": "user", "content": "Hello?"})
		} else {
			k.result(node, call.ID)
		}
	}
	k.say(node, k.ask(node, false)...)
}

// change edits or redacts a message.
func (k *drawnTalk) change(node string) {
	var list struct {
		Messages []struct {
			ID       string
			Redacted bool
		}
	}
	k.call("GET", k.url(node)+"/messages?tail=true&limit=12", nil, &list)
	m, method, body := list.Messages[k.rng.IntN(len(list.Messages))], "DELETE", any(nil)
	if m.Redacted {
		return
	}
	if k.rng.IntN(2) != 0 {
		method, body = "PATCH", object{"content": "Something else."}
	}
	if status, code := e2etest.Do(k.t, method, k.url(node)+"/messages/"+m.ID, body, nil); status/100 != 2 && !(k.merging && code == "message_redacted") {
		k.t.Errorf("%s of %s in %s: %d %s", method, m.ID, k.id, status, code)
	}
}

func number(t *testing.T, variable string, usual uint64) uint64 {
	t.Helper()
	n, err := strconv.ParseUint(cmp.Or(os.Getenv(variable), fmt.Sprint(usual)), 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	return n
}

// No request is refused in conversations with cuts, edits, redactions, attachments, late files and results, and a
// moving window.
//
//test:system computes for five seconds or more
func TestNoRequestIsRefused(t *testing.T) { e2etest.Virtual(t, testNoRequestIsRefused) }

func testNoRequestIsRefused(t *testing.T) {
	count, seed := number(t, "CAUSEWAY_TALKS", 4), need.Seed(t)
	t.Logf("%d conversations for each API, from the seed %d", count, seed)
	c := e2etest.NewCluster(t, 2)
	var talks []*drawnTalk
	for _, api := range apis {
		for i := range count {
			query := []string{"&tokens=100000", "&tokens=6000", "&tokens=8000&step=4000", "&last=14"}[i%4]
			if api != "gemini" && i%3 == 1 {
				query += "&system=in_place"
			}
			talks = append(talks, &drawnTalk{talk: newTalk(t, c.Sites[0].URL, fmt.Sprint(api, "-", seed+i), api, query), rng: rand.New(rand.NewPCG(seed+i, 0))})
		}
	}
	turns := func(n int, merging bool, sites ...int) {
		var all errgroup.Group
		all.SetLimit(16)
		for _, k := range talks {
			k.merging = merging
			all.Go(func() error {
				for range n {
					k.drawnTurn(c.Sites[sites[k.rng.IntN(len(sites))]].URL)
				}
				return nil
			})
		}
		must(all.Wait())
	}
	for range 2 {
		turns(3, false, 0)
		c.Converge("default", c.URLs()...)
		c.Sites[1].Cut(false)
		turns(4, false, 0, 1)
		c.Sites[1].Cut(true)
		turns(2, true, 0, 1)
		c.Converge("default", c.URLs()...)
	}
	turns(3, false, 1)
	thoughts, files, requests := map[string]int{}, map[string]int{}, 0
	for _, k := range talks {
		thoughts[k.model.api] += k.model.thoughts
		files[k.model.api] += k.model.files
		requests += k.model.answers
	}
	t.Logf("%d requests brought back the thoughts %v and the files %v", requests, thoughts, files)
	for _, api := range apis[1:] {
		if thoughts[api] == 0 {
			t.Errorf("%s never got its thinking back", api)
		}
	}
}

// Each file reaches each API as the file, as its text, or as a note with its name.
//
//test:system computes for five seconds or more
func TestEachAttachment(t *testing.T) { e2etest.Virtual(t, testEachAttachment) }

func testEachAttachment(t *testing.T) {
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	for _, api := range apis {
		for i, a := range attachments() {
			taken := slices.Contains(append([]string{"image/png", "image/jpeg", "application/pdf"}, takes[api]...), a.mediaType) &&
				(api != "anthropic" || a.side <= 8000 && a.pages <= 100)
			for form, part := range []object{named(&a), inline(&a)} {
				k := newTalk(t, node, fmt.Sprint(api, i, "-", form), api, "")
				k.upload(node, &a)
				k.turn(node, []object{part})
				sent := fmt.Sprint(decoded[any](encoded(k.last.Messages)))
				if want := cmp.Or(a.text, a.name); taken != (k.model.files == 1) || !taken && part["type"] == "file" && !strings.Contains(sent, want) {
					t.Errorf("%s gets %s as %.300s", api, a.name, sent)
				}
			}
		}
	}
}

func TestLatestPicturesAreShown(t *testing.T) { e2etest.Virtual(t, testLatestPicturesAreShown) }

func testLatestPicturesAreShown(t *testing.T) {
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	k := newTalk(t, node, "s", "anthropic", "")
	for range 23 {
		k.model.files = 0
		k.turn(node, []object{inline(&attachments()[1])})
	}
	if first, last := string(k.last.Messages[0]), string(k.last.Messages[44]); k.model.files != 20 || strings.Contains(first, "base64") || !strings.Contains(last, "base64") {
		t.Errorf("%d pictures are shown, from %s to %s", k.model.files, first, last)
	}
}

// extends reports whether a request begins with the whole request before it.
func (p *page) extends(before *page) bool {
	return bytes.Equal(p.System, before.System) && len(p.Messages) >= len(before.Messages) &&
		slices.EqualFunc(p.Messages[:len(before.Messages)], before.Messages, func(a, b json.RawMessage) bool { return bytes.Equal(a, b) })
}

// With a window that moves in steps, most requests of a long conversation can use the prompt cache, and keep their thinking.
//
//test:system computes for five seconds or more
func TestWindowMovesInSteps(t *testing.T) { e2etest.Virtual(t, testWindowMovesInSteps) }

func testWindowMovesInSteps(t *testing.T) {
	c := e2etest.NewCluster(t, 2)
	const turns, tokens, step = 200, 12_000, 6000
	k, extended := newTalk(t, c.Sites[0].URL, "s", "anthropic", fmt.Sprintf("&tokens=%d&step=%d", tokens, step)), 0
	for i := range turns {
		before, thoughts := k.last, k.model.thoughts
		k.turn(c.Sites[0].URL, fmt.Sprint(i, strings.Repeat(" Where is it?", 30)))
		if k.last.Tokens > tokens || k.last.Next != "" && k.last.Tokens < tokens-step-500 {
			t.Errorf("request %d has %d tokens", i, k.last.Tokens)
		}
		if i > 0 && k.last.extends(&before) {
			extended++
			if k.model.thoughts == thoughts {
				t.Errorf("request %d has no thinking, though its history has not changed", i)
			}
		}
	}
	t.Logf("%d of %d requests begin with the whole request before them", extended, turns-1)
	if extended < turns*85/100 || k.last.Next == "" {
		t.Errorf("%d of %d requests begin with the request before them; the last one begins at %q", extended, turns-1, k.last.Next)
	}
	c.Converge("default", c.URLs()...)
	if here, there := k.view(c.Sites[0].URL), k.view(c.Sites[1].URL); !here.extends(&there) || !there.extends(&here) {
		t.Errorf("the sites show pages that begin at %s and %s", here.Next, there.Next)
	}
}

// Thinking stays where its history is the same, also if a program stores the question together with the answer.
func TestThinkingStays(t *testing.T) { e2etest.Virtual(t, testThinkingStays) }

func testThinkingStays(t *testing.T) {
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	k := newTalk(t, node, "s", "anthropic", "")
	k.say(node, object{"id": "secret", "role": "user", "content": "My card is 1234."})
	k.say(node, k.ask(node, false)...)
	k.call("DELETE", k.url(node)+"/messages/secret", nil, nil)
	k.turn(node, "Hello")
	for range 2 {
		p, question := k.view(node), object{"role": "user", "content": []object{{"type": "text", "text": "And now?"}}}
		p.Messages = append(p.Messages, encoded(question))
		answer, err := k.model.answer(&p, false)
		if err != nil {
			t.Fatal(err)
		}
		k.say(node, question, answer[0])
	}
	k.model.thoughts = 0
	k.turn(node, "Thanks")
	if k.model.thoughts != 3 {
		t.Errorf("%d thinking blocks go back, want the three since the redaction", k.model.thoughts)
	}
}
