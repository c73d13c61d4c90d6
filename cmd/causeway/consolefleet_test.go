package main

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/reports"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/service/fleetview"
	"github.com/causeway-sync/causeway/internal/testing/browsertest"
	"github.com/causeway-sync/causeway/internal/testing/e2e/e2etest"
	"github.com/causeway-sync/causeway/internal/testing/need"
	"github.com/causeway-sync/causeway/internal/testing/porttest"
	"github.com/causeway-sync/causeway/protocol"
)

const (
	chainShops = 2000
	slowShop   = "shop-1234"
	slowSite   = `Leeds <img src=x><b>Mall</b>`
)

// fedChain is a real core node that hears of 2,000 shops. The test plays the shops, and the core node that they are attached to.
type fedChain struct {
	t      *testing.T
	url    string
	bus    *nats.Conn
	behind atomic.Bool  // slowShop is
	mute   atomic.Bool  // slowShop gives no findings
	cutOff atomic.Int64 // so many shops are, from the first on
}

func newFedChain(t *testing.T) *fedChain {
	t.Helper()
	cfg := core.DefaultConfig() // without certificates, so it takes reports from the test
	cfg.Node, cfg.Data, cfg.API, cfg.NATS = "core-1", t.TempDir(), porttest.Address(t), porttest.Address(t)
	startCore(t, cfg)
	e2etest.AwaitReady(t, "http://"+cfg.API)
	bus, err := nats.Connect("nats://" + cfg.NATS)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(bus.Close)
	c := &fedChain{t: t, url: "http://" + cfg.API, bus: bus}
	e2etest.Await(t, "the core takes reports", func() bool {
		c.report(1)
		return c.view().Total == 1
	})
	for n := 2; n <= chainShops; n++ {
		c.report(n)
	}
	if _, err := bus.Subscribe(protocol.DeliverSubject(slowShop), c.answerExamination); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	t.Cleanup(func() { <-ended })
	go func() {
		defer close(ended)
		for rosters := time.Tick(time.Second); t.Context().Err() == nil; <-rosters {
			c.tellRoster()
		}
	}()
	return c
}

func shopName(n int) string { return fmt.Sprintf("shop-%04d", n) }

func (c *fedChain) publish(subject string, data []byte, err error) {
	if err == nil {
		err = c.bus.Publish(subject, data)
	}
	if err != nil {
		c.t.Errorf("publish to %s: %v", subject, err)
	}
}

// report has a shop report. Each tenth has an older release, and each fourth a smaller model.
func (c *fedChain) report(n int) {
	r := protocol.NodeReport{Node: shopName(n), Site: fmt.Sprint("High Street ", n), Version: "0.7.0", Core: "core-2", Absence: []byte("{}"),
		BytesFree: 20e9,
		Models:    []protocol.ModelUse{{Model: "assistant", Serves: "large", State: service.ModelAnswering}}}
	if n%10 == 0 {
		r.Version = "0.6.0"
	}
	if n%4 == 0 {
		r.Models[0].Serves = "small"
	}
	r.Rollouts = []protocol.RolloutUse{promptAt(n)}
	if r.Node == slowShop {
		r.Site = slowSite
	}
	data, err := protocol.AppendMessage(nil, r)
	c.publish(protocol.ReportSubject(r.Node), data, err)
}

// tellRoster sends what a core node tells the others about its edges.
func (c *fedChain) tellRoster() {
	type entry struct {
		Node   string `json:"node"`
		Report int64  `json:"report"`
		Closed bool   `json:"closed,omitempty"`
		Owed   int64  `json:"owed,omitempty"`
	}
	edges := make([]entry, chainShops)
	for i := range edges {
		edges[i] = entry{Node: shopName(i + 1), Report: time.Hour.Milliseconds(), Closed: int64(i) < c.cutOff.Load()}
		if edges[i].Node == slowShop && c.behind.Load() {
			edges[i].Owed = (3 * time.Hour).Milliseconds()
		}
	}
	data, err := json.Marshal(map[string]any{"core": "core-2", "measures": true, "edges": edges})
	c.publish("cw.cores.edges", data, err)
}

func (c *fedChain) answerExamination(m *nats.Msg) {
	ask, err := protocol.DecodeMessage(m.Data)
	request, ok := ask.(protocol.NodeReport)
	if !ok {
		c.t.Errorf("the core sends %T, %v", ask, err)
		return
	}
	if request.Examine == 0 { // it asks for a report, and has one
		return
	}
	found, err := reports.EncodeFindings(service.Findings{SystemTime: time.Now(), Log: []string{"the line is thin"},
		Status: service.Status{Node: slowShop, Version: "0.7.0", Started: time.Now()}})
	if err != nil {
		c.t.Error(err)
		return
	}
	if c.mute.Load() {
		found = []byte("noise") // the core takes this as it takes silence, but at once
	}
	data, err := protocol.AppendMessage(nil, protocol.NodeReport{Node: slowShop, Examine: request.Examine, Findings: found})
	c.publish(trust.DiagnosisSubject(slowShop), data, err)
}

func (c *fedChain) view() fleetview.View {
	var answer struct{ Fleet fleetview.View }
	e2etest.Call(c.t, "GET", c.url+"/v1/cluster/overview", nil, 200, &answer)
	return answer.Fleet
}

