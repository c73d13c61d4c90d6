package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/examples/chat"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/launch"
)

// devOptions are the flags of causeway dev.
type devOptions struct {
	data         string
	cores, edges int
	regions      int
	base         int
	log          string
	safe         bool   // nodes have certificates, clients need a token
	token        string // likewise
	redis        bool
	json         bool
	site, cloud  devModel
}

const (
	devHost = "127.0.0.1"
	devSite = "dev"
)

// A port is the base port, plus one of these offsets, plus the number of the node. The control has the base port itself.
const (
	devCoreAPI     = 0
	devEdgeAPI     = 100
	devEdgeRedis   = 150
	devCoreNATS    = 200
	devCoreCluster = 300
	devCoreGossip  = 400
	devEdgeGossip  = 450
)

// offsets lists the ports of all nodes, counted from the base port.
func (o devOptions) offsets() (list []int) {
	for i := 1; i <= o.regions*o.cores; i++ {
		list = append(list, devCoreAPI+i, devCoreNATS+i, devCoreCluster+i, devCoreGossip+i)
	}
	for i := 1; i <= o.edges; i++ {
		list = append(list, devEdgeAPI+i, devEdgeRedis+i, devEdgeGossip+i)
	}
	return list
}

func (o devOptions) controlURL() string { return "http://" + o.addr(0) }

func (o devOptions) addr(offset int) string {
	return net.JoinHostPort(devHost, fmt.Sprint(o.base+offset))
}

// devOrigins lets in the pages of this machine, as programs that develop them serve them: that
// of the control is one.
var devOrigins = []string{
	"http://127.0.0.1" + config.AnyPort, "http://localhost" + config.AnyPort, "http://[::1]" + config.AnyPort,
	"https://localhost" + config.AnyPort,
}

func (o devOptions) check() error {
	errs := []error{o.site.check("--model"), o.cloud.check("--cloud-model")}
	if o.cores != 1 && o.cores != 3 && o.cores != 5 {
		errs = append(errs, &config.FieldError{Path: "--cores", Got: fmt.Sprint(o.cores), Rule: "1, 3 or 5"})
	}
	if o.regions < 1 || o.regions > len(devRegions) {
		errs = append(errs, &config.FieldError{Path: "--regions", Got: fmt.Sprint(o.regions), Rule: "1 or 2"})
	}
	if o.edges < 0 || o.edges > 49 {
		errs = append(errs, &config.FieldError{Path: "--edges", Got: fmt.Sprint(o.edges), Rule: "0 to 49"})
	}
	if o.base != 0 && (o.base < 1024 || o.base > 65000) {
		errs = append(errs, &config.FieldError{Path: "--base-port", Got: fmt.Sprint(o.base), Rule: "1024 to 65000, or 0 for free ports"})
	}
	return errors.Join(errs...)
}

// devCluster is a whole cluster in one process, each edge behind a link that
// can be cut.
type devCluster struct {
	opts    devOptions
	cores   []*core.Core
	edges   []*edge.Edge
	clients []*client.Client // one for each node
	network *devNetwork
	cloud   string // the address of the cloud model, to which the links of the edges lead
	parts   []lifecycle.Part
}

func parseDevFlags(args []string) (o devOptions, _ error) {
	fs := newFlags("dev")
	fs.StringVar(&o.data, "data", "data", "`DIR` directory for the data of all nodes; delete it to start over")
	fs.IntVar(&o.cores, "cores", 1, "number of core nodes in each region: 1, 3 or 5")
	fs.IntVar(&o.regions, "regions", 1, "number of regions: 1, or 2 with half of the edges in each and a link that you can cut")
	fs.IntVar(&o.edges, "edges", 2, "number of edges")
	fs.IntVar(&o.base, "base-port", 7000, "`PORT` port from which all ports of the cluster are counted; 0 takes free ports")
	fs.BoolVar(&o.json, "json", false, "print the addresses as one line of JSON")
	fs.BoolVar(&o.redis, "redis", false, "serve Redis clients at each edge")
	fs.BoolVar(&o.safe, "secure", false, "give the nodes certificates, require tokens from clients, and print a token")
	fs.StringVar(&o.log, "log", "warn", "`LEVEL` log level: debug, info, warn or error")
	fs.StringVar(&o.site.url, "model-url", "",
		"`URL` Chat Completions server that no cut affects, such as http://127.0.0.1:8080/v1 (default: a scripted model)")
	fs.StringVar(&o.site.name, "model", "", "`NAME` name of the model at --model-url; clients ask for it as "+devModelName)
	fs.StringVar(&o.site.key, "model-key", "", "`SECRET` reference to the API key for --model-url, such as env:OPENAI_API_KEY")
	fs.StringVar(&o.cloud.url, "cloud-model-url", "",
		"`URL` Chat Completions server that edges ask first, over the link that you can cut")
	fs.StringVar(&o.cloud.name, "cloud-model", "", "`NAME` name of the model at --cloud-model-url")
	fs.StringVar(&o.cloud.key, "cloud-model-key", "", "`SECRET` reference to the API key for --cloud-model-url")
	if err := parseFlags(fs, args); err != nil {
		return o, err
	}
	if err := o.check(); err != nil {
		return o, usageError{err}
	}
	return o, nil
}

