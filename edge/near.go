package edge

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/front"
	"github.com/causeway-sync/causeway/internal/node"
	"github.com/causeway-sync/causeway/internal/run/config"
	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/sync/neighbours"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// near is how a [uplink.Uplink] reaches the other edges of the site, and they it.
type near struct {
	site   string
	node   *node.Node
	sync   *node.Sync   // set before Run
	ring   *gossip.Ring // likewise
	client *http.Client
	secure bool // the cluster was founded: the transport of client does not tell, it sets itself up at the first request
	access *front.Access
	log    *slog.Logger

	attachedTo func() string             // see [coreLink.attachedTo]; set before Run
	ids        *membership.EdgeIDs       // set before Run
	refusedAt  sync.Map                  // addresses of the neighbours that need proofs in a hello
	heardAlone atomic.Pointer[time.Time] // when a neighbour last said that it has no core
	renewed    atomic.Pointer[time.Time] // when this edge last got another certificate

	mu    sync.Mutex        // guards what follows
	addrs map[string]string // where the neighbours' APIs are
	met   map[string]directly
}

// directly is what this node had to do with a neighbour.
type directly struct {
	at  time.Time // of the last answer
	ops uint64    // taken
}

// pullPath is where neighbours ask. It is no part of the API for clients.
const pullPath = "/v1/sync/pull"

// wireType is the type of encoded messages. No web page may send it unasked.
const wireType = "application/x-causeway"

// pullTimeout is how much longer than the neighbour waits an answer may take.
const pullTimeout = 5 * time.Second

// nearIdle is how long an edge keeps an unused connection to a neighbour.
const nearIdle = time.Minute

// justRenewed reports whether there may be connections on which this edge has shown its former certificate. They are closed
// after their next use, since that certificate has other rights or is revoked.
func (n *near) justRenewed() bool {
	at := n.renewed.Load()
	return at != nil && time.Since(*at) < 2*nearIdle
}

func newNear(cfg Config, n *node.Node, access *front.Access, log *slog.Logger) *near {
	certificates := access.ToNeighbours()
	return &near{
		site: cfg.Site, node: n, access: access, log: log, addrs: make(map[string]string), met: make(map[string]directly),
		client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 2, IdleConnTimeout: nearIdle,
			TLSClientConfig: certificates},
			// A redirect could lead to plain HTTP, where no certificate limits the answer.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }},
		secure: certificates != nil,
	}
}

// Neighbours implements [neighbours.Transport].
func (n *near) Neighbours() (names []string) {
	if n.ring == nil {
		return nil
	}
	members := n.ring.Members()
	n.mu.Lock()
	defer n.mu.Unlock()
	clear(n.addrs)
	for _, m := range members {
		if m.Role == peers.Edge && m.Site == n.site && m.API != "" && m.State != peers.Self && m.State != peers.Away {
			names = append(names, m.Node)
			n.addrs[m.Node] = m.API
		}
	}
	return names
}

func (n *near) address(name string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.addrs[name]
}

// Pull implements [neighbours.Transport].
func (n *near) Pull(name string, question []byte, alone bool, then func(answer []byte, err error)) {
	addr := n.address(name)
	n.sync.Work(func(ctx context.Context) func() {
		answer, err := n.post(ctx, addr, question, alone)
		return func() { then(answer, err) }
	})
}

// Pulled implements [neighbours.Transport].
func (n *near) Pulled(name string, ops int, err error) {
	switch {
	case err == nil:
		n.mu.Lock()
		n.met[name] = directly{at: time.Now(), ops: n.met[name].ops + uint64(ops)}
		n.mu.Unlock()
	case errors.Is(err, protocol.ErrMalformed), errors.Is(err, trust.ErrSpace):
		n.node.MessageDropped()
		n.log.Warn("what a neighbour said is refused", slog.String("neighbour", name), slog.Any("error", err))
	default:
		n.log.Debug("neighbour not synced with", slog.String("neighbour", name), slog.Any("error", err))
	}
}

// scheme is how a neighbour is spoken to: by HTTPS beyond loopback, once the cluster was founded.
func (n *near) scheme(addr string) string {
	if n.secure && config.CheckListen("api", addr, false) != nil {
		return "https"
	}
	return "http"
}

