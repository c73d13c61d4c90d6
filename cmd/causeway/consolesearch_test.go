package main

import (
	"fmt"
	"testing"
)

func (o operator) finds(words string) {
	o.t.Helper()
	o.Until(`document.querySelector("[name=words]")`)
	o.seesNo("Searching …")
	o.Eval(`{ const box = document.querySelector("[name=words]"); box.value = ""; box.focus() }`)
	o.Type(words)
	o.Enter()
}

// searchedNode has an empty conversation, then a long one, and then 100 newer ones.
func searchedNode(t *testing.T) (url string) {
	_, url = fakeNode(t)
	post := func(path, body string) { say(t, "POST", url+"/v1/spaces/default/sessions"+path, "Ann", body) }
	post("", `{"id": "long-ago", "labels": {"user": "dora"}}`)
	post("", `{"id": "ann-7"}`)
	post("/ann-7/messages", `{"role": "user", "content": "Good morning."}`)
	post("/ann-7/messages", `{"id": "leak", "role": "user", "content": "<aside id=foreign>🙂👍🏽</aside> My Café kettle leaks."}`)
	for i := range 80 {
		post("/ann-7/messages", `{"role": "user", "content": "And the kettle?"}`)
		if i == 30 {
			post("/ann-7/messages", `{"role": "assistant", "tool_calls": [{"id": "c", "name": "order", "arguments": {}}]}`)
			post("/ann-7/messages", `{"role": "tool", "tool_call_id": "c", "content": "number 47110930"}`)
		}
	}
	for i := range 100 {
		post("", fmt.Sprintf(`{"id": "new-%d", "labels": {"user": "Zoë%[1]d"}}`, i))
	}
	return url
}

// TestConsoleSearch: a match is marked and opened, gaps are named, and only a person starts a search.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleSearch(t *testing.T) {
	t.Parallel()
	url := searchedNode(t)
	o := openConsole(t, url+"/console/#sessions")
	o.Eval(`{ const real = fetch; window.urls = []; window.searches = 0; window.fetch = async (url, how) =>
		(urls.push(url), url.endsWith("/search") && ++searches && window.answer?.() || real(url, how)); 0 }`)
	const later = `{ const now = Date.now; Date.now = () => now() + 31000; searches = 0; dispatchEvent(new Event("hashchange")) }`
	want := func(expression, value string) {
		t.Helper()
		if got := o.Eval(expression); got != value {
			t.Errorf("%s is %q, want %q", expression, got, value)
		}
	}
	o.finds("cafe kettle")
	o.sees("user: <aside id=foreign>🙂👍🏽</aside> My Café kettle leaks.")
	want(`[...document.querySelectorAll("mark")].map((m) => m.textContent).join()`, "Café,kettle")
	want(foreignElements, "")
	o.looksRight("marked")
	o.Eval(`document.querySelector(".inbox a").click()`)
	o.sees("Good morning.", "To the newest messages")
	o.Eval(`history.back()`)
	o.Until(`document.querySelector("mark")`)
	o.seesNo("Searching …")
	say(t, "DELETE", url+"/v1/spaces/default/sessions/ann-7/messages/leak", "Ann", "")
	o.Eval(later)
	o.seesNo("leaks")
	want(`searches`, "0")

	o.finds("4711093")
	o.sees("tool: number 47110930")
	o.Eval(`document.querySelector(".inbox a").click()`)
	o.Until(`document.elementFromPoint(innerWidth / 2, innerHeight / 2)?.closest(".found")?.innerText.includes("47110930")`)
	o.Eval(`history.back()`)
	o.finds("zoe42")
	o.sees("new-42")
	o.seesNo("Searching …")
	want(`urls.filter((url) => /cafe|4711093|zoe/.test(url)).join()`, "")
	o.finds("long-ago")
	o.sees("user dora")
	o.finds("dor")
	o.sees("There are none.")
	o.Eval(`document.querySelector("a[href$='names=all']").click()`)
	o.sees("user dora")
	o.Eval(`location.hash = "sessions?words=kettle&state=ended"`)
	o.sees("There are none.")

	o.Eval(`window.answer = () => Response.json({ code: "overloaded", title: "busy" }, { status: 503 }); 0`)
	o.finds("toaster")
	o.sees("The search failed")
	o.Eval(later)
	want(`new Promise((done) => setTimeout(() => done(searches), 300))`, "0")
	o.Eval(`window.answer = () => Response.json({ spaces: [], omitted: ["history_away"] }); 0`)
	o.presses("Find")
	o.sees("may be incomplete. Old messages are at the core.", "Nothing so far.")
}

// lists waits until the rows are these conversations, each as space/name, in any order.
func (o operator) lists(sorted string) {
	o.t.Helper()
	o.Until(fmt.Sprintf(`!document.body.innerText.includes("Searching …") &&
		[...document.querySelectorAll(".inbox a")].map((a) => a.hash.replace(/^#session.|\?.*/g, "")).sort().join(" ") === %q`, sorted))
}

// TestConsoleSearchesAllSpaces: prompts are left out unless asked for, looser matches are offered, and a space that
// fails does not hide the others.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleSearchesAllSpaces(t *testing.T) {
	t.Parallel()
	_, url := fakeNode(t)
	for space, message := range map[string]string{
		"north": `{"role": "user", "content": "Has my kettle an insurance?"}`,
		"south": `{"role": "caller", "content": "My kettle leaks."}`,
	} {
		sessions := url + "/v1/spaces/" + space + "/sessions"
		say(t, "POST", sessions, "Ann", fmt.Sprintf(`{"id": "chat", "labels": {"user": "O’Brien %s", "app": "till"}}`, space))
		say(t, "POST", sessions+"/chat/messages", "Ann", `{"role": "system", "content": "Offer an insurance."}`)
		say(t, "POST", sessions+"/chat/messages", "Ann", message)
	}
	const both = "north/chat south/chat"
	o := openConsole(t, url+"/console/#sessions?space=south")
	o.lists("south/chat")
	o.finds("kettle?")
	o.lists(both)
	o.is(`document.querySelector("[name=space]").selectedOptions[0].text`, "all spaces")
	o.finds("O'Brien, south")
	o.lists("south/chat")
	o.finds("app=till")
	o.lists(both)
	o.finds("insurance")
	o.lists("north/chat")
	o.Eval(`document.querySelector("[name=prompts]").click()`)
	o.lists(both)
	o.Eval(`document.querySelector("[name=space]").focus()`)
	o.Keys("s")
	o.lists("south/chat")
	o.Eval(`location.hash = "sessions?words=insurance&names=all"`)
	o.lists("north/chat")

	o.finds("leaking kettles")
	o.sees("There are none.")
	o.tabsTo("Show looser matches")
	o.Enter()
	o.lists(both)
	o.is(`document.querySelector(".snippet").textContent`, "caller: My kettle leaks.")
	o.looksRight("looser")

	o.Eval(`{ const real = fetch; window.fetch = async (url, how) =>
		url.endsWith("/north/search") ? Response.json({ code: "overloaded", title: "busy" }, { status: 503 }) : real(url, how); 0 }`)
	o.finds("kettle")
	o.lists("south/chat")
	o.sees("The space north was not searched")
}