func runDev(ctx context.Context, args []string, std streams) error {
	o, err := parseDevFlags(args)
	if err != nil {
		return err
	}
	var reserved launch.PortSet
	if o.base == 0 {
		if o.base, err = reserved.Base(devHost, o.offsets()...); err != nil {
			return err
		}
	}
	return cmp.Or(o.run(ctx, std), reserved.Release())
}

func (o devOptions) run(ctx context.Context, std streams) error {
	log, _, err := newLog(std.err, o.log)
	if err != nil {
		return err
	}
	if err := o.checkData(); err != nil {
		return usageError{err}
	}
	if o.safe || o.regions > 1 {
		if err := o.found(); err != nil {
			return err
		}
	}
	if o.safe {
		if o.token, err = o.issueToken(); err != nil {
			return err
		}
	}
	control, err := front.Listen(ctx, "control", o.addr(0))
	if err != nil {
		return err
	}
	d := &devCluster{opts: o, network: newDevNetwork()}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if err = d.open(ctx, log); err == nil {
		err = d.announce(std.out)
	}
	if err != nil {
		stop()
		log.Debug("nodes stopped before they were ready", "error", d.shut()) // these errors only follow from err
		return errors.Join(err, control.Close())
	}
	srv := &http.Server{Handler: d.control(), ReadHeaderTimeout: 5 * time.Second}
	d.parts = append(d.parts, lifecycle.Part{Name: "control",
		Run: func(ctx context.Context) error { return front.Serve(ctx, srv, control) }})
	return lifecycle.Run(ctx, d.parts...)
}

// open opens every node; those of a core cluster have to run to find each other.
func (d *devCluster) open(ctx context.Context, log *slog.Logger) error {
	if err := d.openCloud(ctx, log); err != nil {
		return err
	}
	for _, at := range d.opts.allCores() {
		c, err := core.Open(ctx, d.coreConfig(at), version(), log.With(slog.String("node", at.name)))
		if err != nil {
			return fmt.Errorf("%s: %w", at.name, err)
		}
		d.cores = append(d.cores, c)
		d.parts = append(d.parts, lifecycle.Part{Name: at.name, Run: c.Run})
	}
	if d.opts.regions > 1 {
		if err := d.linkRegions(ctx); err != nil {
			return err
		}
	}
	for i := 1; i <= d.opts.edges; i++ {
		if err := d.openEdge(ctx, i, log); err != nil {
			return fmt.Errorf("edge-%d: %w", i, err)
		}
	}
	return d.openClients()
}

func (d *devCluster) coreConfig(c devCore) core.Config {
	cfg := core.DefaultConfig()
	cfg.Node, cfg.Data = c.name, d.opts.dir(c.name)
	cfg.API, cfg.NATS, cfg.Cluster = c.api, c.nats, c.cluster
	cfg.AllowOrigins, cfg.Models = devOrigins, d.opts.models(d.cloud)
	cfg.Insecure = true // admits every account; all listeners are on loopback
	cfg.Gossip, cfg.Site = c.gossip, cmp.Or(c.region, devSite)
	cfg.Tokens.Require = d.opts.require(cfg.Tokens.Require)
	if peers := d.opts.coresIn(c.region); len(peers) > 1 {
		cfg.Join = []string{peers[0].gossip}
		for _, p := range peers {
			cfg.Peers = append(cfg.Peers, p.cluster)
		}
	}
	return cfg
}

