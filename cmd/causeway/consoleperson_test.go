package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// personStory is a core node, a shop that is cut off, and a browser. Its steps build on each other.
type personStory struct {
	operator
	cluster    *e2etest.Cluster
	core, shop *regionNode
	keys       map[*regionNode]*credentials.Set
}

func TestConsolePerson(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	c := e2etest.NewFounded(t, 1)
	s := &personStory{cluster: c, core: &regionNode{t: t, url: c.CoreURL}, shop: &regionNode{t: t, url: c.Sites[0].URL},
		keys: map[*regionNode]*credentials.Set{}}
	for node, dir := range map[*regionNode]string{s.core: c.CoreConfig.Data, s.shop: c.Sites[0].Dir} {
		own, err := credentials.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		s.keys[node] = own
	}
	e2etest.AwaitReady(t, s.core.url)
	for _, one := range [][3]string{{"default", "eve-1", "eve"}, {"default", "eve-2", "eve"}, {"returns", "eve-3", "eve"},
		{"default", "kim-1", "kim"}, {"default", "ann-1", "ann"}, {"returns", "ann-2", "ann"}, {"default", "bob-1", "bob"}} {
		s.shop.labelled(one[0], one[1], one[2])
	}
	c.Converge("default", c.URLs()...)
	c.Converge("returns", c.URLs()...)
	c.Sites[0].Cut(false)
	s.core.shows("/v1/sessions?label=user=eve", `"away"`)
	s.shop.shows("/v1/sessions?label=user=eve", `"away"`)
	s.shop.labelled("default", "eve-4", "eve")
	page := openConsole(t, s.core.url+"/console/#people").Page
	for _, step := range []struct {
		name string
		run  func()
	}{
		{"a label and a search lead to the page", s.leadToPage},
		{"a reader exports what the token shows", s.export},
		{"a conversation that arrives after the count stops the erasure", s.arriveAfterCount},
		{"the report waits for a shop that is cut off", s.eraseEverywhere},
		{"a token for one space erases only there", s.eraseOneSpace},
		{"a shop says that the request has not left it", s.eraseAtShop},
		{"the list leads to the report until it is finished", s.finish},
	} {
		passed := t.Run(step.name, func(t *testing.T) {
			s.operator = operator{chatter{page.In(t), t}}
			s.core.t, s.shop.t = t, t
			step.run()
		})
		if !passed {
			return
		}
	}
}

func (s *personStory) bearer(node *regionNode, scope string) []string {
	return []string{"Authorization", "Bearer " + tokenOf(s.t, s.keys[node], scope)}
}

// opens loads an address of a node's console with a new token.
func (s *personStory) opens(node *regionNode, scope, address string) {
	s.t.Helper()
	s.Go(node.url + "/healthz")
	s.Eval(fmt.Sprintf("sessionStorage.clear(), sessionStorage.setItem('token', %q)", tokenOf(s.t, s.keys[node], scope)))
	s.Go(node.url + "/console/#" + address)
}

// clicks the first element that a selector finds, once there is one.
func (s *personStory) clicks(selector string) {
	s.t.Helper()
	s.Until(fmt.Sprintf("document.querySelector(%q)", selector))
	s.Eval(fmt.Sprintf("document.querySelector(%q).click()", selector))
}

// acts presses a button once no action is pending.
func (s *personStory) acts(button string) {
	s.t.Helper()
	s.Until(`!document.querySelector("[aria-disabled=true]")`)
	s.presses(button)
}

func (s *personStory) leadToPage() {
	s.opens(s.core, "admin", "session/default/kim-1")
	s.clicks(".labelling summary")
	s.Eval(`document.querySelector(".labelling input").focus()`)
	s.Type("guest=7")
	s.Enter()
	s.sees("guest 7")
	s.looksRight("labels")
	s.acts("Remove guest")
	s.seesNo("guest 7")
	s.clicks("a.label")
	s.sees("user=kim", "1 conversation at this node")

	s.Eval(`location.hash = "sessions?words=user%3Deve"`)
	s.clicks("main a[href^='#person']")
	s.sees("3 conversations at this node", "eve-1", "eve-3", "in returns", "what edge-1 has not sent")
	s.seesNo("Erasure report")
	s.looksRight("person")
}

func (s *personStory) export() {
	s.opens(s.core, "read:returns", "person?label=user=eve")
	s.sees("1 conversation at this node", "eve-3", "the spaces that the token may not read")
	s.seesNo("Erase")
	s.Eval(`window.saved = {}; HTMLAnchorElement.prototype.click = function () { saved[this.download] = window.blob };
		URL.createObjectURL = (blob) => (window.blob = blob, "blob:x"); 0`)
	for button, want := range map[string][2]string{"Export": {"export.jsonl", `"space":"returns"`}, "Export as CSV": {"export.csv", `"returns","eve-3"`}} {
		s.acts(button)
		s.Until(fmt.Sprintf("saved[%q]", want[0]))
		got := s.Eval(fmt.Sprintf("saved[%q].text()", want[0]))
		if !containsAll(got, []string{want[1], "Said by eve-3"}) || strings.Contains(got, "eve-1") {
			s.t.Errorf("%s saves %s, want only eve-3, with %s", button, got, want[1])
		}
	}
}

