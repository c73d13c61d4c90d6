package main

import (
	"fmt"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

const (
	focusedText = `document.activeElement.textContent`
	lookAgain   = `dispatchEvent(new Event("hashchange"))` // without waiting for the page's timer
)

// tabsTo presses Tab until the focus is on what begins with a text.
func (o operator) tabsTo(text string) {
	o.t.Helper()
	o.sees(text)
	for range 70 {
		o.Keys("\t")
		if o.Eval(fmt.Sprintf(`document.activeElement.matches("a, button") && %s.startsWith(%q)`, focusedText, text)) == "true" {
			return
		}
	}
	o.t.Fatalf("Tab does not lead to %q", text)
}

// counts waits until the tab's title says that n conversations wait.
func (o operator) counts(n int) {
	o.t.Helper()
	o.Until(fmt.Sprintf(`(/^\((.+?)\) /.exec(document.title)?.[1] ?? "0") === "%d"`, n))
}

// fillShops writes conversations into several spaces, and returns how many of them wait. The first to wait is Mrs Okafor
// in shop-1, and the next are chat-0, chat-10 and so on in shop-0.
func fillShops(t *testing.T, node string, spaces, each int) (waiting int) {
	open := func(space int, id, user, question string) string {
		sessions := fmt.Sprintf("%s/v1/spaces/shop-%d/sessions", node, space)
		say(t, "POST", sessions, user, fmt.Sprintf(`{"id": %q, "labels": {"user": %q}}`, id, user))
		say(t, "POST", sessions+"/"+id+"/messages", user, fmt.Sprintf(`{"role": "user", "content": %q}`, question))
		return sessions + "/" + id
	}
	first := open(1, "7c9e6679-7425-40de-944b-e07fc1f90ae7", "Mrs Okafor", "My kettle leaks. Can I talk to somebody?")
	say(t, "PATCH", first+"/labels", "agent", `{"waiting.handoff": "yes"}`)
	say(t, "PATCH", first+"/context", "agent", `{"takeovers": {"t": {"by": "agent", "answer": "a", "from": "2026-01-01T10:00:00Z"}}}`)
	say(t, "POST", first+"/messages", "agent", `{"id": "a", "role": "assistant", "content": "A colleague will come."}`)
	for i := range spaces * each {
		chat := open(i/each, fmt.Sprint("chat-", i), fmt.Sprint("customer-", i), "Where is my parcel?")
		if i%10 == 0 {
			say(t, "PATCH", chat+"/labels", "agent", fmt.Sprintf(`{"waiting.%s": "yes"}`, []string{"approval", "failed", "handoff"}[waiting%3]))
			waiting++
		}
	}
	return waiting + 1
}

// TestConsoleWaiting: at a cut-off site and by keyboard alone, a person finds the customer who has waited longest, takes
// over, replies and hands back. The slow suite does that among 2,000 conversations in 20 spaces.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleWaiting(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	spaces, each := 2, 30
	if need.IsFull() {
		spaces, each = 20, 100
	}
	base := freeBase(t)
	defer dev(t, base, t.TempDir(), "--log", "error")()
	url := func(port int) string { return fmt.Sprintf("http://%s:%d", devHost, base+port) }
	e2etest.Converge(t, "default", url(1), url(101))
	say(t, "PUT", url(0)+"/links/edge-1", "", `{"up": false}`)
	waiting := fillShops(t, url(101), spaces, each)

	o := openConsole(t, url(101)+"/console/")
	o.counts(waiting)
	o.tabsTo("Waiting")
	o.Enter()
	o.sees("the longest wait first", "needs a reply", "needs an approval", "got no answer")
	o.is(`document.querySelector(".preview").textContent`, "Mrs Okafor: My kettle leaks. Can I talk to somebody?")
	o.Keys("\t")
	o.is(focusedText, "Chat with Mrs Okafor")
	o.looksRight("list")
	o.Enter()
	o.sees("The agent asked for a person")
	o.looksRight("handoff")
	o.tabsTo("Take over")
	o.Keys(" I will send a new one.") // the first space presses the button
	o.Enter()
	o.sees("console took over", "console (human)", "I will send a new one.")
	o.counts(waiting - 1)
	o.Until(`!document.querySelector("[aria-disabled=true]")`)
	o.looksRight("replied")
	o.Keys("\x1b")
	o.is(focusedText, "Hand back")
	o.Enter()
	o.seesNo("took over")
	o.Enter()
	o.sees("the longest wait first")
	o.seesNo("Okafor")

	keepsFocus(o, url(101)+"/v1/spaces/shop-0/sessions", waiting-1)
	if need.IsFull() {
		o.tabsTo("Show more")
		o.Enter()
		o.Until(`document.activeElement === document.querySelectorAll(".inbox a")[50]`)
	}
	o.Eval(`document.querySelector("#skip").click()`)
	o.is(`location.hash + " " + document.activeElement.id`, "#waiting main")
	o.Eval(`location.hash = "sessions?words=kettle"`)
	o.sees("Chat with Mrs Okafor", "in shop-1")

	o.Eval(`Object.defineProperty(document, "hidden", { value: true }); 0`)
	say(t, "PATCH", url(101)+"/v1/spaces/shop-0/sessions/chat-1/labels", "", `{"waiting.failed": "yes"}`)
	o.counts(waiting - 2)
}

