package devcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/core"
	"github.com/causeway-sync/causeway/edge"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/run/process"
	"github.com/causeway-sync/causeway/internal/tool/launch/ports"
)

// localOrigins admits the web pages that this machine serves, such as the chat page and the pages of development servers.
var localOrigins = []string{
	"http://127.0.0.1" + config.AnyPort, "http://localhost" + config.AnyPort, "http://[::1]" + config.AnyPort,
	"https://localhost" + config.AnyPort,
}

// cluster holds the nodes and the links while the cluster runs.
type cluster struct {
	opts    Options
	cores   []*core.Core
	edges   []*edge.Edge
	clients []*client.Client // one for each node
	network *network
	cloud   string // the address of the cloud model, to which the links of the edges lead
	parts   []lifecycle.Part
}

// Started describes a cluster whose addresses accept connections.
type Started struct {
	Overview
	// Token allows everything. Only a secure cluster has one. It is not in the overview, which anyone may read.
	Token     string `json:"token,omitempty"`
	TokenFile string `json:"-"` // holds Token
}

// Run runs a cluster until ctx ends. It calls announce once, when all addresses accept connections. An error from announce
// stops the cluster. Run returns a [*RegionCountError] if the data was made for another number of regions.
func Run(ctx context.Context, o Options, announce func(Started) error) (err error) {
	var reserved ports.Set
	if o.BasePort == 0 {
		if o.BasePort, err = reserved.Base(loopback, o.portOffsets()...); err != nil {
			return err
		}
	}
	return cmp.Or(run(ctx, o, announce), reserved.Release())
}

// run is [Run] once the base port is known.
func run(ctx context.Context, o Options, announce func(Started) error) (err error) {
	if err := o.checkData(); err != nil {
		return err
	}
	if o.Secure || o.Regions > 1 {
		if err := o.foundCluster(); err != nil {
			return err
		}
	}
	var started Started
	if o.Secure {
		started.TokenFile = o.tokenFile()
		if started.Token, err = o.issueToken(); err != nil {
			return err
		}
	}
	control, err := front.Listen(ctx, "control", o.addr(0))
	if err != nil {
		return err
	}
	cl := &cluster{opts: o, network: newNetwork()}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if err = cl.open(ctx, o.Log); err == nil {
		started.Overview = cl.overview()
		err = announce(started)
	}
	if err != nil {
		stop()
		o.Log.Debug("nodes stopped before they were ready", "error", cl.closeParts()) // these errors only follow from err
		return errors.Join(err, control.Close())
	}
	srv := &http.Server{Handler: cl.controlHandler(), ReadHeaderTimeout: 5 * time.Second, ErrorLog: process.ServerLog(o.Log)}
	cl.parts = append(cl.parts, lifecycle.Part{Name: "control",
		Run: func(ctx context.Context) error { return front.Serve(ctx, srv, control) }})
	return lifecycle.Run(ctx, cl.parts...)
}

// open opens every node, but runs none. The core nodes find each other only once they run.
func (cl *cluster) open(ctx context.Context, log *slog.Logger) error {
	if err := cl.openCloud(ctx, log); err != nil {
		return err
	}
	for _, spec := range cl.opts.allCores() {
		c, err := core.Open(ctx, cl.coreConfig(spec), cl.opts.Version, log.With(slog.String("node", spec.name)))
		if err != nil {
			return fmt.Errorf("%s: %w", spec.name, err)
		}
		cl.cores = append(cl.cores, c)
		cl.parts = append(cl.parts, lifecycle.Part{Name: spec.name, Run: c.Run})
	}
	if cl.opts.Regions > 1 {
		if err := cl.linkRegions(ctx); err != nil {
			return err
		}
	}
	for i := 1; i <= cl.opts.Edges; i++ {
		if err := cl.openEdge(ctx, i, log); err != nil {
			return fmt.Errorf("edge-%d: %w", i, err)
		}
	}
	return cl.openClients()
}

