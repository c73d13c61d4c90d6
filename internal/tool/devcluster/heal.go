package devcluster

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/service"
)

const (
	healTimeout      = time.Minute
	healPollInterval = 50 * time.Millisecond
	healChecks       = 2 // good checks in a row: at the first check, a node may not have noticed a cut that has only just ended
)

// heal restores the network, and answers when the cluster has recovered. A test that begins then is not affected by an earlier cut.
func (cl *cluster) heal(w http.ResponseWriter, r *http.Request) {
	cl.network.restore()
	if err := awaitRecovery(r.Context(), cl.clients); err != nil {
		writeProblem(w, http.StatusGatewayTimeout, "not_healed", fmt.Sprintf("the links are restored, but %v", err))
		return
	}
	answerJSON(w, http.StatusOK, cl.overview())
}

// openClients makes the clients by which a heal asks the nodes for their status.
func (cl *cluster) openClients() error {
	for _, n := range cl.nodes() {
		c, err := client.New(n.API)
		if err != nil {
			return err
		}
		c.Tries = 1
		if cl.opts.Secure {
			c.Token = client.TokenFile(cl.opts.tokenFile())
		}
		cl.clients = append(cl.clients, c)
	}
	return nil
}

func awaitRecovery(ctx context.Context, nodes []*client.Client) error {
	deadline := time.Now().Add(healTimeout)
	for goodChecks := 0; goodChecks < healChecks; {
		if err := lifecycle.Sleep(ctx, healPollInterval); err != nil {
			return err
		}
		switch err := checkNodesRecovered(ctx, nodes); {
		case err == nil:
			goodChecks++
		case time.Now().After(deadline):
			return err
		default:
			goodChecks = 0
		}
	}
	return nil
}

func checkNodesRecovered(ctx context.Context, nodes []*client.Client) error {
	all := make([]service.Status, len(nodes))
	for i, c := range nodes {
		if err := c.Do(ctx, client.Call{Method: http.MethodGet, Path: "/v1/status"}, &all[i]); err != nil {
			return fmt.Errorf("a node gives no status: %w", err)
		}
	}
	return checkRecovered(all)
}

// checkRecovered returns nil if all nodes have all writes and reach their models, or else the first thing that is missing.
// An edge's in_sync is not enough: it says nothing of the writes that another edge has yet to send.
func checkRecovered(all []service.Status) error {
	for _, st := range all {
		switch {
		case st.Core != nil && !st.Core.Ready:
			return fmt.Errorf("%s is not ready", st.Node)
		case st.InSync != nil && !*st.InSync:
			return fmt.Errorf("%s is not in sync", st.Node)
		case st.Files.Waiting > 0:
			return fmt.Errorf("%s has files to send", st.Node)
		}
		for _, m := range st.Models {
			if m.DownSince != nil {
				return fmt.Errorf("the model %s is down at %s: %s", m.Serves, st.Node, m.Reason)
			}
		}
		for _, space := range st.Spaces {
			if space.Backlog > 0 {
				return fmt.Errorf("%s has a backlog in the space %s", st.Node, space.Space)
			}
			same := func(s service.SpaceStatus) bool { return s.Space == space.Space && s.Version == space.Version }
			for _, other := range all {
				if space.Ops > 0 && !slices.ContainsFunc(other.Spaces, same) {
					return fmt.Errorf("%s and %s differ in the space %s", st.Node, other.Node, space.Space)
				}
			}
		}
	}
	return nil
}
