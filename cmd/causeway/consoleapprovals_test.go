package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/session/approvals"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// proposedRefund has numbers that JavaScript would change.
const proposedRefund = `{"account":9007199254740993,"rate":0.10000000000000000001,"euros":200.50,"note":"<img src=x>"}`

// approver is a person at the console of an edge, where agents ask for approvals.
type approver struct {
	operator
	control, core, edge string
	tokens              map[string]string // by subject
}

// TestConsoleApprovals: staff decide approvals on the waiting list and in a conversation, and pin messages.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleApprovals(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	base, data := freeBase(t), t.TempDir()
	defer dev(t, base, data, "--secure", "--log", "error")()
	url := func(port int) string { return fmt.Sprintf("http://%s:%d", devHost, base+port) }
	own, err := credentials.Load(filepath.Join(data, "core-1"))
	if err != nil {
		t.Fatal(err)
	}
	own.Key = own.Issuer.Key // all nodes take its tokens
	a := approver{control: url(0), core: url(1), edge: url(101), tokens: map[string]string{}}
	for _, one := range []struct {
		subject, scope string
		say            []string
	}{
		{"agent", "admin", nil}, {"rita", "read:default", nil}, {"customer", "write:default", []string{"user"}},
		{"sue", "write:default", []string{"assistant"}}, {"bob", "write:default", []string{"assistant", "system"}},
	} {
		a.tokens[one.subject] = tokenOf(t, own, one.scope, func(c *token.Claims) { c.Subject, c.Say = one.subject, one.say })
	}
	e2etest.Await(t, "the edge knows the core's key", func() bool {
		status, _ := e2etest.Do(t, "GET", a.edge+"/v1/waiting", nil, nil, "Authorization", "Bearer "+a.tokens["sue"])
		return status == 200
	})
	page := browsertest.Open(t, a.edge+"/console/", 1280, 800)
	for _, c := range []struct {
		name string
		run  func(approver)
	}{
		{"an approval asks first and is one request", approver.approvesOnce},
		{"changed arguments are checked and keep their numbers", approver.changesArguments},
		{"a draft and an unsent decision stay with their author", approver.keepsDraftForAuthor},
		{"the page says who decided first", approver.learnsOfColleague},
		{"the conversation shows the decisions of two sites", approver.decidesInConversation},
		{"token and state limit what is offered", approver.isOfferedWhatIsAllowed},
		{"a message is pinned and unpinned", approver.pinsMessage},
		{"a message is remembered for its person, and forgotten", approver.remembersMessage},
	} {
		passed := t.Run(c.name, func(t *testing.T) {
			a.operator = operator{chatter{page, t}}
			c.run(a)
		})
		if !passed {
			return // the next one needs an empty waiting list
		}
	}
}

// call makes a request below the sessions of a node, with the token of a subject.
func (a approver) call(subject, method, node, path, body string, into any) {
	a.t.Helper()
	var sent any
	if body != "" {
		sent = json.RawMessage(body)
	}
	status, code := e2etest.Do(a.t, method, node+e2etest.Sessions+path, sent, into, "Authorization", "Bearer "+a.tokens[subject])
	if status >= 300 {
		a.t.Fatalf("%s %s: %d %s", method, path, status, code)
	}
}

// ask opens a conversation in which the call c of the message m waits for an approval.
func (a approver) ask(id string) {
	a.t.Helper()
	a.call("agent", "POST", a.edge, "", fmt.Sprintf(`{"id": %q}`, id), nil)
	a.call("agent", "POST", a.edge, "/"+id+"/messages", `{"messages": [{"id": "q", "role": "user", "content": "My kettle leaks."},
		{"id": "m", "role": "assistant", "content": "I will ask.", "tool_calls": [{"id": "c", "name": "refund", "arguments": `+proposedRefund+`}]}]}`, nil)
	a.call("agent", "PUT", a.edge, "/"+id+"/tools/c/approval", `{"tool": "refund", "question": "Pay it back?", "arguments": `+proposedRefund+`}`, nil)
}

// finish closes the approval of a conversation as its agent does.
func (a approver) finish(id, state string) {
	a.t.Helper()
	a.call("agent", "POST", a.edge, "/"+id+"/tools/c/outcome", fmt.Sprintf(`{"state": %q}`, state), nil)
}

