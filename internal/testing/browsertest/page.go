package browsertest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
)

// Page is an open page. Its calls fail the test when they fail; one goroutine
// makes them.
type Page struct {
	t       testing.TB
	orders  *os.File
	answers *bufio.Reader
	session string
	last    int
}

// Open opens a page of the given size in a browser of its own.
//
// Source: https://chromedevtools.github.io/devtools-protocol, over pipes: JSON
// texts with a NUL behind each.
func Open(t testing.TB, url string, width, height int, flags ...string) *Page {
	t.Helper()
	ordersOut, orders, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	answers, answersIn, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(context.Background(), pageTimeout)
	cmd := command(ctx, t, append(flags, "--remote-debugging-pipe", "about:blank")...)
	cmd.ExtraFiles = []*os.File{ordersOut, answersIn} // its files 3 and 4
	if err := errors.Join(cmd.Start(), ordersOut.Close(), answersIn.Close()); err != nil {
		t.Fatal(err)
	}
	p := &Page{t: t, orders: orders, answers: bufio.NewReader(answers)}
	t.Cleanup(func() {
		_ = p.orders.Close() // then it ends; what it says about that does not matter
		stop()
		_ = cmd.Wait()
		_ = answers.Close()
	})
	var target struct{ TargetID string }
	p.call("Target.createTarget", map[string]any{"url": "about:blank"}, &target)
	var attached struct{ SessionID string }
	p.call("Target.attachToTarget", map[string]any{"targetId": target.TargetID, "flatten": true}, &attached)
	p.session = attached.SessionID
	p.Size(width, height)
	p.call("Page.enable", nil, nil)
	p.Go(url)
	return p
}

// Size makes the page as large as that, in pixels.
func (p *Page) Size(width, height int) {
	p.t.Helper()
	p.call("Emulation.setDeviceMetricsOverride",
		map[string]any{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false}, nil)
}

// Go leads to another address, in the same tab.
func (p *Page) Go(url string) {
	p.t.Helper()
	p.call("Page.navigate", map[string]any{"url": url}, nil)
}

type answer struct {
	ID     int
	Result json.RawMessage
	Error  *struct{ Message string }
}

// call gives an order and waits for the answer; events are passed over.
func (p *Page) call(method string, params, into any) {
	p.t.Helper()
	p.last++
	if params == nil {
		params = struct{}{}
	}
	text, err := json.Marshal(map[string]any{"id": p.last, "method": method, "params": params, "sessionId": p.session})
	if err != nil {
		p.t.Fatal(err)
	}
	if p.session == "" {
		text = []byte(strings.Replace(string(text), `,"sessionId":""`, "", 1))
	}
	if _, err := p.orders.Write(append(text, 0)); err != nil {
		p.t.Fatalf("%s: %v", method, err)
	}
	for {
		text, err := p.answers.ReadBytes(0)
		if err != nil {
			p.t.Fatalf("%s: the browser has gone: %v", method, err)
		}
		var a answer
		if err := json.Unmarshal(text[:len(text)-1], &a); err != nil {
			p.t.Fatalf("%s: %v in %.200s", method, err, text)
		}
		if a.ID != p.last {
			continue
		}
		if a.Error != nil {
			p.t.Fatalf("%s: %s", method, a.Error.Message)
		}
		if into != nil {
			if err := json.Unmarshal(a.Result, into); err != nil {
				p.t.Fatalf("%s: %v", method, err)
			}
		}
		return
	}
}

// Eval gives the value of an expression in the page, as text; a promise is
// awaited.
func (p *Page) Eval(expression string) string {
	p.t.Helper()
	var got struct {
		Result           struct{ Value any }
		ExceptionDetails *struct{ Exception struct{ Description string } }
	}
	p.call("Runtime.evaluate", map[string]any{"expression": expression, "awaitPromise": true, "returnByValue": true}, &got)
	if got.ExceptionDetails != nil {
		p.t.Fatalf("%s: %s", expression, got.ExceptionDetails.Exception.Description)
	}
	return fmt.Sprint(got.Result.Value)
}

// Until waits until an expression is true, and fails with the page's text if
// that takes 30 s.
func (p *Page) Until(expression string) {
	p.t.Helper()
	if text := p.Eval(`new Promise((done) => {
		const since = Date.now(), look = () => {
			if (document.readyState === "complete" && (` + expression + `)) done("");
			else if (Date.now() - since > 30000) done("have " + document.body?.innerText);
			else setTimeout(look, 20);
		};
		look();
	})`); text != "" {
		p.t.Fatalf("until %s: %s", expression, text)
	}
}

// RefusesMarkup fails the test unless the browser keeps the page's scripts from
// parsing a string as HTML, also by way of a policy of their own.
func (p *Page) RefusesMarkup() {
	p.t.Helper()
	for _, attempt := range []string{`document.createElement("p").innerHTML = "<b>"`, `trustedTypes.createPolicy("default", {})`} {
		if got := p.Eval(`try { ` + attempt + `; "allowed" } catch (error) { error.name }`); got != "TypeError" {
			p.t.Errorf("%s: %s, want a TypeError", attempt, got)
		}
	}
}

// Type types text where the focus is, as a person does.
func (p *Page) Type(text string) {
	p.t.Helper()
	p.call("Input.insertText", map[string]any{"text": text}, nil)
}

// Enter presses the key.
func (p *Page) Enter() {
	p.t.Helper()
	for _, kind := range []string{"keyDown", "keyUp"} {
		p.call("Input.dispatchKeyEvent", map[string]any{"type": kind, "key": "Enter", "code": "Enter",
			"windowsVirtualKeyCode": 13, "text": "\r"}, nil)
	}
}

// Dark makes the page dark or light.
func (p *Page) Dark(dark bool) {
	p.t.Helper()
	scheme := map[bool]string{true: "dark", false: "light"}[dark]
	p.call("Emulation.setEmulatedMedia",
		map[string]any{"features": []map[string]string{{"name": "prefers-color-scheme", "value": scheme}}}, nil)
}

// Picture gives what is seen, as PNG.
func (p *Page) Picture() []byte {
	p.t.Helper()
	var shot struct{ Data []byte }
	p.call("Page.captureScreenshot", map[string]any{"format": "png"}, &shot)
	return shot.Data
}
