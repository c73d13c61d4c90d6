package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/testing/wsraw"
)

const (
	pinnedSpace = "patients-berlin"
	pinnedText  = "Diagnosis"
)

func withRedis(t *testing.T) func(*core.Config) {
	return func(cfg *core.Config) {
		cfg.Redis.Listen, cfg.Redis.Spaces = porttest.Address(t), []string{"default", pinnedSpace}
	}
}

// regionsPinnedSpace: no token and no invitation of us opens a space that is pinned to eu.
func regionsPinnedSpace(t *testing.T) {
	eu, us := twoRegions(t, withRedis(t))
	eu.place("patients-*", "eu", "--pin")
	eu.place("*", "eu,us")
	eu.place("east", "eu")
	ward := eu.edge("ward", "default,"+pinnedSpace)
	s := ward.open(pinnedSpace, "s", pinnedText)
	ward.ask("PATCH", s+"/labels", `{"waiting.failed":"yes"}`).is(200)
	eu.shows(s+"/files", ward.attach(s, pinnedText))
	ward.shows(eu.open("default", "s", "Public")+"/messages", "Public")

	const scope = "admin,status,erase:*"
	ours, theirs := eu.admin("token", "create", "ann", "--scope", scope), us.admin("token", "create", "bob", "--scope", scope)
	for _, n := range []*regionNode{&eu.regionNode, ward} {
		n.shows(s+"/messages", pinnedText, "Authorization", "Bearer "+ours)
		n.shows(e2etest.Sessions+"/s/messages", "Public", "Authorization", "Bearer "+theirs)
		n.shows("/v1/waiting", pinnedSpace, "Authorization", "Bearer "+ours)
		n.closesRoutes(theirs)
		n.readByMCP(ours).is(200, pinnedText)
		n.readByMCP(theirs).is(200, "pinned").lacks(pinnedText)
	}
	for _, args := range [][]string{{"status"}, {"backup", filepath.Join(t.TempDir(), "backup"), "--partial"}, {"export", "--partial", "--space", pinnedSpace}} {
		code, out, errs := cli(t, "", append(args, "--node", eu.url, "--token-file", write(t, theirs))...)
		if code != exitFailed || !strings.Contains(errs, "pinned") {
			t.Errorf("%s with a token of us: exit %d, %s%s", args[0], code, out, errs)
		}
		ok(t, append(args, "--node", eu.url, "--token-file", write(t, ours))...)
	}
	eu.closesRedis(ours, theirs)
	us.get(s).is(421)
	pinHoldsAgainstEdges(eu, us, s)
	if us.stores(pinnedSpace) || us.files() > 0 {
		t.Errorf("us stores some of the pinned space: %+v", us.status())
	}
	badRulesAreExplained(eu, us)
}

// closesRoutes checks that each route of the pinned space or of the whole node refuses a token.
func (n *regionNode) closesRoutes(token string) {
	var api struct {
		Paths map[string]map[string]json.RawMessage
	}
	n.get("/openapi.json").is(200).into(&api)
	open := []string{"/healthz", "/readyz", "/openapi.json", "/docs", "/v1/identity", "/v1/spaces", "/v1/waiting", "/v1/rollouts", "/v1/sessions", "/v1/export", "/v1/search", "/v1/stream", "/mcp"}
	bodies := map[string]string{"/v1/tokens": `{"subject":"bob","scope":"read:*"}`, "/v1/search": `{"query":"s","names":"all"}`}
	parameter, refused := regexp.MustCompile(`\{\w+\}`), 0
	for route, methods := range api.Paths {
		path := parameter.ReplaceAllString(strings.ReplaceAll(route, "{space}", pinnedSpace), "s")
		for method := range methods {
			a := n.ask(strings.ToUpper(method), path, cmp.Or(bodies[route], "{}"), "Authorization", "Bearer "+token)
			switch {
			case slices.Contains(open, route):
				a.lacks(pinnedSpace)
			case a.status == http.StatusForbidden:
				refused++
			default:
				n.t.Errorf("%s with a token of us: %d %.300s", a.request, a.status, a.body)
			}
		}
	}
	if refused < 50 {
		n.t.Errorf("only %d routes have refused", refused)
	}
}

func (n *regionNode) readByMCP(token string) nodeAnswer {
	const call = `{"jsonrpc":"2.0","id":1,"method":"tools/call",
		"params":{"name":"read_session","arguments":{"session":"s","space":"` + pinnedSpace + `"}}}`
	return n.ask("POST", "/mcp", call, "Authorization", "Bearer "+token, "Accept", "application/json, text/event-stream")
}

func (c *regionCore) closesRedis(ours, theirs string) {
	for _, step := range [][3]string{ // the command, and how the answers to the two tokens begin
		{"SET k v", "+OK", "-NOPERM"}, {"GET k", "$1", "-NOPERM"}, {"KEYS k", "*1", "*0"}, {"DBSIZE", ":", ":0"},
		{"PUBLISH c m", ":", "-NOPERM"}, {"SUBSCRIBE c", "*3", "-NOPERM"},
	} {
		for token, want := range map[string]string{ours: step[1], theirs: step[2]} {
			got, conn := c.redisInPinned(token, step[0])
			if err := conn.Close(); err != nil || !strings.HasPrefix(got, want) {
				c.t.Errorf("%s: %q, %v; want %q", step[0], got, err, want)
			}
		}
	}
}