// hasDecisions fails the test unless the edge has these decisions, each as verdict, author, arguments and reason.
func (a approver) hasDecisions(id string, want ...string) {
	a.t.Helper()
	var record struct{ Approvals []approvals.Approval }
	a.call("agent", "GET", a.edge, "/"+id+"/approvals", "", &record)
	var got []string
	for _, d := range record.Approvals[0].Decisions {
		got = append(got, fmt.Sprintf("%s %s %s%s", d.Verdict, d.By, d.Arguments, d.Reason))
	}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		a.t.Errorf("the decisions of %s are %q, want %q", id, got, want)
	}
}

// opens loads a page anew, with the token of a subject.
func (a approver) opens(subject, address string) {
	a.t.Helper()
	a.Go(a.edge + "/console/?" + subject + "#token=" + a.tokens[subject])
	a.Until(fmt.Sprintf(`!location.hash.includes("token") && sessionStorage.identity?.includes('"subject":"%s"')`, subject))
	a.Eval(fmt.Sprintf(`location.hash = %q`, address))
}

// fills replaces the text of a field in an approval.
func (a approver) fills(name, text string) {
	a.t.Helper()
	field := fmt.Sprintf(`document.querySelector(".approval [name=%s]")`, name)
	a.Until(field)
	a.Eval(field + ".focus(), " + field + ".select(), 0")
	a.Type(text)
}

// holds waits until a field in an approval has a text.
func (a approver) holds(name, text string) {
	a.t.Helper()
	a.Until(fmt.Sprintf(`document.querySelector(".approval [name=%s]")?.value === %q`, name, text))
}

// agrees answers the open question with a double click.
func (a approver) agrees() {
	a.t.Helper()
	a.Until(`document.querySelector("#confirm[open]")`)
	a.Eval(`{ const yes = document.querySelector("#confirm .danger"); yes.click(); yes.click(); 0 }`)
}

// offers waits until the buttons that a selector finds have these texts.
func (a approver) offers(selector, texts string) {
	a.t.Helper()
	a.Until(fmt.Sprintf(`[...document.querySelectorAll(%q)].map((b) => b.textContent).join() === %q`, selector, texts))
}

func (a approver) approvesOnce() {
	a.ask("once")
	a.opens("sue", "waiting")
	a.sees("refund", "Pay it back?", `"account": 9007199254740993`, "0.10000000000000000001", "200.50", "<img src=x>")
	a.is(`document.images.length`, "0")
	a.Eval(`{ const real = fetch; window.writes = []; window.fetch = (url, how) =>
		((how?.method ?? "GET") !== "GET" && writes.push(url.split("/once/")[1] + " " + how.body), real(url, how)); 0 }`)
	a.presses("Approve …")
	a.sees(`Approve refund in “once” with {"account":9007199254740993,`, "This cannot be undone.")
	a.is(`writes.length`, "0")
	a.agrees()
	a.sees("Approved by sue", "The agent has not acted on the decision yet.", "waits for the agent")
	a.offers(".approval button", "")
	a.is(`writes.join()`, `tools/c/decision {"verdict":"approve","message":"m"}`)
	a.hasDecisions("once", "approve sue ")
	a.finish("once", "ran")
}

func (a approver) changesArguments() {
	a.ask("change")
	a.opens("sue", "waiting")
	a.presses("Change")
	shown := a.Eval(`document.activeElement.value`)
	for _, c := range []struct{ text, fault string }{
		{"null", "cannot be null"},
		{"[20]", "must be an object"},
		{"{\n\"euros\": 20,\n}", "This is not valid JSON: Expected double-quoted property name"},
	} {
		a.fills("edited", c.text)
		a.sees(c.fault)
		a.offers(".approval button", "Undo changes,Refuse …")
	}
	a.looksRight("invalid")
	a.fills("edited", strings.Replace(shown, "200.50", "20", 1))
	a.fills("reason", "Only the lid.")
	a.presses("Approve changed …")
	a.agrees()
	a.sees("Approved with changes by sue", "Reason: Only the lid.", `"euros": 20,`)
	a.hasDecisions("change", `change sue {"account":9007199254740993,"rate":0.10000000000000000001,"euros":20,"note":"<img src=x>"}"Only the lid."`)
	a.finish("change", "ran")
}

