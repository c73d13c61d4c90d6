package browsertest

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
)

// Page is an open page. Its calls fail the test when they fail; one goroutine
// makes them.
type Page struct {
	t    testing.TB
	tab  context.Context
	kill func() // ends the browser
}

// Open opens a page of the given size in a browser of its own. flags are those of Chromium, as --name or --name=value.
func Open(t testing.TB, url string, width, height int, flags ...string) *Page {
	t.Helper()
	return OpenWith(t, Path(t), url, width, height, flags...)
}

// OpenWith is [Open] with a program that starts Chromium, for example in another network namespace.
func OpenWith(t testing.TB, program, url string, width, height int, flags ...string) *Page {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(program), chromedp.WSURLReadTimeout(stepTimeout))
	for _, flag := range slices.Concat(commonFlags, flags) {
		if name, value, ok := strings.Cut(strings.TrimPrefix(flag, "--"), "="); ok {
			options = append(options, chromedp.Flag(name, value))
		} else {
			options = append(options, chromedp.Flag(name, true))
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	browser, quit := chromedp.NewExecAllocator(ctx, options...)
	t.Cleanup(quit)
	var errors uncaught
	tab, closeTab := chromedp.NewContext(browser, chromedp.WithListener(errors.record))
	t.Cleanup(closeTab)
	t.Cleanup(func() { errors.report(t) })
	p := &Page{t: t, tab: tab, kill: cancel}
	p.Size(width, height)
	p.Go(url)
	return p
}

// try carries out an action in the page. Only each action has a time limit, so a long test also passes on a slow machine.
func try[T any](p *Page, action chromedp.Action[T]) (T, error) {
	p.t.Helper()
	limit := time.AfterFunc(stepTimeout, p.kill)
	result, err := chromedp.Run(p.tab, action)
	if !limit.Stop() {
		p.t.Errorf("the browser did not answer within %v", stepTimeout)
	}
	return result, err
}

// run carries out an action in the page; what names the action in the failure.
func run[T any](p *Page, what string, action chromedp.Action[T]) T {
	p.t.Helper()
	result, err := try(p, action)
	if err != nil {
		p.t.Fatalf("%s: %v", what, err)
	}
	return result
}

// command is the action that sends a command of the DevTools protocol.
func command[P, R any](c cdp.Command[P, R], params P) chromedp.Action[R] {
	return func(ctx context.Context, t *chromedp.Target) (R, error) { return cdp.Call(ctx, t, c, params) }
}

// Size makes the page as large as that, in pixels.
func (p *Page) Size(width, height int) {
	p.t.Helper()
	run(p, "set the size", chromedp.EmulateViewport(int64(width), int64(height)))
}

// Go leads to another address, in the same tab, and waits until the page is loaded.
func (p *Page) Go(url string) {
	p.t.Helper()
	run(p, "go to "+url, chromedp.Navigate(url))
}

// Refusal is [Page.Go] for an address that the browser may refuse. It returns the browser's error, or "" if the page loads.
func (p *Page) Refusal(url string) string {
	if _, err := try(p, chromedp.Navigate(url)); err != nil {
		return err.Error()
	}
	return ""
}

// Eval gives the value of an expression in the page, as text; a promise is
// awaited.
func (p *Page) Eval(expression string) string {
	p.t.Helper()
	return fmt.Sprint(run(p, expression, chromedp.Evaluate[any](expression, chromedp.EvalAwaitPromise)))
}

// Until waits until an expression is true, and fails with the page's text if
// that takes a minute.
func (p *Page) Until(expression string) {
	p.t.Helper()
	if text := p.Eval(`new Promise((done) => {
		const since = Date.now(), look = () => {
			if (document.readyState === "complete" && (` + expression + `)) done("");
			else if (Date.now() - since > 60000) done("have " + document.body?.innerText);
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

// Type puts text where the focus is.
func (p *Page) Type(text string) {
	p.t.Helper()
	run(p, "type", command(input.InsertText, input.InsertTextParams{Text: text}))
}

// Enter presses the key. chromedp.KeyEvent would send the line break as an event of its own, which a page cannot prevent.
func (p *Page) Enter() {
	p.t.Helper()
	for _, key := range []input.DispatchKeyEventParams{{Type: "keyDown", Text: "\r"}, {Type: "keyUp"}} {
		key.Key, key.Code, key.WindowsVirtualKeyCode = "Enter", "Enter", 13
		run(p, "press Enter", command(input.DispatchKeyEvent, key))
	}
}

// Keys presses one key for each character, so a space presses a button that has the focus. "\t" is Tab, and "\x1b" Escape.
func (p *Page) Keys(keys string) {
	p.t.Helper()
	run(p, "press keys", chromedp.KeyEvent(keys))
}

// Dark makes the page dark or light.
func (p *Page) Dark(dark bool) {
	p.t.Helper()
	scheme := map[bool]string{true: "dark", false: "light"}[dark]
	run(p, "make the page "+scheme, command(emulation.SetEmulatedMedia,
		emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}}))
}

// KeepPicture passes a picture of the page to [Keep]. A picture takes long, so none is taken unless it will be kept.
func (p *Page) KeepPicture(name string) {
	p.t.Helper()
	if os.Getenv(picturesVariable) != "" {
		Keep(p.t, name, run(p, "take a picture", chromedp.CaptureScreenshot()))
	}
}

// In returns the same page for a subtest, which its calls then fail.
func (p *Page) In(t testing.TB) *Page {
	shared := *p
	shared.t = t
	return &shared
}
