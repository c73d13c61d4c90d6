package openaiapi_test

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"image"
	"image/png"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/internal/format/modelapi"
	"github.com/causeway-sync/causeway/internal/modelserver"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/service/limits"
)

const (
	tooLarge    = `{"error":{"code":"rate_limit_exceeded","message":"Request too large for m on tokens per min (TPM): Limit 30000, Requested 30601."}}`
	rateLimited = `{"error":{"code":"rate_limit_exceeded","message":"Rate limit reached for m on tokens per min (TPM): Limit 30000, Used 29000."}}`
	noDownload  = `{"error":{"code":"invalid_image_url","message":"Error while downloading."}}`
)

// cloud is a shop whose first server can refuse requests.
type cloud struct {
	*fixture
	responses bool // the program uses that API

	mu      sync.Mutex // guards what follows
	rule    func(body string) (status int, refusal string)
	last    string // request that the server has answered
	refused int
}

// eachCloud runs a test with both APIs of programs and of servers. more are the fallbacks, whose URLs it fills in.
func eachCloud(t *testing.T, test func(*cloud), more ...modelserver.Server) {
	t.Parallel()
	for _, client := range []string{"chat", "responses"} {
		for _, server := range []string{"chat", "responses"} {
			t.Run(client+" to "+server, func(t *testing.T) {
				c := &cloud{fixture: newFixture(t), responses: client == "responses"}
				first, site := httptest.NewServer(c), httptest.NewServer(scripted.Model{})
				t.Cleanup(first.Close)
				t.Cleanup(site.Close)
				servers := []modelserver.Server{{URL: first.URL, API: server, Model: "cloud", Spaces: []string{"*"}, Media: "links"}}
				for _, s := range more {
					s.URL = site.URL
					servers = append(servers, s)
				}
				pool, err := modelserver.New(t.Context(), modelserver.Config{"chat": servers}, modelserver.Options{FirstProbe: time.Hour})
				c.check(err)
				t.Cleanup(pool.Close)
				c.options.Models = pool
				c.start()
				test(c)
			})
		}
	}
}

var siteServer = modelserver.Server{API: "chat", Model: "site", Spaces: []string{"*"}}

func (c *cloud) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		c.t.Error(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.rule != nil {
		if status, refusal := c.rule(string(body)); status != 0 {
			c.refused++
			http.Error(w, refusal, status)
			return
		}
	}
	if !bytes.Contains(body, []byte("Say OK.")) {
		c.last = string(body)
	}
	r.Body = io.NopCloser(strings.NewReader(`{"stream":true,"model":"cloud"}`)) // the answer is short whatever was asked
	scripted.Model{}.ServeHTTP(w, r)
}

// refuse has the server refuse the requests that are chosen.
func (c *cloud) refuse(status int, refusal string, chosen func(body string) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rule = func(body string) (int, string) {
		if chosen(body) {
			return status, refusal
		}
		return 0, ""
	}
}

func longerThan(size int) func(string) bool {
	return func(body string) bool { return len(body) > size }
}

// seen returns the last request that was answered, and the number of refusals since the last look.
func (c *cloud) seen() (request string, refused int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	refused, c.refused = c.refused, 0
	return c.last, refused
}

// question is a message with a text and pictures.
func (c *cloud) question(text string, urls ...string) object {
	parts := []object{{"type": "text", "text": text}}
	if c.responses {
		parts[0]["type"] = "input_text"
	}
	for _, url := range urls {
		if c.responses {
			parts = append(parts, object{"type": "input_image", "image_url": url})
		} else {
			parts = append(parts, object{"type": "image_url", "image_url": object{"url": url}})
		}
	}
	return object{"role": "user", "content": parts}
}

func (c *cloud) post(input []object, more object, headers ...string) answer {
	if c.responses {
		return c.ask(input, more, headers...)
	}
	return c.chat(input, more, headers...)
}

func storedIn(id string) []string {
	return []string{"Causeway-Session", id, "Causeway-History", "stored"}
}

