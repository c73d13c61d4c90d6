package node

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/causeway-sync/causeway/internal/auth/trust"
	"github.com/causeway-sync/causeway/internal/run/lifecycle"
	"github.com/causeway-sync/causeway/internal/session"
	"github.com/causeway-sync/causeway/internal/store"
	"github.com/causeway-sync/causeway/internal/sync/arbiter"
	"github.com/causeway-sync/causeway/protocol"
	"github.com/causeway-sync/causeway/vclock"
)

const (
	// settleWorkers is how many spaces an edge asks the core about at a time.
	settleWorkers = 4
	// consentWorkers is how many claims of other nodes an edge consents to at a time.
	consentWorkers = 16
	// consentsWaiting bounds the claims that wait for this edge's consent. The core reminds the edge of those that are dropped.
	consentsWaiting = 256
)

// ownership runs the [arbiter.Edge] of an edge with a core. At other nodes it does nothing.
type ownership struct {
	node     *Node
	attached atomic.Bool
	settled  sync.Map               // by space, the last [arbiter.Settled] that tells anything
	granted  sync.Map               // has the spaces that the certificate has gained since the start
	consents chan protocol.ClaimAsk // closed by nobody
	bell     lifecycle.Bell         // rings when due or all has changed

	mu  sync.Mutex // guards what follows
	due map[string]dueSpace
	all bool // all spaces are due
}

// dueSpace says when a space is to be settled.
type dueSpace struct {
	at       time.Time // zero: at once
	failures int       // in a row
	reminded bool      // see [arbiter.Edge.Settle]
}

func newOwnership(n *Node) *ownership {
	return &ownership{node: n, consents: make(chan protocol.ClaimAsk, consentsWaiting), bell: lifecycle.NewBell(), due: map[string]dueSpace{}}
}

// decidesCalls reports whether the calls that the node writes in a space are its own to decide: it is an edge that knows
// that it does not reach its core, the space is its own, or the space is under a prefix, whose person takes her calls into the next tunnel.
// A wrong guess makes a claim wait, but grants nothing twice.
func (o *ownership) decidesCalls(space string) bool {
	if !isLinkedEdge(o.node.role) {
		return false
	}
	if !o.attached.Load() || o.node.breaker.Open() || o.node.underPrefix(space) {
		return true
	}
	if settled := o.lastSettled(space); settled != arbiter.Unanswered {
		return settled.Own()
	}
	_, named := ownershipHost{Node: o.node}.Keeps(space)
	return named
}

func (o *ownership) lastSettled(space string) arbiter.Settled {
	last, _ := o.settled.Load(space)
	settled, _ := last.(arbiter.Settled)
	return settled
}

// givenUp reports whether the core knows that the edge decides nothing in a closed space. If not, the edge tells it.
func (o *ownership) givenUp(space string) bool {
	if settled := o.lastSettled(space); settled == arbiter.Foreign || settled == arbiter.Awaited {
		return true
	}
	o.settleSoon(space)
	return false
}

func (o *ownership) settleSoon(space string) {
	o.change(func() { o.due[space] = dueSpace{reminded: o.due[space].reminded} })
}

// noteGrant notes a space that the edge carries for good from now on.
func (o *ownership) noteGrant(space string) {
	o.granted.Store(space, true)
	o.settleSoon(space)
}

// notice follows the attachment. After an attach all spaces are due, because the core may have lost its streams.
func (o *ownership) notice(f protocol.Fact) {
	switch f.(type) {
	case protocol.AttachGranted:
		o.attached.Store(true)
		o.change(func() { o.all = true })
	case protocol.AttachmentLost:
		o.attached.Store(false)
	default:
	}
}

// remind takes the question of another node that waits for this edge.
func (o *ownership) remind(ask protocol.ClaimAsk) {
	wantsConsent := ask.Kind == protocol.AskCall || ask.Kind == protocol.AskLock
	if !wantsConsent || ask.Author == "" && !o.lastSettled(ask.Space).Own() {
		o.change(func() { o.due[ask.Space] = dueSpace{reminded: true} })
	}
	if wantsConsent {
		select {
		case o.consents <- ask:
		default:
		}
	}
}

func (o *ownership) change(do func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	do()
	o.bell.Ring()
}

