package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/tool/linkproxy"
)

// devNetwork has the links of causeway dev: one for each edge, and one between the regions.
type devNetwork struct {
	mu    sync.Mutex                 // guards what follows
	links map[string]linkproxy.State // by name, as they were set
	away  map[string]bool            // by region
	ways  []devWay
}

// devWay is the part of a link that leads to one core node, or to the cloud model.
type devWay struct {
	link  string
	needs []string // the way is down while one of these regions is away
	proxy *linkproxy.Proxy
}

// link is the state of a link as people set and read it. Members that
// are absent from a request stay as they are, except that Silent is set together with Up.
type link struct {
	Up        *bool            `json:"up,omitempty"`
	Silent    bool             `json:"silent,omitempty"` // the cut leaves connections open, and passes no bytes
	Latency   *config.Duration `json:"latency,omitempty"`
	Jitter    *config.Duration `json:"jitter,omitempty"`
	Bandwidth *config.Bytes    `json:"bandwidth,omitempty"` // a second, for each connection and direction; 0: no limit
}

// applyTo returns s with the settings of a request.
func (l link) applyTo(s linkproxy.State) linkproxy.State {
	if l.Silent {
		s.Up, s.Hold = true, linkproxy.Both
	} else if l.Up != nil {
		s.Up, s.Hold = *l.Up, linkproxy.Neither
	}
	if l.Latency != nil {
		s.Latency = time.Duration(*l.Latency)
	}
	if l.Jitter != nil {
		s.Jitter = time.Duration(*l.Jitter)
	}
	if l.Bandwidth != nil {
		s.BytesPerSecond = int64(*l.Bandwidth)
	}
	return s
}

func newDevNetwork() *devNetwork {
	return &devNetwork{links: make(map[string]linkproxy.State), away: make(map[string]bool)}
}

// openWay extends a link to an address, and returns the address to dial in its place.
func (d *devCluster) openWay(ctx context.Context, name, to string, needs ...string) (string, error) {
	p := linkproxy.New(net.JoinHostPort(devHost, "0"), to, uint64(len(d.parts)))
	if err := p.Listen(ctx); err != nil {
		return "", err
	}
	d.parts = append(d.parts, lifecycle.Part{Name: fmt.Sprintf("link %s to %s", name, to), Run: p.Run})
	n := d.network
	n.change(func() { n.links[name], n.ways = p.State(), append(n.ways, devWay{name, needs, p}) })
	return p.Addr(), nil
}

// change calls do under the lock, and passes the outcome on to the proxies.
func (n *devNetwork) change(do func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	do()
	for _, way := range n.ways {
		s := n.links[way.link]
		s.Up = s.Up && !slices.ContainsFunc(way.needs, func(region string) bool { return n.away[region] })
		way.proxy.Set(s)
	}
}

// link returns nil if no link has the name.
func (n *devNetwork) link(name string) *link {
	n.mu.Lock()
	defer n.mu.Unlock()
	s, ok := n.links[name]
	if !ok {
		return nil
	}
	silent := s.Hold != linkproxy.Neither
	l := &link{Up: new(s.Up && !silent), Silent: silent, Latency: new(config.Duration(s.Latency)), Jitter: new(config.Duration(s.Jitter))}
	if s.BytesPerSecond > 0 {
		l.Bandwidth = new(config.Bytes(s.BytesPerSecond))
	}
	return l
}

// restore ends all cuts, delays and limits.
func (n *devNetwork) restore() {
	n.change(func() {
		clear(n.away)
		for name := range n.links {
			n.links[name] = linkproxy.State{Up: true}
		}
	})
}

func (n *devNetwork) setLink(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("link")
	if n.link(name) == nil {
		writeProblem(w, http.StatusNotFound, "link_not_found", fmt.Sprintf("there is no edge or link %q here", name))
		return
	}
	var want link
	if !readSetting(w, r, &want, `{"up":false} or {"latency":"80ms","jitter":"20ms","bandwidth":"64KB"}`) {
		return
	}
	if want.Silent && (want.Up == nil || *want.Up) {
		writeProblem(w, http.StatusBadRequest, "malformed_json", `only a cut can be silent: want {"up":false,"silent":true}`)
		return
	}
	n.change(func() { n.links[name] = want.applyTo(n.links[name]) })
	answerJSON(w, http.StatusOK, n.link(name))
}

// devRegion is a region on the control page.
type devRegion struct {
	Name string `json:"name"`
	Up   bool   `json:"up"`
}

func (n *devNetwork) region(name string) devRegion {
	n.mu.Lock()
	defer n.mu.Unlock()
	return devRegion{name, !n.away[name]}
}

// setRegion cuts the core nodes of a region off from all edges and from the other region, or connects them again.
func (d *devCluster) setRegion(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("region")
	if d.opts.regions == 1 || !slices.Contains(devRegions, name) {
		writeProblem(w, http.StatusNotFound, "region_not_found", fmt.Sprintf("there is no region %q here; --regions 2 makes eu and us", name))
		return
	}
	want := struct{ Up bool }{d.network.region(name).Up}
	if readSetting(w, r, &want, `{"up":false} or {"up":true}`) {
		d.network.change(func() { d.network.away[name] = !want.Up })
		answerJSON(w, http.StatusOK, d.network.region(name))
	}
}

// readSetting decodes the body of a request. If it cannot, it answers with an example and returns false.
func readSetting(w http.ResponseWriter, r *http.Request, into any, example string) bool {
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4096))
	dec.DisallowUnknownFields()
	err := dec.Decode(into)
	if err != nil {
		writeProblem(w, http.StatusBadRequest, "malformed_json", fmt.Sprintf("want %s: %v", example, err))
	}
	return err == nil
}
