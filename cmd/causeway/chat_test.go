package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
)

// freeBase reserves the ports of causeway dev with up to three core nodes and two edges, and more.
func freeBase(t *testing.T, more ...int) int {
	t.Helper()
	return porttest.Base(t, append(more, 1, 2, 3, 101, 102, 201, 202, 203, 301, 302, 303, 401, 402, 403, 451, 452)...)
}

// dev starts causeway dev and waits for its greeting. It runs until stop is called.
func dev(t *testing.T, base int, data string, more ...string) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	out, greeting := io.Pipe()
	ended, log := make(chan error, 1), nodetest.File(t, "dev")
	go func() {
		err := runDev(ctx, append([]string{"--data", data, "--base-port", fmt.Sprint(base), "--log", nodetest.Level()}, more...), streams{out: greeting, err: log})
		ended <- errors.Join(err, greeting.Close())
	}()
	lines, started := bufio.NewScanner(out), false
	for !started && lines.Scan() {
		started = strings.HasPrefix(lines.Text(), "Stop with")
	}
	if !started {
		cancel()
		t.Fatalf("causeway dev did not start: %v", <-ended)
	}
	return func() {
		cancel()
		if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
			t.Errorf("causeway dev ended with %v", err)
		}
	}
}

// say sends a request to a node as somebody else than the page.
func say(t *testing.T, method, url, actor, body string) {
	t.Helper()
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Causeway-Actor", actor)
	w, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	var answer bytes.Buffer
	if _, err := answer.ReadFrom(w.Body); err != nil || w.StatusCode >= 300 {
		t.Fatalf("%s %s: %d %s %v", method, url, w.StatusCode, &answer, err)
	}
	_ = w.Body.Close()
}

// chatter is a person at the chat page.
type chatter struct {
	*browsertest.Page
	t *testing.T
}

// sees waits until texts stand on the page.
func (c chatter) sees(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		c.Until(fmt.Sprintf("document.body.innerText.includes(%q)", text))
	}
}

func (c chatter) seesNo(text string) {
	c.t.Helper()
	c.Until(fmt.Sprintf("!document.body.innerText.includes(%q)", text))
}

func (c chatter) writes(text string) {
	c.t.Helper()
	c.Eval("document.querySelector('textarea').focus()")
	c.Type(text)
	c.Enter()
	c.sees(text)
}

func (c chatter) picture(name string) {
	c.t.Helper()
	c.KeepPicture("-" + name)
	c.Dark(true)
	c.KeepPicture("-" + name + "-dark")
	c.Dark(false)
}

// keepsToItsNodes opens the page by a link that names a stranger's node: it does not talk to it.
func keepsToItsNodes(t *testing.T, base int) {
	var asked atomic.Int32
	stranger := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		asked.Add(1)
		w.Header().Set("Access-Control-Allow-Origin", "*")
	}))
	defer stranger.Close()
	link := fmt.Sprintf("http://%s:%d/chat/?node=%s", devHost, base, stranger.URL)
	led := chatter{browsertest.Open(t, link, 760, 860), t}
	led.sees("The server of this page does not name these nodes.")
	led.Eval(fmt.Sprintf("fetch(%q).then(() => 'let out', () => 'kept in').then((how) => document.body.append(how))", stranger.URL))
	led.sees("kept in")
	if n := asked.Load(); n != 0 {
		t.Errorf("the stranger's node was asked %d times", n)
	}
}

// keepsGuestsApart opens the page twice without a name.
func keepsGuestsApart(t *testing.T, base int) {
	names := map[string]bool{}
	for range 2 {
		guest := chatter{browsertest.Open(t, fmt.Sprintf("http://%s:%d/chat/", devHost, base), 760, 860), t}
		guest.Until(`document.querySelector("#name").value`)
		names[guest.Eval(`document.querySelector("#name").value`)] = true
	}
	if len(names) != 2 {
		t.Errorf("two guests are called %v", names)
	}
}

// letsLocalPagesIn asks a node as a page does that a program for developers serves.
func letsLocalPagesIn(t *testing.T, url string) {
	for origin, want := range map[string]string{"http://localhost:5173": "http://localhost:5173", "https://evil.example": ""} {
		r, err := http.NewRequest("GET", url, nil)
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Origin", origin)
		w, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		_ = w.Body.Close()
		if got := w.Header.Get("Access-Control-Allow-Origin"); got != want {
			t.Errorf("a page of %s: allowed is %q, want %q", origin, got, want)
		}
	}
}

