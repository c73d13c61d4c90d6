package link

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/cluster/gossip"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/protocol/peers"
)

// Pilot keeps the link on the way that [peers.Guide] holds to be the best: it
// measures, tells the guide what gossip says, and does what it decides.
type Pilot struct {
	link *Link
	ring *gossip.Ring // nil without gossip
	at   func() string
	log  *slog.Logger
	// Through gives the address by which a core node is reached that says it
	// listens at addr; nil: that address.
	Through func(addr string) string
	lost    lifecycle.Bell // holds a token when the link has gone down
	useless chan string    // holds the name of a core node that is to be left
	given   lifecycle.Bell // holds a token when fixed has changed

	mu    sync.Mutex // guards what follows
	fixed []string   // URLs that are known without gossip
	guide *peers.Guide
}

// NewPilot makes a pilot that chooses among the URLs of fixed and those that ring tells of; ring
// may be nil. at names the core node that the edge is attached to.
func NewPilot(link *Link, ring *gossip.Ring, fixed []string, at func() string, log *slog.Logger) *Pilot {
	return &Pilot{link: link, ring: ring, at: at, log: log, lost: lifecycle.NewBell(), useless: make(chan string, 1),
		given: lifecycle.NewBell(), fixed: slices.Clone(fixed), guide: newGuide(fixed)}
}

func newGuide(fixed []string) *peers.Guide {
	return peers.NewGuide(fixed, rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64())))
}

// SetFixed replaces the URLs that are known without gossip; none changes nothing. The link stays
// where it is. SetFixed does not wait.
func (p *Pilot) SetFixed(urls []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(urls) == 0 || slices.Equal(urls, p.fixed) {
		return
	}
	p.fixed, p.guide = slices.Clone(urls), newGuide(urls)
	p.given.Ring()
}

// Limits of a measurement. The first round is short: the link waits for it.
const (
	firstTrip    = 500 * time.Millisecond
	longestTrip  = 3 * time.Second
	maxInfoBytes = 32 << 10        // the first line that a NATS server says
	calmRounds   = 3               // after so many that changed nothing the pause doubles, up to eight times the first
	lostEvery    = 4 * time.Second // between rounds while the link is down, twice as long at most
)

// LinkLost has the pilot look soon for core nodes that answer. It does not wait.
func (p *Pilot) LinkLost() { p.lost.Ring() }

// Leave has the link leave a core node if another one answers. Otherwise the link stays: that
// node can still deliver what its store holds. Leave does not wait.
func (p *Pilot) Leave(core string) {
	select {
	case p.useless <- core:
	default:
	}
}

// Run measures now and then until ctx ends.
func (p *Pilot) Run(ctx context.Context) error {
	var changed <-chan struct{}
	if p.ring != nil {
		changed = p.ring.Changed()
	}
	patience, calm := firstTrip, 0 // rounds in a row that changed nothing
	t := time.NewTimer(0)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-p.lost: // not at once: others have lost the same core node
			t.Reset(lostEvery/4 + rand.N(lostEvery))
			continue
		case core := <-p.useless:
			if p.survey(ctx, longestTrip); p.leave(core) {
				calm = 0
			}
		case <-p.given:
			p.look(ctx, patience)
			calm = 0
		case <-changed:
			p.look(ctx, patience)
			calm = 0
		case <-t.C:
			p.look(ctx, patience)
			if calm++; p.move() {
				calm = 0
			}
			pause := (peers.MeasureEvery/2 + rand.N(peers.MeasureEvery)) << min(calm/calmRounds, 3)
			if !p.link.Up() {
				pause, calm = lostEvery+rand.N(lostEvery), 0
			}
			t.Reset(pause)
		}
		patience = longestTrip
	}
}

// look has the link call the best core node. With a single address there is nothing to choose,
// and measuring would only cost traffic.
func (p *Pilot) look(ctx context.Context, patience time.Duration) {
	if only := p.order(); p.ring == nil && len(only) == 1 {
		p.link.SetServers(only)
		return
	}
	p.survey(ctx, patience)
}

