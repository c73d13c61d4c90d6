package main

import (
	"encoding/json"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/nodetest"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// regionNode is a running node of a cluster with regions.
type regionNode struct {
	t    *testing.T
	url  string
	stop func()
}

// regionCore is the only core node of a region.
type regionCore struct {
	regionNode
	cfg    core.Config
	log    nodetest.LogFile
	abroad *linkproxy.Proxy // its way to the other region
}

// twoRegions starts a cluster in which eu has the root key and all spaces, and us has none.
func twoRegions(t *testing.T, changes ...func(*core.Config)) (eu, us *regionCore) {
	t.Helper()
	eu, us = newRegionCore(t, "eu-1", changes), newRegionCore(t, "us-1", changes)
	linkRegions(t, eu, us)
	eu.admin("cluster", "found", "acme", "--region", "eu", "--name", "eu-1")
	eu.start()
	us.admin("cluster", "join", eu.admin("cluster", "invite", "us-1", "--core", "--region", "us"))
	us.start()
	return eu, us
}

// linkRegions gives each of two regions a way to the other one that can be cut.
func linkRegions(t *testing.T, eu, us *regionCore) {
	t.Helper()
	for from, to := range map[*regionCore]*regionCore{eu: us, us: eu} {
		from.abroad = linkproxy.New("127.0.0.1:0", to.cfg.NATS, 1)
		if err := from.abroad.Listen(t.Context()); err != nil {
			t.Fatal(err)
		}
		nodetest.Run(t, from.abroad.Run)
	}
}

func regionPlacing(pattern string, force bool, regions ...string) region.Placing {
	return region.Placing{Pattern: pattern, Regions: regions, Force: force}
}

func newRegionCore(t *testing.T, name string, changes []func(*core.Config)) *regionCore {
	dir, cfg := t.TempDir(), core.DefaultConfig()
	cfg.Node, cfg.Data, cfg.Audit, cfg.Reserve = name, filepath.Join(dir, name), filepath.Join(dir, "audit"), 0
	cfg.API, cfg.NATS = porttest.Address(t), porttest.Address(t)
	cfg.CoreTimeout = config.Duration(nodetest.CoreTimeout)
	for _, change := range changes {
		change(&cfg)
	}
	return &regionCore{t: t, url: "http://" + cfg.API, cfg: cfg, log: nodetest.File(t, name)}
}

func (c *regionCore) start() {
	c.t.Helper()
	c.launch()
	e2etest.AwaitReady(c.t, c.url)
	c.prints(c.cfg.Node, "cluster", "nodes")
}

// launch starts the node, and does not wait until it is ready.
func (c *regionCore) launch() {
	t := c.t
	t.Helper()
	n, err := core.Open(t.Context(), c.cfg, "test", nodetest.Log(t, c.cfg.Node))
	if err != nil {
		t.Fatal(err)
	}
	n.Through(func(string) string { return c.abroad.Addr() })
	c.stop = nodetest.Run(t, n.Run)
}

// admin runs a command as the node's administrator.
func (c *regionCore) admin(args ...string) string {
	c.t.Helper()
	return strings.TrimSpace(ok(c.t, append(args, "--data", c.cfg.Data)...))
}

// prints waits until a command of the administrator prints a text.
func (c *regionCore) prints(want string, args ...string) {
	c.t.Helper()
	within(c.t, strings.Join(args, " ")+" prints "+want, func() bool {
		_, out, _ := cli(c.t, "", append(args, "--data", c.cfg.Data)...)
		return strings.Contains(out, want)
	})
}

// refuses checks that a command of the administrator fails, and that its error has all these texts.
func (c *regionCore) refuses(command string, want ...string) {
	c.t.Helper()
	code, out, errs := cli(c.t, "", append(strings.Fields(command), "--data", c.cfg.Data)...)
	if code != exitFailed || !containsAll(errs, want) {
		c.t.Errorf("%s: exit %d, %s%s; want a refusal with %q", command, code, out, errs, want)
	}
}

// place runs cluster place, and waits until all regions follow the rule.
func (c *regionCore) place(args ...string) {
	c.t.Helper()
	args = append([]string{"cluster", "place"}, args...)
	c.admin(args...)
	var told struct {
		Regions   []region.Status
		Placement region.Map
	}
	if err := json.Unmarshal([]byte(c.admin("cluster", "regions", "--json")), &told); err != nil {
		c.t.Fatal(err)
	}
	within(c.t, "all regions have the placement", func() bool {
		return !slices.ContainsFunc(c.status().Regions, func(r region.Status) bool { return r.Placement < told.Placement.Number })
	})
}

// edge invites an edge and starts it.
func (c *regionCore) edge(name, spaces string) *regionNode {
	c.t.Helper()
	n := startEdge(c.t, c.joined(name, spaces))
	n.shows("/v1/status", `"state":"attached"`)
	return n
}

// setLinked connects the regions, or cuts them apart.
func setLinked(up bool, regions ...*regionCore) {
	for _, c := range regions {
		c.abroad.Set(linkproxy.State{Up: up})
	}
}

func containsAll(text string, parts []string) bool {
	return !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(text, part) })
}