// post sends a question; an empty answer says that there is nothing new.
func (n *near) post(ctx context.Context, addr string, question []byte, alone bool) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, peers.PullWait+pullTimeout)
	defer cancel()
	to := url.URL{Scheme: n.scheme(addr), Host: addr, Path: pullPath, RawQuery: url.Values{"alone": {fmt.Sprint(alone)}}.Encode()}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to.String(), bytes.NewReader(question))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", wireType)
	req.Close = n.justRenewed()
	res, err := n.sendWithHello(req)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	switch res.StatusCode {
	case http.StatusNoContent:
		return nil, nil
	case http.StatusOK:
		answer, err := io.ReadAll(io.LimitReader(res.Body, protocol.MaxMessageBytes+1))
		if err == nil {
			err = n.access.ByNeighbour(res.TLS, answer)
		}
		return answer, err
	default:
		return nil, fmt.Errorf("neighbour at %s: %s", addr, res.Status)
	}
}

// mount has neighbours answered beside the API.
func (n *near) mount(api http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != pullPath && r.URL.Path != filePath {
			api.ServeHTTP(w, r)
			return
		}
		n.serve(w, r)
	})
}

func (n *near) serve(w http.ResponseWriter, r *http.Request) {
	if r.Method != http.MethodPost || r.Header.Get("Content-Type") != wireType {
		http.Error(w, "only neighbours ask here", http.StatusUnsupportedMediaType)
		return
	}
	if n.justRenewed() {
		w.Header().Set("Connection", "close")
	}
	who, err := n.access.FromNeighbour(r)
	if err != nil {
		http.Error(w, "only neighbours ask here", http.StatusForbidden)
		return
	}
	data, err := io.ReadAll(http.MaxBytesReader(w, r.Body, protocol.MaxMessageBytes))
	if err != nil {
		http.Error(w, "the question is too long", http.StatusRequestEntityTooLarge)
		return
	}
	var answer []byte
	err = n.compareCluster(w, r)
	if err == nil {
		answer, err = n.answer(r, who, data)
	}
	switch {
	case errors.Is(err, membership.ErrOtherCluster):
		http.Error(w, "this node is of another cluster", http.StatusConflict)
	case errors.Is(err, trust.ErrSpace), errors.Is(err, trust.ErrForbidden):
		n.node.MessageDropped()
		n.log.Warn("question of a neighbour refused", slog.String("neighbour", who.Name), slog.Any("error", err))
		http.Error(w, "the question is not within the node's certificate", http.StatusForbidden)
	case errors.Is(err, neighbours.ErrStranger):
		http.Error(w, "this node is of another cluster", http.StatusForbidden)
	case errors.Is(err, neighbours.ErrManyQuestions):
		http.Error(w, "too many questions", http.StatusServiceUnavailable)
	case errors.Is(err, protocol.ErrMalformed):
		n.node.MessageDropped()
		http.Error(w, "malformed question", http.StatusBadRequest)
	case err != nil:
		n.log.Warn("neighbour not answered", slog.Any("error", err))
		http.Error(w, "the store cannot be read", http.StatusInternalServerError)
	case answer == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Content-Type", wireType)
		_, _ = w.Write(answer) // a neighbour that is gone asks again
	}
}

// answer returns nil if there is nothing to give.
func (n *near) answer(r *http.Request, who *trust.Identity, question []byte) (_ []byte, err error) {
	if r.URL.Path == filePath {
		return n.answerFile(who, question)
	}
	if who != nil {
		if question, err = who.PassNear(question); err != nil {
			return nil, err
		}
	}
	alone := r.URL.Query().Get("alone") == "true"
	if alone {
		n.heardAlone.Store(new(time.Now()))
	}
	return n.sync.Hear(r.Context(), question, alone)
}

// report says with whom this node synced directly.
func (n *near) report(st *service.Status) {
	if st.Gossip == nil {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for i := range st.Gossip.Members {
		m := &st.Gossip.Members[i]
		if met, ok := n.met[m.Node]; ok {
			m.Direct, m.DirectOps = new(met.at.UTC()), met.ops
		}
	}
}