func (a approver) keepsDraftForAuthor() {
	a.ask("draft")
	a.opens("sue", "waiting")
	a.presses("Change")
	a.fills("edited", `{"euros": `)
	a.fills("reason", "Too much")
	a.call("agent", "PATCH", a.edge, "/draft/labels", `{"title": "Kettle"}`, nil)
	a.Eval(lookAgain)
	a.sees("Kettle")
	a.Type(".")
	a.Eval(`location.hash = "session/default/draft"`)
	a.sees("I will ask.")
	a.holds("reason", "Too much.")
	a.opens("bob", "waiting")
	a.holds("reason", "")
	a.offers(".approval button", "Approve …,Change,Refuse …")
	a.opens("sue", "waiting")
	a.holds("reason", "Too much.")
	a.holds("edited", `{"euros": `)

	a.Eval(`window.fetch = () => Promise.reject(new TypeError("Failed to fetch")), 0`)
	a.presses("Refuse …")
	a.agrees()
	a.sees("Your decision has not reached the node yet.")
	a.offers(".approval button", "")
	a.Go(a.edge + "/healthz")
	a.Eval(`sessionStorage.clear(), 0`) // as when the tab is closed
	a.opens("bob", "waiting")
	a.holds("reason", "")
	a.hasDecisions("draft")
	a.opens("sue", "session/default/draft")
	a.sees("Refused by sue", "Reason: Too much.")
	a.hasDecisions("draft", `refuse sue "Too much."`)
	a.Until(`!JSON.stringify(localStorage).includes("Too much")`)
	a.finish("draft", "refused")
}

// learnsOfColleague has Bob decide while Sue's question is open: with another verdict, with hers, and with hers already run.
func (a approver) learnsOfColleague() {
	for _, c := range []struct{ id, verdict, outcome string }{{"other", "refuse", ""}, {"same", "approve", ""}, {"gone", "approve", "ran"}} {
		a.ask(c.id)
		a.opens("sue", "waiting")
		a.fills("reason", "Fine by me.")
		a.presses("Approve …")
		a.call("bob", "POST", a.edge, "/"+c.id+"/tools/c/decision", fmt.Sprintf(`{"verdict": %q}`, c.verdict), nil)
		if c.outcome != "" {
			a.finish(c.id, c.outcome)
		}
		a.agrees()
		a.sees("bob decided first, at edge-1. Your decision was not stored.", "Your reason: Fine by me.")
		a.hasDecisions(c.id, c.verdict+" bob ")
		if c.verdict == "refuse" {
			a.sees("“Approve refund” in other was refused: ")
			a.KeepPicture("-second")
			a.Eval(`document.querySelector(".outbox button").click()`)
		}
		a.Eval(`document.querySelector(".approval button").click()`)
		a.seesNo("decided first")
		a.finish(c.id, "dropped")
	}
}

func (a approver) decidesInConversation() {
	a.ask("sites")
	e2etest.Await(a.t, "the core has the approval", func() bool {
		var record struct{ Approvals []approvals.Approval }
		e2etest.Do(a.t, "GET", a.core+e2etest.Sessions+"/sites/approvals", nil, &record, "Authorization", "Bearer "+a.tokens["bob"])
		return len(record.Approvals) == 1
	})
	say(a.t, "PUT", a.control+"/links/edge-1", "", `{"up": false}`)
	a.call("bob", "POST", a.core, "/sites/tools/c/decision", `{"verdict": "refuse", "reason": "No receipt."}`, nil)
	a.opens("sue", "session/default/sites")
	a.sees("waits for a decision", `"account": 9007199254740993`)
	a.presses("Approve …")
	a.agrees()
	a.sees("Approved by sue · at edge-1")
	say(a.t, "POST", a.control+"/heal", "", "")
	a.sees("Sites that were apart have both decided.", "Refused by bob · at core-1", "Reason: No receipt.")
	a.is(`[...document.querySelectorAll(".approval p:has(time)")].filter((p) => p.innerText.includes("does not count"))
		.map((p) => p.firstChild.innerText).join()`, "Approved by sue")
	a.finish("sites", "refused")
	a.Until(`document.querySelector("article .approval")?.innerText.includes("It was not run")`)
	a.looksRight("record")
	a.call("agent", "DELETE", a.edge, "/sites/messages/m", "", nil)
	a.sees("The details were removed.", "Refused by bob")
	a.seesNo("No receipt.")
}

