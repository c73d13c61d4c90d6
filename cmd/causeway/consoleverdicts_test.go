package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/protocol"
)

var oldPrompt, newPrompt = service.VersionID([]byte(`"old"`)), service.VersionID([]byte(`"new"`))

// promptAt is what a shop of the chain says of the rollout "prompt". Each hundredth shop keeps the new version, whatever the core decides.
func promptAt(shop int) protocol.RolloutUse {
	use := protocol.RolloutUse{Space: "default", Session: "rollout:prompt", Version: oldPrompt, Good: true}
	if shop%100 == 0 {
		use.Version = newPrompt
	}
	if shop == 777 {
		use.Refused, use.Why = newPrompt, "<b>too long</b>"
	}
	return use
}

// in gives the same page to a subtest.
func (o operator) in(t *testing.T) operator { return operator{chatter{o.Page.In(t), t}} }

// followsLink clicks the link whose text contains the given one.
func (o operator) followsLink(text string) {
	o.t.Helper()
	o.Until(fmt.Sprintf(`[...document.querySelectorAll("main a[href]")].some((a) => a.textContent.includes(%q) && (a.click(), true))`, text))
}

var timeInLine = regexp.MustCompile(` \(since [^)]*\)`)

// wordsOfLines returns the lines of a text with single spaces, and without times, which the browser writes in its own way.
func wordsOfLines(text string) (lines []string) {
	for line := range strings.Lines(timeInLine.ReplaceAllString(text, "")) {
		lines = append(lines, strings.Join(strings.Fields(line), " "))
	}
	return lines
}

// showsLines waits until the elements that the selector finds have exactly the lines that want gives at that time.
func (o operator) showsLines(selector string, want func() []string) {
	o.t.Helper()
	last := ""
	e2etest.Await(o.t, selector+" says what the command says", func() bool {
		o.Eval(`dispatchEvent(new Event("hashchange"))`) // the page looks again
		lines := want()
		got := wordsOfLines(o.Eval(fmt.Sprintf(`[...document.querySelectorAll(%q)].map((e) => e.textContent).join("\n")`, selector)))
		if both := fmt.Sprintf("the page has %q, want %q", got, lines); both != last {
			o.t.Log(both)
			last = both
		}
		return len(lines) > 0 && slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(lines)))
	})
}

// linesOf runs a command, and returns the first group of the pattern from each line that matches.
func linesOf(t *testing.T, pattern string, args ...string) func() []string {
	return func() (found []string) {
		for _, line := range wordsOfLines(ok(t, args...)) {
			if match := regexp.MustCompile(pattern).FindStringSubmatch(line); match != nil {
				found = append(found, match[1])
			}
		}
		return found
	}
}

func (c *fedChain) showsSilentShopBehind(o operator) {
	c.mute.Store(true)
	o.Eval(`location.hash = "edge/` + slowShop + `"`)
	o.sees("Not examined", "Condition: behind", "Behind for 3 h")
	if _, out, _ := cli(o.t, "", "status", "--node", c.url, "--edge", slowShop); !strings.Contains(out, "behind since") {
		o.t.Errorf("the command does not show the shop as behind:\n%s", out)
	}
	c.mute.Store(false)
	o.presses("Ask again")
	o.sees("the line is thin")
}

