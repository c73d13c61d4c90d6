package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/region"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// preview says what an act would affect, or why it would be refused. It changes nothing.
func (s *Service) preview(ctx context.Context, ask trust.AdminAsk) (e trust.Effect, err error) {
	now := s.placed()
	switch {
	case ask.Place != nil:
		final, _, _, err := s.nextStep(now, *ask.Place)
		if err != nil {
			return e, err
		}
		if was := now.Rule(ask.Place.Pattern); was.Pinned && !final.Rule(ask.Place.Pattern).Pinned {
			e.Losses = append(e.Losses, "the pin of "+ask.Place.Pattern+" ends")
		}
		return e, s.compare(ctx, now, final, &e)
	case ask.RemoveRegion != "":
		next, err := s.without(now, ask.RemoveRegion)
		if err != nil {
			return e, err
		}
		s.cfg.Ledger.Read(func(b *trust.Ledger) { e.Cores = b.CoreNodes(ask.RemoveRegion) })
		e.Losses = append(e.Losses, "the tokens that the core nodes of "+ask.RemoveRegion+" made end, and the name cannot be used again")
		e.Losses = append(e.Losses, s.lapsingOrders(e.Cores)...)
		for _, r := range s.cfg.Regions() {
			if r.Name == ask.RemoveRegion {
				e.Unsent = r.Ahead.Ops
			}
		}
		return e, s.compare(ctx, now, next, &e)
	case ask.HandOver != nil:
		return s.previewHandOver(*ask.HandOver)
	case ask.Dismissed() != "":
		return s.previewDismissal(ask)
	}
	return e, fmt.Errorf("this act has no preview: %w", trust.ErrInvalid)
}

// lapsingOrders describes the orders to erase that would not count after the revocation of some core nodes.
func (s *Service) lapsingOrders(cores []string) (losses []string) {
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		for _, d := range b.LapsedOrders(cores...) {
			losses = append(losses, "the order to erase "+d.Node+" with the key "+d.Key+" lapses, unless you give it again")
		}
	})
	return losses
}

// compare notes what loses a copy, and which edges lose or change their region, between two maps.
func (s *Service) compare(ctx context.Context, now, next *region.Map, e *trust.Effect) error {
	if err := now.CheckSigner(s.cfg.Own.Who.Region, next); err != nil && next != now {
		return err
	}
	for i := range next.Rules {
		r := &next.Rules[i]
		if lost := now.Loses(next, r.Pattern); len(lost) > 0 {
			text := fmt.Sprintf("%s loses its copy in %s, and is then %s", r.Pattern, strings.Join(lost, ","), next.Describe(r))
			if !now.Holds(s.cfg.Own.Who.Region, r.Pattern) {
				text += "; this node cannot count its spaces"
			}
			e.Losses = append(e.Losses, text)
		}
	}
	spaces, err := s.cfg.Spaces(ctx)
	for _, space := range spaces {
		if lost := now.Loses(next, space.Space); len(lost) > 0 && space.Ops > 0 {
			e.Spaces, e.Sessions, e.Copies = e.Spaces+1, e.Sessions+space.Sessions, e.Copies+len(lost)
		}
	}
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		for _, n := range b.Nodes() {
			if n.Role == peers.Edge && !n.Revoked && now.Affects(next, n.Region, n.Named(), n.Everything()) {
				e.Edges = append(e.Edges, n.Name)
			}
		}
	})
	return err
}

func (s *Service) previewDismissal(ask trust.AdminAsk) (e trust.Effect, err error) {
	name, role := ask.Dismissed(), peers.Edge
	if err := s.checkOther(name); err != nil {
		return e, err
	}
	var out trust.Revoked
	replaced := false
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		if _, out, err = dismissal(ask, b); slices.Contains(b.CoreNames(), name) {
			role = peers.Core
		}
		replaced = slices.ContainsFunc(b.EarlierDevices()[name], func(d trust.EarlierDevice) bool { return d.Key == out.Key })
	})
	if replaced { // the reports are those of the present device
		e.Losses = []string{"the replaced device " + out.Key + " is revoked; the present " + name + " is not affected"}
		if ask.Erase {
			e.Losses = append(e.Losses, out.Key+" destroys its data, with the writes that it has not sent")
		}
		return e, err
	}
	if role == peers.Core {
		e.Cores, e.Losses = []string{name}, []string{"the tokens that " + name + " made end"}
		e.Losses = append(e.Losses, s.lapsingOrders(e.Cores)...)
		return e, err
	}
	e.Edges = []string{name}
	last := "this region has no report of " + name + ", so its unsent writes are not known"
	for _, edge := range s.cfg.Edges() {
		if edge.Node == name {
			e.Sessions, e.Unsent = edge.Sessions, edge.Backlog+edge.Files
			last = "the counts are those that " + name + " reported at " + edge.Contact.Format(time.RFC3339)
			if edge.Stale {
				last += "; what it has written since is not known"
			}
		}
	}
	switch {
	case ask.Retire != "":
		e.Losses = []string{name + " takes no more writes, and sends what it has", last}
	case ask.Erase:
		e.Losses = []string{name + " destroys its data, with the writes that it has not sent", last}
	default:
		e.Losses = []string{"what " + name + " has not sent no longer reaches the cluster", last}
	}
	return e, err
}

// checkUnused refuses to invite a name that a connected node has: that node is out as soon as the new one joins.
// See also [trust.Ledger.CheckDrained].
func (s *Service) checkUnused(ctx context.Context, i trust.Invited) (err error) {
	name, owner := i.Node, ""
	s.cfg.Ledger.Read(func(b *trust.Ledger) {
		err = b.CheckDrained(i)
		for _, n := range b.NodesNamed(name) {
			if !n.Revoked {
				owner = b.Map().Owner(n.Region)
			}
		}
	})
	if owner == "" || err != nil {
		return err
	}
	here, err := s.Connected(ctx)
	if err != nil {
		return err
	}
	all := s.cfg.Abroad(ctx)
	all[s.cfg.Own.Who.Region] = here
	if _, answered := all[owner]; !answered {
		return fmt.Errorf("%s is the name of a node of region %s, which does not say whether it is in use. A new node would replace it: %w",
			name, owner, region.ErrOutage)
	}
	for in, connected := range all {
		if connected[name] {
			return fmt.Errorf("%s is connected in region %s, and a new node of that name would replace it: %w", name, in, region.ErrOutage)
		}
	}
	return nil
}
