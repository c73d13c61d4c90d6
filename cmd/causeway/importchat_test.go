package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// webUIChat returns a chat of Open WebUI with a system prompt and a greeting. Each further message has its id as its text.
// The ids of questions begin with q.
func webUIChat(id, owner string, messages ...string) string {
	list := []string{`{"id":"hello","role":"assistant","content":"hello"}`}
	for _, m := range messages {
		role := "assistant"
		if m[0] == 'q' {
			role = "user"
		}
		list = append(list, fmt.Sprintf(`{"id":%q,"role":%q,"content":%[1]q}`, m, role))
	}
	return fmt.Sprintf(`{"id":%q,"user_id":%q,"chat":{"system":"Be brief.","messages":[%s]}}`+"\n", id, owner, strings.Join(list, ","))
}

func importText(t *testing.T, node, text string, flags ...string) (code int, said string) {
	t.Helper()
	code, out, errs := cli(t, "", slices.Concat([]string{"import", "--node", node}, flags, []string{exportFile(t, t.TempDir(), text)})...)
	return code, out + errs
}

func mustImport(t *testing.T, node, text string, flags ...string) string {
	t.Helper()
	code, said := importText(t, node, text, flags...)
	if code != 0 {
		t.Fatalf("import of %s: exit %d, %s", text, code, said)
	}
	return said
}

// importWithPlainOpening writes the chat with the messages q1 and a1 as release 0.7.0 did: without owner and fingerprint.
func importWithPlainOpening(t *testing.T, node, id string) {
	t.Helper()
	var list []string
	parent := ""
	for _, m := range [][3]string{
		{"system-prompt", "system", "Be brief."}, {"hello", "assistant", "hello"}, {"q1", "user", "q1"}, {"a1", "assistant", "a1"},
	} {
		list = append(list, fmt.Sprintf(`{"message":{"id":%q,"parent":%q,"role":%q,"content":%q},"record":{}}`, m[0], parent, m[1], m[2]))
		parent = m[0]
	}
	say(t, "POST", node+e2etest.Sessions+"/"+id+"/import", "", `{"session":{"op":"`+id+`:open"},"messages":[`+strings.Join(list, ",")+`]}`)
}

func labelsOfSession(t *testing.T, node, id string) map[string]string {
	t.Helper()
	var doc struct{ Labels map[string]string }
	e2etest.Call(t, "GET", node+e2etest.Sessions+"/"+id, nil, 200, &doc)
	return doc.Labels
}

func TestImportRefusesAnotherChatOfTheName(t *testing.T) {
	t.Parallel()
	const hi = `{"role":"user","content":"Hi"}`
	for name, c := range map[string]struct{ first, second string }{
		"same preamble":            {webUIChat("c", "", "q1", "a1"), webUIChat("c", "", "q2", "a2")},
		"same owner":               {webUIChat("c", "ann", "q1", "a1"), webUIChat("c", "ann", "q2", "a2")},
		"no questions":             {webUIChat("c", "", "a1"), webUIChat("c", "", "a2")},
		"empty chat of a person":   {webUIChat("c", "", "q1"), webUIChat("c", "bob")},
		"empty session of another": {webUIChat("c", "ann"), webUIChat("c", "bob", "q1")},
		"same beginning":           {`{"id":"c","user":"ann","messages":[` + hi + `]}`, `{"id":"c","user":"bob","messages":[` + hi + `,` + hi + `]}`},
		"named after the file":     {`[{"id":"q1","role":"user","content":"a"}]`, `[{"id":"q2","role":"user","content":"b"}]`},
		"exports of plain openings": {
			`{"id":"c","record":{"op":"c:open"},"turns":[{"id":"q1","role":"user","content":"a"}]}`,
			`{"id":"c","record":{"op":"c:open"},"turns":[{"id":"q2","role":"user","content":"b"}]}`,
		},
		"plain opening": {"", webUIChat("c", "bob", "q2", "a2")},
	} {
		_, node := storedNode(t)
		if c.first == "" {
			importWithPlainOpening(t, node, "c")
		} else {
			mustImport(t, node, c.first)
		}
		before := ok(t, "export", "--node", node)
		if code, said := importText(t, node, c.second); code != 1 || !strings.Contains(said, "another chat has this name") {
			t.Errorf("%s: exit %d, %s; want a refusal", name, code, said)
		}
		if after := ok(t, "export", "--node", node); after != before {
			t.Errorf("%s: the session changed from\n%sto\n%s", name, before, after)
		}
	}
}

func TestImportKeepsChatsApartBetweenWorkers(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	mustImport(t, node, webUIChat("empty", ""))
	for _, id := range []string{"new", "empty"} {
		var file strings.Builder
		for i := range 32 {
			file.WriteString(webUIChat(id, "", fmt.Sprint("q", i)))
		}
		if code, said := importText(t, node, file.String()); code != 1 || strings.Count(said, "another chat has this name") != 31 {
			t.Errorf("%s: exit %d, %s; want 31 refusals", id, code, said)
		}
		if out := ok(t, "export", "--node", node, "--session", id); strings.Count(out, `"role":"user"`) != 1 {
			t.Errorf("%s has not one question: %s", id, out)
		}
	}
}

