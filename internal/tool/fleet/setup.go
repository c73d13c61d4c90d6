package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/client"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
	"github.com/causeway-sync/causeway/internal/tool/launch"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const (
	coreNodes   = 3
	realShops   = 3 // the first two share a space
	joinAtOnce  = 4
	fillAtOnce  = 100 // light shops that send their history
	sharedSpace = "store-shared"
)

// layOut describes the processes. They listen on loopback, and ask no time server.
func (s *stage) layOut() error {
	layout, err := launch.Layout(&s.reserved, s.dir, coreNodes, realShops+1)
	if err != nil {
		return err
	}
	var all []*node
	for i, cfg := range layout {
		cfg.Binary, cfg.Flags = s.binary, []string{"--clock.chrony=off"}
		if i == len(layout)-1 {
			cfg.Node, cfg.Data = "office", filepath.Join(s.dir, "office")
		}
		n, err := newNode(cfg)
		if err != nil {
			return err
		}
		all = append(all, n)
	}
	s.cores, s.office = all[:coreNodes], all[len(all)-1]
	for i, n := range all[coreNodes : coreNodes+realShops] {
		space := sharedSpace
		if i >= 2 {
			space = "store-" + n.name()
		}
		n.space = space
		s.reals = append(s.reals, &realShop{node: n, session: n.api.Session(space, "talk-"+n.name())})
	}
	s.wires.listenAt(s.cores)
	return nil
}

// found starts a new core, as the manual does, and saves its keys.
func (s *stage) found(ctx context.Context) error {
	first := s.cores[0]
	if err := s.administer(ctx, first, "cluster", "found", "chain", "--name", first.name()); err != nil {
		return err
	}
	for _, n := range s.cores {
		if n != first {
			if err := s.join(ctx, n, "--core"); err != nil {
				return err
			}
		}
		if err := s.start(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range s.cores {
		if err := s.await(ctx, n.name()+" is ready", n.ready); err != nil {
			return err
		}
		if err := s.administer(ctx, n, "cluster", "keys", n.keys()); err != nil {
			return err
		}
	}
	return nil
}

// keys is the file with the saved keys of a core node.
func (n *node) keys() string { return n.Data + ".keys" }

func (s *stage) join(ctx context.Context, n *node, as ...string) error {
	invitation, err := s.command(ctx, append([]string{"cluster", "invite", n.name(), "--data", s.cores[0].Data}, as...)...)
	if err != nil {
		return err
	}
	return s.administer(ctx, n, "cluster", "join", invitation)
}

// enrol founds the cluster, and has every edge join with an invitation of its own.
func (s *stage) enrol(ctx context.Context) error {
	if err := s.found(ctx); err != nil {
		return err
	}
	if err := s.join(ctx, s.office, "--spaces", "*"); err != nil {
		return err
	}
	for _, shop := range s.reals {
		if err := s.join(ctx, shop.node, "--spaces", shop.session.Space+","+light.FleetSpace+":read"); err != nil {
			return err
		}
	}
	s.say("the core is ready")
	s.lights = make([]*light.Edge, s.shops-realShops)
	done := s.progress("have joined")
	err := inParallel(ctx, len(s.lights), joinAtOnce, func(ctx context.Context, i int) error {
		name, space := fmt.Sprintf("shop-%04d", i+1), fmt.Sprintf("store-%04d", i+1)
		own, err := s.joinLight(ctx, name, space)
		if err != nil {
			return fmt.Errorf("enrol %s: %w", name, err)
		}
		s.lights[i], err = light.New(light.Config{Own: own, Space: space, Cores: s.office.Core, Starts: s.feeds,
			Rollouts: []string{judgedRollout, trialRollout}, Counts: &s.counts})
		done()
		return err
	})
	if err != nil {
		return err
	}
	return s.listNodes(ctx)
}

// listNodes checks that the list of nodes has them all.
func (s *stage) listNodes(ctx context.Context) error {
	out, err := s.command(ctx, "cluster", "nodes", "--data", s.cores[0].Data)
	if err != nil {
		return err
	}
	listed, want := strings.Count(out, "\n"), len(s.nodes())+len(s.lights) // the first line is the table's head
	s.check(listed == want, "`cluster nodes` lists %d nodes; want %d", listed, want)
	return nil
}

// joinLight is join without two processes for each shop.
func (s *stage) joinLight(ctx context.Context, name, space string) (*credentials.Set, error) {
	ctx, cancel := context.WithTimeout(ctx, s.patience)
	defer cancel()
	invited := trust.Invited{Node: name, Role: peers.Edge, Uses: 1, Until: time.Now().Add(time.Hour),
		Spaces: []trust.Grant{{Space: light.FleetSpace}, {Space: space, Write: true}}}
	told, err := link.Administer(ctx, s.cores[0].Data, trust.AdminAsk{Invite: &invited})
	if err != nil {
		return nil, err
	}
	return link.Join(ctx, filepath.Join(s.dir, "light", name), told.Invitations[0], "")
}

// progress returns a function to call for each light shop that is done. It prints a line for each tenth of them.
func (s *stage) progress(what string) func() {
	var count atomic.Int64
	return func() {
		n := int(count.Add(1))
		if n%max(len(s.lights)/10, 50) == 0 || n == len(s.lights) {
			s.say("%d of %d light shops %s", n, len(s.lights), what)
		}
	}
}

// fill brings the history of all shops to the core and to head office, and starts the writers.
func (s *stage) fill(ctx context.Context) error {
	if err := s.start(ctx, s.office); err != nil {
		return err
	}
	err := inParallel(ctx, len(s.reals), len(s.reals), func(ctx context.Context, i int) error { return s.age(ctx, s.reals[i]) })
	if err != nil {
		return err
	}
	s.say("the real shops have started %d times", s.feeds)
	done := s.progress("have sent their history")
	err = inParallel(ctx, len(s.lights), fillAtOnce, func(ctx context.Context, i int) error {
		shop := s.lights[i]
		s.background(shop.Run)
		defer done()
		return s.await(ctx, shop.Space()+" is at the core", func(context.Context) error {
			if shop.Released() < shop.Ops() {
				return fmt.Errorf("%d of %d ops have a receipt", shop.Released(), shop.Ops())
			}
			return nil
		})
	})
	if err != nil {
		return err
	}
	if err := s.serveCustomers(ctx); err != nil {
		return err
	}
	if err := s.startWriters(ctx); err != nil {
		return err
	}
	return s.settle(ctx)
}

// age gives a real shop its feeds: it starts again and again, and writes each time. It runs afterwards.
func (s *stage) age(ctx context.Context, shop *realShop) error {
	for start := range s.feeds {
		if start > 0 {
			if err := shop.stop(); err != nil {
				return err
			}
		}
		if err := s.start(ctx, shop.node); err != nil {
			return err
		}
		err := s.await(ctx, shop.name()+" opens its session", func(ctx context.Context) error {
			_, err := shop.session.Open(ctx, client.Opening{})
			return err
		})
		if err != nil {
			return err
		}
		if err := shop.write(ctx, light.Text()); err != nil {
			return err
		}
	}
	return nil
}
