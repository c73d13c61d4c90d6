package live

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// enroll gives a node credentials if the plan wants that and it has none: the first core node
// founds the cluster, and invites the other core nodes. The first of each region invites its edges.
// Callers hold life.
func (r *run) enroll(ctx context.Context, m *member) error {
	if !r.plan.Identities || credentials.Exist(m.dir) {
		return nil
	}
	first := r.cores[0]
	if m.lane == first {
		settings := credentials.Settings{ClusterName: clusterName, Begins: m.plan.Region}
		if _, err := credentials.Found(m.dir, clusterName, first, settings); err != nil {
			return fmt.Errorf("found the cluster: %w", err)
		}
		return nil
	}
	i := trust.Invited{Node: m.plan.Name, Role: peers.Edge, Uses: 1, Until: time.Now().Add(time.Hour)}
	if m.plan.Core {
		i.Role, i.Region = peers.Core, regionOf(r.plan, &m.plan)
	} else {
		first = ownCores(r.plan, &m.plan)[0]
		i.Spaces = grants(m.plan.Spaces, m.plan.Guests > 0)
	}
	return r.administer(ctx, first, m, trust.AdminAsk{Invite: &i}, func(ctx context.Context, told trust.AdminTold) error {
		_, err := link.Join(ctx, m.dir, told.Invitations[0], "")
		return err
	})
}

// administer asks a core node for something about m, until it does it: it may still be
// starting, or have no quorum.
func (r *run) administer(ctx context.Context, at string, m *member, ask trust.AdminAsk,
	then func(context.Context, trust.AdminTold) error,
) error {
	data := filepath.Join(r.dir, at)
	patience, cancel := context.WithTimeout(ctx, r.opt.Patience)
	defer cancel()
	for {
		told, err := link.Administer(patience, data, ask)
		if err == nil {
			err = then(patience, told)
		}
		if err == nil {
			return nil
		}
		if !pause(patience, retryPause) {
			return &startError{m.lane, fmt.Sprintf("%s does not do what an administrator asks for: %v", at, err)}
		}
	}
}

// revoke takes a node out of the cluster.
func (r *run) revoke(ctx context.Context, at string, m *member) error {
	done := func(context.Context, trust.AdminTold) error { return nil }
	return r.administer(ctx, at, m, trust.AdminAsk{Revoke: m.plan.Name}, done)
}

// readmit has a node that was revoked join again, with the data that it has.
func (r *run) readmit(ctx context.Context, m *member) error {
	m.life.Lock()
	err := m.stop()
	if err == nil {
		err = removeAll(filepath.Join(m.dir, credentials.Dir))
	}
	m.life.Unlock()
	if err != nil {
		return err
	}
	return r.startOf(ctx, m)
}

// grants are the rights of an edge: default, and what it carries.
func grants(spaces []string, guests bool) []trust.Grant {
	list, known := []trust.Grant{{Space: "default", Write: true}}, map[string]bool{"default": true}
	if guests {
		spaces = append([]string{trust.Every}, spaces...)
	}
	for _, s := range spaces {
		if !known[s] {
			list, known[s] = append(list, trust.Grant{Space: s, Write: true}), true
		}
	}
	return list
}
