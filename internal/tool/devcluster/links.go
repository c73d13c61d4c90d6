package devcluster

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

// network has the links of the cluster: one for each edge, and one between the regions.
type network struct {
	mu      sync.Mutex                 // guards the fields below
	links   map[string]linkproxy.State // by name, as they were set
	away    map[string]bool            // by region
	proxies []linkProxy
}

// linkProxy is the part of a link that leads to one core node, or to the cloud model.
type linkProxy struct {
	link    string
	regions []string // the proxy is down while one of these regions is away
	proxy   *linkproxy.Proxy
}

// Link is the state of a link as clients of the control server set and read it. Members that
// are absent from a request stay as they are, except that Silent is set together with Up.
type Link struct {
	Up        *bool            `json:"up,omitempty"`
	Silent    bool             `json:"silent,omitempty"` // the cut leaves connections open, and passes no bytes
	Latency   *config.Duration `json:"latency,omitempty"`
	Jitter    *config.Duration `json:"jitter,omitempty"`
	Bandwidth *config.Bytes    `json:"bandwidth,omitempty"` // bytes a second, for each connection and direction; 0: no limit
}

// applyTo returns s with the settings of a request.
func (l Link) applyTo(s linkproxy.State) linkproxy.State {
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

func newNetwork() *network {
	return &network{links: make(map[string]linkproxy.State), away: make(map[string]bool)}
}

// openProxy adds a proxy for an address to a link, and returns the address to dial in its place.
func (cl *cluster) openProxy(ctx context.Context, name, to string, regions ...string) (string, error) {
	p := linkproxy.New(net.JoinHostPort(loopback, "0"), to, uint64(len(cl.parts)))
	if err := p.Listen(ctx); err != nil {
		return "", err
	}
	cl.parts = append(cl.parts, lifecycle.Part{Name: fmt.Sprintf("link %s to %s", name, to), Run: p.Run})
	n := cl.network
	n.update(func() {
		n.links[name] = p.State()
		n.proxies = append(n.proxies, linkProxy{name, regions, p})
	})
	return p.Addr(), nil
}

// update calls change under the lock, and passes the new states on to the proxies.
func (n *network) update(change func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	change()
	for _, p := range n.proxies {
		s := n.links[p.link]
		s.Up = s.Up && !slices.ContainsFunc(p.regions, func(region string) bool { return n.away[region] })
		p.proxy.Set(s)
	}
}

// link returns nil if no link has the name.
func (n *network) link(name string) *Link {
	n.mu.Lock()
	defer n.mu.Unlock()
	s, ok := n.links[name]
	if !ok {
		return nil
	}
	silent := s.Hold != linkproxy.Neither
	l := &Link{Up: new(s.Up && !silent), Silent: silent, Latency: new(config.Duration(s.Latency)), Jitter: new(config.Duration(s.Jitter))}
	if s.BytesPerSecond > 0 {
		l.Bandwidth = new(config.Bytes(s.BytesPerSecond))
	}
	return l
}

// restore ends all cuts, delays and limits.
func (n *network) restore() {
	n.update(func() {
		clear(n.away)
		for name := range n.links {
			n.links[name] = linkproxy.State{Up: true}
		}
	})
}

func (n *network) setLink(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("link")
	if n.link(name) == nil {
		writeProblem(w, http.StatusNotFound, "link_not_found", fmt.Sprintf("there is no edge or link %q here", name))
		return
	}
	var want Link
	if !readSetting(w, r, &want, `{"up":false} or {"latency":"80ms","jitter":"20ms","bandwidth":"64KB"}`) {
		return
	}
	if want.Silent && (want.Up == nil || *want.Up) {
		writeProblem(w, http.StatusBadRequest, "malformed_json", `only a cut can be silent: want {"up":false,"silent":true}`)
		return
	}
	n.update(func() { n.links[name] = want.applyTo(n.links[name]) })
	answerJSON(w, http.StatusOK, n.link(name))
}

// Region is a region in the [Overview].
type Region struct {
	Name string `json:"name"`
	Up   bool   `json:"up"`
}

func (n *network) region(name string) Region {
	n.mu.Lock()
	defer n.mu.Unlock()
	return Region{name, !n.away[name]}
}

// setRegion cuts the core nodes of a region off from all edges and from the other region, or connects them again.
func (cl *cluster) setRegion(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("region")
	if cl.opts.Regions == 1 || !slices.Contains(regionNames, name) {
		writeProblem(w, http.StatusNotFound, "region_not_found", fmt.Sprintf("there is no region %q here; --regions 2 makes eu and us", name))
		return
	}
	want := struct{ Up bool }{cl.network.region(name).Up}
	if readSetting(w, r, &want, `{"up":false} or {"up":true}`) {
		cl.network.update(func() { cl.network.away[name] = !want.Up })
		answerJSON(w, http.StatusOK, cl.network.region(name))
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