// keepsFocus takes two rows off the list: the one above the focus, and then the one with the focus.
func keepsFocus(o operator, sessions string, waiting int) {
	o.tabsTo("chat-10")
	say(o.t, "PATCH", sessions+"/chat-0/labels", "", `{"waiting.approval": null}`)
	o.seesNo("chat-0")
	o.is(focusedText, "chat-10")
	say(o.t, "DELETE", sessions+"/chat-10", "", "")
	o.Eval(lookAgain)
	o.sees(fmt.Sprint(waiting-2, " conversations"))
	o.is(focusedText, "chat-20")
}

// TestConsoleUnanswered: the customer and staff see a question that got no answer. Staff have it tried again, or reply.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleUnanswered(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	base := freeBase(t)
	defer dev(t, base, t.TempDir(), "--log", "error")()
	url := func(port int) string { return fmt.Sprintf("http://%s:%d", devHost, base+port) }
	hello := url(101) + e2etest.Sessions + "/hello"
	ann := chatter{browsertest.Open(t, url(0)+"/chat/?name=Ann&at=edge-1", 390, 800), t}
	ann.sees("connected to edge-1")
	ann.writes("Good morning.")
	ann.sees("you · at edge-1")
	say(t, "POST", hello+"/messages", "Ann", `{"id": "q", "role": "user", "content": "Where is my refund?"}`)
	say(t, "PATCH", hello+"/labels", "agent", `{"waiting.failed": "yes"}`)
	fail := func() {
		say(t, "PATCH", hello+"/context", "agent", `{"causeway_unanswered": {"q": {"reason": "failed", "retry": null}}}`)
		ann.sees("This question could not be answered. It is waiting for a person.")
	}
	fail()
	ann.judged("the chat")
	ann.KeepPicture("-chat")

	o := openConsole(t, url(101)+"/console/#session/default/hello")
	presses := func(text string) {
		o.Until(`!document.querySelector("[aria-disabled=true]")`)
		o.presses(text)
	}
	o.sees("1 question got no answer.", "Not answered. The agent failed.")
	presses("Try again")
	o.sees("Waiting for an agent to try again.")
	ann.sees("We are trying again.")
	fail()
	presses("Take over")
	o.Until(`!document.querySelector("[aria-disabled=true]")`)
	o.looksRight("failed")
	presses("Hand back and try again")
	ann.sees("We are trying again.")
	o.seesNo("took over")
	o.counts(1)

	// The reply is written while the takeover has no answer, and still takes the conversation off the list.
	o.Eval(`{ const real = fetch, held = new Promise((done) => window.release = done); window.fetch = async (url, how) =>
		(String(how.body).includes('"waiting.handoff":"yes"') && await held, real(url, how)); 0 }`)
	presses("Take over")
	o.writes("It is on its way.")
	o.Eval(`release(), 0`)
	ann.seesNo("could not be answered")
	o.Until(`!document.querySelector("[aria-disabled=true]")`)
	o.seesNo("needs a reply")
	o.counts(0)
}
