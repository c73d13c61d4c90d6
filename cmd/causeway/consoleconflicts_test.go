package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

// TestConsoleSettlesWithTheChosenValue: each button of a conflict stores the value that stands beside it.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleSettlesWithTheChosenValue(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	c := devOnFreePorts(t, nil, "--edges", "1")
	core, edge := c.Nodes[0].API+"/v1/spaces/default/sessions", c.Nodes[1].API+"/v1/spaces/default/sessions"
	const address, opened = `{"to":{"city":"York"}}`, `{"id": %q, "context": %s}`
	cases := []struct {
		id, before, path, earlier, later string
		sees                             string
		presses                          []string
		want                             string // the context, the labels and the message
	}{
		{"word", `{}`, "/context", `{"to":{"city":"York","street":"Mill"}}`, `{"to":"pickup"}`,
			"Two answers: to", []string{"Keep this"}, `{"to":"pickup"} map[] "Hi"`},
		{"deleted", address, "/context", `{"to":null}`, `{"to":{"city":"Leeds"}}`,
			"nothing", []string{"Take this"}, `{} map[] "Hi"`},
		{"flat", `{}`, "/context", `{"to":{"city":"Leeds","flat":"2a"}}`, address,
			"Only this answer came with to/flat: 2a", []string{"Remove to/flat", "Keep this"}, address + ` map[] "Hi"`},
		{"label", `{}`, "/labels", `{"desk":"returns"}`, `{"desk":"billing"}`,
			"Two answers: the label desk", []string{"Take this"}, `{} map[desk:returns] "Hi"`},
		{"metadata", `{}`, "/messages/m", `{"content":"Hi","metadata":{"n":1}}`, `{"content":"Hi","metadata":{"n":2}}`,
			"Two answers: the metadata of a message", []string{"Take this"}, `{} map[] "Hi"{"n":1}`},
	}
	read := func(node, id string) (doc session.Document) {
		e2etest.Call(t, http.MethodGet, node+"/"+id, nil, http.StatusOK, &doc)
		return doc
	}
	for _, one := range cases {
		say(t, "POST", edge, "Ann", fmt.Sprintf(opened, one.id, one.before))
		say(t, "POST", edge+"/"+one.id+"/messages", "Ann", `{"id": "m", "role": "user", "content": "Hi"}`)
		e2etest.Await(t, "the core has "+one.id, func() bool {
			var list struct{ Sessions []session.Document }
			e2etest.Call(t, http.MethodGet, core+"?limit=1", nil, http.StatusOK, &list)
			return len(list.Sessions) == 1 && list.Sessions[0].Version == read(edge, one.id).Version
		})
	}
	say(t, "PUT", c.Control+"/links/edge-1", "", `{"up": false}`)
	for _, one := range cases {
		say(t, "PATCH", edge+"/"+one.id+one.path, "Ann", one.earlier)
	}
	for _, one := range cases {
		say(t, "PATCH", core+"/"+one.id+one.path, "Ben", one.later)
	}
	say(t, "PUT", c.Control+"/links/edge-1", "", `{"up": true}`)

	o := openConsole(t, c.Nodes[0].API+"/console/")
	for _, one := range cases {
		o.Go(c.Nodes[0].API + "/console/#session/default/" + one.id)
		o.sees(one.sees)
		o.judged(one.id)
		for _, button := range one.presses {
			o.presses(button)
			o.seesNo(button)
		}
		o.seesNo("Two answers")
		var message struct{ Content, Metadata json.RawMessage }
		e2etest.Call(t, http.MethodGet, core+"/"+one.id+"/messages/m", nil, http.StatusOK, &message)
		doc := read(core, one.id)
		if got := fmt.Sprintf("%s %v %s%s", doc.Context, doc.Labels, message.Content, []byte(message.Metadata)); got != one.want {
			t.Errorf("%s: %q gives %s, want %s", one.id, one.presses, got, one.want)
		}
	}
}
