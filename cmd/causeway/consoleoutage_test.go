package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// TestConsoleOutage: after an outage of two shops, an operator at the core finds what the fallback of one has said.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleOutage(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	base := freeBase(t)
	defer dev(t, base, t.TempDir(), "--log", "error")()
	url := func(port int) string { return fmt.Sprintf("http://%s:%d", devHost, base+port) }
	links := func(up bool) {
		for _, edge := range []string{"edge-1", "edge-2"} {
			say(t, "PUT", url(0)+"/links/"+edge, "", fmt.Sprintf(`{"up":%t}`, up))
		}
	}
	chat := func(edge int, id, question, model string) {
		wantFromDev(t, "POST", base+100+edge, devResponses, fmt.Sprintf(`{"model":"assistant","conversation":%q,"input":%q}`, id, question), model)
	}
	for _, id := range []string{"calm", "kettle", "parcel", "traveller"} {
		say(t, "POST", url(101)+"/v1/spaces/default/sessions", "", fmt.Sprintf(`{"id":%q}`, id))
	}
	chat(1, "calm", "Do you give a refund?", "scripted-cloud")
	chat(1, "kettle", "My kettle leaks.", "scripted-cloud")
	e2etest.Converge(t, "default", url(1), url(101), url(102))
	links(false)
	chat(1, "kettle", "Can I get a refund?", "scripted-site")
	chat(1, "traveller", "Are you open?", "scripted-site")
	chat(2, "traveller", "And you?", "scripted-site")
	chat(2, "parcel", "I want a refund for my parcel.", "scripted-site")
	say(t, "POST", url(102)+"/v1/spaces/outlet/sessions", "", `{"id":"sale"}`)
	wantFromDev(t, "POST", base+102, "/v1/spaces/outlet/openai/responses", `{"model":"assistant","conversation":"sale","input":"Hi"}`, "scripted-site")
	links(true)
	e2etest.Converge(t, "outlet", url(1), url(102))
	e2etest.Converge(t, "default", url(1), url(101), url(102))

	for _, command := range [][]string{{"session", "list"}, {"session", "search", "refund"}, {"export"}} {
		_, out, errs := cli(t, "", append(command, "--node", url(1), "--space", "default", "--label", "model.fallback.edge-1=yes")...)
		if !strings.Contains(out, "kettle") || strings.Contains(out, "calm") || strings.Contains(out, "parcel") {
			t.Errorf("%s selects the wrong sessions:\n%s%s", command, out, errs)
		}
	}
	answersNow := regexp.MustCompile(`edge-1 +assistant +scripted-(cloud|site as a fallback)`)
	e2etest.Await(t, "the core names the model of edge-1", func() bool {
		_, out, _ := cli(t, "", "status", "--node", url(1))
		return answersNow.MatchString(out)
	})

	o := openConsole(t, url(1)+"/console/")
	lists := func(names string) {
		t.Helper()
		o.Until(fmt.Sprintf(`[...document.querySelectorAll(".inbox a b")].map((b) => b.textContent).sort().join(" ") === %q`, names))
	}
	o.sees("scripted-", "fallback answers")
	o.looksRight("sites")
	o.Eval(`document.querySelector('a[aria-label="fallback answers of edge-1"]').click()`)
	lists("kettle traveller")
	o.sees("fallback at edge-1", "fallback at edge-2")
	o.looksRight("list")
	o.Eval(`document.querySelector("[name=words]").focus()`)
	o.Type("refund")
	o.Enter()
	lists("kettle")
	o.Eval(`location.hash = "sessions"`)
	o.sees("calm")
	o.Eval(`document.querySelector("[name=fallback]").click()`)
	lists("kettle parcel sale traveller")
	o.tabsTo("kettle")
	o.Enter()
	o.sees("scripted-cloud (assistant) · at edge-1", "scripted-site (assistant) · fallback · at edge-1")
	o.looksRight("conversation")
}
