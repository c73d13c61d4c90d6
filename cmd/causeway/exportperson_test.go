package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// asks adds a person's question to a conversation of the OpenAI endpoint.
func (n *regionNode) asks(space, conversation, person, text string) {
	n.t.Helper()
	n.ask("POST", "/v1/spaces/"+space+"/openai/conversations/"+conversation+"/items",
		`{"items":[{"role":"user","content":"`+text+`"}]}`, "Causeway-User", person).is(200)
}

func TestExportFromAllSpaces(t *testing.T) {
	t.Parallel()
	c := newRegionCore(t, "core-1", nil)
	c.admin("cluster", "found", "acme", "--name", "core-1")
	c.start()
	visit := c.labelled("shop", "visit", "son")
	c.labelled("shop", "other", "bob")
	c.ask("POST", "/v1/spaces/clinic/sessions", `{"id":"family","context":{"note":"mother's note"}}`).is(201)
	c.asks("clinic", "family", "mother", "mother's first")
	c.asks("clinic", "family", "son", "son's cough")
	c.asks("clinic", "family", "mother", "mother's second")
	c.ask("POST", "/v1/spaces/clinic/sessions", `{"id":"owned","labels":{"user":"son"},"context":{"note":"son's note"}}`).is(201)
	c.asks("clinic", "owned", "son", "son's fever")
	c.asks("clinic", "owned", "mother", "mother's third")
	export := func(args string) string { return c.admin(strings.Fields("export " + args)...) }

	t.Run("has her turns only", func(t *testing.T) {
		for _, format := range []string{"causeway", "openai", "csv", "rows"} {
			got := export("--all-spaces --label user=son --format " + format)
			if !containsAll(got, []string{"son's cough", "son's fever", "Said by visit"}) || strings.Contains(got, "mother") || strings.Contains(got, "other") {
				t.Errorf("the son's export as %s:\n%s", format, got)
			}
			if format == "openai" {
				continue
			}
			answer := c.get("/v1/export?label=user=son&as=" + format).is(200)
			if strings.TrimSpace(answer.body) != strings.TrimSpace(got) {
				t.Errorf("the request gives\n%s\nand the command\n%s", answer.body, got)
			}
		}
		son := regexp.MustCompile(`\bson\b`) // the random id of a message can have these letters too
		if got := export("--space clinic --label user=mother"); strings.Count(got, "mother's") != 3 || son.MatchString(got) {
			t.Errorf("the mother's export:\n%s", got)
		}
		c.says("export --all-spaces --label user=son", "son's note", `"space":"shop"`)
		c.says("export --space clinic", "mother's first", "mother's third", "mother's note", "son's cough")
		c.get("/v1/sessions?label=user=son&limit=2").is(200, `"id":"family","shared":true`, `"next":"clinic/owned"`).lacks("visit")
		c.get("/v1/sessions?label=user=son&after=clinic/owned").is(200, `"id":"visit"`).lacks("owned")
		c.get("/v1/spaces/shop/sessions/other/copy?label=user=son").is(404)
	})
	t.Run("has her state as rows too, and no shared one", func(t *testing.T) {
		for session, note := range map[string]string{"family": "mother's case", "owned": "son's case"} {
			c.ask("POST", "/v1/spaces/clinic/sessions/"+session+"/texts/notes/edits", `{"edits":[{"pos":0,"ins":"`+note+`"}]}`).is(200)
		}
		c.ask("PATCH", "/v1/spaces/clinic/sessions/family/labels", `{"email":"mother@example.org"}`).is(200)
		c.ask("POST", "/v1/spaces/profiles/sessions", `{"id":"son","labels":{"user":"son","email":"son@example.org"},"context":{"has":"asthma"}}`).is(201)
		state := []string{"son's note", "son's case", "son@example.org", "asthma"}
		for _, format := range []string{"csv", "rows"} {
			code, got, errs := cli(t, "", "export", "--all-spaces", "--label", "user=son", "--format", format, "--data", c.cfg.Data)
			if code != 0 || !containsAll(got, state) || strings.Contains(got, "mother") || strings.Contains(errs, "leaves out") || !strings.Contains(errs, " 3 turns") {
				t.Errorf("the son's export as %s: exit %d\n%s%s", format, code, got, errs)
			}
			if answer := c.get("/v1/export?label=user=son&as=" + format).is(200); answer.body != got {
				t.Errorf("the request gives\n%s\nand the command\n%s", answer.body, got)
			}
			c.get("/v1/export?as="+format).is(200, "son's cough").lacks(`"session.`)
		}
		c.admin("erase", "son", "--space", "profiles")
	})
	t.Run("names what its format leaves out", func(t *testing.T) {
		c.ask("POST", "/v1/spaces/forms/sessions", `{"id":"profile","context":{"has":"gout"}}`).is(201)
		c.open("forms", "chat", "Hello")
		for _, flags := range []string{"--format openai", "--format csv", "--format openai --json"} {
			code, out, errs := cli(t, "", append(strings.Fields("export --space forms "+flags), "--data", c.cfg.Data)...)
			named := containsAll(errs, []string{"labels", "context", "texts", "1 session without a conversation"})
			if code != 0 || !strings.Contains(out, "Hello") || !named || json.Valid([]byte(errs)) != strings.Contains(flags, "json") {
				t.Errorf("export %s: exit %d, %s%s; want success, and what is left out", flags, code, out, errs)
			}
		}
	})
	t.Run("can be imported", func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "son.jsonl")
		export("--all-spaces --label user=son --out " + file)
		c.admin("import", "--space", "copy", file)
		c.says("export --space copy --label user=son", "son's cough", "son's fever")
	})
	t.Run("takes dates", func(t *testing.T) {
		c.admin("import", "--space", "old", write(t, `{"id":"days","turns":[{"role":"user","content":"first","at":"2020-01-01T23:59:59Z"},`+
			`{"role":"user","content":"second","at":"2020-01-02T23:59:59Z"},{"role":"user","content":"third","at":"2020-01-03T00:00:00Z"}]}`))
		for _, format := range []string{"causeway", "openai", "csv"} {
			got := export("--all-spaces --from 2020-01-02 --until 2020-01-02 --format " + format)
			if !strings.Contains(got, "second") || strings.Contains(got, "first") || strings.Contains(got, "third") || strings.Contains(got, "visit") {
				t.Errorf("the export of a day as %s:\n%s", format, got)
			}
		}
		c.get("/v1/export?space=old&from=2020-01-03T00:00:00Z").is(200, "third").lacks("second")
		c.get("/v1/export?from=2020-01-03T00:00:00Z&until=2020-01-01T00:00:00Z").is(400)
	})
	t.Run("has a working copy only without its session", func(t *testing.T) {
		c.labelled("ward", "chat", "ann")
		c.ask("POST", "/v1/spaces/ward/sessions", `{"id":"chain_1","labels":{"chain.copy_of":"chat","user":"ann","patient":"7"}}`).is(201)
		c.get("/v1/sessions?label=user=ann").is(200, `"id":"chat"`).lacks("chain_1")
		c.get("/v1/sessions?space=ward").is(200, `"id":"chat"`).lacks("chain_1")
		c.get("/v1/sessions?label=patient=7").is(200, "chain_1")
	})
	t.Run("names a copy of a shared conversation, and lacks its words", func(t *testing.T) {
		c.ask("POST", "/v1/spaces/copies/sessions", `{"id":"team"}`).is(201)
		c.asks("copies", "team", "eva", "eva's words")
		c.asks("copies", "team", "max", "max's words")
		items := c.get("/v1/spaces/copies/openai/conversations/team/items?order=asc").is(200).body
		var page struct{ Data json.RawMessage }
		if err := json.Unmarshal([]byte(items), &page); err != nil {
			t.Fatal(err)
		}
		c.ask("POST", "/v1/spaces/copies/openai/conversations", `{"items":`+string(page.Data)+`}`).is(200)
		for person, other := range map[string]string{"eva": "max", "max": "eva"} {
			code, out, errs := cli(t, "", "export", "--space", "copies", "--label", "user="+person, "--data", c.cfg.Data)
			if code != 0 || !strings.Contains(out, person+"'s words") || strings.Contains(out, other+"'s") || !strings.Contains(errs, "lacks the session copies/conv_") {
				t.Errorf("the export of %s: exit %d, %s%s", person, code, out, errs)
			}
			answer := c.get("/v1/export?label=user="+person).is(200, person+"'s words")
			answer.lacks(other + "'s")
			if !strings.Contains(answer.header.Get("Causeway-Not-Covered"), "other people's words: 1") {
				t.Errorf("the headers are %v, want the count of what is withheld", answer.header)
			}
		}
		c.get("/v1/sessions?label=user=max").is(200, `"withheld":["copies/conv_`)
		c.says("export --space copies --label user.mixed=yes", "eva's words", "max's words")
	})
	t.Run("has her aliases, forks and memory", func(t *testing.T) {
		const sessions = "/v1/spaces/home/sessions"
		for id, labels := range map[string]string{
			"alias":   `"user":"u-17","user.alias.1":"ida"`,
			"hash":    `"user":"u-18","safety_identifier":"ida"`,
			"chain_2": `"user":"ida","chain.forked_from":"chain_1"`,
			"memory":  `"user":"ida","kind":"langgraph-memory"`,
		} {
			c.ask("POST", sessions, `{"id":"`+id+`","labels":{`+labels+`},"context":{"note":"context of `+id+`"}}`).is(201)
			c.ask("POST", sessions+"/"+id+"/messages", `{"messages":[{"id":"root","role":"user","content":"words in `+id+`"}]}`).is(201)
		}
		for _, branch := range []string{"left", "right"} {
			c.ask("POST", sessions+"/chain_2/messages", `{"messages":[{"role":"assistant","parent":"root","content":"`+branch+` branch"}]}`).is(201)
		}
		words := []string{"words in alias", "words in hash", "words in chain_2", "words in memory", "left branch", "right branch"}
		c.says("export --all-spaces --label user=ida", append(words, "context of memory")...)
		c.get("/v1/export?label=user=ida&as=csv").is(200, words...)
	})
	t.Run("shows approvals", func(t *testing.T) {
		c.ask("PUT", visit+"/tools/c1/approval", `{"tool":"order","arguments":{"mg":4750}}`).is(200)
		c.ask("POST", visit+"/tools/c1/decision", `{"verdict":"change","arguments":{"mg":125}}`, "Causeway-Actor", "nurse").is(200)
		c.ask("POST", visit+"/tools/c1/outcome", `{"state":"ran","arguments":{"mg":125}}`).is(200)
		c.says("export --space shop --label user=son --format csv", `"shop","visit","son",`, `,"core-1",true,`,
			`order {""mg"":4750}`, `by nurse at core-1: change {""mg"":125}`, "\nran 20")
		c.says("export --space shop --format rows", `"by":"nurse"`, `"state":"ran"`)
	})
	t.Run("needs a space", func(*testing.T) {
		c.wantsSpace("export --format csv", "nothing to export", "clinic")
		export("--space default")
	})
	t.Run("follows the token", func(t *testing.T) {
		token := strings.TrimSpace(c.admin("token", "create", "clerk", "--scope", "read:shop read:clinic/x-*"))
		code, out, errs := cli(t, "", "export", "--all-spaces", "--label", "user=son", "--node", c.url, "--token-file", write(t, token))
		if code != exitFailed || !strings.Contains(out, "Said by visit") || strings.Contains(out, "cough") || !strings.Contains(errs, "NOT COVERED") {
			t.Errorf("exit %d, %s%s; want the one space, and a failure", code, out, errs)
		}
		answer := c.get("/v1/export?label=user=bob", "Authorization", "Bearer "+token).is(200, "Said by other")
		if !strings.Contains(answer.header.Get("Causeway-Not-Covered"), "may not read") {
			t.Errorf("the headers are %v, want what is not covered", answer.header)
		}
		c.get("/v1/export?space=clinic", "Authorization", "Bearer "+token).is(403)
		e2etest.Await(t, "the audit log to have the read", func() bool {
			log, err := os.ReadFile(c.cfg.Audit)
			if err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(string(log)) {
				if containsAll(line, []string{`"export"`, `"clerk"`, `"other"`}) {
					return true
				}
			}
			return false
		})
	})
	t.Run("names the sites that are away", func(t *testing.T) {
		c.edge("north", "clinic").stop()
		e2etest.Await(t, "the edge to be away", func() bool { return c.get("/v1/export?label=user=son").header.Get("Causeway-Away") == "north" })
		for args, named := range map[string]bool{"--all-spaces --label user=son": true, "--space clinic": true, "--space shop": false} {
			code, _, errs := cli(t, "", append(strings.Fields("export --strict "+args), "--data", c.cfg.Data)...)
			if code != 0 || strings.Contains(errs, "AWAY: north") != named {
				t.Errorf("export %s: exit %d, %s; want 0, and the edge named: %v", args, code, errs, named)
			}
		}
	})
}