// firstScreens waits until the status and the console say so, and checks their sizes.
func (c *fedChain) firstScreens(o operator, name, inStatus, inConsole string) {
	t := c.t
	t.Helper()
	var status string
	e2etest.Await(t, "the status says "+inStatus, func() bool {
		status = ok(t, "status", "--node", c.url)
		return strings.Contains(status, inStatus)
	})
	if lines := strings.Count(status, "\n"); lines > 60 {
		t.Errorf("%s: the status has %d lines, want at most 60:\n%s", name, lines, status)
	}
	t.Logf("%s:\n%s", name, status)
	if size := len(e2etest.Page(t, c.url+"/v1/cluster/overview?past=true")); size > 30_000 {
		t.Errorf("%s: the console loads %d bytes at each look", name, size)
	}
	o.Eval(`document.dispatchEvent(new Event("visibilitychange"))`) // it looks again at once
	o.sees(inConsole)
	for _, width := range []int{390, 1280} {
		o.Size(width, 800)
		height, err := strconv.Atoi(o.Eval(`String(document.documentElement.scrollHeight)`))
		first := o.Eval(`document.querySelector("[name=search]").getBoundingClientRect().bottom + scrollY < innerHeight`)
		if err != nil || height > 3*800 || first != "true" {
			t.Errorf("%s, %d wide: the page has %d pixels (%v), search on the first screen: %s", name, width, height, err, first)
		}
		t.Logf("%s, %d wide: %d pixels", name, width, height)
	}
}

// TestConsoleOfAChain: among 2,000 shops an operator finds the one that is behind, and opens it.
//
//test:norace tests pages, with the same nodes as other tests
func TestConsoleOfAChain(t *testing.T) {
	t.Parallel()
	need.Full(t)
	browsertest.Path(t)
	c := newFedChain(t)
	o := openConsole(t, c.url+"/console/")
	click := func(text string) {
		t.Helper()
		o.Until(fmt.Sprintf(`[...document.querySelectorAll("main a")].some((a) => a.textContent === %q && (a.click(), true))`, text))
	}
	rows := func(n int, first string) {
		t.Helper()
		o.Until(fmt.Sprintf(`document.querySelectorAll("tbody tr").length === %d && document.querySelector("tbody a").textContent === %q`, n, first))
	}
	noMarkup := func() {
		t.Helper()
		o.sees(slowSite)
		if made := o.Eval(`document.images.length > 0 || [...document.querySelectorAll("b")].some((b) => b.textContent === "Mall")`); made != "false" {
			t.Error("the name of a site became markup")
		}
	}
	c.firstScreens(o, "well", "all 2000 are well", "Edges: all 2000 are well")
	o.picture("well")

	c.behind.Store(true)
	c.cutOff.Store(29)
	c.firstScreens(o, "trouble", "away: 29, behind: 1, well: 1970", "Edges: 30 of 2000 need a look")
	o.sees("20 more need a look.")
	o.looksRight("trouble")
	click("1 behind")
	rows(1, slowShop)
	o.sees("behind for 3 h")
	noMarkup()
	o.looksRight("behind")
	click(slowShop)
	o.sees("Behind for 3 h", "the line is thin")
	noMarkup()
	o.looksRight("edge")

	o.Eval(`location.hash = ""`)
	click("200 × 0.6.0")
	rows(50, "shop-0010")
	click("Next")
	o.sees("51 to 100 of 200")
	rows(50, "shop-0510")
	click("release: 0.6.0 ✕")
	o.sees("1 to 50 of 2,000")
	o.Eval(`document.querySelector("[name=search]").focus()`)
	o.Type("leeds <IMG")
	o.Enter()
	rows(1, slowShop)
	o.Eval(`location.hash = ""`)
	click("1,971 edges")
	o.sees("core node: core-2", "1 to 50 of 1,971")
	o.Eval(`location.hash = "edges?degraded=disk_low"`)
	o.sees("0 of 2,000 edges", "What to do:", "No edge matches.")
	o.Eval(`location.hash = "edges?offset=1950"`)
	o.sees("1,951 to 2,000 of 2,000", "shop-2000")
	o.seesNo("Next")

	for flags, want := range map[string]string{"--condition behind": "behind since", "--search leeds": slowShop, "--all": "shop-2000",
		"--release 0.6.0 --model small --condition well": "99 of 2000 edges", "--condition away --json": `"matching":29`} {
		e2etest.Await(t, fmt.Sprintf("status %s shows %q", flags, want), func() bool {
			return strings.Contains(ok(t, append([]string{"status", "--node", c.url}, strings.Fields(flags)...)...), want)
		})
	}
	var all struct{ Edges []service.EdgeStatus }
	e2etest.Call(t, "GET", c.url+"/v1/cluster", nil, 200, &all)
	if len(all.Edges) != chainShops {
		t.Errorf("/v1/cluster has %d edges, want all", len(all.Edges))
	}
	for _, query := range []string{"condition=sad", "offset=-1", "limit=0"} {
		e2etest.Call(t, "GET", c.url+"/v1/cluster/overview?"+query, nil, 400, nil)
	}

	t.Run("a silent shop stays behind", func(t *testing.T) { c.showsSilentShopBehind(o.in(t)) })
	t.Run("rollouts agree with the command", func(t *testing.T) { c.showsRollouts(o.in(t)) })

	c.cutOff.Store(chainShops)
	o.Eval(`location.hash = ""`)
	c.firstScreens(o, "cut", "away: 2000", "Edges: 2000 of 2000 need a look")
	o.picture("cut")
}
