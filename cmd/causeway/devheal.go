package main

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
	devHealTimeout = time.Minute
	devHealPoll    = 50 * time.Millisecond
	devHealLooks   = 2 // good ones in a row: at the first, a node may not have noticed a cut that has only just ended
)

// heal restores the network, and answers when the cluster has recovered. A test that begins then meets nothing of an earlier cut.
func (d *devCluster) heal(w http.ResponseWriter, r *http.Request) {
	d.network.restore()
	if err := awaitRecovery(r.Context(), d.clients); err != nil {
		writeProblem(w, http.StatusGatewayTimeout, "not_healed", fmt.Sprintf("the links are restored, but %v", err))
		return
	}
	answerJSON(w, http.StatusOK, d.overview())
}

// openClients makes the clients by which a heal asks the nodes for their status.
func (d *devCluster) openClients() error {
	for _, n := range d.nodes() {
		c, err := client.New(n.API)
		if err != nil {
			return err
		}
		c.Tries = 1
		if d.opts.safe {
			c.Token = client.TokenFile(d.opts.tokenFile())
		}
		d.clients = append(d.clients, c)
	}
	return nil
}

func awaitRecovery(ctx context.Context, nodes []*client.Client) error {
	deadline := time.Now().Add(devHealTimeout)
	for good := 0; good < devHealLooks; {
		if err := lifecycle.Sleep(ctx, devHealPoll); err != nil {
			return err
		}
		switch err := askRecovered(ctx, nodes); {
		case err == nil:
			good++
		case time.Now().After(deadline):
			return err
		default:
			good = 0
		}
	}
	return nil
}

func askRecovered(ctx context.Context, nodes []*client.Client) error {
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