// nodeAnswer is what a node has answered to a request.
type nodeAnswer struct {
	t       *testing.T
	request string
	status  int
	header  http.Header
	body    string
}

// send makes a request whose answer the caller closes. headers are names and values in turn.
func (n *regionNode) send(method, path, body string, headers ...string) *http.Response {
	n.t.Helper()
	req, err := http.NewRequestWithContext(n.t.Context(), method, n.url+path, strings.NewReader(body))
	if err != nil {
		n.t.Fatal(err)
	}
	req.Close = true // nodes are restarted at the same address
	req.Header.Set("Content-Type", "application/json")
	for pair := range slices.Chunk(headers, 2) {
		req.Header.Set(pair[0], pair[1])
	}
	res, err := (&http.Client{Timeout: e2etest.Timeout, Transport: nodetest.Transport}).Do(req)
	if err != nil {
		n.t.Fatal(err)
	}
	return res
}

func (n *regionNode) ask(method, path, body string, headers ...string) nodeAnswer {
	n.t.Helper()
	res := n.send(method, path, body, headers...)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	if err != nil {
		n.t.Fatal(err)
	}
	return nodeAnswer{n.t, method + " " + n.url + path, res.StatusCode, res.Header, string(text)}
}

func (n *regionNode) get(path string, headers ...string) nodeAnswer {
	n.t.Helper()
	return n.ask("GET", path, "", headers...)
}

// is ends the test unless the answer has the status and all the texts.
func (a nodeAnswer) is(status int, texts ...string) nodeAnswer {
	a.t.Helper()
	if a.status != status || !containsAll(a.body, texts) {
		a.t.Fatalf("%s: %d %.1500s; want %d with %.80q", a.request, a.status, a.body, status, texts)
	}
	return a
}

func (a nodeAnswer) lacks(text string) {
	a.t.Helper()
	if strings.Contains(a.body, text) {
		a.t.Errorf("%s: %.1500s; want no %q", a.request, a.body, text)
	}
}

func (a nodeAnswer) into(v any) {
	a.t.Helper()
	if err := json.Unmarshal([]byte(a.body), v); err != nil {
		a.t.Fatalf("%s: %v", a.request, err)
	}
}

// field returns a member of the answer that is a text.
func (a nodeAnswer) field(name string) string {
	a.t.Helper()
	var members map[string]any
	a.into(&members)
	text, found := members[name].(string)
	if !found {
		a.t.Fatalf("%s: no %s in %.1500s", a.request, name, a.body)
	}
	return text
}

// repeat makes a request until its answer has a text.
func (n *regionNode) repeat(want, method, path, body string, headers ...string) nodeAnswer {
	n.t.Helper()
	for late := time.Now().Add(e2etest.Timeout); ; <-time.After(50 * time.Millisecond) {
		if a := n.ask(method, path, body, headers...); strings.Contains(a.body, want) || time.Now().After(late) {
			return a.is(a.status, want)
		}
	}
}

func (n *regionNode) shows(path, want string, headers ...string) nodeAnswer {
	n.t.Helper()
	return n.repeat(want, "GET", path, "", headers...)
}

func (n *regionNode) status() (st service.Status) {
	n.t.Helper()
	n.get("/v1/status").is(200).into(&st)
	return st
}

func (n *regionNode) stores(space string) bool {
	n.t.Helper()
	return slices.ContainsFunc(n.status().Spaces, func(s service.SpaceStatus) bool { return s.Space == space })
}

func userSays(text string) string { return `{"role":"user","content":"` + text + `"}` }

// open opens a session with one message, and returns its path.
func (n *regionNode) open(space, id, text string) string {
	n.t.Helper()
	sessions := "/v1/spaces/" + space + "/sessions"
	n.ask("POST", sessions, `{"id":"`+id+`"}`).is(201)
	n.ask("POST", sessions+"/"+id+"/messages", userSays(text)).is(201)
	return sessions + "/" + id
}

// attach stores a file with a message that names it, and returns the file's id.
func (n *regionNode) attach(session, content string) string {
	n.t.Helper()
	id := n.ask("POST", session+"/files", content, "Content-Type", "text/plain").is(201).field("id")
	n.ask("POST", session+"/messages", `{"role":"user","content":[{"type":"file","file":{"file_id":"`+id+`"}}]}`).is(201)
	return id
}

// files counts the files of sessions that the node stores.
func (n *regionNode) files() uint64 {
	n.t.Helper()
	stock, found := e2etest.Stocks(n.t, n.url)["files"]
	if !found {
		n.t.Fatal("the status has no inventory of files")
	}
	return stock.Items
}

// largeText returns a text that is too long for an op.
func largeText(word string) string { return strings.Repeat(word+" ", 400_000/len(word)) }
