package main

import (
	"crypto/rand"
	"fmt"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/examples/chat"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/token"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/need"
)

// tokenOf makes a token that holds at one node.
func tokenOf(t *testing.T, own *credentials.Set, scope string, change ...func(*token.Claims)) string {
	t.Helper()
	allowed, err := token.ParseScope(scope)
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now().Truncate(time.Second)
	c := token.Claims{ID: "t-" + rand.Text(), Subject: "Ann Öster", Scope: allowed, Cluster: own.Who.Cluster, Issued: now, Expires: now.Add(time.Hour)}
	for _, f := range change {
		f(&c)
	}
	text, err := token.Sign(&c, own.Key, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestChatWithToken opens the example page by links with tokens, at a node that asks for them and
// under names that lead to this machine.
func TestChatWithToken(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	page := httptest.NewUnstartedServer(nil)
	defer page.Close()
	at := func(host, addr string) string { return "http://" + host + addr[strings.LastIndexByte(addr, ':'):] }
	site := at("chat.example", page.Listener.Addr().String())
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API, cfg.NATS, cfg.Tokens.Require = "core-1", t.TempDir(), "127.0.0.1:0", "127.0.0.1:0", "always"
	cfg.AllowOrigins = []string{site}
	own, err := credentials.Found(cfg.Data, "acme", "core-1", credentials.Settings{ClusterName: "acme"})
	if err != nil {
		t.Fatal(err)
	}
	startCore(t, cfg)
	local, err := credentials.Address(cfg.Data)
	if err != nil {
		t.Fatal(err)
	}
	node := at("till.example", local)
	page.Config.Handler = chat.HandlerFor(node)
	page.Start()
	_, plain := fakeNode(t)
	tab := chatter{browsertest.Open(t, at("evil.example", plain)+"/v1/spaces", 760, 600, "--host-resolver-rules=MAP *.example 127.0.0.1"), t}
	tab.sees("wrong_host")
	tab.Go(plain + "/v1/spaces")
	tab.sees(`"spaces"`)

	customer := func(c *token.Claims) { c.Say = []string{"user"} }
	other := func(c *token.Claims) { c.Cluster = "other" }
	over := func(c *token.Claims) { c.Issued, c.Expires = c.Issued.Add(-2*time.Hour), c.Issued.Add(-time.Hour) }
	for i, c := range []struct{ name, token, sees, writes string }{
		{"none", "", "Open this page by a link with a token", ""},
		{"garbage", "hello", "Your link is not valid here", ""},
		{"other", tokenOf(t, own, "write:default", other), "Your link is not valid here", ""},
		{"over", tokenOf(t, own, "write:default", over), "Your link has expired", ""},
		{"customer", tokenOf(t, own, "write:default/hello", customer), "connected to", "Is my parcel here?"},
		{"reader", tokenOf(t, own, "read:default"), "Is my parcel here?", "Hello?"},
		{"elsewhere", tokenOf(t, own, "write:store-42"), "Your link does not allow that", ""},
	} {
		tab.Go(fmt.Sprintf("%s/?n=%d%s", site, i, map[bool]string{true: "#token=" + url.QueryEscape(c.token)}[c.token != ""]))
		tab.Until(fmt.Sprintf("location.search === '?n=%d' && !location.hash && document.body.innerText.includes(%q)", i, c.sees))
		switch c.name {
		case "customer":
			tab.writes(c.writes)
			tab.sees("you · at core-1")
			tab.seesNo("waits here")
		case "reader":
			tab.Eval("document.querySelector('textarea').focus()")
			tab.Type(c.writes)
			tab.Enter()
			tab.sees("Your link does not allow that")
			tab.Until(fmt.Sprintf("document.querySelector('textarea').value === %q", c.writes))
		}
		tab.KeepPicture("-" + c.name)
	}
}