func (d *devCluster) openEdge(ctx context.Context, i int, log *slog.Logger) error {
	name, in := fmt.Sprintf("edge-%d", i), d.opts.regionOf(i-1)
	cfg := edge.DefaultConfig()
	cfg.Node, cfg.Data, cfg.API = name, d.opts.dir(name), d.opts.addr(devEdgeAPI+i)
	cfg.Core, cfg.Spaces, cfg.AllowOrigins = nil, []string{node.AllSpaces}, devOrigins
	cfg.Insecure = true // as at the core nodes
	cfg.Gossip, cfg.Join, cfg.Site = d.opts.addr(devEdgeGossip+i), []string{d.opts.coresIn(in)[0].gossip}, cmp.Or(in, devSite)
	cfg.Tokens.Require = d.opts.require(cfg.Tokens.Require)
	if d.opts.redis {
		cfg.Redis.Listen = d.opts.addr(devEdgeRedis + i)
	}
	cloud, err := d.openWay(ctx, name, d.cloud)
	if err != nil {
		return err
	}
	cfg.Models = d.opts.models(cloud)
	through := make(map[string]string) // the link of this edge to each core node
	for _, c := range d.opts.allCores() {
		addr, err := d.openWay(ctx, name, c.nats, c.region)
		if err != nil {
			return err
		}
		if through[c.nats] = addr; c.region == in {
			cfg.Core = append(cfg.Core, "nats://"+addr)
		}
	}
	e, err := edge.Open(ctx, cfg, version(), log.With(slog.String("node", name)))
	if err != nil {
		return err
	}
	e.Through(d.opts.route(in, through))
	d.edges = append(d.edges, e)
	d.parts = append(d.parts, lifecycle.Part{Name: name, Run: func(ctx context.Context) error {
		awaitCore(ctx, d.opts.coresIn(in)[0])
		return e.Run(ctx)
	}})
	return nil
}

// An edge that comes before its core tries again after a second. So the edges give the core a head start.
const (
	devCoreHeadStart = 500 * time.Millisecond
	devCorePoll      = 10 * time.Millisecond
)

// awaitCore returns when the core node is ready, or its head start is over.
func awaitCore(ctx context.Context, c devCore) {
	ctx, cancel := context.WithTimeout(ctx, devCoreHeadStart)
	defer cancel()
	for !answersReady(ctx, "http://"+c.api) {
		if lifecycle.Sleep(ctx, devCorePoll) != nil {
			return
		}
	}
}

func answersReady(ctx context.Context, node string) bool {
	c, err := client.New(node)
	if err != nil {
		return false
	}
	c.Tries = 1
	return c.Do(ctx, client.Call{Method: http.MethodGet, Path: "/readyz"}, nil) == nil
}

// shut runs what was opened for the length of an ended context, so that it
// closes what it holds.
func (d *devCluster) shut() error {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	if len(d.parts) == 0 {
		return nil
	}
	return lifecycle.Run(ended, d.parts...)
}

// devNode is one line of the control page.
type devNode struct {
	Name    string `json:"name"`
	Role    string `json:"role"`
	Region  string `json:"region,omitempty"`
	API     string `json:"api"`
	OpenAI  string `json:"openai"`
	Redis   string `json:"redis,omitempty"`
	NATS    string `json:"nats,omitempty"`
	Cluster string `json:"cluster,omitempty"`
	Data    string `json:"data"`
	Link    *link  `json:"link,omitempty"`
}

