package devcluster

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/causeway-sync/causeway/examples/chat"
	"github.com/causeway-sync/causeway/internal/api/httpapi"
	"github.com/causeway-sync/causeway/internal/modelserver/scripted"
)

// Overview is the page of the control server.
type Overview struct {
	Control     string           `json:"control"` // the URL of the control server
	Nodes       []Node           `json:"nodes"`   // the core nodes, then the edges
	RegionLinks map[string]*Link `json:"region_links,omitempty"`
	Regions     []Region         `json:"regions,omitempty"`
}

// Node is a node in the [Overview].
type Node struct {
	Name    string `json:"name"`
	Role    string `json:"role"`
	Region  string `json:"region,omitempty"`
	API     string `json:"api"`
	OpenAI  string `json:"openai"`
	Redis   string `json:"redis,omitempty"`
	NATS    string `json:"nats,omitempty"`
	Cluster string `json:"cluster,omitempty"`
	Data    string `json:"data"`
	Link    *Link  `json:"link,omitempty"`
}

func (cl *cluster) overview() Overview {
	page := Overview{Control: cl.opts.controlURL(), Nodes: cl.nodes()}
	if cl.opts.Regions > 1 {
		for _, name := range regionNames {
			page.Regions = append(page.Regions, cl.network.region(name))
		}
		page.RegionLinks = map[string]*Link{regionLinkName: cl.network.link(regionLinkName)}
	}
	return page
}

func (cl *cluster) nodes() []Node {
	var nodes []Node
	for _, c := range cl.opts.allCores() {
		n := Node{Name: c.name, Role: "core", Region: c.region, API: "http://" + c.api, NATS: "nats://" + c.nats, Data: cl.opts.dir(c.name)}
		n.OpenAI = n.API + openAIPath
		if cl.opts.Cores > 1 {
			n.Cluster = c.cluster
		}
		nodes = append(nodes, n)
	}
	for i, e := range cl.edges {
		name := fmt.Sprintf("edge-%d", i+1)
		n := Node{Name: name, Role: "edge", Region: cl.opts.regionOf(i), API: "http://" + e.Addr(),
			Data: cl.opts.dir(name), Link: cl.network.link(name)}
		n.OpenAI = n.API + openAIPath
		if cl.opts.Redis {
			n.Redis = "redis://" + cl.opts.addr(edgeRedisOffset+i+1)
		}
		nodes = append(nodes, n)
	}
	return nodes
}

func (cl *cluster) controlHandler() http.Handler {
	mux := http.NewServeMux()
	nodes := func(w http.ResponseWriter, _ *http.Request) {
		answerJSON(w, http.StatusOK, cl.overview())
	}
	mux.HandleFunc("GET /{$}", nodes)
	mux.HandleFunc("PUT /links/{link}", cl.network.setLink)
	mux.HandleFunc("PUT /regions/{region}", cl.setRegion)
	mux.Handle("POST /heal", http.NewCrossOriginProtection().Handler(http.HandlerFunc(cl.heal)))
	mux.Handle("/scripted/", scripted.Model{})
	var urls []string
	for _, n := range cl.nodes() {
		urls = append(urls, n.API)
	}
	mux.HandleFunc("GET /chat/nodes.json", nodes)
	mux.Handle("GET /chat/", http.StripPrefix("/chat", chat.HandlerFor(urls...)))
	return onlyLocalHosts(mux)
}

// onlyLocalHosts refuses requests from web pages whose own host name resolves to this machine.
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
	_ = enc.Encode(v) // fails only if the client is gone
}

func writeProblem(w http.ResponseWriter, status int, code, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{
		"type": "about:blank", "title": http.StatusText(status), "status": status, "code": code, "detail": detail,
	})
}