func TestImportContinuesTheSameChat(t *testing.T) {
	t.Parallel()
	grown := webUIChat("c", "ann", "q1", "a1", "q2")
	for name, c := range map[string]struct {
		first, second string
		remove        string // a message to redact in between
		added         int
	}{
		"grown":                  {first: webUIChat("c", "ann", "q1", "a1"), second: grown, added: 1},
		"older":                  {first: grown, second: webUIChat("c", "ann", "q1")},
		"older and empty":        {first: grown, second: webUIChat("c", "ann")},
		"empty":                  {first: `{"id":"c","turns":[]}`, second: grown, added: 5},
		"preamble":               {first: webUIChat("c", "ann"), second: grown, added: 3},
		"another first question": {first: grown, second: webUIChat("c", "ann", "q0", "q1", "a1", "q2"), added: 1},
		"plain opening":          {second: grown, added: 1},
		"redacted":               {first: webUIChat("c", "", "q1"), remove: "q1", second: grown, added: 2},
		"from the last answer on": {
			first: webUIChat("c", "ann", "q1", "a1"), added: 1,
			second: `{"id":"c","turns":[{"id":"a1","role":"assistant","content":"a1"},{"id":"q2","role":"user","content":"q2"}]}`,
		},
		"only new turns": {first: grown, second: `{"id":"c","turns":[{"id":"a2","parent":"q2","role":"assistant","content":"a2"}]}`, added: 1},
	} {
		_, node := storedNode(t)
		if c.first == "" {
			importWithPlainOpening(t, node, "c")
		} else {
			mustImport(t, node, c.first)
		}
		if c.remove != "" {
			e2etest.Call(t, "DELETE", node+e2etest.Sessions+"/c/messages/"+c.remove, nil, 200, nil)
		}
		for _, added := range []int{c.added, 0} {
			if said := mustImport(t, node, c.second); !strings.Contains(said, fmt.Sprintf("new: 0 conversations, %d messages", added)) {
				t.Errorf("%s: %s; want %d new messages", name, said, added)
			}
		}
		if got := labelsOfSession(t, node, "c")["user"]; got != "ann" {
			t.Errorf("%s: the user is %q, want ann", name, got)
		}
	}
}

func TestImportRecognizesACompactedChat(t *testing.T) {
	t.Parallel()
	for _, summary := range []string{``, `{"role":"system","content":"summary"}`} {
		_, node := storedNode(t)
		if summary == "" {
			mustImport(t, node, webUIChat("c", "", "q1", "a1"))
		} else {
			importWithPlainOpening(t, node, "c")
		}
		say(t, "POST", node+e2etest.Sessions+"/c/compact", "", `{"replaces":["system-prompt","hello","q1","a1"],"messages":[`+summary+`]}`)
		if code, said := importText(t, node, webUIChat("c", "", "q7")); code != 1 {
			t.Errorf("another chat: exit %d, %s", code, said)
		}
		if said := mustImport(t, node, webUIChat("c", "", "q1", "a1", "q2")); !strings.Contains(said, "new: 0 conversations, 1 messages") {
			t.Errorf("the grown chat: %s", said)
		}
	}
}

func TestImportKeepsOwners(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	const hi = `[{"role":"user","content":"Hi"}]`
	file := webUIChat("webui", "ann", "q") + webUIChat("blank", " ", "q") +
		`{"uuid":"claude","account":{"uuid":"bob"},"chat_messages":[{"sender":"human","text":"Hi"}]}` + "\n" +
		`{"conversationId":"libre","user":"cy","messages":[{"isCreatedByUser":true,"text":"Hi"}]}` + "\n" +
		`{"custom_id":"batch","body":{"user":"dee","messages":` + hi + `}}` + "\n" +
		`{"id":"log","user_id":17,"conversations":` + hi + `}` + "\n" +
		`{"id":"own","labels":{"user":"eve"},"turns":` + hi + `}` + "\n" +
		`{"id":"nobody","turns":` + hi + `}` + "\n"
	want := map[string]string{"webui": "ann", "claude": "bob", "libre": "cy", "batch": "dee", "log": "17", "own": "eve", "blank": "", "nobody": ""}
	check := func(shop string) {
		t.Helper()
		for id, owner := range want {
			got := labelsOfSession(t, node, id)
			if user, has := got["user"]; user != owner || has != (owner != "") || got["shop"] != shop {
				t.Errorf("%s has the labels %v, want the user %q and the shop %q", id, got, owner, shop)
			}
		}
	}
	mustImport(t, node, file)
	check("")
	// A second import replaces no label, and brings no removed one back.
	say(t, "PATCH", node+e2etest.Sessions+"/webui/labels", "", `{"user":"anne"}`)
	say(t, "PATCH", node+e2etest.Sessions+"/claude/labels", "", `{"user":null}`)
	want["webui"], want["claude"], want["blank"], want["nobody"] = "anne", "", "zoe", "zoe"
	if said := mustImport(t, node, file, "--label", "user=zoe", "--label", "shop=7"); !strings.Contains(said, "6 conversations keep") {
		t.Errorf("the summary does not count the files' own labels: %s", said)
	}
	check("7")
	for _, flags := range [][]string{{"--label", "user="}, {"--label", "user"}, {"--label", "user=a", "--label", "user=b"}} {
		if code, said := importText(t, node, file, flags...); code != exitUsage {
			t.Errorf("%v: exit %d, %s", flags, code, said)
		}
	}
}

func TestImportTakesAnAliasOfTheOwner(t *testing.T) {
	t.Parallel()
	_, node := storedNode(t)
	importWithPlainOpening(t, node, "c")
	say(t, "PATCH", node+e2etest.Sessions+"/c/labels", "", `{"user":"ann"}`)
	file := webUIChat("c", "u-17", "q1", "a1")
	if code, said := importText(t, node, file); code != 1 || !strings.Contains(said, "user.alias.1") {
		t.Errorf("exit %d, %s; want a refusal that names the alias", code, said)
	}
	say(t, "PATCH", node+e2etest.Sessions+"/c/labels", "", `{"user.alias.1":"u-17"}`)
	mustImport(t, node, file)
	if got := labelsOfSession(t, node, "c")["user"]; got != "ann" {
		t.Errorf("the user is %q, want ann", got)
	}
}