func (d *devCluster) nodes() []devNode {
	var nodes []devNode
	for _, c := range d.opts.allCores() {
		n := devNode{Name: c.name, Role: "core", Region: c.region, API: "http://" + c.api, NATS: "nats://" + c.nats, Data: d.opts.dir(c.name)}
		n.OpenAI = n.API + devOpenAI
		if d.opts.cores > 1 {
			n.Cluster = c.cluster
		}
		nodes = append(nodes, n)
	}
	for i, e := range d.edges {
		name := fmt.Sprintf("edge-%d", i+1)
		n := devNode{Name: name, Role: "edge", Region: d.opts.regionOf(i), API: "http://" + e.Addr(),
			Data: d.opts.dir(name), Link: d.network.link(name)}
		n.OpenAI = n.API + devOpenAI
		if d.opts.redis {
			n.Redis = "redis://" + d.opts.addr(devEdgeRedis+i+1)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

// overview is the control page.
func (d *devCluster) overview() map[string]any {
	page := map[string]any{"control": d.opts.controlURL(), "nodes": d.nodes()}
	if d.opts.regions > 1 {
		var regions []devRegion
		for _, name := range devRegions {
			regions = append(regions, d.network.region(name))
		}
		page["regions"], page["region_links"] = regions, map[string]*link{devRegionLink: d.network.link(devRegionLink)}
	}
	return page
}

func (d *devCluster) control() http.Handler {
	mux := http.NewServeMux()
	nodes := func(w http.ResponseWriter, _ *http.Request) {
		answerJSON(w, http.StatusOK, d.overview())
	}
	mux.HandleFunc("GET /{$}", nodes)
	mux.HandleFunc("PUT /links/{link}", d.network.setLink)
	mux.HandleFunc("PUT /regions/{region}", d.setRegion)
	mux.Handle("POST /heal", http.NewCrossOriginProtection().Handler(http.HandlerFunc(d.heal)))
	mux.Handle("/scripted/", scripted.Model{})
	var urls []string
	for _, n := range d.nodes() {
		urls = append(urls, n.API)
	}
	mux.HandleFunc("GET /chat/nodes.json", nodes)
	mux.Handle("GET /chat/", http.StripPrefix("/chat", chat.HandlerFor(urls...)))
	return onlyLocalHosts(mux)
}

// onlyLocalHosts keeps out web pages whose own name leads to this machine.
func onlyLocalHosts(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if httpapi.ForeignHost(r, nil) {
			writeProblem(w, http.StatusForbidden, "wrong_host", "the name in Host is not this machine's")
			return
		}
		next.ServeHTTP(w, r)
	})
}

func answerJSON(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	_ = enc.Encode(v) // the client is gone: nobody is left to tell
}

func writeProblem(w http.ResponseWriter, status int, code, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{
		"type": "about:blank", "title": http.StatusText(status), "status": status, "code": code, "detail": detail,
	})
}

// announce prints the addresses. They accept connections from now on.
func (d *devCluster) announce(w io.Writer) error {
	if !d.opts.json {
		d.greet(w)
		return nil
	}
	page := d.overview()
	if d.opts.safe {
		page["token"] = d.opts.token // not on the control page, which anyone may read
	}
	return json.NewEncoder(w).Encode(page)
}

// greet says what runs and what to try.
func (d *devCluster) greet(w io.Writer) {
	fmt.Fprintf(w, "causeway %s: %d core node(s), %d edge(s), data in %s\n\n", version(), len(d.cores), d.opts.edges, d.opts.data)
	for _, n := range d.nodes() {
		where := n.API
		if n.Redis != "" {
			where += "  " + n.Redis
		}
		if n.Region != "" {
			where += "  in region " + n.Region
		}
		fmt.Fprintf(w, "  %-8s %s\n", n.Name, where)
	}
	control := d.opts.controlURL()
	fmt.Fprintf(w, "  %-8s %s\n", "control", control)
	if d.opts.safe {
		fmt.Fprintf(w, "  %-8s %s/chat/#token=%s\n\n", "chat", control, d.opts.token)
		fmt.Fprintf(w, "Clients need a token:\n  export %s=%s\n\n", envToken, d.opts.tokenFile())
	} else {
		fmt.Fprintf(w, "  %-8s %s/chat/\n\n", "chat", control)
	}
	d.greetModel(w)
	if len(d.edges) < 2 {
		return
	}
	tour := devTour
	if d.opts.regions > 1 {
		tour = devRegionsTour
	}
	fmt.Fprint(w, strings.NewReplacer("PROGRAM", os.Args[0], "CONTROL", control, "CORE", "http://"+d.opts.addr(1),
		"ONE", "http://"+d.edges[0].Addr(), "TWO", "http://"+d.edges[1].Addr()).Replace(tour))
}

// devTour says what to try. The greeting fills in the words in capitals.
const devTour = `Try, in another terminal:
  PROGRAM session create --node ONE hello
  PROGRAM session append --node ONE hello user "Is my parcel here?"
  PROGRAM session get    --node TWO hello
  curl -X PUT CONTROL/links/edge-1 -d '{"up":false}'      # cut the link of edge-1
  PROGRAM session append --node ONE hello assistant "I am looking."
  PROGRAM session append --node TWO hello user "Anybody there?"
  curl -X PUT CONTROL/links/edge-1 -d '{"up":true}'       # heal it: both sides agree again
  PROGRAM session get    --node TWO hello
Stop with Ctrl-C.
`