func (c *fedChain) showsRollouts(o operator) {
	t, status := o.t, []string{"rollout", "status", "prompt", "--node", c.url}
	start := func(content string, shares ...int) {
		var steps []map[string]any
		for _, share := range shares {
			steps = append(steps, map[string]any{"share": share, "hold": "1h"})
		}
		plan := map[string]any{"content": content, "bad": 50, "heard": 100, "steps": steps}
		e2etest.Call(t, "PUT", c.url+"/v1/spaces/default/rollouts/prompt", plan, 200, nil)
		e2etest.Await(t, "the version runs", func() bool { return strings.Contains(ok(t, status...), fmt.Sprintf("running at %d %%", shares[0])) })
	}
	agrees := func() {
		t.Helper()
		o.Eval(`location.hash = "rollouts"`)
		o.showsLines(".version", linesOf(t, `^prompt (.*)`, status...))
		o.showsLines(".group", linesOf(t, `^(\S+ in use at .*)`, status...))
		o.sees(linesOf(t, `^(in trouble.*)`, status...)()[0])
	}
	start("old", 100)
	start("new", 50, 100)
	agrees()
	o.looksRight("rollouts")
	var counts struct {
		Versions []struct{ Count map[string]int }
	}
	e2etest.Call(t, "GET", c.url+"/v1/spaces/default/rollouts/prompt", nil, 200, &counts)
	for field, word := range map[string]string{"edges": "counted", "good": "good", "refused": "refused"} {
		o.Eval(`location.hash = "rollouts"`)
		o.Until(fmt.Sprintf(`(document.querySelector("a[href$='share=%s']")?.click(), location.hash.includes("share"))`, word))
		o.Until(fmt.Sprintf(`document.querySelector("h2")?.textContent.replaceAll(",", "") === "%d of 2000 edges"`, counts.Versions[0].Count[field]))
	}

	ok(t, "rollout", "back", "prompt", "customers complain", "--node", c.url)
	agrees()
	o.followsLink("in use at 20:")
	o.showsLines(".list li", linesOf(t, `^(shop-.*)`, append(status, "--using", newPrompt)...))
	if marked := o.Eval(`document.querySelectorAll(".list .warn").length`); marked != "20" {
		t.Errorf("%s of the 20 shops that keep the withdrawn version are marked", marked)
	}
	o.followsLink("shop-0300")
	o.sees("1 of 2,000 edges", "High Street 300")

	o.Eval(`location.hash = "rollouts"`)
	o.followsLink("not in use at")
	o.sees("20 of 2,000 edges")
	o.Eval(`location.hash = "rollouts"`)
	o.followsLink("in trouble")
	o.followsLink("1 × refused")
	o.sees("1 of 2,000 edges", "shop-0777", "<b>too long</b>")
	o.Eval(`location.hash = "rollout/default/prompt"`)
	o.sees("from none to all edges", "1 to 50 of 2,000")
	o.looksRight("rollout")
	o.followsLink("20 × " + newPrompt)
	o.sees("1 to 20 of 20")
	o.followsLink("✕")
	o.followsLink("Next")
	o.sees("51 to 100 of 2,000")
}

