package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/audit"
	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/protocol/peers"
)

const (
	seenFile  = "seen"      // beside the credentials: name and time of each node
	seeEvery  = time.Minute // between looks who is connected
	tellsSeen = 10          // so many looks are between two questions to the other core nodes
)

// sightings has when each node was connected last, to any core node.
type sightings struct {
	dir string

	mu sync.Mutex       // guards what follows
	at map[string]int64 // in seconds since 1970
}

// openSightings reads what was written down. Without it the times of nodes that are away are
// not known.
func openSightings(data string, log *slog.Logger) *sightings {
	s := &sightings{dir: filepath.Join(data, credentials.Dir), at: make(map[string]int64)}
	text, err := os.ReadFile(filepath.Join(s.dir, seenFile))
	if err == nil {
		err = json.Unmarshal(text, &s.at)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("it is not known when nodes were seen last", slog.Any("error", err))
	}
	if s.at == nil { // the file says null
		s.at = make(map[string]int64)
	}
	return s
}

// note says that nodes are connected.
func (s *sightings) note(now time.Time, names ...string) {
	seen := make(map[string]int64, len(names))
	for _, name := range names {
		seen[name] = now.Unix()
	}
	s.learn(seen, now)
}

// learn takes what a core node has seen. A time to come is that of a wrong clock.
func (s *sightings) learn(seen map[string]int64, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, at := range seen {
		if have, ok := s.at[name]; at <= now.Unix() && (!ok || have < at || have > now.Unix()) {
			s.at[name] = at
		}
	}
}

// all gives the times of all nodes.
func (s *sightings) all() map[string]int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.at)
}

// last is when a node was seen, and zero if nobody knows.
func (s *sightings) last(name string) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if at, ok := s.at[name]; ok {
		return time.Unix(at, 0).UTC()
	}
	return time.Time{}
}

// write keeps the times of the nodes that are known.
func (s *sightings) write(known map[string]bool) error {
	s.mu.Lock()
	maps.DeleteFunc(s.at, func(name string, _ int64) bool { return !known[name] })
	text, err := json.Marshal(s.at)
	s.mu.Unlock()
	if err == nil {
		err = credentials.WriteFile(s.dir, seenFile, text)
	}
	if err != nil {
		return fmt.Errorf("write down when nodes were seen: %w", err)
	}
	return nil
}

// watchNodes notes who is connected, and revokes retired nodes that have sent all, until ctx ends.
func (c *Core) watchNodes(ctx context.Context) error {
	tick := time.NewTicker(seeEvery)
	defer tick.Stop()
	for looks := 1; ; {
		select {
		case <-ctx.Done():
			c.keepSightings()
			return ctx.Err()
		case name := <-c.leaving:
			_, err := c.revoke(ctx, name, false)
			c.access.Audit().Act(audit.Line{By: name, Via: audit.Node, Call: "revoke-node", Target: &audit.Target{Name: name},
				Answer: audit.Answer(err)})
			if err != nil && ctx.Err() == nil {
				c.log.Warn("retired node not revoked yet", slog.String("node", name), slog.Any("error", err))
			}
			continue
		case <-tick.C:
		}
		c.heard(rollTold{Core: c.cfg.Node, Nodes: c.bus.gate.connected()})
		if looks++; looks%tellsSeen == 0 {
			if _, err := c.roll(ctx, rollAsk{}, c.everybody); err != nil && ctx.Err() == nil {
				c.log.Debug("not heard whom other core nodes saw", slog.Any("error", err))
			}
			c.keepSightings()
		}
	}
}

func (c *Core) keepSightings() {
	known := make(map[string]bool)
	c.ledger.Read(func(b *trust.Ledger) {
		for _, n := range b.Nodes() {
			known[n.Name] = true
		}
	})
	if err := c.ledger.seen.write(known); err != nil {
		c.log.Warn("after a restart it is not known when nodes were seen last", slog.Any("error", err))
	}
}

// listNodes lists the nodes of the cluster; with unseen those that nobody has seen for so long,
// and that were not revoked.
func (c *Core) listNodes(ctx context.Context, unseen time.Duration) ([]trust.AdminNode, error) {
	var nodes []trust.Node
	c.ledger.Read(func(b *trust.Ledger) { nodes = b.Nodes() })
	answers, err := c.roll(ctx, rollAsk{}, c.everybody)
	if err != nil {
		return nil, err
	}
	here := make(map[string]bool) // true: with a certificate
	for _, a := range answers {
		here[a.Core] = true
		for name, certified := range a.Nodes {
			here[name] = here[name] || certified
		}
	}
	now := time.Now().UTC()
	list := make([]trust.AdminNode, len(nodes))
	for i, n := range nodes {
		certified, connected := here[n.Name]
		delete(here, n.Name)
		list[i] = adminNode(n)
		list[i].Seen = c.ledger.seen.last(n.Name)
		switch {
		case list[i].State != "":
		case certified:
			list[i].State = "connected"
		case connected:
			list[i].State = "plain"
		default:
			list[i].State = "away"
		}
		if connected && !n.Revoked {
			list[i].Seen = now
		}
	}
	for _, name := range slices.Sorted(maps.Keys(here)) {
		list = append(list, trust.AdminNode{Name: name, Role: peers.Edge, State: "plain", Seen: now})
	}
	c.ledger.Read(func(b *trust.Ledger) { list = append(list, b.Waiting(now)...) })
	if unseen > 0 {
		list = slices.DeleteFunc(list, func(n trust.AdminNode) bool { return !n.Unseen(now.Add(-unseen)) })
	}
	return list, nil
}

// adminNode shows a node as the records have it.
func adminNode(n trust.Node) trust.AdminNode {
	shown := trust.AdminNode{Name: n.Name, Role: n.Role, Key: trust.KeyID(n.Certificate), Spaces: trust.FormatGrants(n.Spaces),
		Joined: n.Certificate.NotBefore}
	switch {
	case n.Revoked:
		shown.State = "revoked"
	case n.Waiting:
		shown.State = "waiting"
	case n.Retired:
		shown.State = "retired"
	}
	return shown
}