// redisInPinned returns the first line of the answer to a command in the pinned space, and the connection, which stays open.
func (c *regionCore) redisInPinned(token, command string) (answer string, conn net.Conn) {
	conn, err := new(net.Dialer).DialContext(c.t.Context(), "tcp", c.cfg.Redis.Listen)
	if err != nil {
		c.t.Fatal(err)
	}
	lines := bufio.NewReader(conn)
	for _, line := range []string{"AUTH " + token, "SELECT 1", command} {
		if _, err = fmt.Fprintf(conn, "%s\r\n", line); err == nil {
			answer, err = lines.ReadString('\n')
		}
		if err != nil || line != command && answer != "+OK\r\n" {
			c.t.Fatalf("%.10s: %q, %v", line, answer, err)
		}
	}
	return answer, conn
}

// pinHoldsAgainstEdges has us invite edges for all spaces. One of them also names a space that only eu has, so it uses eu.
func pinHoldsAgainstEdges(eu, us *regionCore, pinned string) {
	t := eu.t
	us.refuses("cluster invite desk --spaces "+pinnedSpace, "desk", pinnedSpace+" pinned to eu")
	us.refuses("cluster invite desk --region eu", "eu")
	us.refuses("cluster invite eu-2 --core --region eu", "root")
	us.refuses("cluster place patients-* us --unpin", "ask a core node of eu")
	for in, spaces := range map[string]string{"us": "*", "eu": "*,east"} {
		all := us.edge("all-"+in, spaces)
		within(t, "the edge uses "+in, func() bool { return all.status().Region == in })
		all.shows(e2etest.Sessions+"/s/messages", "Public")
		eu.ask("POST", pinned+"/messages", userSays(pinnedText)).is(201)
		all.shows(eu.open("new-"+in, "s", "Later")+"/messages", "Later")
		eu.shows(all.open("own-"+in, "s", "Mine")+"/messages", "Mine")
		all.get(pinned + "/messages").is(421)
		all.get("/v1/status").is(200).lacks(pinnedSpace)
	}
	us.edge("desk", "default")
	us.refuses("cluster grant desk "+pinnedSpace, "desk", pinnedSpace+" pinned to eu")
}

func badRulesAreExplained(eu, us *regionCore) {
	eu.prints("desk", "cluster", "nodes")
	eu.refuses("cluster place default us", "ward", "default in us", pinnedSpace+" pinned to eu")
	eu.refuses("cluster place default eu --pin", "desk", "default pinned to eu")
	eu.refuses("cluster place "+pinnedSpace+" eu,us", "patients-*", "--unpin")
	eu.refuses("cluster place shop mars", `"mars"`, "eu, us")
	eu.refuses("cluster place a*b eu", `"a*b"`)
	us.prints("ward", "cluster", "nodes")
	us.refuses("cluster grant ward shop", "ward", "region eu")
}

// regionsLatePin: a pin also holds against the clients and edges of us that are connected already.
func regionsLatePin(t *testing.T) {
	eu, us := twoRegions(t, withRedis(t))
	s, public := eu.open(pinnedSpace, "s", "Hello"), eu.open("east", "s", "Hello")
	all := us.edge("all", "*,east")
	all.shows(s+"/messages", "Hello")
	token := us.admin("token", "create", "bob", "--scope", "read:*")
	theirs := "Bearer " + token
	eu.shows(s+"/messages", "Hello", "Authorization", theirs)
	events := eu.send("GET", s+"/events", "", "Authorization", theirs)
	defer events.Body.Close()
	subscribed, redis := eu.redisInPinned(token, "SUBSCRIBE c")
	defer redis.Close()
	socket, err := wsraw.Dial(eu.url, "/v1/stream", wsraw.Options{Header: http.Header{"Authorization": {theirs}}})
	if err != nil || events.StatusCode != http.StatusOK || subscribed != "*3\r\n" {
		t.Fatalf("before the pin: WebSocket %v, events %s, Redis %q", err, events.Status, subscribed)
	}
	defer socket.Conn.Close()

	eu.place("patients-*", "eu", "--pin")
	late := time.Now().Add(e2etest.Timeout)
	if err := errors.Join(redis.SetDeadline(late), socket.Conn.SetDeadline(late)); err != nil {
		t.Fatal(err)
	}
	for name, stream := range map[string]io.Reader{"events": events.Body, "Redis": redis} {
		if text, err := io.ReadAll(stream); err != nil {
			t.Errorf("%s: not ended by the pin: %v\n%s", name, err, text)
		}
	}
	for err == nil {
		_, err = socket.NextText()
	}
	if end, closed := errors.AsType[*wsraw.CloseError](err); !closed || end.Code != 4001 {
		t.Errorf("WebSocket: %v; want code 4001", err)
	}
	eu.get(s+"/events", "Authorization", theirs).is(403, "pinned")
	eu.get(public, "Authorization", theirs).is(200)

	all.shows(s, "space_elsewhere")
	eu.ask("POST", s+"/messages", userSays(pinnedText)).is(201)
	eu.ask("POST", public+"/messages", userSays("Later")).is(201)
	all.shows(public+"/messages", "Later")
	for _, space := range all.status().Spaces {
		if space.Space == pinnedSpace && space.Ops > 2 {
			t.Errorf("the edge of us has got ops after the pin: %+v", space)
		}
	}
}
