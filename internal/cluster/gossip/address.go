package gossip

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Pauses between looks at the own addresses. Interfaces cost nothing, names may cost
// questions over a metered link.
const (
	interfacesEvery = 2 * time.Second
	namesEvery      = 10 * time.Second
)

func (c Config) lookEvery() time.Duration {
	host, _, err := net.SplitHostPort(c.Listen)
	if err != nil {
		return interfacesEvery // it does not listen
	}
	for _, h := range []string{host, c.Advertise} {
		if _, err := netip.ParseAddr(h); err != nil && h != "" {
			return namesEvery
		}
	}
	return interfacesEvery
}

// Told is the card as others are told it now.
func (c Config) Told() peers.Card {
	card := c.Card
	card.Protocol, card.Gossip = protocol.LeastVersion, c.Listen
	for _, addr := range []*string{&card.Gossip, &card.API, &card.NATS, &card.Routes} {
		*addr = Reachable(*addr, c.Advertise)
	}
	return card
}

// settle has the ring be where the machine's addresses are now: it begins it, begins
// it anew when they have changed, and tells others of them.
func (r *Ring) settle(ctx context.Context) {
	var before place
	if r.transport != nil {
		before = r.transport.at
	}
	at, err := locate(ctx, r.cfg, before)
	if ctx.Err() != nil {
		return
	}
	if r.list != nil && (err != nil || at.unsure != nil || at == r.transport.at) {
		if at.unsure == nil {
			r.readdress() // another listener may have moved
		}
		return
	}
	if r.list != nil {
		r.log.Info("gossip: this machine has another address", slog.String("before", r.transport.at.shown.String()),
			slog.String("now", at.shown.String()))
		if err := r.leave(); err != nil {
			r.log.Warn("gossip: former listener not closed", slog.Any("error", err))
		}
	}
	if err == nil {
		err = r.begin(ctx, at)
	}
	r.mu.Lock()
	was := r.down
	if r.down = err; was == nil && err != nil {
		r.since = time.Now()
	}
	r.mu.Unlock()
	switch {
	case err != nil && (was == nil || was.Error() != err.Error()):
		r.log.Warn("gossip is off; it is tried again every few seconds", slog.Any("error", err))
	case err == nil && was != nil:
		r.log.Info("gossip is on", slog.String("address", r.Addr()))
	}
}

// begin listens, with nobody in the ring yet.
func (r *Ring) begin(ctx context.Context, at place) error {
	quiet := log.New(&logWriter{log: r.log}, "", 0)
	c, err := listen(ctx, r.cfg, at, quiet)
	if err != nil {
		return err
	}
	r.mu.Lock()
	r.transport = c
	r.book.Anew(time.Now())
	r.mu.Unlock()
	r.readdress()
	if r.list, err = memberlist.Create(r.settings(c, r.cfg.Card.Node, quiet)); err != nil {
		r.list = nil
		r.mu.Lock()
		r.transport = nil
		r.mu.Unlock()
		return errors.Join(fmt.Errorf("gossip: %w", err), c.Shutdown())
	}
	return nil
}

// readdress has others be told where this node is reached now. An address of which
// nothing is known at the moment stays as it was.
func (r *Ring) readdress() {
	cfg := r.cfg
	r.mu.Lock()
	defer r.mu.Unlock()
	if cfg.Listen != "" {
		cfg.Listen = r.transport.bound
	}
	card, before := cfg.Told(), r.book.Self()
	for _, a := range [][2]*string{{&card.Gossip, &before.Gossip}, {&card.API, &before.API}, {&card.NATS, &before.NATS},
		{&card.Routes, &before.Routes}} {
		if at, err := netip.ParseAddrPort(*a[0]); err == nil && at.Addr().IsUnspecified() {
			*a[0] = *a[1]
		}
	}
	if r.book.Readdress(card) {
		r.announce, r.told = true, time.Time{}
	}
}

// leave says goodbye and listens no more.
func (r *Ring) leave() error {
	if r.list == nil {
		return nil
	}
	if err := r.list.Leave(leaveTimeout); err != nil {
		r.log.Debug("gossip: left without a word", slog.Any("error", err))
	}
	err := r.list.Shutdown()
	r.list = nil
	r.mu.Lock()
	r.transport = nil
	r.mu.Unlock()
	return err
}

func (r *Ring) hangUp() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.transport != nil {
		r.transport.hangUp()
	}
}

// Down says since when, and why, this node takes no part; nil: it does.
func (r *Ring) Down() (since time.Time, why error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.since, r.down
}