func (cl *cluster) coreConfig(c coreSpec) core.Config {
	cfg := core.DefaultConfig()
	cfg.Node = c.name
	cfg.Data = cl.opts.dir(c.name)
	cfg.API = c.api
	cfg.NATS = c.nats
	cfg.Cluster = c.cluster
	cfg.AllowOrigins = localOrigins
	cfg.Models = cl.opts.models(cl.cloud)
	cfg.Insecure = true // admits every account; all listeners are on loopback
	cfg.Gossip = c.gossip
	cfg.Site = cmp.Or(c.region, defaultSite)
	cfg.Tokens.Require = cl.opts.tokenRequirement(cfg.Tokens.Require)
	if peers := cl.opts.coresIn(c.region); len(peers) > 1 {
		cfg.Join = []string{peers[0].gossip}
		for _, p := range peers {
			cfg.Peers = append(cfg.Peers, p.cluster)
		}
	}
	return cfg
}

func (cl *cluster) openEdge(ctx context.Context, i int, log *slog.Logger) error {
	name, region := fmt.Sprintf("edge-%d", i), cl.opts.regionOf(i-1)
	cfg := edge.DefaultConfig()
	cfg.Node = name
	cfg.Data = cl.opts.dir(name)
	cfg.API = cl.opts.addr(edgeAPIOffset + i)
	cfg.Core = nil
	cfg.Spaces = []string{node.AllSpaces}
	cfg.AllowOrigins = localOrigins
	cfg.Insecure = true // as at the core nodes
	cfg.Gossip = cl.opts.addr(edgeGossipOffset + i)
	cfg.Join = []string{cl.opts.coresIn(region)[0].gossip}
	cfg.Site = cmp.Or(region, defaultSite)
	cfg.Tokens.Require = cl.opts.tokenRequirement(cfg.Tokens.Require)
	if cl.opts.Redis {
		cfg.Redis.Listen = cl.opts.addr(edgeRedisOffset + i)
	}
	cloud, err := cl.openProxy(ctx, name, cl.cloud)
	if err != nil {
		return err
	}
	cfg.Models = cl.opts.models(cloud)
	through := make(map[string]string) // the address of this edge's proxy for each core node
	for _, c := range cl.opts.allCores() {
		addr, err := cl.openProxy(ctx, name, c.nats, c.region)
		if err != nil {
			return err
		}
		through[c.nats] = addr
		if c.region == region {
			cfg.Core = append(cfg.Core, "nats://"+addr)
		}
	}
	e, err := edge.Open(ctx, cfg, cl.opts.Version, log.With(slog.String("node", name)))
	if err != nil {
		return err
	}
	e.Through(cl.opts.route(region, through))
	cl.edges = append(cl.edges, e)
	cl.parts = append(cl.parts, lifecycle.Part{Name: name, Run: func(ctx context.Context) error {
		awaitCore(ctx, cl.opts.coresIn(region)[0])
		return e.Run(ctx)
	}})
	return nil
}

// An edge that starts before its core tries again only after a second. So the edges give the core a head start.
const (
	coreHeadStart    = 500 * time.Millisecond
	corePollInterval = 10 * time.Millisecond
)

// awaitCore returns when the core node is ready, or its head start is over.
func awaitCore(ctx context.Context, c coreSpec) {
	ctx, cancel := context.WithTimeout(ctx, coreHeadStart)
	defer cancel()
	for !answersReady(ctx, "http://"+c.api) {
		if lifecycle.Sleep(ctx, corePollInterval) != nil {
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

// closeParts closes the parts that were opened. A part closes only at the end of its run, so each runs with an ended context.
func (cl *cluster) closeParts() error {
	ended, cancel := context.WithCancel(context.Background())
	cancel()
	if len(cl.parts) == 0 {
		return nil
	}
	return lifecycle.Run(ended, cl.parts...)
}