// run settles spaces and gives consents until ctx ends.
func (o *ownership) run(ctx context.Context) error {
	if !isLinkedEdge(o.node.role) {
		<-ctx.Done()
		return ctx.Err()
	}
	edge := arbiter.Edge{Host: ownershipHost{o.node, ctx}, Node: o.node.cfg.Name}
	var workers sync.WaitGroup
	defer workers.Wait()
	for range consentWorkers {
		workers.Go(func() { o.giveConsents(ctx, edge) })
	}
	refresh := lifecycle.Ticks(ctx, arbiter.SettleEvery)
	for {
		var retry <-chan time.Time
		if o.attached.Load() {
			retry = o.settleDue(ctx, edge)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-refresh:
			o.change(func() { o.all = true })
		case <-retry:
		case <-o.bell:
		}
	}
}

func (o *ownership) giveConsents(ctx context.Context, edge arbiter.Edge) {
	for {
		select {
		case <-ctx.Done():
			return
		case ask := <-o.consents:
			if err := edge.Consent(ask); err != nil && ctx.Err() == nil {
				o.node.cfg.Log.Warn("another node's claim has to wait", slog.String("space", ask.Space), slog.Any("error", err))
			}
		}
	}
}

// settleDue settles some of the spaces that are due. The result fires when more are due; it is nil if none will be.
func (o *ownership) settleDue(ctx context.Context, edge arbiter.Edge) <-chan time.Time {
	o.markAllIfDue()
	now := time.Now()
	picked := map[string]dueSpace{}
	var next time.Time
	o.mu.Lock()
	for _, urgent := range []bool{true, false} { // another node's client waits for a space that the core has reminded of
		for space, due := range o.due {
			switch {
			case len(picked) == settleWorkers:
			case due.at.After(now):
				if next.IsZero() || due.at.Before(next) {
					next = due.at
				}
			case due.reminded == urgent:
				picked[space] = due
				delete(o.due, space)
			}
		}
	}
	o.mu.Unlock()

	var settling sync.WaitGroup
	for space, due := range picked {
		settling.Go(func() { o.settle(ctx, edge, space, due) })
	}
	settling.Wait()
	if len(picked) > 0 {
		return time.After(0)
	}
	if next.IsZero() {
		return nil
	}
	return time.After(time.Until(next))
}

func (o *ownership) markAllIfDue() {
	o.mu.Lock()
	all := o.all
	o.all = false
	o.mu.Unlock()
	if !all {
		return
	}
	spaces, err := o.node.storedSpaces()
	if err != nil { // the configured spaces are listed all the same
		o.node.cfg.Log.Warn("owners of stored spaces not checked", slog.Any("error", err))
	}
	o.change(func() {
		for _, space := range spaces {
			o.due[space] = dueSpace{reminded: o.due[space].reminded}
		}
	})
}

func (o *ownership) settle(ctx context.Context, edge arbiter.Edge, space string, due dueSpace) {
	settled, err := edge.Settle(space, due.reminded || o.lastSettled(space) == arbiter.Leaving)
	if settled != arbiter.Unanswered {
		o.settled.Store(space, settled)
	}
	if err != nil && ctx.Err() == nil {
		o.node.cfg.Log.Warn("owner of a space not settled", slog.String("space", space), slog.Any("error", err))
	}
	if settled.Done() {
		return
	}
	due.at = time.Now().Add(arbiter.RetryAfter(due.failures))
	due.failures++
	o.change(func() {
		if _, again := o.due[space]; !again {
			o.due[space] = due
		}
	})
}

// ownershipHost implements [arbiter.EdgeHost].
type ownershipHost struct {
	*Node
	ctx context.Context
}

func (h ownershipHost) Update(do func(session.Tx) error) error {
	return h.seen(h.store.Update(h.ctx, store.Sync, do))
}

func (h ownershipHost) Wall() uint64 { return h.clock.Now().Wall }

func (h ownershipHost) Keeps(space string) (keeps, named bool) {
	_, granted := h.ownership.granted.Load(space)
	keeps = (granted || h.configured(space)) && !h.readOnly(space) && !h.closing.has(space)
	if h.cfg.Rights == nil {
		return keeps, keeps && slices.Contains(h.cfg.Spaces, space)
	}
	return keeps, keeps && slices.Contains(h.cfg.Rights().Spaces, trust.Grant{Space: space, Write: true})
}

func (h ownershipHost) Pause(d time.Duration) {
	select {
	case <-time.After(d):
	case <-h.ctx.Done():
	}
}

func (h ownershipHost) AwaitAck(space string, version vclock.Vector) bool {
	return h.awaitCore(h.ctx, space, version)
}

func (h ownershipHost) AskClaim(ask protocol.ClaimAsk) *protocol.ClaimTold {
	if h.readOnly(ask.Space) || !h.role.Regions().Reaches(ask.Space) {
		return nil
	}
	return h.askClaim(h.ctx, ask)
}
