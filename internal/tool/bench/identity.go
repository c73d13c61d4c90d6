package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/causeway-sync/causeway/internal/auth/credentials"
	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/cluster/link"
	"github.com/causeway-sync/causeway/internal/tool/httpraw"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// manyLinks are connected to a core node to see what one takes.
const manyLinks = 500

// side is a core node with two edges, with or without certificates.
type side struct {
	cores, edges []*process
	dirs         []string
	way          *path
	own          *credentials.Set // of the first edge; nil without certificates

	wrote, crossed, started []time.Duration
}

func (s *side) stop() { stopAll(s.edges); stopAll(s.cores) }

// newSide starts the nodes below dir.
func (b *bench) newSide(ctx context.Context, dir string, certificates bool) (s *side, err error) {
	s = &side{}
	defer func() {
		if err != nil {
			s.stop()
		}
	}()
	atCore := filepath.Join(dir, "core-1")
	if certificates {
		if _, err := credentials.Found(atCore, "bench", "core-1", credentials.Settings{}); err != nil {
			return s, err
		}
	}
	if s.cores, err = b.cores(ctx, dir, 1); err != nil {
		return s, err
	}
	for _, name := range []string{"edge-1", "edge-2"} {
		data := filepath.Join(dir, name)
		if certificates {
			own, err := join(ctx, atCore, data, name)
			if err != nil {
				return s, fmt.Errorf("%s joins: %w", name, err)
			}
			if s.own == nil {
				s.own = own
			}
		}
		e, err := b.edge(ctx, data, s.cores[0].nats)
		if err != nil {
			return s, err
		}
		s.edges, s.dirs = append(s.edges, e), append(s.dirs, data)
	}
	if err := open(s.edges[0].host(), "a", 1); err != nil {
		return s, err
	}
	s.way, err = newPath(ctx, s.edges[0], s.edges[1], "way")
	return s, err
}

func join(ctx context.Context, atCore, data, name string) (own *credentials.Set, err error) {
	ask := trust.AdminAsk{Invite: &trust.Invited{Node: name, Role: peers.Edge, Uses: 1, Until: time.Now().Add(time.Hour),
		Spaces: []trust.Grant{{Space: "default", Write: true}}}}
	var told trust.AdminTold
	if err := until(ctx, 30*time.Second, func() (bool, error) { // a young core node is not ready for it
		var err error
		told, err = link.Administer(ctx, atCore, ask)
		return err == nil, nil
	}); err != nil {
		return nil, err
	}
	return link.Join(ctx, data, told.Invitations[0], "")
}

// measure takes one round of each time.
func (s *side) measure(ctx context.Context, b *bench) error {
	wrote, err := load(s.edges[0].host(), 1, b.span, single)
	if err != nil {
		return err
	}
	if s.way.reader, err = httpraw.Dial(s.edges[1].host()); err != nil { // it was started again
		return err
	}
	crossed, err := s.way.measure("way")
	if err != nil {
		return err
	}
	s.wrote, s.crossed = append(s.wrote, wrote.p50), append(s.crossed, crossed...)
	s.edges[1].stop()
	began := time.Now()
	if s.edges[1], err = b.edge(ctx, s.dirs[1], s.cores[0].nats); err != nil {
		return err
	}
	s.started = append(s.started, time.Since(began))
	return nil
}

// link gives the memory that a connection takes at the core node.
func (s *side) link(ctx context.Context) (bytes int64, err error) {
	opts := []nats.Option{nats.NoReconnect(), nats.Timeout(20 * time.Second)}
	who := trust.Identity{Name: "edge-1", Spaces: []trust.Grant{{Space: "default"}}}
	if s.own != nil {
		opts = append(opts, nats.Secure(s.own.ToCore()), nats.TLSHandshakeFirst())
	}
	before, err := s.cores[0].settled(ctx)
	if err != nil {
		return 0, err
	}
	for range manyLinks {
		nc, dialErr := nats.Connect("nats://"+strings.TrimPrefix(s.cores[0].nats, "nats://"), opts...)
		if dialErr != nil {
			return 0, errors.Join(err, dialErr)
		}
		defer nc.Close()
		for _, subject := range who.Subscribes() {
			if _, err := nc.SubscribeSync(subject); err != nil {
				return 0, err
			}
		}
		if err := nc.Publish(trust.ViaSubject("core-1", who.Name, protocol.ClockSubject(who.Name)), messageBody(payloadBytes)); err != nil {
			return 0, err
		}
		if err := nc.Flush(); err != nil {
			return 0, err
		}
	}
	after, err := s.cores[0].settled(ctx)
	return (after - before) / manyLinks, err
}

// settled gives the memory of a process after the collector has given some back.
func (p *process) settled(ctx context.Context) (least int64, err error) {
	for began := time.Now(); time.Since(began) < settleTime; time.Sleep(100 * time.Millisecond) {
		now, err := p.anon()
		if err != nil {
			return 0, errors.Join(err, ctx.Err())
		}
		if least == 0 || now < least {
			least = now
		}
	}
	return least, ctx.Err()
}

// identityLine measures what certificates cost, beside the same without them.
func identityLine(ctx context.Context, b *bench) error {
	var sides [2]*side // without certificates, with them
	for i := range sides {
		s, err := b.newSide(ctx, filepath.Join(b.dir, fmt.Sprintf("identity-%d", i)), i == 1)
		if err != nil {
			return err
		}
		defer s.stop()
		sides[i] = s
	}
	for range b.rounds {
		for _, s := range sides {
			if err := s.measure(ctx, b); err != nil {
				return err
			}
		}
	}
	plain, secure := sides[0], sides[1]
	add := func(what string, with, without []time.Duration) {
		b.add(row{what: what, measured: millis(median(with)), reference: "without: " + millis(median(without)),
			ratio: ratio(float64(median(with)), float64(median(without)))})
	}
	add("with certificates: append at an edge, p50", secure.wrote, plain.wrote)
	add("  edge to edge, 1 core, p50", secure.crossed, plain.crossed)
	add("  start of an edge until ready", secure.started, plain.started)
	var memory [2]int64
	for i, s := range sides {
		var err error
		if memory[i], err = s.link(ctx); err != nil {
			return err
		}
	}
	b.add(row{what: "  memory of a connection at the core", budget: "<= 80 KB", measured: fmt.Sprintf("%d KB", memory[1]>>10),
		reference: fmt.Sprintf("without: %d KB", memory[0]>>10), verdict: judge(memory[1] <= 80<<10)})
	return nil
}
