package main

import (
	"bytes"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"testing"

	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
)

func TestEraseCommand(t *testing.T) {
	t.Parallel()
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	for _, space := range []string{"default", "shop", "web"} {
		say(t, http.MethodPost, node+"/v1/spaces/"+space+"/sessions", "", `{"labels": {"user": "ann"}}`)
	}
	say(t, http.MethodPost, node+e2etest.Sessions, "", `{"id": "bob"}`)
	for _, c := range []struct {
		args []string
		want string
	}{
		{nil, "want either"},
		{[]string{"bob", "--label", "user=ann"}, "want either"},
		{[]string{"--label", "ann"}, "want key=value"},
		{[]string{"--label", "user=ann", "--label", "shop=1"}, "want one label"},
		{[]string{"--label", "user=ann", "--all-spaces", "--space", "shop"}, "without --space"},
		{[]string{"--label", "user=ann", "--space", "shop"}, `^shop: request \S+, sessions erased: 1 \(local\)\n$`},
		{[]string{"--label", "user=ann", "--all-spaces"}, `^default: .*: 1 .*\nshop: .*: 0 .*\nweb: .*: 1 .*\n$`},
		{[]string{"bob"}, "^erased bob"},
	} {
		var out bytes.Buffer
		if err := runErase(t.Context(), append(c.args, "--node", node), streams{out: &out, err: &out}); err != nil {
			fmt.Fprint(&out, err)
		}
		if !regexp.MustCompile(c.want).Match(out.Bytes()) {
			t.Errorf("erase %v says %q, want %s", c.args, &out, c.want)
		}
	}
}

func TestConsoleLabelsAndErases(t *testing.T) {
	t.Parallel()
	browsertest.Path(t)
	node := e2etest.NewCluster(t, 1).Sites[0].URL
	say(t, http.MethodPost, node+e2etest.Sessions, "", `{"id": "hello", "labels": {"guest": "7"}}`)
	say(t, http.MethodPost, node+e2etest.Sessions, "", `{"id": "other"}`)
	o := openConsole(t, node+"/console/#session/default/hello")
	enter := func(form string) {
		o.sees(form)
		o.Eval(`document.querySelector(".labelling summary").click(), document.querySelector(".labelling input").focus()`)
		o.Type("user=ann")
		o.Enter()
	}
	enter("Change labels")
	o.sees("user ann")
	o.looksRight("labels")
	o.presses("Remove guest")
	o.seesNo("guest 7")

	o.Eval(`location.hash = "sessions"`)
	enter("Erase by label")
	o.sees("This cannot be undone.", "hello")
	o.looksRight("erase")
	o.presses("Erase for good")
	o.sees("Erased 1 conversation.")
	o.seesNo("hello")
	if left := e2etest.SessionIDs(t, node); !slices.Equal(left, []string{"other"}) {
		t.Errorf("%v are left", left)
	}
}