func (s *personStory) arriveAfterCount() {
	s.opens(s.core, "erase:*", "people")
	s.sees("There are none.")
	s.Eval(`document.querySelector("[name=label]").focus()`)
	s.Type(" user=kim ")
	s.Enter()
	s.acts("Erase …")
	s.sees("This erases 1 session for good, in all spaces.", "This cannot be undone.")
	s.core.labelled("default", "kim-2", "kim")
	s.acts("Erase for good")
	s.sees("Nothing was erased, because more conversations have arrived since the count.", "2 conversations at this node")
	s.seesNo("Erasure report")
	s.acts("Erase …")
	s.sees("This erases 2 sessions")
	s.acts("Erase for good")
	s.sees("2 sessions erased", "0 conversations at this node")
	s.seesNo("Nothing was erased")
}

func (s *personStory) eraseEverywhere() {
	s.opens(s.core, "admin", "person?label=user=eve")
	s.acts("Erase …")
	s.sees("This erases 3 sessions for good, in all spaces.")
	s.looksRight("question")
	s.Eval(`{ const real = fetch; window.erasures = 0;
		window.fetch = (url, how) => (window.erasures += how?.method === "POST" && !url.includes("dry_run"), real(url, how)); 0 }`)
	s.Eval(`{ const button = [...document.querySelectorAll("button")].find((b) => b.textContent === "Erase for good"); button.click(); button.click() }`)
	s.sees("Finished: no", "3 sessions erased in 2 spaces", "1 not_heard", "0 conversations at this node")
	s.is(`window.erasures`, "1")

	s.opens(s.core, "admin", "person?label=user=eve")
	s.sees("Finished: no")
	s.clicks("#report summary")
	s.is(`document.querySelector("#report details[open] a").getAttribute("href")`, "#edge/edge-1")
	s.looksRight("report")
	_, said, _ := cli(s.t, "", "erasures", "--label", "user=eve", "--all-spaces", "--node", s.core.url, "--data", s.cluster.CoreConfig.Data)
	for _, shown := range []string{"#report [role=status]", "#report summary"} {
		if text := s.Eval(fmt.Sprintf("document.querySelector(%q).textContent", shown)); !strings.Contains(said, text) {
			s.t.Errorf("the page says %q, and the command:\n%s", text, said)
		}
	}
}

func (s *personStory) eraseOneSpace() {
	const ann, scope = `{"label":"user=ann"}`, "erase:returns read:default"
	for _, refused := range [][2]string{{scope, ""}, {"write:*", "?permitted=true"}, {"erase:returns/*", "?permitted=true"}, {"erase:other", "?permitted=true"}} {
		s.core.ask("POST", "/v1/erasures"+refused[1], ann, s.bearer(s.core, refused[0])...).is(403, "scope_missing")
	}
	s.opens(s.core, scope, "person?label=user=ann")
	s.sees("2 conversations at this node")
	s.acts("Erase …")
	s.sees("This erases 1 session for good, in the spaces of this region that the token may erase.")
	s.acts("Erase for good")
	s.sees("1 session erased in 1 space", service.BeyondToken, "1 conversation at this node", "ann-1")
	whole := s.core.get("/v1/erasures?label=user=ann", s.bearer(s.core, "erase:*")...).is(200, `"left":1`, `"finished":false`)
	whole.lacks(`"request"`)
	s.core.get("/v1/erasures/labels?permitted=true", s.bearer(s.core, "erase:default")...).is(200).lacks(whole.field("label_hash"))
}

func (s *personStory) eraseAtShop() {
	s.opens(s.shop, "erase:*", "person?label=user=bob")
	s.sees("bob-1", "all other sites, because this edge is cut off")
	s.acts("Erase …")
	s.sees("This erases 1 session for good, in all spaces of this edge.")
	s.acts("Erase for good")
	s.sees("Finished: no", "The request has not left this edge", service.NotAtAnEdge, "0 conversations at this node")
	s.looksRight("shop")
	s.core.get("/v1/spaces/default/sessions/bob-1").is(200)
}

func (s *personStory) finish() {
	eraser := s.bearer(s.core, "erase:*")
	s.core.get("/v1/erasures/labels?limit=2", eraser...).is(200, `"more":true`)
	s.core.get("/v1/erasures?label_hash=00", eraser...).is(400, "label_hash")
	hash := s.core.get("/v1/erasures?label=user=eve", eraser...).field("label_hash")
	s.opens(s.core, "erase:*", "people")
	s.Until(`document.querySelector("main").innerText.split("Finished: no").length === 4`)
	s.looksRight("people")
	s.clicks("a[href='#erasure?label_hash=" + hash + "']")
	s.sees("Erasure report", "3 sessions erased", "1 not_heard")

	s.cluster.Sites[0].Cut(true)
	s.shop.shows("/v1/spaces/default/sessions/eve-4", "session_erased")
	e2etest.Await(s.t, "the shop says that the core has its request", func() bool {
		return !strings.Contains(s.shop.get("/v1/erasures?label=user=bob", s.bearer(s.shop, "erase:*")...).is(200).body, `"unsent"`)
	})
	s.cluster.FinishErasure(s.t, "/v1/erasures?label=user=eve")
	e2etest.Await(s.t, "the page says that the erasure is finished", func() bool {
		s.acts("Check again")
		s.Until(`!document.querySelector("[aria-disabled=true]")`)
		return s.Eval(`document.querySelector("#report [role=status]").textContent`) == "Finished: yes"
	})
	s.sees("4 sessions erased in 2 spaces", "2 finished")

	s.opens(s.core, "erase:returns", "erasure?label_hash="+hash)
	s.sees("1 session erased in 1 space", service.BeyondToken)
	s.seesNo("Finished: yes")
}