// sendsPhoto drops a photo at one site, which somebody sees at the other.
func sendsPhoto(t *testing.T, ann chatter, base int) {
	ben := chatter{browsertest.Open(t, fmt.Sprintf("http://%s:%d/chat/?name=Ben&at=edge-2", devHost, base), 760, 860), t}
	ben.sees("connected to edge-2")
	ann.Eval(`(async () => {
		const canvas = Object.assign(document.createElement("canvas"), { width: 480, height: 300 }), pen = canvas.getContext("2d");
		pen.fillStyle = "#b98a55"; pen.fillRect(0, 0, 480, 300); pen.fillStyle = "#fff"; pen.font = "36px sans-serif"; pen.fillText("4711, broken", 120, 160);
		const file = new File([await new Promise((done) => canvas.toBlob(done))], "parcel.png", { type: "image/png" });
		const data = new DataTransfer(); data.items.add(file);
		document.querySelector("main").dispatchEvent(new DragEvent("drop", { dataTransfer: data, bubbles: true, cancelable: true }));
	})()`)
	for _, c := range []chatter{ann, ben} {
		c.Until(`document.querySelector(".words img")?.naturalWidth === 480`)
	}
	ann.picture("photo")
	ben.picture("photo-there")
}

// TestChat: a person at the example page goes on while the link of the edge is
// cut, and while no node is there at all; nothing is lost, and the page says
// how things stand.
func TestChat(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	base, data := freeBase(t), t.TempDir()
	stop := dev(t, base, data)
	ann := chatter{browsertest.Open(t, fmt.Sprintf("http://%s:%d/chat/?name=Ann", devHost, base), 760, 860), t}
	two := fmt.Sprintf("http://%s:%d/v1/spaces/default/sessions/hello", devHost, base+102)

	ann.sees("connected to edge-1")
	keepsToItsNodes(t, base)
	letsLocalPagesIn(t, two)
	keepsGuestsApart(t, base)
	ann.writes("Is my parcel here? The number is 4711.")
	ann.sees("you · at edge-1")
	say(t, "GET", two+"/changes?wait=20s", "", "")
	say(t, "POST", two+"/messages", "agent", `{"role": "assistant", "content": "Let me look. One moment, please."}`)
	ann.sees("Let me look.")
	say(t, "POST", two+"/signals", "agent", `{"stream": "answer", "delta": "It came this morning and lies "}`)
	say(t, "POST", two+"/signals", "Ben", `{"kind": "typing", "data": "Ben", "ttl": "1m"}`)
	ann.sees("It came this morning", "Ben is typing")
	ann.picture("before")
	say(t, "POST", two+"/signals", "agent", `{"stream": "answer", "delta": "on shelf 3"}`)
	ann.sees("and lies on shelf 3")
	say(t, "POST", two+"/messages", "agent", `{"id": "answer", "role": "assistant", "content": "It came this morning and lies on shelf 3."}`)
	say(t, "POST", two+"/signals", "Ben", `{"kind": "typing", "ended": true}`)
	ann.sees("shelf 3.")
	ann.seesNo("typing")

	sendsPhoto(t, ann, base)

	ann.Eval("document.querySelector('#links button').click()")
	ann.sees("edge-1 is cut off from the core: your messages are safe here")
	ann.writes("Great, I will fetch it at noon.")
	ann.sees("kept at edge-1, not at the core yet")
	say(t, "PATCH", fmt.Sprintf("http://%s:%d/v1/spaces/default/sessions/hello/context", devHost, base+101), "Ann", `{"pickup": "noon"}`)
	say(t, "PATCH", two+"/context", "Ben", `{"pickup": "five o'clock"}`)
	say(t, "POST", two+"/messages", "Ben", `{"role": "user", "content": "We close at six today."}`)
	ann.picture("during")

	ann.Eval("document.querySelector('#links button').click()")
	ann.sees("connected to edge-1", "We close at six today.", "pickup:", "five o'clock")
	ann.seesNo("not at the core yet")
	ann.Until(`(({ scrollHeight, scrollTop, clientHeight }) => scrollHeight - scrollTop - clientHeight < 2)(document.querySelector("#log"))`)
	ann.picture("after")
	ann.judged("the chat page")
	ann.Eval("[...document.querySelectorAll('#disputes button')].find((b) => b.textContent.startsWith('noon')).click()")
	ann.seesNo("which one counts")

	stop()
	ann.writes("Is anybody there?")
	ann.writes("I can wait.")
	ann.sees("offline: 2 messages wait here")
	ann.picture("offline")
	defer dev(t, base, data)()
	ann.sees("connected to edge-")
	ann.seesNo("waits here")
}