// say asks a question in a session with the stored history.
func (c *cloud) say(id, text string, urls ...string) answer {
	return c.post([]object{c.question(text, urls...)}, nil, storedIn(id)...)
}

// got checks which of some texts the last request has: want has a + or a - for each.
func (c *cloud) got(texts []string, want string) {
	c.t.Helper()
	request, _ := c.seen()
	var got strings.Builder
	for _, text := range texts {
		got.WriteString(map[bool]string{true: "+", false: "-"}[strings.Contains(request, text)])
	}
	if got.String() != want {
		c.t.Errorf("the model got %s, want %s", got.String(), want)
	}
}

// photos returns data URLs of which four fit into the fixture's budget for earlier pictures.
func photos(t *testing.T, count int) (urls []string) {
	for i := range count {
		photo := image.NewGray(image.Rect(0, 0, 400, 420))
		photo.Pix[0] = byte(i)
		var file bytes.Buffer
		if err := (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&file, photo); err != nil {
			t.Fatal(err)
		}
		urls = append(urls, "data:image/png;base64,"+base64.StdEncoding.EncodeToString(file.Bytes()))
	}
	return urls
}

func TestEarlierPhotosHaveABudget(t *testing.T) {
	urls := photos(t, 6)
	eachCloud(t, func(c *cloud) {
		for _, url := range urls[:5] {
			c.say("s", "Do you sell this?", url).ignored("")
		}
		c.got(urls, "+++++-")
		c.say("s", "And this?", urls[5]).ignored("history")
		c.got(urls, "-+++++")
		c.say("s", "Thanks.").ignored("history")
		c.got(append(urls[:6:6], modelapi.LeftOut), "--+++++")

		before, _ := c.seen()
		c.say("s", "Bye.").is(200)
		if after, _ := c.seen(); !strings.HasPrefix(after, before[:strings.Index(before, "Thanks.")]) {
			c.t.Error("a turn without a photo has changed the beginning of the prompt")
		}
		if c.responses {
			c.post([]object{c.question("All of them?")}, object{"truncation": "disabled"}, storedIn("s")...).ignored("")
			c.got(urls, "++++++")
		}
	})
}

func TestOwnPhotosHaveNoBudget(t *testing.T) {
	urls := photos(t, 6)
	eachCloud(t, func(c *cloud) {
		c.options.Budget = limits.NewBudget(80 << 20) // holds these requests, and five earlier photos
		c.start()
		var own []object
		for i, url := range urls {
			own = append(own, c.question("Do you sell this?", url), says("assistant", fmt.Sprint("Answer ", i)))
		}
		own = append(own, c.question("Thanks."))
		c.post(own, nil, storedIn("first")...).ignored("")
		c.got(urls, "++++++")
		c.post(own, nil, "Causeway-Session", "first").ignored("")
		c.got(urls, "++++++")
		if !c.responses {
			return
		}
		fitted := object{"truncation": "auto", "conversation": c.conversation()}
		background := maps.Clone(fitted)
		background["background"], background["stream"] = true, true
		c.post(own, background).is(200, "response.completed")
		c.got(urls, "++++++")
		c.post([]object{c.question("Bye.")}, fitted).ignored("history")
		c.got(urls, "-+++++")
	})
}

func TestLongChatStaysInTheCloud(t *testing.T) {
	eachCloud(t, func(c *cloud) {
		c.refuse(429, tooLarge, longerThan(20_000))
		words, refusals, stable, before := strings.Repeat("kettles ", 60), 0, 0, ""
		const turns = 60
		for i := range turns {
			c.say("long", fmt.Sprint(words, i)).is(200, `"model":"cloud"`)
			request, refused := c.seen()
			refusals += refused
			if refusals == 0 || strings.HasPrefix(request, before[:1000]) {
				stable++
			}
			before = request
		}
		if refusals != 1 || stable < turns*2/3 {
			c.t.Errorf("%d refusals, and %d of %d prompts began like the one before; want 1 and two thirds", refusals, stable, turns)
		}

		for i := range 3 { // more than the long chat gets, and less than the server takes
			c.say("other", fmt.Sprint(strings.Repeat(words, 11), "other ", i)).ignored("")
		}
		c.got([]string{"other 0", "other 1", "other 2"}, "+++")

		c.refuse(429, tooLarge, longerThan(100_000)) // what the node remembers must not cut a question that the server takes
		long := strings.Repeat(words, 35)
		c.say("long", long).is(200, `"model":"cloud"`)
		c.got([]string{long}, "+")
	}, siteServer)
}

