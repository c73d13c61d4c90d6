package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/internal/tool/fleet/light"
)

// sampledShops is of how many light shops all messages are read after each step.
const sampledShops = 25

// settle ends a step. The fleet must catch up while the shops write, because a pause would hide a node that needs
// silence. Only then do the shops pause, for an exact comparison.
func (s *stage) settle(ctx context.Context) error {
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	return s.paused(func() error { return s.compare(ctx) })
}

// catchUp waits until all shops are attached, and the core and head office have what was written before the call.
func (s *stage) catchUp(ctx context.Context) error {
	written, err := s.count(ctx, (*light.Edge).Ops)
	if err != nil {
		return err
	}
	if err := s.await(ctx, "the light shops are in sync", func(context.Context) error { return s.lightsSent(written) }); err != nil {
		return err
	}
	if err := s.awaitOps(ctx, written, false); err != nil {
		return err
	}
	edges := s.nodes()[len(s.cores):]
	for _, n := range edges {
		if err := s.await(ctx, n.name()+" is in sync", n.inSync); err != nil {
			return err
		}
	}
	s.present().inSync = time.Since(s.present().disturbed)
	s.say("all shops are attached and in sync")
	return nil
}

// compare checks that the core and head office hold exactly what the shops hold. No shop may write meanwhile.
func (s *stage) compare(ctx context.Context) error {
	if err := s.await(ctx, "all fresh messages have arrived", s.fresh.allArrived); err != nil {
		return err
	}
	written, err := s.count(ctx, (*light.Edge).Ops)
	if err != nil {
		return err
	}
	if err := s.await(ctx, "the light shops are in sync", func(context.Context) error { return s.lightsSent(written) }); err != nil {
		return err
	}
	held, err := s.count(ctx, (*light.Edge).Held)
	if err != nil {
		return err
	}
	if err := s.awaitOps(ctx, held, true); err != nil {
		return err
	}
	if err := s.awaitFleetSpace(ctx, s.nodes()); err != nil {
		return err
	}
	talks := make(map[string][]light.Talk)
	for _, shop := range s.reals {
		talks[shop.session.Space] = append(talks[shop.session.Space], shop.talk())
	}
	for _, i := range rand.Perm(len(s.lights))[:min(sampledShops, len(s.lights))] {
		talks[s.lights[i].Space()] = s.lights[i].Talks()
	}
	for _, n := range s.holders() {
		if err := s.await(ctx, n.name()+" shows what was written", func(ctx context.Context) error { return n.shows(ctx, talks) }); err != nil {
			return err
		}
	}
	s.note("ok: no write is lost: each core node and head office hold the %d ops of all %d spaces, and show the messages of %d",
		sum(held), len(held), len(talks))
	return nil
}

// opCounts has a number of ops for each space.
type opCounts map[string]uint64

func sum(counts opCounts) (ops uint64) {
	for _, n := range counts {
		ops += n
	}
	return ops
}

// count returns how many ops the real shops hold, and what ops says for each light shop.
func (s *stage) count(ctx context.Context, ops func(*light.Edge) uint64) (opCounts, error) {
	counts := make(opCounts)
	for _, shop := range s.lights {
		counts[shop.Space()] = ops(shop)
	}
	for _, shop := range s.reals {
		status, err := shop.status(ctx)
		if err != nil {
			return nil, err
		}
		for _, space := range status.Spaces {
			if space.Space == shop.session.Space {
				counts[space.Space] = max(counts[space.Space], space.Ops)
			}
		}
	}
	return counts, nil
}

// lightsSent returns an error unless all light shops are attached, and have receipts for so many ops.
func (s *stage) lightsSent(written opCounts) error {
	detached, behind := 0, 0
	for _, shop := range s.lights {
		if shop.AttachedTo() == "" {
			detached++
		}
		if shop.Released() < written[shop.Space()] {
			behind++
		}
	}
	if detached+behind > 0 {
		return fmt.Errorf("%d are not attached, and %d wait for receipts", detached, behind)
	}
	return nil
}

// awaitOps waits until the core nodes and head office hold at least so many ops, or exactly so many.
func (s *stage) awaitOps(ctx context.Context, written opCounts, exactly bool) error {
	for _, n := range s.holders() {
		err := s.await(ctx, n.name()+" holds all writes", func(ctx context.Context) error {
			status, err := n.status(ctx)
			if err != nil {
				return err
			}
			return holds(status.Spaces, written, exactly)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func holds(spaces []service.SpaceStatus, written opCounts, exactly bool) error {
	held := make(map[string]service.SpaceStatus, len(spaces))
	for _, space := range spaces {
		held[space.Space] = space
	}
	var wrong []string
	for name, want := range written {
		got := held[name]
		// The core adds checkpoints to the shared space at any time. All its messages are read instead.
		surplus := got.Ops > want && name != sharedSpace
		if got.Ops < want || exactly && (surplus || got.Waiting > 0) {
			wrong = append(wrong, name)
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	first := slices.Min(wrong)
	return fmt.Errorf("%d spaces differ; %s has %d ops, of which %d wait, and its shop has %d",
		len(wrong), first, held[first].Ops, held[first].Waiting, written[first])
}

// inSync returns an error unless an edge says that it is in sync.
func (n *node) inSync(ctx context.Context) error {
	status, err := n.status(ctx)
	if err != nil {
		return err
	}
	if status.InSync == nil || status.Link == nil {
		return errors.New("its status does not say")
	}
	if !*status.InSync {
		return fmt.Errorf("it says that it is not, and its link is %s", status.Link.State)
	}
	return nil
}

// shows returns an error unless the node shows exactly these messages in these sessions, which are listed by space.
func (n *node) shows(ctx context.Context, talks map[string][]light.Talk) error {
	for space, list := range talks {
		for _, talk := range list {
			got, err := n.texts(ctx, space, talk.Session)
			if err != nil {
				return fmt.Errorf("read %s/%s: %w", space, talk.Session, err)
			}
			if !slices.Equal(got, talk.Texts) {
				return fmt.Errorf("the %d messages of %s/%s are not the %d that were written", len(got), space, talk.Session, len(talk.Texts))
			}
		}
	}
	return nil
}

func (n *node) texts(ctx context.Context, space, session string) (texts []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	for message, err := range n.api.Session(space, session).Messages(ctx) {
		if err != nil {
			return nil, err
		}
		var text string
		if err := json.Unmarshal(message.Content, &text); err != nil {
			return nil, err
		}
		texts = append(texts, text)
	}
	return texts, nil
}