// TestConsoleOffersWhatTokensMayDo: Sites and Rollouts, with the tokens of the manual, in two regions.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleOffersWhatTokensMayDo(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	data, at := t.TempDir(), devPorts(freeBase(t))
	defer dev(t, int(at), data, "--regions", "2", "--secure", "--log", "error")()
	e2etest.AwaitReady(t, at.url(1))
	atCore := func(args ...string) []string { return append(args, "--data", filepath.Join(data, "eu-1")) }
	tokenFor := func(scope string, flags ...string) string {
		return strings.TrimSpace(ok(t, atCore(append([]string{"token", "create", "ann", "--scope", scope}, flags...)...)...))
	}
	for _, space := range []string{"default", "outlet"} {
		for _, name := range []string{"prices", "prompt"} {
			ok(t, atCore("rollout", "start", name, write(t, "Be brief."), "--space", space, "--steps", "10:1h,100:1h")...)
		}
	}
	admin := tokenFor("admin")
	page := openConsole(t, at.url(1)+"/console/")
	opens := func(o operator, token, address string) {
		o.Eval(fmt.Sprintf(`location.hash = "token=%s"`, token))
		o.Until(`!location.hash.includes("token")`)
		o.Eval(fmt.Sprintf(`location.hash = %q`, address))
	}
	wantAll := func(o operator, selector, want string) {
		o.t.Helper()
		o.Until(fmt.Sprintf(`[...document.querySelectorAll(%q)].map((e) => e.textContent).join() === %q`, selector, want))
	}

	t.Run("Sites agrees with the command, and links only shops that can be examined", func(t *testing.T) {
		o := page.in(t)
		for token, links := range map[string]string{tokenFor("status"): "", admin: "edge-1"} {
			opens(o, token, "")
			o.showsLines("tbody th:has(small)", func() []string { return []string{"edge-1 eu", "edge-2 us in region us"} })
			wantAll(o, "tbody th a[href]", links)
		}
		opens(o, admin, "")
		o.showsLines("h1", func() []string { return []string{"Edges: " + linesOf(t, `^edges (.*)`, atCore("status")...)()[0]} })
		o.followsLink("1 × us")
		o.sees("1 of 2 edges", "edge-2")
		wantAll(o, "tbody a[href^='#edge/']", "")
	})

	t.Run("only a token that may steer has buttons", func(t *testing.T) {
		o := page.in(t)
		for _, c := range []struct{ token, rollouts, buttons string }{
			{tokenFor("read:*"), "prices,prompt,prices,prompt", ""},
			{tokenFor("write:outlet", "--say", "assistant"), "prices,prompt", ""},
			{tokenFor("read:outlet,write:outlet/*"), "prices,prompt", ""},
			{tokenFor("write:outlet/rollout:prompt"), "prompt", "Pause,Take back"},
			{tokenFor("read:*,write:outlet"), "prices,prompt,prices,prompt", "Pause,Take back,Pause,Take back"},
		} {
			opens(o, c.token, "rollouts")
			o.Until(`document.querySelector(".rollout")`)
			wantAll(o, ".rollout h2 a", c.rollouts)
			wantAll(o, "main button", c.buttons)
		}
	})

	t.Run("the list of all rollouts has pages", func(t *testing.T) {
		got := page.in(t).Eval(fmt.Sprintf(`(async () => {
			const pages = [];
			for (let after = ""; after !== undefined; ) {
				const page = await (await fetch("/v1/rollouts?limit=1&after=" + after, { headers: { Authorization: "Bearer %s" } })).json();
				pages.push(page.rollouts.map(({ space, name }) => space + "/" + name));
				after = page.next;
			}
			return pages.join(" ");
		})()`, admin))
		if want := "default/prices default/prompt outlet/prices outlet/prompt"; got != want {
			t.Errorf("the pages have %q, want %q", got, want)
		}
	})

	t.Run("taking back asks first, and two clicks send one request", func(t *testing.T) {
		o := page.in(t)
		status := atCore("rollout", "status", "prompt", "--space", "outlet")
		opens(o, tokenFor("write:outlet/rollout:prompt"), "rollout/outlet/prompt")
		o.Eval(`{ const real = fetch; window.steered = [];
			window.fetch = (url, how) => (how?.method === "PATCH" && steered.push(...Object.keys(JSON.parse(how.body))), real(url, how)); 0 }`)
		clicksTwice := func(selector, text string) {
			o.Until(fmt.Sprintf(`[...document.querySelectorAll(%q)].some((b) => b.textContent === %q && b.ariaDisabled !== "true" && (b.click(), b.click(), true))`, selector, text))
		}
		clicksTwice("main button", "Pause")
		o.sees("Go on")
		o.presses("Take back")
		clicksTwice("#confirm[open] button", "Cancel")

		o.presses("Take back")
		ok(t, atCore("rollout", "start", "prompt", write(t, "Be kind."), "--space", "outlet", "--steps", "10:1h,100:1h")...)
		clicksTwice("#confirm[open] button", "Take back")
		o.sees("is not the newest version any more", "Pause")

		o.Until(`document.querySelector("main .danger").ariaDisabled !== "true"`)
		o.presses("Take back")
		clicksTwice("#confirm[open] button", "Take back")
		o.sees("back: an operator said so")
		o.showsLines(".version", linesOf(t, `^prompt (.*)`, status...))
		wantAll(o, "main button, #failures p", "")
		if got := o.Eval(`steered.join()`); got != "paused,back" {
			t.Errorf("the page has sent %q, want one pause and one back", got)
		}
	})
}