func TestRequestTooLargeIsNoOutage(t *testing.T) {
	eachCloud(t, func(c *cloud) {
		c.refuse(429, tooLarge, longerThan(2000))
		c.post([]object{c.question(strings.Repeat("kettles ", 300))}, nil).is(200, `"model":"site"`)
		if _, refused := c.seen(); refused != 1 {
			c.t.Errorf("the program's own input was refused %d times, want once", refused)
		}
		c.say("s", "When do you open?").is(200, `"model":"cloud"`)

		c.refuse(429, rateLimited, longerThan(0))
		c.say("s", "And on Sunday?").is(200, `"model":"site"`)
		if _, refused := c.seen(); refused != 1 || c.options.Models.Status()[0].DownSince == nil {
			c.t.Errorf("after a rate limit: %d refusals and %+v, want one and a server that is down", refused, c.options.Models.Status()[0])
		}
	}, siteServer)
}

func TestRequestTooLargeReachesAProgramThatForbidsShortening(t *testing.T) {
	eachCloud(t, func(c *cloud) {
		c.refuse(429, tooLarge, longerThan(3000))
		words := strings.Repeat("kettles ", 100)
		c.post([]object{c.question(strings.Repeat(words, 4))}, nil).is(429, "rate_limit_exceeded", "Request too large")
		for range 5 {
			c.say("s", words).is(200)
		}
		if c.responses {
			c.post([]object{c.question(words)}, object{"truncation": "disabled"}, storedIn("s")...).is(429, "Request too large")
		}
	})
}

func TestExpiredLinkDoesNotEndTheChat(t *testing.T) {
	links := []string{"https://shop.example/old.png", "https://shop.example/new.png", "https://shop.example/newest.png"}
	eachCloud(t, func(c *cloud) {
		c.say("s", "This?", links[0]).is(200)
		c.say("s", "Or this?", links[1]).is(200)
		c.say("s", "Which one?").is(200)
		c.got(links, "++-")

		c.refuse(400, noDownload, func(body string) bool { return strings.Contains(body, links[0]) })
		c.say("s", "Are you sure?").ignored("history")
		c.got(append(links[:3:3], modelapi.LeftOut), "-+-+")
		c.say("s", "And this?", links[2]).is(200)
		if _, refused := c.seen(); refused != 0 {
			c.t.Errorf("the same link was refused %d more times", refused)
		}
		c.got(links, "-++")

		own := []object{c.question("This?", links[0]), says("assistant", "Yes."), c.question("Sure?")}
		c.say("s", "This again?", links[0]).is(400, "invalid_image_url")
		c.post(own, nil).is(400, "invalid_image_url")
		c.post(own, nil, storedIn("new")...).is(400, "invalid_image_url")
		if c.responses {
			c.post(own, object{"truncation": "auto", "conversation": c.conversation()}).is(400, "invalid_image_url")
			c.post(own[2:], object{"truncation": "disabled"}, storedIn("s")...).is(400, "invalid_image_url")
		}
		c.say("s", "Thanks.").is(200)
		c.got(links, "-++")
	})
}

func TestOtherRefusalsCostNoLinks(t *testing.T) {
	links := []string{"https://shop.example/a.png", "https://shop.example/b.png"}
	eachCloud(t, func(c *cloud) {
		c.say("s", "These?", links...).is(200)
		c.refuse(400, `{"error":{"message":"No temperature; see the URL of the manual."}}`, func(body string) bool { return strings.Contains(body, "temperature") })
		for _, text := range []string{"Which one?", "Sure?"} {
			c.post([]object{c.question(text)}, object{"temperature": 0}, storedIn("s")...).ignored("temperature")
			c.got(links, "++")
		}
	})
}