// survey learns who is there, measures, and gives the link the addresses in their new order.
func (p *Pilot) survey(ctx context.Context, patience time.Duration) {
	p.learn()
	answered := p.measure(ctx, patience)
	p.link.SetServers(p.order())
	if answered {
		p.link.Hurry()
	}
}

// learn tells the guide which core nodes there are, and where.
func (p *Pilot) learn() {
	if p.ring == nil {
		return
	}
	cores := make(map[string]peers.Member)
	for _, m := range p.ring.Members() {
		addr := m.NATS
		if p.Through != nil && addr != "" {
			addr = p.Through(addr)
		}
		if m.Role == peers.Core && addr != "" {
			cores["nats://"+addr] = m
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.guide.Learn(cores)
}

func (p *Pilot) order() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.guide.Order()
}

// move leaves the present core node if there is a better one, and reports whether.
func (p *Pilot) move() bool {
	at := p.at()
	p.mu.Lock()
	leave := p.guide.Move(at)
	p.mu.Unlock()
	if leave {
		p.log.Info("there is a better core node", slog.String("left", at))
		p.link.MoveOn()
	}
	return leave
}

// leave moves on if the edge is still attached to core, and another core node has answered. It
// reports whether it did.
func (p *Pilot) leave(core string) bool {
	p.mu.Lock()
	other := p.guide.HasOther(core)
	p.mu.Unlock()
	if !other || p.at() != core {
		return false
	}
	p.log.Warn("the core node is cut off from the others, or its disk is full; trying another one", slog.String("left", core))
	p.link.MoveOn()
	return true
}

// measure asks at all addresses at once, and reports whether anybody answered. While
// the link is down it waits for nobody who is far behind the first.
func (p *Pilot) measure(ctx context.Context, patience time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	down := !p.link.Up()
	var first sync.Once
	var answered, enough atomic.Bool
	p.mu.Lock()
	ways := p.guide.Ways()
	p.mu.Unlock()
	var asking sync.WaitGroup
	for _, addr := range ways {
		asking.Go(func() {
			node, trip, err := greet(ctx, addr, p.link.cfg.TLS, p.link.cfg.Proxy)
			switch {
			case err == nil:
				answered.Store(true)
				p.link.heardFrom(addr)
				if down {
					first.Do(func() { time.AfterFunc(4*trip+firstTrip/10, func() { enough.Store(true); cancel() }) })
				}
			case enough.Load():
				return
			default:
				p.log.Debug("core node not reached", slog.String("address", addr), slog.Any("error", err))
			}
			p.mu.Lock()
			defer p.mu.Unlock()
			p.guide.Measured(addr, node, trip)
		})
	}
	asking.Wait()
	return answered.Load()
}

// Trips gives the round trips to the core nodes that answer.
func (p *Pilot) Trips() map[string]time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.guide.Trips()
}

// greet connects to a NATS server and reads who it is; it says nothing itself. The trip is the
// mean of the round trips that this takes. An error comes with a trip of zero.
func greet(ctx context.Context, server string, secure *tls.Config, proxy *Proxy) (node string, trip time.Duration, err error) {
	c, err := newDialer(ctx, secure, proxy).dial(ctx, server)
	if err != nil {
		return "", 0, err
	}
	defer c.Close()
	line, err := bufio.NewReader(io.LimitReader(c, maxInfoBytes)).ReadString('\n')
	took := time.Since(c.began)
	if err != nil {
		return "", 0, errors.Join(err, ctx.Err())
	}
	text, ok := strings.CutPrefix(line, "INFO ")
	var info struct {
		Name string `json:"server_name"`
	}
	if !ok || json.Unmarshal([]byte(text), &info) != nil || info.Name == "" {
		return "", 0, errors.New("this is no core node")
	}
	return info.Name, max(took/time.Duration(c.trips), 1), nil
}
