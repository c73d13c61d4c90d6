package edge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/cluster/membership"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/sync/clusterid"
	"github.com/causeway-sync/causeway/internal/sync/uplink"
	"github.com/causeway-sync/causeway/protocol"
)

// loadClusterIDs reads which cluster the store belongs to. It is called before this run is noted in the membership file.
func (e *Edge) loadClusterIDs() error {
	e.ids = &membership.EdgeIDs{
		Store:     e.node,
		Node:      e.cfg.Node,
		Addresses: slices.Sorted(slices.Values(slices.Concat(e.cfg.Core, e.cfg.Join))),
		Confirmed: func(r session.Reader) ([]protocol.Feed, error) {
			return uplink.ConfirmedFeeds(r, e.cfg.Node, e.node.Near())
		},
		Log: e.log,
	}
	if e.identity == nil {
		return e.ids.Load(e.node.Prepare, false)
	}
	root := trust.Fingerprint(e.identity.own.Root)
	e.ids.Root = clusterid.From(root)
	before, _ := credentials.ReadMembership(e.cfg.Data) // after an error it has no root, and the core compares
	return e.ids.Load(e.node.Prepare, slices.Equal(before.Root, root[:]))
}

// admitCore is the [link.Config.Admit] of the edge. It keeps a refusal for the status.
func (l *coreLink) admitCore(ctx context.Context, core string, ask link.Asker) error {
	err := l.ids.MeetCore(ctx, core, ask)
	if errors.Is(err, membership.ErrOtherCluster) {
		l.setRefusal(protocol.AttachFailed{Code: protocol.CodeWrongCluster, Detail: err.Error()})
		l.absences.hindered(core + " refused the edge: " + protocol.CodeWrongCluster.String())
	} else if errors.Is(err, membership.ErrHelloUnanswered) {
		l.setRefusal(protocol.AttachFailed{Code: protocol.CodeNotReady, Detail: err.Error()})
	}
	return err
}

// A question to a neighbour has the edge's [clusterid.Hello] in a header, and the answer has the neighbour's ids.
// An edge of another cluster gets the status 409. An edge older than 0.8.0 sends neither header, and is refused.
const (
	helloHeader = "Causeway-Hello"
	idsHeader   = "Causeway-Cluster"
)

// sendWithHello sends a request to a neighbour. It returns [membership.ErrOtherCluster] if the neighbour belongs to another
// cluster.
func (n *near) sendWithHello(req *http.Request) (*http.Response, error) {
	_, refused := n.refusedAt.Load(req.URL.Host)
	hello, err := n.ids.Hello(refused)
	if err != nil {
		return nil, err
	}
	data, err := json.Marshal(hello)
	if err != nil {
		return nil, err
	}
	req.Header.Set(helloHeader, string(data))
	res, err := n.client.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode == http.StatusConflict {
		n.refusedAt.Store(req.URL.Host, nil)
		err = membership.ErrOtherCluster
	} else if res.StatusCode/100 == 2 && res.Header.Values(idsHeader) == nil {
		err = errors.New("it is older than 0.8.0; upgrade it")
	} else {
		err = n.ids.JoinNeighbour(req.Context(), hello, strings.Fields(res.Header.Get(idsHeader)))
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("neighbour at %s: %w", req.URL.Host, err), res.Body.Close())
	}
	return res, nil
}

// compareCluster returns [membership.ErrOtherCluster] for a request from an edge of another cluster.
func (n *near) compareCluster(w http.ResponseWriter, r *http.Request) error {
	text := r.Header.Get(helloHeader)
	if text == "" {
		return nil
	}
	var hello clusterid.Hello
	if err := errors.Join(json.Unmarshal([]byte(text), &hello), hello.IDs.Check()); err != nil {
		return fmt.Errorf("%w: %w", protocol.ErrMalformed, err)
	}
	ids, err := n.ids.HearNeighbour(r.Context(), hello)
	if err == nil {
		w.Header().Set(idsHeader, strings.Join(ids, " "))
	}
	return err
}