func (a approver) isOfferedWhatIsAllowed() {
	a.ask("rights")
	for _, c := range []struct{ subject, address string }{{"rita", "waiting"}, {"customer", "session/default/rights"}} {
		a.opens(c.subject, c.address)
		a.sees("9007199254740993", "Your token does not allow decisions here.")
		a.offers(".approval button, .approval input", "")
	}
	a.opens("sue", "session/default/rights")
	a.offers(".approval button", "Approve …,Change,Refuse …")
	a.is(`[...document.querySelectorAll("button")].some((b) => b.textContent === "Pin")`, "false")
	a.opens("bob", "session/default/rights")
	a.offers("article button[type=button]", "Pin") // the other message has a call
	a.call("agent", "POST", a.edge, "/rights/transitions", `{"to": "ended"}`, nil)
	a.sees("Nobody decided before the conversation ended.")
	a.offers(".approval button, article button[type=button]", "")
}

func (a approver) pinsMessage() {
	isPinned := func(want bool) {
		a.t.Helper()
		var message struct{ Metadata struct{ Pinned bool } }
		a.call("agent", "GET", a.edge, "/pins/messages/nuts", "", &message)
		if message.Metadata.Pinned != want {
			a.t.Errorf("pinned = %t, want %t", message.Metadata.Pinned, want)
		}
		a.Until(`!document.querySelector("[aria-disabled=true]")`)
	}
	a.call("agent", "POST", a.edge, "", `{"id": "pins"}`, nil)
	a.call("agent", "POST", a.edge, "/pins/messages", `{"id": "nuts", "role": "user", "content": "I am allergic to nuts."}`, nil)
	a.opens("bob", "session/default/pins")
	a.presses("Pin")
	a.sees("pinned · Unpin")
	isPinned(true)

	// A pin can be found when its message is on an earlier page.
	later := strings.Repeat(`{"role": "user", "content": "More."},`, 70)
	a.call("agent", "POST", a.edge, "/pins/messages", `{"messages": [`+later+`{"role": "user", "content": "`+strings.Repeat("Long. ", 700)+`"}]}`, nil)
	a.sees("Long.")
	a.seesNo("allergic")
	a.presses("Show pinned messages")
	a.sees("user: I am allergic to nuts.")
	a.Eval(`scrollTo(0, 0), 0`)
	a.KeepPicture("-earlier")
	a.presses("Unpin")
	a.sees("No message is pinned.")
	isPinned(false)
	a.Eval(`[...document.querySelectorAll("article button[type=button]")].at(-1).click()`)
	a.sees("“Pin a message” in pins was refused", "pinned content")
}

func (a approver) remembersMessage() {
	for _, id := range []string{"monday", "tuesday"} {
		a.call("agent", "POST", a.edge, "", `{"id": "`+id+`", "labels": {"user": "ann"}}`, nil)
	}
	a.call("agent", "POST", a.edge, "/monday/messages", `{"role": "user", "content": "I am allergic to <b>wasps</b>."}`, nil)
	a.opens("rita", "session/default/monday")
	a.sees("allergic")
	a.offers("article button[type=button]", "")
	a.opens("sue", "session/default/monday")
	a.presses("Remember")
	a.sees("Remembered of ann", "· remembered")
	a.KeepPicture("-remembered")
	a.opens("sue", "session/default/tuesday")
	a.sees("I am allergic to <b>wasps</b>.")
	a.presses("Forget")
	a.Until(`!document.querySelector(".memories")`)

	// Only a core node knows which sites have a conversation.
	a.edge = a.core
	a.opens("sue", "session/default/monday")
	a.sees("Stored at edge-1, edge-2")
}
